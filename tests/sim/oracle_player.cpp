#include "sim/oracle_player.hpp"

#include "sim/scenario_qos.hpp"

#include <algorithm>
#include <map>

namespace durability::test {
namespace {

// Longer than every lease, and than the slowest repair.
constexpr Duration time_to_settle = 25s;

LinkConditions conditions_of(oracle::Network network) {
    if (network == oracle::Network::lossy) return {0.1, 0.1, 50us, 4ms};
    if (network == oracle::Network::reordering) return {0.0, 0.0, 50us, 8ms};
    return {};
}

class ScenarioPlayer {
  public:
    ScenarioPlayer(const oracle::Scenario& scenario,
                   const Enclaves& enclaves,
                   const Tampering& tampering)
        : scenario_(scenario),
          enclaves_(enclaves),
          tampering_(tampering),
          world_(scenario.seed, conditions_of(scenario.network)),
          outcome_(scenario) {
        if (scenario.network == oracle::Network::two_hosts) world_.use_hosts(2);
        world_.network.host_link.delay = scenario.link_delay;

        if (scenario.is_secured) world_.daemon_credentials = enclaves.daemon;
        world_.applications_describe_types = scenario.topic.keys > 0 && !scenario.is_secured;
        daemons_.resize(scenario.second_daemon == oracle::SecondDaemon::none ? 1 : 2);
        for (std::size_t which = 0; which < daemons_.size(); ++which) {
            daemons_[which].received.assign(scenario.operations.size(), oracle::never);
            start_daemon(which);
        }
        world_.run(daemons_.size() == 1 ? 1s : time_to_settle);
        start_ = world_.now();
    }

    oracle::Outcome play() && {
        for (const oracle::Step& step : scenario_.steps) {
            run_to(step.at);
            outcome_.note(step, elapsed());
            perform(step);
        }
        run_to(std::max(elapsed(), scenario_.until) + time_to_settle);
        for (const Publisher& publisher : publishers_)
            note_acknowledgements(publisher);
        for (std::size_t index = 0; index < outcome_.operations.size(); ++index)
            outcome_.operations[index].received =
                std::max(daemons_.front().received[index], daemons_.back().received[index]);
        for (std::size_t which = 0; world_.has_daemon(which); ++which) {
            world_.daemon(which).service().check_invariants();
            list_store(world_.daemon(which));
        }
        if (daemons_.size() == 1) note_status(world_.daemon().status());
        return std::move(outcome_);
    }

  private:
    struct Publisher {
        Application* process{nullptr};
        ModelWriter* writer{nullptr};
        std::vector<std::size_t> operations{};  // by sequence number, from 1
        bool is_alive{true};
    };
    struct DaemonState {
        std::vector<oracle::Time> received;  // by operation
        bool is_reload_due{false};
    };
    struct Subscriber {
        Application* process{nullptr};
        const AppReader* reader{nullptr};
        std::size_t taken{0};
    };

    [[nodiscard]] oracle::Time since_start(MonoTime time) const {
        return std::chrono::duration_cast<oracle::Time>(time - start_.mono);
    }
    [[nodiscard]] oracle::Time elapsed() const { return since_start(world_.now().mono); }

    void perform(const oracle::Step& step) {
        switch (step.action) {
            case oracle::Action::operate:
                return operate(step.subject);
            case oracle::Action::start_writer:
                return start_writer(scenario_.writers[step.subject]);
            case oracle::Action::delete_writer:
                return end_writer(publishers_[step.subject], Ending::farewell);
            case oracle::Action::crash_writer:
                return end_writer(publishers_[step.subject], Ending::killed);
            case oracle::Action::start_reader:
                return start_reader(scenario_.readers[step.subject]);
            case oracle::Action::stop_daemon:
                return world_.end_daemon(Ending::stopped, step.subject);
            case oracle::Action::kill_daemon:
                return world_.end_daemon(Ending::killed, step.subject);
            case oracle::Action::start_daemon:
                return start_daemon(step.subject);
            case oracle::Action::cut_power:
                return cut_power(step.subject);
            case oracle::Action::remove_daemon:
                return remove_daemon(step.subject);
            case oracle::Action::reload:
                return toggle_exclusion("other");
            case oracle::Action::withdraw_topic:
            case oracle::Action::restore_topic:
                return toggle_exclusion(topic_name(scenario_.topic));
            case oracle::Action::drop_link:
            case oracle::Action::restore_link:
                world_.network.host_link.is_up = step.action == oracle::Action::restore_link;
        }
    }

    void configure(std::size_t which) {
        world_.config = config_of(scenario_);
        if (daemons_.size() > 1 &&
            (which == 1) == (scenario_.second_daemon == oracle::SecondDaemon::preferred))
            ++world_.config.replay.priority;
        for (const std::string& topic : excluded_) {
            TopicRule& rule = *world_.config.topics.emplace(world_.config.topics.begin());
            rule.topic = topic;
            rule.serve = ServeKind::never;
            rule.origin = "durabilityd.yaml:1";
        }
        daemons_[which].is_reload_due = false;
    }

