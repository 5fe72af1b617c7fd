#include "player.hpp"

#include "interop/harness.hpp"
#include "oracle/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <thread>

namespace durability::interop {
namespace {

// A peer numbers its values from a start of the test's choice.
constexpr std::size_t numbers_per_writer = 10'000;
// Readers have this long to reach the model's state, and must then stay in it.
constexpr auto time_to_converge = 40s;
constexpr auto time_to_stay = 1s;

std::string history_word(int depth) {
    return depth == oracle::keep_all ? "keep_all" : fmt::format("keep_last:{}", depth);
}

std::string topic_of(const oracle::Topic& topic) {
    return topic.has_versions ? "rt/state" : "state";
}

std::string rule_of(const oracle::Topic& topic) {
    if (!topic.has_rule) return "";
    return fmt::format(
        "  - {{topic: \"{}\", serve: transient_local, contract: {{{}, scope: {}}}}}\n",
        topic_of(topic),
        topic.depth == oracle::keep_all ? "history: keep_all"
                                        : fmt::format("depth: {}", topic.depth),
        topic.has_writer_scope ? "writer" : "topic");
}

Vendor vendor_of(const oracle::Endpoint& endpoint) {
    return endpoint.vendor == oracle::Vendor::cyclone ? Vendor::cyclone : Vendor::fastdds;
}

Words options_of(const oracle::Topic& topic, const oracle::Endpoint& endpoint) {
    static const Words kinds{"volatile", "transient_local", "transient", "persistent"};
    static const std::vector<Words> partitions{{}, {"p1"}, {"p2"}, {"p1", "p2"}, {"p*"}};
    Words words;
    const auto add = [&](const char* option, const std::string& value) {
        words.insert(words.end(), {option, value});
    };
    add("--topic", topic_of(topic));
    add("--type", topic.keys > 0 ? "keyed" : "unkeyed");
    add("--durability", kinds.at(static_cast<std::size_t>(endpoint.durability)));
    add("--history", history_word(endpoint.depth));
    add("--ownership", topic.is_exclusive ? "exclusive" : "shared");
    add("--destination-order", topic.is_by_source ? "source" : "reception");
    add("--timeout", "600");
    for (const std::string& name : partitions.at(static_cast<std::size_t>(endpoint.partitions)))
        add("--partition", name);
    if (topic.has_versions)
        add("--user-data", fmt::format("typehash=RIHS01_{:064};", endpoint.version));
    return words;
}

Words options_of_writer(const oracle::Scenario& scenario, std::size_t index, bool may_restart) {
    const oracle::Writer& writer = scenario.writers[index];
    Words words = options_of(scenario.topic, writer);
    const auto add = [&](const char* option, const std::string& value) {
        words.insert(words.end(), {option, value});
    };
    const bool is_latched = writer.durability == oracle::Durability::transient_local;
    add("--durability-service", history_word(is_latched ? writer.depth : scenario.topic.depth));
    add("--ownership-strength", std::to_string(writer.strength));
    add("--autodispose", writer.autodispose ? "yes" : "no");
    add("--start-seq", std::to_string(index * numbers_per_writer + 1));
    add("--wait-matched", "0");
    if (writer.has_persistence_guid() && (may_restart || writer.program == index)) {
        add("--persistence-guid",
            fmt::format("77.72.69.74.65.72.5f.70.65.72.73.{:x}|0.0.1.{}",
                        writer.program + 1,
                        scenario.topic.keys > 0 ? 2 : 3));
    }
    return words;
}

std::string field(const std::string& line, std::string_view key) {
    const std::size_t begin = line.find(fmt::format(" {}=", key)) + key.size() + 2;
    return line.substr(begin, line.find(' ', begin) - begin);
}

// A GUID starts with its vendor's id. Cyclone DDS cannot name a writer that has left.
oracle::Sender sender_of(const std::string& line) {
    const std::string publication = field(line, "pub");
    if (publication.starts_with("handle-")) return oracle::Sender::unknown;
    return publication.starts_with("017f") ? oracle::Sender::daemon : oracle::Sender::writer;
}

class Player {
  public:
    explicit Player(const oracle::Scenario& scenario)
        : scenario_(scenario), world_(rule_of(scenario.topic)), outcome_(scenario) {
        world_.add_daemon_options({"--log-level", "trace"});
        world_.start_daemon();
    }

