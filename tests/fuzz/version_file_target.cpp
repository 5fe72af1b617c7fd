// The frames of a version's file for the topic "rt/map", with right checksums: for each its kind,
// its length (two octets) and its body.
#include "base/byte_reader.hpp"
#include "store/log/version_file.hpp"
#include "store/read/snapshot.hpp"
#include "support/faulty_file_system.hpp"

#include <cstdlib>

using namespace durability;
using namespace durability::store;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    Buffer file;
    encode_file_header({.type = FileType::version, .group = hash_of_topic("rt/map")}, file);
    for (ByteReader in(ByteView(data, size)); in.ok() && in.remaining() > 0;) {
        const auto kind = static_cast<FrameKind>(in.u8());
        encode_frame(kind, 0, in.take(in.u16()), file);
    }
    test::FaultyFileSystem files;
    if (!files.make_directory("versions")) std::abort();
    files.put("versions/one", file);
    const auto reader = VersionReader::open(files, "versions/one");
    if (!reader && reader.error().code != Errc::corrupt) std::abort();
    SnapshotContent content(
        reader.map([](auto one) -> std::shared_ptr<ContentStream> { return one; }));
    while (content.next().value_or(nullptr) != nullptr) {
    }
    return 0;
}
