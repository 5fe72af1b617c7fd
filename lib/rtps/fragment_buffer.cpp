#include "rtps/fragment_buffer.hpp"

#include "base/invariant.hpp"
#include "base/large_buffer.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace durability::rtps {

namespace {

// Fragments that begin further behind what is there than this are dropped: touching the memory
// between would let one small datagram cost that much. They are asked for again in order.
constexpr std::size_t max_leap = 4U << 20U;
// However slowly fragments come, more are asked for after such a silence.
constexpr Duration longest_silence = std::chrono::milliseconds{100};

std::uint32_t fragment_total(const wire::DataFrag& fragment) {
    const std::uint64_t size = fragment.fragment_size;
    return static_cast<std::uint32_t>((std::uint64_t{fragment.sample_size} + size - 1U) / size);
}

struct Span {
    std::uint64_t begin{0};
    std::uint64_t end{0};
};
// The octets of the sample that the fragments cover; checked by FragmentBuffer::check().
Span octets_of(const wire::DataFrag& fragment) {
    const std::uint64_t size = fragment.fragment_size;
    const std::uint64_t before = std::uint64_t{fragment.first.value} - 1U;
    const std::uint64_t end =
        std::min<std::uint64_t>((before + fragment.count) * size, fragment.sample_size);
    return Span{before * size, end};
}

}  // namespace

FragmentVerdict FragmentBuffer::check(const wire::DataFrag& fragment) const {
    if (fragment.fragment_size == 0 || fragment.count == 0 || fragment.first.value == 0 ||
        fragment.sample_size == 0) {
        return FragmentVerdict::mismatch;
    }
    if (fragment.sample_size > std::min(limits_.sample_size, limits_.bytes))
        return FragmentVerdict::too_large;
    const std::uint32_t total = fragment_total(fragment);
    if (total > limits_.fragments_per_sample) return FragmentVerdict::too_large;
    const std::uint64_t last = std::uint64_t{fragment.first.value} - 1U + fragment.count;
    if (last > total) return FragmentVerdict::mismatch;
    const Span span = octets_of(fragment);
    if (fragment.payload.size() < span.end - span.begin) return FragmentVerdict::mismatch;
    return FragmentVerdict::stored;
}

FragmentResult FragmentBuffer::add(const FragmentSource& source,
                                   const wire::DataFrag& fragment,
                                   Timestamp timestamp,
                                   MonoTime now) {
    FragmentResult result;
    result.verdict = check(fragment);
    if (result.verdict != FragmentVerdict::stored) return result;

    const Key key{source, fragment.number};
    const auto known = assemblies_.find(key);
    const bool begins = known == assemblies_.end() ||
                        known->second.sample_size != fragment.sample_size ||
                        known->second.fragment_size != fragment.fragment_size;
    if (begins && known != assemblies_.end() && known->second.is_confirmed &&
        now - known->second.last_came < limits_.restart_after) {
        result.verdict = FragmentVerdict::mismatch;
        return result;
    }
    Assembly* assembly = begins ? begin(key, fragment, now) : &known->second;
    if (assembly == nullptr || octets_of(fragment).begin > assembly->bytes.size() + max_leap) {
        result.verdict = FragmentVerdict::no_room;
        return result;
    }
    const bool is_first = assembly->received == 0;
    if (!is_first) assembly->pace = std::max(now - assembly->last_came, assembly->pace / 2);
    assembly->last_came = now;
    if (!store(*assembly, fragment)) {
        result.verdict = FragmentVerdict::duplicate;
        return result;
    }
    assembly->is_confirmed = !is_first;
    if (fragment.first.value == 1 || !assembly->timestamp.valid()) assembly->timestamp = timestamp;
    if (fragment.first.value == 1) {
        assembly->inline_qos.assign(fragment.inline_qos.begin(), fragment.inline_qos.end());
        assembly->order = fragment.order;
        assembly->key = fragment.has_key;
    }
    if (assembly->received < assembly->total) {
        result.asked_arrived =
            assembly->asked_through != 0 && assembly->first_missing > assembly->asked_through;
        return result;
    }
    result.verdict = FragmentVerdict::completed;
    result.sample = finish(key, *assembly);
    remove(assemblies_.find(key));
    return result;
}

