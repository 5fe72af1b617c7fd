// Every command, and everything that can be wrong around it: what was typed, no daemon, a store
// that is in use, damaged, missing, or not to be read.
#include "durabilityctl/cli/command.hpp"

#include "exchange/foreign_mcap.hpp"
#include "store/fs/posix_file_system.hpp"
#include "support/fake_daemon.hpp"
#include "support/places.hpp"
#include "support/prepared_store.hpp"
#include "support/process.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"
#include "support/wait_until.hpp"
#include "tools/sample_daemon.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <filesystem>

#include <sys/stat.h>
#include <unistd.h>

namespace refusals_test {

using namespace durability;
using namespace durability::ctl;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

// A name that is still free for `export`, or a file for `import` and `play`.
std::string mcap_operand(const Command& command) {
    static const ScratchFolder folder;
    static int exports = 0;
    if (command.name == "export") return folder.path(std::to_string(++exports) + ".mcap");
    ForeignMcap bag;
    bag.message(bag.channel("/tf_static", "tf2_msgs/msg/TFMessage"), 1, transforms({"laser"}, 1));
    return folder.write("bag.mcap", text_of(bag.finish()));
}

// The command with a word where it needs one.
std::vector<std::string> typed(const Command& command, std::vector<std::string> options = {}) {
    std::vector<std::string> words{std::string(command.name)};
    if (command.words == "PATH" || command.words == "[FILE]")
        words.push_back(mcap_operand(command));
    while (words.size() <= command.min_words)
        words.emplace_back("rt/map");
    // What follows the program of `exec` is that program's.
    const auto place = command.name == "exec" ? words.begin() + 1 : words.end();
    words.insert(place, options.begin(), options.end());
    return words;
}

bool changes_store(const Command& command) {
    return command.name == "purge" || command.name == "compact" || command.name == "repair" ||
           command.name == "import" || command.name == "rollback" || command.name == "pin" ||
           command.name == "unpin";
}

class Store {
  public:
    Store() {
        REQUIRE(::chmod(folder_.path().c_str(), 0755) == 0);
        prepare_store(state(), folder_.path("run"), 7, {"rt/map", true, 20}, 10);
    }
    [[nodiscard]] std::string state() const { return folder_.path("state"); }
    [[nodiscard]] fs::path path() const { return folder_.path(); }

  private:
    ScratchFolder folder_;
};

std::vector<const Command*> commands_with(std::string_view option) {
    std::vector<const Command*> result;
    for (const Command& command : commands()) {
        if (command.takes(option)) result.push_back(&command);
    }
    return result;
}

}  // namespace

TEST_CASE("every command names what is wrong with its arguments") {
    for (const Command& command : commands()) {
        CAPTURE(command.name);
        const std::string name(command.name);
        const Ran option = run_tool(typed(command, {"--no-such-option"}));
        CHECK(option.status == 64);
        CHECK_THAT(option.output, Contains("no-such-option") && Contains("durabilityctl --help"));
        if (name != "exec") {
            auto words = typed(command);
            while (words.size() <= command.max_words + 1)
                words.emplace_back("too-many");
            const Ran more = run_tool(words);
            CHECK(more.status == 64);
            CHECK_THAT(more.output,
                       Contains(name + " does not take the word") && Contains("too-many"));
        }
        if (command.min_words > 0) {
            const Ran less = run_tool({name});
            CHECK(less.status == 64);
            CHECK_THAT(less.output, Contains(name + " needs " + std::string(command.words)));
        }
        const bool has_payload = command.takes("payload");
        const Ran foreign =
            run_tool(typed(command,
                           has_payload ? std::vector<std::string>{"--goodbye"}
                                       : std::vector<std::string>{"--payload", "none"}));
        CHECK(foreign.status == 64);
        CHECK_THAT(foreign.output, Contains(name + " takes no --"));
        CHECK(run_tool({name, "--help"}).status == 0);
    }
}

TEST_CASE("values of options are refused by name") {
    struct Case {
        std::vector<std::string> words;
        const char* says;
    };
    for (const Case& one :
         {Case{{"events", "--since", "soon"}, "--since soon is neither"},
          Case{{"events", "--event", "StoreDegrade"}, "did you mean StoreDegraded"},
          Case{{"events", "--event", "x"}, "durabilityd-events(7)"},
          Case{{"metrics", "--format", "xml"}, "openmetrics or prometheus"},
          Case{{"metrics", "--json"}, "metrics takes no --json"},
          Case{{"topics", "--names", "--json"}, "give one of them"},
          Case{{"status", "--watch", "--json"}, "give one of them"},
          Case{{"status", "--watch"}, "status --json"},
          Case{{"top"}, "status --json"},
          Case{{"top", "--json"}, "top takes no --json"},
          Case{{"show", "rt/map", "--follow"}, "show takes no --follow"}}) {
        CAPTURE(one.words);
        const Ran ran = run_tool(one.words);
        CHECK(ran.status == 64);
        CHECK_THAT(ran.output, Contains(one.says));
    }
}

