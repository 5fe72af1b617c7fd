// Heads come from the server, and are not trusted.
#include "fleet/protocol/head.hpp"

#include "fleet/protocol/json.hpp"

#include <catch2/catch.hpp>

namespace durability::fleet::head_test {

Head sound_head() {
    const Entry entry{"a b.*", to_id(2), 'b', 300'000, std::string(64, 'f'), 7, 8};
    return {to_id(1), to_id(2), 5, to_id(3), {entry}, {}, {}, {{"rt/*"}, {}, {"text"}}, 9};
}

TEST_CASE("a head is read as it was written, and any topic name gives a plain subject") {
    const Head head = sound_head();
    CHECK((parse_head(encode_head(head)).value() == head));
    CHECK_THAT(part_subject("r1", head.topics.front(), 1),
               Catch::Matches(R"(dur\.r1\.part\.[0-9a-f]{32}\.0{15}2\.b\.1)"));
}

TEST_CASE("a head with a wrong value is refused whole") {
    const auto [from, to] = GENERATE(table<std::string, std::string>(
        {{R"("size":300000)", R"("size":0)"},
         {R"("size":300000)", R"("size":-1)"},
         {R"("size":300000)", R"("size":99999999999)"},
         {R"("slot":"b")", R"("slot":">")"},
         {R"("count":5)", R"("count":18446744073709551615)"},
         {R"("incarnation":"0000000000000002")", R"("incarnation":"*")"},
         {R"("topics")", R"("misspelt")"},
         {R"("former":[])", R"("former":)" + std::string(1'000, '[') + std::string(1'000, ']')},
         {R"("older":[])", R"("older":7)"},
         {R"("version":1)", R"("version":2)"}}));
    CAPTURE(to);
    const Buffer bytes = encode_head(sound_head());
    std::string text(bytes.begin(), bytes.end());
    text.replace(text.find(from), from.size(), to);
    const auto head = parse_head(bytes_of(text));
    REQUIRE(!head);
    CHECK(head.error().code == (to == R"("version":2)" ? Errc::version : Errc::corrupt));
}

TEST_CASE("a head cannot have a current state emptied") {
    Head head = sound_head();
    head.spent = head.topics;
    CHECK(!parse_head(encode_head(head)));
}

}  // namespace durability::fleet::head_test
