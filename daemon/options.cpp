#include "daemon/options.hpp"

#include "config/installed_sources.hpp"
#include "durability/version.hpp"

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace durability::daemon {
namespace {

namespace po = boost::program_options;
using Texts = std::vector<std::string>;

po::options_description described() {
    po::options_description options("Options", 80, 50);
    // clang-format off
    options.add_options()
        ("config,c", po::value<std::string>()->value_name("FILE"),
         "configuration file (default: the installed durabilityd.yaml, if it exists)")
        ("rules-dir", po::value<Texts>()->value_name("DIR")->composing(),
         "folder of rule files in place of conf.d, repeatable; durabilityctl keep writes to the first")
        ("state-dir", po::value<std::string>()->value_name("DIR"),
         "folder for topics on disk (overrides store.directory)")
        ("runtime-dir", po::value<std::string>()->value_name("DIR"),
         "folder for topics in memory and for the control socket (overrides store.runtime_directory)")
        ("domain,d", po::value<Texts>()->value_name("N")->composing(),
         "DDS domain, repeatable (overrides domains)")
        ("interface,i", po::value<Texts>()->value_name("NAME")->composing(),
         "interface by name or address, repeatable (overrides network.interfaces)")
        ("peer", po::value<Texts>()->value_name("HOST[:PORT]")->composing(),
         "host to discover by unicast, repeatable (adds to network.peers)")
        ("ros-env", po::bool_switch(),
         "take domain, discovery and keystore from the ROS 2 environment variables")
        ("offline", po::bool_switch(),
         "open the store and the control socket only, with no network")
        ("check-config", po::bool_switch(),
         "check the configuration, print each value with its origin, and exit")
        ("quiet", po::bool_switch(),
         "with --check-config: print problems only")
        ("log-level", po::value<std::string>()->value_name("LEVEL"),
         "error, warning, info, debug or trace (overrides log.level)")
        ("help,h", po::bool_switch(), "print this help")
        ("version,V", po::bool_switch(), "print the version");
    // clang-format on
    return options;
}

// Relative to where the user stands; the configuration itself knows absolute paths only.
std::string absolute(const std::string& path) {
    if (path.empty()) return path;
    std::error_code error;
    const auto full = std::filesystem::absolute(path, error).lexically_normal();
    if (error) return path;
    // "var/" and "var" are one directory and must be seen to be one.
    return full.has_filename() || !full.has_relative_path() ? full.string()
                                                            : full.parent_path().string();
}

void add_path(const po::variables_map& map, const char* name, const char* path, Options& options) {
    if (map.count(name) == 0) return;
    options.settings.push_back(
        {path, {absolute(map[name].as<std::string>())}, false, fmt::format("--{}", name)});
}

void add_list(const po::variables_map& map,
              const char* name,
              const char* path,
              bool append,
              Options& options) {
    if (map.count(name) == 0) return;
    options.settings.push_back({path, map[name].as<Texts>(), append, fmt::format("--{}", name)});
}

Options collect(const po::variables_map& map) {
    Options options;
    if (map.count("config") > 0) options.config_file = map["config"].as<std::string>();
    options.check_config = map["check-config"].as<bool>();
    options.ros_env = map["ros-env"].as<bool>();
    options.offline = map["offline"].as<bool>();
    options.quiet = map["quiet"].as<bool>();
    options.help = map["help"].as<bool>();
    options.version = map["version"].as<bool>();
    if (map.count("rules-dir") > 0) {
        for (const std::string& folder : map["rules-dir"].as<Texts>())
            options.rule_folders.push_back(absolute(folder));
    }
    add_path(map, "state-dir", "store.directory", options);
    add_path(map, "runtime-dir", "store.runtime_directory", options);
    add_list(map, "domain", "domains", false, options);
    add_list(map, "interface", "network.interfaces", false, options);
    add_list(map, "peer", "network.peers", true, options);
    if (map.count("log-level") > 0) {
        options.settings.push_back(
            {"log.level", {map["log-level"].as<std::string>()}, false, "--log-level"});
    }
    return options;
}

}  // namespace

tl::expected<Options, std::string> parse_options(int argc, const char* const* argv) {
    try {
        using po::command_line_style::allow_guessing;
        using po::command_line_style::unix_style;
        const po::options_description options = described();
        // Without positional options declared, the library accepts stray words in silence.
        const po::positional_options_description none;
        po::variables_map map;
        po::store(po::command_line_parser(argc, argv)
                      .options(options)
                      .positional(none)
                      .style(unix_style & ~allow_guessing)
                      .run(),
                  map);
        po::notify(map);
        Options parsed = collect(map);
        if (map.count("config") > 0 && parsed.config_file.empty())
            return tl::unexpected(std::string("--config names no file"));
        if (std::ranges::count(parsed.rule_folders, "") > 0)
            return tl::unexpected(std::string("--rules-dir names no folder"));
        if (parsed.quiet && !parsed.check_config)
            return tl::unexpected(std::string("--quiet goes with --check-config only"));
        return parsed;
    } catch (const po::too_many_positional_options_error&) {
        return tl::unexpected(std::string("the command line has a word that belongs to no option"));
    } catch (const po::error& error) {
        return tl::unexpected(std::string(error.what()));
    }
}

config::Sources sources_of(const Options& options) {
    config::Sources sources =
        config::installed_sources(options.config_file, config::Caller::daemon);
    sources.settings = options.settings;
    sources.nodes = options.nodes;
    if (const Texts& folders = options.rule_folders; !folders.empty()) {
        sources.conf_d = folders.front();
        sources.more_rules.assign(folders.begin() + 1, folders.end());
    }
    return sources;
}

std::string help_text() {
    std::ostringstream text;
    text << "Usage: durabilityd [options]\n\n"
            "Records DDS and ROS 2 topics, and replays them to late readers: after the writer\n"
            "has ended, and after a restart of this daemon or of the machine. Runs in the\n"
            "foreground.\n\n"
         << described() << "\nManual: durabilityd(8), durabilityd.yaml(5).\n";
    return text.str();
}

std::string version_text() {
    return fmt::format("durabilityd {}\nstore format {}\nreal-time thread settings: {}\n",
                       version(),
                       store_format_version,
                       has_realtime() ? "built in (DURABILITYD_RT)" : "not built in");
}

}  // namespace durability::daemon
