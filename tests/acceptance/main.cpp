// An acceptance run: shows of an installed daemon that its limits hold. Uses what everybody can
// use: the wire, the command line, files.
#include "acceptance/ports.hpp"
#include "acceptance/report.hpp"

#include "support/machine.hpp"
#include "support/netns.hpp"

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include <charconv>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <optional>

namespace {

using namespace durability;
using namespace durability::acceptance;
namespace po = boost::program_options;

constexpr int usage = 64;
constexpr int unavailable = 69;

struct Settings {
    Programs programs;
    std::uint64_t cycles{};
    std::uint64_t rounds{};
    std::uint32_t topics{};
    std::uint32_t served_groups{};
    std::string port_base;
    std::string report;
    std::vector<std::string> only;
    bool here{false};
};

po::options_description options(Settings& settings) {
    po::options_description all("Usage: tools/acceptance [options]\n\nOptions");
    // clang-format off
    all.add_options()
        ("help,h", "this text")
        ("daemon", po::value(&settings.programs.daemon)->default_value("durabilityd"),
         "the daemon's program")
        ("ctl", po::value(&settings.programs.ctl)->default_value("durabilityctl"),
         "its command line tool")
        ("cycles", po::value(&settings.cycles)->default_value(1'000), "of each limit; 0: none")
        ("rounds", po::value(&settings.rounds)->default_value(15),
         "with a genuine writer and reader; 0: none")
        ("topics", po::value(&settings.topics)->default_value(10'000),
         "that are announced beside them")
        ("served-groups", po::value(&settings.served_groups)->default_value(0),
         "limits.served_groups beside those topics; 0: the daemon's default")
        ("limit", po::value(&settings.only),
         "only this one, such as limits.matches; may be repeated")
        ("port-base", po::value(&settings.port_base)->default_value("auto"),
         "of the network; auto takes the first one whose ports are all free")
        ("this-network", po::bool_switch(&settings.here),
         "run on loopback of this machine's network, not in a network of its own")
        ("report", po::value(&settings.report)->default_value("acceptance"),
         "the report goes to NAME.txt and NAME.json");
    // clang-format on
    return all;
}

int complain(const std::string& text, int status) {
    std::cerr << "acceptance: " << text << '\n';
    return status;
}

std::optional<std::uint16_t> read_port(const std::string& text) {
    unsigned port = 0;
    const auto* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, port);
    constexpr unsigned highest = 65'000;
    if (read.ec != std::errc{} || read.ptr != end || port == 0 || port > highest)
        return std::nullopt;
    return static_cast<std::uint16_t>(port);
}

bool is_wanted(const Settings& settings, std::string_view limit) {
    return settings.only.empty() || std::ranges::find(settings.only, limit) != settings.only.end();
}

void say(const std::string& text) {
    std::cerr << text << std::endl;
}

void save(const Settings& settings, const Report& report) {
    std::ofstream(settings.report + ".txt") << to_text(report);
    std::ofstream(settings.report + ".json") << to_json(report);
}

// The report is saved after each scenario: a run that is ended early leaves what it found.
Report run(const Settings& settings, std::uint16_t port_base, std::string command) {
    Report report = new_report();
    report.command = std::move(command);
    report.port_base = port_base;
    report.daemon_version = test::version_of(settings.programs.daemon);
    report.ctl_version = test::version_of(settings.programs.ctl);
    for (const Scenario& scenario : scenarios()) {
        if (settings.cycles == 0 || !is_wanted(settings, scenario.limit)) continue;
        say(fmt::format("{}: {} cycles ...", scenario.limit, settings.cycles));
        report.cycles.push_back(
            run_cycles(scenario, settings.programs, port_base, settings.cycles));
        save(settings, report);
    }
    if (settings.rounds == 0 || !settings.only.empty()) return report;
    say("a genuine writer and reader beside others ...");
    report.pairs.push_back(beside_announced_topics(
        settings.programs, port_base, settings.rounds, settings.topics, settings.served_groups));
    report.pairs.push_back(beside_forger(settings.programs, port_base, settings.rounds));
    return report;
}

}  // namespace

int main(int argc, char** argv) {
    Settings settings;
    const po::options_description all = options(settings);
    try {
        po::variables_map map;
        po::store(
            po::command_line_parser(argc, argv)
                .options(all)
                .positional({})
                .style(po::command_line_style::unix_style & ~po::command_line_style::allow_guessing)
                .run(),
            map);
        if (map.count("help") > 0) {
            std::cout << all;
            return 0;
        }
        po::notify(map);
    } catch (const po::error& error) {
        return complain(error.what(), usage);
    }
    for (const std::string& limit : settings.only) {
        if (std::ranges::find(scenarios(), limit, &Scenario::limit) == scenarios().end())
            return complain(fmt::format("no scenario fills {}", limit), usage);
    }
    std::optional<std::uint16_t> wanted;
    if (settings.port_base != "auto") {
        wanted = read_port(settings.port_base);
        if (!wanted) return complain("--port-base is auto or a number from 1 to 65000", usage);
    }
    if (!settings.here) test::enter_private_network();
    const auto port_base = choose_port_base(wanted);
    if (!port_base) return complain(port_base.error().text(), unavailable);
    try {
        std::string command = "tools/acceptance";
        for (int i = 1; i < argc; ++i)
            command += fmt::format(" {}", argv[i]);
        const Report report = run(settings, *port_base, command);
        save(settings, report);
        std::cout << to_text(report) << "\nThis report is in " << settings.report << ".txt and "
                  << settings.report << ".json.\n";
        return report.has_faults() ? 1 : 0;
    } catch (const std::exception& error) {
        return complain(error.what(), 1);
    }
}
