// A source writer as the daemon meets them (fact sheet 4.1): one that serves its own history to
// late readers (TRANSIENT_LOCAL; Fast DDS), or one that forgets what is acknowledged and gives them
// the rest (Cyclone DDS, TRANSIENT and PERSISTENT). Those of Dust DDS and RustDDS say nothing to
// who has acknowledged everything.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "discovery/endpoint_data.hpp"
#include "rtps/outbox.hpp"
#include "wire/submessage.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <utility>

namespace durability::test {

using vendor::dust_dds;
using vendor::rust_dds;

// A write, dispose or unregister of a chosen instance.
struct InstanceChange {
    std::uint8_t key{0};  // ignored on a topic without key
    Lifecycle lifecycle{Lifecycle::data};
    std::uint32_t value{0};
    bool is_encrypted{false};  // then the key hash is an MD5, however short the key
};
// The payload of a write: a peers::SmallKey with an empty text.
[[nodiscard]] Buffer payload_of(const InstanceChange& change);

class ModelWriter {
  public:
    // With a `depth` (KEEP_LAST) a new sample evicts the oldest one of its instance,
    // acknowledged or not. HEARTBEATs then start later, and a request for it gets a GAP.
    explicit ModelWriter(discovery::EndpointData announced, std::int32_t depth = 0);

    [[nodiscard]] const Guid& guid() const { return data_.guid; }
    [[nodiscard]] const discovery::EndpointData& data() const { return data_; }
    [[nodiscard]] bool serves_history() const { return serves_history_; }

    // Returns the number of the sample.
    std::int64_t write(Now now, rtps::Outbox& out, std::size_t size = 64);
    // Words of its own, in place of a numbered sample.
    std::int64_t say(Buffer payload, Now now, rtps::Outbox& out);
    // What is written from now on is one coherent set; end_set() ends it with an empty sample.
    void begin_set() { set_ = last_ + 1; }
    std::optional<SequenceNumber> group_set;  // the publisher's number of the sets that follow
    void end_set(Now now, rtps::Outbox& out);
    // Ends the instance of a keyed topic that sample `instance` is of: with its key, without a key
    // hash, as Cyclone DDS does.
    std::int64_t dispose(std::int64_t instance, Now now, rtps::Outbox& out);
    // A sample that another writer wrote, in its name (PID_ORIGINAL_WRITER_INFO), as a router does.
    std::int64_t relay(const SampleId& id, Now now, rtps::Outbox& out);
    // Sends the change in the form of the writer's vendor. The history loses an unregistered
    // instance once every reader has acknowledged that.
    std::int64_t change(const InstanceChange& change, Now now, rtps::Outbox& out);
    // Takes a sequence number without a sample, as OpenDDS does to wait for acknowledgments.
    void request_acknowledgments(Now now);
    void assert_liveliness(rtps::Outbox& out);
    // Takes over the history and the numbers of an earlier writer.
    void restore(const ModelWriter& earlier);
    [[nodiscard]] bool holds(std::int64_t number) const { return history_.contains(number); }
    // As kept(), without the numbers that had left the history, which the daemon may have skipped.
    [[nodiscard]] const std::map<std::int64_t, MonoTime>& delivered() const { return delivered_; }
    [[nodiscard]] std::int64_t last() const { return last_; }
    // When each sample was written, and when the daemon acknowledged it.
    [[nodiscard]] const std::map<std::int64_t, MonoTime>& written() const { return written_; }
    [[nodiscard]] const std::map<std::int64_t, MonoTime>& kept() const { return kept_; }
    // Every matched reader has acknowledged everything.
    [[nodiscard]] bool all_acknowledged() const;
    [[nodiscard]] std::size_t matched() const { return remotes_.size(); }
    [[nodiscard]] bool matched_by(const GuidPrefix& process) const;
    [[nodiscard]] std::vector<Guid> readers() const;

    void match(const discovery::EndpointData& reader,
               rtps::DestinationPtr destination,
               Now now,
               rtps::Outbox& out);
    void unmatch(const Guid& reader);
    void on_acknack(const Guid& reader, const wire::AckNack& acknack, Now now, rtps::Outbox& out);
    void on_nack_frag(const Guid& reader, const wire::NackFrag& nack_frag, rtps::Outbox& out);
    void tick(Now now, rtps::Outbox& out);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Stored {
        Buffer payload;
        Timestamp timestamp{};
        Buffer inline_qos;
        PayloadKind kind{PayloadKind::data};
        std::uint8_t instance{0};  // set by change() only
    };
    std::int64_t publish(Stored sample, Now now, rtps::Outbox& out);
    struct Remote {
        rtps::DestinationPtr destination;
        bool is_daemon{false};
        std::int64_t start{1};  // the first number it is to have
        std::int64_t base{1};   // everything below is acknowledged
        MonoTime due{MonoTime::max()};
        Duration delay{};
        std::int32_t last_count{0};  // of its ACKNACKs
    };
    [[nodiscard]] bool is_fast_dds() const { return data_.vendor == vendor::eprosima; }
    // It sends HEARTBEATs with its samples and by the clock, to who lacks some; never in answer.
    [[nodiscard]] bool keeps_to_the_clock() const { return data_.vendor == rust_dds; }
    [[nodiscard]] bool answers(const Remote& remote) const {
        const bool is_silent = data_.vendor == dust_dds && remote.base > last_;
        return !is_silent && !keeps_to_the_clock();
    }
    void send_data(const Guid& reader,
                   const Remote& remote,
                   std::int64_t number,
                   rtps::Outbox& out);
    void send_fragment(const Guid& reader,
                       const Remote& remote,
                       const std::pair<const std::int64_t, Stored>& sample,
                       std::uint32_t fragment,
                       rtps::Outbox& out);
    [[nodiscard]] wire::Heartbeat next_heartbeat(const Guid& reader);
    void send_heartbeat(const Guid& reader, Remote& remote, Now now, rtps::Outbox& out);
    void evict_beyond_depth(std::uint8_t instance);
    void forget_acknowledged();
    void forget_unregistered(std::int64_t below);
    [[nodiscard]] std::int64_t first() const {
        return history_.empty() ? last_ + 1 : history_.begin()->first;
    }

    discovery::EndpointData data_;
    bool serves_history_;
    std::int32_t depth_;
    std::int64_t last_{0};
    std::int32_t count_{0};
    std::int64_t set_{0};  // number of the first sample of the set being written; 0: none
    std::map<std::int64_t, Stored> history_;
    std::map<std::int64_t, MonoTime> written_;
    std::map<std::int64_t, MonoTime> kept_;
    std::map<std::int64_t, MonoTime> delivered_;
    std::set<std::int64_t> unregisters_;  // in the history
    std::map<Guid, Remote> remotes_;
};

}  // namespace durability::test
