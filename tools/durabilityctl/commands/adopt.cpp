// durabilityctl adopt TOPIC, dismiss TOPIC: an operator overrules what the daemon holds against a
// topic.
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

Outcome overrule(const Arguments& arguments, control::Command command, std::string_view effect) {
    control::Request request{command};
    request.topic = arguments.words.front();
    if (arguments.domain >= 0) request.domain = static_cast<std::uint32_t>(arguments.domain);
    const auto reply = ask_daemon(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->json + "\n");
    } else {
        print_text(fmt::format("{} {}\n", quote_if_needed(request.topic), effect));
    }
    return 0;
}

}  // namespace

Outcome run_adopt(const Arguments& arguments) {
    return overrule(
        arguments, control::Command::adopt, "is adopted: its samples are no longer withheld");
}

Outcome run_dismiss(const Arguments& arguments) {
    return overrule(arguments,
                    control::Command::dismiss,
                    "no longer needs attention for past events; its stored samples are unchanged");
}

}  // namespace durability::ctl
