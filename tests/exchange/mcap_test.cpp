// The MCAP container: reader, writer and files.
#include "foreign_mcap.hpp"
#include "test_content.hpp"

#include "exchange/file_stream.hpp"
#include "exchange/mcap_reader.hpp"
#include "exchange/mcap_writer.hpp"
#include "support/file_content.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace durability::exchange::mcap_test {
namespace {

using Catch::Contains;
using test::ForeignMcap;

struct ReadBack {
    std::vector<Record> records;
    std::vector<Buffer> contents;
    std::string error;
};

ReadBack read_back(const Buffer& file, ReadLimits limits = {}) {
    MemorySource source(file);
    McapReader reader(source, limits);
    ReadBack read;
    while (true) {
        const auto next = reader.next();
        if (next && !next->has_value()) return read;
        const auto content = next ? reader.content() : tl::unexpected(next.error());
        if (!content) {
            read.error = fmt::format("{}: {}", name(content.error().code), content.error().text());
            return read;
        }
        read.records.push_back(next->value_or(Record{}));
        read.contents.emplace_back(content->begin(), content->end());
    }
}

Buffer written(const std::vector<Buffer>& messages) {
    MemorySink sink;
    McapWriter writer(sink, "ros2", "test");
    const auto schema = writer.add_schema({"a/msg/B", "ros2msg", "int8 c"});
    const auto channel = writer.add_channel({schema.value(), "/b", "cdr", {{"key", "value"}}});
    REQUIRE(channel.value() == 1);
    for (std::uint32_t i = 0; i < messages.size(); ++i)
        REQUIRE(writer.add_message({1, i, 100 + i, 200 + i}, messages[i]));
    REQUIRE(writer.finish());
    return sink.take();
}

std::string at_offset(std::size_t offset) {
    return fmt::format("corrupt: damaged at offset {}: ", offset);
}

TEST_CASE("CRC-32 has the check value of its standard, also in parts") {
    CHECK(crc32(bytes_of("123456789")) == 0xcbf43926);
    CHECK(crc32(bytes_of("6789"), crc32({}, crc32(bytes_of("12345")))) == 0xcbf43926);
    const Buffer bytes = test::noise(100'000, 1);
    for (const std::size_t cut : {0U, 1U, 50'000U, 99'999U, 100'000U}) {
        const ByteView second = ByteView(bytes).subspan(cut);
        CHECK(crc32_combine(crc32(ByteView(bytes).first(cut)), crc32(second), second.size()) ==
              crc32(bytes));
    }
}

TEST_CASE("messages of every size come back, in order and by place") {
    // The fifth leaves the compressor in several pieces.
    const std::vector<Buffer> messages{{},
                                       test::noise(1'000, 1),
                                       test::noise((2U << 20U) - 40, 2),
                                       Buffer(7U << 20U, 7),
                                       test::noise(25U << 20U, 3),
                                       {1, 2, 3},
                                       {4}};
    const Buffer file = written(messages);
    const ReadBack read = read_back(file);
    REQUIRE(read.error == "");
    REQUIRE((read.contents == messages));
    CHECK(read.records[5].message == MessageHeader{1, 5, 105, 205});

    MemorySource source(file);
    McapReader reader(source);
    for (const std::size_t i : {6U, 5U, 6U, 1U, 2U, 0U}) {
        const ByteView content = reader.content_at(read.records[i].place).value();
        CHECK(std::ranges::equal(content, messages[i]));
    }
}

TEST_CASE("every changed byte and every cut of a written file is found") {
    const Buffer file = written({{1, 2, 3}, {4, 5}});
    REQUIRE(read_back(file).error == "");
    for (std::size_t at = 0; at < file.size(); ++at) {
        CAPTURE(at);
        Buffer changed = file;
        changed[at] ^= 0x10U;
        CHECK_THAT(read_back(changed).error, Contains("corrupt: damaged at offset "));
        changed.assign(file.data(), file.data() + at);
        CHECK_THAT(read_back(changed).error, Contains("corrupt: damaged at offset "));
    }
    Buffer longer = file;
    longer.push_back(0);
    CHECK_THAT(read_back(longer).error, Contains(at_offset(file.size())));
}

TEST_CASE("files without summary, checksums or chunks are read") {
    ForeignMcap file;
    const std::uint16_t channel = file.channel("/a", "a/msg/A");
    const std::vector<Buffer> messages{{1}, Buffer(300'000, 2), {3}, {4}};
    file.message(channel, 1, messages[0]);
    file.chunk("");
    file.message(channel, 2, messages[1]);
    file.chunk("lz4");
    file.message(channel, 3, messages[2]);
    file.chunk("lz4", /*has_crc=*/false);
    file.message(channel, 4, messages[3]);
    const ReadBack read = read_back(file.finish());
    CHECK(read.error == "");
    CHECK((read.contents == messages));
}

TEST_CASE("a bad chunk is named by its offset") {
    ForeignMcap file;
    file.message(file.channel("/a", "a/msg/A"), 1, Buffer(100, 1));
    file.chunk("lz4");
    const std::string place = at_offset(file.size());
    file.message(0, 2, Buffer(5'000, 2));
    const auto error_with = [&](std::string_view compression, std::int64_t lie) {
        file.chunk(compression, /*has_crc=*/false, lie);
        return read_back(file.finish()).error;
    };
    SECTION("it decompresses to more than it declares") {
        CHECK(error_with("lz4", -5'031) == place + "the chunk holds more than it declares");
    }
    SECTION("it decompresses to less") {
        CHECK(error_with("lz4", 1 << 30) == place + "the chunk holds less than it declares");
    }
    SECTION("it declares too much") {
        CHECK(error_with("lz4", 1LL << 40) == place + "the chunk declares more than 4 GiB");
    }
    SECTION("it ends within a record") {
        CHECK(error_with("", -1) == place + "a record is longer than its chunk");
    }
    SECTION("its compression is unknown") {
        CHECK(error_with("bz2", 0) == place + "the chunk has the unknown compression 'bz2'");
    }
    SECTION("it is no zstd") {
        CHECK_THAT(error_with("zstd", 0), Contains(place + "the chunk cannot be decompressed"));
    }
    SECTION("a message has no channel") {
        file.message(9, 3, {});
        CHECK(error_with("", 0) == place + "a message is on the unknown channel 9");
    }
    SECTION("a byte of a message changed") {
        file.chunk("");
        Buffer bytes = file.finish();
        ++bytes[file.size() - 1];
        CHECK(read_back(bytes).error == place + "the chunk fails its CRC");
    }
}

TEST_CASE("limits bound records, schemas and decompression") {
    const Buffer file = written({Buffer(3U << 20U), Buffer(3U << 20U)});
    REQUIRE(file.size() < 2'000);
    CHECK_THAT(read_back(file, {.record_size = 1U << 20U}).error,
               Contains("a record of 3.0 MiB exceeds the limit of 1.0 MiB"));
    CHECK_THAT(read_back(file, {.total_size = 4U << 20U}).error,
               Contains("decompress to more than the limit of 4.0 MiB"));
    CHECK_THAT(read_back(file, {.catalog_size = 50}).error, Contains("exceed the limit of 50 B"));
}

TEST_CASE("a new file has its name only after commit, and replaces nothing unasked") {
    const test::ScratchFolder folder;
    const std::string path = folder.path("a.mcap");
    const auto filled = [&](IfExists if_exists, std::string_view text) {
        auto file = NewFile::create(path, if_exists).value();
        REQUIRE(file->write(bytes_of(text)));
        return file;
    };
    filled(IfExists::refuse, "given up");
    CHECK(std::filesystem::is_empty(folder.path()));

    auto first = filled(IfExists::refuse, "first");
    auto second = filled(IfExists::refuse, "second");
    CHECK_FALSE(std::filesystem::exists(path));
    REQUIRE(first->commit());
    CHECK(second->commit().error().code == Errc::in_use);
    second.reset();
    CHECK(NewFile::create(path, IfExists::refuse).error().code == Errc::in_use);
    CHECK(test::content_of(path) == "first");
    REQUIRE(filled(IfExists::replace, "third")->commit());
    CHECK(test::content_of(path) == "third");
    CHECK(std::distance(std::filesystem::directory_iterator(folder.path()), {}) == 1);
    CHECK(NewFile::create(folder.path(""), IfExists::replace).error().code ==
          Errc::invalid_argument);
}

TEST_CASE("a file that changes while it is read is an error") {
    const test::ScratchFolder folder;
    auto source = FileSource::open(folder.write("a", "1234")).value();
    Buffer bytes(2);
    REQUIRE(source.read(1, bytes));
    CHECK(bytes == Buffer{'2', '3'});
    folder.write("a", "12345");
    CHECK_THAT(source.read(1, bytes).error().text(), Contains("changed while it was read"));
}

}  // namespace
}  // namespace durability::exchange::mcap_test
