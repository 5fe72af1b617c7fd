#include "durabilityctl/web/server.hpp"

#include "durabilityctl/web/site.hpp"

#include "base/clock.hpp"
#include "model/host_port.hpp"

// Boost 1.74 needs it before Asio in C++20.
#include <utility>
//
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/version.hpp>
#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <optional>

namespace durability::ctl {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using asio::ip::tcp;

constexpr long most_connections = 64;
// Browsers send the cookies of every program on localhost, whatever its port. Beast takes no field
// of 64 KiB.
constexpr std::uint32_t largest_header = 60U << 10U;
constexpr std::size_t longest_host = 254 + 6;  // a host name and a port
constexpr auto longest_wait =
    std::chrono::seconds{15};  // for a request, and for its answer to leave
constexpr auto between_looks = std::chrono::seconds{1};
// Without a browser, the pause is so many times as long as a look has taken.
constexpr int idle_factor = 50;

// Nothing but the page's own files, and no page of others around it.
constexpr const char* content_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

using Response = http::response<http::string_body>;

Response response_of(WebAnswer answer, const http::request<http::empty_body>& request) {
    Response response{static_cast<http::status>(answer.status), request.version()};
    response.keep_alive(request.keep_alive());
    response.set(http::field::content_type, {answer.type.data(), answer.type.size()});
    response.set(http::field::cache_control, "no-store");
    response.set("Content-Security-Policy", content_policy);
    response.set("Cross-Origin-Resource-Policy", "same-origin");
    response.set("Referrer-Policy", "no-referrer");
    response.set("X-Content-Type-Options", "nosniff");
    response.content_length(answer.body.size());
    if (request.method() != http::verb::head) response.body() = std::move(answer.body);
    return response;
}

// What all connections share.
struct Shared {
    explicit Shared(const Site& the_site) : site(the_site) {}
    const Site& site;
    asio::io_context loop{1};
    asio::steady_timer pause{loop};
    bool was_asked{false};                                 // by a browser, since the last look
    std::shared_ptr<int> ticket{std::make_shared<int>()};  // each connection holds it
    asio::thread_pool store_reader{1};
    asio::thread_pool looker{1};
};

// One connection; lives as long as something is under way on it.
class Connection : public std::enable_shared_from_this<Connection> {
  public:
    Connection(Shared& shared, tcp::socket socket)
        : shared_(shared), ticket_(shared.ticket), stream_(std::move(socket)) {}

    void read() {
        parser_.emplace();
        parser_->header_limit(largest_header);
        stream_.expires_after(longest_wait);
        http::async_read(
            stream_, buffer_, *parser_, [self = shared_from_this()](auto error, std::size_t) {
                if (!error) self->answer();
                if (error == http::error::header_limit || error == http::error::buffer_overflow)
                    self->refuse_large_header();
            });
    }

  private:
    void answer() {
        const auto& request = parser_->get();
        const auto text = [](auto view) { return std::string(view.data(), view.size()); };
        const WebRequest asked{text(request.method_string()),
                               text(request.target()),
                               text(request[http::field::host])};
        // Like any malformed request, this one closes the connection.
        if (asked.host.size() > longest_host) return;
        shared_.was_asked = true;
        auto answer = shared_.site.answer(asked, system_now().wall);
        if (auto* ready = std::get_if<WebAnswer>(&answer)) return write(std::move(*ready));
        asio::post(shared_.store_reader,
                   [self = shared_from_this(),
                    later = std::get<Site::Later>(std::move(answer))]() mutable {
                       auto made = later();
                       auto& loop = self->shared_.loop;
                       asio::post(loop, [self = std::move(self), made = std::move(made)]() mutable {
                           self->write(std::move(made));
                       });
                   });
    }

    void write(WebAnswer answer) {
        response_ = response_of(std::move(answer), parser_->get());
        stream_.expires_after(longest_wait);
        http::async_write(stream_, response_, [self = shared_from_this()](auto error, std::size_t) {
            if (!error && self->response_.keep_alive()) self->read();
        });
    }

    void refuse_large_header() {
        WebAnswer answer;
        answer.status = 431;
        answer.body =
            "The request header is too large. Delete this host's cookies in the browser.\n";
        http::request<http::empty_body> request;
        request.keep_alive(false);
        response_ = response_of(std::move(answer), request);
        stream_.expires_after(longest_wait);
        http::async_write(
            stream_, response_, [self = shared_from_this()](beast::error_code error, std::size_t) {
                if (!error) self->stream_.socket().shutdown(tcp::socket::shutdown_send, error);
                if (!error) self->discard_input();
            });
    }

