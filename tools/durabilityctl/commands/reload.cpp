// durabilityctl reload
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::ctl {
namespace {

std::string value_text(const std::string& value) {
    return value.empty() ? "not set" : printable(value, 4'096);
}

std::string text_of(const ReloadVerdict& verdict, bool is_store_in_memory) {
    std::string text;
    for (const OptionChange& change : verdict.applied) {
        text += fmt::format(
            "{}: {}, was {}\n", change.option, value_text(change.now), value_text(change.before));
    }
    const auto rules = verdict.rules_added + verdict.rules_removed + verdict.rules_changed;
    if (rules > 0 || verdict.rules_reordered) {
        text += fmt::format("topics: {} in effect; {} added, {} removed, {} changed{}\n",
                            verdict.rules,
                            verdict.rules_added,
                            verdict.rules_removed,
                            verdict.rules_changed,
                            verdict.rules_reordered ? ", in another order" : "");
    }
    for (const TopicEffect& effect : verdict.topics) {
        const std::string topic =
            fmt::format("{} (domain {})", printable(effect.topic, 4'096), effect.domain);
        switch (effect.kind) {
            case TopicEffect::Kind::served:
                text += fmt::format("{}: served from now on\n", topic);
                break;
            case TopicEffect::Kind::not_served:
                text += fmt::format("{}: no longer served; its stored samples are kept\n", topic);
                break;
            case TopicEffect::Kind::contract:
                text += fmt::format("{}: its retention settings have changed\n", topic);
                break;
            case TopicEffect::Kind::to_disk:
                text += fmt::format("{}: moves to {}\n",
                                    topic,
                                    is_store_in_memory
                                        ? "the store, which is in memory and survives no reboot"
                                        : "disk, and then survives a reboot");
                break;
            case TopicEffect::Kind::to_memory:
                text +=
                    fmt::format("{}: moves to memory, and stays until the next reboot\n", topic);
                break;
        }
    }
    for (const OptionChange& change : verdict.restart) {
        text += fmt::format("{}: {} needs a restart; the daemon still uses {}\n",
                            change.option,
                            value_text(change.now),
                            value_text(change.before));
    }
    return text;
}

void warn_of_missed_names(const ServiceStatus& status) {
    for (const DomainStatus& domain : status.domains) {
        for (const std::string& sentence : domain.missed_names)
            print_error("warning: " + printable(sentence, 1'000));
    }
}

}  // namespace

Outcome run_reload(const Arguments& arguments) {
    constexpr int refused = 78;
    const auto reply =
        ask_daemon<ReloadVerdict>(arguments, control::Request{control::Command::reload});
    if (!reply) return tl::unexpected(reply.error());
    const ReloadVerdict& verdict = reply->data;
    const int status = verdict.accepted ? 0 : refused;
    if (arguments.json) {
        print(reply->json + "\n");
        return status;
    }
    for (const ReloadProblem& problem : verdict.problems) {
        std::string_view text = problem.text;
        if (text.ends_with('\n')) text.remove_suffix(1);
        print_error(text);
    }
    if (!verdict.accepted) {
        print_error("the configuration was not reloaded; the previous one stays in effect");
        return status;
    }
    const auto after =
        ask_daemon<ServiceStatus>(arguments, control::Request{control::Command::topics});
    if (after) warn_of_missed_names(after->data);
    const std::string lines = text_of(verdict, after && has_store_in_memory(after->data));
    print_text(lines.empty() ? std::string("nothing has changed\n") : lines);
    return status;
}

}  // namespace durability::ctl
