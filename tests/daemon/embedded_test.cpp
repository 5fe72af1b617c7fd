// A program that embeds the service, on a disk that stops answering: the service ends all the same,
// or becomes other participants, and the program is none the worse when the disk answers.
#include "discovery/spdp.hpp"
#include "durability/service.hpp"
#include "net/udp_socket.hpp"
#include "support/process.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"
#include "support/wait_until.hpp"
#include "wire/locator.hpp"
#include "wire/message_reader.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace embedded_test {

using namespace durability;
using namespace std::chrono_literals;

namespace {

using test::patience;

// The disk under this program: its syncs can be made to wait.
class Disk {
  public:
    void hang(bool now) {
        {
            const std::lock_guard lock(mutex_);
            hangs_ = now;
        }
        changed_.notify_all();
    }
    void pass() {
        std::unique_lock lock(mutex_);
        ++waiting_;
        changed_.notify_all();
        changed_.wait(lock, [this] { return !hangs_; });
        --waiting_;
    }
    [[nodiscard]] bool wait_for_victim() {
        std::unique_lock lock(mutex_);
        return changed_.wait_for(lock, patience, [this] { return waiting_ > 0; });
    }

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    bool hangs_{false};
    int waiting_{0};
};

Disk& disk() {
    static Disk one;
    return one;
}

}  // namespace

// In the place of the C library's, for all of this program.
extern "C" int fdatasync(int file) {
    disk().pass();
    return static_cast<int>(::syscall(SYS_fdatasync, file));
}
extern "C" int fsync(int file) {
    disk().pass();
    return static_cast<int>(::syscall(SYS_fsync, file));
}

namespace {

ServiceOptions options_in(const test::ScratchFolder& folder) {
    ServiceOptions options;
    options.config.store.directory = folder.path() / "state";
    options.config.store.runtime_directory = folder.path() / "run";
    return options;
}

// Threads of this program that belong to a store.
int store_threads() {
    int count = 0;
    for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
        std::string name;
        std::ifstream(task.path() / "comm") >> name;
        count += name == "durab-store" || name == "durab-sync" ? 1 : 0;
    }
    return count;
}

// Asks for a topic, which has to be written down, and waits until the disk is asked.
std::thread serve_on_hanging_disk(DurabilityService& service) {
    disk().hang(true);
    std::thread caller([&] { std::ignore = service.serve("topic", "Type", KeyedChoice::no); });
    CHECK(disk().wait_for_victim());
    return caller;
}

}  // namespace

TEST_CASE("durabilityctl operates an embedded service that offers the control socket") {
    const test::ScratchFolder folder;
    const std::string socket = folder.path() / "run/control.sock";
    const auto tool = [&](std::vector<std::string> words) {
        words.insert(words.end(), {"--socket", socket});
        return test::run_program("durabilityctl", words, std::chrono::seconds{60}).output;
    };
    ServiceOptions options = options_in(folder);
    {
        const auto closed = DurabilityService::start(options);
        REQUIRE(closed);
        CHECK_FALSE(std::filesystem::exists(socket));
    }
    options.control_socket = true;
    auto service = DurabilityService::start(options);
    REQUIRE(service);
    REQUIRE(service->serve(
        "rt/map",
        "nav_msgs::msg::dds_::OccupancyGrid_",
        KeyedChoice::no,
        {.contract = {}, .weakest = ServeKind::transient_local, .storage = StorageChoice::disk}));
    std::ignore = folder.write("m.pgm", "P2\n2 1\n255\n0 254\n");
    const std::string map = folder.write("m.yaml",
                                         "{image: m.pgm, resolution: 1, origin: [0, 0, 0], negate: "
                                         "0, occupied_thresh: 0.6, free_thresh: 0.2}");
    using Catch::Contains;
    CHECK_THAT(tool({"import", map}), Contains("imported"));
    CHECK_THAT(tool({"status"}), Contains("1 survives a reboot"));
    CHECK_THAT(tool({"echo", "/map"}), Contains("width: 2"));
    CHECK_THAT(tool({"metrics"}), Contains("durabilityd_"));
    CHECK_THAT(tool({"keep", "/map"}), Contains("its program sets the rules"));
    CHECK_THAT(tool({"reload"}), Contains("part of another program"));
    if (GENERATE(false, true)) {
        tool({"stop"});
        CHECK(test::wait_until([&] { return !service->is_running(); }, patience));
        CHECK(std::ranges::count(service->events(), EventKind::Stopping, &Event::kind) == 1);
    }
    service->shutdown();
    CHECK_FALSE(std::filesystem::exists(socket));
}

