// What `durabilityd --check-config` and `durabilityctl setup` say about a keystore.
#include "secured_world.hpp"

#include "config/keystore_access.hpp"
#include "support/file_content.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <functional>

#include <unistd.h>

namespace durability::interop::configuration_test {
namespace {

namespace fs = std::filesystem;
using Catch::Contains;
using test::Ran;

constexpr int exit_configuration = 78;

class Host {
  public:
    Host() { keystore.add("/durabilityd"); }

    [[nodiscard]] std::string file(const std::string& name) const {
        return keystore.path("/durabilityd", name);
    }
    void replace(const std::string& name, const std::string& content) const {
        fs::remove(file(name));
        std::ofstream(file(name)) << content;
    }
    [[nodiscard]] Ran check_text(const std::string& text, Words prefix = {"env"}) const {
        prefix.insert(prefix.end(),
                      {test::program_path("durabilityd"),
                       "--check-config",
                       "--quiet",
                       "--config",
                       folder.write("d.yaml", text)});
        return run(prefix);
    }
    [[nodiscard]] Ran check(const std::string& more = "", const Words& prefix = {"env"}) const {
        return check_text("security: { keystore: " + keystore.path() + " }\n" + more, prefix);
    }
    // The output as one line.
    [[nodiscard]] Ran set_up(const std::string& enable, const std::string& path) const {
        Ran ran = run({"env",
                       "ROS_DISTRO=jazzy",
                       "ROS_SECURITY_ENABLE=" + enable,
                       "ROS_SECURITY_KEYSTORE=" + path,
                       test::program_path("durabilityctl"),
                       "setup",
                       "--yes",
                       "--config",
                       folder.path("d.yaml"),
                       "--socket",
                       folder.path("control.sock")});
        std::ranges::replace(ran.output, '\n', ' ');
        return ran;
    }
    [[nodiscard]] std::string text() const { return test::content_of(folder.path("d.yaml")); }

    test::Keystore keystore;
    test::ScratchFolder folder;

