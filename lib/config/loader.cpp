#include "config/loader.hpp"

#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "base/unique_fd.hpp"
#include "config/derived_limits.hpp"
#include "config/document.hpp"
#include "config/encoding.hpp"
#include "config/interpret.hpp"
#include "config/rule_lookup.hpp"
#include "config/setup_plan.hpp"
#include "config/yaml_tree.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

namespace durability::config {
namespace {

// Far above any configuration written by people; what is larger is a mistake or an attack.
constexpr std::size_t largest_file = 1U << 20U;
constexpr std::size_t most_rule_files = 1'000;

Problem file_problem(std::string file, std::string message, std::string hint = {}) {
    Problem problem;
    problem.file = std::move(file);
    problem.message = std::move(message);
    problem.hint = std::move(hint);
    return problem;
}

// Position of a byte in a text, both from 1.
std::pair<unsigned, unsigned> position(std::string_view text, std::size_t offset) {
    const auto before = text.substr(0, offset);
    const auto line = static_cast<unsigned>(std::count(before.begin(), before.end(), '\n')) + 1;
    const auto start = before.rfind('\n');
    const auto column = offset - (start == std::string_view::npos ? 0 : start + 1) + 1;
    return {line, static_cast<unsigned>(column)};
}

// What another program writes, until it has ended; it may take so long between two pieces.
tl::expected<std::string, Problem> read_pipe(const std::string& path) {
    constexpr int patience_ms = 5'000;
    const UniqueFd pipe(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    std::string text;
    char buffer[16'384];
    while (text.size() <= largest_file) {
        pollfd readable{pipe.get(), POLLIN, 0};
        const int ready = ::poll(&readable, 1, patience_ms);
        if (ready < 0 && errno == EINTR) continue;
        if (ready == 0)
            return tl::unexpected(file_problem(path, "is a pipe, and nothing comes from it"));
        const ssize_t count = ::read(pipe.get(), buffer, sizeof buffer);
        if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (count < 0) {
            return tl::unexpected(
                file_problem(path, fmt::format("cannot be read: {}", std::strerror(errno))));
        }
        if (count == 0) break;
        text.append(buffer, static_cast<std::size_t>(count));
    }
    return text;
}

tl::expected<std::string, Problem> read_any(const std::string& path, bool may_be_pipe) {
    // A link to /dev/null masks a rule file.
    if (std::error_code ignored; std::filesystem::canonical(path, ignored) == "/dev/null")
        return {};
    auto text = read_regular(path, largest_file + 1);
    if (text) return *std::move(text);
    const Error& error = text.error();
    struct stat info {};
    if (error.code != Errc::invalid_argument || ::stat(path.c_str(), &info) != 0) {
        return tl::unexpected(file_problem(
            path, fmt::format("cannot be opened: {}", std::strerror(error.sys_errno))));
    }
    if (may_be_pipe && S_ISFIFO(info.st_mode)) return read_pipe(path);
    return tl::unexpected(file_problem(
        path,
        fmt::format("is {}, not a file", name_of_kind(info.st_mode)),
        S_ISFIFO(info.st_mode) ? "only the main file may be a pipe, and not at a reload" : ""));
}

// The whole file, or a problem that says why not.
tl::expected<std::string, Problem> read_file(const std::string& path, bool may_be_pipe) {
    auto text = read_any(path, may_be_pipe);
    if (text && text->size() > largest_file)
        return tl::unexpected(file_problem(path, "is larger than 1 MiB", "is it the right file?"));
    return text;
}

void load_document(std::string file,
                   std::string text,
                   Contents contents,
                   Loaded& loaded,
                   std::vector<Problem>& problems) {
    const Document document = read_document(std::move(file), std::move(text), problems);
    interpret(document, contents, loaded, problems);
    loaded.files.push_back(document.file);
}

void load_file(const std::string& path,
               Contents contents,
               Loaded& loaded,
               std::vector<Problem>& problems,
               bool may_be_pipe = false) {
    auto text = read_file(path, may_be_pipe);
    if (!text) {
        add_problem(problems, std::move(text).error());
        return;
    }
    load_document(path, *std::move(text), contents, loaded, problems);
}

// Documentation, and what editors, package managers and operators set aside on purpose.
bool is_not_meant_as_rules(const std::string& name) {
    for (const char* const end : {"~",
                                  "#",
                                  ".bak",
                                  ".old",
                                  ".orig",
                                  ".save",
                                  ".swp",
                                  ".tmp",
                                  ".new",
                                  ".disabled",
                                  ".off",
                                  ".example",
                                  ".md"}) {
        if (name.ends_with(end)) return true;
    }
    return name.starts_with("readme") || name.find(".dpkg-") != std::string::npos ||
           name.find(".ucf-") != std::string::npos;
}

// durabilityd.yml beside conf.d is easily taken for the main file.
void check_main_file_name(const Sources& sources, std::vector<Problem>& problems) {
    if (!sources.file.empty() && !sources.file.ends_with("durabilityd.yaml")) return;
    const auto other = std::filesystem::path(sources.conf_d).parent_path() / "durabilityd.yml";
    std::error_code ignored;
    if (!std::filesystem::exists(other, ignored) ||
        std::filesystem::equivalent(other, sources.file, ignored))
        return;
    add_problem(problems,
                as_warning(file_problem(
                    other.string(), "is not read", "the main file is durabilityd.yaml")));
}

// Rule files in byte order; hidden files are left alone, as editors keep copies under such names.
std::vector<std::string> rule_files(const std::string& folder, std::vector<Problem>& problems) {
    namespace fs = std::filesystem;
    std::set<std::string> files;
    std::error_code error;
    for (fs::directory_iterator i(folder, error), end; !error && i != end; i.increment(error)) {
        const std::string name = i->path().filename().string();
        if (name.starts_with('.')) continue;
        if (!name.ends_with(".yaml")) {
            // Reading such a file would change what an existing installation serves.
            if (!is_not_meant_as_rules(lower_case(name)))
                add_problem(problems,
                            as_warning(file_problem(i->path().string(),
                                                    "is not read",
                                                    "the name of a rule file ends in .yaml")));
            continue;
        }
        files.insert(i->path().string());
        if (files.size() > most_rule_files) {
            add_problem(problems, file_problem(folder, "holds more than 1000 rule files"));
            return {};
        }
    }
    const bool absent = error == std::errc::no_such_file_or_directory;
    if (error && !absent) {
        add_problem(problems,
                    file_problem(folder, fmt::format("cannot be read: {}", error.message())));
    }
    return {files.begin(), files.end()};
}

// The path of each rule file, by its name.
std::map<std::string, std::string> merged_rule_files(const Sources& sources,
                                                     std::vector<Problem>& problems) {
    std::map<std::string, std::string> files;
    const auto add = [&](const std::string& folder) {
        for (const std::string& file : rule_files(folder, problems))
            files.try_emplace(std::filesystem::path(file).filename(), file);
    };
    add(sources.conf_d);
    std::ranges::for_each(sources.more_rules, add);
    return files;
}

void follow_nodes(const RosDiscovery& nodes,
                  const std::vector<Setting>& given,
                  Loaded& loaded,
                  std::vector<Problem>& problems) {
    const std::string origin(ros_environment_origin);
    const SetupPlan plan = plan_setup(nodes, nodes.keystore, loaded.config);
    for (const PlannedSetting& setting : plan.settings) {
        const std::string& path = setting.wanted.path;
        const auto overrides = [&](const Setting& one) { return one.path == path && !one.append; };
        if (std::ranges::any_of(given, overrides)) continue;
        apply_setting({path, setting.wanted.values, false, "--ros-env"}, loaded, problems);
        loaded.origins[path].file = origin;
    }
    for (const std::string& note : plan.notes)
        add_problem(problems, as_warning(file_problem(origin, note)));
}

tl::expected<Loaded, std::vector<Problem>> finish(Loaded loaded, std::vector<Problem> problems) {
    derive_limits(loaded);
    // Only an exclusion is widened: a rule that keeps something selects what it names.
    for (TopicRule& rule : loaded.config.topics) {
        if (rule.serve == ServeKind::never)
            rule.ros_alias = unwritten_ros_pattern(rule, loaded.config.topics);
    }
    if (!has_too_many_errors(problems)) check_consistency(loaded, problems);
    if (has_error(problems)) return tl::unexpected(std::move(problems));
    loaded.warnings = std::move(problems);
    return loaded;
}

}  // namespace

void Document::index_lines() {
    line_starts.assign(1, 0);
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\n') line_starts.push_back(i + 1);
    }
}

std::size_t Document::line_start(unsigned number) const {
    return number == 0 || number > line_starts.size() ? text.size() : line_starts[number - 1];
}

std::string Document::line(unsigned number) const {
    const std::size_t start = line_start(number);
    constexpr std::size_t longest = 256;
    const std::string_view rest = std::string_view(text).substr(start, longest);
    std::string found(rest.substr(0, rest.find('\n')));
    if (found.ends_with('\r')) found.pop_back();
    return found;
}

Problem Document::problem(const Node& node,
                          std::string path,
                          std::string message,
                          std::string hint) const {
    Problem problem;
    problem.file = file;
    problem.line = node.line;
    problem.column = node.column;
    problem.path = std::move(path);
    problem.message = std::move(message);
    problem.hint = std::move(hint);
    problem.source = line(node.line);
    if (node.kind == Node::Kind::scalar) {
        problem.width =
            static_cast<unsigned>(std::clamp<std::size_t>(node.scalar.text.size(), 1, 200));
    }
    return problem;
}

Document read_document(std::string file, std::string text, std::vector<Problem>& problems) {
    Document document;
    document.file = std::move(file);
    document.text = normalize_encoding(std::move(text));
    document.index_lines();
    if (const auto zero = document.text.find('\0'); zero != std::string::npos) {
        Node node;
        std::tie(node.line, node.column) = position(document.text, zero);
        add_problem(
            problems,
            document.problem(
                node, {}, "the file is not text: it contains a zero byte", "save it as UTF-8"));
        return document;
    }
    parse_yaml(document, problems);
    return document;
}

std::string Origin::text() const {
    if (file.empty()) return "default";
    return line == 0 ? file : fmt::format("{}:{}", file, line);
}

std::string Loaded::origin(std::string_view path) const {
    const auto found = origins.find(path);
    return found == origins.end() ? Origin{}.text() : found->second.text();
}

Problem Loaded::problem(const std::string& path, std::string message, std::string hint) const {
    Problem result = file_problem("built-in default", std::move(message), std::move(hint));
    result.path = path;
    if (const auto found = origins.find(path); found != origins.end()) {
        result.file = found->second.file;
        result.line = found->second.line;
        result.column = found->second.column;
        result.source = found->second.source;
    }
    return result;
}

std::string control_socket(const Config& config) {
    return config.store.runtime_directory + "/control.sock";
}

tl::expected<Loaded, std::vector<Problem>> load(const Sources& sources) {
    Loaded loaded;
    std::vector<Problem> problems;
    if (sources.store) loaded.config.store = *sources.store;
    if (!sources.file.empty()) {
        load_file(sources.file, Contents::everything, loaded, problems, sources.may_be_pipe);
    }
    if (!sources.conf_d.empty()) {
        check_main_file_name(sources, problems);
        for (const auto& [name, file] : merged_rule_files(sources, problems)) {
            if (has_too_many_errors(problems)) break;
            load_file(file, Contents::rules_only, loaded, problems);
        }
    }
    for (const Setting& setting : sources.settings)
        apply_setting(setting, loaded, problems);
    if (sources.nodes) follow_nodes(*sources.nodes, sources.settings, loaded, problems);
    return finish(std::move(loaded), std::move(problems));
}

tl::expected<Loaded, std::vector<Problem>> load_text(std::string file, std::string text) {
    Loaded loaded;
    std::vector<Problem> problems;
    load_document(std::move(file), std::move(text), Contents::everything, loaded, problems);
    return finish(std::move(loaded), std::move(problems));
}

}  // namespace durability::config
