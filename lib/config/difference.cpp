#include "config/difference.hpp"

#include "config/schema.hpp"
#include "model/access_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <variant>

namespace durability::config {
namespace {

using Selector = std::tuple<std::string, std::string, std::string>;

Selector selector(const TopicRule& rule) {
    return {rule.topic, rule.type, rule.partition};
}

TopicRule without_origin(TopicRule rule) {
    rule.origin.clear();
    return rule;
}

std::vector<Selector> selectors_in(const std::vector<TopicRule>& rules,
                                   const std::map<Selector, const TopicRule*>& others) {
    std::vector<Selector> result;
    for (const TopicRule& rule : rules) {
        if (others.contains(selector(rule))) result.push_back(selector(rule));
    }
    return result;
}

void compare_rules(const std::vector<TopicRule>& running,
                   const std::vector<TopicRule>& wanted,
                   Difference& difference) {
    std::map<Selector, const TopicRule*> before;
    for (const TopicRule& rule : running)
        before.emplace(selector(rule), &rule);
    std::map<Selector, const TopicRule*> now;
    for (const TopicRule& rule : wanted) {
        now.emplace(selector(rule), &rule);
        const auto known = before.find(selector(rule));
        if (known == before.end()) {
            ++difference.rules_added;
        } else if (without_origin(*known->second) != without_origin(rule)) {
            ++difference.rules_changed;
        }
    }
    difference.rules_removed = static_cast<std::uint64_t>(
        std::ranges::count_if(before, [&](const auto& one) { return !now.contains(one.first); }));
    difference.rules_reordered = selectors_in(running, now) != selectors_in(wanted, before);
}

// Slots of one row always hold the same kind of place.
struct Copy {
    Slot from;

    void operator()(std::monostate) const {}
    template <class T>
    void operator()(T* to) const {
        if (T* const* place = std::get_if<T*>(&from)) *to = **place;
    }
};

void note(const Option& option, Target running, Target wanted, std::string name, Difference& to) {
    OptionChange change{std::move(name),
                        format_value(option, option.slot(running)),
                        format_value(option, option.slot(wanted))};
    if (change.before == change.now) return;
    auto& changes = option.reload == Reload::live ? to.live : to.restart;
    changes.push_back(std::move(change));
}

// The options outside lists.
std::vector<Option> global_options() {
    std::vector<Option> result(options().begin(), options().end());
    std::erase_if(result, [](const Option& option) { return !list_of(option).empty(); });
    return result;
}

// What counts is what holds for a domain, not in which element of the list it is written.
void compare_access(const Config& running, const Config& wanted, Difference& difference) {
    for (const std::uint32_t domain : running.domains) {
        AccessRule before = access_of(running, domain);
        AccessRule now = access_of(wanted, domain);
        for (const Option& option : options()) {
            if (list_of(option) != "access") continue;
            note(option,
                 Target{.access = &before},
                 Target{.access = &now},
                 fmt::format("{} of domain {}", option.path, domain),
                 difference);
        }
    }
}

std::vector<AccessRule> access_in_force(const Config& running, const Config& wanted) {
    std::vector<AccessRule> result;
    for (const std::uint32_t domain : running.domains) {
        AccessRule before = access_of(running, domain);
        AccessRule& now = result.emplace_back(access_of(wanted, domain));
        for (const Option& option : options()) {
            if (list_of(option) != "access" || option.reload == Reload::live) continue;
            std::visit(Copy{option.slot(Target{.access = &before})},
                       option.slot(Target{.access = &now}));
        }
    }
    return result;
}

}  // namespace

Difference compare(const Config& running, const Config& wanted) {
    Difference difference;
    Config before = running;
    Config now = wanted;
    for (const Option& option : global_options()) {
        note(option, Target{&before}, Target{&now}, std::string(option.path), difference);
    }
    compare_access(before, now, difference);
    compare_rules(running.topics, wanted.topics, difference);
    return difference;
}

Config in_force(const Config& running, const Config& wanted) {
    Config result = wanted;
    Config before = running;
    for (const Option& option : global_options()) {
        if (option.reload == Reload::live) continue;
        std::visit(Copy{option.slot(Target{&before, nullptr})},
                   option.slot(Target{&result, nullptr}));
    }
    result.access = access_in_force(before, result);
    return result;
}

}  // namespace durability::config
