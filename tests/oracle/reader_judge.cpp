// Judges what one reader received, and the state in which it ends.
#include "oracle/contract.hpp"
#include "oracle/judge.hpp"
#include "oracle/reception.hpp"

#include <algorithm>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// An autodispose lies between its value and the next operation.
std::size_t rank(const Sample& sample) {
    return 2 * sample.operation + (sample.is_autodispose ? 1 : 0);
}

class ReaderJudge {
  public:
    ReaderJudge(const Model& model, std::size_t reader, Findings& findings)
        : model_(model),
          topic_(model.scenario.topic),
          index_(reader),
          reader_(model.scenario.readers[reader]),
          record_(model.outcome.readers[reader]),
          findings_(findings) {}

    void judge() {
        for (std::size_t left = record_.unknown_samples; left > 0; --left)
            add(Flaw::forbidden, Cause::none, 0);
        for (const Sample& sample : record_.samples)
            take(sample);
        if (reader_.durability == Durability::volatile_kind) return;
        const auto is_matched = [this](const Writer& writer) { return matches(writer, reader_); };
        for (const auto& [instance, history] : model_.histories(is_matched)) {
            // A real reader does not show where a dispose stood among its samples.
            if (!record_.disposed || model_.is_value(history.back())) judge_harm(states_[instance]);
            judge_end(instance, history);
            if (is_log()) judge_log(history);
            if (topic_.depth != keep_all && takes_history()) judge_depth(history);
        }
    }

    // After judge().
    [[nodiscard]] bool is_better_off() const {
        const auto is_newer = [](const auto& entry) {
            const State& state = entry.second;
            return state.last && (!state.direct || rank(*state.last) > rank(*state.direct));
        };
        const auto fills_log = [this](const Sample& sample) {
            return is_log() && model_.is_value(sample.operation) &&
                   !is_sent_directly(sample.operation);
        };
        return std::ranges::any_of(states_, is_newer) ||
               std::ranges::any_of(record_.samples, fills_log);
    }

  private:
    struct State {
        std::optional<Sample> last;       // that the reader accepted
        std::optional<Sample> newest;     // that arrived
        std::optional<Sample> direct;     // the last that it accepted from a writer itself
        std::optional<Sample> overwrite;  // the first older one that it accepted after `direct`
        std::set<std::size_t> owners;     // the writers that have the instance registered here
        std::set<std::size_t> outranked;  // the operations that lost to an owner
        // A writer has become the owner by a sample that lost by its timestamp, and so is not
        // `last`.
        bool has_older_owner{false};
    };

    void add(Flaw flaw, Cause cause, std::size_t operation) {
        findings_.push_back({flaw, cause, index_, operation});
    }
    [[nodiscard]] bool is_log() const {
        return topic_.depth == keep_all && reader_.depth == keep_all;
    }
    // Only Cyclone DDS announces a reader's depth.
    [[nodiscard]] bool takes_history() const {
        return topic_.depth != 1 &&
               (reader_.depth != 1 || reader_.vendor != Vendor::cyclone || topic_.has_writer_scope);
    }
    [[nodiscard]] bool announces_log() const {
        return is_log() && reader_.vendor == Vendor::cyclone;
    }
    [[nodiscard]] bool has(std::size_t operation) const { return had_.contains(2 * operation); }
    [[nodiscard]] bool is_readable(std::size_t operation) const {
        return model_.writer_of(operation).version == reader_.version;
    }
    // Whether a reader that was always there has the operation for certain, and still has it.
    [[nodiscard]] bool is_due(std::size_t operation) const {
        return is_readable(operation) && !model_.expires(operation) &&
               model_.is_of_owner(operation) == Answer::yes;
    }

    [[nodiscard]] bool may_seem_out_of_reach(std::size_t operation) const {
        return reader_.is_remote != model_.writer_of(operation).is_remote &&
               model_.may_seem_confined(operation);
    }

    // --- Each sample

