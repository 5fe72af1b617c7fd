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
    const auto [kind, expected] = GENERATE(table<Installation, std::string>(
        {{Installation{},
          "sudo durabilityctl; sudo durability-fleet; sudo ls; sudo A=1 ctl; with sudo; sudo "
          "systemctl restart durabilityd; 'sudo durabilityctl repair'; sudo chown -R"},
         {under_opt,
          "sudo /opt/dds/bin/durabilityctl; sudo /opt/dds/bin/durability-fleet; sudo ls; sudo A=1 "
          "/opt/dds/bin/ctl; with sudo; sudo systemctl restart durabilityd; 'sudo "
          "/opt/dds/bin/durabilityctl repair'; sudo chown -R"},
         {Installation{.uses_sudo = false},
          "durabilityctl; durability-fleet; ls; env A=1 ctl; as root; systemctl restart "
          "durabilityd; 'durabilityctl repair'; chown -R"},
         {workspace,
          "durabilityctl; durability-fleet; ls; env A=1 ctl; as root; stop the daemon and start it "
          "again; 'durabilityctl repair'; chown -R"},
         {image,
          "durabilityctl; durability-fleet; ls; env A=1 ctl; as root; restart the container; "
          "'durabilityctl repair' in a new container; chown -R, on the host"}}));
    const InstalledAs installed(kind);
    CHECK(format_advice("{ctl}; {fleet}; {sudo}ls; {env} A=1 {tools}ctl; {as_root}; {restart}; "
                        "{repair}; {chown}") == expected);
    for (const std::string_view name : advice_names)
        CHECK_NOTHROW(vformat_advice(fmt::format("{{{}}}", name), {}));
}

TEST_CASE("advice leaves names and paths as they are") {
    const std::string name = "sudo durabilityctl keep with sudo {ctl}";
    const InstalledAs installed(workspace);
    CHECK(format_advice("{0}: see {ctl} topics", name) == name + ": see durabilityctl topics");
    CHECK(cited(ctl_command("keep", name)) == "durabilityctl keep '" + name + "'");
    CHECK(fleet_command("revoke", "-r") == "durability-fleet revoke -- -r");
}

}  // namespace advice_test
