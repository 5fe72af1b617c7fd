// Judges each sample that one reader got more than once.
#include "oracle/judge.hpp"
#include "oracle/reception.hpp"

#include <algorithm>

namespace oracle {
namespace {

using namespace std::chrono_literals;

class DuplicateJudge {
  public:
    DuplicateJudge(const Model& model, std::size_t reader)
        : model_(model),
          index_(reader),
          reader_(model.scenario.readers[reader]),
          record_(model.outcome.readers[reader]) {}

    // The daemon has sent `copy`, and so has its writer.
    [[nodiscard]] Cause why_both_sent(const Sample& copy) const {
        const std::size_t operation = copy.operation;
        if (!model_.is_value(operation) && model_.writer_of(operation).vendor != reader_.vendor)
            return Cause::foreign_dispose;
        for (const std::size_t holder : model_.holders_of(operation)) {
            const Period life = model_.outcome.writers[holder].life;
            const Time met = std::max(life.from, record_.started) + longest_discovery();
            if (model_.written(operation) < met && may_drop(operation, std::min(met, copy.at)))
                return Cause::dropped_in_discovery;
            if (life.to < std::min(met, copy.at)) return Cause::ended_in_discovery;
        }
        if (may_be_repeat(copy)) return Cause::newest_again;
        // Lost packets look like a short outage, which a writer that ends soon cannot repair. With
        // lost announcements of the reader, the outage seems to have begun seconds earlier.
        const Time end = model_.record_of_writer(operation).life.to;
        if (model_.scenario.network == Network::lossy &&
            end < std::min(model_.written(operation) + 10s, copy.at))
            return Cause::outage;
        const Time since = std::max(model_.written(operation), record_.started);
        return model_.has_outage({since - longest_window, copy.at})
                   ? Cause::outage
                   : why_forgotten({since, copy.at});
    }

    // The daemon has sent both.
    [[nodiscard]] Cause why_sent_again(const Sample& earlier, const Sample& copy) const {
        if (may_be_repeat(copy)) return Cause::newest_again;
        if (may_follow_overheard_value(earlier, copy)) return Cause::shared_position;
        // Such a dispose follows the daemon's own value at once, and its live writer's values
        // later.
        if (!model_.is_value(copy.operation) &&
            model_.writer_of(copy.operation).vendor != reader_.vendor &&
            model_.may_seem_alive(copy.operation, earlier.at))
            return Cause::foreign_dispose;
        const Time answered = earlier.at + (is_steady() ? 200ms : 5s);
        return model_.has_outage({earlier.at, std::min(answered, copy.at)})
                   ? Cause::unacknowledged
                   : why_forgotten({earlier.at, copy.at});
    }

  private:
    static constexpr Time longest_window = 20s;

    [[nodiscard]] bool is_steady() const {
        return model_.is_simulated() && model_.scenario.network != Network::lossy;
    }
    // Fast DDS announces itself every 3 s, and announcements can be lost or slow.
    [[nodiscard]] Time longest_discovery() const {
        // Lost probes can also look like an outage, whose window then continues the first one.
        if (model_.scenario.network == Network::lossy) return longest_window + 5s;
        return is_steady() && model_.scenario.link_delay < 25ms ? 5s : longest_window;
    }

    // Why the daemon that sends at the end of the period may not know what the reader had before.
    [[nodiscard]] Cause why_forgotten(Period period) const {
        const auto is_within = [&](Time cut) { return period.overlaps({cut, cut}); };
        if (std::ranges::any_of(model_.outcome.power_cuts, is_within)) return Cause::power_cut;
        const Period undecided{period.from - longest_window,
                               std::min(period.to, period.from + longest_window)};
        return model_.has_two_daemons() && model_.has_outage(undecided) ? Cause::failover
                                                                        : Cause::none;
    }

    // Whether a reader that the writer discovers at that time may not get the operation from it.
    [[nodiscard]] bool may_drop(std::size_t operation, Time time) const {
        const Writer& writer = model_.writer_of(operation);
        const bool is_requested = reader_.vendor != Vendor::cyclone ||
                                  writer.vendor == Vendor::cyclone ||
                                  reader_.durability == Durability::transient_local;
        // Fast DDS announces no depth, and a HEARTBEAT does not show the holes of a keyed history.
        const bool has_hidden_depth =
            model_.scenario.topic.keys > 0 && model_.scenario.topic.depth != 1 &&
            (writer.vendor == Vendor::fast_dds || writer.depth != keep_all);
        return writer.forgets_acknowledged() || !is_requested || has_hidden_depth ||
               held_until(model_, operation) < time;
    }