    void toggle_exclusion(const std::string& topic) {
        if (excluded_.erase(topic) == 0) excluded_.insert(topic);
        for (DaemonState& daemon : daemons_)
            daemon.is_reload_due = true;
    }

    // A daemon takes a reload only once it is ready.
    void reload_if_due() {
        for (std::size_t which = 0; which < daemons_.size(); ++which) {
            if (!daemons_[which].is_reload_due || !world_.has_daemon(which) ||
                !world_.daemon(which).service().serving())
                continue;
            configure(which);
            if (tampering_.before_reload) tampering_.before_reload(world_);
            std::ignore = world_.reload(which);
        }
    }

    // What came during the last syncs counts as received only if it was acknowledged.
    void cut_power(std::size_t which) {
        const Duration unsynced = 3 * world_.daemon(which).sync_delay;
        for (oracle::Time& received : daemons_[which].received) {
            if (received > elapsed() - unsynced) received = oracle::never;
        }
        world_.restart_machine(which);
    }

    // After the lease, only what the remaining daemon has received matters.
    void remove_daemon(std::size_t which) {
        world_.end_daemon(Ending::killed, which);
        std::ranges::replace(
            daemons_[which].received, oracle::never, elapsed() + oracle::daemon_lease);
    }

    void start_daemon(std::size_t which) {
        configure(which);
        if (tampering_.before_start) tampering_.before_start(world_);
        SimDaemon& daemon = world_.start_daemon(which);
        daemon.on_completion = tampering_.completion;
        daemon.on_command = [this, which](store::Command& command) {
            if (const auto* append = std::get_if<store::Append>(&command))
                note_receptions(daemons_[which], append->batch);
            if (tampering_.command) tampering_.command(command);
        };
    }

    Application& start_process(const oracle::Endpoint& endpoint) {
        const VendorId vendor = vendor_of(endpoint);
        if (scenario_.is_secured) {
            const bool is_even = (publishers_.size() + subscribers_.size()) % 2 == 0;
            world_.application_credentials = is_even ? enclaves_.below : enclaves_.above;
        }
        return scenario_.network == oracle::Network::two_hosts
                   ? world_.start_application(vendor, Placement{endpoint.is_remote ? 1U : 0U})
                   : world_.start_application(vendor);
    }

    void start_writer(const oracle::Writer& writer) {
        const EndpointChoice choice = writer_choice(scenario_.topic, writer);
        Publisher publisher{&start_process(writer)};
        if (tampering_.is_deaf_to && tampering_.is_deaf_to(scenario_, publishers_.size()))
            world_.cut(*publisher.process);
        const ModelWriter* database = nullptr;
        if (writer.database) {
            database = publishers_[*writer.database].writer;
            publisher.operations = publishers_[*writer.database].operations;
        }
        publisher.writer = &world_.create_writer(*publisher.process, choice, database);
        publishers_.push_back(std::move(publisher));
    }

    void end_writer(Publisher& publisher, Ending ending) {
        if (ending == Ending::farewell) publisher.process->retract_endpoints(world_.now());
        world_.end_application(*publisher.process, ending);
        publisher.is_alive = false;
    }

    void start_reader(const oracle::Reader& reader) {
        const EndpointChoice choice = reader_choice(scenario_.topic, reader);
        Application& process =
            reader.process ? *subscribers_[*reader.process].process : start_process(reader);
        subscribers_.push_back({&process, &world_.create_reader(process, choice)});
    }

    [[nodiscard]] InstanceChange change_of(std::size_t index) const {
        const oracle::Operation& operation = scenario_.operations[index];
        InstanceChange change{static_cast<std::uint8_t>(operation.key),
                              static_cast<Lifecycle>(operation.change),
                              static_cast<std::uint32_t>(index),
                              scenario_.is_secured};
        if (change.lifecycle == Lifecycle::unregister &&
            scenario_.writers[operation.writer].autodispose)
            change.lifecycle = Lifecycle::dispose_unregister;
        return change;
    }

    void operate(std::size_t index) {
        Publisher& publisher = publishers_[scenario_.operations[index].writer];
        publisher.operations.push_back(index);
        by_time_.emplace(elapsed(), index);
        for (std::size_t reader = 0; reader < subscribers_.size(); ++reader) {
            if (publisher.writer->matched_by(subscribers_[reader].reader->data.guid.prefix))
                outcome_.operations[index].addressed.insert(reader);
        }
        world_.change(*publisher.process, *publisher.writer, change_of(index));
    }

    // --- Observations

    // Operations are told apart by their source timestamps, which are whole milliseconds. An
    // autodispose has a timestamp just behind that of its value.
    [[nodiscard]] std::optional<oracle::Sample> identify(Timestamp written) const {
        const auto time = std::chrono::round<oracle::Time>(to_wall_time(written) - start_.wall);
        const auto found = by_time_.find(std::chrono::floor<std::chrono::milliseconds>(time));
        if (found == by_time_.end()) return std::nullopt;
        return oracle::Sample{
            .operation = found->second, .is_autodispose = time != found->first, .at = elapsed()};
    }

