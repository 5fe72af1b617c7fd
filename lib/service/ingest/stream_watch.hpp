// Finds out when a stream, which crash cover does not record, has become slow. From time to time a
// best-effort, volatile reader counts its samples. Only the writer's participant learns of that
// reader, which holds up no writer and stores nothing. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/ingest/admission.hpp"
#include "service/ingest/reader_table.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

class StreamWatch {
  public:
    StreamWatch(Context& context,
                participant::Participant& participant,
                Admission& admission,
                ReaderTable& readers)
        : context_(context), participant_(participant), admission_(admission), readers_(readers) {}

    // Has Admission refuse the writer's topic until the writer is slow or gone.
    void add(const discovery::EndpointData& writer, MonoTime now);
    // Removes the samples of its readers from those of the participant.
    void take_samples(MonoTime now);
    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    // The names of its readers' entity ids.
    [[nodiscard]] std::vector<std::string> reader_names() const;

  private:
    struct Stream {
        MonoTime since{};
        MonoTime due{};                    // the start of the next count, or the end of this one
        EntityId reader{entity::unknown};  // during a count, as the rest
        MonoTime asked{};
        SequenceNumber first{0};  // 0: no sample has arrived
        bool is_fast{false};
    };

    void begin_count(const discovery::EndpointData& writer, Stream& stream, MonoTime now);
    void end_count(const Guid& writer, Stream& stream);
    // False: the writer no longer counts as a stream.
    [[nodiscard]] bool advance(const Guid& writer, Stream& stream, MonoTime now);

    Context& context_;
    participant::Participant& participant_;
    Admission& admission_;
    ReaderTable& readers_;
    std::map<Guid, Stream> streams_;  // by writer
};

}  // namespace durability::service