    void take(const Sample& sample) {
        const std::size_t operation = sample.operation;
        if (is_forbidden(sample)) add(Flaw::forbidden, Cause::none, operation);
        if (revives(sample))
            add(Flaw::harm,
                is_new_to_daemon(operation) ? Cause::unheard_writer : Cause::none,
                operation);
        had_.insert(rank(sample));
        // A writer's own sample of another type version says nothing about the daemon.
        if (!is_readable(operation)) return;
        State& state = states_[model_.instance_of(operation)];
        const bool passes = passes_ownership(sample, state);
        if (!model_.is_value(operation) && !model_.disposes(operation)) return;
        const bool is_older = state.newest && rank(sample) < rank(*state.newest);
        if (!is_older) state.newest = sample;
        if (!passes) return;
        const bool loses = state.last && loses_by_timestamp(sample, *state.last);
        state.has_older_owner = loses && (state.has_older_owner || sample.sender == Sender::writer);
        if (loses) return;
        // A duplicate of the reader's current value changes nothing. Nor does a value that comes
        // again in one sample with its autodispose.
        const bool is_current = state.last && rank(*state.last) == rank(sample);
        const bool is_write_dispose =
            (topic_.keys == 0 || sample.is_write_dispose) && state.newest->operation == operation;
        // A writer whose lease had expired is back, so its instance is alive again.
        const bool is_back = state.newest->operation == operation &&
                             sample.at < model_.record_of_writer(operation).life.to;
        if (is_older && !is_current && !is_write_dispose && !is_back &&
            !model_.expires(state.newest->operation))
            add(Flaw::inversion, why_inverted(sample, *state.newest), operation);
        state.last = sample;
        if (sample.sender == Sender::writer) state.direct = sample;
        if (!state.direct || rank(sample) >= rank(*state.direct)) {
            state.overwrite.reset();
        } else if (!state.overwrite) {
            state.overwrite = sample;
        }
    }

    // The daemon's write-dispose has the timestamp of its value. A tie goes to the same sender, and
    // to the lower GUID, which is the writer's.
    [[nodiscard]] bool loses_by_timestamp(const Sample& sample, const Sample& last) const {
        const bool wins_tie = sample.operation == last.operation && last.sender == Sender::daemon &&
                              (topic_.keys == 0 || last.is_write_dispose);
        return topic_.is_by_source && rank(sample) < rank(last) && !wins_tie;
    }

    [[nodiscard]] bool is_forbidden(const Sample& sample) const {
        const std::size_t operation = sample.operation;
        const Writer& writer = model_.writer_of(operation);
        if (!matches(writer, reader_)) return true;
        if (sample.sender != Sender::daemon) return false;
        const bool has_expired = model_.is_value(operation) && !sample.is_autodispose &&
                                 sample.at > model_.written(operation) + writer.lifespan + 1s &&
                                 model_.is_in_view(reader_, {model_.written(operation), sample.at});
        return reader_.durability == Durability::volatile_kind || !is_readable(operation) ||
               has_expired || shows_disposed_row(sample) ||
               (model_.is_value(operation) && model_.is_of_owner(operation) == Answer::no) ||
               (sample.is_autodispose && model_.is_autodisposed(operation) == Answer::no &&
                !model_.may_dispose_at_end(index_, operation, sample.at) &&
                !is_sent_with_dispose(sample));
    }

    [[nodiscard]] bool is_table() const {
        return topic_.keys > 0 && topic_.depth == 1 && !topic_.has_writer_scope;
    }

    // The last value of a table's disposed row comes in one sample with a dispose.
    [[nodiscard]] bool is_sent_with_dispose(const Sample& sample) const {
        const bool is_history = topic_.depth != 1 && model_.is_kept(sample.operation);
        if (!sample.is_write_dispose || topic_.keys == 0 || is_history) return false;
        for (std::size_t other = 0; other < model_.scenario.operations.size(); ++other) {
            if (model_.instance_of(other) == model_.instance_of(sample.operation) &&
                (model_.disposes(other) || (model_.is_autodisposed(other) != Answer::no &&
                                            model_.record_of_writer(other).life.to <= sample.at)) &&
                model_.written(other) <= sample.at &&
                (other > sample.operation || model_.have_crossed(other, sample.operation)))
                return true;
        }
        return false;
    }

    // The value's writer had disposed its row long before, and no other writer has touched the row.
    [[nodiscard]] bool shows_disposed_row(const Sample& sample) const {
        const std::size_t value = sample.operation;
        if (!is_table() || record_.disposed || !model_.is_value(value) || sample.is_write_dispose ||
            sample.is_autodispose || !model_.is_in_view(reader_, {record_.started, sample.at}))
            return false;
        bool is_disposed = false;
        for (std::size_t other = 0; other < model_.scenario.operations.size(); ++other) {
            if (model_.instance_of(other) != model_.instance_of(value)) continue;
            if (&model_.writer_of(other) != &model_.writer_of(value)) return false;
            is_disposed = is_disposed || (other > value && model_.disposes(other) &&
                                          model_.received(other) < record_.started);
        }
        return is_disposed;
    }