    Played play() && {
        oracle::Time before{};
        for (const oracle::Step& step : scenario_.steps) {
            std::this_thread::sleep_for(step.at - std::exchange(before, step.at));
            if (step.action != oracle::Action::operate &&
                step.action != oracle::Action::start_reader)
                confirm_all();
            outcome_.note(step, elapsed());
            perform(step);
        }
        confirm_all();
        const auto is_right = [this] {
            read_all();
            return oracle::faults(oracle::judge(scenario_, outcome_)).empty();
        };
        const auto stays_right = [&] {
            return is_right() && !test::wait_until([&] { return !is_right(); }, time_to_stay);
        };
        const bool has_converged = test::wait_until(stays_right, time_to_converge);
        return {std::move(outcome_), has_converged ? "" : logs()};
    }

  private:
    struct Publisher {
        std::unique_ptr<test::Process> process;
        bool is_recorded{false};
        std::vector<std::size_t> values{};       // the operations, by the peer's number
        std::vector<std::size_t> unconfirmed{};  // operations
    };

    [[nodiscard]] oracle::Time elapsed() const {
        return std::chrono::duration_cast<oracle::Time>(std::chrono::steady_clock::now() - start_);
    }

    [[nodiscard]] std::string logs() const {
        std::string text = run_tool(world_, {"readers", "--wide"});
        if (world_.has_daemon()) text += world_.daemon().output();
        for (std::size_t index = 0; index < subscribers_.size(); ++index)
            text += fmt::format("r{}:\n{}", index, subscribers_[index]->output());
        return text;
    }

    void perform(const oracle::Step& step) {
        switch (step.action) {
            case oracle::Action::operate:
                return operate(step.subject);
            case oracle::Action::start_writer:
                return start_writer(step.subject);
            case oracle::Action::delete_writer:
                return meet(*publishers_[step.subject].process, Fate::ended);
            case oracle::Action::crash_writer:
                return meet(*publishers_[step.subject].process, Fate::killed);
            case oracle::Action::start_reader:
                return start_reader(scenario_.readers[step.subject]);
            case oracle::Action::stop_daemon:
                return world_.stop_daemon();
            case oracle::Action::kill_daemon:
                return world_.kill_daemon();
            case oracle::Action::start_daemon:
                return world_.start_daemon();
            case oracle::Action::drop_link:
            case oracle::Action::restore_link:
                throw std::runtime_error("stock peers have no link to drop");
        }
    }

    static void order(test::Process& peer, const std::string& line, std::string_view answer) {
        const std::size_t from = peer.line_count();
        if (!peer.write_line(line) || !peer.wait_line(answer, time_to_converge, from))
            throw std::runtime_error(fmt::format("no answer to {}:\n{}", line, peer.output()));
    }

    [[nodiscard]] static std::size_t matches_of(const test::Process& peer) {
        std::size_t count = 0;
        for (const std::string& line : peer.lines()) {
            if (line.starts_with("MATCHED ")) count = std::stoul(line.substr(8));
        }
        return count;
    }

