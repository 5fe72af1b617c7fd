#include "state/file/file_kind.hpp"

#include "state/file/zstd_data.hpp"

#include "base/byte_strings.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::state {
namespace {

using namespace std::string_view_literals;

struct KnownMagic {
    std::string_view magic;
    std::string_view what;
};
constexpr std::string_view an_image = "an image; for a Nav2 map, name its YAML file";
constexpr std::string_view an_archive = "an archive; unpack it first";
constexpr std::array known_magics{
    KnownMagic{"#ROSBAG V", "a ROS 1 bag; convert it to a ROS 2 bag first"},
    KnownMagic{"\x89PNG", an_image},
    KnownMagic{"P5\n", an_image},
    KnownMagic{"P5 ", an_image},
    KnownMagic{"P2\n", an_image},
    KnownMagic{"\xff\xd8\xff", an_image},
    KnownMagic{"\x1f\x8b", an_archive},
    KnownMagic{"PK\x03\x04", an_archive},
    KnownMagic{"\xfd\x37zXZ", an_archive},
};

// Also if the file ends inside the magic.
bool begins_as(ByteView front, ByteView magic) {
    const std::size_t count = std::min(front.size(), magic.size());
    return std::ranges::equal(front.first(count), magic.first(count));
}

}  // namespace

tl::unexpected<Error> foreign_file(std::string_view what) {
    if (!what.empty()) return fail(Errc::unsupported, fmt::format("this is {}", what));
    return fail(Errc::unsupported, "this is not a ROS 2 bag, an MCAP file or a Nav2 map");
}

Result<FileKind> kind_of_file(exchange::Source& source) {
    constexpr std::size_t front_size = 512;
    Buffer front(std::min<std::uint64_t>(front_size, source.size()));
    Buffer back(std::min<std::uint64_t>(exchange::mcap_magic.size(), source.size()));
    Status read = source.read(0, front);
    if (read) read = source.read(source.size() - back.size(), back);
    if (!read) return tl::unexpected(read.error());
    // After a power cut a new file may be empty, or hold only zeros.
    const bool is_blank = std::ranges::all_of(front, [](std::uint8_t byte) { return byte == 0; });
    if (is_blank || begins_as(front, exchange::mcap_magic)) return FileKind::mcap;
    if (begins_as(front, bytes_of("SQLite format 3\0"sv))) return FileKind::sqlite;
    if (is_zstd(front)) return FileKind::zstd;
    for (const KnownMagic& known : known_magics) {
        if (front.size() >= known.magic.size() && begins_as(front, bytes_of(known.magic)))
            return foreign_file(known.what);
    }
    if (std::ranges::equal(back, exchange::mcap_magic)) return FileKind::mcap;
    const bool is_utf16 = front.size() >= 2 && front[0] + front[1] == 0xff + 0xfe;
    if (is_utf16 || std::ranges::count(front, 0) == 0) return FileKind::text;
    return foreign_file("");
}

}  // namespace durability::state