    // Closing a socket with unread input resets the connection, and the client loses the response.
    // The stream's deadline ends this loop.
    void discard_input() {
        buffer_.clear();
        stream_.async_read_some(buffer_.prepare(largest_header),
                                [self = shared_from_this()](auto error, std::size_t) {
                                    if (!error) self->discard_input();
                                });
    }

    Shared& shared_;
    std::shared_ptr<int> ticket_;
    beast::tcp_stream stream_;
    beast::flat_buffer buffer_{largest_header};
    std::optional<http::request_parser<http::empty_body>> parser_;
    Response response_;
};

void accept(Shared& shared, tcp::acceptor& acceptor) {
    acceptor.async_accept([&](auto error, tcp::socket socket) {
        // One too many is closed at once.
        if (!error && shared.ticket.use_count() <= most_connections)
            std::make_shared<Connection>(shared, std::move(socket))->read();
        if (!error) return accept(shared, acceptor);
        // There is no descriptor to be had, and none will be at once.
        shared.pause.expires_after(between_looks);
        shared.pause.async_wait([&](auto) { accept(shared, acceptor); });
    });
}

// Waits until `due` if no browser asks before.
void look_again(Shared& shared,
                asio::steady_timer& timer,
                const std::function<std::function<void()>()>& look,
                MonoTime due = {}) {
    const auto wait = [&](MonoTime next) {
        timer.expires_after(between_looks);
        timer.async_wait([&, next](auto) { look_again(shared, timer, look, next); });
    };
    const MonoTime begun = system_now().mono;
    if (!std::exchange(shared.was_asked, false) && begun < due) return wait(due);
    asio::post(shared.looker, [&, wait, begun] {
        asio::post(shared.loop, [wait, begun, learn = look()] {
            learn();
            const Duration taken = std::min<Duration>(system_now().mono - begun, between_looks);
            wait(begun + idle_factor * taken);
        });
    });
}

Result<tcp::endpoint> endpoint_of(const ListenAt& at) {
    boost::system::error_code error;
    const auto address = asio::ip::make_address(at.address, error);
    if (!error) return tcp::endpoint(address, at.port);
    return fail(Errc::invalid_argument, "");
}

std::string url_of(const tcp::endpoint& at) {
    const std::string address = at.address().to_string();
    return fmt::format(
        "http://{}:{}", at.address().is_v6() ? "[" + address + "]" : address, at.port());
}

Error cannot_listen(const ListenAt& at, const boost::system::error_code& error) {
    const std::string place = fmt::format("{}:{}", at.address, at.port);
    if (error == asio::error::address_in_use) {
        return {Errc::unavailable,
                0,
                fmt::format("another program listens at {}; name another port: --listen {}:{}",
                            place,
                            at.address,
                            at.port + 1)};
    }
    return {Errc::unavailable, error.value(), "cannot listen at " + place};
}

}  // namespace

Result<ListenAt> parse_listen(const std::string& text) {
    if (const auto parsed = parse_host_port(text, 0); parsed && parsed->address)
        return ListenAt{parsed->host, parsed->port.value_or(ListenAt{}.port)};
    return fail(
        Errc::invalid_argument,
        fmt::format("--listen {}: expected an address of this machine, and a port if wanted: "
                    "127.0.0.1:7480, 0.0.0.0 or [::1]:7480",
                    text));
}

bool is_loopback(const ListenAt& at) {
    const auto endpoint = endpoint_of(at);
    return endpoint && endpoint->address().is_loopback();
}

Status serve(const ListenAt& at,
             const Site& site,
             const std::function<void(const std::string& url)>& ready,
             const std::function<std::function<void()>()>& look) {
    const auto endpoint = endpoint_of(at);
    if (!endpoint) return tl::unexpected(endpoint.error());
    Shared shared(site);
    tcp::acceptor acceptor(shared.loop);
    boost::system::error_code error;
    acceptor.open(endpoint->protocol(), error);
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(*endpoint, error);
    if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
    if (error) return tl::unexpected(cannot_listen(at, error));

    asio::signal_set signals(shared.loop, SIGINT, SIGTERM);
    // Nothing has to be put in order, and a thread may wait for a daemon that does not answer.
    signals.async_wait([](auto, int) { std::_Exit(0); });
    asio::steady_timer timer(shared.loop);
    look_again(shared, timer, look);
    accept(shared, acceptor);
    ready(url_of(acceptor.local_endpoint()) + site.secret_path() + '/');
    shared.loop.run();
    return {};
}

}  // namespace durability::ctl
