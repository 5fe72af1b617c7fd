// How the answers of several domains become one.
#include "runtime/requests.hpp"

#include "runtime/gather.hpp"

#include <catch2/catch.hpp>

namespace requests_test {

using namespace durability;
using namespace durability::runtime;

TEST_CASE("gathered answers come after the last one, in the order of the targets") {
    using Target = std::function<void(int)>;
    Target first;
    Target second;
    std::vector<int> answers;
    gather<int>(
        std::vector{&first, &second},
        [](Target& target, auto answer) { target = std::move(answer); },
        [&](std::vector<int> all) { answers = std::move(all); });
    second(2);
    CHECK(answers.empty());
    first(1);
    CHECK(answers == std::vector{1, 2});
}

TEST_CASE("a request fails if any domain fails, or if none has the topic") {
    const auto dismissed = [](const std::vector<Result<std::uint64_t>>& answers) {
        const auto sum = combine(Dismiss{"map"}, answers);
        return sum ? std::to_string(*sum) : sum.error().detail;
    };
    CHECK(dismissed({2U, 0U, 1U}) == "3");
    CHECK(dismissed({0U, 0U}) == "dismiss map: no such topic has anything to dismiss");
    CHECK(dismissed({1U, fail(Errc::io, "first"), fail(Errc::io, "second")}) == "first");
}

}  // namespace requests_test