  private:
    static Ran run(const Words& words) {
        test::Process process({words.front(), {words.begin() + 1, words.end()}, {}});
        const auto ended = process.wait(patience);
        return {ended ? ended->status : -1, process.output()};
    }
};

void expect_one(const Ran& ran, int status, const Words& texts) {
    INFO(ran.output);
    CHECK(ran.status == status);
    const std::string_view gravity = status == 0 ? ": warning: " : ": error: ";
    CHECK(ran.output.find(gravity) != std::string::npos);
    CHECK(ran.output.find(gravity) == ran.output.rfind(gravity));
    for (const std::string& text : texts)
        CHECK_THAT(ran.output, Contains(text));
}

}  // namespace

TEST_CASE("check-config accepts a sound enclave without the keystore's private folder",
          "[configuration]") {
    const Host host;
    fs::remove_all(host.keystore.path() + "/private");
    const Ran ran = host.check();
    CHECK(ran.status == 0);
    CHECK(ran.output == "");
}

TEST_CASE("check-config names the wrong file of an enclave and the fix", "[configuration]") {
    const Host other;
    const auto foreign = [&](const std::string& name) {
        return
            [&other, name](Host& host) { host.replace(name, test::content_of(other.file(name))); };
    };
    struct Case {
        std::string file;
        std::function<void(Host&)> spoil;
        Words texts;
    };
    const std::vector<Case> cases{
        {"cert.pem",
         [](Host& host) { fs::remove_all(host.file("")); },
         {"ros2 security create_enclave /"}},
        {"key.pem", [](Host& host) { fs::remove(host.file("key.pem")); }, {"No such file", "copy"}},
        {"identity_ca.cert.pem",
         [](Host& host) { fs::remove_all(host.keystore.path() + "/public"); },
         {"cp -rL"}},
        {"key.p11",
         [](Host& host) { host.replace("key.p11", "pkcs11:"); },
         {"PKCS #11", "key.pem"}},
        {"key.pem", foreign("key.pem"), {"is not the key of cert.pem", "create_enclave"}},
        {"key.pem", [](Host& host) { host.replace("key.pem", "x"); }, {"no private key"}},
        {"cert.pem", foreign("cert.pem"), {"does not lead to the identity CA", "create_enclave"}},
        {"permissions.p7s", foreign("permissions.p7s"), {"permissions CA", "create_permission"}},
        {"governance.p7s", foreign("governance.p7s"), {"permissions CA", "sign governance.xml"}},
        {"cert.pem", [](Host& host) { host.keystore.revoke("/durabilityd"); }, {"is revoked"}},
        {"crl.pem", [](Host& host) { host.replace("crl.pem", ""); }, {"is empty"}},
        {"crl.pem",
         [](Host& host) {
             Host issuer;
             issuer.keystore.revoke("/durabilityd");
             host.replace("crl.pem", test::content_of(issuer.file("crl.pem")));
         },
         {"not signed by the identity CA"}},
        {"cert.pem",
         [](Host& host) {
             host.replace(
                 "cert.pem",
                 test::content_of(host.file("cert.pem")) + test::content_of(host.file("key.pem")));
         },
         {"holds a private key"}},
    };
    for (const Case& one : cases) {
        Host host;
        one.spoil(host);
        Words texts = one.texts;
        texts.push_back(host.file(one.file));
        expect_one(host.check("domains: [0, 1]\n"), exit_configuration, texts);
    }
}

TEST_CASE("check-config refuses options that do not fit the keystore", "[configuration]") {
    const Host host;
    const auto expect = [](const Ran& ran, const Words& texts) {
        expect_one(ran, exit_configuration, texts);
    };
    expect(host.check("domains: [231]\n"), {host.file("governance.p7s"), "domain 231"});
    expect(host.check("limits: { grants: 4 }\n"), {host.file("permissions.p7s"), "limits.grants"});
    expect(host.check("network: { discovery_servers: [127.0.0.1] }\n"),
           {"network.discovery_servers", "security.keystore"});
    expect(host.check_text("security: { enclave: /robot }\n"), {"needs security.keystore"});
    expect(host.check_text("security: { keystore: /k, enclave: /../private }\n"),
           {"not the name of an enclave"});
    expect(host.check_text("security: { keystore: " + host.file("") + " }\n"), {"holds enclaves/"});
    expect(host.check_text("security: { keystore: /home/no-such-user/keystore }\n"),
           {"hides /home"});
}

TEST_CASE("check-config warns of dates and of denied topics", "[configuration]") {
    Host host;
    host.keystore.add("/durabilityd", {.certificate = {.not_after = "2021-01-01T00:00:00"}});
    expect_one(host.check(), 0, {host.file("cert.pem"), "expired at 2021", "create_enclave"});
    host.keystore.add("/durabilityd", {.grant = {.not_before = "2090-01-01T00:00:00"}});
    expect_one(host.check(), 0, {host.file("permissions.p7s"), "set the clock", "stays silent"});
    host.keystore.add("/durabilityd", {.grant = {.not_after = date_in(48h)}});
    expect_one(host.check(), 0, {"expire at", "renew"});
    host.keystore.add("/durabilityd", {.publish = {"rt/map"}});
    expect_one(host.check("topics: [{ topic: /map }, { topic: /plan }, { topic: /a* }, "
                          "{ topic: /b, serve: never }]\n"),
               0,
               {"topics[1].topic", host.file("permissions.p7s"), "to publish rt/plan"});
}

TEST_CASE("the advice for an expired or revoked certificate has every step", "[configuration]") {
    Host host;
    const bool is_revoked = GENERATE(true, false);
    if (is_revoked) {
        host.keystore.revoke("/durabilityd");
    } else {
        host.keystore.add("/durabilityd", {.certificate = {.not_after = "2021-01-01T00:00:00"}});
    }
    expect_one(host.check(),
               is_revoked ? exit_configuration : 0,
               {"remove cert.pem and key.pem",
                "ros2 security create_enclave",
                "ros2 security create_permission",
                "copy the enclave again"});
}

TEST_CASE("an outdated revocation list is named, and still revokes", "[configuration]") {
    SecuredWorld world;
    world.keystore.revoke(lower_enclave, "/durabilityd", {.not_after = "2021-01-01T00:00:00"});
    const std::string list = world.keystore.path("/durabilityd", "crl.pem");
    expect_one(Host().check_text(world.security_section("/durabilityd")),
               0,
               {list, "2021-01-01", "nextUpdate"});
    world.start_daemon();
    CHECK_THAT(world.event("CredentialsExpiring"), Contains(list) && Contains("nextUpdate"));
    CHECK_THAT(run_tool(world, {"status"}), Contains("Needs attention") && Contains(list));
    const auto writer = world.writer({}, "latched_revoked", {"--count", "1"});
    world.event("AuthenticationFailed", "is revoked");
}

TEST_CASE("an unreadable key is reported with the command that opens it", "[configuration]") {
    const Host host;
    const Config::Security options{host.keystore.path()};
    const config::Account stranger{::getuid() + 1, {}};
    const config::Account colleague{::getuid() + 1, {::getegid()}};
    for (const auto& entry : fs::recursive_directory_iterator(options.keystore))
        fs::permissions(entry, fs::perms(0755));
    fs::permissions(options.keystore, fs::perms(0710));
    CHECK(config::first_closed_path(options, stranger).has_value());
    CHECK(config::first_closed_path(options, colleague) == std::nullopt);
    fs::permissions(host.file("key.pem"), fs::perms::none);
    CHECK(config::first_closed_path(options, colleague) == host.file("key.pem"));

    // Without these capabilities root too heeds the mode of a file.
    const Words prefix = ::geteuid() == 0
                             ? Words{"setpriv", "--bounding-set=-dac_override,-dac_read_search"}
                             : Words{"env"};
    expect_one(host.check("", prefix),
               exit_configuration,
               {"Permission denied", "chgrp durabilityd " + host.file("key.pem")});
}

TEST_CASE("setup takes the keystore from the environment, and says what is missing",
          "[configuration]") {
    const Host host;
    const std::string keystore = host.keystore.path();
    const std::string setting = "keystore: \"" + keystore + "\"";
    host.folder.write("d.yaml", "");
    CHECK_THAT(host.set_up("True", keystore).output, Contains("ROS_SECURITY_KEYSTORE is ignored"));
    CHECK_THAT(host.set_up("true", "").output, Contains("without ROS_SECURITY_KEYSTORE"));
    CHECK(host.set_up("true", "keystore").status == exit_configuration);
    CHECK(host.text() == "");

    CHECK_THAT(host.set_up("true", keystore + "/").output,
               Contains("(was none)") && !Contains("no enclave"));
    CHECK(host.text() == "security:\n  " + setting + "\n");
    CHECK_THAT(host.set_up("true", keystore).output, Contains("Nothing to change"));
    CHECK_THAT(host.set_up("false", keystore).output, Contains("security.keystore stays"));
    // The configured keystore is taken for a copy of the one that the unit hides.
    CHECK_THAT(host.set_up("true", "/home/no-such-user/k").output, Contains("Nothing to change"));

    // Without an enclave the daemon could not start, so nothing is written.
    const std::string robot = "security: { keystore: /old, enclave: /robot }  # ours\n";
    host.folder.write("d.yaml", robot);
    const auto refused = host.set_up("true", keystore);
    CHECK(refused.status == exit_configuration);
    CHECK_THAT(refused.output, Contains("no enclave") && Contains(keystore + " /robot"));
    CHECK(host.text() == robot);
    host.folder.write("d.yaml", "");
    CHECK(host.set_up("true", "/home/no-such-user/k").status == exit_configuration);
    CHECK(host.text() == "");

    // Nor with a key that belongs to another certificate.
    fs::copy_file(keystore + "/private/ca.key.pem",
                  host.file("key.pem"),
                  fs::copy_options::overwrite_existing);
    CHECK_THAT(host.set_up("true", keystore).output, Contains("could not start"));
    CHECK(host.text() == "");
}

}  // namespace durability::interop::configuration_test
