#include "world.hpp"

#include "numbers.hpp"

#include "control/client.hpp"
#include "support/cover_all.hpp"
#include "support/places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <stdexcept>
#include <system_error>

#include <stdlib.h>  // NOLINT(modernize-deprecated-headers): mkdtemp

namespace durability::bench {
namespace {

using test::Launch;
using test::Process;
namespace fs = std::filesystem;

// One domain a world, so that participants whose leases still run disturb nobody. Below 90 the
// ports of a domain stay clear of those the system hands out.
std::uint32_t next_domain() {
    static std::uint32_t next = 0;
    return next++ % 90;
}

// The reader's own deadline; it explains a failure better than ours.
constexpr auto reader_timeout = std::chrono::duration_cast<std::chrono::seconds>(patience) - 30s;

Reading slower(const Reading& one, const Reading& other) {
    return {std::max(one.first_ms, other.first_ms),
            std::max(one.last_ms, other.last_ms),
            std::max(one.joined_ms, other.joined_ms),
            one.rate == 0 ? other.rate : std::min(one.rate, other.rate)};
}

}  // namespace

std::string_view name(Vendor vendor) {
    switch (vendor) {
        case Vendor::cyclone:
            return "Cyclone";
        case Vendor::fastdds:
            return "Fast DDS";
    }
    return "?";
}

World::World(const std::string& parent, const Service& service)
    : domain_(service.has_packaged_rules ? 0 : next_domain()) {
    std::string pattern = (fs::path(parent) / "durability-bench-XXXXXX").string();
    if (::mkdtemp(pattern.data()) == nullptr)
        throw std::system_error(errno, std::generic_category(), "mkdtemp " + pattern);
    directory_ = pattern;
    fs::create_directory(state_directory());
    fs::create_directory(directory_ / "run");
    std::ofstream config(directory_ / "durabilityd.yaml");
    if (service.has_packaged_rules) {
        config << std::ifstream(test::source_path("config/conf.d/zz-ros2.yaml")).rdbuf() << "  - "
               << test::rule_that_covers_all << "\n";
        return;
    }
    config << fmt::format(
        "store: {{ sync: {} }}\n"
        "topics:\n"
        "  - topic: \"*\"\n"
        "    serve: transient_local\n"
        "    storage: {}\n"
        "    after: {}\n"
        "    flush: {}\n"
        "    contract: {{ {}, cleanup_delay: infinite }}\n",
        service.sync,
        service.storage,
        service.after,
        service.flush,
        service.history);
    if (!service.secured) return;
    test::Keystore& keystore = keystore_.emplace();
    keystore.add("/durabilityd");
    keystore.add("/talker");
    config << fmt::format("security: {{ keystore: {} }}\n", keystore.path());
    add_peer_options({"--enclave", keystore.folder("/talker")});
}

World::~World() {
    daemon_.reset();
    std::error_code ignored;  // what is left is in a directory for temporary files
    fs::remove_all(directory_, ignored);
}

void World::move_to(Words entry, std::string interface, std::string address) {
    entry_ = std::move(entry);
    interface_ = std::move(interface);
    peer_options_ = {"--address", std::move(address)};
}

void World::join(const World& first) {
    domain_ = first.domain_;
    for (const auto& [folder, member] :
         {std::pair(first.directory_, "a"), std::pair(directory_, "b")}) {
        std::ofstream(folder / "durabilityd.yaml", std::ios::app)
            << fmt::format("redundancy: {{ name: {}, members: [a, b] }}\n", member);
    }
}

double World::start_daemon() {
    const auto started = Clock::now();
    daemon_ = start(test::program_path("durabilityd"),
                    {"--config",
                     (directory_ / "durabilityd.yaml").string(),
                     "--state-dir",
                     state_directory().string(),
                     "--runtime-dir",
                     (directory_ / "run").string(),
                     "--domain",
                     std::to_string(domain_),
                     "--interface",
                     interface_});
    need_line(*daemon_, "event=Ready");
    return std::chrono::duration<double>(Clock::now() - started).count();
}

void World::stop_daemon() {
    daemon_->kill(SIGTERM);
    need_end(*daemon_);
}

void World::kill_daemon() {
    daemon_->kill(SIGKILL);
    if (!daemon_->wait(patience)) throw std::runtime_error("the daemon survives SIGKILL");
}

Retained World::retained() const {
    const auto reply =
        control::ask<ServiceStatus>((directory_ / "run" / "control.sock").string(),
                                    control::Request{control::Command::topics, false});
    if (!reply) throw std::runtime_error(reply.error().text());
    Retained all;
    for (const auto& domain : reply->data.domains) {
        for (const auto& topic : domain.topics) {
            all.samples += topic.retained_samples;
            all.bytes += topic.retained_bytes;
            all.disk_written += topic.disk_written;
        }
    }
    return all;
}

void World::need_retained(std::uint64_t samples) const {
    const auto kept = retained().samples;
    if (kept != samples)
        throw std::runtime_error(fmt::format("{} of {} acknowledged samples kept", kept, samples));
}

std::uint64_t World::stored_bytes() const {
    std::uint64_t bytes = 0;
    for (const auto& entry : fs::recursive_directory_iterator(state_directory())) {
        if (entry.is_regular_file()) bytes += entry.file_size();
    }
    return bytes;
}

std::unique_ptr<Process> World::start(const std::string& program, Words arguments) const {
    arguments.insert(arguments.begin(), program);
    arguments.insert(arguments.begin(), entry_.begin(), entry_.end());
    return std::make_unique<Process>(
        Launch{arguments.front(), {arguments.begin() + 1, arguments.end()}, {}});
}

std::unique_ptr<Process> World::publisher(Vendor vendor, const Words& options) const {
    Words arguments{"pub", "--domain", std::to_string(domain_), "--topic", "bench", "--bench"};
    arguments.insert(arguments.end(), options.begin(), options.end());
    arguments.insert(arguments.end(), peer_options_.begin(), peer_options_.end());
    return start(vendor == Vendor::cyclone ? test::program_path("peer_cyclone")
                                           : test::program_path("peer_fastdds"),
                 arguments);
}

std::unique_ptr<Process> World::subscriber(Vendor vendor, const Words& options) const {
    Words arguments{"sub",
                    "--domain",
                    std::to_string(domain_),
                    "--topic",
                    "bench",
                    "--bench",
                    "--timeout",
                    std::to_string(reader_timeout.count())};
    arguments.insert(arguments.end(), options.begin(), options.end());
    arguments.insert(arguments.end(), peer_options_.begin(), peer_options_.end());
    return start(vendor == Vendor::cyclone ? test::program_path("peer_cyclone")
                                           : test::program_path("peer_fastdds"),
                 arguments);
}

Words World::latched(std::uint32_t count, std::uint32_t size) {
    return {"--durability",
            "transient_local",
            "--durability-service",
            "keep_all",
            "--cleanup-delay",
            "infinite",
            "--count",
            std::to_string(count),
            "--size",
            std::to_string(size),
            "--timeout",
            std::to_string(reader_timeout.count())};
}

void World::leave_history(Vendor vendor, std::uint32_t count, std::uint32_t size) {
    const auto writer = publisher(vendor, latched(count, size));
    need_line(*writer, "ACKED ");
    writer->write_line("exit");
    need_end(*writer);
    need_retained(count);
}

std::unique_ptr<Process> World::living_writer(Vendor vendor,
                                              std::uint32_t count,
                                              std::uint32_t size) const {
    Words options = latched(count, size);
    options.insert(options.end(), {"--wait-matched", "0"});
    auto writer = publisher(vendor, options);
    need_line(*writer, "BENCH ");
    return writer;
}

std::unique_ptr<Process> World::database_writer(std::uint32_t count, std::uint32_t size) const {
    auto writer = publisher(Vendor::fastdds,
                            {"--durability",
                             "transient",
                             "--persistence-file",
                             database().string(),
                             "--wait-matched",
                             "0",
                             "--count",
                             std::to_string(count),
                             "--size",
                             std::to_string(size)});
    need_line(*writer, "BENCH ");
    return writer;
}

World::Processes World::late_readers(Vendor vendor,
                                     std::uint32_t expected,
                                     std::uint32_t readers,
                                     std::chrono::seconds timeout) const {
    Processes all;
    for (std::uint32_t i = 0; i < readers; ++i) {
        all.push_back(subscriber(vendor,
                                 {"--durability",
                                  "transient_local",
                                  "--expect",
                                  std::to_string(expected),
                                  "--timeout",
                                  std::to_string(timeout.count())}));
    }
    return all;
}

Reading World::join_late(Vendor vendor, std::uint32_t expected, std::uint32_t readers) const {
    Reading slowest;
    for (const auto& reader : late_readers(vendor, expected, readers, reader_timeout)) {
        need_end(*reader);
        slowest = slower(slowest, reading(*reader, expected));
    }
    return slowest;
}

std::optional<Reading> World::join_living(Vendor vendor,
                                          std::uint32_t expected,
                                          std::uint32_t readers,
                                          std::chrono::seconds timeout) const {
    Reading slowest;
    for (const auto& reader : late_readers(vendor, expected, readers, timeout)) {
        const auto ended = reader->wait(timeout + 10s);
        if (!ended || ended->status != 0) return std::nullopt;
        slowest = slower(slowest, reading(*reader, expected));
    }
    return slowest;
}

std::string need_line(Process& process, std::string_view text) {
    if (auto line = process.wait_line(text, patience)) return *line;
    const auto ended = process.wait(1s);
    throw std::runtime_error(fmt::format(
        "no '{}' from a process that {}:\n{}",
        text,
        ended ? fmt::format("ended with status {}, signal {}", ended->status, ended->signal)
              : "runs",
        process.output()));
}

void need_end(Process& process) {
    const auto ended = process.wait(patience);
    if (!ended) throw std::runtime_error("does not end:\n" + process.output());
    if (ended->status == 0) return;
    throw std::runtime_error(fmt::format(
        "ended with status {}, signal {}:\n{}", ended->status, ended->signal, process.output()));
}

double need_resident_kib(const Process& process) {
    const auto kib = process.resident_kib();
    if (!kib) throw std::runtime_error("a process ended before its memory was measured");
    return static_cast<double>(*kib);
}

Reading reading(const Process& reader, std::uint32_t expected) {
    Reading result;
    std::string summary;
    for (const auto& line : reader.lines()) {
        if (line.starts_with("SUMMARY ")) summary = line;
        if (line.starts_with("BENCH ")) result.rate = field(line, "rate");
    }
    if (summary.empty()) throw std::runtime_error("no summary in:\n" + reader.output());
    const bool whole = field(summary, "valid") == expected && field(summary, "duplicates") == 0 &&
                       field(summary, "out_of_order") == 0;
    if (!whole) throw std::runtime_error(fmt::format("not {} samples once: {}", expected, summary));
    result.first_ms = field(summary, "first_ms");
    result.last_ms = field(summary, "last_ms");
    result.joined_ms = result.last_ms + field(summary, "match_ms");
    return result;
}

}  // namespace durability::bench
