#include "service/ingest/loss_table.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/md5.hpp"
#include "base/text.hpp"
#include "model/group_codec.hpp"
#include "service/rules/observed_groups.hpp"

#include <fmt/format.h>

#include <bit>

namespace durability::service {
namespace {

constexpr std::uint8_t loss_mark = 'L';
// Beyond so many losses, those of removed groups are forgotten.
constexpr std::size_t most_orphaned_losses = 200;

Buffer loss_key(const GroupKey& key) {
    Buffer encoded;
    encode_group_key(key, encoded);
    Buffer record{loss_mark};
    ByteWriter(record).bytes(md5(encoded));
    return record;
}

std::string option_of(const std::string& limit) {
    return limit.starts_with("limits.") ? limit : "contract." + limit;
}

// 0 for a limit that is not part of a contract.
std::uint64_t limit_in(const Contract& contract, std::string_view limit) {
    if (limit == "max_samples") return contract.max_samples;
    if (limit == "max_instances") return contract.max_instances;
    if (limit == "max_samples_per_instance") return contract.max_samples_per_instance;
    return limit == "max_bytes" ? contract.max_bytes : 0;
}

std::string cure_of_limit(const std::string& limit) {
    if (limit.starts_with("limits.")) return fmt::format("raise {}, and write them again", limit);
    // The defaults of the two are equal, so the other would be reached next.
    const bool is_count = limit == "max_instances" || limit == "max_samples";
    return fmt::format(
        "raise {} in a rule for the topic, or in default_contract",
        is_count ? "contract.max_instances and contract.max_samples" : option_of(limit));
}

}  // namespace

ServeReason explain(const Loss& loss) {
    const std::string samples = counted(loss.samples, "sample");
    const std::string wait_for_match =
        "let the writer wait for a match before its first write (PUBLICATION_MATCHED)";
    switch (loss.cause) {
        case Loss::Cause::evicted:
            return {fmt::format("{} has evicted {}", option_of(loss.limit), samples),
                    cure_of_limit(loss.limit)};
        case Loss::Cause::rejected:
            return {fmt::format("{} has rejected {}", option_of(loss.limit), samples),
                    cure_of_limit(loss.limit)};
        case Loss::Cause::before_match:
            return {fmt::format("a writer wrote {} before it had matched the daemon, and Cyclone "
                                "DDS keeps nothing before a match",
                                samples),
                    wait_for_match};
        case Loss::Cause::never_matched:
            return {"a writer ended before it had matched the daemon, so all that it wrote is lost",
                    wait_for_match};
        case Loss::Cause::short_history:
            return {fmt::format("a writer dropped {} that the daemon had not received", samples),
                    "make the writer RELIABLE, with a HISTORY as deep as the topic's contract"};
        case Loss::Cause::writer_ended:
            return {fmt::format("a writer ended with {} that the daemon had not received", samples),
                    "let the writer wait for acknowledgments before it ends"};
        case Loss::Cause::incomplete_set:
            return {fmt::format("{} of an incomplete coherent set could not be kept", samples),
                    "see the reason in the event IncompleteSetDropped"};
    }
    return {};
}

void LossTable::restore(const store::Record& record) {
    if (record.kind != store::RecordKind::identity || record.key.empty() ||
        record.key.front() != loss_mark)
        return;
    ByteReader in(record.value);
    Loss loss;
    loss.cause = static_cast<Loss::Cause>(in.u8());
    loss.samples = in.u64();
    loss.replaced_after = in.u64();
    loss.limit = read_sized_text(in);
    loss.writer.prefix.octets = in.octets<12>();
    loss.writer.entity.value = in.u32();
    const auto meta = decode_group_meta(read_sized(in));
    if (in.ok() && meta && loss.cause <= Loss::Cause::incomplete_set)
        losses_.emplace(meta->key, std::move(loss));
}

void LossTable::save(const GroupKey& key, const Loss& loss) {
    GroupMeta named;
    named.key = key;
    Buffer meta;
    encode_group_meta(named, meta);
    Buffer value;
    ByteWriter out(value);
    out.u8(static_cast<std::uint8_t>(loss.cause));
    out.u64(loss.samples);
    out.u64(loss.replaced_after);
    write_sized_text(out, loss.limit);
    out.bytes(loss.writer.prefix.octets);
    out.u32(loss.writer.entity.value);
    write_sized(out, meta);
    context_.save(store::RecordKind::identity, loss_key(key), std::move(value));
}

void LossTable::add(const ServedGroup& group, Loss loss, std::uint64_t later, Now now) {
    if (group.policy.is_cover() || is_observed(group)) return;
    const GroupKey& key = group.meta.key;
    const Contract& contract = group.meta.contract;
    if (!key.keyed && contract.history == ContractHistory::keep_last) {
        if (later >= contract.depth) return;
        loss.replaced_after = contract.depth;
    }
    const Loss* const known = find(key);
    const bool is_guess = loss.cause == Loss::Cause::never_matched;
    if (is_guess && known != nullptr) return;
    const bool continues =
        known != nullptr && known->cause == loss.cause && known->limit == loss.limit;
    const std::uint64_t before = continues ? known->samples : 0;
    loss.samples += before;
    // A steady loss must not wear the disk, so the stored count may be as little as half.
    if (!continues || std::bit_width(loss.samples) != std::bit_width(before)) save(key, loss);
    ServeReason reason = explain(loss);
    losses_.insert_or_assign(key, std::move(loss));
    context_.report(context_.domain_event(EventKind::TopicIncomplete,
                                          {{"topic", key.topic},
                                           {"reason", std::move(reason.text)},
                                           {"cure", std::move(reason.cure)}}),
                    key.topic,
                    now);
}

void LossTable::count_value(const ServedGroup& group, const Guid& writer, bool is_first) {
    const auto found = losses_.find(group.meta.key);
    if (found == losses_.end()) return;
    Loss& loss = found->second;
    // The writer is back to deliver the rest, or its successor writes the state anew. The hole in
    // a log stays.
    const bool is_back = loss.writer == writer && (loss.cause == Loss::Cause::writer_ended ||
                                                   loss.cause == Loss::Cause::never_matched);
    const bool is_succeeded = !group.writers.contains(loss.writer) &&
                              group.meta.contract.history == ContractHistory::keep_last;
    const bool is_cured = is_first && !loss.is_by_limit() && (is_back || is_succeeded);
    if (is_cured || (loss.replaced_after > 0 && --loss.replaced_after == 0)) clear(group.meta.key);
}

void LossTable::on_contract_changed(const GroupMeta& before, const Contract& contract) {
    const Loss* const loss = find(before.key);
    if (loss != nullptr && loss->is_by_limit() &&
        limit_in(contract, loss->limit) > limit_in(before.contract, loss->limit))
        clear(before.key);
}

void LossTable::clear(const GroupKey& key) {
    if (losses_.erase(key) != 0) context_.erase(store::RecordKind::identity, loss_key(key));
}

void LossTable::on_group_removed(const GroupKey& key) {
    if (!losses_.contains(key)) return;
    context_.erase(store::RecordKind::identity, loss_key(key));
    if (losses_.size() > most_orphaned_losses) losses_.erase(key);
}

const Loss* LossTable::find(const GroupKey& key) const {
    const auto found = losses_.find(key);
    return found == losses_.end() ? nullptr : &found->second;
}

}  // namespace durability::service
