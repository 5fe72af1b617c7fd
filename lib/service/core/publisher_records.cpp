#include "service/core/publisher_records.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"

#include <utility>

namespace durability::service {
namespace {

using ParentFrames = std::map<std::string, std::string>;

Buffer encode_parents(const ParentFrames& parents) {
    Buffer value;
    ByteWriter out(value);
    for (const auto& [child, parent] : parents) {
        write_sized_text(out, child);
        write_sized_text(out, parent);
    }
    return value;
}

ParentFrames decode_parents(ByteView value) {
    ByteReader in(value);
    ParentFrames parents;
    while (in.ok() && in.remaining() > 0) {
        std::string child = read_sized_text(in);
        parents.emplace(std::move(child), read_sized_text(in));
    }
    return in.ok() ? parents : ParentFrames{};
}

}  // namespace

void save_publisher(Context& context,
                    const Guid& source,
                    const Publisher& before,
                    const Publisher& publisher) {
    // The scope goes first, so that a crash leaves no publisher with a wider scope than it had.
    if (publisher.location.scope != before.location.scope)
        context.save(store::RecordType::scope, source, encode(publisher.location.scope));
    if (Buffer ipv6 = encode_ipv6(publisher.location); ipv6 != encode_ipv6(before.location)) {
        if (ipv6.empty()) {
            context.erase(store::RecordType::ipv6, source);
        } else {
            context.save(store::RecordType::ipv6, source, std::move(ipv6));
        }
    }
    if (publisher.is_displaced && !before.is_displaced)
        context.save(store::RecordType::displaced, source, {1});
    if (!publisher.is_displaced && before.is_displaced)
        context.erase(store::RecordType::displaced, source);
    if (publisher.is_stranger && !before.is_stranger)
        context.save(store::RecordType::stranger, source, {1});
    if (!publisher.is_stranger && before.is_stranger)
        context.erase(store::RecordType::stranger, source);
    if (publisher.copied_through > before.copied_through) {
        Buffer value;
        ByteWriter(value).i64(publisher.copied_through.value);
        context.save(store::RecordType::copied, source, std::move(value));
    }
    if (publisher.copied_through < before.copied_through)
        context.erase(store::RecordType::copied, source);
    if (publisher.overtaken != before.overtaken) {
        Buffer value;
        ByteWriter out(value);
        for (const Timestamp time : {publisher.overtaken.from, publisher.overtaken.until}) {
            out.i32(time.seconds);
            out.u32(time.fraction);
        }
        context.save(store::RecordType::overtaken, source, std::move(value));
    }
    if (publisher.parents != before.parents)
        context.save(store::RecordType::parent_frames, source, encode_parents(publisher.parents));
    if (publisher.process_end != before.process_end && publisher.process_end == ProcessEnd{}) {
        context.erase(store::RecordType::process_end, source);
    } else if (publisher.process_end != before.process_end) {
        context.save(store::RecordType::process_end, source, encode(publisher.process_end));
    }
    context.save(store::RecordType::publisher, source, encode(publisher));
    if (!publisher.is_imported && before.is_imported)
        context.erase(store::RecordType::imported, source);
}

void save_import(Context& context, const Guid& source, Arrival through) {
    Buffer value;
    ByteWriter(value).u64(through);
    context.save(store::RecordType::imported, source, std::move(value));
}

void erase_publisher(Context& context,
                     const Guid& source,
                     const Publisher& removed,
                     const Publisher* present) {
    const Publisher none;
    const Publisher& kept = present == nullptr ? none : *present;
    if (present == nullptr) context.erase(store::RecordType::publisher, source);
    if (removed.is_imported && !kept.is_imported)
        context.erase(store::RecordType::imported, source);
    if (removed.is_displaced && !kept.is_displaced)
        context.erase(store::RecordType::displaced, source);
    if (removed.is_stranger && !kept.is_stranger)
        context.erase(store::RecordType::stranger, source);
    if (removed.copied_through.value != 0 && kept.copied_through.value == 0)
        context.erase(store::RecordType::copied, source);
    if (removed.overtaken != Overtaken{} && kept.overtaken == Overtaken{})
        context.erase(store::RecordType::overtaken, source);
    if (!removed.parents.empty() && kept.parents.empty())
        context.erase(store::RecordType::parent_frames, source);
    if (removed.process_end != ProcessEnd{} && kept.process_end == ProcessEnd{})
        context.erase(store::RecordType::process_end, source);
    if (removed.location.scope != Scope{} && kept.location.scope == Scope{})
        context.erase(store::RecordType::scope, source);
    if (!encode_ipv6(removed.location).empty() && encode_ipv6(kept.location).empty())
        context.erase(store::RecordType::ipv6, source);
}

void restore_extension(const store::Record& record, std::map<Guid, PublisherLife>& lives) {
    if (const auto source = source_of_key(store::RecordType::scope, record.key)) {
        // A scope that cannot be read overlaps no other.
        lives[*source].publisher.location.scope =
            decode_scope(record.value).value_or(Scope{.has_udp = false});
    }
    if (const auto source = source_of_key(store::RecordType::ipv6, record.key))
        apply_ipv6(lives[*source].publisher.location, record.value);
    if (const auto source = source_of_key(store::RecordType::imported, record.key)) {
        lives[*source].publisher.is_imported = true;
        lives[*source].imported_through = ByteReader(record.value).u64();
    }
    if (const auto source = source_of_key(store::RecordType::displaced, record.key))
        lives[*source].publisher.is_displaced = true;
    if (const auto source = source_of_key(store::RecordType::stranger, record.key))
        lives[*source].publisher.is_stranger = true;
    if (const auto source = source_of_key(store::RecordType::copied, record.key))
        lives[*source].publisher.copied_through = {ByteReader(record.value).i64()};
    if (const auto source = source_of_key(store::RecordType::overtaken, record.key)) {
        ByteReader in(record.value);
        lives[*source].publisher.overtaken = {{in.i32(), in.u32()}, {in.i32(), in.u32()}};
    }
    if (const auto source = source_of_key(store::RecordType::parent_frames, record.key))
        lives[*source].publisher.parents = decode_parents(record.value);
    if (const auto source = source_of_key(store::RecordType::process_end, record.key))
        lives[*source].publisher.process_end = decode_process_end(record.value);
}

Publisher with_extensions(Publisher decoded, const Publisher& known) {
    decoded.location.scope = known.location.scope;
    apply_ipv6(decoded.location, encode_ipv6(known.location));
    decoded.is_imported = known.is_imported;
    decoded.is_displaced = known.is_displaced;
    decoded.is_stranger = known.is_stranger;
    decoded.copied_through = known.copied_through;
    decoded.overtaken = known.overtaken;
    decoded.parents = known.parents;
    decoded.process_end = known.process_end;
    return decoded;
}

}  // namespace durability::service
