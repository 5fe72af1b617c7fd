#include "service/clients/answer_board.hpp"

#include <fmt/format.h>

namespace durability::service {

namespace {

// Of one process, so that they fit one USER_DATA.
constexpr std::size_t most_answers = 1'000;
// A later answer may displace one of this age, which has outlasted any outage within a lease.
constexpr Duration answer_lifetime = std::chrono::seconds{60};

}  // namespace

void AnswerBoard::greet(const GuidPrefix& participant) {
    if (processes_.try_emplace(process_of(participant)).second) unsent_.insert(participant);
}

void AnswerBoard::answer(const Guid& endpoint,
                         std::uint64_t question,
                         std::string_view verdict,
                         MonoTime now) {
    std::deque<Answer>& answers = processes_[process_of(endpoint.prefix)];
    std::erase_if(answers, [&](const Answer& one) {
        return one.endpoint == endpoint || now > after(one.given, answer_lifetime);
    });
    if (answers.size() == most_answers) answers.pop_front();
    answers.push_back(
        {endpoint, fmt::format("{}={},{};", to_hex(to_octets(endpoint)), question, verdict), now});
    unsent_.insert(endpoint.prefix);
}

void AnswerBoard::flush(MonoTime now) {
    for (const GuidPrefix& participant : std::exchange(unsent_, {})) {
        std::string text = fmt::format("durabilityd.answers={};", to_hex(ingest_.octets));
        for (const Answer& answer : processes_.at(process_of(participant)))
            text += answer.text;
        replay_.send_message(participant, Buffer(text.begin(), text.end()), now);
    }
}

}  // namespace durability::service
