// Advice that fits the installation. A message names what differs between installations, such as
// sudo and systemctl, by the named arguments of format_advice().
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>
#include <utility>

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

// The named arguments, each with its value for the Debian package.
inline constexpr auto advice_names = std::to_array<std::string_view>({
    "ctl",      // sudo durabilityctl
    "fleet",    // sudo durability-fleet
    "sudo",     // "sudo ", before any other command
    "env",      // sudo, before a variable
    "tools",    // empty; the folder before a tool's name behind {env}
    "as_root",  // with sudo
    "restart",  // sudo systemctl restart durabilityd
    "repair",   // 'sudo durabilityctl repair'
    "chown",    // sudo chown -R
});

// A literal whose fields are names of advice_names, or the digits of its `Count` arguments. Any
// other field does not compile.
template <std::size_t Count>
struct AdviceLiteral {
    consteval AdviceLiteral(const char* literal) : text(literal) {  // NOLINT(*-explicit-*)
        for (auto open = text.find('{'); open != text.npos; open = text.find('{', open + 1)) {
            const std::string_view field = text.substr(open + 1, text.find('}', open) - open - 1);
            const bool is_index =
                field.size() == 1 && std::string_view("0123456789").find(field[0]) < Count;
            if (!is_index && std::ranges::count(advice_names, field) == 0) unknown_field();
        }
    }
    static void unknown_field() {}

    std::string_view text;
};

[[nodiscard]] std::string vformat_advice(std::string_view literal,
                                         std::span<const std::string> arguments);

// As fmt::format(): format_advice("run '{ctl} keep {0}'", topic).
template <class... Args>
[[nodiscard]] std::string format_advice(AdviceLiteral<sizeof...(Args)> literal, Args&&... args) {
    return vformat_advice(
        literal.text,
        std::array<std::string, sizeof...(Args)>{fmt::format("{}", std::forward<Args>(args))...});
}

}  // namespace durability
