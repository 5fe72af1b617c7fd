#include "fleet/protocol/ownership.hpp"

#include "fleet/protocol/versions.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {
namespace {

constexpr Duration reread_delay = std::chrono::milliseconds{200};
constexpr Duration refusal_delay = std::chrono::seconds{10};
constexpr Duration report_delay = std::chrono::milliseconds{500};

void erase_place(std::vector<Entry>& entries, const Entry& place) {
    std::erase_if(entries, [&](const Entry& entry) { return entry.has_place_of(place); });
}

void move_entry(std::vector<Entry>& from, std::vector<Entry>& to, const std::string& topic) {
    const auto found = std::ranges::find(from, topic, &Entry::topic);
    if (found == from.end()) return;
    to.push_back(std::move(*found));
    from.erase(found);
}

}  // namespace

Authorship judge_head(const Head& head, const Ledger& ledger) {
    if (head.incarnation != ledger.incarnation)
        return ledger.count == 0 ? Authorship::predecessor : Authorship::rival;
    if (head.count < ledger.count) return Authorship::own_older;
    const bool is_known = std::ranges::find(ledger.tokens, head.token) != ledger.tokens.end();
    return is_known ? Authorship::own : Authorship::rival;
}

Due Ownership::step(MonoTime now) {
    if (now < due_) return due_;
    if (!has_head()) {
        if (auto read = read_head(now); !read) return tl::unexpected(read.error());
        if (!has_head()) return due_;
    }
    if (auto written = write(head_, false, now); !written) return tl::unexpected(written.error());
    return due_;
}

void Ownership::forget_head() {
    standing_ = Standing::unknown;
    due_ = {};
}

