// The SAMPLE lines that a subscriber of tests/peers prints.
#pragma once

#include "support/process.hpp"

#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

namespace durability::interop {

struct SampleLine {
    using Time = std::chrono::sys_time<std::chrono::nanoseconds>;

    std::uint32_t key{0};
    std::uint32_t number{0};
    bool has_value{false};  // false: the line only reports the instance's state
    bool is_intact{false};
    std::string state;
    std::string sender;  // the GUID of the writer; empty if the reader cannot name it
    Time written;
    Time taken;
    bool restores{false};  // the duplicate filter has passed it again, to correct its instance

    // A GUID starts with its vendor's id.
    [[nodiscard]] bool is_from_daemon() const { return sender.starts_with("017f"); }
};

// Throws std::runtime_error if a field is missing.
inline SampleLine parse_sample(const std::string& line) {
    const auto field = [&](const std::string& name) {
        const std::size_t at = line.find(" " + name + "=");
        if (at == std::string::npos) throw std::runtime_error("no " + name + " in: " + line);
        const std::size_t begin = at + name.size() + 2;
        return line.substr(begin, line.find(' ', begin) - begin);
    };
    const auto time = [&](const std::string& name) {
        return SampleLine::Time(std::chrono::nanoseconds(std::stoll(field(name))));
    };
    return {.key = static_cast<std::uint32_t>(std::stoul(field("id"))),
            .number = static_cast<std::uint32_t>(std::stoul(field("seq"))),
            .has_value = field("valid") == "1",
            .is_intact = field("ok") == "1",
            .state = field("state"),
            .sender = field("pub").starts_with("handle-") ? "" : field("pub"),
            .written = time("src_ts"),
            .taken = time("taken_ts"),
            .restores = line.ends_with(" restores")};
}

inline std::vector<SampleLine> sample_lines(const test::Process& subscriber) {
    std::vector<SampleLine> samples;
    for (const std::string& line : subscriber.lines()) {
        if (line.starts_with("SAMPLE ")) samples.push_back(parse_sample(line));
    }
    return samples;
}

}  // namespace durability::interop
