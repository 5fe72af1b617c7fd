// `server-config` and `setup`: what a site does once.
#include "fleet/commands/command.hpp"
#include "fleet/nats/server_version.hpp"

#include "base/text.hpp"
#include "config/quantity.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <limits>
#include <set>

namespace durability::fleet {
namespace {

constexpr std::string_view server_preamble =
    R"(# For nats-server 2.10.27 or later; see durability-fleet(8).
port: 4222
tls {
  cert_file: "/etc/nats/server.pem"
  key_file: "/etc/nats/server.key"
  ca_file: "/etc/nats/ca.pem"
  # The subject of a client's certificate is its user.
  verify_and_map: true
  timeout: 10
}
jetstream {
  store_dir: "/var/lib/nats"
  # Version 2.9 refuses the next line. Without it, a power cut can lose acknowledged writes.
  sync_interval: always
}
)";

std::string user_entry(std::string_view name,
                       const std::vector<std::string>& publish,
                       const std::vector<std::string>& subscribe) {
    return fmt::format(
        "    {{ user: \"CN={}\", permissions: {{\n"
        "        publish: [\"{}\"]\n"
        "        subscribe: [\"{}\"] }} }}\n",
        name,
        fmt::join(publish, "\", \""),
        fmt::join(subscribe, "\", \""));
}

std::string reads_of(std::string_view member) {
    return fmt::format("$JS.API.DIRECT.GET.{}.dur.{}.>", stream_name, member);
}

Result<JetStream::Shape> wanted_shape(const Arguments& arguments, JetStream::Shape shape) {
    if (arguments.has("replicas")) {
        const std::string text = arguments.value("replicas");
        if (text.size() != 1 || text[0] < '1' || text[0] > '5')
            return fail(Errc::invalid_argument,
                        fmt::format("--replicas {}: give 1 to 5; usual are 1 and 3",
                                    quote_if_needed(text)));
        shape.replicas = static_cast<std::uint64_t>(text[0] - '0');
    }
    if (arguments.has("max-bytes")) {
        const std::string text = arguments.value("max-bytes");
        const auto size = config::read_size(text);
        if (!size || *size < 4 * part_size)
            return fail(Errc::invalid_argument,
                        fmt::format("--max-bytes {}: give at least 1MiB, or unlimited",
                                    quote_if_needed(text)));
        shape.max_bytes = *size;
        if (*size > std::uint64_t{std::numeric_limits<std::int64_t>::max()})
            shape.max_bytes.reset();
    }
    return shape;
}

Status check_versions(const Settings& settings, std::uint64_t replicas) {
    for (const ServerAddress& server : settings.servers) {
        const auto version = ask_version(server);
        if (!version) warn(fmt::format("warning: {} does not tell its version", server.text()));
        if (!version || *version >= oldest_safe_server) continue;
        const std::string old = fmt::format("{} is nats-server {}, older than {}",
                                            server.text(),
                                            fmt::join(*version, "."),
                                            fmt::join(oldest_safe_server, "."));
        if (replicas > 1)
            return fail(Errc::unsupported,
                        old +
                            ": with replicas it can let two computers own one name; upgrade it, or "
                            "use --replicas 1");
        warn(fmt::format("warning: {}; a power cut there can lose acknowledged writes", old));
    }
    return {};
}

}  // namespace

Status print_server_config(const Arguments& arguments) {
    std::vector<std::string> site_publishes{"dur.site.>", "dur.*.head", reads_of("*")};
    for (const char* verb : {"CREATE", "UPDATE", "INFO", "PURGE"})
        site_publishes.push_back(fmt::format("$JS.API.STREAM.{}.{}", verb, stream_name));
    std::string users = user_entry(site_name, site_publishes, {"inbox.site.>"});
    for (const std::string& name : std::set(arguments.operands.begin(), arguments.operands.end())) {
        if (auto checked = check_member_name(name); !checked) return checked;
        if (name == site_name) continue;
        users += user_entry(name,
                            {fmt::format("dur.{}.>", name), reads_of(name), reads_of(site_name)},
                            {fmt::format("inbox.{}.>", name), head_subject(site_name)});
    }
    print(fmt::format(
        "{}authorization {{\n  timeout: 10\n  users: [\n{}  ]\n}}\n", server_preamble, users));
    return {};
}

Status set_up_stream(const Arguments& arguments, const Settings& settings) {
    if (const auto shape = wanted_shape(arguments, {}); !shape)
        return tl::unexpected(shape.error());
    if (auto allowed = need_site(settings, "setup"); !allowed) return allowed;
    JetStream stream(settings);
    if (auto connected = stream.connect(random_number()); !connected) return connected;
    const auto found = stream.info();
    if (!found) return tl::unexpected(found.error());
    JetStream::Info info = found->value_or(JetStream::Info{});
    info.shape = *wanted_shape(arguments, info.shape);
    // The server would drop the oldest messages, which are somebody's map.
    if (info.shape.max_bytes && *info.shape.max_bytes < info.bytes && arguments.has("max-bytes")) {
        return fail(Errc::invalid_argument,
                    fmt::format("--max-bytes is less than the {} that the stream holds; first "
                                "remove members with 'durability-fleet forget'",
                                rounded_size(info.bytes)));
    }
    if (auto checked = check_versions(settings, info.shape.replicas); !checked) return checked;
    if (auto configured = stream.configure(info.shape, found->has_value()); !configured)
        return configured;
    print(describe(info) + '\n');
    return {};
}

}  // namespace durability::fleet
