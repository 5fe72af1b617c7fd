// A Delivery without a participant or a store.
#include "service/replay/delivery.hpp"

#include "service/fake_facts.hpp"
#include "support/service_context.hpp"

#include <catch2/catch.hpp>

namespace delivery_test {

using namespace fake_facts;
using namespace std::chrono_literals;

struct Bench : test::ServiceContext {
    Facts facts;
    ServedGroup group;
    ReaderProgress progress{context};
    Delivery delivery{{}, group, context, progress, facts};
    std::vector<store::ListedSample> stored{{1, {source_id, SequenceNumber{1}}}};
    std::vector<ArrivalRange> sent;
    std::string trace;

    void subscribe(DurabilityKind durability = DurabilityKind::transient_local) {
        config.log.level = LogLevel::trace;
        events.on_trace = [this](std::string_view line) { trace.append(line).append("\n"); };
        group.authors = {source_id};
        LateReader reader;
        reader.data.guid = reader_id;
        reader.data.topic = "rt/map";
        reader.data.qos.durability = durability;
        reader.knows_us = true;
        delivery.add_reader(reader, now);
    }
    // Plays the store and the reader until the delivery rests, and returns its deadline.
    MonoTime run() {
        for (;;) {
            const MonoTime due = delivery.step(now);
            delivery.check_invariants();
            const std::vector<DeliveryAction> actions = delivery.take_actions();
            if (actions.empty()) return due;
            for (const DeliveryAction& one : actions)
                answer(one);
        }
    }
    void answer(const DeliveryAction& asked) {
        if (const auto* list = std::get_if<store::ListSamples>(&asked)) {
            delivery.on_listed({list->ticket, group.handle, stored, false, stored.size()}, now);
        } else if (const auto* prepare = std::get_if<action::Prepare>(&asked)) {
            for (const ArrivalRange& range : prepare->shares.at(0).owed)
                sent.push_back(range);
            delivery.on_saved(prepare->ticket, now.mono);
        } else if (std::holds_alternative<action::Begin>(asked)) {
            delivery.on_delivered(reader_id, now.mono);
        } else if (std::holds_alternative<action::StartHold>(asked)) {
            facts.hold = now.mono + 3s;
        }
    }
    // The writer publishes and ends while the reader is unreachable.
    void miss_a_sample() {
        const MonoTime since = now.mono;
        progress.note_arrivals(1, since);
        now.mono += 1s;
        progress.note_arrivals(2, now.mono);
        stored.push_back({2, {source_id, SequenceNumber{2}}});
        delivery.on_writer_ended({&group, source_id, source_id, now.mono}, now.mono);
        delivery.on_reader_answered(reader_id, Outage{since}, now.mono);
        now.mono += 5s;
        run();
    }
};

TEST_CASE_METHOD(Bench, "a delivery sends the history, and traces each state with its reason") {
    subscribe();
    run();
    CHECK(sent == std::vector<ArrivalRange>{{1, 1}});
    CHECK(progress.find({}, reader_id)->is_everything());
    CHECK_THAT(trace, Catch::Contains("topic=rt/map deciding -> decided: 1 owed\n"));
    CHECK(std::ranges::count(trace, '\n') == 5);
}

TEST_CASE_METHOD(Bench, "a delivery resends after an outage, and counts that") {
    subscribe();
    run();
    miss_a_sample();
    CHECK(sent == std::vector<ArrivalRange>{{1, 1}, {2, 2}});
    CHECK(group.resent == 1);
}

TEST_CASE_METHOD(Bench, "a delivery counts a recalled message as resent") {
    subscribe();
    run();
    delivery.on_recalled(reader_id, source_id);
    run();
    CHECK(sent == std::vector<ArrivalRange>{{1, 1}, {1, 1}});
    CHECK(group.resent == 1);
}

TEST_CASE_METHOD(Bench, "a delivery sends nothing to a VOLATILE reader") {
    subscribe(DurabilityKind::volatile_);
    run();
    miss_a_sample();
    CHECK(sent.empty());
}

TEST_CASE_METHOD(Bench, "a delivery serves a withheld sample after its release and the hold") {
    facts.source.is_withheld = true;
    subscribe();
    run();
    facts.source.is_withheld = false;
    facts.hold = MonoTime::max();
    CHECK((run() == now.mono + 3s));
    CHECK(sent.empty());
    now.mono += 3s;
    run();
    CHECK(sent == std::vector<ArrivalRange>{{1, 1}});
    CHECK(group.resent == 0);
}

}  // namespace delivery_test
