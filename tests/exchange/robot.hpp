// The real daemon and durabilityctl, without DDS peers.
#pragma once

#include "foreign_mcap.hpp"
#include "test_content.hpp"

#include "control/transfer_client.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/state_file.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::test::offline {

inline std::string succeeded(const Ran& ran) {
    INFO(ran.output);
    REQUIRE(ran.status == 0);
    return ran.output;
}

inline std::string failed(int status, const Ran& ran) {
    INFO(ran.output);
    REQUIRE(ran.status == status);
    return ran.output;
}

inline std::vector<Content> topics_in(const std::string& path) {
    auto source = exchange::FileSource::open(path).value();
    const auto file = exchange::StateFile::open(source).value();
    std::vector<Content> topics;
    for (std::size_t i = 0; i < file->topics().size(); ++i)
        topics.emplace_back(*file->content(i));
    return topics;
}

inline Content latched(const std::string& topic, const std::string& text) {
    Content content(topic);
    content.add(string_message(text));
    return content;
}

// A daemon in domain 7 that keeps every topic but /refused.
class Robot {
  public:
    Robot() {
        folder.write("durabilityd.yaml",
                     "topics:\n"
                     "  - {topic: /refused, serve: never}\n"
                     "  - {topic: many, serve: transient_local, contract: {history: keep_all}}\n"
                     "  - {topic: '/*', storage: disk}\n");
    }

    void start() {
        daemon_ = std::make_unique<Process>(Launch{program_path("durabilityd"),
                                                   {"--config=" + folder.path("durabilityd.yaml"),
                                                    "--state-dir=" + store(),
                                                    "--runtime-dir=" + folder.path("run"),
                                                    "--domain=7",
                                                    "--interface=lo"},
                                                   {}});
        if (!daemon_->wait_line("event=Ready", patience)) FAIL(daemon_->output());
    }
    void stop() {
        daemon_->kill(SIGTERM);
        REQUIRE(daemon_->wait(patience).value_or(Ended{}).status == 0);
    }

    [[nodiscard]] std::string store() const { return folder.path("store"); }
    [[nodiscard]] std::string socket() const { return folder.path("run/control.sock"); }
    [[nodiscard]] Ran tool(std::vector<std::string> words) const {
        words.push_back("--socket=" + socket());
        return run_tool(std::move(words));
    }
    [[nodiscard]] std::vector<Buffer> payloads(const std::string& topic) const {
        return Content(*control::get({socket()}, topic).value()).payloads();
    }
    [[nodiscard]] std::string file_with(const std::vector<Content>& topics) const {
        return folder.write("in.mcap", text_of(state_file_of(topics)));
    }

    ScratchFolder folder;

  private:
    std::unique_ptr<Process> daemon_;
};

}  // namespace durability::test::offline