    // The copy is of the newest value, and the reader has had another sender than the daemon, or
    // the daemon has had the values out of order.
    [[nodiscard]] bool may_be_repeat(const Sample& copy) const {
        const std::size_t value = copy.operation;
        bool has_other_sender = model_.is_followed_by_older(value);
        for (std::size_t other = 0; other < model_.scenario.operations.size(); ++other) {
            if (!matches(model_.writer_of(other), reader_) || model_.written(other) > copy.at)
                continue;
            if (other > value && is_known_replacement(other, copy)) return false;
            has_other_sender = has_other_sender || model_.may_seem_alive(other, record_.started) ||
                               model_.is_autodisposed(other) != Answer::no;
        }
        return has_other_sender;
    }

    // A reader that is created during a sibling's replay can buffer an older value, and deliver it
    // after another writer's newest. The repeat of that one reaches both readers.
    [[nodiscard]] bool may_follow_overheard_value(const Sample& earlier, const Sample& copy) const {
        const std::size_t value = copy.operation;
        const Time replay = is_steady() ? 200ms : 5s;
        const auto joins_meanwhile = [&](std::size_t sibling) {
            const Time started = model_.outcome.readers[sibling].started;
            return model_.scenario.readers[sibling].depth != reader_.depth &&
                   earlier.at - std::max(started, record_.started) < replay;
        };
        if (std::ranges::none_of(model_.siblings_of(index_, value, earlier.at), joins_meanwhile))
            return false;
        const auto& operations = model_.scenario.operations;
        bool has_older = false;
        for (std::size_t other = 0; other < operations.size(); ++other) {
            if (!matches(model_.writer_of(other), reader_)) continue;
            if (other > value && is_known_replacement(other, copy)) return false;
            has_older = has_older ||
                        (other < value && model_.instance_of(other) == model_.instance_of(value) &&
                         operations[other].writer != operations[value].writer);
        }
        return has_older;
    }

    // Whether values with a LIFESPAN have pushed the value out of the depth by then.
    [[nodiscard]] bool is_evicted_by_expired(std::size_t value, Time time) const {
        int expiring = 0;
        for (std::size_t later = value + 1; later < model_.scenario.operations.size(); ++later) {
            if (model_.instance_of(later) != model_.instance_of(value) || !model_.is_value(later) ||
                !model_.expires(later) || model_.written(later) >= time)
                continue;
            // Among writers that are not kept, the later one's depth evicts. Fast DDS announces
            // none.
            const Writer& evicting = model_.writer_of(model_.is_kept(later) ? value : later);
            const int own_depth = evicting.vendor == Vendor::fast_dds ? 1 : evicting.depth;
            const int depth = model_.is_kept(value) ? model_.scenario.topic.depth : own_depth;
            if (++expiring >= depth && depth != keep_all) return true;
        }
        return false;
    }

    [[nodiscard]] bool is_known_replacement(std::size_t later, const Sample& copy) const {
        const Period known{model_.received(later), copy.at};
        return model_.instance_of(later) == model_.instance_of(copy.operation) &&
               model_.is_value(later) && model_.writer_of(later).version == reader_.version &&
               !model_.expires(later) && !is_evicted_by_expired(later, copy.at) &&
               model_.is_of_owner(later) == Answer::yes && !model_.is_followed_by_older(later) &&
               known.from + (is_steady() ? 200ms : 5s) < known.to &&
               model_.is_connected(reader_, known);
    }

    const Model& model_;
    std::size_t index_;
    const Reader& reader_;
    const ReaderRecord& record_;
};

bool is_resend_to_sibling(const Model& model, std::size_t reader, const Sample& copy) {
    return std::ranges::any_of(
        model.siblings_of(reader, copy.operation, copy.at), [&](std::size_t sibling) {
            return model.scenario.readers[sibling].durability != Durability::volatile_kind &&
                   model.has_live_writer(sibling) &&
                   DuplicateJudge(model, sibling).why_both_sent(copy) != Cause::none;
        });
}

}  // namespace

void judge_duplicates(const Model& model, std::size_t reader, Findings& findings) {
    const DuplicateJudge causes(model, reader);
    std::map<std::pair<std::size_t, bool>, std::vector<Sample>> by_sample;
    for (const Sample& sample : model.outcome.readers[reader].samples) {
        // A write-dispose is listed twice, and counts as a copy of its value.
        if (!sample.is_write_dispose || !sample.is_autodispose)
            by_sample[{sample.operation, sample.is_autodispose}].push_back(sample);
    }
    for (auto& [id, copies] : by_sample) {
        std::stable_partition(copies.begin(), copies.end(), [](const Sample& one) {
            return one.sender != Sender::daemon;
        });
        for (std::size_t at = 1; at < copies.size(); ++at) {
            Cause cause = Cause::sent_by_writer;
            if (copies[at - 1].sender == Sender::daemon) {
                cause = causes.why_sent_again(copies[at - 1], copies[at]);
            } else if (copies[at].sender == Sender::daemon) {
                cause = causes.why_both_sent(copies[at]);
            }
            if (cause == Cause::none && is_resend_to_sibling(model, reader, copies[at]))
                cause = Cause::shared_position;
            findings.push_back({Flaw::duplicate, cause, reader, id.first});
        }
    }
}

}  // namespace oracle
