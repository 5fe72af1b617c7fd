// `setup`: makes or changes the stream.
#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/nats/greeting.hpp"

#include "base/text.hpp"
#include "config/quantity.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <limits>

namespace durability::fleet {
namespace {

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

Status check_servers(const Settings& settings, std::uint64_t replicas) {
    for (const ServerAddress& server : settings.servers) {
        const auto greeting = ask_greeting(server);
        if (!greeting) {
            warn(fmt::format("warning: {} does not tell its version", server.text()));
            continue;
        }
        // A single server takes the number, and does not load the stream at its next start.
        if (replicas > 1 && !greeting->is_clustered && greeting->version >= oldest_safe_server)
            return fail(
                Errc::unsupported,
                fmt::format("{} is in no cluster, so it cannot keep {} replicas; use --replicas 1",
                            server.text(),
                            replicas));
        if (greeting->version >= oldest_safe_server) continue;
        const std::string old = fmt::format("{} is nats-server {}, older than {}",
                                            server.text(),
                                            fmt::join(greeting->version, "."),
                                            fmt::join(oldest_safe_server, "."));
        if (replicas > 1)
            return fail(Errc::unsupported,
                        old +
                            ": with replicas it can let two computers own one name; upgrade it, or "
                            "use --replicas 1");
        warn(fmt::format(
            "warning: {}; a power cut there can lose acknowledged writes, unless it has "
            "sync_interval: always, or 'init' has made its store synchronous",
            old));
    }
    return {};
}

Status check_store_limit(JetStream& stream) {
    const auto is_fixed = stream.has_fixed_store_limit();
    if (!is_fixed) return tl::unexpected(is_fixed.error());
    if (*is_fixed) return {};
    return fail(
        Errc::configuration,
        "--max-bytes needs a server with a fixed max_file_store, or the stream is not loaded once "
        "the disk has less free space; use the configuration that "
        "'durability-fleet server-config' prints, or set max_file_store yourself and add --force");
}

}  // namespace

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
    if (auto checked = check_servers(settings, info.shape.replicas); !checked) return checked;
    if (info.shape.max_bytes && arguments.has("max-bytes") && !arguments.has("force")) {
        if (auto checked = check_store_limit(stream); !checked) return checked;
    }
    if (auto configured = stream.configure(info.shape); !configured) return configured;
    for (const std::string& hazard : info.hazards)
        warn(fmt::format("warning: the stream's {}; that can lose states or stop the links",
                         printable(hazard)));
    print(describe(info) + '\n');
    return {};
}

}  // namespace durability::fleet
