#include "store/api/record_schema.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/invariant.hpp"

#include <algorithm>

namespace durability::store {
namespace {

static_assert(std::ranges::all_of(record_schema,
                                  [](const RecordSpec& row) { return &spec_of(row.type) == &row; }),
              "the rows are in the order of RecordType");

bool fits_spec(const RecordSpec& spec, ByteView key) {
    return key.size() >= spec.key_size.least && key.size() <= spec.key_size.most &&
           (spec.letter == any_letter || key.front() == spec.letter);
}

}  // namespace

std::optional<RecordType> record_type(RecordKind kind, ByteView key) {
    for (const RecordSpec& spec : record_schema) {
        if (spec.kind == kind && fits_spec(spec, key)) return spec.type;
    }
    return std::nullopt;
}

bool has_type(const Record& record, RecordType type) {
    return record.kind == spec_of(type).kind && fits_spec(spec_of(type), record.key);
}

bool survives_salvage(RecordKind kind, ByteView key) {
    const auto type = record_type(kind, key);
    return type && spec_of(*type).survives_salvage;
}

Buffer source_key(RecordType type, const Guid& source) {
    Buffer key;
    ByteWriter out(key);
    out.u8(letter_of(type));
    out.bytes(to_octets(source));
    invariant(fits_spec(spec_of(type), key), "the key of this type of record has a GUID");
    return key;
}

std::optional<Guid> source_of_key(RecordType type, ByteView key) {
    if (!fits_spec(spec_of(type), key)) return std::nullopt;
    return guid_from_octets(ByteReader(key.subspan(1)).octets<16>());
}

}  // namespace durability::store