FragmentBuffer::Assembly* FragmentBuffer::begin(const Key& key,
                                                const wire::DataFrag& fragment,
                                                MonoTime now) {
    if (octets_of(fragment).begin > max_leap) return nullptr;
    if (!make_room(key, fragment.sample_size, now)) return nullptr;

    Assembly fresh;
    fresh.sample_size = fragment.sample_size;
    fresh.fragment_size = fragment.fragment_size;
    fresh.total = fragment_total(fragment);
    fresh.present.resize(fresh.total);
    fresh.bytes.reserve(fresh.sample_size + frame_headroom);
    bytes_ += fresh.sample_size;
    return &assemblies_.emplace(key, std::move(fresh)).first->second;
}

FragmentBuffer::Taken FragmentBuffer::taken_by(const FragmentSource& source) const {
    Taken taken;
    for (auto at = assemblies_.lower_bound(Key{source, {0}});
         at != assemblies_.end() && at->first.source == source;
         ++at) {
        ++taken.assemblies;
        taken.bytes += at->second.sample_size;
    }
    return taken;
}

// One writer cannot keep others out: what it has, this sample included, is no more than what was
// free. A first sample may have all that is free.
bool FragmentBuffer::fits(std::size_t size, const Taken& own, const Taken& all) const {
    return own.assemblies < limits_.assemblies_per_writer && all.assemblies < limits_.assemblies &&
           own.bytes + size <= limits_.bytes - all.bytes;
}

bool FragmentBuffer::make_room(const Key& key, std::size_t size, MonoTime now) {
    Taken own = taken_by(key.source);
    Taken all{assemblies_.size(), bytes_};
    std::vector<Assemblies::iterator> gone;
    const auto let_go = [&](Assemblies::iterator at) {
        for (Taken* taken : {&own, &all}) {
            if (taken == &own && at->first.source != key.source) continue;
            --taken->assemblies;
            taken->bytes -= at->second.sample_size;
        }
        gone.push_back(at);
    };
    const auto is_over = [&](Assemblies::iterator at) {
        return now - at->second.last_came >= limits_.timeout;
    };
    // What it contradicts makes way for it.
    const auto known = assemblies_.find(key);
    if (known != assemblies_.end()) let_go(known);
    if (!fits(size, own, all)) {
        for (auto at = assemblies_.begin(); at != assemblies_.end(); ++at) {
            if (at != known && is_over(at)) let_go(at);
        }
        // Lower numbers are delivered first: higher ones of the same writer go, if that is enough.
        auto at = assemblies_.upper_bound(Key{key.source, max_sequence_number});
        while (!fits(size, own, all)) {
            if (at == assemblies_.begin() || std::prev(at)->first <= key) {
                ++refused_;
                return false;
            }
            if (!is_over(--at)) let_go(at);
        }
    }
    for (const auto at : gone)
        remove(at);
    return true;
}

FragmentBuffer::Assemblies::iterator FragmentBuffer::remove(Assemblies::iterator at) {
    bytes_ -= at->second.sample_size;
    at = assemblies_.erase(at);
    invariant(bytes_ <= limits_.bytes,
              "fragments take no more memory than their share of limits.buffers");
    return at;
}

bool FragmentBuffer::store(Assembly& assembly, const wire::DataFrag& fragment) {
    const std::size_t first = fragment.first.value - 1U;
    std::uint32_t fresh = 0;
    for (std::size_t i = first; i < first + fragment.count; ++i) {
        if (assembly.present[i]) continue;
        assembly.present[i] = true;
        ++fresh;
    }
    if (fresh == 0) return false;
    assembly.received += fresh;
    while (assembly.first_missing <= assembly.total &&
           assembly.present[assembly.first_missing - 1U]) {
        ++assembly.first_missing;
    }
    const Span span = octets_of(fragment);
    const ByteView octets = fragment.payload.first(span.end - span.begin);
    if (assembly.bytes.size() == span.begin) {
        assembly.bytes.insert(assembly.bytes.end(), octets.begin(), octets.end());
        return true;
    }
    if (assembly.bytes.size() < span.end) assembly.bytes.resize(span.end);
    std::copy(octets.begin(),
              octets.end(),
              assembly.bytes.begin() + static_cast<std::ptrdiff_t>(span.begin));
    return true;
}