    // A writer begins when it has matched the present readers and, if it is kept, the daemon.
    void start_writer(std::size_t index) {
        const oracle::Writer& writer = scenario_.writers[index];
        const bool is_kept =
            scenario_.topic.has_rule || writer.durability >= oracle::Durability::transient;
        const auto readers = static_cast<std::size_t>(std::count_if(
            scenario_.readers.begin(),
            scenario_.readers.begin() + std::ssize(subscribers_),
            [&](const oracle::Reader& reader) { return oracle::matches(writer, reader); }));
        // A present Fast DDS reader never acknowledges a writer that has lost its database.
        const bool may_restart = readers == 0;
        Publisher& publisher = publishers_.emplace_back(Publisher{
            world_.publisher(vendor_of(writer), options_of_writer(scenario_, index, may_restart))});
        const test::Process& peer = *publisher.process;
        // Nothing tells that the daemon will leave a writer alone.
        publisher.is_recorded = test::wait_until([&] { return matches_of(peer) > readers; },
                                                 is_kept ? time_to_converge : time_to_stay);
        if (is_kept && !publisher.is_recorded)
            throw std::runtime_error(fmt::format("w{} is not matched:\n{}", index, peer.output()));
    }

    void start_reader(const oracle::Reader& reader) {
        Words options = options_of(scenario_.topic, reader);
        options.emplace_back("--stay");
        subscribers_.push_back(world_.subscriber(vendor_of(reader), options));
    }

    void operate(std::size_t index) {
        const oracle::Operation& operation = scenario_.operations[index];
        Publisher& publisher = publishers_[operation.writer];
        if (operation.change == oracle::Change::write) publisher.values.push_back(index);
        // A writer with a short history may replace an operation before it has sent it.
        if (scenario_.writers[operation.writer].depth != oracle::keep_all) {
            std::erase_if(publisher.unconfirmed, [&](std::size_t older) {
                return scenario_.operations[older].key == operation.key;
            });
        }
        publisher.unconfirmed.push_back(index);
        const char letter = std::string_view("wdu").at(static_cast<std::size_t>(operation.change));
        order(*publisher.process, fmt::format("ops {}{}", letter, operation.key), "WRITTEN ");
    }

    void confirm_all() {
        for (Publisher& publisher : publishers_) {
            if (publisher.unconfirmed.empty()) continue;
            order(*publisher.process, "wait_acks", "ACKED ");
            for (const std::size_t operation : std::exchange(publisher.unconfirmed, {})) {
                oracle::OperationRecord& record = outcome_.operations[operation];
                if (publisher.is_recorded) record.received = record.written;
            }
        }
    }

    void read(const std::string& line, oracle::ReaderRecord& record) const {
        const int key = scenario_.topic.keys > 0 ? std::stoi(field(line, "id")) : 0;
        const std::string state = field(line, "state");
        const bool has_value = field(line, "valid") == "1";
        record.disposed->erase(key);
        if (state == "disposed") record.disposed->insert(key);
        record.ended_by.erase(key);
        // A line with a value names the sender of the value alone.
        if (state != "alive")
            record.ended_by[key] = has_value ? oracle::Sender::unknown : sender_of(line);
        if (!has_value) return;
        const std::size_t number = std::stoul(field(line, "seq")) - 1;
        const auto& values = publishers_.at(number / numbers_per_writer).values;
        if (field(line, "ok") != "1") ++record.unknown_samples;
        record.samples.push_back(
            {.operation = values.at(number % numbers_per_writer), .sender = sender_of(line)});
    }

    void read_all() {
        for (std::size_t index = 0; index < subscribers_.size(); ++index) {
            oracle::ReaderRecord& record = outcome_.readers[index];
            record = {.started = record.started, .disposed = std::set<int>{}};
            for (const std::string& line : subscribers_[index]->lines()) {
                if (line.starts_with("ERROR ")) throw std::runtime_error(line);
                if (line.starts_with("SAMPLE ")) read(line, record);
            }
        }
    }

    const oracle::Scenario& scenario_;
    World world_;
    oracle::Outcome outcome_;
    std::chrono::steady_clock::time_point start_{std::chrono::steady_clock::now()};
    std::vector<Publisher> publishers_;
    std::vector<std::unique_ptr<test::Process>> subscribers_;
};

}  // namespace

Played play_with_peers(const oracle::Scenario& scenario) {
    return Player(scenario).play();
}

}  // namespace durability::interop
