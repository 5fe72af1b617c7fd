#include "oracle/validity.hpp"

#include <algorithm>

namespace oracle {
namespace {

std::string_view why_qos_is_invalid(const Scenario& scenario) {
    const Topic& topic = scenario.topic;
    const bool has_two_hosts = scenario.network == Network::two_hosts;
    if (topic.has_writer_scope && !topic.has_rule) return "writer_scope needs a rule";
    if (scenario.is_secured && has_two_hosts) return "two_hosts cannot be secured";
    std::vector<Endpoint> endpoints(scenario.writers.begin(), scenario.writers.end());
    endpoints.insert(endpoints.end(), scenario.readers.begin(), scenario.readers.end());
    for (const Endpoint& endpoint : endpoints) {
        if (endpoint.is_remote && !has_two_hosts) return "a remote endpoint needs two_hosts";
        if ((endpoint.version != 0) != topic.has_versions)
            return "endpoints have a version exactly if the topic has versions";
    }
    for (const Writer& writer : scenario.writers) {
        if (writer.database && !writer.has_persistence_guid())
            return "only a TRANSIENT or PERSISTENT Fast DDS writer has a database";
        if (topic.is_exclusive && writer.durability != scenario.writers.front().durability)
            return "EXCLUSIVE writers must offer the same durability";
    }
    return {};
}

}  // namespace

bool RunState::has_daemon(std::size_t which) const {
    return which == 0 ||
           (which == 1 && scenario_.second_daemon != SecondDaemon::none && !is_second_removed_);
}

bool RunState::apply(const Operation& operation) {
    const int keys = scenario_.topic.keys;
    if (!live_writers_.contains(operation.writer)) return false;
    if (keys == 0) return operation.key == 0 && operation.change == Change::write;
    if (operation.key < 1 || operation.key > keys) return false;
    const std::pair instance{operation.writer, operation.key};
    if (operation.change == Change::unregister) return registered_.erase(instance) > 0;
    if (operation.change == Change::write) registered_.insert(instance);
    return registered_.contains(instance);
}

bool RunState::apply(const Step& step) {
    const auto is_same_program = [&](std::size_t live) {
        return scenario_.writers[live].program == scenario_.writers[step.subject].program;
    };
    switch (step.action) {
        case Action::operate:
            return apply(scenario_.operations[step.subject]);
        case Action::start_writer:
            return std::ranges::none_of(live_writers_, is_same_program) &&
                   live_writers_.insert(step.subject).second;
        case Action::delete_writer:
        case Action::crash_writer:
            return live_writers_.erase(step.subject) > 0;
        case Action::start_reader:
        case Action::reload:
            return true;
        case Action::cut_power:
            if (scenario_.network == Network::two_hosts || !scenario_.topic.is_on_disk)
                return false;
            [[fallthrough]];
        case Action::stop_daemon:
        case Action::kill_daemon:
            return has_daemon(step.subject) && stopped_daemons_.insert(step.subject).second;
        case Action::start_daemon:
            return stopped_daemons_.erase(step.subject) > 0;
        case Action::remove_daemon:
            if (step.subject != 1 || !has_daemon(1) || has_outage()) return false;
            is_second_removed_ = true;
            return true;
        case Action::withdraw_topic:
            return !std::exchange(is_withdrawn_, true);
        case Action::restore_topic:
            return std::exchange(is_withdrawn_, false);
        case Action::drop_link:
            return scenario_.network == Network::two_hosts && !std::exchange(is_link_down_, true);
        case Action::restore_link:
            return std::exchange(is_link_down_, false);
    }
    return false;
}

std::string_view why_invalid(const Scenario& scenario) {
    if (scenario.operations.empty()) return "nothing is written";
    RunState state(scenario);
    for (const Step& step : scenario.steps) {
        if (!state.apply(step)) return "a step is impossible";
    }
    if (state.has_outage()) return "an outage does not end";
    for (const Reader& reader : scenario.readers) {
        if (!reader.process) continue;
        const Reader& first = scenario.readers[*reader.process];
        if (first.process || first.vendor != reader.vendor || first.is_remote != reader.is_remote)
            return "process names the first reader of a process with the same vendor and host";
    }
    return why_qos_is_invalid(scenario);
}

}  // namespace oracle