    // The reader had the value from its writer, and the instance from no other. So it has disposed
    // the instance at a crash, or at an exit that the daemon missed.
    [[nodiscard]] bool revives(const Sample& sample) const {
        const std::size_t value = sample.operation;
        const WriterRecord& writer = model_.record_of_writer(value);
        // The value itself has renewed the lease.
        const Time expiry =
            std::max(writer.life.to + shortest_lease, model_.written(value) + whole_lease);
        const Time noticed = writer.has_crashed ? expiry : writer.life.to;
        const auto is_missed = [&](const Period& down) {
            return down.overlaps({noticed, noticed});
        };
        const auto is_of_other = [&](const Sample& other) {
            return model_.instance_of(other.operation).first == model_.instance_of(value).first &&
                   (&model_.writer_of(other.operation) != &model_.writer_of(value) ||
                    (other.sender == Sender::daemon && other.at < noticed));
        };
        return !record_.disposed && sample.sender == Sender::daemon && model_.is_value(value) &&
               !sample.is_autodispose && !sample.is_write_dispose && sample.at > noticed &&
               model_.may_dispose_at_end(index_, value, sample.at) && is_sent_directly(value) &&
               (writer.has_crashed || std::ranges::any_of(model_.outcome.daemon_down, is_missed)) &&
               std::ranges::none_of(record_.samples, is_of_other);
    }

    // Without a rule, the daemon serves the topic from the start of its first kept writer.
    [[nodiscard]] Time served_from() const {
        const auto is_kept = [](const Writer& one) {
            return one.durability >= Durability::transient;
        };
        const std::vector<Writer>& writers = model_.scenario.writers;
        const auto first = std::ranges::find_if(writers, is_kept);
        if (topic_.has_rule || first == writers.end()) return {};
        return model_.outcome.writers[static_cast<std::size_t>(first - writers.begin())].life.from;
    }

    // Whether the daemon cannot have served the reader beside the operation's writer.
    [[nodiscard]] bool is_new_to_daemon(std::size_t operation) const {
        const Time met = std::max(
            {record_.started, model_.record_of_writer(operation).life.from, served_from()});
        // The readers of one Cyclone DDS process wait for each other.
        Time last_started = record_.started;
        for (const std::size_t sibling : model_.siblings_of(
                 index_, operation, record_.started + wait_for_crashed(model_, record_.started)))
            last_started = std::max(last_started, model_.outcome.readers[sibling].started);
        const Time first_round = last_started + wait_for_crashed(model_, record_.started);
        return !model_.is_in_view(reader_, {met, std::max(met + 1s, first_round)}) ||
               !model_.is_in_view(model_.writer_of(operation), {met, met + 1s}) ||
               model_.record_of_writer(operation).life.to < met + 1s;
    }

    // The daemon's writer is weaker than every other.
    bool passes_ownership(const Sample& sample, State& state) const {
        if (!topic_.is_exclusive || record_.disposed) return true;
        const bool is_direct = sample.sender == Sender::writer;
        const int strength = is_direct ? model_.writer_of(sample.operation).strength : 0;
        bool passes = true;
        for (const std::size_t owner : state.owners) {
            const WriterRecord& record = model_.outcome.writers[owner];
            if (model_.scenario.writers[owner].strength <= strength ||
                sample.at >= record.life.to + (record.has_crashed ? owner_lease : Time{}))
                continue;
            passes = false;
            // An owner that stays would also outrank the daemon's copy of a writer's own sample.
            if (!is_direct || record.life.to == never || state.has_older_owner)
                state.outranked.insert(sample.operation);
        }
        if (!is_direct) return passes;
        // A writer that has started with a database sends the samples of its earlier runs.
        std::size_t sender = 0;
        for (const std::size_t holder : model_.holders_of(sample.operation)) {
            if (model_.outcome.writers[holder].life.from <= sample.at) sender = holder;
        }
        state.owners.insert(sender);
        if (model_.scenario.operations[sample.operation].change == Change::unregister)
            state.owners.erase(sender);
        return passes;
    }

    [[nodiscard]] Cause why_inverted(const Sample& older, const Sample& newer) const {
        if (older.sender != Sender::daemon) return Cause::sent_by_writer;
        const Cause cause = why_sent_behind(older, newer);
        return cause == Cause::none ? why_sent_again(older) : cause;
    }

    // A history that is sent a second time begins with its oldest sample.
    [[nodiscard]] Cause why_sent_again(const Sample& copy) const {
        const auto first = std::ranges::find_if(record_.samples, [&](const Sample& one) {
            return one.sender == Sender::daemon && rank(one) == rank(copy) && one.at < copy.at;
        });
        if (first == record_.samples.end()) return Cause::none;
        if (model_.has_outage({first->at, first->at + 2 * delivery_time}))
            return Cause::unacknowledged;
        return model_.has_two_daemons() && model_.has_outage({first->at, first->at + 1s})
                   ? Cause::failover
                   : Cause::none;
    }

