#include "service/replay/settling.hpp"

#include "discovery/peer_facts.hpp"
#include "service/replay/history_search.hpp"

#include <algorithm>
#include <functional>

namespace durability::service {
namespace {

WriterEvidence evidence_of(const Settling::Scope& scope, const Guid& writer, const Pair& pair) {
    return scope.facts.evidence(writer, scope.reader, pair.window().since);
}

}  // namespace

// Probes of both participants are the evidence that ends a window early, or extends it.
void Settling::gather_evidence(const Scope& scope, const Guid& writer, MonoTime end) {
    const Window& window = pairs_.at(writer).window();
    const bool watches_loss = window.may_drop || (window.is_between_hosts && window.may_reorder());
    const MonoTime until =
        std::max(end, after(window.since, watches_loss ? window.timeout : window.if_responsive));
    if (until <= scope.now || window.if_responsive == window.timeout) return;
    for (const GuidPrefix& participant : {writer.prefix, scope.reader.data.guid.prefix})
        probes_.emplace_back(action::Monitor{participant, until});
}

void Settling::start(const Scope& scope, const GuidPrefix& process) {
    const LateReader& reader = scope.reader;
    Reordering& order = doubts_.order;
    for (const ServedGroup* group : scope.facts.rivals(scope.group, reader)) {
        const Covered* const record =
            scope.progress.find({group->replay.guid.entity, process}, reader.data.guid);
        const Covered known = record != nullptr && reader.was_served_before() ? *record : Covered{};
        autodisposing_.insert(known.autodisposing.begin(), known.autodisposing.end());
        order.unknown_after =
            std::min(order.unknown_after, known.unordered_after.value_or(store::max_arrival));
        for (const Guid& source : group->authors) {
            const Arrival after = known.unconfirmed_after(source).value_or(store::max_arrival);
            if (after != store::max_arrival) doubts_.add(source, {after}, resend_after_restart);
            // The writers of the last run may have sent their histories while the daemon was down.
            if ((known.unconfirmed_after(source) ||
                 scope.facts.standing(*group, source, reader).heard_after == 0) &&
                may_keep_history(*group, source))
                order.competing.insert(source);
        }
        for (const auto& [guid, writer] : group->writers)
            on_matched(scope, writer);
    }
}

Covered::Unconfirmed Settling::unconfirmed(const Scope& scope) const {
    Covered::Unconfirmed sources;
    if (!scope.group.policy.resends_in_doubt || scope.reader.is_daemon()) return sources;
    const auto note = std::bind_front(note_unconfirmed, std::ref(sources));
    if (silent_since_ != MonoTime::max()) note(Guid{}, scope.progress.arrival_at(silent_since_));
    // An older outage of the reader is known by now.
    for (const auto& [source, heard] : ended_)
        note(source, scope.progress.arrival_at(scope.now - 2 * Timing::unreachable));
    for (const auto& [source, lack] : doubts_.lacks)
        note(source, lack.after);
    for (const Guid& source : doubts_.order.competing)
        note(source, store::max_arrival);
    for (const auto& [writer, pair] : pairs_) {
        if (!pair.is_active()) continue;
        if (pair.window().competes) note(pair.traits.source, store::max_arrival);
        if (scope.group.writers.contains(writer) &&
            (pair.window().may_drop || !pair.window().is_trusted) &&
            (pair.phase() != Pair::Phase::settled || pair.window().is_between_hosts))
            note(pair.traits.source, pair.window().after);
    }
    return sources;
}

Pair* Settling::pair_with(const Scope& scope, const SourceWriter& writer) {
    const auto traits = scope.facts.traits(writer, scope.reader);
    if (traits) pairs_[writer.data.guid].traits = *traits;
    if (!traits) pairs_.erase(writer.data.guid);
    if (traits && traits->autodisposes)
        autodisposing_.emplace(writer.source,
                               scope.progress.arrival_at(scope.reader.present_since));
    return traits ? &pairs_.at(writer.data.guid) : nullptr;
}

void Settling::on_matched(const Scope& scope, const SourceWriter& writer) {
    const Guid& guid = writer.data.guid;
    if (pairs_.contains(guid) && pairs_.at(guid).has_ended()) pairs_.erase(guid);
    Pair* const pair = pair_with(scope, writer);
    // Another daemon discovers a writer as soon as this one does.
    if (pair == nullptr || scope.reader.is_daemon()) return;
    if (disposed_.erase(guid) != 0) {
        doubts_.order.overtaken.insert(guid);
        doubts_.order.has_false_disposes = true;
    }
    if (served_ != MonoTime::min() && writer.samples == 0) {
        unchecked_.insert(guid);
        ask(scope, writer);
    }
    if (!scope.group.policy.resends_in_doubt || pair->is_active() || pair->has_served()) return;
    Window window = scope.facts.window(writer, scope.reader);
    // The daemon's last run had not finished its order check.
    if (doubts_.order.competing.contains(writer.source) && window.since == MonoTime::min()) {
        window.since = scope.now;
        window.may_drop = false;
        window.competes = pair->traits.serves_history;
    }
    if (after(window.since, window.timeout) <= scope.now) return;
    window.after = scope.progress.arrival_at(window.since);
    // A restarted daemon may find a new writer, and store its samples, before it finds the reader.
    if (scope.reader.entry == LateReader::Entry::stayed && writer.appeared != MonoTime::min()) {
        window.after = scope.progress.arrival_at(writer.appeared);
        window.written = {};
    }
    pair->open(window);
    gather_evidence(scope, guid);
}

void Settling::on_answer(const Guid& writer, SequenceRange held, MonoTime now) {
    if (pairs_.contains(writer)) pairs_.at(writer).on_answer(held, now);
}

void Settling::on_end(const Scope& scope, const EndedWriter& ended) {
    if (pairs_.contains(ended.writer)) pairs_.at(ended.writer).on_end(ended, doubts_);
    if (ended.disposes_after) autodisposing_.erase(ended.source);  // the store has the disposes
    if (ended.group != &scope.group) return;
    const bool crosses_link =
        pairs_.contains(ended.writer) && pairs_.at(ended.writer).traits.crosses_link;
    ended_.emplace(
        ended.source,
        crosses_link && scope.group.policy.resends_in_doubt ? ended.last_heard : MonoTime::max());
    // A reader disposes only the instances that it has from the deleted writer itself.
    if (ended.disposes_after && scope.group.meta.key.keyed &&
        (scope.reader.has_replay || scope.reader.state != LateReader::State::done))
        doubts_.add(ended.source,
                    {.after = scope.progress.arrival_at(scope.now - Timing::unreachable),
                     .held = {SequenceNumber{1}, *ended.disposes_after}},
                    resend_after_drop);
}

bool Settling::on_reader_answered(const Scope& scope, std::optional<Outage> outage) {
    const std::map<Guid, MonoTime> ended = std::exchange(ended_, {});
    silent_since_ = MonoTime::max();
    const bool is_long = outage && outage->is_long();
    if (outage && !is_long) short_outages_.note(outage->since, scope.now);
    for (const auto& [source, heard] : ended) {
        std::optional<MonoTime> since = short_outages_.unrepaired_since(heard);
        if (!since && is_long) since = outage->since;
        if (since) doubts_.add(source, {scope.progress.arrival_at(*since)}, resend_after_outage);
    }
    const bool has_link_failed = outage && outage->silence == Reachability::Silence::link_failure &&
                                 scope.group.policy.resends_in_doubt;
    if (!is_long && !has_link_failed) return !ended.empty() || !unchecked_.empty();
    open_windows(scope, *outage);
    return true;
}

// Live writers repair the loss themselves, unless they end first or keep too little. Crash cover
// resends only for a writer that does not answer again.
void Settling::open_windows(const Scope& scope, const Outage& outage) {
    const Duration repair =
        scope.group.policy.resends_in_doubt ? Timing::periodic_repair : Duration{};
    Window window{scope.now, repair, repair, scope.progress.arrival_at(outage.since)};
    window.is_outage = true;
    for (const ServedGroup* group : scope.facts.rivals(scope.group, scope.reader)) {
        for (const auto& [guid, writer] : group->writers) {
            window.competes = group->authors.contains(writer.source);
            window.may_drop = !scope.reader.rule.drops_older() && !scope.reader.is_daemon() &&
                              depth_of(writer.data);
            Pair* const pair = pair_with(scope, writer);
            if (pair != nullptr && (outage.is_long() || pair->traits.crosses_link))
                pair->open(window);
        }
    }
}

void Settling::on_sent(const LateReader& sender, const store::ListedSample& value) {
    const Claim& claim = sender.claim;
    Reordering& order = doubts_.order;
    if (sender.may_get_dispose && claim.is_write_dispose(value)) disposed_.insert(value.id.writer);
    if (order.sent.empty()) order.samples_taken = claim.samples_taken;
    if (!claim.rule.drops_older() && claim.has_other_input) order.samples_taken.reset();
    // Another writer's value can be newer although it arrived earlier, as before an autodispose.
    order.first_sent = claim.sources.size() > 1 ? 0 : std::min(order.first_sent, value.arrival);
    order.summary = std::min(order.summary, sender.decision.unordered_after);
    const std::uint64_t series = claim.rule.series_of(value.instance, value.id.writer);
    if (const auto last = order.sent.find(series); last != order.sent.end()) {
        if (order.samples_taken &&
            claim.rule.needs_repeat(claim.value_of(last->second), claim.value_of(value)))
            order.samples_taken.reset();
        last->second = value;
    } else if (order.sent.size() < Reordering::most_sent) {
        order.sent.emplace(series, value);
    } else {
        order.unknown_after = std::min(order.unknown_after, order.summary);
    }
}

void Settling::on_absence(const Scope& scope, Arrival after) {
    for (const Guid& source : scope.group.authors)
        doubts_.add(source, {after}, resend_after_restart);
}

void Settling::ask(const Scope& scope, const SourceWriter& writer) {
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr) return;
    pair->ask(evidence_of(scope, writer.data.guid, *pair), scope.now);
    probes_.emplace_back(action::ProbeWriter{writer.data.guid});
}

