#include "config/rule_order.hpp"

#include "base/glob.hpp"
#include "base/text.hpp"
#include "config/rule_lookup.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace durability::config {
namespace {

struct Pattern {
    explicit Pattern(const std::string& pattern)
        : text(pattern),
          prefix(std::string_view(pattern).substr(0, pattern.find_first_of("*?["))),
          has_only_stars(pattern.find_first_of("?[") == std::string::npos) {}
    [[nodiscard]] bool is_literal() const { return prefix.size() == text.size(); }

    const std::string& text;
    std::string_view prefix;  // up to the first wildcard
    bool has_only_stars;
};

struct PlacedRule {
    const TopicRule& rule;
    std::string_view file;
    std::string_view spelling;
    Pattern topic{rule.topic};
    Pattern type{rule.type};
    Pattern partition{rule.partition};

    [[nodiscard]] std::string_view file_name() const { return file.substr(file.rfind('/') + 1); }
};

// Compares rules within a budget, because a reload runs on the event loop.
class Coverage {
  public:
    // True only when certain: `earlier` matches everything that `later` matches.
    bool covers(const PlacedRule& earlier, const PlacedRule& later) {
        return (earlier.rule.kind == TopicKind::any || earlier.rule.kind == later.rule.kind) &&
               covers(earlier.topic, later.topic) && covers(earlier.type, later.type) &&
               covers(earlier.partition, later.partition);
    }
    [[nodiscard]] bool is_exhausted() const { return steps_ > 500'000'000; }

  private:
    bool covers(const Pattern& earlier, const Pattern& later) {
        steps_ += earlier.text.size() / 8;
        if (is_exhausted() || !later.prefix.starts_with(earlier.prefix)) return false;
        if (earlier.text == later.text) return true;
        if (earlier.is_literal()) return false;
        if (earlier.has_only_stars && earlier.text.size() == earlier.prefix.size() + 1) return true;
        // Read as a name, a star of `later` can only be matched by a star of `earlier`.
        if (!later.is_literal() && !(earlier.has_only_stars && later.has_only_stars)) return false;
        steps_ += earlier.text.size() * later.text.size();
        return matches_pattern(earlier.text, later.text);
    }

    std::uint64_t steps_{0};  // an estimate of the character comparisons so far
};

bool is_intended_override(const PlacedRule& earlier, const PlacedRule& later) {
    if (earlier.file == later.file) return false;
    // `durabilityctl keep` itself reports which rule applies.
    if (is_written_by_keep(earlier.rule) && is_written_by_keep(later.rule)) return true;
    if (later.file_name() != "zz-ros2.yaml") return false;
    // The packaged rules are defaults. But a rule for "*" can turn off crash cover by accident.
    // One warning is enough, at the rule for /map.
    return later.rule.topic != "rt/map" || earlier.topic.is_literal() ||
           earlier.rule.serve != ServeKind::transient;
}

Problem shadowed(const Loaded& loaded,
                 const std::string& path,
                 const PlacedRule& earlier,
                 const PlacedRule& later) {
    const TopicRule& first = earlier.rule;
    const TopicRule& rule = later.rule;
    const bool same = have_same_selection(first, rule);
    if (!same || earlier.file != later.file) {
        return as_warning(loaded.problem(
            path,
            fmt::format("the rule is never reached: the one at {} matches first", first.origin),
            same ? "remove one of them" : "put the narrower rule first"));
    }
    Problem problem =
        loaded.problem(path,
                       fmt::format("the rule for topic '{}' was already given at {}",
                                   printable(ros_topic_of_dds(rule.topic).value_or(rule.topic), 60),
                                   first.origin));
    // The first release took /map and rt/map for two topics.
    if (earlier.spelling != later.spelling) problem.gravity = Gravity::warning;
    return problem;
}

}  // namespace

void check_rule_order(const Loaded& loaded,
                      const std::vector<bool>& valid,
                      std::vector<Problem>& problems) {
    std::vector<PlacedRule> before;
    Coverage coverage;
    for (std::size_t i = 0; i < valid.size(); ++i) {
        if (!valid[i]) continue;
        const std::string path = fmt::format("topics[{}]", i);
        PlacedRule later{loaded.config.topics[i], {}, {}};
        if (const auto found = loaded.origins.find(path); found != loaded.origins.end())
            later.file = found->second.file;
        if (i < loaded.spellings.size()) later.spelling = loaded.spellings[i];
        for (const PlacedRule& earlier : before) {
            if (!coverage.covers(earlier, later) || is_intended_override(earlier, later)) continue;
            add_problem(problems, shadowed(loaded, path, earlier, later));
            break;
        }
        if (coverage.is_exhausted()) {
            return add_problem(
                problems,
                as_warning(loaded.problem(
                    path,
                    "too many patterns to check whether this rule and later ones are reached")));
        }
        before.push_back(later);
    }
}

}  // namespace durability::config
