#include "stories/story.hpp"

#include <fmt/format.h>

#include <array>

namespace stories {
namespace {

std::string endpoint_text(const oracle::Endpoint& endpoint) {
    constexpr std::array kinds{"volatile", "transient_local", "transient", "persistent"};
    return fmt::format("{} {}{}",
                       endpoint.vendor == oracle::Vendor::cyclone ? "cyclone" : "fast_dds",
                       kinds.at(static_cast<std::size_t>(endpoint.durability)),
                       endpoint.is_remote ? " remote" : "");
}

}  // namespace

std::string title(const Story& story) {
    constexpr std::array plots{
        "settings table", "alarm list", "order log", "hot standby", "rolling restart"};
    return fmt::format("story {}, {}{}",
                       story.scenario.seed,
                       plots.at(static_cast<std::size_t>(story.plot)),
                       story.has_daemon ? "" : ", without the daemon");
}

std::string describe(const Story& story, const Step& step) {
    const std::size_t subject = step.subject;
    switch (step.action) {
        case Action::start_writer: {
            const oracle::Writer& writer = story.scenario.writers[subject];
            return fmt::format(
                "w{} starts: {}{}{}",
                subject,
                endpoint_text(writer),
                writer.autodispose ? " autodispose" : "",
                writer.strength > 0 ? fmt::format(" strength {}", writer.strength) : "");
        }
        case Action::operate: {
            constexpr std::array changes{"writes", "disposes", "unregisters"};
            const auto& [writer, change, key] = story.scenario.operations[subject];
            return fmt::format("  #{} w{} {} {}",
                               subject,
                               writer,
                               changes.at(static_cast<std::size_t>(change)),
                               key);
        }
        case Action::meet_readers:
            return fmt::format("  w{} waits for its readers", subject);
        case Action::store:
            return fmt::format("  w{} waits until that is stored", subject);
        case Action::exit_writer:
            return fmt::format("w{} exits", subject);
        case Action::await_writer:
            return fmt::format("  wait for w{}", subject);
        case Action::crash_writer:
            return fmt::format("w{} crashes", subject);
        case Action::start_reader:
            return fmt::format(
                "r{} starts: {}", subject, endpoint_text(story.scenario.readers[subject]));
        case Action::exit_reader:
            return fmt::format("r{} exits", subject);
        case Action::check:
            return "check";
        case Action::stop_daemon:
            return fmt::format("daemon {} stops", subject);
        case Action::kill_daemon:
            return fmt::format("daemon {} is killed", subject);
        case Action::reboot_host:
            return fmt::format("daemon {} loses its memory folder", subject);
        case Action::replace_host:
            return fmt::format("daemon {} is replaced", subject);
        case Action::sync_daemon:
            return fmt::format("daemon {} waits for the other to catch up", subject);
        case Action::find_service:
            return fmt::format("  w{} waits for the service", subject);
        case Action::start_daemon:
            return fmt::format("daemon {} starts", subject);
        case Action::purge:
            return "the topic is purged";
    }
    return "?";
}

}  // namespace stories
