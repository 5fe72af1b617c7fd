// durabilityctl readers [TOPIC]
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

// Why it gets nothing or not yet; else what it is not owed.
std::string reason_of(const ReaderStatus& reader) {
    std::string text = printable(reader.reason);
    for (const UnowedSamples& unowed : reader.not_owed) {
        text += fmt::format(
            "{}{} skipped: {}", text.empty() ? "" : "; ", unowed.samples, printable(unowed.why));
    }
    return text;
}

std::string nobody(const Arguments& arguments) {
    if (arguments.words.empty()) return "No reader of a served topic is known.\n";
    const std::string& topic = arguments.words.front();
    return fmt::format("No reader of {} matches a served topic; {} says why.\n",
                       quote_if_needed(topic),
                       cited(ctl_command("explain", topic)));
}

std::string wide_readers(const std::vector<DomainStatus>& domains) {
    Table table({{"DOMAIN", Align::right},
                 {"TOPIC"},
                 {"NODE"},
                 {"HOST"},
                 {"READER"},
                 {"VENDOR"},
                 {"DURABILITY"},
                 {"RELIABILITY"},
                 {"HISTORY", Align::right},
                 {"SENT", Align::right},
                 {"ACKNOWLEDGED", Align::right},
                 {"STATE"},
                 {"REASON"}});
    for (const DomainStatus& domain : domains) {
        for (const ReaderStatus& reader : domain.readers) {
            table.add({std::to_string(domain.domain),
                       printable(reader.topic),
                       people_name(reader.owner, "-"),
                       reader.owner.host.empty() ? "-" : printable(reader.owner.host),
                       to_string(reader.guid),
                       printable(reader.vendor),
                       std::string(name(reader.durability)),
                       reader.reliable ? "reliable" : "best effort",
                       std::to_string(reader.owed),
                       std::to_string(reader.sent),
                       std::to_string(reader.acknowledged),
                       printable(reader.state),
                       reason_of(reader)});
        }
    }
    return table.empty() ? std::string() : table.to_text();
}

std::string readers_text(const std::vector<DomainStatus>& domains) {
    Table table({{"TOPIC"},
                 {.title = "LATE READER", .elide_to = node_width},
                 {.title = "HOST", .elide_to = host_width},
                 {"SENT"},
                 {"STATE"},
                 {"LAST HEARD"}});
    for (const DomainStatus& domain : domains) {
        for (const ReaderStatus& reader : domain.readers) {
            table.add({people_name(reader.topic),
                       people_name(reader.owner, to_string(reader.guid)),
                       reader.owner.host.empty() ? "-" : printable(reader.owner.host),
                       fmt::format("{} of {}", reader.sent, reader.owed),
                       printable(reader.state),
                       last_heard(reader.owner)});
            if (reader.state == "complete" || reader.reason.empty()) continue;
            std::string note = printable(reader.reason, 400);
            if (!reader.cure.empty()) note += ". To do: " + printable_advice(reader.cure);
            table.add_note(std::move(note));
        }
    }
    return table.empty() ? std::string() : table.to_text(screen_width);
}

}  // namespace

Outcome run_readers(const Arguments& arguments) {
    const auto reply = snapshot(arguments, control::Command::readers);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->json + "\n");
        return 0;
    }
    const std::vector<DomainStatus>& domains = reply->data.domains;
    const std::string text = arguments.wide ? wide_readers(domains) : readers_text(domains);
    if (text.empty()) print_text(nobody(arguments));
    print(text);
    return 0;
}

}  // namespace durability::ctl