    // A sample that has moved between groups stays behind another writer's older one, which may
    // have arrived only after `newer`.
    [[nodiscard]] bool is_moved_behind_backlog(std::size_t moved, std::size_t newer) const {
        for (std::size_t older = 0; older < moved && model_.may_have_moved(moved); ++older) {
            if (&model_.writer_of(older) != &model_.writer_of(moved) &&
                model_.received(older) != never &&
                model_.received(older) >= model_.received(newer) &&
                reception_deadline(model_, older) >= model_.written(newer))
                return true;
        }
        return false;
    }

    [[nodiscard]] Cause why_sent_behind(const Sample& older, const Sample& newer) const {
        const Time known = model_.received(newer.operation);
        if (known == never) return Cause::never_received;
        if (topic_.is_exclusive && model_.is_of_owner(newer.operation) != Answer::yes)
            return Cause::live_owner;
        if (!model_.is_value(newer.operation) && newer.sender == Sender::writer &&
            model_.writer_of(newer.operation).vendor != reader_.vendor)
            return Cause::foreign_dispose;
        // A history is sent in the order of arrival, whatever the timestamps say.
        if (takes_history() ? model_.have_crossed(older.operation, newer.operation) ||
                                  is_moved_behind_backlog(older.operation, newer.operation)
                            : model_.may_seem_newer(older.operation, newer.operation) ||
                                  model_.may_seem_replaced(newer.operation))
            return Cause::received_in_that_order;
        // A writer that seems confined has a group of its own. Its samples do not wait for the
        // owners of the other group, and so can be stored before those that do.
        if (takes_history() && topic_.is_exclusive && model_.may_seem_confined(newer.operation) &&
            can_cross(model_, older.operation, newer.operation))
            return Cause::received_in_that_order;
        // In a history, an autodispose stands where the daemon saw the deletion of its writer.
        if (topic_.depth != 1 && older.is_autodispose &&
            model_.record_of_writer(older.operation).life.to + delivery_time >=
                model_.written(newer.operation))
            return Cause::received_in_that_order;
        if (is_stand_in(older.operation) || undoes_write_dispose(older, newer))
            return Cause::stand_in;
        if (may_be_for_sibling(older, newer)) return Cause::shared_position;
        if (takes_history())
            return model_.may_seem_alive(newer.operation, record_.started) ||
                           model_.may_seem_alive(older.operation, record_.started)
                       ? Cause::log_behind_live
                       : Cause::none;
        const bool may_be_in_flight =
            older.at < known + delivery_time || !model_.is_in_view(reader_, {known, older.at});
        return newer.sender != Sender::daemon && may_be_in_flight ? Cause::in_flight : Cause::none;
    }

    // The daemon has disposed a value in its writer's place while an outage hid another writer of
    // the instance, which is back and keeps it alive.
    [[nodiscard]] bool undoes_write_dispose(const Sample& value, const Sample& dispose) const {
        if (value.operation != dispose.operation || !dispose.is_write_dispose) return false;
        for (std::size_t other = 0; other < value.operation; ++other) {
            if (model_.instance_of(other) == model_.instance_of(value.operation) &&
                model_.record_of_writer(other).life.to > value.at &&
                !model_.is_connected(model_.writer_of(other), {dispose.at, dispose.at}))
                return true;
        }
        return false;
    }

    // A sibling that has met either writer can need the older sample after this reader has the
    // newer.
    [[nodiscard]] bool may_be_for_sibling(const Sample& older, const Sample& newer) const {
        return std::ranges::any_of(
            model_.siblings_of(index_, older.operation, older.at), [&](std::size_t sibling) {
                const Time started = model_.outcome.readers[sibling].started;
                return model_.scenario.readers[sibling].durability != Durability::volatile_kind &&
                       (model_.may_seem_alive(older.operation, started) ||
                        model_.may_seem_alive(newer.operation, started));
            });
    }

    // The writer was to send the sample, but left the instance or ended before it need have.
    [[nodiscard]] bool is_stand_in(std::size_t operation) const {
        const WriterRecord& writer = model_.record_of_writer(operation);
        const auto ends_beside_reader = [this](std::size_t holder) {
            const WriterRecord& one = model_.outcome.writers[holder];
            const Time noticed = one.life.to + (one.has_crashed ? owner_lease : Time{});
            return noticed > record_.started && one.life.to < record_.started + owner_lease;
        };
        if (takes_history())
            return std::ranges::any_of(model_.holders_of(operation), ends_beside_reader);
        return writer.life.to > record_.started && model_.is_unregistered_later(operation);
    }

    [[nodiscard]] bool is_sent_directly(std::size_t operation) const {
        return std::ranges::any_of(record_.samples, [&](const Sample& sample) {
            return sample.operation == operation && sample.sender == Sender::writer;
        });
    }

    // --- The end

