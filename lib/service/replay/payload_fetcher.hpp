// Reads the payloads for the readers' open windows from the store, within replay.max_rate. Until a
// sample is acknowledged, a newer value can still take it out of the window. The samples of a log
// are read in arrival order across the groups of its topic. No I/O.
#pragma once

#include "service/replay/delivery_table.hpp"
#include "service/replay/domain_facts.hpp"
#include "service/replay/rate_limit.hpp"

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <vector>

namespace durability::service {

class PayloadFetcher {
  public:
    // `rate` is shared by all domains.
    PayloadFetcher(Context& context,
                   participant::Participant& participant,
                   DeliveryTable& deliveries,
                   const DomainFacts& facts,
                   RateLimit& rate)
        : context_(context),
          participant_(participant),
          deliveries_(deliveries),
          facts_(facts),
          rate_(rate) {}

    void request(Now now);
    void on_read(store::SamplesRead& read, MonoTime now);
    // The answers to the reader's requests are dropped, even if the reader is matched again.
    void cancel(EntityId writer, const Guid& reader);
    // On a tf_static topic, FrameTable must have the sample's frames already.
    void on_live(const LiveSample& live, MonoTime now);
    // Whether a decided resend must wait for the decision of another group. If it were recorded
    // meanwhile, the daemon's next run would repeat values to correct what was never sent.
    [[nodiscard]] bool postpones_resend(const Delivery& delivery) const;
    [[nodiscard]] MonoTime next_deadline() const {
        return participant_.may_want_payloads() || !ready_.empty() ? rate_.ready_at()
                                                                   : MonoTime::max();
    }

  private:
    using Wanted = participant::Participant::PayloadRequest;
    using Stored = store::ReadSample;
    using Outgoing = rtps::ReplaySample;
    struct Receiver {
        Join* join;
        const LateReader* reader;  // in the group that sends
    };
    struct Target {
        const Delivery& delivery;
        const LateReader& reader;
        std::span<const Receiver> told;  // of each value that is sent
    };
    struct Request {
        EntityId writer;
        Guid reader;
        std::uint64_t max_octets{0};  // spent in advance
    };
    [[nodiscard]] HistoryOrder::Rank rank_of(Arrival arrival, const LateReader& reader) const;
    // The last rank that the reader may be sent now, before other groups have had their turn.
    [[nodiscard]] HistoryOrder::Rank last_in_order(const Delivery& delivery,
                                                   const Guid& reader) const;
    // Puts the request into `ready_`, cut to what may be sent now, or else into `parked_`.
    void sort(Wanted wanted);
    // Whose order of values the reader's round can disturb, in any group of the topic.
    [[nodiscard]] std::vector<Receiver> receivers_of(const Delivery& delivery,
                                                     const LateReader& reader) const;
    // Withdraws the reader's unacknowledged values that the live sample has outdated.
    void supersede(Delivery& delivery, const Guid& reader, const LiveSample& live, MonoTime now);
    // Removes what has become outdated from `replay`. False: nothing of the sample is left.
    [[nodiscard]] bool screen(const Target& to, const Stored& sample, Outgoing& replay) const;
    [[nodiscard]] bool screen_frames(const Target& to,
                                     const Stored& sample,
                                     Outgoing& replay) const;
    // Whether the live sample can outdate one that the reader is still to be sent.
    [[nodiscard]] bool is_outdated_by(const LiveSample& live,
                                      const Delivery& delivery,
                                      const LateReader& reader) const;
    void recall_frames(Delivery& delivery,
                       const Guid& reader,
                       const LiveSample& live,
                       MonoTime now);

    Context& context_;
    participant::Participant& participant_;
    DeliveryTable& deliveries_;
    const DomainFacts& facts_;
    RateLimit& rate_;
    std::deque<Wanted> ready_;
    std::vector<Wanted> parked_;
    std::unordered_map<std::uint64_t, Request> requests_;  // by ticket
    std::uint64_t octets_spent_{0};                        // of those that were sent
};

}  // namespace durability::service
