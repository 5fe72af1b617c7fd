// durabilityctl adopt TOPIC
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

namespace durability::ctl {

Outcome run_adopt(const Arguments& arguments) {
    control::Request request{control::Command::adopt};
    request.topic = arguments.words.front();
    if (arguments.domain >= 0) request.domain = static_cast<std::uint32_t>(arguments.domain);
    const auto reply = ask_daemon(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    if (arguments.json) {
        print(reply->data + "\n");
    } else {
        print_text(fmt::format("{} is adopted: its samples are no longer withheld\n",
                               quote_if_needed(request.topic)));
    }
    return 0;
}

}  // namespace durability::ctl
