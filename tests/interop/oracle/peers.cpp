#include "peers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>

namespace durability::interop {
namespace {

// A peer numbers its values from a start of the test's choice.
constexpr std::size_t numbers_of_a_writer = 10'000;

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

}  // namespace

std::string history_word(int depth) {
    return depth == oracle::keep_all ? "keep_all" : fmt::format("keep_last:{}", depth);
}

std::string topic_of(const oracle::Topic& topic) {
    return topic.has_versions ? "rt/state" : "state";
}

std::string order_for(const oracle::Operation& operation) {
    const char letter = std::string_view("wdu").at(static_cast<std::size_t>(operation.change));
    return fmt::format("ops {}{}", letter, operation.key);
}

std::size_t matches_of(const test::Process& peer) {
    std::size_t count = 0;
    for (const std::string& line : peer.lines()) {
        if (line.starts_with("MATCHED ")) count = std::stoul(line.substr(8));
    }
    return count;
}

test::Process& Peers::start_writer(const Words& more) {
    const std::size_t index = writers_.size();
    const oracle::Writer& writer = scenario_.writers.at(index);
    Words words = options_of(scenario_.topic, writer);
    words.insert(words.end(), {"--ownership-strength", std::to_string(writer.strength)});
    words.insert(words.end(), {"--autodispose", writer.autodispose ? "yes" : "no"});
    words.insert(words.end(), {"--start-seq", std::to_string(index * numbers_of_a_writer + 1)});
    words.insert(words.end(), {"--wait-matched", "0"});
    words.insert(words.end(), more.begin(), more.end());
    return *writers_.emplace_back(testbed_.publisher(writer, words));
}

void Peers::start_reader(const Words& more) {
    const oracle::Reader& reader = scenario_.readers.at(readers_.size());
    Words words = options_of(scenario_.topic, reader);
    words.emplace_back("--stay");
    std::ranges::copy(match_by_type_name(), std::back_inserter(words));
    words.insert(words.end(), more.begin(), more.end());
    readers_.push_back(testbed_.subscriber(reader, words));
}

std::vector<SampleLine> Peers::samples(std::size_t index) const {
    if (const auto error = reader(index).wait_line("ERROR ", 0ms)) throw std::runtime_error(*error);
    return sample_lines(reader(index));
}

std::optional<std::size_t> Peers::operation_of(const SampleLine& sample) const {
    const std::size_t author = sample.number / numbers_of_a_writer;
    std::size_t values = 0;
    for (std::size_t index = 0; index < scenario_.operations.size(); ++index) {
        const oracle::Operation& operation = scenario_.operations[index];
        if (operation.writer != author || operation.change != oracle::Change::write) continue;
        if (++values == sample.number % numbers_of_a_writer) return index;
    }
    return std::nullopt;
}

std::string Peers::logs() const {
    const World& world = testbed_.world();
    std::string text;
    if (world.has_daemon()) {
        text = run_tool(world, {"readers", "--wide"}) + run_tool(world, {"writers", "--wide"});
        text += world.daemon().output();
    }
    for (std::size_t index = 0; index < writers_.size(); ++index)
        text += fmt::format("w{}:\n{}", index, writers_[index]->output());
    for (std::size_t index = 0; index < readers_.size(); ++index)
        text += fmt::format("r{}:\n{}", index, readers_[index]->output());
    return text;
}

}  // namespace durability::interop
