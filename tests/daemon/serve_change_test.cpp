// The rules that the library's serve calls add for a topic under crash cover.
#include "runtime/serve_change.hpp"

#include "support/prepared_store.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace serve_change_test {

using namespace durability;
using namespace std::chrono_literals;

TEST_CASE("a serve call requests a topic that had only crash cover") {
    const test::ScratchFolder folder;
    Config config;
    config.store.directory = folder.path("state");
    config.store.runtime_directory = folder.path("run");
    test::prepare_store(folder.path("state"),
                        folder.path("run"),
                        0,
                        {.name = "rt/map", .durability = DurabilityKind::transient_local},
                        1);
    TopicRule& cover = config.topics.emplace_back();
    cover.serve = ServeKind::transient_local;
    cover.storage = StorageChoice::memory;
    cover.after = ServeAfter::crash;
    cover.hold = 3s;
    cover.contract.depth = 7;
    const auto started = runtime::Runtime::start(config, {});
    REQUIRE(started);
    for (const auto serve : {runtime::stored_topic, runtime::discovered_topic}) {
        const auto change = serve(**started, "rt/map");
        REQUIRE(change);
        REQUIRE(change->widen.size() == 1);
        const TopicRule& rule = change->widen.front();
        CHECK(rule.topic == "rt/map");
        CHECK(rule.after == ServeAfter::any_end);
        CHECK(rule.hold == 0s);
        CHECK(rule.storage == StorageChoice::disk);
        CHECK(rule.contract == cover.contract);
    }
    (*started)->stop();
}

}  // namespace serve_change_test
