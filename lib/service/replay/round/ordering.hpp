// The order of values, for rule H2 of semantics.md. OrderingRule says which of two values is the
// newer, for whole samples and for the frames of tf_static. NewestValues collects the values that
// one reader may have. Pure.
#pragma once

#include "model/publisher.hpp"
#include "model/sample.hpp"
#include "service/core/writer_news.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <tuple>

namespace durability::service {

// The clock of another host, as one writer there has used it.
struct HostClock {
    std::size_t host{0};  // a hash of the host's address; 0: not known
    // The writer was live until this arrival, so its host has not rebooted with another time.
    Arrival valid_through{0};
};

// A sample, or one frame of it, as far as its order matters.
struct OrderedValue {
    SampleId id{};
    WriteOrder order{};
    bool is_live{false};  // the value's writer
    bool is_dispose{false};
    bool is_observed{false};  // see rules/observed_groups.hpp
    // The value's arrival, when the same replay writer sends it in arrival order. Else 0.
    Arrival replayed_as{0};
    // The reader may have it already, so it also outdates other writers' values that precede it.
    bool may_be_heard{false};
    // Its live writer has announced it, and the store lacks it. It is newer than all stored ones.
    bool is_unstored{false};
    HostClock host_clock{};
};

[[nodiscard]] OrderedValue value_of(const LiveSample& live);
// Whether the timestamps of both values are from one remote host, within one of its boots.
[[nodiscard]] bool have_one_clock(const OrderedValue& one, const OrderedValue& other);

struct OrderingRule {
    enum class Kind : std::uint8_t {
        log,            // the reader gets every sample, and each instance ends in the right state
        log_to_newest,  // and with its newest value
        newest_only,    // no sample is sent to a reader that may have a newer one
    };
    Kind kind{Kind::log};
    bool is_per_writer{false};        // the values of different writers are independent
    bool live_overrides{false};       // a live writer's value wins, however old it is
    bool is_one_map{false};           // a value is not even sent ahead of a newer one
    bool by_source_timestamp{false};  // the reader's DESTINATION_ORDER
    // Another daemon orders copies itself, and needs the whole history of each writer.
    bool is_for_daemon{false};
    bool spares_sibling{false};  // the samples also reach a reader of Kind::newest_only

    [[nodiscard]] bool drops_older() const { return kind == Kind::newest_only || spares_sibling; }
    // Both values are of one instance.
    [[nodiscard]] bool outdates(const OrderedValue& one, const OrderedValue& other) const;
    // Whether it matters which of the two the reader gets last.
    [[nodiscard]] bool tells_apart(const OrderedValue& one, const OrderedValue& other) const {
        return kind != Kind::log || one.is_dispose != other.is_dispose;
    }
    // Whether the reader ends in a wrong state if it gets `last` after `newest`.
    [[nodiscard]] bool needs_repeat(const OrderedValue& newest, const OrderedValue& last) const;
    // Equal for the values that can outdate each other. 0: the instance is not known.
    [[nodiscard]] std::uint64_t series_of(std::uint64_t instance, const Guid& writer) const;
};

class NewestValues {
  public:
    // Keeps the newest value of each instance and writer. Instance 0, which is unknown, is ignored.
    void note(std::uint64_t instance, const OrderedValue& value);
    // For a sample that has just arrived. It replaces the earlier live values of other writers.
    void note_live(std::uint64_t instance, const OrderedValue& value);
    // For a topic without a key; see OrderedValue::is_unstored.
    void note_unstored(const SampleId& id);
    void forget(const Guid& writer);
    [[nodiscard]] bool empty() const { return values_.empty(); }
    // Whether the reader may have a newer value when it gets the sample with that arrival.
    [[nodiscard]] bool outdates(const OrderingRule& rule,
                                std::uint64_t instance,
                                const OrderedValue& sample,
                                Arrival arrival) const;
    // As OrderingRule::needs_repeat(), in the order that all values of the instance give.
    [[nodiscard]] bool needs_repeat(const OrderingRule& rule,
                                    std::uint64_t instance,
                                    const OrderedValue& newest,
                                    const OrderedValue& last) const;
    [[nodiscard]] bool has(std::uint64_t instance,
                           const std::function<bool(const OrderedValue&)>& test) const;

  private:
    [[nodiscard]] bool outdates_successor(const OrderingRule& rule,
                                          std::uint64_t instance,
                                          const OrderedValue& one,
                                          const OrderedValue& other) const;

    // By instance, writer, and whether the value is replayed.
    std::map<std::tuple<std::uint64_t, Guid, bool>, OrderedValue> values_;
};

}  // namespace durability::service
