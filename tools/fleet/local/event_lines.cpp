#include "fleet/local/event_lines.hpp"

#include "base/text.hpp"

#include <fmt/format.h>
#include <systemd/sd-daemon.h>

#include <cstdio>
#include <cstdlib>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::fleet {
namespace {

bool is_stderr_the_journal() {
    const char* stream = std::getenv("JOURNAL_STREAM");
    struct stat status {};
    return stream != nullptr && ::fstat(STDERR_FILENO, &status) == 0 &&
           fmt::format("{}:{}", status.st_dev, status.st_ino) == stream;
}

const char* priority_prefix(Severity severity) {
    if (severity == Severity::error) return SD_ERR;
    if (severity == Severity::warning) return SD_WARNING;
    return severity == Severity::notice ? SD_NOTICE : SD_INFO;
}

}  // namespace

EventLines::EventLines() : is_journal_(is_stderr_the_journal()) {}

void EventLines::report(const LinkEvent& event) {
    // A reason ends with its fix, which must not be cut off.
    constexpr std::size_t longest_reason = 2'048;
    std::string line =
        fmt::format("{}event={}", is_journal_ ? priority_prefix(event.severity) : "", event.name);
    for (const auto& [key, value] : event.fields) {
        line += key == "reason" ? fmt::format(" reason=\"{}\"", printable(value, longest_reason))
                                : fmt::format(" {}={}", key, quote_if_needed(value));
    }
    line += '\n';
    std::ignore = std::fwrite(line.data(), 1, line.size(), stderr);
}

}  // namespace durability::fleet
