// Forms that only an earlier release documented.
#include "config/deprecated.hpp"

#include "config/loading.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace deprecated_test {

using namespace durability;
using namespace durability::config;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;

TEST_CASE("each deprecated option gives one warning, and is on its own manual page only",
          "[docs]") {
    const Loaded all =
        accepted(content_of(source_path("tests/released/b994c7c/config/every-option.yaml")));
    CHECK(all.warnings.size() == 15);
    CHECK(all.config.limits.buffers == 512U << 20U);
    CHECK(
        accepted("topics: [{ros_topic: /a}, {ros_topic: /b, ros_type: a/msg/B}]").warnings.size() ==
        2);
    for (const Option& option : deprecated_options()) {
        const auto name = Contains(std::string(option.path));
        CHECK_THAT(content_of(source_path("man/durabilityd-deprecated.5")), name);
        CHECK_THAT(content_of(source_path("man/durabilityd.yaml.5")), !name);
    }
}

TEST_CASE("a rule with ros_topic keeps its original defaults") {
    const TopicRule rule =
        accepted(
            "topics: [{ros_topic: '/*', ros_type: a/msg/B}]\ndefault_contract: {scope: writer}")
            .config.topics.at(0);
    CHECK(rule.topic == "rt/*");
    CHECK(rule.type == "a::msg::dds_::B_");
    CHECK(rule.serve == ServeKind::transient);
    CHECK(rule.hold == 0s);
    CHECK(rule.contract.scope == ContractScope::writer);
    const Loaded latched = accepted("topics: [{ros_topic: /a, serve: transient_local}]");
    CHECK(latched.config.topics.at(0).storage == StorageChoice::memory);
    CHECK_THAT(refusal_of("topics: [{ros_topic: /a, topic: b}]"), Contains("both given"));
    CHECK_THAT(refusal_of("topics: [{ros_topic: a}]"), Contains("begins with '/'"));
    CHECK_THAT(refusal_of("topics: [{ros_topic: /a, contract: {depth: 5, max_samples: 2}}]"),
               Contains("above max_samples"));
    CHECK_THAT(warnings_of("topics: [{topic: /a}, {ros_topic: /a}]"), Contains("already given"));
}

TEST_CASE("a deprecated value applies unless its replacement is given") {
    const auto sync = [](const std::string& text) {
        return accepted("store: {" + text + "}").config.store.sync;
    };
    CHECK(sync("sync: interval").interval == 100ms);
    CHECK(sync("sync_interval: 2s, sync: interval").interval == 2s);
    CHECK(sync("sync: 1s, sync_interval: 2s").interval == 1s);
    CHECK(sync("sync_interval: 2s").policy == SyncPolicy::commit);
    const auto limits = [](const std::string& text) {
        return accepted("limits: {" + text + "}").config.limits;
    };
    CHECK(limits("frontiers: 5").lost_processes == 5);
    CHECK(limits("frontiers: 5, lost_processes: 20000").lost_processes == 20'000);
    CHECK(limits("sample_size: 1GiB").buffers == 2ULL << 30U);
    CHECK(limits("reorder_bytes: 64GiB").buffers == 64ULL << 30U);
    CHECK(limits("coherent_set_bytes: 64MiB").buffers == 2ULL << 30U);
    CHECK(limits("assembly_bytes: 1GiB, buffers: 512MiB").buffers == 512ULL << 20U);
    CHECK(accepted("cleanup:\ncontrol: {}\nmetrics: {interval: }").origins.empty());
}

TEST_CASE("a link to /dev/null masks a rule file") {
    const ScratchFolder folder;
    std::filesystem::create_symlink("/dev/null", folder.path("a.yaml"));
    CHECK(load({"", folder.path().string(), {}}).has_value());
}

}  // namespace deprecated_test
