// A program that obeys lines on stdin, and answers each with "= RESULT".
#pragma once

#include "support/process.hpp"
#include "support/wait_until.hpp"

namespace durability::interop {

class ScriptedProgram {
  public:
    explicit ScriptedProgram(const test::Launch& launch) : process(launch) {}

    void tell(const std::string& command) {
        asked_at_ = process.line_count();
        process.write_line(command);
    }
    // Without an answer, all that the program has said.
    std::string answer() {
        const auto line = process.wait_line("= ", test::patience, asked_at_);
        return line ? line->substr(line->find("= ") + 2) : process.output();
    }
    std::string ask(const std::string& command) {
        tell(command);
        return answer();
    }

    test::Process process;

  private:
    std::size_t asked_at_{0};
};

}  // namespace durability::interop
