// Reads every MCAP file and bag below the folder DURABILITYD_MCAP_CORPUS, also inside *.zip. A file
// NAME.json beside NAME.mcap lists its records, as in the conformance suite of MCAP.
#include "state/file/open_recording.hpp"
#include "test_content.hpp"

#include "exchange/file_stream.hpp"
#include "exchange/mcap_reader.hpp"
#include "support/file_content.hpp"
#include "support/process.hpp"
#include "support/scratch_folder.hpp"
#include "support/wait_until.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <iostream>

namespace durability::test::corpus_test {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

std::vector<fs::path> files_below(const fs::path& folder, std::string_view ending) {
    std::vector<fs::path> files;
    for (const auto& entry : fs::recursive_directory_iterator(folder)) {
        if (entry.path().string().ends_with(ending)) files.push_back(entry.path());
    }
    std::ranges::sort(files);
    return files;
}

fs::path corpus_folder() {
    const char* const folder = std::getenv("DURABILITYD_MCAP_CORPUS");
    REQUIRE(folder != nullptr);
    return folder;
}

Lines messages_in(const fs::path& file) {
    auto source = exchange::FileSource::open(file).value();
    exchange::McapReader reader(source);
    Lines messages;
    while (true) {
        const auto next = reader.next();
        if (!next) FAIL(next.error().text());
        const std::optional<exchange::Record>& record = *next;
        if (!record) return messages;
        if (record->opcode != exchange::Opcode::message) continue;
        const auto& [channel, sequence, log_time, publish_time] = record->message;
        messages.push_back(fmt::format("{} {} {} {} {}",
                                       reader.channels().at(channel).topic,
                                       sequence,
                                       log_time,
                                       publish_time,
                                       fmt::join(reader.content().value(), ",")));
    }
}

Lines messages_listed_in(const fs::path& file) {
    const auto listing = nlohmann::json::parse(content_of(file));
    std::map<std::string, std::string> topics;
    Lines messages;
    for (const auto& record : listing.at("records")) {
        std::map<std::string, nlohmann::json> fields;
        for (const auto& field : record.at("fields"))
            fields[field.at(0)] = field.at(1);
        const auto text = [&](const char* name) { return fields.at(name).get<std::string>(); };
        if (record.at("type") == "Channel") topics[text("id")] = text("topic");
        if (record.at("type") != "Message") continue;
        messages.push_back(fmt::format("{} {} {} {} {}",
                                       topics.at(text("channel_id")),
                                       text("sequence"),
                                       text("log_time"),
                                       text("publish_time"),
                                       fmt::join(fields.at("data").get<Lines>(), ",")));
    }
    return messages;
}

TEST_CASE("every file is read, and has the messages that its listing names") {
    const ScratchFolder unpacked;
    for (const fs::path& archive : files_below(corpus_folder(), ".zip")) {
        Process cmake(
            {"cmake", {"-E", "chdir", unpacked.path(), "cmake", "-E", "tar", "xf", archive}, {}});
        REQUIRE(cmake.wait(patience).value_or(Ended{}).status == 0);
    }
    std::size_t files = 0;
    std::size_t compared = 0;
    for (const fs::path& folder : {corpus_folder(), unpacked.path()}) {
        for (fs::path file : files_below(folder, ".mcap")) {
            CAPTURE(file);
            const Lines messages = messages_in(file);
            ++files;
            if (!fs::exists(file.replace_extension(".json"))) continue;
            CHECK(messages == messages_listed_in(file));
            ++compared;
        }
    }
    CHECK(files > 0);
    std::cout << files << " files were read, and " << compared << " compared with a listing\n";
}

TEST_CASE("every topic of every bag has content") {
    for (const fs::path& metadata : files_below(corpus_folder(), "metadata.yaml")) {
        CAPTURE(metadata);
        const auto bag = state::open_recording(metadata.parent_path(), {});
        if (!bag) FAIL(bag.error().text());
        const auto topics = (*bag)->topics().value();
        CHECK_FALSE(topics.empty());
        for (std::size_t i = 0; i < topics.size(); ++i) {
            CAPTURE(topics[i].topic);
            REQUIRE(topics[i].obstacle == "");
            const auto content = (*bag)->content(topics[i].topic, 0);
            if (!content) FAIL(content.error().text());
            CHECK_FALSE(Content(**content).samples.empty());
        }
    }
}

}  // namespace
}  // namespace durability::test::corpus_test
