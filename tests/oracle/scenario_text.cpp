#include "oracle/scenario_text.hpp"

#include "oracle/validity.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <iterator>
#include <span>
#include <sstream>
#include <stdexcept>

namespace oracle {
namespace {

using namespace std::chrono_literals;

// --- The vocabulary, for both directions. Names are in the order of their enumeration.

using Names = std::span<const char* const>;
constexpr std::array vendor_names{"cyclone", "fast_dds"};
constexpr std::array durability_names{"volatile", "transient_local", "transient", "persistent"};
constexpr std::array partition_names{"", "p1", "p2", "p1+p2", "p*"};
constexpr std::array network_names{"clean", "lossy", "reordering", "two_hosts"};
constexpr std::array second_daemon_names{"", "standby_daemon1", "preferred_daemon1"};
constexpr std::array change_names{"writes", "disposes", "unregisters"};

struct Phrase {
    Action action;
    std::string_view noun;
    std::string_view verb;
};
constexpr auto phrases = std::to_array<Phrase>({
    {Action::start_writer, "w", "starts"},
    {Action::delete_writer, "w", "exits"},
    {Action::crash_writer, "w", "crashes"},
    {Action::start_reader, "r", "starts"},
    {Action::stop_daemon, "daemon", "stops"},
    {Action::kill_daemon, "daemon", "crashes"},
    {Action::start_daemon, "daemon", "starts"},
    {Action::drop_link, "link", "drops"},
    {Action::restore_link, "link", "returns"},
    {Action::cut_power, "daemon", "loses_power"},
    {Action::remove_daemon, "daemon", "vanishes"},
    {Action::reload, "rules", "reload"},
    {Action::withdraw_topic, "rules", "drop_topic"},
    {Action::restore_topic, "rules", "restore_topic"},
});
constexpr Time usual_interval = 1ms;  // between the operations of one line

// `line` is a LinePrinter or a LineParser. A value with its default is left out.
void topic_fields(auto& line, auto& topic) {
    line.value("keys=", topic.keys, 0);
    line.depth(topic.depth);
    line.flag("rule", topic.has_rule);
    line.flag("writer_scope", topic.has_writer_scope);
    line.flag("exclusive", topic.is_exclusive);
    line.flag("by_source", topic.is_by_source);
    line.flag("versions", topic.has_versions);
    line.flag("on_disk", topic.is_on_disk);
}

void world_fields(auto& line, auto& scenario) {
    line.choice(network_names, scenario.network);
    line.value("link_delay=", scenario.link_delay, Scenario{}.link_delay);
    line.flag("secured", scenario.is_secured);
    line.choice(second_daemon_names, scenario.second_daemon);
    line.value("seed=", scenario.seed, std::uint64_t{0});
    line.value("until=", scenario.until, Time{});
}

void endpoint_fields(auto& line, auto& endpoint) {
    line.choice(vendor_names, endpoint.vendor);
    line.choice(durability_names, endpoint.durability);
    line.depth(endpoint.depth);
    line.choice(partition_names, endpoint.partitions);
    line.value("version=", endpoint.version, 0);
    line.flag("remote", endpoint.is_remote);
}

void writer_fields(auto& line, auto& writer, std::size_t index) {
    endpoint_fields(line, writer);
    line.value("strength=", writer.strength, 0);
    line.value("lifespan=", writer.lifespan, never);
    line.flag("autodispose", writer.autodispose);
    line.value("program=w", writer.program, index);
    line.reference("database=w", writer.database);
}

void reader_fields(auto& line, auto& reader) {
    endpoint_fields(line, reader);
    line.reference("process=r", reader.process);
}

// --- Printing

std::string word_of(std::integral auto number) {
    return std::to_string(number);
}

std::string word_of(Time time) {
    std::string fraction = std::to_string((1s + time % 1s).count()).substr(1);
    if (fraction.ends_with("000")) fraction.resize(3);
    return std::to_string(time / 1s) + '.' + fraction;
}

struct LinePrinter {
    std::string text;

