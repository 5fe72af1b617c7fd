#include "config/interpret.hpp"

#include "types/key_plan.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"
#include "model/cover_rule.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

namespace durability::config {
namespace {

bool is_empty(const Node& node) {
    return node.kind == Node::Kind::null || (node.kind == Node::Kind::map && node.keys.empty());
}

// A single value stands for a list of one.
std::span<const Node> items_of(const Node& node) {
    if (node.kind == Node::Kind::list || is_empty(node)) return node.items;
    return {&node, 1};
}

// Whether all of a value is used elsewhere through aliases.
bool is_template(const Node& node) {
    return node.is_aliased || (!node.items.empty() && std::ranges::all_of(node.items, is_template));
}

// No-break space, zero-width space, byte order mark.
bool has_invisible_character(std::string_view text) {
    return std::ranges::any_of(std::array{"\u00a0", "\u200b", "\ufeff"}, [&](const char* one) {
        return text.find(one) != std::string_view::npos;
    });
}

// Every sample's topic is compared with every rule once, and every rule with every other at start.
constexpr std::size_t most_rules = 5'000;

std::string_view kind_name(Node::Kind kind) {
    switch (kind) {
        case Node::Kind::null:
            return "nothing";
        case Node::Kind::scalar:
            return "a single value";
        case Node::Kind::list:
            return "a list";
        case Node::Kind::map:
            return "a group of options";
    }
    return "?";
}

// "store" + "sync" -> "store.sync"
std::string join(std::string_view section, std::string_view name) {
    return section.empty() ? std::string(name) : fmt::format("{}.{}", section, name);
}

// Walks one document. `schema` is the path as the table has it ("topics[].contract"), `shown` as
// the reader of the file counts ("topics[2].contract").
class Interpreter {
  public:
    Interpreter(const Document& document, Loaded& loaded, std::vector<Problem>& problems)
        : document_(document), loaded_(loaded), problems_(problems) {}

    void section(const Node& node,
                 const std::string& schema,
                 const std::string& shown,
                 Target target);
    void root(Contents contents);

  private:
    void entry(const Node& key,
               const Node& value,
               const std::string& schema,
               const std::string& shown,
               Target target);
    bool scalar(const Option& option, const Node& node, const std::string& shown, Slot slot);
    void unknown(const Node& key,
                 const Node& node,
                 const std::string& schema,
                 const std::string& shown);
    void value(const Option& option, const Node& node, const std::string& shown, Target target);
    void list(const Option& option, const Node& node, const std::string& shown, Slot slot);
    void check_layout(const TopicRule& rule, const Node& node, const std::string& shown);
    [[nodiscard]] bool is_list_of_groups(const Node& node,
                                         std::string_view name,
                                         std::string_view element);
    void rules(const Node& node);
    void access(const Node& node);
    void names(const Node& node, const std::string& shown, TopicRule& rule);
    [[nodiscard]] Origin origin(const Node& node) const {
        return Origin{document_.file, node.line, node.column, document_.line(node.line)};
    }
    void report(const Node& node, std::string path, std::string message, std::string hint = {}) {
        add_problem(problems_,
                    document_.problem(node, std::move(path), std::move(message), std::move(hint)));
    }
    void warn(const Node& node, std::string path, std::string message, std::string_view hint) {
        add_problem(problems_,
                    as_warning(document_.problem(
                        node, std::move(path), std::move(message), std::string(hint))));
    }

