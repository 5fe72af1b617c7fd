#include "console.hpp"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

namespace durability::interop::no_harm {
namespace {

std::string as_one_line(const std::string& text) {
    std::istringstream words(text);
    std::string line;
    for (std::string word; words >> word;)
        line += word + ' ';
    return line;
}

}  // namespace

Console::Console(Host& host, std::string_view rules) : host_(host) {
    namespace fs = std::filesystem;
    const fs::path home = host.world().directory();
    host.start_daemon(rules,
                      fmt::format("store: {{directory: {0}/state, runtime_directory: {0}/run}}\n",
                                  home.string()));
    const fs::path build =
        fs::read_symlink(fmt::format("/proc/{}/exe", host.world().daemon().pid())).parent_path();
    fs::create_directory(home / "bin");
    fs::create_directory(home / "etc");
    fs::create_directory_symlink(home, home / "etc/durabilityd");
    // A symbolic link would lead the programs to the prefix of the build.
    for (const char* program : {"durabilityd", "durabilityctl"})
        type(fmt::format("ln '{0}' bin || cp '{0}' bin", (build / program).string()));
}

std::unique_ptr<test::Process> Console::start(const std::string& line) const {
    const std::string profile =
        R"(cd "$0"; PATH=$0/bin:$PATH; unset ${!ROS*}; sudo() { [ "$1" != sudo ] && env "$@"; }; )";
    return host_.launch({"bash", "-ec", profile + line, host_.world().directory()});
}

test::Ran Console::run(const std::string& line) const {
    const auto process = start(line);
    const auto ended = process->wait(patience);
    return {ended ? ended->status : -1, process->output()};
}

std::string Console::type(const std::string& line) const {
    const test::Ran ran = run(line);
    expect(ran.status == 0, fmt::format("`{}` succeeds, but: {} {}", line, ran.status, ran.output));
    return as_one_line(ran.output);
}

std::string Console::await_text(const std::string& line, const std::string& text) const {
    std::string output;
    const auto is_shown = [&] {
        output = as_one_line(run(line).output);
        if (output.find(text) != std::string::npos) return true;
        std::this_thread::sleep_for(250ms);
        return false;
    };
    if (!test::wait_until(is_shown, longest_wait)) expect_text(output, text);
    return output;
}

std::string Console::follow(const std::string& label) const {
    await_text("durabilityctl", label);
    const std::string overview = run("durabilityctl").output;
    return type(commands_in(overview.substr(overview.find(label))).at(0));
}

std::string Console::page(const std::string& path) const {
    const auto server = start("exec durabilityctl web --listen 127.0.0.1:0");
    const std::string address = server->wait_line("http://127.0.0.1:", patience).value_or("");
    expect(!address.empty(), "the page is served: " + server->output());
    return await_text(
        fmt::format(
            R"(exec 3<>/dev/tcp/127.0.0.1/{}; printf 'GET {} HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; cat <&3; echo)",
            std::stoi(address.substr(address.rfind(':') + 1)),
            address.substr(address.find('/', address.rfind(':')), 33) + path),
        path.starts_with("/api/messages") ? "\"versions\"" : "\"daemon\"");
}

void Console::restart_after(const std::string& line) const {
    host_.world().stop_daemon();
    type(line);
    host_.world().start_daemon();
}

void expect_text(const std::string& text, const std::string& part, bool is_present) {
    expect((text.find(part) != std::string::npos) == is_present,
           fmt::format("{}\"{}\" in: {}", is_present ? "" : "no ", part, text));
}

Words commands_in(const std::string& text) {
    Words commands;
    constexpr std::string_view program = "durabilityctl ";
    for (auto at = text.find(program); at != std::string::npos;) {
        // Within quotes, sudo or env may stand before the program.
        const auto before = text.find_last_of("'\n:", at);
        const bool is_cited = before != std::string::npos && text[before] == '\'';
        const auto begin = is_cited ? before + 1 : at;
        const auto end = text.find(is_cited ? '\'' : '\n', at);
        commands.push_back(text.substr(begin, end - begin));
        at = text.find(program, end);
    }
    return commands;
}

}  // namespace durability::interop::no_harm
