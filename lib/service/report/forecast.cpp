#include "service/report/forecast.hpp"

#include "base/invariant.hpp"
#include "discovery/matching.hpp"
#include "service/replay/domain_facts.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace durability::service {
namespace {

// Comparing the groups of a topic takes quadratic time on the event loop. A topic with more groups
// has them for its partitions, which do not compete.
constexpr std::size_t most_compared_groups = 32;

Forecast::Outcome outcome_with(Availability availability) {
    return {availability, why_unavailable(availability)};
}

void add_outcome(Forecast& forecast, const Guid& source, const Forecast::Outcome& outcome) {
    Forecast::Outcome& own = forecast.sources[source];
    if (own.availability != Availability::served) own = outcome;
    if (forecast.group.availability != Availability::served &&
        outcome.availability != Availability::empty)
        forecast.group = outcome;
}

class ImaginaryReader {
  public:
    ImaginaryReader(const DomainSnapshot& domain, const ServedGroup& group, bool is_confined)
        : domain_(domain), group_(group), is_confined_(is_confined) {
        reader_.data = group.replay;
        // The weakest requests match the most writers.
        EndpointQos& qos = reader_.data.qos;
        qos.durability = DurabilityKind::transient_local;
        qos.deadline = qos.latency_budget = infinite_qos_duration;
        qos.liveliness = {};
        qos.history.kind = HistoryKind::keep_all;
        qos.type_information.clear();
        reader_.appeared = reader_.created = reader_.present_since = domain.now.mono;
        reader_.rule = ordering_for(group, reader_);
    }

    // Call once.
    Forecast read(const store::GroupStatus& stored) {
        RoundInput input{.rule = reader_.rule,
                         .reader = {.missing = {{0, store::max_arrival}}},
                         .is_cover = group_.policy.is_cover()};
        const Samples competing = add_competing_groups(input);
        const Samples own = add_group(group_, stored, input);
        round_ = Round(std::move(input));
        round_.survey(competing, false);
        round_.survey(own);
        Forecast result;
        std::vector<store::ListedSample> values;
        for (const store::WriterStatus& writer : stored.writers) {
            if (writer.retained == 0) continue;
            add_values(writer, values);
            if (!writer.newest.value)
                add_outcome(result, writer.source_writer, outcome_with(writer.newest.why_no_value));
        }
        std::ranges::sort(values, {}, &store::ListedSample::arrival);
        for (const store::ListedSample& value : values)
            add_outcome(result, value.id.writer, take(value));
        return result;
    }

  private:
    using Samples = std::vector<store::ListedSample>;

    // Crash cover is for the publisher's own launch, which may run in a container.
    void move_beside(const Guid& source) {
        const Location& writer = domain_.sources.of(source).location;
        const bool joins = !is_confined_ && group_.policy.is_cover() && writer.is_on_this_machine();
        reader_.location = joins ? writer
                                 : Location{.is_confined = is_confined_,
                                            .scope = writer.scope,
                                            .has_ipv6 = writer.has_ipv6};
    }

    [[nodiscard]] store::ListedSample listed(const Guid& source,
                                             const store::NewestSamples::Sample& sample) const {
        return {.arrival = sample.arrival,
                .id = {source, sample.number},
                .source_timestamp = sample.source_timestamp,
                .lifecycle = sample.lifecycle,
                .is_expired = domain_.now.wall >= sample.expires,
                .instance = sample.instance};
    }

    // Both functions add writers to the input, and return their newest samples.
    Samples add_competing_groups(RoundInput& input) {
        Samples samples;
        const auto& groups = domain_.groups.of_topic(group_.meta.key.topic);
        if (groups.size() > most_compared_groups) return samples;
        for (const ServedGroup* other : groups) {
            if (other == &group_ ||
                discovery::match(other->replay, reader_.data) != discovery::MismatchReason::none)
                continue;
            if (const auto* stored = find_stored(domain_.store, other->meta.key))
                std::ranges::copy(add_group(*other, *stored, input), std::back_inserter(samples));
        }
        return samples;
    }

