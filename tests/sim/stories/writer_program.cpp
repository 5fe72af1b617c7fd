#include "sim/stories/writer_program.hpp"

#include "sim/scenario_qos.hpp"

#include <fmt/format.h>

namespace durability::test {

Application& start_story_process(World& world, const oracle::Endpoint& endpoint) {
    return world.start_application(vendor_of(endpoint), Placement{endpoint.is_remote ? 1U : 0U});
}

EndpointChoice with_client_header(EndpointChoice choice, std::string user_data) {
    choice.user_data = std::move(user_data);
    choice.adjust = [earlier = choice.adjust](discovery::EndpointData& data) {
        earlier(data);
        if (data.qos.ownership == OwnershipKind::exclusive)
            data.qos.liveliness.lease_duration = {stories::liveliness_lease / 1s, 0};
    };
    return choice;
}

WriterProgram::WriterProgram(StoryStage& stage, const oracle::Writer& writer)
    : stage_(stage),
      choice_(with_client_header(writer_choice(stage.story.scenario.topic, writer),
                                 "durabilityd=relies;durabilityd.ask=0;")),
      process_(start_story_process(stage.world, writer)),
      writer_(stage.world.create_writer(process_, choice_)),
      actions_{{stories::Action::find_service}} {}

void WriterProgram::step() {
    const MonoTime now = stage_.world.now().mono;
    if (is_running_ && stage_.story.scenario.topic.is_exclusive &&
        now - asserted_ > stories::liveliness_lease * 2 / 3) {
        asserted_ = now;
        process_.assert_liveliness(writer_);
    }
    if (is_busy() && perform(actions_.front())) actions_.pop_front();
}

void WriterProgram::end(Ending ending) {
    if (ending == Ending::farewell) process_.retract_endpoints(stage_.world.now());
    stage_.world.end_application(process_, ending);
    is_running_ = false;
}

bool WriterProgram::perform(const stories::Step& step) {
    switch (step.action) {
        case stories::Action::find_service:
            return find_service();
        case stories::Action::meet_readers:
            return std::ranges::all_of(stage_.running_readers, [this](const GuidPrefix& reader) {
                return writer_.matched_by(reader);
            });
        case stories::Action::store:
            return wait_until_stored();
        case stories::Action::exit_writer:
            end(Ending::farewell);
            return true;
        default:
            break;
    }
    if (!stage_.operations.emplace(stage_.world.now().wall, step.subject).second) return false;
    const oracle::Operation& operation = stage_.story.scenario.operations[step.subject];
    stage_.world.change(
        process_,
        writer_,
        {static_cast<std::uint8_t>(operation.key), static_cast<Lifecycle>(operation.change)});
    return true;
}

bool WriterProgram::find_service() {
    daemons_.clear();
    readers_.clear();
    matched_at_ = stage_.world.now().wall;
    for (const Guid& reader : writer_.readers()) {
        if (stage_.daemons.contains(reader.prefix)) {
            daemons_.insert(reader.prefix);
        } else {
            readers_.insert(reader);
        }
    }
    if (daemons_.empty()) return false;
    if (stage_.story.scenario.topic.is_exclusive &&
        std::exchange(reported_matches_, readers_) != readers_ && !readers_.empty())
        ask(report({}));
    if (has_waited_) readers_.clear();
    return true;
}

std::string WriterProgram::report(WallTime until) const {
    std::string text = fmt::format("durabilityd.delivered={},{}",
                                   matched_at_.time_since_epoch() / 1ns,
                                   until.time_since_epoch() / 1ns);
    for (const Guid& reader : readers_)
        text += ',' + to_string(reader);
    std::erase(text, ':');
    return text + ';';
}

void WriterProgram::ask(const std::string& report) {
    choice_.user_data =
        fmt::format("durabilityd=relies;durabilityd.ask={};{}", ++question_, report);
    process_.change_writer(writer_, choice_);
}

bool WriterProgram::is_stored(Wait& wait) {
    std::erase_if(daemons_, [this](const GuidPrefix& one) { return !writer_.matched_by(one); });
    if (daemons_.empty()) throw std::runtime_error("a writer has lost its daemons");
    for (const auto& [ingest, replay] : stage_.daemons) {
        const std::string answer = wait.has_asked ? process_.message_from(replay) : "";
        const bool has_acknowledged =
            writer_.all_acknowledged() || answer.ends_with(fmt::format("={},partial;", question_));
        if (answer.ends_with(fmt::format("={},complete;", question_)) ||
            (has_acknowledged && daemons_.contains(ingest)))
            wait.answered.insert(ingest);
    }
    return wait.answered.size() >= stage_.story.copies;
}

bool WriterProgram::wait_until_stored() {
    const Now now = stage_.world.now();
    Wait& wait = wait_ ? *wait_ : wait_.emplace(Wait{now});
    if (!wait.reported && !is_stored(wait)) {
        const Duration grace = readers_.empty() ? 20ms : 250ms;
        if ((writer_.all_acknowledged() || now.mono - wait.began.mono >= grace) &&
            !std::exchange(wait.has_asked, true))
            ask("");
        return false;
    }
    if (!wait.reported && writer_.all_acknowledged() && !readers_.empty()) {
        wait.reported = now.mono;
        ask(report(wait.began.wall));
    }
    if (wait.reported && now.mono - *wait.reported < 20ms) return false;
    wait_.reset();
    has_waited_ = true;
    readers_.clear();
    return true;
}

}  // namespace durability::test