TEST_CASE("the library writes its events to stderr only on request") {
    const test::ScratchFolder folder;
    const bool is_requested = GENERATE(false, true);
    ServiceOptions options = options_in(folder);
    options.events_to_stderr = true;
    std::string expected;
    options.on_event = [&](const Event& event) { expected += to_line(event) + '\n'; };

    const auto path = folder.path() / "stderr";
    const UniqueFd original(::dup(STDERR_FILENO));
    ::dup2(UniqueFd(::creat(path.c_str(), 0600)).get(), STDERR_FILENO);
    auto service = is_requested ? DurabilityService::start(options)
                                : DurabilityService::start_with_config(options.config);
    const bool has_started = service && service->serve("topic", "Type", KeyedChoice::no);
    if (service) service->shutdown();
    ::dup2(original.get(), STDERR_FILENO);

    REQUIRE(has_started);
    CHECK(std::filesystem::exists(folder.path() / "state"));
    std::string written;
    std::getline(std::ifstream(path), written, '\0');
    CHECK(written == expected);
    CHECK((written.find("event=") != std::string::npos) == is_requested);
}

TEST_CASE("a served topic keeps its rule while others are served, or served anew") {
    const test::ScratchFolder folder;
    std::atomic<int> broken{0};
    ServiceOptions options = options_in(folder);
    options.on_event = [&](const Event& event) {
        broken += event.kind == EventKind::InvariantBroken ? 1 : 0;
    };
    auto service = DurabilityService::start(options);
    REQUIRE(service);
    for (const char* topic : {"first", "second", "third", "second"})
        REQUIRE(service->serve(topic, "Type", KeyedChoice::no));
    CHECK(service->served_topics().value().size() == 3);
    service->shutdown();
    CHECK(broken == 0);
}

TEST_CASE("a disk that answers after the service was shut down finds nobody missing") {
    const test::ScratchFolder folder;
    {
        auto service = DurabilityService::start(options_in(folder));
        REQUIRE(service);
        std::thread caller = serve_on_hanging_disk(*service);
        const auto begun = std::chrono::steady_clock::now();
        service->shutdown();
        CHECK(std::chrono::steady_clock::now() - begun < 10s);
        caller.join();
    }
    // The directories belong to the store until it could be closed.
    const auto early = DurabilityService::start(options_in(folder));
    REQUIRE_FALSE(early);
    CHECK(early.error().code == Errc::in_use);
    CHECK(store_threads() == 2);

    disk().hang(false);
    CHECK(test::wait_until([] { return store_threads() == 0; }, patience));
    auto again = DurabilityService::start(options_in(folder));
    REQUIRE(again);
    CHECK(again->serve("topic", "Type", KeyedChoice::no));
}