    Samples add_group(const ServedGroup& group,
                      const store::GroupStatus& stored,
                      RoundInput& input) {
        Samples samples;
        for (const store::WriterStatus& writer : stored.writers) {
            if (writer.retained == 0) continue;
            const Guid& source = writer.source_writer;
            move_beside(source);
            const WriterState& state = input.writers[source] =
                domain_.facts.writer_state(group, source, reader_);
            if (state.is_live && group.has_writer_of(source))
                input.shares[source].history = {SequenceNumber{1}, max_sequence_number};
            for (const auto& sample : writer.newest.compared)
                samples.push_back(listed(source, sample));
            if (!writer.newest.compared.empty()) continue;
            for (const auto& sample : {writer.newest.value, writer.newest.dispose}) {
                if (sample) samples.push_back(listed(source, *sample));
            }
        }
        return samples;
    }

    void add_values(const store::WriterStatus& writer,
                    std::vector<store::ListedSample>& values) const {
        const Guid& source = writer.source_writer;
        for (const auto& sample : writer.newest.compared) {
            if (!disposes(sample.lifecycle)) values.push_back(listed(source, sample));
        }
        if (!writer.newest.value || !writer.newest.compared.empty()) return;
        values.push_back(listed(source, *writer.newest.value));
        // The writer may have other instances, so this one's successor does not outdate them all.
        if (group_.meta.key.keyed && writer.retained > 1 && !round_.writer(source).is_observed)
            values.back().instance = 0;
    }

    // In the order of arrival, as in a replay.
    Forecast::Outcome take(const store::ListedSample& sample) {
        const Guid& source = sample.id.writer;
        if (std::exchange(last_source_, source) != source) {
            move_beside(source);
            has_unrecorded_writer_ = round_.input().share(source) == nullptr &&
                                     newest_value_wins(group_) &&
                                     domain_.facts.has_unseen_writer(reader_, false);
        }
        const Verdict verdict = judge(sample, round_);
        if (verdict != Verdict::owed) return outcome_of(verdict, source);
        if (has_unrecorded_writer_) return outcome_of(Verdict::unrecorded, source);
        round_.note_chosen(sample);
        return outcome_of(verdict, source);
    }

    [[nodiscard]] bool has_only_outdated_frames(const Guid& source) const {
        if (!goes_by_frames(group_)) return false;
        const auto frames = domain_.facts.frames_of(source);
        const std::size_t left_out =
            domain_.facts.newer_frames(group_, source, frames, reader_).size() +
            domain_.facts
                .looping_frames(group_, source, domain_.sources.of(source).parents, reader_)
                .size();
        return !frames.empty() && left_out == frames.size();
    }

    [[nodiscard]] Forecast::Outcome outcome_of(Verdict verdict, const Guid& source) const {
        switch (verdict) {
            case Verdict::owed:
                return outcome_with(has_only_outdated_frames(source) ? Availability::outdated
                                                                     : Availability::served);
            case Verdict::live_writer:
            case Verdict::deferred:
                return outcome_with(Availability::served);
            case Verdict::expired:
                return outcome_with(Availability::expired);
            case Verdict::superseded:
                return outcome_with(Availability::outdated);
            case Verdict::foreign:
                return outcome_with(Availability::out_of_reach);
            case Verdict::withheld:
                if (const auto why = domain_.cover.why_withheld_now(group_, source); !why.empty())
                    return {Availability::crash_cover, why};
                [[fallthrough]];
            case Verdict::unrecorded:
                return outcome_with(Availability::unrecorded_writer);
            case Verdict::observed:
                return outcome_with(Availability::observed);
            case Verdict::covered:
            case Verdict::held:
            case Verdict::vetoed:
                break;
        }
        invariant(false, "a new reader has had no sample, and is offered only values");
        return {};
    }

    const DomainSnapshot& domain_;
    const ServedGroup& group_;
    bool is_confined_;
    LateReader reader_;
    Round round_;
    std::optional<Guid> last_source_;    // of take()
    bool has_unrecorded_writer_{false};  // where the reader is beside `last_source_`
};

}  // namespace

Forecast forecast_for(const DomainSnapshot& domain,
                      const ServedGroup& group,
                      const store::GroupStatus& stored) {
    const auto for_all = [](Availability availability) {
        return Forecast{{}, outcome_with(availability), availability};
    };
    if (group.state != ServedGroup::State::open) return for_all(Availability::inactive);
    if (stored.retained == 0) return for_all(Availability::empty);
    if (!group.policy.has_readers()) return for_all(Availability::no_readers);
    if (domain.options.credentials && domain.options.credentials->invalid_at(domain.now.wall))
        return for_all(Availability::invalid_credentials);
    Forecast result = ImaginaryReader(domain, group, false).read(stored);
    result.for_confined = ImaginaryReader(domain, group, true).read(stored).group.availability;
    return result;
}

}  // namespace durability::service
