#include "fleet/nats/connection.hpp"

#include "fleet/nats/call_timeout.hpp"
#include "fleet/nats/socket_loop.hpp"
#include "fleet/pki/credentials.hpp"
#include "fleet/pki/expiry.hpp"

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::fleet {
namespace {

template <class T>
using Handle = std::unique_ptr<T, void (*)(T*)>;

constexpr std::int64_t connect_timeout_ms = 10'000;
// The libnats of Debian 12 and 13 does not apply its timeout to the TLS handshake.
constexpr Duration handshake_timeout = std::chrono::seconds{15};
// For a server that acknowledges and does not read.
constexpr std::int64_t write_deadline_ms = 300'000;
// A TLS record of 16 KiB takes this long at 9 kbit/s.
constexpr Duration shortest_stall = std::chrono::seconds{15};
constexpr int most_pending_announcements = 8;
// libnats cuts the text of an error from the server at 255 bytes.
constexpr std::size_t longest_quoted_subject = 200;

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
    const std::string text = lower_case(error);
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
        return fmt::format(
            "; the certificate of CN={} is revoked, or is not enrolled on this server; {} at the "
            "site makes a new bundle",
            settings.policy.name,
            cited(fleet_command("enroll", settings.policy.name)));
    if (has("secure connection not available")) return "; set up TLS on the server";
    // A server that refuses the certificate just closes the connection.
    if (!check_member_dates(settings))
        return format_advice("; a certificate is expired or not yet valid; see '{fleet} check'");
    if (has("ssl") || has("connection closed") || has("pong"))
        return "; the server's log tells whether it refused tls.certificate";
    return {};
}

Status load_tls(natsOptions* options, const TlsFiles& files) {
    if (auto checked = check_credentials(files); !checked) return checked;
    natsStatus status = natsOptions_SetSecure(options, true);
    if (status == NATS_OK)
        status = natsOptions_LoadCATrustedCertificates(options, files.ca.c_str());
    if (status == NATS_OK)
        status = natsOptions_LoadCertificatesChain(
            options, files.certificate.c_str(), files.key.c_str());
    if (status == NATS_OK) return {};
    return fail(
        Errc::configuration,
        fmt::format("tls: {} and {}: {}", files.certificate, files.key, last_error(status)));
}

Result<Handle<natsOptions>> make_options(const Settings& settings, SocketLoop& loop) {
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
                                    loop.serve(raw),
                                    natsOptions_SetNoEcho(raw, true),
                                    natsOptions_SetTimeout(raw, connect_timeout_ms),
                                    natsOptions_SetWriteDeadline(raw, write_deadline_ms),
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

Connection::Reply reply_of(natsMsg* message) {
    Connection::Reply reply{data_of(message), {}};
    for (const char* key : {"Status",
                            "Description",
                            "Nats-Sequence",
                            "Nats-Time-Stamp",
                            Connection::certificates_header,
                            Connection::signature_header}) {
        const char** raw = nullptr;
        int count = 0;
        if (natsMsgHeader_Values(message, key, &raw, &count) != NATS_OK) continue;
        const std::unique_ptr<const char*, decltype(&std::free)> values(raw, std::free);
        reply.headers[key] = std::span(raw, static_cast<std::size_t>(count)).back();
        if (key == std::string_view("Nats-Sequence")) reply.has_repeated_sequence = count > 1;
    }
    return reply;
}

}  // namespace

struct Connection::Handles {
    // Returns why there is no connection.
    Status connect(const Settings& settings);
    Status publish(const std::string& subject,
                   const std::string& reply,
                   ByteView bytes,
                   const Headers& headers) const;
    // Nothing while the answer has not come.
    [[nodiscard]] std::optional<Result<Reply>> answer(const std::string& subject,
                                                      const std::string& reply) const;
    [[nodiscard]] Error closed() const;

    ServerAddress server;
    SocketLoop loop;
    Handle<natsConnection> connection{nullptr, natsConnection_Destroy};
    Handle<natsSubscription> replies{nullptr, natsSubscription_Destroy};
    Handle<natsSubscription> subscription{nullptr, natsSubscription_Destroy};
    std::string inbox;  // a reply's subject adds the request's number
    std::uint64_t requests{0};
};

Status Connection::Handles::connect(const Settings& settings) {
    const auto options = make_options(settings, loop);
    if (!options) return tl::unexpected(options.error());
    natsConnection* raw = nullptr;
    natsStatus status = natsOptions_SetURL(options->get(), ("nats://" + server.text()).c_str());
    const CallTimeout timeout(handshake_timeout);
    if (status == NATS_OK) status = natsConnection_Connect(&raw, options->get());
    connection.reset(raw);
    natsInbox* unique = nullptr;
    if (status == NATS_OK) status = natsInbox_Create(&unique);
    if (status == NATS_OK) {
        const std::string_view name = unique;
        inbox = fmt::format("inbox.{}.{}.", settings.policy.name, name.substr(name.rfind('.') + 1));
        natsInbox_Destroy(unique);
        natsSubscription* subscribed = nullptr;
        status = natsConnection_SubscribeSync(&subscribed, raw, (inbox + '*').c_str());
        replies.reset(subscribed);
    }
    if (status == NATS_OK) return {};
    if (status == NATS_TIMEOUT || timeout.has_expired())
        return fail(Errc::unavailable, "no answer in time during the handshake");
    const std::string error = status == NATS_NO_SERVER ? "no server answers" : last_error(status);
    return fail(status == NATS_CONNECTION_AUTH_FAILED ? Errc::permission : Errc::unavailable,
                error + advice_for(error, settings));
}

Status Connection::Handles::publish(const std::string& subject,
                                    const std::string& reply,
                                    ByteView bytes,
                                    const Headers& headers) const {
    natsMsg* raw = nullptr;
    natsStatus status = natsMsg_Create(&raw,
                                       subject.c_str(),
                                       reply.c_str(),
                                       reinterpret_cast<const char*>(bytes.data()),
                                       static_cast<int>(bytes.size()));
    const Handle<natsMsg> message(raw, natsMsg_Destroy);
    for (const auto& [key, value] : headers) {
        if (status == NATS_OK) status = natsMsgHeader_Set(raw, key.c_str(), value.c_str());
    }
    if (status == NATS_OK) status = natsConnection_PublishMsg(connection.get(), raw);
    if (status == NATS_OK) return {};
    return fail(Errc::unavailable,
                fmt::format("{}: {}", server.text(), natsStatus_GetText(status)));
}

std::optional<Result<Connection::Reply>> Connection::Handles::answer(
    const std::string& subject, const std::string& reply) const {
    natsStatus status = NATS_OK;
    while (status == NATS_OK) {
        natsMsg* raw = nullptr;
        status = natsSubscription_NextMsg(&raw, replies.get(), 0);
        const Handle<natsMsg> message(raw, natsMsg_Destroy);
        // Any other message answers a request that has timed out.
        if (status == NATS_OK && reply == natsMsg_GetSubject(raw)) return reply_of(raw);
    }
    if (status == NATS_NO_RESPONDERS)
        return fail(Errc::not_found, fmt::format("{}: no responder", server.text()));
    if (natsConnection_IsClosed(connection.get())) return tl::unexpected(closed());
    // The server refuses a subject with an error of the connection, which stays until the next.
    const char* refusal = nullptr;
    if (natsConnection_GetLastError(connection.get(), &refusal) != NATS_NOT_PERMITTED)
        return std::nullopt;
    std::string text = refusal;
    if (text.find(subject.substr(0, longest_quoted_subject)) == text.npos &&
        text.find(inbox) == text.npos)
        return std::nullopt;
    std::erase(text, '"');
    return fail(Errc::permission,
                fmt::format("{}: {}; 'name' must be that of the certificate, with the rights that "
                            "'durability-fleet enroll' gives",
                            server.text(),
                            printable(text)));
}

Error Connection::Handles::closed() const {
    return {Errc::unavailable, 0, fmt::format("{}: the connection was closed", server.text())};
}

Connection::Connection(std::unique_ptr<Handles> handles) : handles_(std::move(handles)) {}

Connection::~Connection() = default;

Result<std::unique_ptr<Connection>> Connection::open(const Settings& settings,
                                                     std::uint64_t first) {
    const std::size_t count = settings.servers.size();
    std::vector<std::string> errors(count);
    Errc code = Errc::unavailable;
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t index = (first % count + i) % count;
        auto handles = std::make_unique<Handles>();
        handles->server = settings.servers[index];
        const Status connected = handles->connect(settings);
        if (connected) return std::unique_ptr<Connection>(new Connection(std::move(handles)));
        const Error& error = connected.error();
        if (error.code == Errc::configuration) return tl::unexpected(error);
        if (error.code == Errc::permission) code = Errc::permission;
        errors[index] = fmt::format("{}: {}", handles->server.text(), error.text());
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
    const std::string reply = handles_->inbox + std::to_string(++handles_->requests);
    if (auto sent = handles_->publish(subject, reply, bytes, headers); !sent)
        return tl::unexpected(sent.error());
    const Duration stall = std::max(timeout, shortest_stall);
    for (MonoTime moved = system_now().mono; system_now().mono < moved + timeout;) {
        if (handles_->loop.run_once(std::chrono::seconds{1}, stall) != Traffic::none)
            moved = system_now().mono;
        if (auto answer = handles_->answer(subject, reply)) return *std::move(answer);
    }
    return fail(Errc::io, fmt::format("{}: no answer in time", server().text()));
}

// The flush only queues a ping, because nothing runs the loop while it waits.
bool Connection::is_responsive() {
    natsConnection* connection = handles_->connection.get();
    std::ignore = natsConnection_FlushTimeout(connection, 1);
    const MonoTime deadline = system_now().mono + std::chrono::seconds{1};
    for (MonoTime now = system_now().mono; now < deadline && !natsConnection_IsClosed(connection);
         now = system_now().mono) {
        if (handles_->loop.run_once(deadline - now, shortest_stall) == Traffic::received)
            return !natsConnection_IsClosed(connection);
    }
    return false;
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
    const MonoTime deadline = after(system_now().mono, std::max(timeout, Duration{}));
    // The loop runs at least once, so that a busy link still answers the server's pings.
    for (bool has_run = false;; has_run = true) {
        if (handles_->subscription) {
            natsMsg* raw = nullptr;
            const natsStatus status =
                natsSubscription_NextMsg(&raw, handles_->subscription.get(), 0);
            const Handle<natsMsg> message(raw, natsMsg_Destroy);
            if (status == NATS_OK) return std::optional(data_of(raw));
            if (status == NATS_SLOW_CONSUMER) return std::optional(Buffer{});
        }
        if (natsConnection_IsClosed(handles_->connection.get()))
            return tl::unexpected(handles_->closed());
        const MonoTime now = system_now().mono;
        if (has_run && now >= deadline) return std::optional<Buffer>();
        handles_->loop.run_once(deadline - now, shortest_stall);
    }
}

}  // namespace durability::fleet
