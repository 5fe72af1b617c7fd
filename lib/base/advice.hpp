// Advice that fits the installation. Messages are written for the Debian package, with sudo and
// systemctl, and are reworded before their arguments are inserted. So names and paths never change.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace durability {

// The defaults describe the Debian package.
struct Installation {
    bool uses_sudo{true};       // false: the caller owns the daemon, or the system has no sudo
    bool has_unit{true};        // false: `systemctl restart durabilityd` does not reach this daemon
    bool is_image{false};       // the image of tools/container
    bool can_set_up{true};      // false: the operator cannot write the configuration file
    std::string sudo_folder{};  // of the tools, with a final slash; empty: sudo finds them itself
};

// A program sets this once, before it starts a thread.
void set_installation(Installation found);
[[nodiscard]] const Installation& installation();

// `literal` is text of this project, never of a user. Pure.
[[nodiscard]] std::string fit_advice(std::string_view literal, const Installation& target);

// Fits only the leading "sudo PROGRAM" of a command, so the operands may be a user's text.
[[nodiscard]] std::string fit_command(std::string_view command);

// fmt::format() for a message that mentions sudo or systemctl.
template <class... Args>
[[nodiscard]] std::string format_advice(fmt::format_string<Args...> literal, Args&&... args) {
    const fmt::string_view text = literal;
    return fmt::vformat(fit_advice({text.data(), text.size()}, installation()),
                        fmt::make_format_args(args...));
}

}  // namespace durability
