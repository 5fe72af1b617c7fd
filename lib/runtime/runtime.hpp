// A running service: the only place where machines, sockets, disk and threads meet.
//
// Threads (see lib/ARCHITECTURE.md): the caller runs context() on one thread, the loop;
// everything below that is not said to be otherwise is called on that thread. The store has threads
// of its own.
#pragma once

#include "durability/config.hpp"
#include "durability/error.hpp"
#include "durability/event.hpp"
#include "model/reload.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "runtime/gather.hpp"
#include "runtime/requests.hpp"
#include "runtime/transfers.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace boost::asio {
class io_context;
}

namespace durability::service {
class DomainService;
struct TypeGiven;
}  // namespace durability::service

namespace durability::runtime {

struct RuntimeHooks {
    // Every event, already rate-limited, in order; called on the loop thread (during start: the
    // caller's).
    std::function<void(const Event&)> on_event;
    // One line about what goes on ("recovering 12 of 340 logs"); when it changes.
    std::function<void(std::string_view)> on_status;
    // Called while start() makes progress that may take longer than a service manager waits.
    std::function<void()> extend_startup;
    // After anything was stored, or came, or went; only after start().
    std::function<void()> on_activity;
    // The service cannot go on; it is to be stopped. Only after start().
    std::function<void(const Error&)> on_failure;
    // One line for each state change of a delivery, with log.level trace.
    std::function<void(std::string_view)> on_trace;
};

class Runtime {
  public:
    // Takes the leases, recovers the stores, binds the sockets, announces both participants of each
    // domain. Errors: in_use (lease held, names directory and pid), version, io, permission (path
    // named), unavailable (port or interface named).
    // `is_offline`: only the stores are opened. No socket is bound, no topic is served, nothing
    // expires, and the stored identity stays as it is.
    static Result<std::unique_ptr<Runtime>> start(Config config,
                                                  RuntimeHooks hooks,
                                                  bool is_offline = false);

    Runtime(const Runtime&) = delete;
    Runtime& operator=(const Runtime&) = delete;
    // Stops as stop() does if that was not done.
    ~Runtime();

    [[nodiscard]] boost::asio::io_context& context();
    // Called on the loop when the stores have answered, or after a second with their last known
    // figures.
    void status(const std::vector<std::string>& topics, std::function<void(ServiceStatus)> done);
    // The latest 256 events, oldest first.
    [[nodiscard]] std::vector<Event> events() const;

    // Reports what happened outside: it is among events(), and on_event is called. Repeats of one
    // `subject` are held back and counted; without one the event is not held back.
    void report(Event event, std::string_view subject = {});

    // Carries out a request of runtime/requests.hpp in `domain`, or else in all domains. `done` is
    // called on the loop when the stores have answered, which a stuck disk can put off without end.
    // Errors: not_found (no such domain), or that of the first domain that has one.
    template <class Request>
    void ask(std::optional<std::uint32_t> domain,
             const Request& request,
             const Done<typename Request::Outcome>& done) {
        using PerDomain = Result<typename Request::Outcome>;
        const auto domains = chosen(domain);
        if (!domains) return done(tl::unexpected(domains.error()));
        gather<PerDomain>(
            *domains,
            [&](DomainRuntime& one, auto answer) { request.run(one, std::move(answer)); },
            [request, done](const std::vector<PerDomain>& all) { done(combine(request, all)); });
    }

    // Of that domain, or of the first. It lives as long as the runtime. Error: not_found.
    [[nodiscard]] Result<Transfers*> transfers(std::optional<std::uint32_t> domain);

    // --- for a program that serves topics by itself (durability/service.hpp)
    // See service::DomainService.
    void describe_type(const std::string& topic, const service::TypeGiven& given);
    // Called when the groups of the topic are open in all domains; see DomainRuntime::when_open().
    void when_open(const std::string& topic, std::function<void(Status)> done);
    // The service of each domain, to be looked at.
    [[nodiscard]] std::vector<const service::DomainService*> services() const;

    // In force.
    [[nodiscard]] const Config& config() const;
    // Of these, the rules for the topic; see config::rules_for().
    [[nodiscard]] std::vector<RuleForTopic> rules(const std::string& topic) const;
    // Another configuration, at any time: what needs a restart must be as before. Returns the
    // topics that are served otherwise than before.
    // `changed`: if not empty, only these rules are new.
    std::vector<TopicEffect> reload(Config config, std::span<const TopicRule> changed = {});

    // Wakes the threads that have come round since they were last asked, and asks them again.
    void ask_pulses();
    // Those that have not come round since: "durab-store of domain 0". The sync thread is not one
    // of them: it may wait for the disk.
    [[nodiscard]] std::vector<std::string> silent_threads() const;

    // Differs from the last time when anything was stored, or came, or went.
    [[nodiscard]] std::uint64_t activity() const;
    // The bytes that the stores have read, written and synced on disk.
    [[nodiscard]] std::uint64_t disk_traffic() const;

    // Stops accepting, commits what was received, says good-bye where the configuration (or
    // `goodbye`) asks for it, releases the lease, and lets context().run() return. Bounded: a stuck
    // disk delays it by at most 5 s. Further calls do nothing.
    void stop();
    void stop_goodbye();

  private:
    struct Impl;
    explicit Runtime(std::unique_ptr<Impl> impl);
    // That domain, or else all. Error: not_found.
    Result<std::vector<DomainRuntime*>> chosen(std::optional<std::uint32_t> domain);

    std::unique_ptr<Impl> impl_;
};

}  // namespace durability::runtime
