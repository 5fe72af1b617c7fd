#include "daemon/event_sink.hpp"

#include "daemon/log_output.hpp"
#include "daemon/message_ids.hpp"

#include <fmt/format.h>

#include <array>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

namespace durability::daemon {
namespace {

int priority(Severity severity) {
    switch (severity) {
        case Severity::error:
            return 3;
        case Severity::warning:
            return 4;
        case Severity::notice:
            return 5;
        case Severity::info:
            return 6;
    }
    return 6;
}

struct KnownField {
    std::string_view key;
    std::string_view field;
};
constexpr std::array<KnownField, 6> known_fields{{{"domain", "DDS_DOMAIN"},
                                                  {"topic", "DDS_TOPIC"},
                                                  {"type", "DDS_TYPE"},
                                                  {"writer", "DDS_WRITER_GUID"},
                                                  {"reader", "DDS_READER_GUID"},
                                                  {"errno", "ERRNO"}}};

std::vector<std::string> journal_fields(const Event& event) {
    std::vector<std::string> fields;
    fields.push_back("MESSAGE=" + to_line(event));
    fields.push_back(fmt::format("MESSAGE_ID={}", message_id(event.kind)));
    fields.push_back(fmt::format("PRIORITY={}", priority(severity(event.kind))));
    fields.push_back("SYSLOG_IDENTIFIER=durabilityd");
    fields.push_back(fmt::format("DURABILITY_EVENT={}", name(event.kind)));
    if (event.suppressed > 0)
        fields.push_back(fmt::format("DURABILITY_SUPPRESSED={}", event.suppressed));
    // Values may hold any octets: the journal stores fields with their length.
    for (const auto& [key, value] : event.fields)
        fields.push_back(journal_field(key) + '=' + value);
    return fields;
}

}  // namespace

bool is_journal_stream(const char* journal_stream, int fd) {
    if (journal_stream == nullptr) return false;
    struct stat status {};
    if (::fstat(fd, &status) != 0) return false;
    return fmt::format("{}:{}", status.st_dev, status.st_ino) == journal_stream;
}

std::string journal_field(std::string_view key) {
    for (const auto& [known, field] : known_fields) {
        if (known == key) return std::string(field);
    }
    std::string field = "DURABILITY_";
    for (const char c : key) {
        const auto octet = static_cast<unsigned char>(c);
        field += std::isalnum(octet) != 0 ? static_cast<char>(std::toupper(octet)) : '_';
    }
    return field;
}

EventSink::EventSink(OutputThread& output)
    : output_(output), journal_(is_journal_stream(std::getenv("JOURNAL_STREAM"), STDERR_FILENO)) {}

void EventSink::write(const Event& event) const {
    output_.post(journal_ ? journal_write(journal_fields(event))
                          : stderr_write(to_line(event) + "\n"));
}

}  // namespace durability::daemon
