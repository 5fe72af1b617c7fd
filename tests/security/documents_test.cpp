// Governance and permissions documents, as sros2 and people write them.
#include "security/access_control/date_time.hpp"
#include "security/access_control/governance.hpp"
#include "security/access_control/permissions.hpp"
#include "security/access_control/subject_name.hpp"

#include "support/keystore.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::security::documents_test {
namespace {

using Catch::Contains;
using Names = std::vector<std::string>;

Buffer bytes(std::string_view text) {
    return {text.begin(), text.end()};
}

std::string replaced(std::string text, std::string_view old, std::string_view by) {
    const auto at = text.find(old);
    REQUIRE(at != std::string::npos);
    return text.replace(at, old.size(), by);
}

std::string grant_xml(std::string_view rules, std::string_view subject = "CN=/a") {
    return fmt::format(
        "<grant name='g'><subject_name>{}</subject_name><validity>"
        "<not_before>2020-01-01T00:00:00</not_before><not_after>2030-01-01T00:00:00</not_after>"
        "</validity>{}</grant>",
        subject,
        rules);
}

Result<Permissions> permissions_with(std::string_view grants, std::size_t limit = 100) {
    return parse_permissions(bytes(fmt::format("<dds><permissions>{}</permissions></dds>", grants)),
                             limit);
}

Grant grant_with(std::string_view rules) {
    const auto permissions = permissions_with(grant_xml(rules));
    if (!permissions) FAIL(permissions.error().text());
    return permissions->grants.at(0);
}

// A rule about publishing in domain 0.
std::string rule(std::string_view kind, std::string_view topic, const Names& partitions = {}) {
    std::string list;
    for (const std::string& partition : partitions)
        list += "<partition>" + partition + "</partition>";
    return fmt::format(
        "<{0}_rule><domains><id>0</id></domains><publish><topics><topic>{1}</topic></topics>{2}"
        "</publish></{0}_rule>",
        kind,
        topic,
        list.empty() ? "" : "<partitions>" + list + "</partitions>");
}

std::string governance_error(const std::string& xml) {
    const auto governance = parse_governance(bytes(xml), 0, 100);
    return governance ? "accepted" : governance.error().text();
}

}  // namespace

TEST_CASE("a governance gives each level its kind, and a topic its first rule") {
    test::GovernanceSpec spec;
    spec.discovery = "SIGN_WITH_ORIGIN_AUTHENTICATION";
    spec.liveliness = "NONE";
    spec.message = "ENCRYPT_WITH_ORIGIN_AUTHENTICATION";
    spec.topics = {test::TopicRuleSpec::open("rt/open*"),
                   {"rt/*", true, false, false, true, "SIGN", "ENCRYPT"}};
    const auto governance = parse_governance(bytes(test::governance_xml(spec)), 230, 100);
    REQUIRE(governance.has_value());
    CHECK_FALSE(governance->allow_unauthenticated);
    CHECK(governance->join_control);
    CHECK(governance->discovery == ProtectionLevel{ProtectionKind::sign, true});
    CHECK(governance->liveliness == ProtectionLevel{});
    CHECK(governance->message == ProtectionLevel{ProtectionKind::encrypt, true});
    REQUIRE(governance->topics.size() == 2);
    CHECK(governance->topics[1] ==
          TopicGovernance{
              "rt/*", true, false, false, true, {ProtectionKind::sign}, ProtectionKind::encrypt});
    CHECK(governance->rule_for("rt/open/door") == governance->topics.data());
    CHECK(governance->rule_for("rt/a/b") == &governance->topics[1]);
    CHECK(governance->rule_for("rq/a") == nullptr);
    CHECK(parse_governance(bytes(test::governance_xml(spec)), 231, 100).error().code ==
          Errc::not_found);
}

TEST_CASE("the first domain rule that names the domain counts") {
    const auto domain_rule = [](std::string_view domains, const std::string& message) {
        const std::string whole = test::governance_xml({.message = message});
        const auto begin = whole.find("</domains>");
        return fmt::format("<domain_rule><domains>{}{}",
                           domains,
                           whole.substr(begin, whole.find("</domain_access_rules>") - begin));
    };
    const Buffer xml = bytes("<dds><domain_access_rules>" +
                             domain_rule("<id>7</id><id_range><max>2</max></id_range>", "NONE") +
                             domain_rule("<id_range><min>5</min></id_range>", "ENCRYPT") +
                             "</domain_access_rules></dds>");
    for (const std::uint32_t domain : {0U, 2U, 7U})
        CHECK(parse_governance(xml, domain, 100).value().message.kind == ProtectionKind::none);
    for (const std::uint32_t domain : {5U, 8U, 232U})
        CHECK(parse_governance(xml, domain, 100).value().message.kind == ProtectionKind::encrypt);
    CHECK_FALSE(parse_governance(xml, 3, 100).has_value());
}

