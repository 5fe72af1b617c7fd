#include "service/ingest/loss.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/group_codec.hpp"
#include "model/ros_names.hpp"
#include "service/rules/rule_quota.hpp"
#include "store/api/commands.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

std::string option_of(const std::string& limit) {
    const bool is_of_store = limit.starts_with("limits.") || limit.starts_with("the ");
    return is_of_store ? limit : "contract." + limit;
}

std::string cure_of_limit(const Loss& loss) {
    const std::string& limit = loss.limit;
    if (limit == store::quota_without_rule)
        return cure_of_quota(loss.topic) + ", and write them again";
    if (option_of(limit) == limit) return fmt::format("raise {}, and write them again", limit);
    return fmt::format(
        "raise {} in a rule for the topic, or in default_contract, and write them again",
        option_of(limit));
}

ServeReason cause_and_cure(const Loss& loss) {
    const std::string samples = counted(loss.samples, "sample");
    const std::string advice_to_wait =
        "let the writer wait for the service and for storage (durabilityd-client(7)); "
        "'durabilityctl exec PROGRAM' does that for the TRANSIENT and PERSISTENT writers of "
        "Cyclone DDS";
    switch (loss.cause) {
        case Loss::Cause::evicted:
            return {fmt::format("{} has evicted {}", option_of(loss.limit), samples),
                    cure_of_limit(loss)};
        case Loss::Cause::rejected:
            return {fmt::format("{} has rejected {}", option_of(loss.limit), samples),
                    cure_of_limit(loss)};
        case Loss::Cause::before_match:
            return {fmt::format("a writer wrote {} before it had matched the daemon, and Cyclone "
                                "DDS keeps nothing before a match",
                                samples),
                    advice_to_wait};
        case Loss::Cause::never_matched:
            return {"a writer ended before it had matched the daemon, so all that it wrote is lost",
                    advice_to_wait};
        case Loss::Cause::short_history:
            return {fmt::format("a writer dropped {} that the daemon had not received", samples),
                    "make the writer RELIABLE, with a HISTORY as deep as the topic's contract"};
        case Loss::Cause::writer_ended:
            return {fmt::format("a writer ended with {} that the daemon had not received", samples),
                    advice_to_wait};
        case Loss::Cause::incomplete_set:
            return {fmt::format("{} of an incomplete coherent set could not be kept", samples),
                    "see the reason in the event IncompleteSetDropped"};
    }
    return {};
}

// The fields with which a record begins. One from before 0.9.0 has no others.
void write_loss_summary(ByteWriter& out, const Loss& loss, bool is_keyed) {
    out.u8(static_cast<std::uint8_t>(loss.cause));
    out.u64(loss.samples);
    out.u64(is_keyed || loss.instances.empty() ? 0 : loss.instances.begin()->second.values);
    write_sized_text(out, loss.limit);
    out.bytes(loss.writer.prefix.octets);
    out.u32(loss.writer.entity.value);
}

Loss read_loss_summary(ByteReader& in) {
    Loss loss;
    loss.cause = static_cast<Loss::Cause>(in.u8());
    loss.samples = in.u64();
    if (const std::uint64_t values = in.u64(); values > 0)
        loss.instances[store::unkeyed_instance] = {values};
    loss.limit = read_sized_text(in);
    loss.writer.prefix.octets = in.octets<12>();
    loss.writer.entity.value = in.u32();
    loss.may_return =
        loss.cause == Loss::Cause::writer_ended || loss.cause == Loss::Cause::never_matched;
    return loss;
}

// The records of releases up to 0.9.0 end before this list.
std::vector<SampleId> read_counted(ByteReader& in, const std::vector<Loss>& losses) {
    std::vector<SampleId> samples;
    for (const Loss& loss : losses) {
        if (in.remaining() == 0 && loss.cause == Loss::Cause::before_match)
            samples.push_back({loss.writer, loss.last});
    }
    for (std::uint32_t left = in.remaining() > 0 ? in.u32() : 0; left > 0 && in.ok(); --left)
        samples.push_back({{{in.octets<12>()}, {in.u32()}}, {in.i64()}});
    return samples;
}

}  // namespace

ServeReason explain(const Loss& loss) {
    ServeReason reason = cause_and_cure(loss);
    reason.cure += "; to accept the loss, run " +
                   cited(ctl_command("dismiss", ros_topic_of_dds(loss.topic).value_or(loss.topic)));
    return reason;
}

Buffer encode_losses(const LossRecord& record, bool with_keys) {
    GroupMeta named;
    named.key = record.key;
    named.storage = record.storage;
    Buffer meta;
    encode_group_meta(named, meta);
    Buffer value;
    ByteWriter out(value);
    write_loss_summary(out, record.losses.back(), record.key.keyed);
    write_sized(out, meta);
    out.u32(static_cast<std::uint32_t>(record.losses.size()));
    for (const Loss& loss : record.losses) {
        write_loss_summary(out, loss, record.key.keyed);
        out.i64(loss.last.value);
        out.u8(loss.may_return ? 1 : 0);
        out.i64(loss.written_before.time_since_epoch().count());
        out.i64(loss.lifetime.count());
        write_sized_text(out, loss.node);
        out.u32(with_keys ? static_cast<std::uint32_t>(loss.instances.size()) : 0);
        if (!with_keys) continue;
        for (const auto& [number, instance] : loss.instances) {
            out.u64(number);
            out.varint(instance.values);
        }
    }
    out.u32(static_cast<std::uint32_t>(record.counted.size()));
    for (const SampleId& last : record.counted) {
        out.bytes(last.writer.prefix.octets);
        out.u32(last.writer.entity.value);
        out.i64(last.number.value);
    }
    return value;
}

std::optional<LossRecord> decode_losses(ByteView value) {
    ByteReader in(value);
    Loss latest = read_loss_summary(in);
    const auto meta = decode_group_meta(read_sized(in));
    if (!meta) return std::nullopt;
    LossRecord record{meta->key, meta->storage, {}};
    for (std::uint32_t left = in.remaining() > 0 ? in.u32() : 0; left > 0 && in.ok(); --left) {
        Loss& loss = record.losses.emplace_back(read_loss_summary(in));
        loss.last = {in.i64()};
        loss.may_return = in.u8() != 0;
        loss.written_before = WallTime{Duration{in.i64()}};
        loss.lifetime = std::max(Duration{in.i64()}, Duration::zero());
        loss.node = read_sized_text(in);
        for (std::uint32_t keys = in.u32(); keys > 0 && in.ok(); --keys) {
            const std::uint64_t number = in.u64();
            loss.instances[number] = {in.varint()};
        }
    }
    if (record.losses.empty()) record.losses.push_back(std::move(latest));
    record.counted = read_counted(in, record.losses);
    for (Loss& loss : record.losses) {
        if (!in.ok() || loss.cause > Loss::Cause::incomplete_set) return std::nullopt;
        loss.topic = record.key.topic;
    }
    return record;
}

}  // namespace durability::service