namespace {

// Hears what participants announce to the group, and answers in their name.
class Impostor {
  public:
    Impostor() {
        auto socket = net::UdpSocket::multicast(context_, 7400);
        REQUIRE(socket);
        socket_ = std::make_unique<net::UdpSocket>(std::move(*socket));
        const auto interfaces = net::system_interfaces();
        REQUIRE(interfaces);
        for (const net::Interface& interface : *interfaces)
            REQUIRE(socket_->join(wire::spdp_multicast_address, interface));
    }
    // The next participant that is announced and was not heard of before.
    discovery::ParticipantData listen() {
        const auto hears = [&] {
            socket_->receive(buffers_, [&](ByteView datagram, const net::UdpSocket::Arrival&) {
                wire::MessageReader reader(datagram);
                while (const auto next = reader.next()) {
                    if (!*next) return;
                    const auto* data = std::get_if<wire::Data>(&**next);
                    if (data == nullptr || data->writer != entity::spdp_writer) continue;
                    if (!data->has_data) continue;
                    auto said = discovery::decode_participant(data->payload, {}, vendor::own);
                    if (said && known_.insert(said->guid).second)
                        heard_.push_back(std::move(*said));
                }
            });
            return !heard_.empty();
        };
        REQUIRE(test::wait_until(hears, patience));
        discovery::ParticipantData first = std::move(heard_.front());
        heard_.pop_front();
        return first;
    }
    // The same participant, somewhere else.
    void copy(discovery::ParticipantData original) {
        const std::vector<Locator> at = original.metatraffic_unicast;
        original.metatraffic_unicast = {Locator::udp_v4(0x0a090909U, 7410)};
        wire::Header header;
        header.version = ProtocolVersion{2, 5};
        header.vendor = vendor::own;
        header.prefix = original.guid.prefix;
        rtps::Outbox outbox(header);
        discovery::SpdpOptions options;
        options.announce_to = at;
        discovery::Spdp twin(std::move(original), options);
        twin.start(MonoTime{1h}, outbox);
        while (const auto transmit = outbox.next_transmit()) {
            for (const Locator& to : transmit->to) {
                const std::array outgoing{
                    net::UdpSocket::Outgoing{transmit->datagram, to, nullptr}};
                CHECK(socket_->send(outgoing) == 1);
            }
        }
    }

  private:
    boost::asio::io_context context_;
    std::set<Guid> known_;
    std::deque<discovery::ParticipantData> heard_;
    net::ReceiveBuffers buffers_;
    std::unique_ptr<net::UdpSocket> socket_;
};

}  // namespace

TEST_CASE("other participants take over while the disk does not answer, and the store goes on") {
    const test::ScratchFolder folder;
    std::atomic<int> replaced{0};
    std::mutex mutex;
    std::string reason;
    ServiceOptions options = options_in(folder);
    options.on_event = [&](const Event& event) {
        if (event.kind != EventKind::IdentityReplaced) return;
        const std::lock_guard lock(mutex);
        for (const auto& field : event.fields) {
            if (field.first == "reason") reason = field.second;
        }
        ++replaced;
    };
    auto service = DurabilityService::start(std::move(options));
    REQUIRE(service);
    std::thread caller = serve_on_hanging_disk(*service);

    Impostor impostor;
    // One records, the other one replays.
    const std::array before{impostor.listen(), impostor.listen()};
    impostor.copy(before[0]);
    CHECK(test::wait_until([&] { return replaced == 2; }, patience));
    {
        const std::lock_guard lock(mutex);
        CHECK(reason.find("10.9.9.9") != std::string::npos);
    }
    // Others are announced while the disk still hangs.
    CHECK(impostor.listen().metatraffic_unicast == before[0].metatraffic_unicast);
    CHECK(service->is_running());
    disk().hang(false);
    caller.join();
    CHECK(service->serve("another", "Type", KeyedChoice::no));
    CHECK(service->served_topics()->size() == 2);
    service->shutdown();
    CHECK(test::wait_until([] { return store_threads() == 0; }, patience));
}

