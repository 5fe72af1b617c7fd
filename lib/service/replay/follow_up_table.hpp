// The FollowUp of each reader, across the groups of its topic. Starts its checks, and hands their
// risks to the deliveries, which send the newest values. No I/O.
#pragma once

#include "service/replay/delivery_table.hpp"
#include "service/replay/domain_facts.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::service {

class FollowUpTable {
  public:
    FollowUpTable(Context& context, DeliveryTable& deliveries, const DomainFacts& facts)
        : context_(context), deliveries_(deliveries), facts_(facts) {}

    // The caller adds the values that it sends under the reader's claim.
    [[nodiscard]] FollowUp& for_sending(const LateReader& reader);
    void add(const action::CheckOrder& check);
    // The reader has acknowledged a delivery's samples. True: no risk is left.
    [[nodiscard]] bool on_acknowledged(const Guid& reader, Now now);
    // A delivery has lost the reader.
    void on_unmatched(const Guid& reader);

    void on_writer_found(const SourceWriter& writer, MonoTime now);
    void on_writer_answered(const SourceWriter& writer, SequenceNumber last);
    void on_writer_ended(const EndedWriter& ended);
    // The store has samples of the writer.
    void on_committed(const Guid& writer);

    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return due_.first(); }
    [[nodiscard]] std::vector<Guid> take_probes() { return std::exchange(probes_, {}); }
    [[nodiscard]] bool is_idle(const Guid& reader) const;

  private:
    // Calls `visit` with each reader of the topic that has a FollowUp.
    template <class Visit>
    void for_topic(const std::string& topic, const Visit& visit);
    [[nodiscard]] bool has_unacknowledged(const Guid& reader) const;
    void step(const Guid& reader, FollowUp& follow_up, Now now);
    void begin_check(const Delivery& delivery,
                     const LateReader& reader,
                     FollowUp& follow_up,
                     Now now);
    void end_check(const Delivery& delivery, const LateReader& reader, FollowUp& follow_up);
    // Turns the risks about frames into risks about the sources of newer frames.
    void resolve_frames(const ServedGroup& group,
                        const LateReader& reader,
                        OrderRisks& risks) const;

    Context& context_;
    DeliveryTable& deliveries_;
    const DomainFacts& facts_;
    std::map<Guid, FollowUp> readers_;
    // The writers whose next stored sample may be older than a check, and when they were found.
    std::map<Guid, MonoTime> unchecked_;
    Deadlines<Guid> due_;
    std::vector<Guid> probes_;
};

}  // namespace durability::service