    const Document& document_;
    Loaded& loaded_;
    std::vector<Problem>& problems_;
};

void Interpreter::root(Contents contents) {
    const Node& node = document_.root;
    const Target target{&loaded_.config, nullptr};
    if (contents == Contents::everything) return section(node, "", "", target);
    if (node.kind != Node::Kind::map) return section(node, "", "", target);
    for (std::size_t i = 0; i < node.keys.size(); ++i) {
        if (node.keys[i].scalar.text == "topics") {
            rules(node.items[i]);
        } else if (const std::string& name = node.keys[i].scalar.text;
                   !is_template(node.items[i]) || is_section(name) ||
                   find_option(name) != nullptr || name == "access") {
            report(node.keys[i],
                   "",
                   fmt::format("'{}' cannot be set here", printable(node.keys[i].scalar.text, 60)),
                   "files in conf.d hold topic rules only, under topics:");
        }
    }
}

void Interpreter::section(const Node& node,
                          const std::string& schema,
                          const std::string& shown,
                          Target target) {
    // A section whose options are all commented out is empty, not wrong.
    if (node.kind == Node::Kind::null) return;
    if (node.kind != Node::Kind::map) {
        report(node,
               shown,
               fmt::format("expected a group of options, found {}", kind_name(node.kind)));
        return;
    }
    for (std::size_t i = 0; i < node.keys.size() && !has_too_many_errors(problems_); ++i) {
        entry(node.keys[i], node.items[i], schema, shown, target);
    }
}

void Interpreter::entry(const Node& key,
                        const Node& value_node,
                        const std::string& schema,
                        const std::string& shown,
                        Target target) {
    const std::string& name = key.scalar.text;
    const std::string path = join(schema, name);
    const std::string shown_path = join(shown, name);
    // A name with a bracket would lead to an option of a rule, outside any rule.
    if (name.find('[') != std::string::npos) return unknown(key, value_node, schema, shown);
    if (path == "topics") return rules(value_node);
    if (path == "access") return access(value_node);
    const Option* option = find_option(path);
    if (option == nullptr && !is_section(path)) {
        if (path != "threads") return unknown(key, value_node, schema, shown);
        if (is_empty(value_node)) return;
        return report(key,
                      shown_path,
                      "feature missing: real-time thread settings need a build with the CMake "
                      "option DURABILITYD_RT");
    }
    if (option == nullptr) return section(value_node, path, shown_path, target);
    value(*option, value_node, shown_path, target);
}

// False when the value is refused.
bool Interpreter::scalar(const Option& option,
                         const Node& node,
                         const std::string& shown,
                         Slot slot) {
    const std::string& text = node.scalar.text;
    std::string_view hint;
    if (has_invisible_character(text)) hint = "remove the no-break or zero-width space";
    if (has_curly_quote(text)) hint = curly_quote_hint;
    if (auto complaint = assign(option, slot, node.scalar)) {
        report(node, shown, complaint->message, hint.empty() ? complaint->hint : std::string(hint));
        return false;
    }
    if (!hint.empty() && !node.scalar.quoted)
        warn(node, shown, fmt::format("'{}' is taken literally", printable(text, 60)), hint);
    return true;
}

void Interpreter::unknown(const Node& key,
                          const Node& node,
                          const std::string& schema,
                          const std::string& shown) {
    const std::string name = key.scalar.text.substr(0, 256);
    std::string hint;
    if (has_curly_quote(name)) {
        hint = curly_quote_hint;
    } else if (has_invisible_character(name)) {
        hint = "the name contains a no-break or zero-width space";
    } else if (const auto near = closest_match(name, names_below(schema))) {
        hint = fmt::format("did you mean '{}'?", *near);
    } else {
        // Right name, wrong place: worth saying when only one place has it.
        std::vector<std::string_view> elsewhere;
        for (const Option& option : options()) {
            if (option.path.ends_with("." + name)) elsewhere.push_back(option.path);
        }
        if (elsewhere.size() == 1) hint = fmt::format("there is {}", elsewhere.front());
    }
    if (schema.empty() && is_template(node)) {
        if (!hint.empty() && !name.starts_with("x-"))
            warn(key, shown, fmt::format("'{}' only defines an anchor", printable(name, 60)), hint);
        return;
    }
    report(key, shown, fmt::format("unknown option '{}'", printable(name, 60)), hint);
}

void Interpreter::value(const Option& option,
                        const Node& node,
                        const std::string& shown,
                        Target target) {
    const Slot slot = option.slot(target);
    const bool is_auto = option.type == Type::key_layout && node.kind == Node::Kind::scalar &&
                         lower_case(node.scalar.text) == "auto";
    if (is_auto) {
        clear(slot);
    } else if (is_list(option.type)) {
        list(option, node, shown, slot);
        if (option.type == Type::key_layout) check_layout(*target.rule, node, shown);
    } else if (node.kind == Node::Kind::null) {
        report(node, shown, "has no value", fmt::format("expected {}", describe_expected(option)));
        return;
    } else if (node.kind != Node::Kind::scalar) {
        report(
            node,
            shown,
            fmt::format("expected {}, found {}", describe_expected(option), kind_name(node.kind)));
        return;
    } else if (!scalar(option, node, shown, slot)) {
        return;
    }
    loaded_.origins.insert_or_assign(shown, origin(node));
}

void Interpreter::list(const Option& option,
                       const Node& node,
                       const std::string& shown,
                       Slot slot) {
    if (node.kind == Node::Kind::map)
        return report(node, shown, fmt::format("expected a list, found {}", kind_name(node.kind)));
    clear(slot);
    const auto items = items_of(node);
    for (std::size_t i = 0; i < items.size() && !has_too_many_errors(problems_); ++i) {
        const Node& item = items[i];
        const std::string path = fmt::format("{}[{}]", shown, i);
        if (item.kind != Node::Kind::scalar) {
            report(item,
                   path,
                   fmt::format(
                       "expected {}, found {}", describe_expected(option), kind_name(item.kind)));
        } else {
            scalar(option, item, path, slot);
        }
    }
}

// What one member is is known only in its place among the others.
void Interpreter::check_layout(const TopicRule& rule, const Node& node, const std::string& shown) {
    if (node.kind != Node::Kind::list && node.kind != Node::Kind::scalar) return;
    if (rule.key.empty()) {
        report(
            node, shown, "names no member of the key", "write auto to let the daemon find the key");
    } else if (const auto plan = types::KeyPlan::from_layout(rule.key); !plan) {
        report(node,
               shown,
               plan.error().detail,
               "members are bool, octet, char, int8 to int64, uint8 to uint64, float32, float64, "
               "string, wstring, arrays such as \"uint8[16]\"; \"skip int32\" is a member that is "
               "not part of the key");
    }
}

// False where there is nothing to read, which may be fine.
bool Interpreter::is_list_of_groups(const Node& node,
                                    std::string_view name,
                                    std::string_view element) {
    if (node.kind == Node::Kind::list || node.kind == Node::Kind::map) return true;
    if (node.kind != Node::Kind::null) {
        report(node,
               std::string(name),
               fmt::format("expected a list of {}s, found {}", element, kind_name(node.kind)),
               fmt::format("each {} begins with '- '", element));
    }
    return false;
}

void Interpreter::access(const Node& node) {
    if (!is_list_of_groups(node, "access", "rule")) return;
    for (const Node& item : items_of(node)) {
        if (has_too_many_errors(problems_)) return;
        const std::string shown = fmt::format("access[{}]", loaded_.config.access.size());
        AccessRule& rule = loaded_.config.access.emplace_back();
        section(item, "access[]", shown, Target{.access = &rule});
        loaded_.origins.insert_or_assign(shown, origin(item));
    }
}

void Interpreter::rules(const Node& node) {
    if (!is_list_of_groups(node, "topics", "rule")) return;
    for (const Node& item : items_of(node)) {
        if (has_too_many_errors(problems_)) return;
        if (loaded_.config.topics.size() >= most_rules) {
            return report(item,
                          "topics",
                          fmt::format("more than {} rules", most_rules),
                          "combine rules with patterns");
        }
        const std::string shown = fmt::format("topics[{}]", loaded_.config.topics.size());
        if (item.kind != Node::Kind::map) {
            report(item, shown, fmt::format("expected a rule, found {}", kind_name(item.kind)));
            continue;
        }
        TopicRule rule;
        rule.origin = origin(item).text();
        section(item, "topics[]", shown, Target{&loaded_.config, &rule});
        names(item, shown, rule);
        loaded_.origins.insert_or_assign(shown, origin(item));
        loaded_.config.topics.push_back(std::move(rule));
    }
}

// What matches is the DDS name, so that /map and rt/map are the same rule.
void Interpreter::names(const Node& node, const std::string& shown, TopicRule& rule) {
    const auto has = [&](std::string_view name) {
        return std::any_of(node.keys.begin(), node.keys.end(), [&](const Node& one) {
            return one.scalar.text == name;
        });
    };
    if (!has("topic"))
        report(node, shown, "the rule has no topic", "topic: \"*\" means every topic");
    loaded_.spellings.push_back(rule.topic + " " + rule.type);
    if (!check_ros_topic(rule.topic)) rule.topic = dds_topic_of_ros(rule.topic);
    if (!check_ros_type(rule.type)) rule.type = dds_type_of_ros(rule.type);
    if (!ros_topic_of_dds(rule.topic)) return;
    // ROS 2 knows no stronger one: whoever names one of its topics means the latched ones.
    if (!has("serve")) rule.serve = ServeKind::transient_local;
    if (!has("hold") && !asks_for_cover(rule)) rule.hold = std::chrono::seconds{10};
    rule.default_scope = ContractScope::node;
}

}  // namespace

void interpret(const Document& document,
               Contents contents,
               Loaded& loaded,
               std::vector<Problem>& problems) {
    Interpreter(document, loaded, problems).root(contents);
}

void apply_setting(const Setting& setting, Loaded& loaded, std::vector<Problem>& problems) {
    const Option* option = find_option(setting.path);
    if (option == nullptr) return;
    const Slot slot = option->slot(Target{&loaded.config, nullptr});
    if (!setting.append) clear(slot);
    for (const std::string& text : setting.values) {
        if (auto complaint = assign(*option, slot, Scalar{text, false})) {
            Problem problem;
            problem.file = command_line;
            problem.path = setting.name;
            problem.message = std::move(complaint->message);
            problem.hint = std::move(complaint->hint);
            add_problem(problems, std::move(problem));
        }
    }
    loaded.origins.insert_or_assign(setting.path, Origin{std::string(command_line), 0, 0, {}});
}

}  // namespace durability::config