Reordering Settling::begin_round(MonoTime now) {
    if (doubts_.order.follows_replay()) served_ = now;
    return std::exchange(doubts_.order, {});
}

MonoTime Settling::answers_until(const Scope& scope, bool catches_up) const {
    const MonoTime start = scope.reader.waiting_since;
    const Duration limit = scope.timing.writer_answer;
    MonoTime until = MonoTime::min();
    for (const auto& [writer, pair] : pairs_) {
        if (pair.answer() == Pair::Answer::none) continue;
        // A steady writer's next sample makes a repeat of its last one needless.
        if (scope.reader.claim.is_resend_only)
            until = std::max(until, after(start, Timing::probe_answer));
        const MonoTime timeout = after(std::min(pair.asked(), after(start, limit)), limit);
        if (pair.answer() == Pair::Answer::pending) until = std::max(until, timeout);
        if (catches_up && pair.is_ahead(evidence_of(scope, writer, pair)))
            until = std::max(until, std::min(timeout, after(scope.now, Timing::probe_answer)));
    }
    return until;
}

bool Settling::has_empty_writer(const Scope& scope) const {
    for (const ServedGroup* group : scope.facts.rivals(scope.group, scope.reader)) {
        for (const auto& [guid, writer] : group->writers) {
            const auto pair = pairs_.find(guid);
            if (pair != pairs_.end() && !pair->second.has_ended() &&
                !group->authors.contains(writer.source))
                return true;
        }
    }
    return false;
}

