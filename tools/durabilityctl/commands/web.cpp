// durabilityctl web [--listen ADDRESS[:PORT]]
#include "durabilityctl/commands/local_overview.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/web/server.hpp"
#include "durabilityctl/web/site.hpp"
#include "durabilityctl/web/token.hpp"

#include "base/clock.hpp"

#include <functional>
#include <utility>
#include <vector>

namespace durability::ctl {

Outcome run_web(const Arguments& arguments) {
    ListenAt at;
    if (!arguments.listen.empty()) {
        const auto parsed = parse_listen(arguments.listen);
        if (!parsed) return tl::unexpected(parsed.error());
        at = *parsed;
    }
    const auto secret = new_secret_path();
    if (!secret) return tl::unexpected(secret.error());
    Site site(is_loopback(at), arguments.show_protected, socket_path(arguments), *secret);
    const auto look = [&]() -> std::function<void()> {
        auto status = ask_again<ServiceStatus>(arguments, control::Request{});
        std::vector<control::EventText> events;
        Overview overview;
        if (!status) status = with_advice(arguments, status.error());
        if (status) {
            overview = local_overview(arguments, status->data);
            auto latest = ask_again<control::EventPage>(arguments,
                                                        control::Request{control::Command::events});
            if (latest) events = std::move(latest->data.events);
        }
        return [&site,
                status = std::move(status),
                overview = std::move(overview),
                events = std::move(events)] {
            site.learn(status, overview, events, system_now().wall);
        };
    };
    const auto ready = [](const std::string& url) {
        print(url + "\n");
        flush();
    };
    const Status served = serve(at, site, ready, look);
    if (!served) return tl::unexpected(served.error());
    return 0;
}

}  // namespace durability::ctl