    // `receiver` is null unless one daemon is known to have the operation from its writer.
    void note_reception(DaemonState* receiver, std::size_t operation, oracle::Time time) {
        oracle::Time& first_seen = outcome_.operations[operation].first_seen;
        if (first_seen == oracle::never) first_seen = time;
        if (receiver != nullptr && receiver->received[operation] == oracle::never)
            receiver->received[operation] = time;
    }

    void note_receptions(DaemonState& daemon, const store::AppendBatch& batch) {
        for (const store::AppendBatch::Entry& entry : batch.entries()) {
            if (entry.kind != store::AppendBatch::Kind::sample) continue;
            if (const auto sample = identify(entry.meta.source_timestamp))
                note_reception(
                    entry.must_be_newest ? nullptr : &daemon, sample->operation, elapsed());
        }
    }

    // What the daemon acknowledged counts as received, even if it never reached the store.
    void note_acknowledgements(const Publisher& publisher) {
        DaemonState* const receiver = daemons_.size() == 1 ? &daemons_.front() : nullptr;
        std::int64_t number = 0;
        for (const std::size_t operation : publisher.operations) {
            const auto& delivered = publisher.writer->delivered();
            if (const auto found = delivered.find(++number); found != delivered.end())
                note_reception(receiver, operation, since_start(found->second));
            if (publisher.is_alive && publisher.writer->holds(number))
                outcome_.operations[operation].is_held = true;
        }
    }

    void list_store(SimDaemon& daemon) {
        outcome_.order_warnings += daemon.events_of(EventKind::OrderUnverified);
        auto& groups = outcome_.stores.emplace_back();
        for (const auto& retained : daemon.retained()) {
            std::vector<oracle::Sample>& group = groups.emplace_back();
            for (const store::ListedSample& listed : retained) {
                if (const auto sample = identify(listed.source_timestamp)) group.push_back(*sample);
            }
        }
    }

    void note_status(const DomainStatus& status) {
        for (std::size_t index = 0; index < subscribers_.size(); ++index) {
            std::set<std::string> states;
            for (const ReaderStatus& row : status.readers) {
                if (row.guid == subscribers_[index].reader->data.guid) states.insert(row.state);
            }
            outcome_.readers[index].is_called_complete =
                states == std::set<std::string>{"complete"};
        }
    }

    void take(const Delivered& delivered, oracle::ReaderRecord& record) const {
        std::optional<oracle::Sample> sample = identify(delivered.written);
        if (!sample) {
            ++record.unknown_samples;
            return;
        }
        if (!delivered.replayed) sample->sender = oracle::Sender::writer;
        // A real writer does not send a sample whose lifespan is over.
        const oracle::Writer& writer =
            scenario_.writers[scenario_.operations[sample->operation].writer];
        if (!delivered.replayed &&
            sample->at > outcome_.operations[sample->operation].written + writer.lifespan)
            return;
        const InstanceChange change = change_of(sample->operation);
        // A dispose that has lost to another writer's value is replayed as a mere unregister.
        if (change.lifecycle == Lifecycle::dispose_unregister &&
            delivered.lifecycle == Lifecycle::unregister && delivered.replayed)
            return;
        const bool is_value = change.lifecycle == Lifecycle::data && !sample->is_autodispose;
        if (is_value && delivered.words != payload_of(change)) ++record.unknown_samples;
        sample->is_write_dispose =
            is_value && delivered.lifecycle != Lifecycle::data && !tampering_.revives;
        record.samples.push_back(*sample);
        if (tampering_.sends_twice && delivered.replayed) record.samples.push_back(*sample);
        if (!sample->is_write_dispose) return;
        sample->is_autodispose = true;
        record.samples.push_back(*sample);
    }

    void run_to(Duration time) {
        const auto take_all = [this] {
            for (std::size_t index = 0; index < subscribers_.size(); ++index) {
                auto& [process, reader, taken] = subscribers_[index];
                const bool is_skipped =
                    tampering_.skips_siblings && scenario_.readers[index].process;
                for (; taken < reader->count(); ++taken) {
                    const Delivered& delivered = reader->received[taken];
                    if (!is_skipped || !delivered.replayed)
                        take(delivered, outcome_.readers[index]);
                }
            }
            reload_if_due();
        };
        world_.run_watching(take_all, start_.mono + time - world_.now().mono);
    }

    const oracle::Scenario& scenario_;
    const Enclaves& enclaves_;
    const Tampering& tampering_;
    World world_;
    Now start_{};
    oracle::Outcome outcome_;
    std::vector<DaemonState> daemons_;
    std::set<std::string> excluded_;  // the topics with `serve: never`
    std::vector<Publisher> publishers_;
    std::vector<Subscriber> subscribers_;
    std::map<oracle::Time, std::size_t> by_time_;
};

}  // namespace

oracle::Outcome play_scenario(const oracle::Scenario& scenario,
                              const Enclaves& enclaves,
                              const Tampering& tampering) {
    return ScenarioPlayer(scenario, enclaves, tampering).play();
}

}  // namespace durability::test