void Settling::complete(const Scope& scope, Claim& claim) {
    for (const auto& [source, lack] : std::exchange(doubts_.lacks, {})) {
        claim.doubts.add(source, lack, doubts_.reason);
        // add_share() has a better depth for a live writer.
        if (lack.may_have_holes && scope.group.meta.key.keyed)
            claim.held.try_emplace(source, WriterDepth{}, SequenceRange{});
    }
    if (goes_by_frames(scope.group)) add_newer_frames(scope, claim.doubts.order);
    claim.living.clear();
    for (const auto& [writer, pair] : pairs_) {
        const Guid& source = pair.traits.source;
        const bool is_silent = pair.answer() == Pair::Answer::none;
        if (!claim.doubts.order.empty() &&
            (is_silent || pair.is_ahead(evidence_of(scope, writer, pair))))
            unchecked_.insert(writer);
        if (!is_silent) add_share(scope, writer, claim);
        if (!claim.policy.defers_to_live_writers && sender_of(source) == nullptr)
            claim.sources[source].is_live = false;
        // The writer may have sent what it held, although the daemon does not count on that.
        if (!pair.held().empty() && (is_silent || !may_keep_history(scope.group, source)))
            claim.sources[source].heard_after = 0;
        if (pair.traits.serves_history && !pair.held().empty() && autodisposing_.contains(source))
            autodisposing_[source] = 0;
    }
    for (const auto& [source, after] : autodisposing_) {
        if (claim.sources.contains(source)) claim.sources.at(source).disposed_after = after;
    }
}

