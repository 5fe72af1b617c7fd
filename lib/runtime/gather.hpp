// Joins the answers to questions that are asked at the same time. Not thread-safe.
#pragma once

#include "base/invariant.hpp"

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace durability::runtime {

// Calls `ask(*target, answer)` for each target, which may call `answer` once, at once or later.
// After the last answer, `done` gets all of them in the order of the targets.
template <class T, class Targets, class Ask, class Finish>
void gather(const Targets& targets, const Ask& ask, Finish done) {
    struct State {
        std::vector<T> answers;
        std::size_t missing;
        Finish finish;
    };
    invariant(!targets.empty(), "a question has a target");
    const auto state = std::make_shared<State>(
        State{std::vector<T>(targets.size()), targets.size(), std::move(done)});
    for (std::size_t i = 0; i < targets.size(); ++i) {
        ask(*targets[i], [state, i](T answer) {
            state->answers[i] = std::move(answer);
            if (--state->missing == 0) state->finish(std::move(state->answers));
        });
    }
}

}  // namespace durability::runtime
