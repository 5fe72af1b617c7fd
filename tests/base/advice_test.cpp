#include "base/advice.hpp"

#include "base/quoting.hpp"

#include <catch2/catch.hpp>

namespace advice_test {

using namespace durability;

const Installation workspace{.uses_sudo = false, .has_unit = false};
const Installation image{.uses_sudo = false, .has_unit = false, .is_image = true};
const Installation under_opt{.sudo_folder = "/opt/dds/bin/"};

// Sets the installation of this process for one test case.
struct InstalledAs {
    explicit InstalledAs(const Installation& kind) { set_installation(kind); }
    InstalledAs(const InstalledAs&) = delete;
    InstalledAs& operator=(const InstalledAs&) = delete;
    ~InstalledAs() { set_installation({}); }
};

TEST_CASE("advice names sudo and systemctl only where they work") {
    const std::string keep = "run 'sudo durabilityctl keep TOPIC'";
    CHECK(fit_advice(keep, {}) == keep);
    CHECK(fit_advice(keep, workspace) == "run 'durabilityctl keep TOPIC'");
    CHECK(fit_advice(keep, under_opt) == "run 'sudo /opt/dds/bin/durabilityctl keep TOPIC'");

    const std::string setup = "sudo ROS_DOMAIN_ID=7 durabilityctl setup";
    CHECK(fit_advice(setup, image) == "env ROS_DOMAIN_ID=7 durabilityctl setup");
    CHECK(fit_advice(setup, under_opt) == "sudo ROS_DOMAIN_ID=7 /opt/dds/bin/durabilityctl setup");

    const std::string restart = "sudo systemctl restart durabilityd";
    CHECK(fit_advice(restart, under_opt) == restart);
    CHECK(fit_advice(restart, {.uses_sudo = false}) == "systemctl restart durabilityd");
    CHECK(fit_advice(restart, {.has_unit = false}) == "stop the daemon and start it again");
    CHECK(fit_advice(restart, image) == "restart the container");

    CHECK(fit_advice("run it with sudo", workspace) == "run it as root");
    CHECK(fit_advice("run 'sudo durabilityctl repair'", image) ==
          "run 'durabilityctl repair' in a new container");
}

TEST_CASE("advice leaves names and paths as they are") {
    const std::string name = "sudo durabilityctl keep with sudo {}";
    const auto [kind, program] = GENERATE(table<Installation, std::string>(
        {{workspace, "durabilityctl"}, {under_opt, "sudo /opt/dds/bin/durabilityctl"}}));
    const InstalledAs installed(kind);
    CHECK(format_advice("{}: see sudo durabilityctl topics", name) ==
          name + ": see " + program + " topics");
    CHECK(cited(shell_command("sudo durabilityctl keep", name)) ==
          program + " keep '" + name + "'");
    CHECK(cited("sudo durabilityctl topics --state-dir " + shell_word(name)) ==
          program + " topics --state-dir '" + name + "'");
}

}  // namespace advice_test