    // Whether the value's own writer has disposed the instance by that time, and nothing revives
    // it.
    [[nodiscard]] bool is_disposed_again(std::size_t value, Time time) const {
        bool is_disposed = false;
        for (std::size_t later = value + 1; later < model_.scenario.operations.size(); ++later) {
            if (model_.instance_of(later) != model_.instance_of(value)) continue;
            if (model_.is_value(later)) return false;
            is_disposed = is_disposed || (model_.disposes(later) && model_.written(later) <= time &&
                                          &model_.writer_of(later) == &model_.writer_of(value));
        }
        return is_disposed;
    }

    void judge_harm(const State& state) {
        if (!state.direct || rank(*state.last) >= rank(*state.direct)) return;
        const std::size_t newer = state.direct->operation;
        const bool is_disposed =
            state.last->is_autodispose || model_.disposes(state.last->operation);
        // The order of a log's values is judged by its inversions.
        if (!is_due(newer) || (is_disposed == model_.disposes(newer) && (is_disposed || is_log())))
            return;
        // The writers' own last sample is outdated, and the log ends in the state of a newer one.
        if (is_log() && state.newest->operation > newer && !state.newest->is_autodispose &&
            is_disposed == model_.disposes(state.newest->operation))
            return;
        if (is_log() && model_.disposes(state.last->operation) &&
            is_disposed_again(newer, state.last->at))
            return;
        // Without the daemon, the end of the newer value's writer has disposed the instance too.
        if (is_disposed && is_log() && model_.may_dispose_at_end(index_, newer, state.last->at))
            return;
        // The deletion of a writer disposes the instance, whichever of its values the store has.
        if (state.last->is_autodispose && !state.last->is_write_dispose &&
            &model_.writer_of(state.last->operation) == &model_.writer_of(newer) &&
            model_.is_autodisposed(newer) != Answer::no)
            return;
        // A value that the daemon never had is lost with the first older one that follows it.
        const Sample& older = model_.received(newer) == never ? *state.overwrite : *state.last;
        add(Flaw::harm, why_harmed(model_, index_, older, newer), newer);
    }

    void judge_end(const Instance& instance, const History& history) {
        const auto due = std::find_if(
            history.rbegin(), history.rend(), [this](std::size_t one) { return is_due(one); });
        if (due == history.rend()) return;
        const std::optional<Sample>& last = states_[instance].last;
        const History owed(history.begin(), due.base());
        // A value that the reader cannot use, or not any more, still replaces the older ones.
        const bool is_replaced = std::any_of(history.rbegin(), due, [this](std::size_t one) {
            return (!is_readable(one) || model_.expires(one)) &&
                   model_.is_of_owner(one) != Answer::no;
        });
        if (!is_owed(owed) || is_replaced || (last && model_.expires(last->operation))) return;
        // In a real reader of depth 1, the autodispose can replace the value before it is read.
        if (record_.disposed && record_.disposed->contains(instance.first) &&
            model_.is_autodisposed(*due) != Answer::no && (!last || reader_.depth == 1))
            return;
        if (!last) {
            if (model_.is_value(*due)) add(Flaw::absent, why_behind(owed, last), *due);
        } else if (!ends_well(instance, *due, *last)) {
            add(Flaw::stale, why_behind(owed, last), *due);
        }
    }

    // The daemon answers for a writer that it does not keep only where that one changes a kept
    // instance. Stored values that expire push those of their group out of the depth, and leave
    // nothing kept.
    [[nodiscard]] bool is_owed(const History& history) const {
        History expired;
        for (auto at = history.rbegin(); at != history.rend(); ++at) {
            const std::size_t one = *at;
            if (!model_.is_kept(one)) continue;
            const Writer& writer = model_.writer_of(one);
            const auto replacements = std::ranges::count_if(expired, [&](std::size_t later) {
                const Writer& other = model_.writer_of(later);
                return other.durability == writer.durability &&
                       other.partitions == writer.partitions;
            });
            if (is_due(one) && (topic_.depth == keep_all || replacements < topic_.depth))
                return true;
            if (model_.is_value(one) && model_.expires(one) && model_.received(one) != never &&
                model_.is_of_owner(one) != Answer::no)
                expired.push_back(one);
        }
        return false;
    }

    [[nodiscard]] bool ends_well(const Instance& instance,
                                 std::size_t due,
                                 const Sample& last) const {
        const bool is_disposed = record_.disposed
                                     ? record_.disposed->contains(instance.first)
                                     : last.is_autodispose || model_.disposes(last.operation);
        if (last.operation > due) return true;
        if (!model_.is_value(due)) return is_disposed;
        // The order of a log is judged by its inversions.
        if (last.operation != due && !(is_log() && has(due))) return false;
        const Answer autodisposed = model_.is_autodisposed(due);
        if (is_disposed)
            return autodisposed != Answer::no ||
                   (model_.record_of_writer(due).life.to != never &&
                    model_.may_dispose_at_end(index_, due, never)) ||
                   may_derive_dispose(instance);
        const bool is_late = record_.started > model_.record_of_writer(due).life.to + delivery_time;
        const bool has_states = topic_.keys > 0 || reader_.vendor == Vendor::cyclone;
        return autodisposed != Answer::yes || !is_late || !has_states;
    }

