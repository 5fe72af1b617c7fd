#include "service/replay/payload_fetcher.hpp"

#include "discovery/peer_facts.hpp"
#include "service/replay/replay_sample.hpp"
#include "service/ros/static_transforms.hpp"
#include "service/rules/crash_cover.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// A GAP for one reader of a Cyclone DDS process takes the sample from its siblings too. So a
// sample is dropped for a reader's depth only if no sibling keeps more.
bool drops_for_depth(const Delivery& delivery, const LateReader& reader) {
    return reader.claim.latest_arrival_wins &&
           std::ranges::none_of(delivery.readers(), [](const auto& entry) {
               const LateReader& sibling = entry.second;
               return sibling.shares_position() && sibling.state != LateReader::State::done &&
                      !sibling.claim.latest_arrival_wins;
           });
}

bool goes_by_frames(const ServedGroup& group) {
    return is_static_transforms(group.meta.key.topic) && newest_value_wins(group);
}

// In a window, the transforms of one publisher count as one instance.
std::uint64_t instance_of(const Guid& source) {
    return std::hash<Guid>{}(source) | 2U;
}

}  // namespace

void PayloadFetcher::request(MonoTime now) {
    const std::uint64_t sent = participant_.user_octets_sent();
    rate_.spend(sent - std::exchange(octets_spent_, sent), now);
    while (const std::uint64_t credit = rate_.credit(now)) {
        auto wanted = participant_.next_payload_request();
        if (!wanted) return;
        const Delivery* delivery = deliveries_.find(wanted->replay_writer, wanted->reader);
        if (delivery == nullptr) continue;
        store::ReadSamples command;
        command.max_octets = std::min<std::uint64_t>(wanted->max_octets, credit);
        command.ticket = context_.next_ticket();
        command.group = delivery->group().handle;
        command.arrivals = std::move(wanted->arrivals);
        requests_[command.ticket] = {wanted->replay_writer, wanted->reader, command.max_octets};
        rate_.spend(command.max_octets, now);
        context_.commands.emplace_back(std::move(command));
    }
    // Other readers go before the rest of a large sample.
    participant_.hold_large_samples(after(rate_.ready_at(), std::chrono::milliseconds{1}));
}

void PayloadFetcher::cancel(EntityId writer, const Guid& reader) {
    for (auto& [ticket, request] : requests_) {
        if (request.writer == writer && request.reader == reader) request.reader = {};
    }
}

void PayloadFetcher::on_read(store::SamplesRead& read, MonoTime now) {
    const auto answered = requests_.extract(read.ticket);
    if (!answered) return;
    const Request& request = answered.mapped();
    rate_.give_back(request.max_octets);
    Delivery* const delivery = deliveries_.find(request.writer, request.reader);
    if (delivery == nullptr) return;
    const LateReader& reader = delivery->readers().at(request.reader);
    const discovery::RemoteParticipant* owner = participant_.spdp().find(request.reader.prefix);
    const bool to_fastdds_3 = owner != nullptr && discovery::is_fastdds_3(owner->data);
    std::vector<rtps::ReplaySample> samples;
    samples.reserve(read.samples.size());
    std::size_t superseded = 0;
    for (const store::ReadSample& sample : read.samples) {
        const HashForm form{sample.meta.key && facts_.sends_key_hashes(sample.meta.id.writer),
                            to_fastdds_3};
        rtps::ReplaySample& replay = samples.emplace_back(
            to_replay(sample, read.bytes, delivery->group(), reader.data.vendor, form));
        if (!replay.available) continue;
        replay.available = screen(*delivery, reader, sample, replay);
        if (replay.available) {
            ++delivery->group().replayed;
        } else {
            ++superseded;
        }
    }
    participant_.provide_payloads(request.writer, request.reader, std::move(samples), now);
    delivery->on_read(request.reader, superseded, now);
}

bool PayloadFetcher::screen(const Delivery& delivery,
                            const LateReader& reader,
                            const store::ReadSample& sample,
                            rtps::ReplaySample& replay) const {
    const ServedGroup& group = delivery.group();
    const Guid& source = sample.meta.id.writer;
    if (is_crash_cover(group) && facts_.standing(group, source, reader).is_withheld) return false;
    if (goes_by_frames(group)) {
        replay.instance = instance_of(source);
        const std::set<std::string> frames = placed_frames(sample.payload);
        const std::set<std::string> outdated =
            facts_.outdated_frames(group, source, frames, reader);
        if (outdated.empty()) return true;
        auto rest =
            std::make_shared<std::vector<Buffer>>(1, without_frames(sample.payload, outdated));
        replay.payload = rest->front();
        replay.bytes = std::move(rest);
        return outdated.size() < frames.size();
    }
    // A member of a coherent set has instance 0, which nothing outdates: a set is sent whole.
    const Claim& claim = reader.claim;
    store::ListedSample listed;
    listed.arrival = sample.arrival;
    listed.id = sample.meta.id;
    listed.source_timestamp = sample.meta.source_timestamp;
    listed.instance = replay.instance;
    if (claim.is_outdated(listed)) return false;
    if (drops_for_depth(delivery, reader))
        return !claim.newer.replaces(listed.instance, listed.source_timestamp);
    if (!claim.newest_wins || claim.standing(source).is_live) replay.instance = 0;
    return true;
}

void PayloadFetcher::on_live(const LiveSample& live, MonoTime now) {
    for (Delivery* delivery : deliveries_.active_of(live.group->meta.key.topic)) {
        const ServedGroup& group = delivery->group();
        for (const auto& [guid, reader] : delivery->readers()) {
            const bool is_concerned =
                reader.state != LateReader::State::done &&
                (reader.claim.latest_arrival_wins || newest_value_wins(group)) &&
                facts_.is_rival(group, *live.group, reader) &&
                !facts_.standing(*live.group, live.source, reader).is_foreign;
            if (!is_concerned) continue;
            if (reader.state == LateReader::State::waiting) deliveries_.wake(*delivery);
            if (goes_by_frames(group)) recall_frames(*delivery, guid, live, now);
            if (live.instance == 0) continue;
            const auto is_older = [&live, any = reader.claim.newest_wins](Timestamp stored) {
                return any || NewerLive::replaces(live.source_timestamp, stored);
            };
            delivery->on_live(guid,
                              live,
                              participant_.replay(delivery->key().writer)
                                  ->supersede(guid, live.instance, is_older, now));
        }
    }
}

// A message in the window cannot be rewritten, so it is dropped and sent again without the frame.
void PayloadFetcher::recall_frames(Delivery& delivery,
                                   const Guid& reader,
                                   const LiveSample& live,
                                   MonoTime now) {
    for (const Guid& source : delivery.group().authors) {
        const bool overlaps = source != live.source && facts_.share_frames(source, live.source);
        const auto all = [](Timestamp) { return true; };
        if (overlaps && participant_.replay(delivery.key().writer)
                                ->supersede(reader, instance_of(source), all, now) > 0)
            delivery.resend(reader, source);
    }
}

}  // namespace durability::service