ReceivedSample FragmentBuffer::finish(const Key& key, Assembly& assembly) {
    invariant(assembly.bytes.size() == assembly.sample_size,
              "a sample whose fragments are all there has the size they announced");
    ReceivedSample sample;
    sample.writer = key.source.writer;
    sample.number = key.number;
    sample.first = key.number;
    sample.payload_kind = assembly.key ? PayloadKind::key : PayloadKind::data;
    sample.source_timestamp = assembly.timestamp;
    sample.order = assembly.order;
    sample.inline_qos_bytes = std::move(assembly.inline_qos);
    sample.inline_qos = sample.inline_qos_bytes;
    sample.payload = Payload::owned(std::move(assembly.bytes));
    return sample;
}

bool FragmentBuffer::contains(const FragmentSource& source, SequenceNumber number) const {
    return assemblies_.contains(Key{source, number});
}

bool FragmentBuffer::is_arriving(const FragmentSource& source,
                                 SequenceNumber number,
                                 MonoTime now) const {
    const auto known = assemblies_.find(Key{source, number});
    if (known == assemblies_.end()) return false;
    const Assembly& assembly = known->second;
    return now - assembly.last_came <
           (assembly.is_confirmed ? limits_.timeout : limits_.doubt_after);
}

std::optional<wire::FragmentNumberSet> FragmentBuffer::ask(const FragmentSource& source,
                                                           SequenceNumber number,
                                                           FragmentNumber through,
                                                           Duration repeat_after,
                                                           MonoTime now) {
    const auto known = assemblies_.find(Key{source, number});
    if (known == assemblies_.end()) return std::nullopt;
    Assembly& assembly = known->second;
    // What comes of other samples of the writer shares the way with it.
    MonoTime last_came = assembly.asked_at;
    Duration pace{};
    for (auto at = assemblies_.lower_bound(Key{source, {0}});
         at != assemblies_.end() && at->first.source == source;
         ++at) {
        last_came = std::max(last_came, at->second.last_came);
        pace = std::max(pace, at->second.pace);
    }
    const Duration patience = std::max(repeat_after, std::min(2 * pace, longest_silence));
    const bool is_awaited =
        assembly.first_missing <= assembly.asked_through && now - last_came < patience;
    if (is_awaited) return std::nullopt;
    const std::uint32_t last = std::min(through.value, assembly.total);
    wire::FragmentNumberSet missing;
    bool any = false;
    for (std::uint32_t fragment = assembly.first_missing; fragment <= last; ++fragment) {
        if (any && !missing.fits(FragmentNumber{fragment})) break;
        if (assembly.present[fragment - 1U]) continue;
        if (!any) missing.base = FragmentNumber{fragment};
        any = true;
        missing.insert(FragmentNumber{fragment});
    }
    if (!any) return std::nullopt;
    assembly.asked_at = now;
    assembly.asked_through = missing.base.value + missing.num_bits - 1U;
    return missing;
}

void FragmentBuffer::erase_through(const FragmentSource& source, SequenceNumber number) {
    if (assemblies_.empty()) return;
    auto at = assemblies_.lower_bound(Key{source, {0}});
    while (at != assemblies_.end() && at->first <= Key{source, number})
        at = remove(at);
}

void FragmentBuffer::erase(const FragmentSource& source) {
    erase_through(source, max_sequence_number);
}

void FragmentBuffer::erase(EntityId reader) {
    auto at = assemblies_.lower_bound(Key{{reader, {}}, {0}});
    while (at != assemblies_.end() && at->first.source.reader == reader)
        at = remove(at);
}

}  // namespace durability::rtps
