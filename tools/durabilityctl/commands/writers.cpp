// durabilityctl writers [TOPIC]
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <set>

namespace durability::ctl {

namespace {

std::string wide_writers(const std::vector<DomainStatus>& domains) {
    Table table({{"DOMAIN", Align::right},
                 {"TOPIC"},
                 {"NODE"},
                 {"HOST"},
                 {"WRITER"},
                 {"STATE"},
                 {"RECEIVED", Align::right},
                 {"APPENDED", Align::right},
                 {"SYNCED", Align::right},
                 {"COMMITTED", Align::right},
                 {"LOST", Align::right},
                 {"SAMPLES", Align::right},
                 {"PAYLOAD", Align::right}});
    for (const DomainStatus& domain : domains) {
        for (const WriterStatus& writer : domain.writers) {
            table.add({std::to_string(domain.domain),
                       printable(writer.topic),
                       people_name(writer.owner, "-"),
                       writer.owner.host.empty() ? "-" : printable(writer.owner.host),
                       to_string(writer.guid),
                       std::string(writer.state()),
                       std::to_string(writer.received),
                       std::to_string(writer.appended),
                       std::to_string(writer.synced),
                       std::to_string(writer.committed),
                       std::to_string(writer.lost),
                       std::to_string(writer.retained_samples),
                       rounded_size(writer.retained_bytes)});
        }
    }
    return table.empty() ? std::string() : table.to_text();
}

// A writer that is gone and of which nothing is kept says nothing to people.
std::string writers_text(const std::vector<DomainStatus>& domains) {
    Table table({{"TOPIC"},
                 {.title = "PUBLISHER", .elide_to = node_width},
                 {.title = "HOST", .elide_to = host_width},
                 {"KEPT", Align::right},
                 {"SIZE", Align::right},
                 {"LAST HEARD"}});
    for (const DomainStatus& domain : domains) {
        for (const WriterStatus& writer : domain.writers) {
            if (!writer.alive && writer.retained_samples == 0) continue;
            table.add({people_name(writer.topic),
                       people_name(writer.owner, to_string(writer.guid)),
                       writer.owner.host.empty() ? "-" : printable(writer.owner.host),
                       std::to_string(writer.retained_samples),
                       rounded_size(writer.retained_bytes),
                       last_heard(writer.owner)});
        }
    }
    return table.empty() ? std::string() : table.to_text(screen_width);
}

std::string nobody_publishes(const Arguments& arguments) {
    if (arguments.words.empty()) return "No publisher of a latched topic is known.\n";
    return format_advice(
        "Nothing is kept of {0}; {1} says why, and '{ctl} topics' shows what is kept.\n",
        quote_if_needed(arguments.words.front()),
        cited(ctl_command("explain", arguments.words.front())));
}

}  // namespace

Outcome run_writers(const Arguments& arguments) {
    const auto reply = snapshot(arguments, control::Command::writers);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->json + "\n");
        return 0;
    }
    const std::vector<DomainStatus>& domains = reply->data.domains;
    if (arguments.names) {
        std::set<std::string> guids;
        for (const DomainStatus& domain : domains) {
            for (const WriterStatus& writer : domain.writers)
                guids.insert(to_string(writer.guid));
        }
        print_lines(guids);
        return 0;
    }
    const std::string text = arguments.wide ? wide_writers(domains) : writers_text(domains);
    if (text.empty()) print_text(nobody_publishes(arguments));
    print(text);
    return 0;
}

}  // namespace durability::ctl