void Settling::add_share(const Scope& scope, const Guid& writer, Claim& claim) const {
    const Pair& pair = pairs_.at(writer);
    const Guid& source = pair.traits.source;
    const VendorId vendor = pair.traits.vendor;
    const WriterEvidence known = evidence_of(scope, writer, pair);
    const auto found = scope.group.writers.find(writer);
    const SourceWriter* const own = found == scope.group.writers.end() ? nullptr : &found->second;
    const bool is_trusted = claim.policy.defers_to_live_writers;
    LivingShare& share = claim.living[source];
    share.held = pair.held();
    // The stored numbers of a persistence GUID that holds nothing may be those of an earlier run.
    if (pair.answer() == Pair::Answer::given && !pair.has_ended() &&
        (source == writer || !pair.held().empty()))
        share.fence = pair.held().last;
    // check_backlogs() decides on a writer that was found during the round. A needless repeat could
    // follow a newer value that crash cover does not record.
    if (is_trusted && own != nullptr && own->appeared > served_ &&
        !claim.doubts.order.overtaken.contains(source))
        share.fence = {};
    if (pair.is_ahead(known) && (own == nullptr || !scope.group.is_outranked(*own)))
        claim.last_word.note_unstored({source, pair.held().last});
    if (!pair.traits.serves_history && !is_trusted) return;
    // What the writer has written since its answer is in its history too.
    share.history = {pair.held().first, std::max(pair.held().last, known.received)};
    if (is_trusted) share.history = {SequenceNumber{1}, max_sequence_number};
    share.is_sent = is_trusted || pair.has_served();
    share.operations_understood =
        discovery::understands_operations(scope.reader.data.vendor, vendor);
    if (own == nullptr) return;
    share.outranks_daemon =
        own->data.qos.ownership == OwnershipKind::exclusive && own->data.qos.ownership_strength > 0;
    for (const auto& [origin, numbers] : own->relayed.within(share.history))
        claim.living[origin].relayed.push_back({numbers, source});
    const std::optional<WriterDepth> depth = depth_of(own->data);
    if (depth && scope.group.meta.key.keyed && !claim.rule.drops_older())
        claim.held.insert_or_assign(source, HeldSamples(*depth, pair.held()));
}

void Settling::add_newer_frames(const Scope& scope, Reordering& order) const {
    std::map<Guid, std::set<std::string>> by_source;
    for (const auto& [frame, source] : frames_) {
        // The other frames have passed an earlier check.
        if (order.sent.contains(scope.reader.rule.series_of(store::unkeyed_instance, source)))
            by_source[source].insert(frame);
    }
    for (const Guid& source : order.competing)
        by_source[source].merge(scope.facts.frames_of(source));
    for (const auto& [source, frames] : by_source) {
        for (const auto& [frame, newer] :
             scope.facts.newer_frames(scope.group, source, frames, scope.reader))
            order.overtaken.insert(newer);
    }
}

