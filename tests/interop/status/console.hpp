// An operator's shell on a simulated host. Both programs are installed under a prefix whose
// configuration is the host's, so commands run as they are printed.
#pragma once

#include "interop/no_harm/scenario.hpp"

#include "support/run_tool.hpp"

namespace durability::interop::no_harm {

class Console {
  public:
    // Starts the host's daemon with these rules.
    explicit Console(Host& host, std::string_view rules = "");

    // In bash, in the directory of the host's World. `sudo` runs its operands, unless they are
    // sudo.
    [[nodiscard]] std::unique_ptr<test::Process> start(const std::string& line) const;
    [[nodiscard]] test::Ran run(const std::string& line) const;
    // Expects status 0. Returns the output, with each run of white space as one space.
    std::string type(const std::string& line) const;
    // Waits until the line's output contains `text`, and returns it in the same form.
    std::string await_text(const std::string& line, const std::string& text) const;
    // Types the first command that the overview offers behind `label`.
    std::string follow(const std::string& label) const;
    // What `durabilityctl web` answers.
    [[nodiscard]] std::string page(const std::string& path) const;
    // Runs `line` while the daemon is stopped.
    void restart_after(const std::string& line) const;

    [[nodiscard]] Host& host() const { return host_; }

  private:
    Host& host_;
};

void expect_text(const std::string& text, const std::string& part, bool is_present = true);
// The commands of durabilityctl that stand in single quotes, or end a line.
[[nodiscard]] Words commands_in(const std::string& text);

}  // namespace durability::interop::no_harm