namespace {

constexpr std::uint32_t localhost = 0x7f000001U;
constexpr std::uint32_t at_other = 0x0a070001U;

std::unique_ptr<net::UdpSocket> open_socket(boost::asio::io_context& context) {
    auto socket = net::UdpSocket::unicast(context, 0);
    return socket ? std::make_unique<net::UdpSocket>(std::move(*socket)) : nullptr;
}

bool run_ip(const std::string& words) {
    test::Process process(test::Launch{"sh", {"-c", "exec ip " + words}, {}});
    const auto ended = process.wait(patience);
    return ended && ended->status == 0;
}

// A socket on another machine, which a cable joins to the new interface "other" of this one.
std::unique_ptr<net::UdpSocket> open_socket_elsewhere(boost::asio::io_context& context) {
    std::unique_ptr<net::UdpSocket> socket;
    // What a thread opens stays in the network that it was in.
    std::thread([&] {
        const bool is_there =
            ::unshare(CLONE_NEWNET) == 0 &&
            run_ip(fmt::format("link add far type veth peer name other netns {}", ::getpid())) &&
            run_ip("address add 10.7.0.2/24 dev far") && run_ip("link set far up");
        if (is_there) socket = open_socket(context);
    }).join();
    REQUIRE(socket);
    REQUIRE((run_ip("address add 10.7.0.1/24 dev other") && run_ip("link set other up")));
    return socket;
}

// Announces participants, and hears which of them is answered.
class Guest {
  public:
    Guest() { REQUIRE(socket_); }

    void announce(const GuidPrefix& prefix, const Locator& to) {
        announce_by(*socket_, prefix, to);
    }
    // Returns when the announcement is there.
    void announce_by(net::UdpSocket& socket, const GuidPrefix& prefix, const Locator& to) {
        discovery::ParticipantData own;
        own.guid = {prefix, entity::participant};
        own.version = {2, 5};
        own.vendor = vendor::own;
        own.metatraffic_unicast = {Locator::udp_v4(localhost, socket_->port())};
        own.default_unicast = own.metatraffic_unicast;
        own.lease = {30, 0};
        rtps::Outbox outbox(wire::Header{{2, 5}, vendor::own, prefix});
        discovery::SpdpOptions options;
        options.announce_to = {to};
        discovery::Spdp spdp(std::move(own), options);
        spdp.start(MonoTime{1h}, outbox);
        const auto announcement = outbox.next_transmit();
        REQUIRE(announcement);
        const auto end = open_socket(context_);
        REQUIRE(end);
        const std::array<net::UdpSocket::Outgoing, 2> outgoing{
            {{announcement->datagram, to},
             {announcement->datagram, Locator::udp(to.ip(), end->port())}}};
        REQUIRE(socket.send(outgoing) == 2);
        const auto ignore = [](ByteView, const net::UdpSocket::Arrival&) {};
        REQUIRE(test::wait_until([&] { return end->receive(buffers_, ignore) > 0; }, patience));
    }
    GuidPrefix first_answered() {
        GuidPrefix answered = unknown_prefix;
        const auto hears = [&] {
            socket_->receive(buffers_, [&](ByteView datagram, const net::UdpSocket::Arrival&) {
                wire::MessageReader reader(datagram);
                while (const auto next = reader.next()) {
                    if (!*next) return;
                    if (answered == unknown_prefix) answered = reader.state().destination;
                }
            });
            return answered != unknown_prefix;
        };
        REQUIRE(test::wait_until(hears, patience));
        return answered;
    }

  private:
    boost::asio::io_context context_;
    net::ReceiveBuffers buffers_;
    std::unique_ptr<net::UdpSocket> socket_{open_socket(context_)};
};

}  // namespace

TEST_CASE("who comes in by an interface that is not to be used is not answered") {
    boost::asio::io_context context;
    const auto elsewhere = open_socket_elsewhere(context);
    const test::ScratchFolder folder;
    ServiceOptions options = options_in(folder);
    options.config.network.interfaces = {"lo"};
    auto service = DurabilityService::start(std::move(options));
    REQUIRE(service);
    std::uint8_t number = 0;
    for (const std::uint16_t port : std::array<std::uint16_t, 2>{7400, 7476}) {
        CAPTURE(port);
        const GuidPrefix stranger{{1, 0x0f, ++number}};
        const GuidPrefix neighbour{{1, 0x0f, ++number}};
        Guest guest;
        guest.announce_by(*elsewhere, stranger, Locator::udp_v4(at_other, port));
        // To the same address, from this machine.
        guest.announce(neighbour, Locator::udp_v4(at_other, port));
        CHECK(guest.first_answered() == neighbour);
    }
}

}  // namespace embedded_test
