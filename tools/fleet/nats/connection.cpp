#include "fleet/nats/connection.hpp"

#include "base/clock.hpp"
#include "base/regular_file.hpp"
#include "base/text.hpp"
#include "config/quantity.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

#include <fcntl.h>
#include <nats/nats.h>

namespace durability::fleet {
namespace {

template <class T>
using Handle = std::unique_ptr<T, void (*)(T*)>;

constexpr std::int64_t connect_timeout_ms = 10'000;
constexpr std::int64_t write_deadline_ms = 60'000;
// Two unanswered pings end a connection, and a ping can queue behind a part on a slow link.
constexpr std::int64_t ping_interval_ms = 30'000;
constexpr int most_pending_announcements = 8;

std::int64_t milliseconds_of(Duration duration) {
    return std::max<std::int64_t>(1,
                                  std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

// The calling thread's last error, without the place in the library's source.
std::string last_error(natsStatus status) {
    natsStatus last = NATS_OK;
    const char* detail = nats_GetLastError(&last);
    std::string_view text = detail == nullptr || last != status ? "" : detail;
    if (const auto place = text.find("): "); text.starts_with('(') && place != text.npos)
        text.remove_prefix(place + 3);
    return printable(text.empty() ? natsStatus_GetText(status) : text);
}

std::string advice_for(const std::string& error, const Settings& settings) {
    const std::string text = config::lower_case(error);
    const auto has = [&text](std::string_view part) { return text.find(part) != text.npos; };
    // libnats tries TLS by itself, without a certificate, if the server demands it.
    if (!settings.tls)
        return has("ssl") || has("secure connection") || has("pong")
                   ? "; the server demands TLS; set up 'tls'"
                   : "";
    if (has("not yet valid") || has("expired")) {
        const std::chrono::year_month_day today{std::chrono::sys_days{
            std::chrono::floor<std::chrono::days>(system_now().wall.time_since_epoch())}};
        return fmt::format(
            "; set this computer's clock, which says {}-{:02}-{:02}, or renew the certificate",
            static_cast<int>(today.year()),
            static_cast<unsigned>(today.month()),
            static_cast<unsigned>(today.day()));
    }
    if (has("mismatch"))
        return "; the server's certificate must have the name that 'servers' gives";
    if (has("issuer") || has("self-signed") || has("self signed") || has("signature"))
        return "; tls.ca must be the authority that signed the server's certificate";
    if (has("authorization"))
        return fmt::format("; the server must know this certificate's subject as the user CN={}",
                           settings.policy.name);
    if (has("secure connection not available")) return "; set up TLS on the server";
    if (has("ssl") || has("connection closed") || has("pong"))
        return "; the server's log tells whether it refused tls.certificate";
    return {};
}

Status load_tls(natsOptions* options, const TlsFiles& files) {
    for (const std::string* path : {&files.ca, &files.certificate, &files.key}) {
        if (const auto file = open_regular(*path, O_RDONLY); !file)
            return fail(Errc::configuration, fmt::format("tls: {}", file.error().text()));
    }
    natsStatus status = natsOptions_SetSecure(options, true);
    if (status == NATS_OK)
        status = natsOptions_LoadCATrustedCertificates(options, files.ca.c_str());
    if (status == NATS_OK)
        status = natsOptions_LoadCertificatesChain(
            options, files.certificate.c_str(), files.key.c_str());
    if (status == NATS_OK) return {};
    return fail(Errc::configuration,
                fmt::format("tls: {}; the files must be PEM, and the key that of the certificate",
                            last_error(status)));
}

Result<Handle<natsOptions>> make_options(const Settings& settings) {
    natsOptions* raw = nullptr;
    if (const natsStatus status = natsOptions_Create(&raw); status != NATS_OK)
        return fail(Errc::internal, last_error(status));
    Handle<natsOptions> options(raw, natsOptions_Destroy);
    const std::string inbox = "inbox." + settings.policy.name;
    // The default handler prints; request() and wait() report the same errors.
    const auto ignore = [](natsConnection*, natsSubscription*, natsStatus, void*) {};
    for (const natsStatus status : {natsOptions_SetName(raw, settings.policy.name.c_str()),
                                    natsOptions_SetCustomInboxPrefix(raw, inbox.c_str()),
                                    natsOptions_SetAllowReconnect(raw, false),
                                    natsOptions_SetIgnoreDiscoveredServers(raw, true),
                                    natsOptions_SetFailRequestsOnDisconnect(raw, true),
                                    natsOptions_SetSendAsap(raw, true),
                                    natsOptions_SetNoEcho(raw, true),
                                    natsOptions_SetTimeout(raw, connect_timeout_ms),
                                    natsOptions_SetWriteDeadline(raw, write_deadline_ms),
                                    natsOptions_SetPingInterval(raw, ping_interval_ms),
                                    natsOptions_SetErrorHandler(raw, ignore, nullptr)}) {
        if (status != NATS_OK) return fail(Errc::internal, last_error(status));
    }
    if (settings.tls) {
        if (auto loaded = load_tls(raw, *settings.tls); !loaded)
            return tl::unexpected(loaded.error());
    }
    return options;
}

Buffer data_of(const natsMsg* message) {
    const auto* data = reinterpret_cast<const std::uint8_t*>(natsMsg_GetData(message));
    return {data, data + natsMsg_GetDataLength(message)};
}

}  // namespace

struct Connection::Handles {
    ServerAddress server;
    Handle<natsConnection> connection{nullptr, natsConnection_Destroy};
    Handle<natsSubscription> subscription{nullptr, natsSubscription_Destroy};
};

Connection::Connection(std::unique_ptr<Handles> handles) : handles_(std::move(handles)) {}

Connection::~Connection() = default;

Result<std::unique_ptr<Connection>> Connection::open(const Settings& settings,
                                                     std::uint64_t first) {
    const auto options = make_options(settings);
    if (!options) return tl::unexpected(options.error());
    const std::size_t count = settings.servers.size();
    std::vector<std::string> errors(count);
    Errc code = Errc::unavailable;
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t index = (first % count + i) % count;
        const ServerAddress& server = settings.servers[index];
        natsConnection* connection = nullptr;
        natsStatus status = natsOptions_SetURL(options->get(), ("nats://" + server.text()).c_str());
        if (status == NATS_OK) status = natsConnection_Connect(&connection, options->get());
        if (status == NATS_OK) {
            auto handles = std::make_unique<Handles>();
            handles->server = server;
            handles->connection.reset(connection);
            return std::unique_ptr<Connection>(new Connection(std::move(handles)));
        }
        if (status == NATS_CONNECTION_AUTH_FAILED) code = Errc::permission;
        const std::string error =
            status == NATS_NO_SERVER ? "no server answers" : last_error(status);
        errors[index] = fmt::format("{}: {}{}", server.text(), error, advice_for(error, settings));
    }
    return fail(code, fmt::format("connect {}", fmt::join(errors, "; ")));
}

const ServerAddress& Connection::server() const {
    return handles_->server;
}

Result<Connection::Reply> Connection::request(const std::string& subject,
                                              ByteView bytes,
                                              const Headers& headers,
                                              Duration timeout) {
    natsConnection* connection = handles_->connection.get();
    natsMsg* raw = nullptr;
    natsStatus status = natsMsg_Create(&raw,
                                       subject.c_str(),
                                       nullptr,
                                       reinterpret_cast<const char*>(bytes.data()),
                                       static_cast<int>(bytes.size()));
    const Handle<natsMsg> message(raw, natsMsg_Destroy);
    for (const auto& [key, value] : headers) {
        if (status == NATS_OK)
            status = natsMsgHeader_Set(message.get(), key.c_str(), value.c_str());
    }
    raw = nullptr;
    if (status == NATS_OK)
        status =
            natsConnection_RequestMsg(&raw, connection, message.get(), milliseconds_of(timeout));
    const Handle<natsMsg> answer(raw, natsMsg_Destroy);
    if (status == NATS_OK) {
        Reply reply{data_of(answer.get()), {}};
        for (const char* key : {"Status", "Description", "Nats-Sequence", "Nats-Time-Stamp"}) {
            const char* value = nullptr;
            if (natsMsgHeader_Get(answer.get(), key, &value) == NATS_OK) reply.headers[key] = value;
        }
        return reply;
    }
    const std::string name = server().text();
    if (status == NATS_NO_RESPONDERS)
        return fail(Errc::not_found, fmt::format("{}: no responder", name));
    if (status != NATS_TIMEOUT)
        return fail(Errc::unavailable, fmt::format("{}: {}", name, natsStatus_GetText(status)));
    // The server refuses a subject with an error of the connection, and the request times out.
    const char* refusal = nullptr;
    if (natsConnection_GetLastError(connection, &refusal) == NATS_NOT_PERMITTED) {
        std::string text = refusal;
        std::erase(text, '"');
        return fail(Errc::permission,
                    fmt::format("{}: {}; 'name' must be that of the certificate, with the rights "
                                "that 'durability-fleet server-config' prints",
                                name,
                                printable(text)));
    }
    return fail(Errc::io, fmt::format("{}: no answer in time", name));
}

bool Connection::is_responsive() {
    return natsConnection_FlushTimeout(handles_->connection.get(), 1'000) == NATS_OK;
}

Status Connection::subscribe(const std::string& subject) {
    natsSubscription* raw = nullptr;
    natsStatus status =
        natsConnection_SubscribeSync(&raw, handles_->connection.get(), subject.c_str());
    handles_->subscription.reset(raw);
    if (status == NATS_OK)
        status = natsSubscription_SetPendingLimits(raw, most_pending_announcements, -1);
    if (status == NATS_OK) return {};
    return fail(Errc::unavailable, fmt::format("{}: {}", server().text(), last_error(status)));
}

Result<std::optional<Buffer>> Connection::wait(Duration timeout) {
    natsStatus status = NATS_TIMEOUT;
    if (handles_->subscription) {
        natsMsg* raw = nullptr;
        status =
            natsSubscription_NextMsg(&raw, handles_->subscription.get(), milliseconds_of(timeout));
        const Handle<natsMsg> message(raw, natsMsg_Destroy);
        if (status == NATS_OK) return std::optional(data_of(raw));
        if (status == NATS_SLOW_CONSUMER) return std::optional(Buffer{});
    } else {
        std::this_thread::sleep_for(timeout);
    }
    if (status == NATS_TIMEOUT && !natsConnection_IsClosed(handles_->connection.get()))
        return std::optional<Buffer>();
    return fail(Errc::unavailable, fmt::format("{}: the connection was closed", server().text()));
}

}  // namespace durability::fleet
