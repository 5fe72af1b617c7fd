// durabilityctl limits
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/text.hpp"
#include "config/schema.hpp"

namespace durability::ctl {
namespace {

// In bytes or as a number, as the option is written.
std::string amount(const config::Option* option, std::uint64_t value) {
    if (value == unlimited) return "unlimited";
    const bool is_size = option != nullptr && option->type == config::Type::size;
    return is_size ? rounded_size(value) : std::to_string(value);
}

std::string limits_text(const std::vector<DomainStatus>& domains, bool wide) {
    Table table({{"DOMAIN", Align::right},
                 {"LIMIT"},
                 {"USED", Align::right},
                 {"HIGHEST", Align::right},
                 {"ALLOWED", Align::right},
                 {"REFUSED", Align::right}});
    for (const DomainStatus& domain : domains) {
        for (const LimitStatus& limit : domain.limits) {
            const config::Option* option = config::find_option(limit.limit);
            table.add({std::to_string(domain.domain),
                       printable(limit.limit),
                       limit.use ? amount(option, limit.use->now) : "-",
                       limit.use ? amount(option, limit.use->highest) : "-",
                       amount(option, limit.allowed),
                       std::to_string(limit.refused)},
                      limit.refused > 0 ? Colour::yellow : Colour::none);
            if (wide && option != nullptr) table.add_note(std::string(option->help));
        }
    }
    return table.to_text(screen_width);
}

}  // namespace

Outcome run_limits(const Arguments& arguments) {
    const auto reply = snapshot(arguments, control::Command::limits);
    if (!reply) return tl::unexpected(reply.error());
    print(arguments.json ? reply->json + "\n" : limits_text(reply->data.domains, arguments.wide));
    return 0;
}

}  // namespace durability::ctl