void Settling::rely_on(const Scope& scope, const Guid& source, Arrival first, bool is_large) {
    for (auto& [writer, pair] : pairs_) {
        if (pair.traits.source != source || pair.has_ended()) continue;
        Window window =
            pair.is_active() ? pair.window() : Window{pair.asked(), Timing::endpoint_discovery};
        window.after = first - 1;
        window.is_writer_new = window.is_trusted = false;
        const Duration to_send = scope.timing.writer_answer;
        if (is_large) window.if_responsive = std::max(window.if_responsive, to_send);
        if (is_large || !window.may_drop)
            window.timeout = std::max({window.timeout, window.if_responsive, to_send});
        pair.open(window);
        gather_evidence(scope, writer);
    }
}

void Settling::step(const Scope& scope) {
    for (auto& [writer, pair] : pairs_) {
        has_assumed_ = has_assumed_ || pair.is_assumed();
        if (!pair.is_active() && pair.answer() != Pair::Answer::pending) continue;
        const WriterEvidence known = evidence_of(scope, writer, pair);
        const bool probes = pair.step(known, scope.timing, scope.now, doubts_);
        // A silent writer with a persistence GUID is back as another endpoint.
        if (pair.answer() == Pair::Answer::none && sender_of(pair.traits.source) != nullptr)
            pair.on_end({}, doubts_);
        if (!probes) continue;
        probes_.emplace_back(action::ProbeWriter{writer});
        gather_evidence(scope, writer, end_of(pair.window(), known));
    }
    check_backlogs(scope);
    const std::set<Guid>& authors = scope.group.authors;
    std::erase_if(doubts_.lacks, [&](const auto& one) { return !authors.contains(one.first); });
    if (scope.reader.state != LateReader::State::done) return;
    std::erase_if(pairs_, [](const auto& one) { return one.second.has_ended(); });
    std::erase_if(autodisposing_, [&](const auto& one) {
        return !authors.contains(one.first) && !pairs_.contains(one.first);
    });
    std::erase_if(disposed_, [this](const Guid& one) { return !autodisposing_.contains(one); });
    // Crash cover leaves the order among live writers to them.
    std::erase_if(doubts_.order.competing, [&](const Guid& source) {
        return authors.size() == authors.count(source) || !scope.reader.needs_repeats() ||
               !scope.group.policy.resends_in_doubt;
    });
    std::erase_if(doubts_.order.early_writers,
                  [this](const Guid& source) { return !doubts_.order.competing.contains(source); });
}

// A sample that the daemon receives only now may have reached the reader before the daemon's own.
void Settling::check_backlogs(const Scope& scope) {
    std::erase_if(unchecked_, [&](const Guid& writer) {
        if (!pairs_.contains(writer)) return true;
        const Pair& pair = pairs_.at(writer);
        const WriterEvidence known = evidence_of(scope, writer, pair);
        if (pair.answer() != Pair::Answer::given || pair.is_ahead(known)) return false;
        const Guid& source = pair.traits.source;
        const auto was_sent = [this](const std::string& frame) { return frames_.contains(frame); };
        if (known.first_written >= served_ ||
            (goes_by_frames(scope.group) &&
             std::ranges::none_of(scope.facts.frames_of(source), was_sent)))
            return true;
        doubts_.order.overtaken.insert(source);
        doubts_.order.competing.insert(source);
        doubts_.order.summary = std::min(doubts_.order.summary, scope.progress.arrival_at(served_));
        return true;
    });
}

MonoTime Settling::next_deadline(const Timing& timing) const {
    MonoTime due = MonoTime::max();
    for (const auto& [writer, pair] : pairs_)
        due = std::min(due, pair.next_deadline(timing));
    return due;
}

bool Settling::is_settled() const {
    return doubts_.empty() && std::ranges::none_of(pairs_, [](const auto& one) {
               return one.second.is_active() && one.second.answer() != Pair::Answer::none;
           });
}

const Pair* Settling::sender_of(const Guid& source) const {
    for (const auto& [writer, pair] : pairs_) {
        if (pair.traits.source == source && pair.answer() != Pair::Answer::none) return &pair;
    }
    return nullptr;
}

}  // namespace durability::service
