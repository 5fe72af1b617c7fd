// fleet.yaml as people write it.
#include "fleet/settings/settings.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>

namespace durability::fleet::settings_test {

TEST_CASE("the settings are read in their usual spellings") {
    const auto settings =
        parse_settings("/etc/d/fleet.yaml",
                       "\xef\xbb\xbfName: r17\r\n"
                       "servers: ['nats://a.example', '192.0.2.7:4333']\r\n"
                       "tls: { ca: ca.pem, certificate: /c.pem, key: k/r.key }\r\n"
                       "send: /map\r\n"
                       "receive:\r\n  - /site/*\r\n  - Orders\r\n"
                       "every: 1 min\r\nmax_rate: 1 MiB/s\r\ndomain: 7\r\n");
    REQUIRE(settings);
    CHECK(to_text(*settings) == R"(name: "r17"
servers: ["a.example:4222", "192.0.2.7:4333"]
tls: { ca: "/etc/d/ca.pem", certificate: "/c.pem", key: "/etc/d/k/r.key" }
send: ["rt/map"]
receive: ["rt/site/*", "Orders"]
every: 1min
max_rate: 1MiB
domain: 7
)");
}

TEST_CASE("the settings of the last release mean what they meant") {
    const auto [file, server, domain] = GENERATE(table<std::string, std::string, std::string>(
        {{"fleet.yaml", "127.0.0.1", ""}, {"inherited/fleet.yaml", "a.example", "domain: 0\n"}}));
    CAPTURE(file);
    const auto settings =
        parse_settings("/etc/d/fleet.yaml",
                       test::content_of(test::source_path("tests/released/bcd11f60/" + file)));
    REQUIRE(settings);
    CHECK(to_text(*settings) == "name: \"r17\"\nservers: [\"" + server + R"(:4222"]
tls: { ca: "/etc/d/fleet-ca.pem", certificate: "/etc/d/fleet.pem", key: "/etc/d/fleet.key" }
send: ["rt/map"]
receive: ["rt/site_map"]
every: 10s
max_rate: 256KiB
)" + domain);
}

TEST_CASE("the example configuration is valid") {
    const auto settings = load_settings(test::source_path("config/fleet/fleet.yaml"));
    REQUIRE(settings);
    CHECK(settings->policy.sends("rt/map"));
    CHECK(settings->policy.receives("rt/site_map"));
}

TEST_CASE("a mistake is named with its line and fix") {
    const std::string sound = "name: r17\nservers: a\ntls: none\n";
    const auto [text, place, fix] = GENERATE_COPY(table<std::string, std::string, std::string>(
        {{"name: r17\nservers: a\n", "f:1:1", "or 'tls: none'"},
         {"name: R 17\nservers: a\ntls: none\n", "f:1:7", "use 1 to 64 of a-z"},
         {"name: r17\nservers: []\ntls: none\n", "f:2:10", "write HOST"},
         {"name: r17\nservers: a\ntls: false\n", "f:3:6", "or 'tls: none'"},
         {"name: r17\nservers: a\ntls: {ca: a, cert: b, key: c}\n", "f:3:14", "'certificate'?"},
         {"name: site\nservers: a\ntls: none\nreceive: [/a]\n", "f:4:10", "remove it"},
         {sound + "recieve: [/a]\n", "f:4:1", "did you mean 'receive'?"},
         {sound + "send: /a, /b\n", "f:4:7", "write a list"},
         {sound + "send: ['/*']\nreceive: [/site_map]\n", "f:5:11", "one owner"},
         {sound + "every:\n\ndomain: 1\n", "f:4:1", "such as 10s"},
         {sound + "every: 0s\n", "f:4:8", "from 100ms"},
         {sound + "max_rate: 0\n", "f:4:11", "at least 8KiB"},
         {sound + "domain: 233\n", "f:4:9", "0 to 232"}}));
    const auto settings = parse_settings("f", text);
    REQUIRE(!settings);
    CHECK_THAT(config::to_text(settings.error()), Catch::Contains(place) && Catch::Contains(fix));
}

}  // namespace durability::fleet::settings_test