    void add(std::string_view word) {
        if (!word.empty()) text.append(" ").append(word);
    }
    void flag(const char* name, bool is_set) { add(is_set ? name : ""); }
    void choice(Names names, auto chosen) { add(names[static_cast<std::size_t>(chosen)]); }
    void depth(int depth) { add(depth == keep_all ? "keep_all" : "depth=" + word_of(depth)); }
    void value(const char* prefix, auto field, auto usual) {
        if (field != usual) add(prefix + word_of(field));
    }
    void reference(const char* prefix, const std::optional<std::size_t>& index) {
        if (index) add(prefix + word_of(*index));
    }
};

// Adds the operations that follow the first step at one interval and from the same writer. Returns
// the number of steps on the line.
std::size_t add_burst(LinePrinter& line, const Scenario& scenario, std::span<const Step> steps) {
    Time interval = usual_interval;
    std::size_t count = 1;
    for (; count < steps.size() && steps[count].action == Action::operate; ++count) {
        const Operation& last = scenario.operations[steps[count - 1].subject];
        const Operation& next = scenario.operations[steps[count].subject];
        const Time pause = steps[count].at - steps[count - 1].at;
        if (next.writer != last.writer || pause > 100ms || (count > 1 && pause != interval)) break;
        interval = pause;
        if (next.change != last.change) line.choice(change_names, next.change);
        line.add(word_of(next.key));
    }
    line.value("every=", interval, usual_interval);
    line.add(" #" + word_of(steps.front().subject));
    if (count > 1) line.add("to #" + word_of(steps[count - 1].subject));
    return count;
}

// --- Parsing

void expect(bool holds, const std::string& otherwise) {
    if (!holds) throw std::invalid_argument(otherwise);
}

template <class Number>
Number from_word(const std::string& word) {
    Number number{};
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    expect(error == std::errc{} && *end == '\0' && word.front() != '-',
           "'" + word + "' is not a number");
    return number;
}

template <>
Time from_word<Time>(const std::string& word) {
    const std::size_t point = word.find('.');
    std::string fraction = point == std::string::npos ? "" : word.substr(point + 1);
    expect(fraction.size() <= 6, "'" + word + "' has more than six decimals");
    fraction.resize(6, '0');
    return from_word<int>(word.substr(0, point)) * 1s + Time{from_word<int>(fraction)};
}

// Each call consumes the words that it recognizes, wherever they stand in the line.
class LineParser {
  public:
    explicit LineParser(const std::string& line) {
        std::istringstream in(line.substr(0, line.find('#')));
        words_.assign(std::istream_iterator<std::string>(in), {});
    }

    [[nodiscard]] bool empty() const { return words_.empty(); }
    std::string next() {
        expect(!empty(), "the line is incomplete");
        std::string word = std::move(words_.front());
        words_.pop_front();
        return word;
    }
    bool take(std::string_view word) { return std::erase(words_, word) > 0; }

    void flag(const char* name, bool& is_set) { is_set = take(name); }
    template <class Enum>
    void choice(Names names, Enum& chosen) {
        const auto found = std::ranges::find_if(names, [this](auto name) { return take(name); });
        if (found != names.end()) chosen = static_cast<Enum>(found - names.begin());
    }
    void depth(int& depth) {
        depth = take("keep_all") ? keep_all : find<int>("depth=").value_or(1);
    }
    template <class Value>
    void value(const char* prefix, Value& field, Value usual) {
        field = find<Value>(prefix).value_or(usual);
    }
    void reference(const char* prefix, std::optional<std::size_t>& index) {
        index = find<std::size_t>(prefix);
    }

  private:
    template <class Value>
    std::optional<Value> find(std::string_view prefix) {
        const auto found = std::ranges::find_if(
            words_, [&](const std::string& word) { return word.starts_with(prefix); });
        if (found == words_.end()) return std::nullopt;
        const auto parsed = from_word<Value>(found->substr(prefix.size()));
        words_.erase(found);
        return parsed;
    }

    std::deque<std::string> words_;
};

class ScenarioParser {
  public:
    explicit ScenarioParser(Scenario& scenario) : scenario_(scenario), state_(scenario) {}

    void parse(LineParser line) {
        if (line.empty()) return;
        const std::string first = line.next();
        if (first == "topic") {
            topic_fields(line, scenario_.topic);
        } else if (first == "world") {
            world_fields(line, scenario_);
        } else {
            parse_step(from_word<Time>(first), line);
        }
        if (!line.empty()) throw std::invalid_argument("unexpected word '" + line.next() + "'");
    }

