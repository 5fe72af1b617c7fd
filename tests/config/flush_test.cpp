#include "loading.hpp"

namespace flush_test {

using namespace durability::test;
using Catch::Contains;

TEST_CASE("flush is for KEEP_LAST topics on disk") {
    CHECK(accepted("topics: [{topic: /map, flush: 60s}]").config.topics.at(0).flush ==
          std::chrono::minutes{1});
    CHECK_THAT(refusal_of("topics: [{topic: /map, flush: 60s, contract: {history: keep_all}}]"),
               Contains("topics[0].flush") && Contains("keep_last"));
    CHECK_THAT(warnings_of("topics: [{topic: /map, flush: 60s, storage: memory}]"),
               Contains("has no effect"));
    CHECK_THAT(refusal_of("topics: [{topic: /map, flush: infinite}]"), Contains("topics[0].flush"));
}

}  // namespace flush_test
