// A daemon that root starts by hand, on the store of the daemon that the service manager starts.
#include "house.hpp"

#include "support/prepared_store.hpp"
#include "support/skip.hpp"

#include <filesystem>

#include <sys/stat.h>
#include <unistd.h>

namespace root_test {

using namespace durability;
using namespace durability::test;
namespace fs = std::filesystem;

TEST_CASE("files that root's daemon makes belong to the owner of the store") {
    if (!can_switch_user()) return skip_test("only root can act as another user");
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/map"}, 1);
    fs::remove_all(house.path("run"));
    constexpr uid_t somebody = 12'345;
    REQUIRE(::chmod(house.path().c_str(), 0755) == 0);
    REQUIRE(::chown(house.path("state").c_str(), somebody, somebody) == 0);
    for (const auto& entry : fs::recursive_directory_iterator(house.path("state")))
        REQUIRE(::chown(entry.path().c_str(), somebody, somebody) == 0);
    const auto daemon = house.serving({"--domain", "0", "--domain", "3"});
    CHECK(fs::exists(house.path("state/3")));
    for (const auto& entry : fs::recursive_directory_iterator(house.path())) {
        struct stat owner {};
        REQUIRE(::lstat(entry.path().c_str(), &owner) == 0);
        INFO(entry.path());
        CHECK(owner.st_uid == somebody);
    }
    CHECK(exit_after_sigterm(*daemon) == 0);
}

}  // namespace root_test
