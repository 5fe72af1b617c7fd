#include "service/clients/answer_board.hpp"

#include "base/md5.hpp"
#include "discovery/direct_messages.hpp"
#include "discovery/peer_facts.hpp"

#include <fmt/format.h>

namespace durability::service {

namespace {

// Of one process, so that they fit one USER_DATA.
constexpr std::size_t most_answers = 1'000;
// A later answer may displace one of this age, which has outlasted any outage within a lease.
constexpr Duration answer_lifetime = std::chrono::seconds{60};

constexpr std::size_t most_counterparts = 4'096;

// A server keeps the endpoints of an earlier run, so the id follows from the topic. It is below the
// ids that the service gives out.
EntityId counterpart_id(const discovery::EndpointData& endpoint, std::uint32_t attempt) {
    const auto hash = md5(Buffer(endpoint.topic.begin(), endpoint.topic.end()));
    const std::uint32_t key = 0x100U + (hash[0] * 256U + hash[1] + attempt) % 0xfe00U;
    return {key << 8U | (endpoint.is_reader() ? 0x03U : 0x04U)};
}

}  // namespace

GuidPrefix AnswerBoard::process_of(const GuidPrefix& participant) const {
    return discovery::process_of(replay_.spdp().find(participant)->data);
}

void AnswerBoard::greet(const GuidPrefix& participant) {
    if (processes_.try_emplace(process_of(participant)).second) unsent_.insert(participant);
}

void AnswerBoard::on_found(const GuidPrefix& participant) {
    if (replay_.spdp().find(participant) != nullptr && processes_.contains(process_of(participant)))
        unsent_.insert(participant);
}

AnswerBoard::Answers* AnswerBoard::answers_to(const discovery::EndpointData& endpoint) {
    const GuidPrefix& participant = endpoint.guid.prefix;
    if (!replay_.is_client(participant)) {
        unsent_.insert(participant);
        return &processes_[process_of(participant)];
    }
    for (std::uint32_t attempt = 0;; ++attempt) {
        const EntityId id = counterpart_id(endpoint, attempt);
        if (counterparts_.size() == most_counterparts && !counterparts_.contains(id))
            return nullptr;
        Counterpart& found = counterparts_.emplace(id, Counterpart{endpoint.topic}).first->second;
        if (found.topic != endpoint.topic) continue;
        unannounced_.insert(id);
        return &found.answers;
    }
}

void AnswerBoard::answer(const discovery::EndpointData& endpoint,
                         std::uint64_t question,
                         std::string_view verdict,
                         MonoTime now) {
    Answers* const answers = answers_to(endpoint);
    if (answers == nullptr) return;
    const Guid& guid = endpoint.guid;
    std::erase_if(*answers, [&](const Answer& one) {
        return one.endpoint == guid || now > after(one.given, answer_lifetime);
    });
    if (answers->size() == most_answers) answers->pop_front();
    answers->push_back(
        {guid, fmt::format("{}={},{};", to_hex(to_octets(guid)), question, verdict), now});
}

Buffer AnswerBoard::text_of(const Answers& answers) const {
    std::string text = fmt::format("durabilityd.answers={};", to_hex(ingest_.octets));
    for (const Answer& answer : answers)
        text += answer.text;
    return {text.begin(), text.end()};
}

void AnswerBoard::flush(MonoTime now) {
    for (const GuidPrefix& participant : std::exchange(unsent_, {})) {
        if (replay_.spdp().find(participant) == nullptr) continue;
        replay_.send_message(participant, text_of(processes_[process_of(participant)]), now);
    }
    for (const EntityId id : std::exchange(unannounced_, {})) {
        const auto& [topic, answers] = counterparts_.at(id);
        replay_.announcer().announce(
            discovery::message_endpoint({replay_.prefix(), id}, topic, text_of(answers)),
            {},
            false);
    }
}

}  // namespace durability::service
