#include "secured_world.hpp"

#include "base/unique_fd.hpp"
#include "support/file_content.hpp"

#include <catch2/catch.hpp>
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <regex>

#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::interop {

std::string Node::text() const {
    return fmt::format("{}{}", name(vendor), enclave);
}

std::string Node::topic() const {
    return "latched_" + text();
}

SecuredWorld::SecuredWorld(const test::GovernanceSpec& governance, test::KeyType keys)
    : keystore(governance, keys) {
    for (const char* const enclave : {"/durabilityd", lower_enclave, higher_enclave})
        keystore.add(enclave, {.key = keys});
    secure();
}

void SecuredWorld::secure(std::string_view more) const {
    configure(serve_latched, security_section("/durabilityd") + std::string(more));
}

std::string SecuredWorld::security_section(const std::string& enclave) const {
    return fmt::format("security: {{ keystore: {}, enclave: {} }}\n", keystore.path(), enclave);
}

Words SecuredWorld::options_of(const Node& node, const std::string& topic, Words more) const {
    more.insert(more.begin(),
                {"--topic", topic, "--durability", "transient_local", "--timeout", "60"});
    if (!node.enclave.empty())
        more.insert(more.end(), {"--enclave", keystore.folder(node.enclave)});
    return more;
}

ProcessPtr SecuredWorld::writer(const Node& node, const std::string& topic, Words more) const {
    more.insert(more.end(), {"--durability-service", "keep_all", "--cleanup-delay", "infinite"});
    return publisher(node.vendor, options_of(node, topic, std::move(more)));
}

ProcessPtr SecuredWorld::reader(const Node& node, const std::string& topic, Words more) const {
    return subscriber(node.vendor, options_of(node, topic, std::move(more)));
}

void SecuredWorld::record(const std::vector<Node>& nodes,
                          std::uint32_t count,
                          const Words& more) const {
    Words options = more;
    options.insert(options.end(), {"--count", std::to_string(count)});
    std::vector<ProcessPtr> writers;
    writers.reserve(nodes.size());
    for (const Node& node : nodes)
        writers.push_back(writer(node, node.topic(), options));
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        const std::string complaint = not_acknowledged(*writers[i]);
        INFO("the writer " << nodes[i].text() << "\n" << daemon().output());
        REQUIRE(complaint == "");
        meet(*writers[i], Fate::ended);
        REQUIRE(kept_samples(*this, nodes[i].topic()) == count);
    }
}

std::string SecuredWorld::late_flaws(const std::vector<Node>& readers,
                                     const std::vector<Node>& writers,
                                     std::uint32_t count) const {
    std::vector<ProcessPtr> running;
    running.reserve(readers.size());
    for (std::size_t i = 0; i < readers.size(); ++i) {
        running.push_back(reader(
            readers[i], writers.at(i).topic(), {"--expect", std::to_string(count), "--quiet"}));
    }
    std::string wrong;
    for (std::size_t i = 0; i < readers.size(); ++i) {
        if (const std::string flaw = flaws(*running[i], count); !flaw.empty()) {
            wrong += fmt::format("{} from {}: {}\n{}",
                                 readers[i].text(),
                                 writers[i].text(),
                                 flaw,
                                 running[i]->output());
        }
    }
    return wrong.empty() ? wrong : wrong + daemon().output();
}

std::string SecuredWorld::event(std::string_view kind, std::string_view text) const {
    std::string found;
    const auto is_logged = [&] {
        for (const std::string& line : daemon().lines()) {
            if (line.find(fmt::format("event={}", kind)) == std::string::npos) continue;
            found = line;
            if (line.find(text) != std::string::npos) return true;
        }
        return false;
    };
    if (!test::wait_until(is_logged, patience))
        FAIL("no event " << kind << " with '" << text << "':\n" << daemon().output());
    return found;
}

std::string date_in(std::chrono::seconds delay) {
    return fmt::format("{:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(std::time(nullptr) + delay.count()));
}

std::string nft(const std::string& commands) {
    test::Process process({"/usr/sbin/nft", {commands}, {}});
    const auto ended = process.wait(patience);
    INFO(process.output());
    REQUIRE(ended.value_or(test::Ended{.status = 1}).status == 0);
    return process.output();
}

std::uint64_t counted_bytes(const std::string& counter) {
    const std::string listing = nft("list counter ip faults " + counter);
    std::smatch found;
    REQUIRE(std::regex_search(listing, found, std::regex("bytes ([0-9]+)")));
    return std::stoull(found[1]);
}

Capture::Capture(const World& world)
    : file_(world.directory() / "capture.pcapng"),
      dumpcap_({"dumpcap", {"-q", "-i", "lo", "-B", "16", "-w", file_.string()}, {}}) {
    std::ignore = bytes();
}

std::string Capture::bytes() const {
    const std::string marker = fmt::format("capture marker {}", ++markers_);
    const UniqueFd sender(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_in discard{};
    discard.sin_family = AF_INET;
    discard.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    discard.sin_port = htons(9);
    std::string content;
    const auto has_marker = [&] {
        ::sendto(sender.get(),
                 marker.data(),
                 marker.size(),
                 0,
                 reinterpret_cast<const sockaddr*>(&discard),
                 sizeof discard);
        content = test::content_of(file_);
        return content.find(marker) != std::string::npos;
    };
    if (!test::wait_until(has_marker, patience)) FAIL("nothing is captured: " << dumpcap_.output());
    return content;
}

}  // namespace durability::interop
