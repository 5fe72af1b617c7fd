// What the status and `explain` say about rules that do less than an operator may expect.
#pragma once

#include "service/report/report.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

// By topic, a sentence for each stored or latched one that a rule misses; see find_missed_name().
[[nodiscard]] std::map<std::string, std::string> missed_names(const DomainView& domain);
// For `explain`: the topic's missed rule, and why a command without a writer was not recorded.
[[nodiscard]] std::vector<std::string> rule_remarks(const DomainView& domain,
                                                    const TopicExplanation& topic);

}  // namespace durability::service
