// A store in a directory that systemd would delete.
#include "daemon/private_tmp.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>

#include <sstream>

namespace private_tmp_test {

using namespace durability;
using Catch::Contains;

TEST_CASE("a store in the unit's private temporary directory is refused") {
    const auto checked = [](const std::string& store) {
        std::istringstream mountinfo(
            "1 0 8:1 / / ro - ext4 /dev/sda1 rw\n"
            "2 1 8:1 /var/tmp/systemd-private-0f-durabilityd.service-Ab/tmp /var/tmp rw\n"
            "3 2 8:1 /data /var/tmp/bound rw\n"
            "4 1 8:1 /tmp/systemd-private-0f-runner.service-Ab/tmp /tmp rw\n");
        return config::to_text(daemon::check_private_tmp(
            config::load_text("d.yaml", "store: {" + store + "}").value(), mountinfo));
    };
    CHECK_THAT(checked("directory: /var/lib/../tmp/d/"),
               Contains("error: store.directory: systemd deletes"));
    CHECK_THAT(checked("runtime_directory: /var/tmp"),
               Contains("warning: store.runtime_directory"));
    for (const std::string kept : {"/var/tmp/bound/d", "/var/tmp2", "/tmp/d", "/dev/shm/d"})
        CHECK(checked("directory: " + kept).empty());
}

TEST_CASE("the unit leaves a store under /dev/shm alone") {
    CHECK_THAT(test::content_of(test::source_path("systemd/durabilityd.service")),
               Contains("\nRemoveIPC=no\n"));
}

}  // namespace private_tmp_test