TEST_CASE("a governance is accepted as people type it") {
    const std::string plain = test::governance_xml({});
    const auto expected = parse_governance(bytes(plain), 0, 100).value();
    for (const std::string& xml :
         {"\xef\xbb\xbf" + plain,
          "\r\n  \r\n" + plain + '\0',
          replaced(plain, "<dds>", "<!-- ours -->\n<dds xmlns:xsi='x' xsi:a='b'>"),
          replaced(plain, ">true<", ">\n  TRUE\n<"),
          replaced(plain, ">true<", ">1<"),
          replaced(plain, ">SIGN<", "> sign <"),
          replaced(plain, ">*<", "><![CDATA[*]]><"),
          replaced(
              plain, "</domains>", "</domains><enable_key_revision>0</enable_key_revision>")}) {
        CAPTURE(xml);
        const auto governance = parse_governance(bytes(xml), 0, 100);
        REQUIRE(governance.has_value());
        CHECK(governance->join_control);
        CHECK(governance->message == expected.message);
        CHECK(governance->topics == expected.topics);
    }
}

TEST_CASE("a wrong governance is refused with the line and the reason") {
    const std::string plain = test::governance_xml({});
    CHECK_THAT(governance_error(replaced(plain, ">SIGN<", ">SING<")),
               Contains("line 10: <rtps_protection_kind> is 'SING'"));
    CHECK_THAT(governance_error(replaced(plain, ">true<", ">yes<")), Contains("'yes'"));
    CHECK_THAT(governance_error(replaced(plain, "<min>0", "<min>-1")), Contains("not a domain id"));
    CHECK_THAT(governance_error(replaced(plain, "<min>0", "<min>231")), Contains("no domain"));
    const std::string kind = "<rtps_protection_kind>SIGN</rtps_protection_kind>";
    CHECK_THAT(governance_error(replaced(plain, kind, "")),
               Contains("lacks <rtps_protection_kind>"));
    CHECK_THAT(governance_error(replaced(plain, kind, kind + kind)), Contains("twice"));
    CHECK_THAT(
        governance_error(replaced(
            plain, kind, kind + "<rtps_psk_protection_kind>SIGN</rtps_psk_protection_kind>")),
        Contains("rtps_psk_protection_kind"));
    CHECK_THAT(governance_error(plain.substr(0, plain.size() / 2)), Contains("line "));
    CHECK_THAT(governance_error(test::permissions_xml("/a", {})), Contains("domain_access_rules"));
}

