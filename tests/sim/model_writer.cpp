#include "sim/model_writer.hpp"

#include "sim/sample.hpp"

#include "base/byte_writer.hpp"
#include "base/md5.hpp"
#include "discovery/peer_facts.hpp"
#include "model/rtps_time.hpp"
#include "support/small_key.hpp"
#include "wire/inline_qos.hpp"

#include <algorithm>

namespace durability::test {
namespace {

using namespace std::chrono_literals;
constexpr std::size_t fragment_size = 1'344;
constexpr std::size_t largest_data = 8'000;

}  // namespace

Buffer payload_of(const InstanceChange& change) {
    Buffer payload{0x00, 0x01, 0x00, 0x00};  // little-endian CDR
    ByteWriter out(payload);
    out.u32(change.key);
    out.u32(change.value);
    out.u32(1);  // the length of the text
    out.u32(0);
    return payload;
}

ModelWriter::ModelWriter(discovery::EndpointData announced, std::int32_t depth)
    : data_(std::move(announced)),
      serves_history_(!discovery::forgets_acknowledged(data_.vendor, data_.qos.durability)),
      depth_(depth) {}

bool ModelWriter::all_acknowledged() const {
    return std::ranges::all_of(remotes_,
                               [&](const auto& entry) { return entry.second.base > last_; });
}

bool ModelWriter::matched_by(const GuidPrefix& process) const {
    return std::ranges::any_of(remotes_,
                               [&](const auto& entry) { return entry.first.prefix == process; });
}

std::vector<Guid> ModelWriter::readers() const {
    std::vector<Guid> matched;
    matched.reserve(remotes_.size());
    for (const auto& [reader, remote] : remotes_)
        matched.push_back(reader);
    return matched;
}

void ModelWriter::assert_liveliness(rtps::Outbox& out) {
    for (const auto& [reader, remote] : remotes_) {
        wire::Heartbeat heartbeat = next_heartbeat(reader);
        heartbeat.final = heartbeat.liveliness = true;
        out.heartbeat(remote.destination, heartbeat);
    }
}

std::int64_t ModelWriter::write(Now now, rtps::Outbox& out, std::size_t size) {
    Stored sample{make_payload(last_ + 1, size), to_timestamp(now.wall), {}};
    wire::InlineQos qos;
    if (set_ != 0) qos.coherent_set = SequenceNumber{set_};
    if (set_ != 0) qos.group_coherent_set = group_set;
    if (data_.guid.entity.is_keyed() && data_.vendor == vendor::eprosima)
        qos.key_hash = small_key_hash(static_cast<std::uint8_t>(last_ + 1));
    if (qos.coherent_set || qos.key_hash) wire::encode_inline_qos(sample.inline_qos, qos);
    return publish(std::move(sample), now, out);
}

std::int64_t ModelWriter::say(Buffer payload, Now now, rtps::Outbox& out) {
    return publish({std::move(payload), to_timestamp(now.wall), {}}, now, out);
}

void ModelWriter::end_set(Now now, rtps::Outbox& out) {
    set_ = 0;
    wire::InlineQos qos;
    qos.coherent_set = wire::no_coherent_set;
    qos.group_coherent_set = group_set;
    Stored end{{}, to_timestamp(now.wall), {}};
    wire::encode_inline_qos(end.inline_qos, qos);
    publish(std::move(end), now, out);
}

std::int64_t ModelWriter::dispose(std::int64_t instance, Now now, rtps::Outbox& out) {
    wire::InlineQos qos;
    qos.status_info = static_cast<std::uint32_t>(Lifecycle::dispose);
    Buffer key = make_payload(instance, 0);
    key.resize(8);  // encapsulation header and `long id`
    Stored sample{std::move(key), to_timestamp(now.wall), {}, PayloadKind::key};
    wire::encode_inline_qos(sample.inline_qos, qos);
    return publish(std::move(sample), now, out);
}

std::int64_t ModelWriter::relay(const SampleId& id, Now now, rtps::Outbox& out) {
    wire::InlineQos qos;
    qos.original_writer = id;
    Stored sample{make_payload(id.number.value, 64), to_timestamp(now.wall), {}};
    wire::encode_inline_qos(sample.inline_qos, qos);
    return publish(std::move(sample), now, out);
}

std::int64_t ModelWriter::change(const InstanceChange& change, Now now, rtps::Outbox& out) {
    Stored sample{payload_of(change), to_timestamp(now.wall), {}, PayloadKind::data, change.key};
    wire::InlineQos qos;
    qos.status_info = static_cast<std::uint32_t>(change.lifecycle);
    if (data_.guid.entity.is_keyed() && is_fast_dds()) qos.key_hash = small_key_hash(change.key);
    if (qos.key_hash && change.is_encrypted) qos.key_hash = md5(ByteView(*qos.key_hash).first(4));
    if (change.lifecycle != Lifecycle::data) {
        sample.kind = PayloadKind::key;
        sample.payload.resize(is_fast_dds() ? 0 : 8);  // encapsulation header and `long id`
    }
    if (qos.key_hash || qos.status_info != 0) wire::encode_inline_qos(sample.inline_qos, qos);
    if ((qos.status_info & wire::status_unregistered) != 0) unregisters_.insert(last_ + 1);
    return publish(std::move(sample), now, out);
}

void ModelWriter::restore(const ModelWriter& earlier) {
    history_ = earlier.history_;
    last_ = earlier.last_;
}

void ModelWriter::evict_beyond_depth(std::uint8_t instance) {
    const auto is_of_instance = [&](const auto& one) { return one.second.instance == instance; };
    if (std::ranges::count_if(history_, is_of_instance) > depth_)
        history_.erase(std::ranges::find_if(history_, is_of_instance));
}

// To everybody.
std::int64_t ModelWriter::publish(Stored sample, Now now, rtps::Outbox& out) {
    ++last_;
    written_[last_] = now.mono;
    history_[last_] = std::move(sample);
    if (depth_ > 0) evict_beyond_depth(history_[last_].instance);
    for (auto& [reader, remote] : remotes_) {
        send_data(reader, remote, last_, out);
        remote.delay = {};
        send_heartbeat(reader, remote, now, out);
    }
    forget_acknowledged();
    return last_;
}

void ModelWriter::request_acknowledgments(Now now) {
    ++last_;
    for (auto& [reader, remote] : remotes_)
        remote.due = now.mono;
}

void ModelWriter::match(const discovery::EndpointData& reader,
                        rtps::DestinationPtr destination,
                        Now now,
                        rtps::Outbox& out) {
    Remote& remote = remotes_[reader.guid];
    remote.destination = std::move(destination);
    remote.is_daemon = remote.destination->vendor == vendor::own;
    const bool wants = reader.qos.durability != DurabilityKind::volatile_;
    // One that forgets what is acknowledged gives the rest to everybody.
    remote.start = !serves_history_ ? first() : wants ? 1 : last_ + 1;
    remote.base = remote.start;
    remote.last_count = 0;
    if (keeps_to_the_clock()) {
        remote.due = after(now.mono, 1s);
        return;
    }
    // Fast DDS sends its history on request only (fact sheet 4.4).
    const bool is_sent =
        !is_fast_dds() || discovery::reader_pulls_history(reader.vendor, reader.qos.durability);
    for (std::int64_t number = remote.start; is_sent && number <= last_; ++number)
        send_data(reader.guid, remote, number, out);
    send_heartbeat(reader.guid, remote, now, out);
}

void ModelWriter::unmatch(const Guid& reader) {
    remotes_.erase(reader);
    forget_acknowledged();
}

void ModelWriter::on_acknack(const Guid& reader,
                             const wire::AckNack& acknack,
                             Now now,
                             rtps::Outbox& out) {
    const auto entry = remotes_.find(reader);
    if (entry == remotes_.end()) return;
    Remote& remote = entry->second;
    if (acknack.state.base.value > last_ + 1) return;
    // Fast DDS: only a count above the last is taken, and what was acknowledged is given once more
    // only to a reader that began anew with base 0 (ReaderProxy::acked_changes_set()).
    if (is_fast_dds()) {
        if (acknack.count <= remote.last_count) return;
        remote.last_count = acknack.count;
        if (acknack.state.base.value == 0) remote.base = remote.start;
    }
    if (remote.is_daemon) {
        for (std::int64_t number = remote.base; number < acknack.state.base.value; ++number) {
            kept_.try_emplace(number, now.mono);
            if (holds(number)) delivered_.try_emplace(number, now.mono);
        }
    }
    remote.base = std::max(remote.base, acknack.state.base.value);
    bool asked = false;
    acknack.state.for_each([&](SequenceNumber number) {
        if (is_fast_dds() && number.value < remote.base) return;
        asked = true;
        send_data(reader, remote, number.value, out);
    });
    // Also for what a new reader of the daemon asks for in the place of an old one (fact
    // sheet 12.3).
    remote.delay = {};
    if (asked || (!acknack.final && answers(remote))) send_heartbeat(reader, remote, now, out);
    if (remote.base > last_) remote.due = MonoTime::max();
    forget_acknowledged();
}

void ModelWriter::send_data(const Guid& reader,
                            const Remote& remote,
                            std::int64_t number,
                            rtps::Outbox& out) {
    if (number > last_) return;
    const auto stored = history_.find(number);
    const bool entitled = number >= remote.start || remote.is_daemon;
    if (stored == history_.end() || !entitled) {
        wire::Gap gap;
        gap.reader = reader.entity;
        gap.writer = data_.guid.entity;
        gap.start = SequenceNumber{number};
        gap.list.base = SequenceNumber{number + 1};
        out.gap(remote.destination, gap);
        return;
    }
    const Buffer& payload = stored->second.payload;
    if (payload.size() <= largest_data) {
        wire::DataFields fields;
        fields.reader = reader.entity;
        fields.writer = data_.guid.entity;
        fields.number = SequenceNumber{number};
        fields.payload = payload;
        fields.payload_kind = payload.empty() ? PayloadKind::none : stored->second.kind;
        fields.inline_qos = stored->second.inline_qos;
        out.data(remote.destination, fields, stored->second.timestamp);
        return;
    }
    const std::size_t fragments = (payload.size() + fragment_size - 1) / fragment_size;
    for (std::uint32_t fragment = 1; fragment <= fragments; ++fragment)
        send_fragment(reader, remote, *stored, fragment, out);
}

void ModelWriter::send_fragment(const Guid& reader,
                                const Remote& remote,
                                const std::pair<const std::int64_t, Stored>& sample,
                                std::uint32_t fragment,
                                rtps::Outbox& out) {
    const auto& [number, stored] = sample;
    const std::size_t at = (fragment - 1) * fragment_size;
    if (fragment == 0 || at >= stored.payload.size()) return;
    wire::DataFragFields fields;
    fields.reader = reader.entity;
    fields.writer = data_.guid.entity;
    fields.number = SequenceNumber{number};
    fields.first = FragmentNumber{fragment};
    fields.fragment_size = fragment_size;
    fields.sample_size = static_cast<std::uint32_t>(stored.payload.size());
    if (at == 0) fields.inline_qos = stored.inline_qos;
    fields.payload =
        ByteView(stored.payload).subspan(at, std::min(fragment_size, stored.payload.size() - at));
    out.data_frag(remote.destination, fields, stored.timestamp);
}

void ModelWriter::on_nack_frag(const Guid& reader,
                               const wire::NackFrag& nack_frag,
                               rtps::Outbox& out) {
    const auto remote = remotes_.find(reader);
    const auto sample = history_.find(nack_frag.number.value);
    if (remote == remotes_.end() || sample == history_.end()) return;
    if (sample->second.payload.size() <= largest_data)
        return send_data(reader, remote->second, nack_frag.number.value, out);
    nack_frag.state.for_each([&](FragmentNumber fragment) {
        send_fragment(reader, remote->second, *sample, fragment.value, out);
    });
}

wire::Heartbeat ModelWriter::next_heartbeat(const Guid& reader) {
    wire::Heartbeat heartbeat;
    heartbeat.reader = reader.entity;
    heartbeat.writer = data_.guid.entity;
    // OpenDDS answers the requests for what it has dropped with GAPs.
    heartbeat.first = SequenceNumber{data_.vendor == vendor::opendds ? 1 : first()};
    heartbeat.last = SequenceNumber{last_};
    heartbeat.count = ++count_;
    return heartbeat;
}

void ModelWriter::send_heartbeat(const Guid& reader, Remote& remote, Now now, rtps::Outbox& out) {
    wire::Heartbeat heartbeat = next_heartbeat(reader);
    heartbeat.final = remote.base > last_;
    out.heartbeat(remote.destination, heartbeat);
    remote.delay =
        remote.delay == Duration{} ? Duration{100ms} : std::min<Duration>(remote.delay * 2, 1s);
    remote.due = heartbeat.final ? MonoTime::max() : after(now.mono, remote.delay);
}

void ModelWriter::forget_acknowledged() {
    if (serves_history_ && unregisters_.empty()) return;
    std::int64_t base = last_ + 1;
    for (const auto& [reader, remote] : remotes_)
        base = std::min(base, remote.base);
    forget_unregistered(base);
    if (!serves_history_) history_.erase(history_.begin(), history_.lower_bound(base));
}

void ModelWriter::forget_unregistered(std::int64_t below) {
    while (!unregisters_.empty() && *unregisters_.begin() < below) {
        const std::int64_t number = unregisters_.extract(unregisters_.begin()).value();
        if (!holds(number)) continue;
        const std::uint8_t instance = history_.at(number).instance;
        std::erase_if(history_, [&](const auto& one) {
            return one.first <= number && one.second.instance == instance;
        });
    }
}

void ModelWriter::tick(Now now, rtps::Outbox& out) {
    for (auto& [reader, remote] : remotes_) {
        if (remote.due > now.mono) continue;
        remote.due = MonoTime::max();
        if (remote.base <= last_ || !keeps_to_the_clock()) send_heartbeat(reader, remote, now, out);
    }
}

MonoTime ModelWriter::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [reader, remote] : remotes_)
        due = std::min(due, remote.due);
    return due;
}

}  // namespace durability::test