    // A real Cyclone DDS reader disposes an instance itself when a writer with autodispose leaves.
    [[nodiscard]] bool may_derive_dispose(const Instance& instance) const {
        return record_.disposed && std::ranges::any_of(record_.samples, [&](const Sample& sample) {
                   return model_.instance_of(sample.operation) == instance &&
                          model_.is_autodisposed(sample.operation) != Answer::no &&
                          model_.record_of_writer(sample.operation).life.to > record_.started;
               });
    }

    // Without a kept value in the reader's reach, the daemon serves nothing of a writer that it
    // only observes.
    [[nodiscard]] Cause why_nothing_is_kept(const History& history, std::size_t newest) const {
        const auto is_kept_here = [this](std::size_t one) {
            return model_.is_kept(one) && model_.received(one) != never && !model_.expires(one);
        };
        if (std::ranges::none_of(history, is_kept_here)) return Cause::never_received;
        History received = history;
        std::erase_if(received, [this](std::size_t one) { return model_.received(one) == never; });
        if (!model_.is_kept(newest) && !is_owed(received)) return Cause::never_received;
        const auto is_in_reach = [&](std::size_t one) {
            return is_kept_here(one) && !may_seem_out_of_reach(one);
        };
        return model_.is_kept(newest) || std::ranges::any_of(history, is_in_reach)
                   ? Cause::none
                   : Cause::seemed_confined;
    }

    // Why the reader ends with `last`, and not with the end of `history`.
    [[nodiscard]] Cause why_behind(const History& history,
                                   const std::optional<Sample>& last) const {
        const auto known = std::find_if(history.rbegin(), history.rend(), [this](std::size_t one) {
            return model_.received(one) != never;
        });
        if (known == history.rend()) return Cause::never_received;
        const std::size_t newer = *known;
        if (const Cause cause = why_nothing_is_kept(history, newer); cause != Cause::none)
            return cause;
        if (newer != history.back()) {
            const History rest(history.begin(), known.base());
            const bool has_rest =
                last ? ends_well(model_.instance_of(newer), newer, *last) : !model_.is_value(newer);
            if (has_rest || !is_due(newer) || !is_owed(rest)) return Cause::never_received;
        }
        if (may_have_live_owner(model_.instance_of(newer), last)) return Cause::live_owner;
        if (newer != history.back() && model_.may_be_lost_waiting(newer))
            return Cause::awaited_owner;
        if (states_.at(model_.instance_of(newer)).outranked.contains(newer))
            return Cause::live_owner;
        if (last && last->operation < newer && model_.received(last->operation) == never)
            return Cause::never_received;
        // A real reader can take another vendor's live dispose for that of another instance.
        if (record_.disposed && !model_.is_value(newer) &&
            record_.started < model_.written(newer) &&
            model_.writer_of(newer).vendor != reader_.vendor)
            return Cause::foreign_dispose;
        if (model_.may_seem_replaced(newer)) return Cause::received_in_that_order;
        if (may_seem_out_of_reach(newer)) return Cause::seemed_confined;
        if (!has(newer)) return why_lacking(newer);
        // The reader has disposed the instance itself, when the writer's lease expired.
        if (last && last->is_write_dispose && last->operation == newer && is_sent_directly(newer) &&
            model_.may_dispose_at_end(index_, newer, last->at))
            return Cause::lost_by_writer;
        if (last && is_left_to_writers(*last, newer)) return Cause::writers_crossed;
        return may_be_vetoed() ? Cause::vetoed : Cause::none;
    }

    // The daemon does not correct the order of two live writers. It repeats its own value only
    // behind a history that arrives in the join.
    [[nodiscard]] bool is_left_to_writers(const Sample& last, std::size_t newer) const {
        const Time met =
            std::max(record_.started, model_.record_of_writer(last.operation).life.from);
        return may_be_direct(last) &&
               (may_be_direct({.operation = newer, .sender = Sender::unknown}) ||
                is_sent_directly(newer) || last.at > met + delivery_time || met > record_.started ||
                model_.has_outage({met, met + 1s}));
    }

