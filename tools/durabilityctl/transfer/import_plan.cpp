#include "durabilityctl/transfer/import_plan.hpp"

#include "durabilityctl/formats/moment.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/nav2_release.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/transfer/topic_choice.hpp"
#include "durabilityctl/views/overview.hpp"
#include "durabilityctl/views/transfer_progress.hpp"
#include "state/file/open_recording.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "config/command_topics.hpp"
#include "exchange/state_file.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <filesystem>

namespace durability::ctl {
namespace {

std::string last_name_in(std::string path) {
    while (path.size() > 1 && path.ends_with('/'))
        path.pop_back();
    return std::filesystem::path(path).filename().string();
}

// Why the topic is left out; empty if it is taken.
std::string why_left_out(const state::TopicSummary& topic, Chosen chosen) {
    if (!topic.obstacle.empty() || chosen == Chosen::by_name) return topic.obstacle;
    const std::string reason = config::is_command_topic(topic.topic, topic.types)
                                   ? "it can move a robot"
                                   : topic.reservation;
    return reason.empty() ? reason : reason + how_to_name(topic.topic);
}

// Reports the topics without a message, and counts those that --topic does not select. `names` are
// the topics with messages.
void report_other_topics(std::vector<std::string> names,
                         const std::vector<state::TopicSummary>& empty,
                         const Arguments& arguments) {
    const std::size_t first_empty = names.size();
    for (const state::TopicSummary& topic : empty)
        names.push_back(topic.topic);
    const auto chosen = choose_topics(arguments.topics, names, "");
    if (!chosen) return;
    for (std::size_t i = 0; i < empty.size(); ++i) {
        if ((*chosen)[first_empty + i] != Chosen::no)
            print_error(
                fmt::format("{} is left out: {}", people_name(empty[i].topic), empty[i].obstacle));
    }
    if (const auto others = std::ranges::count(*chosen, Chosen::no); others > 0) {
        print_error(fmt::format("--topic leaves out {}",
                                counted(static_cast<std::uint64_t>(others), "other topic")));
    }
}

void report_omission(const state::TopicSummary& topic) {
    if (!topic.omission.empty())
        print_error(fmt::format("{}: {}", people_name(topic.topic), topic.omission));
}

void report_large_definitions(const TopicDescription& topic, std::uint64_t type_bytes) {
    const auto is_too_large = [type_bytes](const GroupMeta& group) {
        return group.definition.text.size() + group.definition.encoding.size() > type_bytes;
    };
    if (std::ranges::none_of(topic.groups, is_too_large)) return;
    print_error(fmt::format("{}: its message definition is left out: it exceeds limits.type_bytes",
                            people_name(topic.topic)));
}

state::RecordingOptions recording_options(const Arguments& arguments,
                                          ImportLimits limits,
                                          ProgressLine& progress) {
    state::RecordingOptions options{.now = system_now().wall};
    options.moment = [at = arguments.at](WallTime start) -> std::optional<WallTime> {
        const auto moment = parse_moment(at, start.time_since_epoch().count());
        return moment ? std::optional(WallTime{Duration{*moment}}) : std::nullopt;
    };
    options.time_text = [](WallTime time) { return local_time(time.time_since_epoch().count()); };
    options.progress = std::bind_front(&ProgressLine::show_bytes, &progress);
    options.warn = [&progress](const std::string& file, const std::string& text) {
        progress.clear();
        print_error(fmt::format("{}: {}", printable(file, PATH_MAX), text));
    };
    const LoaderChoice choice = callers_map_loader();
    options.map_loader = choice.loader;
    options.map_loader_reason = choice.reason;
    options.largest_message = limits.sample_size;
    if (!arguments.topics.empty())
        options.is_wanted = std::bind_front(may_select, arguments.topics);
    // A map has no topic of its own, so --topic names it.
    if (arguments.topics.size() == 1) {
        const std::string& typed = arguments.topics.front();
        const std::string topic = typed.starts_with("rt/") ? typed : possible_topics(typed).back();
        if (topic.find_first_of("*?[") == std::string::npos && !check_ros_topic(topic.substr(2)))
            options.map_topic = topic;
    }
    return options;
}

}  // namespace

std::string content_text(const TopicDescription& topic) {
    return fmt::format("{}: {}, {}",
                       people_name(topic.topic),
                       counted(topic.revision.samples, "sample"),
                       rounded_size(topic.payload_bytes));
}

ImportPlan::ImportPlan(const Arguments& arguments)
    : command_(arguments.command),
      path_(arguments.words.front()),
      shows_progress_(arguments.progress),
      options_{PutMode::replace,
               fmt::format("{} {}", command_, printable(last_name_in(path_), 100)),
               arguments.dry_run,
               is_caller_confined()} {}

Result<ImportPlan> ImportPlan::make(const Arguments& arguments,
                                    bool takes_secured,
                                    ImportLimits limits) {
    ImportPlan plan(arguments);
    ProgressLine progress("check", arguments.progress);
    auto recording =
        state::open_recording(plan.path_, recording_options(arguments, limits, progress));
    progress.clear();
    if (!recording) return tl::unexpected(recording.error());
    plan.recording_ = std::move(*recording);
    if (auto whole = plan.report_cut(arguments); !whole) return tl::unexpected(whole.error());
    Status done = plan.select(arguments, takes_secured);
    if (done) done = plan.check_content();
    if (!done) return state::in_file(plan.path_, done.error());
    for (const TopicDescription& topic : plan.topics_)
        report_large_definitions(topic, limits.type_bytes);
    return plan;
}

// The newest messages may be missing, so the state must not reach a robot unasked.
Status ImportPlan::report_cut(const Arguments& arguments) const {
    const std::optional<state::RecordingCut> cut = recording_->cut();
    if (!cut) return {};
    const std::string last = cut->last_message
                                 ? "its last whole message is from " +
                                       local_time(cut->last_message->time_since_epoch().count())
                                 : "it has no whole message";
    const std::string text =
        fmt::format("{}: the bag is cut short at offset {}, as by a crash of its recorder; {}",
                    printable(cut->file, PATH_MAX),
                    cut->offset,
                    last);
    if (!cut->last_message) return fail(Errc::corrupt, text);
    if (command_ == "import" && !arguments.partial)
        return fail(Errc::corrupt, text + "; to import the state of that moment, add --partial");
    print_error(text);
    return {};
}

Status ImportPlan::select(const Arguments& arguments, bool takes_secured) {
    const auto listed = recording_->topics();
    if (!listed) return tl::unexpected(listed.error());
    const std::vector<state::TopicSummary>& recorded = *listed;
    std::vector<std::string> names(recorded.size());
    std::ranges::transform(recorded, names.begin(), &state::TopicSummary::topic);
    report_other_topics(names, recording_->empty_topics(), arguments);
    const auto chosen = choose_topics(
        arguments.topics, names, arguments.at.empty() ? "the recording" : "that moment");
    if (!chosen) return tl::unexpected(chosen.error());
    for (std::size_t i = 0; i < recorded.size(); ++i) {
        if ((*chosen)[i] == Chosen::no) continue;
        std::string reason = why_left_out(recorded[i], (*chosen)[i]);
        if (reason.empty()) {
            const auto content = recording_->content(names[i], 0);
            if (!content) return tl::unexpected(content.error());
            if (takes_secured || !(*content)->description().is_protected()) {
                topics_.push_back((*content)->description());
                report_omission(recorded[i]);
                continue;
            }
            reason = "it was recorded under DDS Security, and would be served without";
        }
        const std::string text = fmt::format("{} is left out: {}", people_name(names[i]), reason);
        if ((*chosen)[i] == Chosen::by_name) return fail(Errc::unsupported, text);
        print_error(text);
    }
    if (topics_.empty()) return fail(Errc::not_found, "there is no latched topic to " + command_);
    return {};
}

// A put reads its topic to the end before anything changes. So the first topic needs no check of
// its own, and the largest goes first.
Status ImportPlan::check_content() {
    if (recording_->is_content_checked()) return {};
    const auto largest =
        std::ranges::max_element(topics_, {}, &TopicDescription::payload_bytes) - topics_.begin();
    std::rotate(topics_.begin(), topics_.begin() + largest, topics_.begin() + largest + 1);
    TransferProgress progress{{"check", shows_progress_}};
    for (std::size_t i = 1; i < topics_.size(); ++i)
        progress.total += topics_[i].payload_bytes;
    Status done;
    for (std::size_t i = 1; done && i < topics_.size(); ++i) {
        const auto content = recording_->content(topics_[i].topic, 0);
        if (!content) return tl::unexpected(content.error());
        WatchedContent watched(**content, people_name(topics_[i].topic), progress);
        done = exchange::read_through(watched);
    }
    progress.line.clear();
    return done;
}

Status ImportPlan::check_rules(const control::DaemonAddress& daemon) const {
    PutOptions trial = options_;
    trial.dry_run = true;
    std::optional<Errc> refusal;
    for (const TopicDescription& topic : topics_) {
        const auto begun = control::Put::begin(daemon, topic, trial);
        if (begun) continue;
        const Errc code = begun.error().code;
        if (code == Errc::unavailable || code == Errc::io) return tl::unexpected(begun.error());
        print_error(begun.error().text());
        refusal = refusal.value_or(code);
    }
    if (!refusal) return {};
    return fail(*refusal, "nothing was changed; --topic selects a part of the topics");
}

Status ImportPlan::put(const control::DaemonAddress& daemon, const Report& report) {
    if (auto checked = check_rules(daemon); !checked) return checked;
    TransferProgress progress{{command_, shows_progress_}};
    for (const TopicDescription& topic : topics_)
        progress.total += topic.payload_bytes;
    for (std::size_t i = 0; i < topics_.size(); ++i) {
        const auto content = recording_->content(topics_[i].topic, 0);
        if (!content) return state::in_file(path_, content.error());
        WatchedContent watched(**content, people_name(topics_[i].topic), progress);
        // The share of the content stands still once the daemon has all of the topic.
        control::DaemonAddress storing = daemon;
        storing.on_progress =
            [&, end = progress.done + topics_[i].payload_bytes](std::uint64_t bytes) {
                if (progress.done >= end) progress.line.add_bytes(bytes);
            };
        auto outcome = control::put(storing, watched, options_);
        progress.line.clear();
        if (!outcome) {
            print_error(fmt::format("{} stopped at {}, after {} of {}",
                                    command_,
                                    people_name(topics_[i].topic),
                                    i,
                                    counted(topics_.size(), "topic")));
            return tl::unexpected(outcome.error());
        }
        report(topics_[i], *outcome);
    }
    return {};
}

}  // namespace durability::ctl