Status Ownership::read_head(MonoTime now) {
    const auto answer = context_.stream.read(head_subject(context_.policy.name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    sequence_ = message ? message->sequence : 0;
    auto head = message ? parse_head(message->bytes) : Result<Head>(fail(Errc::not_found, {}));
    if (head) {
        const Authorship authorship = judge_head(*head, context_.ledger);
        if (authorship != Authorship::rival) {
            accept(*std::move(head), authorship);
            return {};
        }
        leave_notice(*head, now);
        give_way("NameInUse",
                 format_advice("another computer sends as {0}; give each its own name, or stop the "
                               "other one and run '{fleet} adopt' here",
                               context_.policy.name),
                 now);
        return {};
    }
    // The owner's store can fill the stream again, but a new computer must not bury what it needs.
    const Errc code = head.error().code;
    if (code == Errc::not_found || (code == Errc::corrupt && context_.ledger.count > 0)) {
        accept({}, Authorship::own_older);
        return {};
    }
    const std::string fix = format_advice("; to start afresh, run '{fleet} forget {0}' at the site",
                                          context_.policy.name);
    give_way("HeadUnreadable", head.error().text() + (code == Errc::corrupt ? fix : ""), now);
    return {};
}

void Ownership::accept(Head head, Authorship authorship) {
    Ledger& ledger = context_.ledger;
    head.report = std::move(head_.report);
    head_ = std::move(head);
    standing_ = Standing::unconfirmed;
    context_.problems.clear("NameInUse", {});
    context_.problems.clear("HeadUnreadable", {});
    if (authorship == Authorship::own) {
        // A write that seemed lost has taken effect.
        if (head_.token == next_token_) next_token_.clear();
        must_advance_ = must_advance_ || head_.count != ledger.count;
        return;
    }
    must_advance_ = true;
    if (authorship == Authorship::own_older) return begin_lineage();
    // The predecessor may have sent again since a restore from its earlier head.
    std::erase_if(ledger.own, [this](const auto& own) {
        const Entry* entry = find_entry(head_.topics, own.first);
        return entry != nullptr && entry->sha256 != own.second.sha256 &&
               own.second.phase != OwnTopic::Phase::adopted;
    });
}

// Outdated states leave the head before it gets a higher count, or robots would go back to them.
void Ownership::begin_lineage() {
    head_.lineage = to_id(context_.host.random());
    for (const auto& [topic, own] : context_.ledger.own) {
        const Entry* entry = find_entry(head_.topics, topic);
        if (entry != nullptr && own.phase == OwnTopic::Phase::synced && own.sha256 != entry->sha256)
            move_entry(head_.topics, head_.spent, topic);
    }
}

void Ownership::give_way(std::string_view event, const std::string& reason, MonoTime now) {
    standing_ = Standing::displaced;
    due_ = now + refusal_delay;
    context_.problems.raise(event, {}, reason);
}

// A write that fails here is repeated with the next notice, and a lost connection shows at the next
// read.
void Ownership::leave_notice(const Head& refusing, MonoTime now) {
    if (now < notice_due_) return;
    const std::string subject = rival_subject(context_.policy.name);
    if (context_.stream.write(subject, encode_rival_notice(refusing), {}))
        notice_due_ = now + heartbeat;
}

Result<bool> Ownership::claim(std::span<const Entry> places, bool needs_space, MonoTime now) {
    Head next = head_;
    std::uint64_t size = 0;
    for (const Entry& place : places)
        size += place.size;
    const auto dropped = drop_versions_for_space(next, needs_space ? size : 0);
    next.spent.insert(next.spent.end(), places.begin(), places.end());
    auto written = write(std::move(next), false, now);
    if (written && *written)
        report_dropped(dropped, "the stream is full; see --max-bytes of 'durability-fleet setup'");
    return written;
}

Result<bool> Ownership::commit(std::span<const StateChange> changes,
                               std::uint64_t unsent_seconds,
                               MonoTime now) {
    Head next = head_;
    next.unsent_seconds = unsent_seconds;
    const std::size_t depth = context_.policy.name == site_name ? site_versions : robot_versions;
    std::vector<Entry> dropped;
    for (const auto& [topic, entry, keeps_version] : changes) {
        std::vector<Entry> replaced;
        move_entry(next.topics, keeps_version ? replaced : next.spent, topic);
        if (!replaced.empty()) {
            end_state(replaced.front(), entry);
            std::ranges::move(add_version(next, replaced.front(), depth),
                              std::back_inserter(dropped));
        }
        if (entry == nullptr) continue;
        erase_place(next.spent, *entry);
        next.topics.push_back(*entry);
    }
    auto written = write(std::move(next), true, now);
    if (written && *written)
        report_dropped(dropped, "the member has too many versions; narrow 'send'");
    return written;
}

Result<bool> Ownership::reserve_numbers(std::uint64_t last, MonoTime now) {
    Head next = head_;
    next.last_number = std::max(next.last_number, last);
    return write(std::move(next), false, now);
}

void Ownership::report_dropped(const std::vector<Entry>& versions, std::string_view reason) {
    for (const Entry& version : versions) {
        context_.host.report({"VersionDropped",
                              Severity::warning,
                              {{"topic", shown_name(version.topic)},
                               {"version", std::to_string(version.number)},
                               {"reason", std::string(reason)}}});
    }
}

void Ownership::drop_spent(const Entry& place) {
    erase_place(head_.spent, place);
}

void Ownership::set_report(Report report, std::uint64_t unsent_seconds, MonoTime now) {
    // A reader adds the head's own age, so only the beginning and the end of a delay are news.
    const bool was_unsent = std::exchange(head_.unsent_seconds, unsent_seconds) > 0;
    if (report == head_.report && was_unsent == (unsent_seconds > 0)) return;
    head_.report = std::move(report);
    if (is_owner()) due_ = std::min(due_, now + report_delay);
}

Result<bool> Ownership::write(Head next, bool advances, MonoTime now) {
    Ledger& ledger = context_.ledger;
    advances = advances || must_advance_;
    if (advances && next_token_.empty()) {
        ledger.tokens.push_back(to_id(context_.host.random()));
        if (auto saved = context_.save(); !saved) {
            ledger.tokens.pop_back();
            return tl::unexpected(saved.error());
        }
        next_token_ = ledger.tokens.back();
    }
    if (advances) {
        next.incarnation = ledger.incarnation;
        next.count = std::max(next.count, ledger.count) + 1;
        next.token = next_token_;
    }
    // Topics that await their restore are still those of the predecessor's domain.
    if (std::ranges::none_of(next.topics, [&](const Entry& entry) {
            return context_.policy.sends(entry.topic) && awaits_restore(entry, ledger);
        }))
        next.domain = context_.store.domain();
    const Buffer bytes = encode_head(next);
    const auto sequence =
        bytes.size() > largest_head
            ? Result<std::uint64_t>(
                  fail(Errc::resource_limit, "the head is too large; send fewer topics"))
            : context_.stream.write(head_subject(ledger.name), bytes, sequence_);
    if (!sequence) return note_refusal(sequence.error(), now).map([] { return false; });
    head_ = std::move(next);
    sequence_ = *sequence;
    standing_ = Standing::owner;
    due_ = now + heartbeat;
    context_.problems.clear("StreamFull", {});
    context_.problems.clear("StreamReadOnly", {});
    without_quorum_.reset({});
    if (!advances) return true;
    must_advance_ = false;
    next_token_.clear();
    ledger.count = head_.count;
    ledger.tokens = {head_.token};
    if (auto saved = context_.save(); !saved) return tl::unexpected(saved.error());
    return true;
}

// Returns the error if it ends the connection.
Status Ownership::note_refusal(const Error& error, MonoTime now) {
    if (error.code == Errc::in_use) {
        standing_ = Standing::unknown;
        due_ = now + reread_delay;
    } else if (error.code == Errc::resource_limit) {
        context_.problems.raise("StreamFull", {}, error.text());
        due_ = now + refusal_delay;
    } else if (standing_ == Standing::unconfirmed && context_.stream.is_server_alive()) {
        // The head was just read, so restoring and receiving can go on. If this write takes effect
        // later, the next one meets a conflict, and the head is read again.
        context_.problems.raise(
            "StreamReadOnly",
            {},
            error.text() + "; until then nothing is sent, but topics are restored and received");
        without_quorum_.fail({}, now);
        due_ = without_quorum_.due({});
    } else {
        return tl::unexpected(error);
    }
    return {};
}

}  // namespace durability::fleet