    // Whether the instance's state at the reader can be from a writer itself, which then outranks
    // the daemon.
    [[nodiscard]] bool may_have_live_owner(const Instance& instance,
                                           const std::optional<Sample>& last) const {
        if (!topic_.is_exclusive) return false;
        if (last && may_be_direct(*last)) return true;
        const auto ended = record_.ended_by.find(instance.first);
        if (ended == record_.ended_by.end()) return false;
        for (std::size_t operation = 0; operation < model_.scenario.operations.size();
             ++operation) {
            if (model_.instance_of(operation) == instance && !model_.is_value(operation) &&
                may_be_direct({.operation = operation, .sender = ended->second}))
                return true;
        }
        return false;
    }

    [[nodiscard]] bool may_be_direct(const Sample& sample) const {
        return sample.sender == Sender::writer ||
               (sample.sender == Sender::unknown &&
                model_.record_of_writer(sample.operation).life.to > record_.started);
    }

    [[nodiscard]] bool is_addressed(std::size_t operation) const {
        return model_.outcome.operations[operation].addressed.contains(index_);
    }

    // The live writer dropped the sample with an unregister that the daemon never received.
    [[nodiscard]] bool is_dropped_unseen(std::size_t operation) const {
        const std::vector<Operation>& all = model_.scenario.operations;
        for (std::size_t later = operation + 1; later < all.size(); ++later) {
            if (all[later].change == Change::unregister && all[later].key == all[operation].key &&
                model_.holders_of(operation).contains(all[later].writer) &&
                model_.received(later) == never)
                return model_.record_of_writer(later).life.to > record_.started;
        }
        return false;
    }

    // An outage has expired the writer's lease at a Cyclone DDS reader, but not the reverse. The
    // reader then asks for samples that it has acknowledged before, which Fast DDS never sends
    // again.
    [[nodiscard]] bool is_stalled_by_writer(std::size_t operation) const {
        const Writer& writer = model_.writer_of(operation);
        const auto is_about_a_lease = [&](const Period& down) {
            const Time length = down.to - down.from;
            return record_.started < down.from && down.from < model_.written(operation) &&
                   shortest_lease < length && length < whole_lease;
        };
        return writer.vendor == Vendor::fast_dds && reader_.vendor == Vendor::cyclone &&
               writer.is_remote != reader_.is_remote && is_addressed(operation) &&
               model_.record_of_writer(operation).life.to == never &&
               std::ranges::any_of(model_.outcome.link_down, is_about_a_lease);
    }

    // Whether the link to the reader failed before the write, and stayed down for the daemon to
    // see.
    [[nodiscard]] bool is_lost_in_visible_outage(std::size_t operation) const {
        if (!reader_.is_remote || model_.writer_of(operation).is_remote) return false;
        const Time written = model_.written(operation);
        return std::ranges::any_of(model_.outcome.link_down, [&](const Period& down) {
            const Period last{down.to - 1s, down.to};
            return down.from <= written && written < last.from &&
                   std::ranges::none_of(model_.outcome.daemon_down,
                                        [&](const Period& off) { return off.overlaps(last); });
        });
    }

    // Whether the writer had lost the reader at that time, in an outage of the link that the daemon
    // cannot have seen, because it was down. Through Wi-Fi, a working link also takes up to 500 ms
    // to answer a new daemon.
    [[nodiscard]] bool is_in_unseen_outage(const Writer& writer, Time time) const {
        if (reader_.is_remote == writer.is_remote) return false;
        return std::ranges::any_of(model_.outcome.link_down, [&](const Period& down) {
            const auto hides = [&](const Period& off) {
                return (writer.is_remote || off.from < down.from + 1s) && off.from < down.to &&
                       down.to <= off.to + 500ms;
            };
            return record_.started < down.from && down.from <= time &&
                   time < down.to + time_to_rediscover &&
                   std::ranges::any_of(model_.outcome.daemon_down, hides);
        });
    }

    // When the daemon has decided at the latest on a sample that was due from that time on.
    [[nodiscard]] Time round_by(Time since) const {
        std::vector<Period> outages = model_.outcome.daemon_down;
        if (reader_.is_remote)
            outages.insert(
                outages.end(), model_.outcome.link_down.begin(), model_.outcome.link_down.end());
        std::ranges::sort(outages, {}, &Period::from);
        Time due = std::max(record_.started, since) + time_to_rediscover;
        for (const Period& outage : outages) {
            if (outage.from <= due) due = std::max(due, outage.to + time_to_rediscover);
        }
        return due;
    }

    // The reader was created while the history of a sibling of depth 1 was in flight.
    [[nodiscard]] bool is_hindered_by_sibling(std::size_t operation) const {
        const auto hinders = [&](std::size_t sibling) {
            const Reader& other = model_.scenario.readers[sibling];
            const Time started = model_.outcome.readers[sibling].started;
            return other.depth == 1 && other.durability != Durability::volatile_kind &&
                   takes_history() && started < record_.started &&
                   record_.started < started + delivery_time &&
                   model_.written(operation) < record_.started;
        };
        return std::ranges::any_of(
            model_.siblings_of(index_, operation, round_by(model_.written(operation))), hinders);
    }

