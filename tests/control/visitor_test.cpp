#include "control/visitor.hpp"

#include <catch2/catch.hpp>

#include <array>

namespace visitor_test {

using namespace durability;
using namespace durability::control;
using namespace std::chrono_literals;
using Catch::Contains;

enum class Color : std::uint8_t {
    red,
    green,
    blue
};

std::string_view name(Color color) {
    return std::array{"red", "green", "blue"}.at(static_cast<std::size_t>(color));
}

struct Wheel {
    std::uint32_t size{0};
    friend bool operator==(const Wheel&, const Wheel&) = default;
};

struct Cart {
    std::string label{};
    std::int16_t tilt{-1};
    std::uint64_t load{5};
    bool is_parked{false};
    Color color{Color::green};
    std::optional<std::chrono::nanoseconds> age{};
    std::vector<Wheel> wheels{};
    std::optional<Wheel> spare{};
    friend bool operator==(const Cart&, const Cart&) = default;
};

void fields(const Visitor& v, Wheel& wheel) {
    v.required("size", wheel.size);
    v.check(wheel.size < 100, "too large");
}

void fields(const Visitor& v, Cart& cart) {
    v.optional_name("label", cart.label);
    v.field_if(cart.tilt != -1, "tilt", cart.tilt);
    v.field("load", cart.load);
    v.optional("parked", cart.is_parked);
    v.field("color", cart.color, enum_up_to<Color::blue>);
    v.optional("age_ns", cart.age);
    v.field("wheels", cart.wheels);
    v.output("count", cart.wheels.size());
    if (Wheel* const spare = v.group("size", cart.spare)) fields(v, *spare);
}

template <class Format = ByType>
std::string written(Cart cart, Format format = {}) {
    return to_text(Visitor::write([&](const Visitor& v) { format(v, cart); }));
}

template <class Format = ByType>
Result<Cart> cart_of(const std::string& text, Format format = {}) {
    Cart cart;
    return Visitor::read(Json::parse(text), [&](const Visitor& v) { format(v, cart); }).map([&] {
        return cart;
    });
}

std::string error_of(const std::string& text) {
    const auto cart = cart_of(text);
    return cart ? "accepted" : cart.error().detail;
}

TEST_CASE("one list of fields writes members in its order, and reads them back") {
    const Cart cart{"a", -7, UINT64_MAX, true, Color::blue, 0ns, {{1}, {2}}, Wheel{3}};
    const std::string text =
        R"({"label":"a","tilt":-7,"load":18446744073709551615,"parked":true,"color":"blue",)"
        R"("age_ns":0,"wheels":[{"size":1},{"size":2}],"count":2,"size":3})";
    CHECK(written(cart) == text);
    CHECK(cart_of(text).value() == cart);
}

TEST_CASE("a visitor writes optional members only if they have a value") {
    CHECK(written({}) == R"({"load":5,"color":"green","wheels":[],"count":0})");
}

TEST_CASE("a visitor tolerates missing members, unknown members and unknown enum values") {
    CHECK(cart_of("{}").value() == Cart{});
    CHECK(cart_of(R"({"wings":[2],"color":"pink","count":"x"})").value() == Cart{});
}

TEST_CASE("an assumed value replaces only a missing member") {
    const auto format = [](const Visitor& v, Cart& cart) {
        v.assume(cart.load, std::uint64_t{9});
        v.field("load", cart.load);
    };
    CHECK(cart_of("{}", format).value().load == 9);
    CHECK(cart_of(R"({"load":1})", format).value().load == 1);
    CHECK(written({}, format) == R"({"load":5})");
}

TEST_CASE("a visitor carries a name that is not UTF-8 in a second member") {
    const Cart cart{.label = "a\xff"};
    CHECK_THAT(written(cart), Contains(R"("label_hex":"61ff")"));
    CHECK(cart_of(written(cart)).value() == cart);
    CHECK(cart_of(R"({"label":"b","label_hex":"6g"})").value().label == "b");
}

TEST_CASE("a value of the wrong type fails a strict visitor, and is skipped by a lenient one") {
    const std::string text = GENERATE("7",
                                      R"({"label":1})",
                                      R"({"load":"1"})",
                                      R"({"load":7e99})",
                                      R"({"tilt":null})",
                                      R"({"parked":1})",
                                      R"({"color":2})",
                                      R"({"wheels":{"size":1}})");
    CAPTURE(text);
    CHECK_FALSE(cart_of(text));
    CHECK(cart_of(text, or_default).value() == Cart{});
}

TEST_CASE("required members and checks bind each reader, but no writer") {
    CHECK_THAT(error_of(R"({"wheels":[{}]})"), Contains("'size' not found"));
    CHECK(error_of(R"({"size":100})") == "too large");
    CHECK_FALSE(cart_of(R"({"wheels":[{}]})", or_default));
    CHECK_FALSE(cart_of(R"({"size":100})", or_default));
    CHECK_THAT(written({.spare = Wheel{100}}), Contains(R"("size":100)"));
}

}  // namespace visitor_test