  private:
    void parse_step(Time at, LineParser& line) {
        const std::string actor = line.next();
        const std::string noun = actor.substr(0, actor.find_first_of("0123456789"));
        const auto subject = noun == actor ? 0 : from_word<std::size_t>(actor.substr(noun.size()));
        const auto* const phrase = std::ranges::find_if(
            phrases, [&](const Phrase& one) { return one.noun == noun && line.take(one.verb); });
        if (phrase == phrases.end()) {
            expect(noun == "w", "unknown step");
            return parse_burst(at, subject, line);
        }
        if (phrase->action == Action::start_writer) {
            expect(subject == scenario_.writers.size(), "writers start in the order w0, w1, ...");
            Writer& writer = scenario_.writers.emplace_back();
            writer_fields(line, writer, subject);
            expect(writer.program <= subject && (!writer.database || *writer.database < subject),
                   "program and database name an earlier writer");
            expect(writer.lifespan % 1s == 0s, "a lifespan is whole seconds");
        } else if (phrase->action == Action::start_reader) {
            expect(subject == scenario_.readers.size(), "readers start in the order r0, r1, ...");
            Reader& reader = scenario_.readers.emplace_back();
            reader_fields(line, reader);
            expect(!reader.process || *reader.process < subject, "process names an earlier reader");
        }
        add({at, phrase->action, subject});
    }

    void parse_burst(Time at, std::size_t writer, LineParser& line) {
        Time interval{};
        line.value("every=", interval, usual_interval);
        std::optional<Change> change;
        do {
            std::string word = line.next();
            const auto* const verb = std::find(change_names.begin(), change_names.end(), word);
            if (verb != change_names.end()) {
                change = static_cast<Change>(verb - change_names.begin());
                word = line.next();
            }
            expect(change.has_value(), "unknown step");
            scenario_.operations.push_back({writer, *change, from_word<int>(word)});
            add({at, Action::operate, scenario_.operations.size() - 1});
            at += interval;
        } while (!line.empty());
    }

    // The player identifies an operation by the millisecond of its source timestamp.
    void add(const Step& step) {
        const bool is_last = scenario_.steps.empty() || scenario_.steps.back().at < step.at;
        expect(is_last && step.at % 1ms == 0ms, "times are whole milliseconds, and ascend");
        expect(state_.apply(step), "the step is impossible here");
        scenario_.steps.push_back(step);
    }

    Scenario& scenario_;
    RunState state_;
};

}  // namespace

std::string heading_of(const Scenario& scenario) {
    LinePrinter topic{"topic"};
    topic_fields(topic, scenario.topic);
    LinePrinter world{"world"};
    world_fields(world, scenario);
    return topic.text + '\n' + world.text + '\n';
}

std::string to_text(const Scenario& scenario, const Step& step) {
    if (step.action == Action::operate) {
        const Operation& operation = scenario.operations[step.subject];
        LinePrinter line{'w' + word_of(operation.writer)};
        line.choice(change_names, operation.change);
        line.add(word_of(operation.key));
        return line.text;
    }
    const Phrase& phrase = *std::ranges::find(phrases, step.action, &Phrase::action);
    LinePrinter line{std::string(phrase.noun)};
    const bool is_endpoint = phrase.noun == "w" || phrase.noun == "r";
    if (is_endpoint || step.subject != 0) line.text += word_of(step.subject);
    line.add(phrase.verb);
    if (step.action == Action::start_writer)
        writer_fields(line, scenario.writers[step.subject], step.subject);
    if (step.action == Action::start_reader) reader_fields(line, scenario.readers[step.subject]);
    return line.text;
}

std::string to_text(const Scenario& scenario) {
    std::string text = heading_of(scenario);
    for (std::span<const Step> rest = scenario.steps; !rest.empty();) {
        const Step& step = rest.front();
        LinePrinter line{word_of(step.at)};
        line.add(to_text(scenario, step));
        rest = rest.subspan(step.action == Action::operate ? add_burst(line, scenario, rest) : 1);
        text += line.text + '\n';
    }
    return text;
}

Scenario parse_scenario(const std::string& text) {
    Scenario scenario;
    ScenarioParser parser(scenario);
    std::istringstream in(text);
    std::string line;
    for (int number = 1; std::getline(in, line); ++number) {
        try {
            parser.parse(LineParser(line));
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument("line " + word_of(number) + ": " + error.what());
        }
    }
    const std::string reason{why_invalid(scenario)};
    expect(reason.empty(), reason);
    return scenario;
}

}  // namespace oracle
