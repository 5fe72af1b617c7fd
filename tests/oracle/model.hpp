// The reference model: what a reader holds that was there all the time. It follows from the
// operations and their times by the rules of DDS 1.4, and knows nothing of the daemon's decisions.
#pragma once

#include "oracle/outcome.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace oracle {

// Participants have found each other again this long after an outage.
inline constexpr Time time_to_rediscover = std::chrono::seconds{10};

// Operations in the order of writing.
using History = std::vector<std::size_t>;
// The key, and the program where the contract makes writers independent.
using Instance = std::pair<int, std::size_t>;

// Whether a rule of DDS applies. It is open where that depends on the timing of the network.
enum class Answer : std::uint8_t {
    no,
    open,
    yes
};

[[nodiscard]] bool matches(const Writer& writer, const Reader& reader);

class Model {
  public:
    Model(const Scenario& played, const Outcome& observed);

    const Scenario& scenario;
    const Outcome& outcome;

    [[nodiscard]] const Writer& writer_of(std::size_t operation) const {
        return scenario.writers[scenario.operations[operation].writer];
    }
    [[nodiscard]] const WriterRecord& record_of_writer(std::size_t operation) const {
        return outcome.writers[scenario.operations[operation].writer];
    }
    [[nodiscard]] Time written(std::size_t operation) const {
        return outcome.operations[operation].written;
    }
    // When the daemon had the operation, or had to have it by reception_deadline(). So what the
    // daemon did can take an excuse away, but never give one.
    [[nodiscard]] Time received(std::size_t operation) const {
        return std::min(outcome.operations[operation].received, deadlines_[operation]);
    }
    [[nodiscard]] bool is_simulated() const { return !outcome.stores.empty(); }
    // The model takes two daemons for one service, which is in doubt while either is down.
    [[nodiscard]] bool has_two_daemons() const {
        return scenario.second_daemon != SecondDaemon::none;
    }
    // Whether the link lies between the endpoint and a daemon.
    [[nodiscard]] bool is_behind_link(const Endpoint& endpoint) const {
        return endpoint.is_remote || (has_two_daemons() && scenario.network == Network::two_hosts);
    }
    [[nodiscard]] bool is_value(std::size_t operation) const {
        return scenario.operations[operation].change == Change::write;
    }
    [[nodiscard]] bool disposes(std::size_t operation) const;
    [[nodiscard]] Instance instance_of(std::size_t operation) const;

    // The values and disposes of the chosen writers.
    [[nodiscard]] std::map<Instance, History> histories(
        const std::function<bool(const Writer&)>& is_chosen) const;
    // Whether the writer or a rule asks the daemon to keep the operation.
    [[nodiscard]] bool is_kept(std::size_t operation) const;
    // Whether the operation's lifespan ends before the scenario does, or that of a later dispose.
    [[nodiscard]] bool expires(std::size_t operation) const;
    // Whether the operation's writer unregisters its instance, then or later.
    [[nodiscard]] bool is_unregistered_later(std::size_t operation) const;
    // Whether the operation passes OWNERSHIP.
    [[nodiscard]] Answer is_of_owner(std::size_t operation) const;
    // Whether the operation came between two outages of the daemon, while another EXCLUSIVE writer
    // that had ended unseen or was cut off might still have returned, and its writer did not hold
    // it beyond them.
    [[nodiscard]] bool may_be_lost_waiting(std::size_t operation) const;
    // Whether the deletion of its writer disposes the value.
    [[nodiscard]] Answer is_autodisposed(std::size_t value) const;
    // Whether the reader may by then have seen the value's writer end, and has disposed that
    // writer's instances.
    [[nodiscard]] bool may_dispose_at_end(std::size_t reader, std::size_t value, Time time) const;
    // Whether the scenario lets the older operation reach the daemon last. As with received(), an
    // observed arrival in the right order takes that excuse away.
    [[nodiscard]] bool have_crossed(std::size_t older, std::size_t newer) const;
    // The same, and the scenario gives the daemon no evidence of the true order.
    [[nodiscard]] bool may_seem_newer(std::size_t older, std::size_t newer) const;
    // Whether any older operation may seem newer than this one.
    [[nodiscard]] bool may_seem_replaced(std::size_t operation) const;
    // Whether the daemon received an operation of the instance first that was written later.
    [[nodiscard]] bool is_overtaken(std::size_t operation) const;
    // Whether the daemon received another writer's older operation of the instance later, as a
    // reader beside it has, and no DESTINATION_ORDER corrects that.
    [[nodiscard]] bool is_followed_by_older(std::size_t operation) const;
    // Whether a writer that matches the reader may seem alive at the reader's start, or later.
    [[nodiscard]] bool has_live_writer(std::size_t reader) const;
    // The other readers of the reader's Cyclone DDS process that match the operation's writer and
    // exist at that time. Such readers share a position, so a resend reaches all of them or none.
    [[nodiscard]] std::vector<std::size_t> siblings_of(std::size_t reader,
                                                       std::size_t operation,
                                                       Time time) const;
    // The operation's writer, and the later ones that start with its database.
    [[nodiscard]] std::set<std::size_t> holders_of(std::size_t operation) const;
    // Whether a daemon or the link was down at any time of the period.
    [[nodiscard]] bool has_outage(Period period) const {
        const auto overlaps = [&](const Period& outage) { return outage.overlaps(period); };
        return std::ranges::any_of(outcome.daemon_down, overlaps) ||
               std::ranges::any_of(outcome.link_down, overlaps);
    }
    // Whether the daemon ran and could exchange every packet with the endpoint, in that period and
    // for long enough before it.
    [[nodiscard]] bool is_in_view(const Endpoint& endpoint, Period period) const;
    // The same, but single packets may be lost.
    [[nodiscard]] bool is_connected(const Endpoint& endpoint, Period period) const;
    // Whether a writer that holds the operation ran at that time or later, for all the daemon can
    // know.
    [[nodiscard]] bool may_seem_alive(std::size_t operation, Time time) const;
    // Whether the writer was last heard before a daemon that had just started could hear its
    // multicast announcement. Without one, a Fast DDS writer looks confined to the daemon's host.
    [[nodiscard]] bool may_seem_confined(std::size_t operation) const;

    // Whether a daemon that started may have taken the writer for confined at first.
    [[nodiscard]] bool may_have_moved(std::size_t operation) const;

  private:
    [[nodiscard]] bool was_seen(std::size_t operation) const {
        return std::min(received(operation), outcome.operations[operation].first_seen) != never;
    }
    [[nodiscard]] bool awaits_restarted_program(std::size_t operation) const;
    [[nodiscard]] Answer is_claimed(std::size_t operation, std::size_t stronger) const;
    [[nodiscard]] bool is_gone(std::size_t writer, Time time) const;

    std::vector<Time> deadlines_;  // by operation
};

}  // namespace oracle
