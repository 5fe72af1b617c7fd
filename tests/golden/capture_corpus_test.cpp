// Decodes the RTPS datagrams of every pcap and pcapng file below the folder
// DURABILITYD_CAPTURE_CORPUS. The captures must be of valid traffic without DDS Security.
#include "golden/datagrams.hpp"

#include "support/process.hpp"
#include "support/wait_until.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <filesystem>
#include <iostream>

namespace durability::test::capture_corpus_test {
namespace {

namespace fs = std::filesystem;

// The UDP payloads that begin with "RTPS".
std::vector<Buffer> datagrams_in(const fs::path& capture) {
    Process tshark({"tshark",
                    {"-n",
                     "-r",
                     capture.string(),
                     "-Y",
                     "udp && !icmp && !icmpv6",
                     "-T",
                     "fields",
                     "-e",
                     "udp.payload"},
                    {}});
    const auto ended = tshark.wait(patience);
    INFO(tshark.output());
    REQUIRE(ended.value_or(Ended{}).status == 0);
    std::vector<Buffer> datagrams;
    for (const std::string& line : tshark.lines()) {
        if (line.starts_with("52545053")) datagrams.push_back(from_hex(line));
    }
    return datagrams;
}

TEST_CASE("every RTPS datagram of every capture decodes completely") {
    const char* const folder = std::getenv("DURABILITYD_CAPTURE_CORPUS");
    REQUIRE(folder != nullptr);
    std::size_t captures = 0;
    for (const auto& entry : fs::recursive_directory_iterator(folder)) {
        const fs::path& capture = entry.path();
        if (capture.extension() != ".pcap" && capture.extension() != ".pcapng") continue;
        CAPTURE(capture);
        ++captures;
        golden::Traffic traffic;
        const std::vector<Buffer> datagrams = datagrams_in(capture);
        for (const Buffer& datagram : datagrams) {
            CAPTURE(to_hex(datagram));
            traffic.decode(datagram);
        }
        CHECK(traffic.submessages > 0);
        std::cout << capture.filename().string() << ": " << datagrams.size() << " datagrams, "
                  << traffic.submessages << " submessages, " << traffic.participants.size()
                  << " participant and " << traffic.writers.size() + traffic.readers.size()
                  << " endpoint announcements\n";
    }
    CHECK(captures > 0);
}

}  // namespace
}  // namespace durability::test::capture_corpus_test
