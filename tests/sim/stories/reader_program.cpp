#include "sim/stories/reader_program.hpp"

#include "sim/scenario_qos.hpp"

namespace durability::test {

ReaderProgram::ReaderProgram(StoryStage& stage, const oracle::Reader& reader)
    : stage_(stage),
      process_(start_story_process(stage.world, reader)),
      reader_(stage.world.create_reader(
          process_,
          with_client_header(reader_choice(stage.story.scenario.topic, reader),
                             "durabilityd=orders;durabilityd.ask=1;"))) {
    stage.running_readers.insert(process_.prefix());
}

void ReaderProgram::exit() {
    process_.retract_endpoints(stage_.world.now());
    stage_.world.end_application(process_, Ending::farewell);
    stage_.running_readers.erase(process_.prefix());
}

void ReaderProgram::step() {
    for (; received_ < reader_.count(); ++received_)
        take(reader_.received[received_]);
    for (const auto& [operation, writer] : autodisposed_) {
        if (!process_.knows(writer)) apply(operation, true);
    }
    for (const auto& [ingest, replay] : stage_.daemons) {
        if (!taken_at_answer_ && process_.message_from(replay).ends_with("=1,complete;"))
            taken_at_answer_ = taken_.size();
    }
}

void ReaderProgram::take(const Delivered& sample) {
    const oracle::Scenario& scenario = stage_.story.scenario;
    const std::size_t operation = stage_.operation_at(sample.written);
    const oracle::Writer& writer = scenario.writers[scenario.operations[operation].writer];
    if (!sample.replayed && writer.autodispose && writer.vendor == oracle::Vendor::cyclone)
        autodisposed_[operation] = sample.sender.prefix;
    apply(operation, sample.lifecycle != Lifecycle::data);
}

void ReaderProgram::apply(std::size_t operation, bool is_dispose) {
    const int key = stage_.story.scenario.operations[operation].key;
    const std::pair state(operation, is_dispose);
    const bool is_newest = !newest_.contains(key) || newest_.at(key) < state;
    if (is_newest) newest_[key] = state;
    if (stage_.story.is_log() ? seen_.insert(operation).second : is_newest)
        taken_.push_back({key, !is_dispose, operation, is_dispose});
}

}  // namespace durability::test