    // The writer has dropped the sample beside the reader, and a resend would overwrite the newer
    // one at a sibling of depth 1.
    [[nodiscard]] bool is_resend_hindered_by_sibling(std::size_t operation) const {
        const Time dropped = held_until(model_, operation);
        if (dropped == never || dropped < record_.started || !takes_history()) return false;
        const Time due = round_by(dropped);
        return std::ranges::any_of(
            model_.siblings_of(index_, operation, due), [&](std::size_t sibling) {
                const Reader& other = model_.scenario.readers[sibling];
                return other.depth == 1 && other.durability != Durability::volatile_kind;
            });
    }

    [[nodiscard]] Cause why_lacking(std::size_t operation) const {
        if (model_.received(operation) == never || is_dropped_unseen(operation))
            return Cause::never_received;
        if (may_seem_out_of_reach(operation)) return Cause::seemed_confined;
        const bool is_lost =
            is_addressed(operation) && !model_.outcome.operations[operation].is_held;
        if ((is_lost && !is_lost_in_visible_outage(operation)) || is_stalled_by_writer(operation) ||
            is_in_unseen_outage(model_.writer_of(operation), model_.written(operation)))
            return Cause::lost_by_writer;
        // Cyclone DDS gives such a reader no history from a writer that its process already knows.
        if (reader_.process && reader_.vendor == Vendor::cyclone &&
            reader_.durability >= Durability::transient &&
            model_.written(operation) < record_.started)
            return Cause::shared_position;
        if (is_hindered_by_sibling(operation) || is_resend_hindered_by_sibling(operation))
            return Cause::shared_position;
        const bool has_siblings = !model_.siblings_of(index_, operation, never).empty();
        return (!announces_log() || has_siblings) && may_be_vetoed() ? Cause::vetoed : Cause::none;
    }

    [[nodiscard]] bool may_be_vetoed() const {
        return !record_.is_called_complete && may_have_gap(model_, index_);
    }

    // --- The history

    [[nodiscard]] bool is_listed(std::size_t operation) const {
        return model_.is_value(operation) && model_.is_kept(operation) && is_due(operation) &&
               !(topic_.is_by_source && model_.is_overtaken(operation));
    }
    [[nodiscard]] bool shows_all() const {
        return !record_.disposed ||
               (reader_.depth == keep_all && !topic_.is_by_source && !topic_.is_exclusive);
    }

    void judge_log(const History& history) {
        if (!shows_all()) return;
        for (const std::size_t operation : history) {
            if (is_listed(operation) && !has(operation))
                add(Flaw::hole, why_lacking(operation), operation);
        }
    }

    // A writer that seems confined joins the topic's history only with its multicast announcement.
    // Its value is then a backlog, and loses to another writer's later one that is already there.
    [[nodiscard]] bool is_moved_behind_later(const History& history, std::size_t value) const {
        return model_.may_have_moved(value) && std::ranges::any_of(history, [&](std::size_t later) {
                   return later > value && &model_.writer_of(later) != &model_.writer_of(value) &&
                          model_.received(later) != never &&
                          model_.received(later) - 3'300ms < model_.received(value);
               });
    }

    void judge_depth(const History& history) {
        if (!shows_all()) return;
        int left = reader_.depth == keep_all ? topic_.depth : std::min(topic_.depth, reader_.depth);
        for (auto at = history.rbegin(); at != history.rend() && left > 0; ++at) {
            if (!model_.is_value(*at)) continue;
            --left;
            if (at == history.rbegin() || !is_listed(*at) || has(*at)) continue;
            const Cause cause = why_lacking(*at);
            // The store evicts in the order of reception.
            const bool is_reordered = model_.is_overtaken(*at) ||
                                      model_.is_followed_by_older(*at) ||
                                      is_moved_behind_later(history, *at);
            add(Flaw::miss,
                cause == Cause::none && is_reordered ? Cause::received_in_that_order : cause,
                *at);
        }
    }

    const Model& model_;
    const Topic& topic_;
    std::size_t index_;
    const Reader& reader_;
    const ReaderRecord& record_;
    Findings& findings_;
    std::set<std::size_t> had_;  // ranks
    std::map<Instance, State> states_;
};

}  // namespace

bool is_better_off(const Model& model, std::size_t reader) {
    Findings findings;
    ReaderJudge judge(model, reader, findings);
    judge.judge();
    return judge.is_better_off();
}

void judge_reader(const Model& model, std::size_t reader, Findings& findings) {
    ReaderJudge(model, reader, findings).judge();
}

}  // namespace oracle
