// The TCP transport against listeners of the test on loopback.
#include "net/tcp/tcp_transport.hpp"

#include "support/hex.hpp"
#include "support/wait_until.hpp"
#include "wire/tcp_frame.hpp"

#include <catch2/catch.hpp>

#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::net::tcp_transport_test {
namespace {

// The listening side, as a Fast DDS participant has it.
class Node {
  public:
    Node() : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) {
        ::sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        auto* generic = reinterpret_cast<::sockaddr*>(&address);
        ::socklen_t length = sizeof address;
        REQUIRE(::bind(listener_.get(), generic, length) == 0);
        REQUIRE(::listen(listener_.get(), 4) == 0);
        REQUIRE(::getsockname(listener_.get(), generic, &length) == 0);
        locator = Locator::tcp_v4(INADDR_LOOPBACK, ntohs(address.sin_port), 7411);
    }

    // Accepts a connection if it has none, and takes the frames that have come.
    void serve() {
        if (!connection_)
            connection_ = UniqueFd(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
        Buffer part(1U << 20U);
        const ::ssize_t got = ::recv(connection_.get(), part.data(), part.size(), MSG_DONTWAIT);
        if (got == 0) {
            ++disconnections;
            connection_ = UniqueFd();
        }
        if (got <= 0) return;
        stream_.insert(stream_.end(), part.begin(), part.begin() + got);
        ByteView rest = stream_;
        while (const auto frame = wire::decode_tcp_frame(rest).value()) {
            auto& list = frame->logical_port == 0 ? controls : messages;
            list.emplace_back(frame->body.begin(), frame->body.end());
            rest = rest.subspan(wire::tcp_header_size + frame->body.size());
        }
        stream_ = Buffer(rest.begin(), rest.end());
    }
    void write(std::string_view hex) const {
        const Buffer bytes = test::from_hex(hex);
        REQUIRE(::send(connection_.get(), bytes.data(), bytes.size(), 0) == std::ssize(bytes));
    }

    Locator locator;
    std::vector<Buffer> controls;
    std::vector<Buffer> messages;
    int disconnections{0};

  private:
    UniqueFd listener_;
    UniqueFd connection_;
    Buffer stream_;
};

struct Bench {
    explicit Bench(std::size_t connections = 8)
        : transport(context, [connections] { return connections; }) {
        transport.listen({[this](std::size_t, std::span<const Incoming> batch) {
                              for (const Incoming& one : batch)
                                  received.emplace_back(one.message.begin(), one.message.end());
                          },
                          [this](std::size_t, std::span<const Locator> locators) {
                              refused.insert(refused.end(), locators.begin(), locators.end());
                          },
                          [] {}});
    }
    SendResult send(const Locator& to, const Buffer& message) {
        const Outgoing outgoing{message, to};
        return transport.send(0, {&outgoing, 1});
    }
    template <class Condition>
    void run_until(Condition condition) {
        const auto step = [&] {
            context.restart();
            context.poll();
            for (Node& node : nodes)
                node.serve();
            return condition();
        };
        REQUIRE(test::wait_until(step, test::patience));
    }

    boost::asio::io_context context;
    TcpTransport transport;
    std::array<Node, 2> nodes;
    std::vector<Buffer> received;
    std::vector<Locator> refused;
};

const Buffer message{1, 2, 3, 4};

TEST_CASE("a connection begins with a bind request, answers requests and carries messages back") {
    Bench bench;
    Node& node = bench.nodes[0];
    CHECK(bench.send(node.locator, message).sent == 1);
    bench.run_until([&] { return !node.messages.empty(); });
    CHECK(node.messages == std::vector<Buffer>{message});
    REQUIRE(node.controls.size() == 1);
    CHECK(to_hex(node.controls[0]).starts_with("d10e3600"));

    // A keep-alive request, and a message in two parts.
    node.write("52544350 1e000000 00000000 0000 d40a1000 0102030405060708090a0b0c 52544350 1000");
    bench.run_until([&] { return node.controls.size() == 2; });
    CHECK(node.controls[1] == test::from_hex("e4061400 0102030405060708090a0b0c 00000000"));
    node.write("0000 00000000 f21c abcd");
    bench.run_until([&] { return !bench.received.empty(); });
    CHECK(bench.received == std::vector<Buffer>{{0xab, 0xcd}});
}

TEST_CASE("a bad frame closes its connection and no other") {
    const std::string bad = GENERATE("48545450 2f312e31 20343030 2042",
                                     "52544350 0d000000 00000000 f21c",
                                     "52544350 ffffff7f 00000000 f21c",
                                     "52544350 10000000 00000000 0000 d402");
    Bench bench;
    Node& faulty = bench.nodes[0];
    Node& sound = bench.nodes[1];
    for (const Node& node : bench.nodes)
        bench.send(node.locator, message);
    bench.run_until([&] { return !faulty.messages.empty() && !sound.messages.empty(); });
    faulty.write(bad);
    bench.run_until([&] { return faulty.disconnections == 1; });
    // The participant gets the header, and counts it as malformed.
    REQUIRE(bench.received.size() == 1);
    CHECK(bench.received[0].size() == wire::tcp_header_size);

    bench.run_until([&] {
        for (const Node& node : bench.nodes)
            bench.send(node.locator, message);
        return faulty.messages.size() > 1 && sound.messages.size() > 1;
    });
    CHECK(faulty.controls.size() == 2);
    CHECK(sound.controls.size() == 1);
}

TEST_CASE("a node that does not read gets a bounded queue of whole messages") {
    Bench bench;
    Node& node = bench.nodes[0];
    const Buffer large(60'000, 7);
    std::size_t queued = 0;
    while (queued < 1'000 && bench.send(node.locator, large).dropped == 0)
        ++queued;
    CHECK(queued * large.size() > 16'000'000);
    CHECK(queued * large.size() <= TcpConnection::max_queued_bytes);
    CHECK(bench.send(bench.nodes[1].locator, large).sent == 1);
    bench.run_until([&] { return node.messages.size() == queued; });
    CHECK(std::ranges::all_of(node.messages, [&](const Buffer& one) { return one == large; }));
}

TEST_CASE("messages beyond the limit on connections count as dropped") {
    Bench bench(1);
    CHECK(bench.send(bench.nodes[0].locator, message).sent == 1);
    const SendResult result = bench.send(bench.nodes[1].locator, message);
    CHECK(result.dropped == 1);
    CHECK(result.dropped_to == bench.nodes[1].locator);
}

TEST_CASE("a refused connection reports the locator") {
    Bench bench;
    const Locator gone = Node().locator;
    bench.send(gone, message);
    bench.run_until([&] { return !bench.refused.empty(); });
    CHECK(bench.refused == std::vector{gone});
}

}  // namespace
}  // namespace durability::net::tcp_transport_test
