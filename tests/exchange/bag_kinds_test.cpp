// Bags as users hold them: in SQLite, compressed, and cut short by a crash.
#include "robot.hpp"
#include "state/file/open_recording.hpp"

#include "support/file_content.hpp"

#include <catch2/catch.hpp>

#include <sqlite3.h>
#include <zstd.h>

namespace durability::test::bag_kinds_test {
namespace {

using namespace offline;
using Catch::Contains;
using Payloads = std::vector<Buffer>;

constexpr const char* note_type = "notes/msg/Note";

// A database with the tables of rosbag2. /note is latched, and /chatter is not.
class SqliteBag {
  public:
    explicit SqliteBag(const std::string& path, const std::string& journal = "DELETE") {
        REQUIRE(::sqlite3_open(path.c_str(), &database_) == SQLITE_OK);
        run("PRAGMA synchronous=OFF; PRAGMA journal_mode=" + journal +
            "; CREATE TABLE topics(id INTEGER PRIMARY KEY, name TEXT, type TEXT,"
            " serialization_format TEXT, offered_qos_profiles TEXT);"
            "CREATE TABLE messages(id INTEGER PRIMARY KEY, topic_id INTEGER, timestamp INTEGER,"
            " data BLOB)");
        run(
            fmt::format("INSERT INTO topics VALUES (1, '/note', '{0}', 'cdr', '{1}'),"
                        " (2, '/chatter', '{0}', 'cdr', '{2}')",
                        note_type,
                        offering("1").begin()->second,
                        offering("2").begin()->second));
    }
    SqliteBag(const SqliteBag&) = delete;
    SqliteBag& operator=(const SqliteBag&) = delete;
    ~SqliteBag() { ::sqlite3_close(database_); }

    void run(const std::string& statements) {
        REQUIRE(::sqlite3_exec(database_, statements.c_str(), nullptr, nullptr, nullptr) == 0);
    }
    void add(int topic, const Buffer& data) {
        run(fmt::format(
            "INSERT INTO messages VALUES (NULL, {}, {}, x'{}')", topic, ++time_, to_hex(data)));
    }

