#include "oracle/generator.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <random>
#include <set>

namespace oracle {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t most_writers = 5;
constexpr std::size_t most_readers = 4;

class Generator {
  public:
    Generator(std::uint64_t seed, Stage stage)
        : random_(seed), is_simulated_(stage == Stage::simulator) {
        scenario_.seed = seed;
    }

    Scenario generate() && {
        choose_topic();
        choose_network();
        if (one_in(3)) start_reader();
        start_writer();
        for (std::size_t left = is_simulated_ ? 5 + below(12) : 4 + below(5); left > 0; --left) {
            pause();
            act();
        }
        pause();
        if (is_link_down_) toggle_link();
        if (is_daemon_down_) toggle_daemon();
        if (scenario_.seed % 4 == 0) end_all_writers();
        // The last readers meet a settled system.
        now_ += is_simulated_ ? 45s : 500ms;
        for (const Vendor vendor : {Vendor::cyclone, Vendor::fast_dds}) {
            Reader reader = any_reader();
            reader.vendor = vendor;
            reader.durability = Durability::transient_local;
            add_reader(reader);
        }
        if (!is_simulated_) fit_fast_dds_2();
        return std::move(scenario_);
    }

  private:
    std::size_t below(std::size_t bound) { return random_() % bound; }
    bool one_in(std::size_t cases) { return below(cases) == 0; }
    template <class Value>
    Value any_of(std::initializer_list<Value> values) {
        return values.begin()[below(values.size())];
    }
    Time up_to(std::chrono::milliseconds most) {
        return 1ms * static_cast<int>(1 + below(static_cast<std::size_t>(most.count())));
    }
    void add(Action action, std::size_t subject = 0) {
        scenario_.steps.push_back({now_, action, subject});
        now_ += 1ms;
    }
    void pause() {
        now_ += up_to(is_simulated_ ? any_of({10ms, 10ms, 400ms, 400ms, 400ms, 6'000ms, 40'000ms})
                                    : any_of({10ms, 200ms}));
    }

    void choose_topic() {
        Topic& topic = scenario_.topic;
        topic.keys = any_of({0, 0, 1, 3, 3});
        topic.depth = any_of({keep_all, keep_all, 1, 1, 2, 5});
        topic.has_rule = one_in(2);
        topic.is_exclusive = one_in(8);
        topic.is_by_source = one_in(6);
        const bool is_plain = topic.keys == 0 && !topic.is_exclusive && !topic.is_by_source;
        topic.has_writer_scope = is_plain && topic.has_rule && one_in(4);
        topic.has_versions = is_plain && one_in(4);
        // The daemon arbitrates ownership only among writers that offer the same.
        has_partitions_ = !topic.is_exclusive && one_in(4);
        has_mixed_durability_ = !topic.is_exclusive && one_in(2);
        has_lifespans_ = is_simulated_ && one_in(8);
        durability_ = topic.has_rule && one_in(2)
                          ? Durability::transient_local
                          : any_of({Durability::transient, Durability::persistent});
    }

    // Fast DDS 2 cannot order by source timestamp.
    void fit_fast_dds_2() {
        if (!scenario_.topic.is_by_source) return;
        for (Writer& writer : scenario_.writers)
            writer.vendor = Vendor::cyclone;
        for (Reader& reader : scenario_.readers)
            reader.vendor = Vendor::cyclone;
    }

    void choose_network() {
        using enum Network;
        if (!is_simulated_) {
            scenario_.network = any_of({clean, clean, two_hosts});
            return;
        }
        scenario_.network = any_of({clean, clean, lossy, reordering, two_hosts, two_hosts});
        scenario_.link_delay = any_of<Time>({500us, 5ms, 30ms});
        // A handshake takes as long to compute as several scenarios.
        scenario_.is_secured = scenario_.network != two_hosts && one_in(40);
    }

    Endpoint any_endpoint() {
        using enum Partitions;
        Endpoint endpoint;
        endpoint.vendor = any_of({Vendor::cyclone, Vendor::fast_dds});
        endpoint.depth = any_of({keep_all, keep_all, 1, 1, 2, 10});
        if (has_partitions_) endpoint.partitions = any_of({first, first, second, both});
        if (scenario_.topic.has_versions) endpoint.version = any_of({1, 1, 2});
        endpoint.is_remote = scenario_.network == Network::two_hosts && one_in(2);
        return endpoint;
    }

    Reader any_reader() {
        Reader reader{any_endpoint()};
        // All parts share one instance, so a real reader's depth could drop one before it is taken.
        if (!is_simulated_ && scenario_.topic.has_writer_scope) reader.depth = keep_all;
        if (one_in(6))
            reader.durability = any_of({Durability::volatile_kind, Durability::transient});
        return reader;
    }

    Writer any_writer() {
        using enum Durability;
        Writer writer{any_endpoint()};
        const std::size_t index = scenario_.writers.size();
        writer.program = index;
        writer.durability = has_mixed_durability_ && index > 0
                                ? any_of({transient_local, transient, persistent})
                                : durability_;
        // Fast DDS 2 has no PERSISTENT writers.
        const bool may_be_fast_dds =
            writer.vendor == Vendor::fast_dds || scenario_.topic.is_exclusive;
        if (!is_simulated_ && may_be_fast_dds)
            writer.durability = std::min(writer.durability, transient);
        if (has_partitions_ && one_in(5)) writer.partitions = Partitions::wildcard;
        // No two programs have the same strength.
        if (scenario_.topic.is_exclusive)
            writer.strength = static_cast<int>(10 * (1 + below(5)) + index);
        if (has_lifespans_) writer.lifespan = any_of<Time>({3s, 1h, never});
        writer.autodispose = !scenario_.topic.has_writer_scope && one_in(3);
        return writer;
    }