TEST_CASE("every command says what can be done where no daemon answers") {
    for (const Command* command : commands_with("socket")) {
        CAPTURE(command->name);
        // These look at files, and need no daemon; top wants a terminal first, and web, wait
        // and sync wait for the daemon.
        if (command->name == "verify" || command->name == "repair" || command->name == "dump" ||
            command->name == "play" || command->name == "setup" ||
            command->name == "remove-member" || command->name == "top" || command->name == "web" ||
            command->name == "wait" || command->name == "sync") {
            continue;
        }
        const Ran ran = run_tool(typed(*command, {"--socket", "/nonexistent/control.sock"}));
        CHECK(ran.status == 69);
        CHECK_THAT(ran.output,
                   Contains("/nonexistent/control.sock") &&
                       Contains("is durabilityd running? Name its socket with --socket"));
        if (command->takes("state-dir"))
            CHECK_THAT(ran.output, Contains("or name its store with --state-dir"));
    }
}

TEST_CASE("every command that looks at a store names a directory that is missing or empty") {
    const Store store;
    const std::string empty = (store.path() / "empty").string();
    REQUIRE(::mkdir(empty.c_str(), 0755) == 0);
    for (const Command* command : commands_with("state-dir")) {
        CAPTURE(command->name);
        if (command->name == "import") continue;  // creates the store
        for (const std::string& directory : {std::string("/nonexistent/state"), empty}) {
            const Ran ran = run_tool(typed(*command, {"--state-dir", directory}));
            CHECK(ran.status == 69);
            CHECK_THAT(ran.output, Contains(directory));
        }
    }
}

TEST_CASE("what writes is refused on a store in use; what reads is not") {
    const Store store;
    store::PosixFileSystem files;
    const auto lease = files.lock(store.state() + "/7/lease");
    REQUIRE(lease.has_value());
    for (const Command* command : commands_with("state-dir")) {
        CAPTURE(command->name);
        if (command->name == "rollback") continue;  // needs a version: see tests/exchange
        const Ran ran = run_tool(typed(*command, {"--state-dir", store.state()}));
        CHECK(ran.status == (changes_store(*command) ? 75 : 0));
        if (!changes_store(*command)) {
            CHECK_THAT(ran.output, Contains("the newest samples may be missing"));
            continue;
        }
        CHECK_THAT(ran.output,
                   Contains(store.state() + "/7") && Contains(std::to_string(::getpid())));
    }
}

TEST_CASE("a damaged store is told of by all, and ends the checking ones with 65") {
    const Store store;
    for (const auto& entry : fs::recursive_directory_iterator(store.state())) {
        if (entry.path().extension() != ".log") continue;
        std::fstream file(entry.path(), std::ios::in | std::ios::out | std::ios::binary);
        file.seekp(300);
        file.put('\xff');
        file.put('\xff');
    }
    for (const Command* command : commands_with("state-dir")) {
        // What changes it has tests of its own.
        if (changes_store(*command)) continue;
        CAPTURE(command->name);
        const Ran ran = run_tool(typed(*command, {"--state-dir", store.state()}));
        const bool checks =
            command->name == "verify" || command->name == "dump" || command->name == "export";
        CHECK(ran.status == (checks ? 65 : 0));
        CHECK_THAT(ran.output, Contains("CorruptLog") || Contains("damaged"));
    }
}

TEST_CASE("a store that may not be read ends with 77 and is named") {
    const Store store;
    REQUIRE(::chmod((store.state() + "/7").c_str(), 0) == 0);
    for (const Command* command : commands_with("state-dir")) {
        CAPTURE(command->name);
        auto words = typed(*command, {"--state-dir", store.state()});
        // Root may read everywhere, so it gives up the capabilities that let it; as the owner it
        // would only change its mind.
        std::string program = program_path("durabilityctl");
        if (::geteuid() == 0) {
            words.insert(words.begin(),
                         {"--bounding-set=-dac_override,-dac_read_search", "--", program});
            program = "setpriv";
        }
        Process process({program, words, {}});
        const auto ended = process.wait(patience);
        REQUIRE(ended.has_value());
        INFO(process.output());
        CHECK(ended->status == 77);
        CHECK_THAT(process.output(), Contains(store.state() + "/7"));
    }
    REQUIRE(::chmod((store.state() + "/7").c_str(), 0700) == 0);
}

TEST_CASE("output that is not taken ends with 74, and a reader that has gone with 0") {
    const FakeDaemon daemon(sample_answer);
    const ScratchFolder folder;
    const auto run_shell = [&](const std::string& script) {
        Process shell({"/bin/sh",
                       {"-c", script, program_path("durabilityctl"), folder.path("pipe")},
                       {"DURABILITYD_SOCKET=" + daemon.socket()}});
        const auto ended = shell.wait(patience);
        return Ran{ended ? ended->status : -1, shell.output()};
    };
    for (const std::string command : {"status --json", "topics", "metrics", "keep --help"}) {
        CAPTURE(command);
        const std::string options =
            command.ends_with("--help") ? "" : " --socket \"$DURABILITYD_SOCKET\"";
        const Ran full = run_shell("\"$0\" " + command + options + " > /dev/full");
        CHECK(full.status == 74);
        CHECK_THAT(full.output, Contains("standard output") && Contains("No space left"));
        // Nobody has the pipe open for reading, and the signal that says so is ignored.
        const Ran gone = run_shell(
            "trap '' PIPE; mkfifo \"$1\"; exec 3<>\"$1\"; exec 4>\"$1\" 3<&-; rm \"$1\"; \"$0\" " +
            command + options + " >&4");
        CHECK(gone.status == 0);
        CHECK(gone.output.empty());
    }
}

}  // namespace refusals_test