  private:
    sqlite3* database_{nullptr};
    std::int64_t time_{1'700'000'000'000'000'000};
};

Buffer compressed(ByteView bytes) {
    Buffer packed(::ZSTD_compressBound(bytes.size()));
    packed.resize(::ZSTD_compress(packed.data(), packed.size(), bytes.data(), bytes.size(), 1));
    return packed;
}

Buffer note(int number, std::size_t padding = 0) {
    return string_message(std::to_string(number) + std::string(padding, ' '));
}

// A file with the notes 0 to `count` - 1, and as much chatter.
std::string bag_bytes(bool is_sqlite, bool packs_messages, int count, std::size_t padding = 0) {
    const auto stored = [&](int number) {
        return packs_messages ? compressed(note(number, padding)) : note(number, padding);
    };
    if (is_sqlite) {
        const ScratchFolder folder;
        SqliteBag bag(folder.path("a.db3"));
        for (int i = 0; i < count; ++i) {
            bag.add(1, stored(i));
            bag.add(2, stored(i));
        }
        return content_of(folder.path("a.db3"));
    }
    ForeignMcap bag;
    const auto notes = bag.channel("/note", note_type, offering("1"));
    const auto chatter = bag.channel("/chatter", note_type, offering("2"));
    for (int i = 0; i < count; ++i) {
        bag.message(notes, static_cast<std::uint64_t>(i) + 1, stored(i));
        bag.message(chatter, static_cast<std::uint64_t>(i) + 1, stored(i));
        if (i % 2 == 1) bag.chunk("lz4");
    }
    return text_of(bag.finish());
}

std::string metadata_of(bool is_sqlite, const std::string& mode, const std::string& file) {
    return fmt::format(
        "rosbag2_bagfile_information:\n"
        "  storage_identifier: {}\n"
        "  compression_format: '{}'\n"
        "  compression_mode: '{}'\n"
        "  relative_file_paths: [{}]\n"
        "  topics_with_message_count: []\n",
        is_sqlite ? "sqlite3" : "mcap",
        mode.empty() ? "" : "zstd",
        mode,
        file);
}

// An import with 300 MiB of address space. The sanitizers need more than any such limit.
std::string refusal_in_little_memory(const Robot& robot, const std::string& path) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    constexpr const char* limit = "--as=unlimited";
#else
    constexpr const char* limit = "--as=314572800";
#endif
    Process tool(
        {"prlimit",
         {limit, program_path("durabilityctl"), "import", path, "--socket", robot.socket()},
         {}});
    CHECK(tool.wait(patience).value().status > 0);
    return tool.output();
}

TEST_CASE("a bag past a limit is refused before it is unpacked") {
    Robot robot;
    robot.start();
    const ScratchFolder bag;
    // 900 MiB in frames of which none declares the whole size.
    Buffer message = compressed(note(1));
    const Buffer megabyte = compressed(Buffer(1U << 20U));
    for (int frames = 0; frames < 900; ++frames)
        message.insert(message.end(), megabyte.begin(), megabyte.end());
    SqliteBag(bag.path("a.db3")).add(1, message);
    CHECK_THAT(refusal_in_little_memory(robot, bag.path("a.db3")), Contains("limits.sample_size"));

    const std::string entry = GENERATE("  - 1\n", "[1,1],", "  a: b\n");
    std::string metadata = metadata_of(true, "MESSAGE", "a.db3") + "more:\n";
    while (metadata.size() < 12'000'000)
        metadata += entry;
    CHECK_THAT(refusal_in_little_memory(robot, bag.write("metadata.yaml", metadata)),
               Contains("more than 300000 entries"));
}

TEST_CASE("each storage and compression of a bag gives the same state") {
    Robot robot;
    robot.start();
    int count = 0;
    for (const bool is_sqlite : {true, false}) {
        for (const std::string mode : {"", "FILE", "MESSAGE"}) {
            for (const bool is_bare : {true, false}) {
                CAPTURE(is_sqlite, mode, is_bare);
                std::string bytes = bag_bytes(is_sqlite, mode == "MESSAGE", ++count);
                std::string name = is_sqlite ? "bag_0.db3" : "bag_0.mcap";
                if (mode == "FILE") {
                    bytes = text_of(compressed(bytes_of(bytes)));
                    name += ".zstd";
                }
                const ScratchFolder bag;
                const std::string file = bag.write(name, bytes);
                if (!is_bare) bag.write("metadata.yaml", metadata_of(is_sqlite, mode, name));
                succeeded(robot.tool({"import", is_bare ? file : bag.path().string()}));
                CHECK(robot.payloads("rt/note") == Payloads{note(count - 1)});
                CHECK(robot.payloads("rt/chatter").empty());
                CHECK(content_of(file) == bytes);
            }
        }
    }
}

TEST_CASE(
    "a bag that is cut at any place gives whole messages, and never fewer than a shorter one") {
    const bool is_sqlite = GENERATE(true, false);
    constexpr int count = 9;
    constexpr std::size_t padding = 3'000;
    const std::string whole = bag_bytes(is_sqlite, false, count, padding);
    const ScratchFolder folder;
    int newest = -1;
    for (std::size_t size = 0; size < whole.size(); size += is_sqlite ? 509 : 7) {
        CAPTURE(is_sqlite, size);
        const auto bag = state::open_recording(folder.write("bag", whole.substr(0, size)), {});
        if (!bag) FAIL(bag.error().text());
        REQUIRE((*bag)->cut().has_value());
        const auto content = (*bag)->content("rt/note", 0);
        REQUIRE((content || newest < 0));
        if (!content) continue;
        const Payloads found = Content(**content).payloads();
        while (newest < count && found != Payloads{note(newest, padding)})
            ++newest;
        REQUIRE(newest < count);
    }
    CHECK(newest >= count - 2);
}

TEST_CASE("play takes a bag that a crash has cut short, and import does so on request") {
    Robot robot;
    robot.start();
    const std::string whole = bag_bytes(false, false, 3);
    robot.folder.write("bag/bag_0.mcap", whole.substr(0, whole.size() - 60));
    const std::string bag = robot.folder.path("bag");
    CHECK_THAT(failed(65, robot.tool({"import", bag})),
               Contains("cut short at offset") && Contains("--partial"));
    CHECK(robot.payloads("rt/note").empty());
    CHECK_THAT(succeeded(robot.tool({"import", bag, "--partial"})), Contains("cut short"));
    CHECK(robot.payloads("rt/note") == Payloads{note(2)});

    Process play({program_path("durabilityctl"),
                  {"play", bag, "--domain", "42", "--socket", robot.socket()},
                  {}});
    CHECK(play.wait_line("Inspect it:", patience));
    CHECK_THAT(play.output(), Contains("its last whole message is from"));
    play.kill(SIGINT);
    CHECK(play.wait(patience).value_or(Ended{1}).status == 0);
}

TEST_CASE("the write-ahead log of a killed recorder is read, and its definitions are kept") {
    Robot robot;
    robot.start();
    const std::string live = robot.folder.path("live.db3");
    SqliteBag recorder(live, "WAL");
    recorder.run(
        fmt::format("CREATE TABLE message_definitions(id INTEGER PRIMARY KEY, topic_type"
                    " TEXT, encoding TEXT, encoded_message_definition TEXT);"
                    "INSERT INTO message_definitions VALUES (1, '{}', 'ros2msg',"
                    " 'string remark')",
                    note_type));
    recorder.add(1, string_message("in the log"));
    robot.folder.write("bag/bag_0.db3", content_of(live));
    robot.folder.write("bag/bag_0.db3-wal", content_of(live + "-wal"));
    succeeded(robot.tool({"import", robot.folder.path("bag")}));
    robot.stop();
    robot.start();
    CHECK_THAT(succeeded(robot.tool({"echo", "/note"})),
               Contains("remark: ") && Contains("in the log"));
    const std::string file = robot.folder.path("out.mcap");
    CHECK_THAT(succeeded(robot.tool({"export", file})), !Contains("cannot decode"));
    CHECK_THAT(content_of(file), Contains("string remark"));
}

TEST_CASE("import names the topics of a database that have no message") {
    Robot robot;
    robot.start();
    SqliteBag(robot.folder.path("a.db3")).add(1, note(1));
    CHECK_THAT(succeeded(robot.tool({"import", robot.folder.path("a.db3")})),
               Contains("/chatter is left out: it has no message"));
}

TEST_CASE("a write-ahead log that cannot be read is not passed over") {
    const ScratchFolder folder;
    const std::string file = folder.write("bag_0.db3", bag_bytes(true, false, 1));
    std::filesystem::create_symlink(file + "-wal", file + "-wal");
    const Ran ran = run_tool({"import", file, "--state-dir", folder.path("store"), "-d", "7"});
    CHECK(ran.status != 0);
    CHECK_THAT(ran.output, Contains("bag_0.db3-wal"));
}

TEST_CASE("an intact file of another kind is not called damaged") {
    const ScratchFolder folder;
    SqliteBag(folder.path("other.db3")).run("DROP TABLE messages");
    for (const std::string& file :
         {folder.path("other.db3"),
          folder.write("old.bag", "#ROSBAG V2.0\n"),
          folder.write("map.pgm", "P5\n1 1\n255\nx"),
          folder.write("params.yaml", "amcl:\n  ros__parameters: {}\n"),
          folder.write("notes.txt", "a: b: c"),
          folder.write("notes.zstd", text_of(compressed(bytes_of("hello")))),
          folder.write("program", std::string("\177ELF\2\1\1\0\0", 9))}) {
        CAPTURE(file);
        const Ran ran = run_tool({"import", file, "--state-dir", folder.path("store"), "-d", "7"});
        CHECK_THAT(failed(78, ran), !Contains("damaged"));
    }
}

}  // namespace
}  // namespace durability::test::bag_kinds_test