    void act() {
        const std::size_t choice = below(16);
        if (choice < 2) return start_writer();
        if (choice < 6) return operate_some();
        if (choice < 8) return start_reader();
        if (choice < 10) return publish_while_reader_joins();
        if (choice < 12) return end_writer();
        if (choice < 13) return restart_writer();
        if (choice < 14 || is_daemon_down_) return toggle_daemon();
        if (!is_simulated_) return act_without_daemon();
        if (scenario_.network == Network::two_hosts) return toggle_link();
        operate_some();
    }

    void act_without_daemon() {
        add(one_in(2) ? Action::stop_daemon : Action::kill_daemon);
        for (std::size_t left = 1 + below(3); left > 0; --left) {
            const auto action = any_of({&Generator::operate_some,
                                        &Generator::start_reader,
                                        &Generator::publish_while_reader_joins,
                                        &Generator::start_writer,
                                        &Generator::end_writer});
            (this->*action)();
            pause();
        }
        add(Action::start_daemon);
    }

    void start_writer() {
        if (scenario_.writers.size() < most_writers) add_writer(any_writer());
    }

    void add_writer(const Writer& writer) {
        const std::size_t index = scenario_.writers.size();
        scenario_.writers.push_back(writer);
        live_.push_back(index);
        add(Action::start_writer, index);
        now_ += one_in(5) ? up_to(5ms) : 200ms + up_to(300ms);
        for (std::size_t left = 1 + below(6); left > 0; --left)
            operate(index);
    }

    void end_writer() {
        if (live_.empty()) return;
        const std::size_t writer = live_[below(live_.size())];
        std::erase(live_, writer);
        ended_.push_back(writer);
        add(one_in(2) ? Action::delete_writer : Action::crash_writer, writer);
    }

    void end_all_writers() {
        while (!live_.empty())
            end_writer();
    }

    void restart_writer() {
        if (scenario_.writers.size() >= most_writers) return;
        if (ended_.empty()) end_writer();
        if (ended_.empty()) return;
        pause();
        const std::size_t before = ended_.back();
        ended_.pop_back();
        Writer writer = scenario_.writers[before];
        writer.database.reset();
        if (is_simulated_ && writer.has_persistence_guid() && one_in(2)) writer.database = before;
        add_writer(writer);
    }

    void operate(std::size_t writer) {
        Operation operation{writer, Change::write, 0};
        if (const auto keys = static_cast<std::size_t>(scenario_.topic.keys); keys > 0) {
            operation.key = static_cast<int>(1 + below(keys));
            std::set<int>& registered = registered_[writer];
            if (registered.contains(operation.key) && one_in(4))
                operation.change = any_of({Change::dispose, Change::dispose, Change::unregister});
            // A TRANSIENT writer of Fast DDS 2.9 can hang after an unregister.
            if (!is_simulated_ && operation.change == Change::unregister &&
                scenario_.writers[writer].has_persistence_guid())
                operation.change = Change::dispose;
            registered.insert(operation.key);
            if (operation.change == Change::unregister) registered.erase(operation.key);
        }
        scenario_.operations.push_back(operation);
        add(Action::operate, scenario_.operations.size() - 1);
    }

    void operate_some() {
        if (live_.empty()) return start_writer();
        const std::size_t writer = live_[below(live_.size())];
        for (std::size_t left = 1 + below(5); left > 0; --left)
            operate(writer);
    }

    void publish_while_reader_joins() {
        if (live_.empty()) return start_writer();
        const std::size_t writer = live_[below(live_.size())];
        const Time interval = any_of<Time>({0ms, 9ms, 9ms, is_simulated_ ? 99ms : 19ms});
        const std::size_t before = 1 + below(8);
        const std::size_t count = before + below(20);
        for (std::size_t done = 1; done <= count; ++done) {
            operate(writer);
            if (done == before) start_reader();
            now_ += interval;
        }
    }

    void start_reader() {
        if (scenario_.readers.size() < most_readers) add_reader(any_reader());
    }

    void add_reader(const Reader& reader) {
        scenario_.readers.push_back(reader);
        add(Action::start_reader, scenario_.readers.size() - 1);
    }

    void toggle_daemon() {
        if (!is_daemon_down_) add(one_in(2) ? Action::stop_daemon : Action::kill_daemon);
        is_daemon_down_ = !is_daemon_down_ && is_simulated_ && one_in(2);
        if (!is_daemon_down_) add(Action::start_daemon);
    }

    void toggle_link() {
        add(is_link_down_ ? Action::restore_link : Action::drop_link);
        is_link_down_ = !is_link_down_;
    }

    std::mt19937_64 random_;
    bool is_simulated_;
    Scenario scenario_;
    Time now_{};
    bool has_partitions_{false};
    bool has_mixed_durability_{false};
    bool has_lifespans_{false};
    Durability durability_{};
    bool is_daemon_down_{false};
    bool is_link_down_{false};
    std::vector<std::size_t> live_;
    std::vector<std::size_t> ended_;  // and not restarted
    std::map<std::size_t, std::set<int>> registered_;
};

}  // namespace

Scenario generate(std::uint64_t seed, Stage stage) {
    return Generator(seed, stage).generate();
}

}  // namespace oracle
