// Our endpoints for built-in topics, and who has the other side of them: for each topic a reliable
// writer and a reliable reader. Sedp and TypeLookup are made of these. A machine like both.
#pragma once

#include "base/time.hpp"
#include "discovery/participant_data.hpp"
#include "discovery/spdp.hpp"
#include "model/guid.hpp"
#include "rtps/outbox.hpp"
#include "rtps/stateful_reader.hpp"
#include "rtps/stateful_writer.hpp"
#include "wire/message_reader.hpp"
#include "wire/submessage.hpp"

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <vector>

namespace durability::discovery {

struct BuiltinTopic {
    BuiltinTopic(EntityId writer_id,
                 EntityId reader_id,
                 std::uint32_t bit,
                 const rtps::WriterOptions& writer_options,
                 const rtps::ReaderOptions& reader_options)
        : writer(writer_id, writer_options), reader(reader_id, reader_options), writer_bit(bit) {}
    rtps::StatefulWriter writer;
    rtps::StatefulReader reader;
    std::uint32_t writer_bit;  // of builtin_endpoint: who has it; that of the reader is the next
};

class BuiltinEndpoints {
  public:
    BuiltinEndpoints(rtps::WriterOptions writer_options, rtps::ReaderOptions reader_options);

    // Lasts as long as this object.
    BuiltinTopic& add_topic(EntityId writer, EntityId reader, std::uint32_t writer_bit);

    // Matches what the participant has. One that is known already begins anew.
    void add_participant(const ParticipantFound& found, MonoTime now, rtps::Outbox& outbox);
    // Other endpoints than before are matched or dropped; its destination changes in place.
    void change_participant(const ParticipantData& data, MonoTime now, rtps::Outbox& outbox);
    void remove_participant(GuidPrefix prefix);
    // What it has of builtin_endpoint; nothing when it is not known.
    [[nodiscard]] std::uint32_t endpoints_of(GuidPrefix prefix) const;
    // Our writers begin anew with it where it has not acknowledged everything.
    void repeat(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox);

    // For ParticipantReturned.
    void resume(GuidPrefix prefix, MonoTime now);

    // Whether a submessage with these entity ids belongs here (a reader id of 0 counts by its
    // writer).
    [[nodiscard]] bool concerns(EntityId reader, EntityId writer) const;

    // `from` is the receiver state of the message: only matched endpoints of `from.source` count.
    void on(const wire::Data& data,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::DataFrag& data_frag,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::Gap& gap,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::Heartbeat& heartbeat,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::HeartbeatFrag& heartbeat_frag,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::AckNack& acknack,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);
    void on(const wire::NackFrag& nack_frag,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox);

    // The participant has answered a HEARTBEAT of ours by now.
    [[nodiscard]] bool has_answered(GuidPrefix prefix) const;

    // The greatest number that any of the writers used so far.
    [[nodiscard]] SequenceNumber last_number() const;

    void tick_readers(MonoTime now, rtps::Outbox& outbox);
    void tick_writers(MonoTime now, rtps::Outbox& outbox);
    [[nodiscard]] MonoTime next_deadline() const;

    // What has come since the last call.
    [[nodiscard]] std::vector<rtps::ReceivedSample> take_samples();
    // Participants that count from 1 again, since the last call. Some implementations make the
    // prefix from host and process id, so that a process in a container comes back under the same
    // one. It is matched anew; what it said before means nothing now.
    [[nodiscard]] std::vector<GuidPrefix> take_restarted();

  private:
    struct Remote {
        rtps::DestinationPtr destination;
        std::uint32_t endpoints{0};
        bool returning{false};
    };

    [[nodiscard]] BuiltinTopic* topic_of(EntityId reader, EntityId writer);
    void match(GuidPrefix prefix,
               const Remote& remote,
               std::uint32_t endpoints,
               MonoTime now,
               rtps::Outbox& outbox);
    void unmatch(GuidPrefix prefix, std::uint32_t endpoints);

    rtps::WriterOptions writer_options_;
    rtps::ReaderOptions reader_options_;
    std::deque<BuiltinTopic> topics_;
    bool is_secured_{false};  // some of the topics are of DDS Security
    std::unordered_map<GuidPrefix, Remote> remotes_;
    std::vector<rtps::ReceivedSample> received_;
    std::vector<GuidPrefix> restarted_;
};

}  // namespace durability::discovery
