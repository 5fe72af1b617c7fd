// What Runtime::ask() can ask of the domains. Each request has:
//
//   Outcome      its answer; those of several domains are added with +=
//   run()        carries the request out in one domain
//   conclude()   optional: judges the sum. An unknown topic is an error only if no domain has it.
#pragma once

#include "durability/error.hpp"
#include "model/explanation.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "runtime/store_requests.hpp"
#include "runtime/summary.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace durability::runtime {

class DomainRuntime;

template <class Outcome>
using Done = std::function<void(Result<Outcome>)>;

// Deletes stored samples. Errors: not_found, unavailable (the topic is degraded), io.
struct Purge {
    using Outcome = PurgeOutcome;
    PurgeRequest what;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Begins a compaction; Runtime::status() shows its progress. Error: not_found.
struct Compact {
    using Outcome = CompactionOutcome;
    std::string topic;  // empty: all topics
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Error: not_found.
struct ListInstances {
    using Outcome = InstanceList;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Why the topic's writers and readers are served or not. Error: not_found, with similar names.
struct Explain {
    using Outcome = Explanation;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// The contracts of the topic's groups, and the origin of each value. Error: as for Explain.
struct Show {
    using Outcome = Shown;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Serves samples that are withheld for their protection, and counts their groups.
// Errors: not_found (nothing is withheld), permission.
struct Adopt {
    using Outcome = std::uint64_t;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Accepts the topic's losses, and counts the groups that had any. Error: not_found (none had).
struct Dismiss {
    using Outcome = std::uint64_t;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
    Result<Outcome> conclude(Outcome sum) const;
};

// Has this daemon and the others compare all topics.
struct StartSync {
    using Outcome = std::monostate;
    static void run(DomainRuntime& domain, const Done<Outcome>& done);
};

// Starts the topic's `hold`, as its first reader would.
struct StartHold {
    using Outcome = std::monostate;
    std::string topic;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
};

// Lists, pins or unpins versions. Errors: those of store::VersionsAnswered.
struct Versions {
    using Outcome = Histories;
    store::AskVersions what;
    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
};

// Totals for the status line. Gets no answer while a store gives none.
struct Summarize {
    using Outcome = Summary;

    void run(DomainRuntime& domain, const Done<Outcome>& done) const;
};

// The first error among the domains' answers, or else the request's conclusion from their sum.
template <class Request, class Outcome>
Result<Outcome> combine(const Request& request, const std::vector<Result<Outcome>>& answers) {
    Outcome sum{};
    for (const Result<Outcome>& answer : answers) {
        if (!answer) return tl::unexpected(answer.error());
        if constexpr (!std::is_empty_v<Outcome>) sum += *answer;
    }
    if constexpr (requires { &Request::conclude; }) {
        return request.conclude(std::move(sum));
    } else {
        return sum;
    }
}

}  // namespace durability::runtime
