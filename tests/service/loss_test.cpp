// What the status advises about a loss.
#include "service/ingest/loss.hpp"

#include <catch2/catch.hpp>

namespace durability::service::loss_test {

TEST_CASE("the advice for a writer that did not wait names exec, whatever its GUID") {
    using Cause = Loss::Cause;
    Loss loss{.cause = GENERATE(Cause::before_match, Cause::never_matched, Cause::writer_ended)};
    loss.writer.prefix.octets.fill(0xc3);  // as under DDS Security, where a prefix is a hash
    CHECK_THAT(explain(loss).cure,
               Catch::Contains("durabilityd-client(7)") && Catch::Contains("durabilityctl exec"));
}

}  // namespace durability::service::loss_test
