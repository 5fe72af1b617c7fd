// Whether this computer owns its name, and the only code that writes its head. Every write is
// conditional, so of two computers with one name at most one succeeds.
#pragma once

#include "fleet/protocol/context.hpp"
#include "fleet/protocol/head.hpp"

#include <optional>
#include <string>

namespace durability::fleet {

// The head is written at least this often, and the site's head is read this often.
inline constexpr Duration heartbeat = std::chrono::minutes{1};

enum class Authorship : std::uint8_t {
    own,
    own_older,    // the stream has lost later heads
    predecessor,  // another incarnation's, and this incarnation has not claimed the name yet
    rival         // of another incarnation, or of a copy of this one
};
[[nodiscard]] Authorship judge_head(const Head& head, const Ledger& ledger);

struct StateChange {
    std::string topic;
    const Entry* entry{nullptr};  // null: a delete
    bool keeps_version{false};    // of the old state
};

class Ownership {
  public:
    explicit Ownership(Context& context) : context_(context) {}

    Due step(MonoTime now);
    // After a lost connection the head is read again: the last write may have taken effect.
    void forget_head();

    // The head is known and no rival's. That is enough to restore.
    [[nodiscard]] bool has_head() const { return standing_ >= Standing::unconfirmed; }
    // The server has taken this computer's last write.
    [[nodiscard]] bool is_owner() const { return standing_ == Standing::owner; }
    [[nodiscard]] bool is_displaced() const { return standing_ == Standing::displaced; }
    [[nodiscard]] const Head& head() const { return head_; }

    // Each writes the head with one change. False: the server refused, and nothing has changed.
    // With `needs_space`, the oldest versions make way for the places.
    Result<bool> claim(std::span<const Entry> places, bool needs_space, MonoTime now);
    // Replaces or deletes the topics' states. The old ones become spent or versions.
    // `unsent_seconds` is the head's afterwards.
    Result<bool> commit(std::span<const StateChange> changes,
                        std::uint64_t unsent_seconds,
                        MonoTime now);
    // Keeps the version numbers up to `last` for pins.
    Result<bool> reserve_numbers(std::uint64_t last, MonoTime now);

    // These go out with the next write.
    void drop_spent(const Entry& place);
    void set_report(Report report, std::uint64_t unsent_seconds, MonoTime now);

  private:
    enum class Standing : std::uint8_t {
        unknown,
        displaced,
        unconfirmed,
        owner
    };

    Status read_head(MonoTime now);
    void accept(Head head, Authorship authorship);
    void begin_lineage();
    void give_way(std::string_view event, const std::string& reason, MonoTime now);
    void leave_notice(const Head& refusing, MonoTime now);
    Result<bool> write(Head next, bool advances, MonoTime now);
    Status note_refusal(const Error& error, MonoTime now);
    void report_dropped(const std::vector<Entry>& versions, std::string_view reason);

    Context& context_;
    Standing standing_{Standing::unknown};
    Head head_;
    std::uint64_t sequence_{0};  // of head_ in the stream
    MonoTime due_{};
    MonoTime notice_due_{};
    Backoff without_quorum_{heartbeat / 2};
    // Saved in the ledger, and not yet known to be in the stream.
    std::string next_token_;
    // Each run starts with a new token, so that a copy of the card is noticed at once.
    bool must_advance_{true};
};

}  // namespace durability::fleet