TEST_CASE("documents may have no DOCTYPE, no entities and no deep nesting") {
    CHECK_THAT(governance_error("<!DOCTYPE dds [<!ENTITY a 'b'>]><dds>&a;</dds>"),
               Contains("DOCTYPE"));
    CHECK_THAT(governance_error("<dds>&a;</dds>"), Contains("undefined entity"));
    std::string deep;
    for (int i = 0; i < 100'000; ++i)
        deep += "<a>";
    CHECK_THAT(governance_error(deep), Contains("nested too deeply"));
}

TEST_CASE("the first rule of a grant that fits decides, then the default") {
    const Grant grant = grant_with(rule("allow", "rt/cmd_safe") + rule("deny", "rt/cmd*") +
                                   rule("allow", "rt/*") + "<default>DENY</default>");
    CHECK(grant.may_publish(0, "rt/cmd_safe", {}));
    CHECK_FALSE(grant.may_publish(0, "rt/cmd_vel", {}));
    CHECK(grant.may_publish(0, "rt/a/map", {}));
    CHECK_FALSE(grant.may_publish(0, "rq/map", {}));
    CHECK_FALSE(grant.may_publish(1, "rt/map", {}));
    CHECK_FALSE(grant.may_subscribe(0, "rt/map", {}));
    CHECK(grant.may_join(0));
    CHECK_FALSE(grant.may_join(1));

    const Grant lenient = grant_with(rule("deny", "secret") + "<default>ALLOW</default>");
    CHECK(lenient.may_join(0));
    CHECK(lenient.may_publish(0, "other", {"p"}));
    CHECK_FALSE(lenient.may_publish(0, "secret", {"p"}));
    CHECK_FALSE(lenient.may_publish(0, std::string("secret\0x", 8), {}));
    CHECK_FALSE(grant_with("").may_publish(0, "t", {}));

    const Grant banned =
        grant_with("<deny_rule><domains><id>0</id></domains></deny_rule><default>ALLOW</default>");
    CHECK_FALSE(banned.may_join(0));
    CHECK_FALSE(banned.may_subscribe(0, "t", {}));
    CHECK(banned.may_join(1));
}

TEST_CASE("an allow rule must cover all partitions, and a deny rule any") {
    const Grant plain = grant_with(rule("allow", "t"));
    CHECK(plain.may_publish(0, "t", {""}));
    CHECK_FALSE(plain.may_publish(0, "t", {"a"}));
    CHECK_FALSE(plain.may_publish(0, "t", {"*"}));

    const Grant some = grant_with(rule("allow", "t", {"?", "robot*"}));
    CHECK(some.may_publish(0, "t", {"a", "robot1"}));
    CHECK(some.may_publish(0, "t", {"robot1*"}));
    CHECK_FALSE(some.may_publish(0, "t", {"a", "other"}));
    CHECK_FALSE(some.may_publish(0, "t", {}));
    CHECK_FALSE(some.may_publish(0, "t", {"*"}));

    const Grant most = grant_with(rule("deny", "t", {"secret", "x*"}) + rule("allow", "t", {"*"}));
    CHECK(most.may_publish(0, "t", {}));
    CHECK(most.may_publish(0, "t", {"a", "b*"}));
    for (const std::string partition : {"secret", "s*t", "*", "xy", "?y", "xy*"})
        CHECK_FALSE(most.may_publish(0, "t", {"a", partition}));
}

TEST_CASE("data tags never allow and always deny, and a relay may not subscribe") {
    const auto tagged = [](std::string_view kind) {
        return replaced(
            rule(kind, "t"),
            "</publish>",
            "<data_tags><tag><name>n</name><value>v</value></tag></data_tags></publish>");
    };
    CHECK_FALSE(grant_with(tagged("allow")).may_publish(0, "t", {}));
    CHECK_FALSE(grant_with(tagged("deny") + rule("allow", "t")).may_publish(0, "t", {}));
    const std::string relay =
        replaced(replaced(rule("allow", "t"), "<publish>", "<relay>"), "</publish>", "</relay>");
    CHECK_FALSE(grant_with(relay).may_subscribe(0, "t", {}));
}

TEST_CASE("permissions with a misspelt rule or too many entries are refused whole") {
    CHECK_THAT(permissions_with(grant_xml("<deny_rules/>")).error().text(),
               Contains("did you mean <deny_rule>?"));
    CHECK_THAT(permissions_with(grant_xml(replaced(rule("deny", "t"), "<topic>t</topic>", "t")))
                   .error()
                   .text(),
               Contains("in place of an element"));
    const std::string grants = grant_xml(rule("allow", "a") + rule("deny", "b"));
    CHECK(permissions_with(grants, 7).value().entries == 7);
    CHECK(permissions_with(grants, 6).error().code == Errc::resource_limit);
}

TEST_CASE("a subject gets the first grant that names it") {
    const auto permissions =
        permissions_with(grant_xml("", "CN=/a/b") + grant_xml("") + grant_xml("")).value();
    CHECK(permissions.grant_of({{"CN", "/a"}}) == &permissions.grants[1]);
    CHECK(permissions.grant_of({{"CN", "/b"}}) == nullptr);
}

TEST_CASE("subject names are compared by their attributes") {
    const std::vector<NameAttribute> subject{
        {"C", "DE"}, {"O", "Acme, Inc."}, {"CN", "/r1/arm"}, {"emailAddress", "a+b@acme.example"}};
    for (const char* const written :
         {R"(emailAddress=a\+b@acme.example,CN=/r1/arm,O=Acme\, Inc.,C=DE)",
          "C = DE, O = \"Acme, Inc.\",\n  cn = /r1/arm; E=a+b@acme.example ",
          R"(C=DE,O=Acme\2C Inc.,CN=/r1/arm+EMAIL=a+b@acme.example)",
          "/C=DE/O=Acme, Inc./CN=/r1/arm/emailAddress=a+b@acme.example"}) {
        CAPTURE(written);
        CHECK(names_subject(written, subject));
    }
    for (const char* const written : {"",
                                      "*",
                                      "CN=/r1/arm",
                                      "C=DE,O=Acme, Inc.,CN=/r1/Arm,E=a+b@acme.example",
                                      "C=DE,O=Acme, Inc.,CN=/r1/arm,E=a+b@acme.example,OU=x"}) {
        CAPTURE(written);
        CHECK_FALSE(names_subject(written, subject));
    }
    CHECK_FALSE(names_subject("CN=a,O=b", {{"CN", "a,O=b"}}));
    CHECK_FALSE(names_subject("", {}));
}

TEST_CASE("the dates of a grant have a zone, or are UTC") {
    const WallTime noon = wall_time_of(1'935'403'200);
    CHECK(utc_text(noon) == "2031-05-01 12:00:00 UTC");
    for (const char* const text : {"2031-05-01T12:00:00",
                                   "2031-05-01T12:00:00.250Z",
                                   "2031-05-01T14:30:00+02:30",
                                   "2031-04-30T24:00:00-12:00"})
        CHECK(parse_date_time(text) == noon);
    CHECK(parse_date_time("9999-12-31T23:59:59") == WallTime::max());
    for (const char* const text :
         {"", "2031-05-01", "2031-02-29T00:00:00", "2031-05-01T24:00:01", "2031-05-01T12:00:00+2"})
        CHECK_FALSE(parse_date_time(text).has_value());
}

}  // namespace durability::security::documents_test
