// Scalars of the configuration, both ways: text into a slot with a complaint that helps, slot into
// text.
#include "base/exact_pattern.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/quantity.hpp"
#include "config/schema.hpp"
#include "model/host_port.hpp"
#include "model/ip_address.hpp"
#include "model/member_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <type_traits>

namespace durability::config {
namespace {

using std::chrono::nanoseconds;
using Value = std::variant<bool, std::uint64_t, nanoseconds, std::string, SyncChoice>;
using Parsed = std::variant<Value, Complaint>;

std::string shown(std::string_view text) {
    return "'" + printable(text, 60) + "'";
}

bool has_control_character(std::string_view text) {
    return std::any_of(text.begin(), text.end(), [](char c) {
        const auto octet = static_cast<unsigned char>(c);
        return octet < 0x20 || octet == 0x7f;
    });
}

// Also "+5", "10_000" and "5.0". Not "5.000", which is five thousand in many countries.
std::optional<std::uint64_t> whole_number(std::string text) {
    if (text.starts_with('+')) text.erase(0, 1);
    if (text.ends_with(".0")) text.resize(text.size() - 2);
    if (text.starts_with('_') || text.ends_with('_')) return std::nullopt;
    std::erase(text, '_');
    return parse_integer<std::uint64_t>(text);
}

std::optional<bool> truth_of(std::string_view text) {
    const std::string word = lower_case(text);
    if (word == "true" || word == "yes" || word == "on" || word == "y") return true;
    if (word == "false" || word == "no" || word == "off" || word == "n") return false;
    return std::nullopt;
}

// Why a word that was meant as a number is none, where that can be guessed.
std::string number_hint(const Scalar& scalar) {
    const std::string_view text = scalar.text;
    if (text.starts_with('-')) return "write a positive number";
    if (text.find(',') != std::string_view::npos)
        return "write one number without commas, or a list in brackets";
    if (text.starts_with("0x") || text.starts_with("0o")) return "write it in decimal";
    if (text.find_first_of("eE.") != std::string_view::npos)
        return "write all digits of a whole number";
    return {};
}

// "010" is eight to YAML 1.1 and ten to its readers, so it is neither here.
std::optional<Complaint> leading_zero(std::string_view text) {
    const std::size_t significant = text.find_first_not_of('0');
    if (text.size() < 2 || significant == 0 || text == "0.0") return std::nullopt;
    const auto decimal = significant == std::string_view::npos ? "0" : text.substr(significant);
    return Complaint{shown(text) + " has a leading zero", fmt::format("write {}", decimal)};
}

Parsed parse_number(const Option& option, const Scalar& scalar) {
    if (option.type == Type::count && means_no_limit(scalar.text)) return Value{unlimited};
    const auto value = whole_number(scalar.text);
    if (!value) {
        return Complaint{fmt::format("{} is not {}", shown(scalar.text), describe_expected(option)),
                         number_hint(scalar)};
    }
    if (auto complaint = leading_zero(scalar.text)) return *complaint;
    return Value{*value};
}

Parsed parse_flag(const Scalar& scalar) {
    if (const auto truth = truth_of(scalar.text)) return Value{*truth};
    return Complaint{shown(scalar.text) + " is not true or false", {}};
}

Parsed parse_duration_value(const Option& option, const Scalar& scalar) {
    const auto duration = read_duration(scalar.text);
    if (duration) return Value{*duration};
    return Complaint{fmt::format("{} is not {}", shown(scalar.text), describe_expected(option)),
                     duration.error()};
}

Parsed parse_sync(const Option& option, const Scalar& scalar) {
    const std::string word = lower_case(scalar.text);
    if (word == "commit") return Value{SyncChoice{}};
    if (word == "none") return Value{SyncChoice{SyncPolicy::none, {}}};
    return parse_duration_value(option, scalar);
}

Parsed parse_size_value(const Option& option, const Scalar& scalar) {
    std::string_view text = scalar.text;
    if (option.path.ends_with("_rate") && text.ends_with("/s")) text.remove_suffix(2);
    const auto size = read_size(text);
    if (size) return Value{*size};
    return Complaint{fmt::format("{} is not {}", shown(scalar.text), describe_expected(option)),
                     size.error()};
}

Parsed parse_choice(const Option& option, const Scalar& scalar) {
    const auto& names = option.choices;
    std::string word = lower_case(scalar.text.substr(0, 256));
    std::ranges::replace(word, '-', '_');
    if (const auto truth = truth_of(word)) word = *truth ? "yes" : "no";
    const auto found = std::find(names.begin(), names.end(), word);
    if (found != names.end()) return Value{static_cast<std::uint64_t>(found - names.begin())};
    std::string hint;
    if (const auto near = closest_match(word, names))
        hint = fmt::format("did you mean '{}'?", *near);
    return Complaint{fmt::format("{} is not {}", shown(scalar.text), describe_expected(option)),
                     hint};
}

// IFNAMSIZ is 16 with the terminating zero. The kernel allows more characters than these; names
// that use them would need quoting in YAML and shells, and have not been seen.
// Without "..", so that the name cannot lead out of the keystore's folder enclaves/.
bool is_enclave_name(std::string_view text) {
    return text.starts_with('/') && !text.ends_with("/..") &&
           text.find("/../") == std::string_view::npos;
}

std::optional<Complaint> check_member(std::string_view text) {
    if (parse_ip(text)) {
        return Complaint{shown(text) + " is an address, not the name of a daemon",
                         "write that host's name, as 'hostname' prints it there"};
    }
    if (is_daemon_name(text)) return std::nullopt;
    return Complaint{shown(text) + " is not the name of a daemon",
                     "a name has letters, digits, '-' and '_'; write a list as [alpha, beta]"};
}

std::optional<Complaint> check_text(Type type, std::string_view text) {
    // In a set of one, as `durabilityctl keep` writes them, blanks and control characters are
    // meant.
    const bool is_exact = type == Type::topic_pattern && exact_name(text).has_value();
    const bool blank = !is_exact && text.find(' ') != std::string_view::npos;
    if (!is_exact && has_control_character(text))
        return Complaint{shown(text) + " contains a control character", {}};
    const bool is_name = type == Type::topic_pattern || type == Type::type_pattern;
    if ((is_name || type == Type::name_pattern) && text.size() > 4'096) {
        return Complaint{"the pattern is longer than 4096 bytes", {}};
    }
    if (is_name && (text.empty() || blank)) {
        return Complaint{shown(text) + " is not a name or pattern",
                         "a name is not empty and has no spaces"};
    }
    if (type == Type::optional_path && !text.starts_with('/')) {
        return Complaint{shown(text) + " is not an absolute path or none", "begin it with '/'"};
    }
    if (type == Type::enclave_name && !is_enclave_name(text)) {
        return Complaint{shown(text) + " is not the name of an enclave",
                         "write it as for 'ros2 security create_enclave', such as /durabilityd"};
    }
    if (type == Type::absolute_path && !text.starts_with('/')) {
        return Complaint{shown(text) + " is not an absolute path", "begin it with '/'"};
    }
    if (type == Type::interface_list && !is_interface_name(text) && !parse_ip(text)) {
        if (is_meant_as_ipv6(text))
            return Complaint{shown(text) + " is not an IPv6 address",
                             "write it without brackets, port or interface"};
        return Complaint{shown(text) + " is not an interface name or IPv4 address", {}};
    }
    if (type == Type::peer_list) {
        if (const auto peer = parse_host_port(text); !peer)
            return Complaint{shown(text) + " " + peer.error().message, peer.error().hint};
    }
    if (type == Type::network_list) {
        if (const auto network = parse_network(text); !network)
            return Complaint{shown(text) + " " + network.error().message, network.error().hint};
    }
    // Cyclone DDS and Fast DDS take no longer names in discovery.
    constexpr std::size_t longest_tag = 255;
    if (type == Type::domain_tag && text.size() > longest_tag) {
        return Complaint{fmt::format("the tag has {} bytes", text.size()),
                         fmt::format("at most {}", longest_tag)};
    }
    return std::nullopt;
}

Parsed parse_port(const Option& option, const Scalar& scalar) {
    if (lower_case(scalar.text) == "auto") return Value{std::uint64_t{0}};
    const auto port = whole_number(scalar.text);
    if (port && *port >= option.range.min && *port <= option.range.max) return Value{*port};
    return Complaint{fmt::format("{} is not {}", shown(scalar.text), describe_expected(option)),
                     number_hint(scalar)};
}

Parsed parse(const Option& option, const Scalar& scalar) {
    switch (option.type) {
        case Type::flag:
            return parse_flag(scalar);
        case Type::number:
        case Type::count:
        case Type::domain_list:
        case Type::cpu_list:
            return parse_number(option, scalar);
        case Type::duration:
            return parse_duration_value(option, scalar);
        case Type::sync:
            return parse_sync(option, scalar);
        case Type::size:
            return parse_size_value(option, scalar);
        case Type::choice:
            return parse_choice(option, scalar);
        case Type::port_or_auto:
            return parse_port(option, scalar);
        case Type::domain_or_all:
            return lower_case(scalar.text) == "all" ? Value{scalar.text}
                                                    : parse_number(option, scalar);
        case Type::member_name:
            if (lower_case(scalar.text) == "auto") return Value{std::string()};
            [[fallthrough]];
        case Type::member_list:
            if (auto complaint = check_member(scalar.text)) return *complaint;
            return Value{scalar.text};
        case Type::topic_pattern:
        case Type::type_pattern:
        case Type::name_pattern:
        case Type::absolute_path:
        case Type::optional_path:
        case Type::enclave_name:
        case Type::interface_list:
        case Type::peer_list:
        case Type::network_list:
        case Type::domain_tag:
        case Type::key_layout:
            break;
    }
    if (option.type == Type::optional_path && lower_case(scalar.text) == "none")
        return Value{std::string()};
    if (auto complaint = check_text(option.type, scalar.text)) return *complaint;
    return Value{option.type == Type::key_layout ? lower_case(scalar.text) : scalar.text};
}

std::string format_number(Type type, std::uint64_t value) {
    if (value == unlimited) return "unlimited";
    return type == Type::size ? format_size(value) : std::to_string(value);
}

std::string format_bound(Type type, std::uint64_t value) {
    if (type != Type::duration && type != Type::sync) return format_number(type, value);
    return format_duration(Duration(static_cast<Duration::rep>(value)));
}

std::optional<Complaint> check_range(const Option& option, const Value& value) {
    std::uint64_t number = 0;
    if (const auto* count = std::get_if<std::uint64_t>(&value)) {
        if (option.type == Type::choice || option.type == Type::port_or_auto) return std::nullopt;
        number = *count;
    } else if (const auto* duration = std::get_if<nanoseconds>(&value)) {
        number = static_cast<std::uint64_t>(duration->count());
    } else {
        return std::nullopt;
    }
    const auto [min, max] = option.range;
    if (number < min) {
        return Complaint{fmt::format("{} is too small", format_bound(option.type, number)),
                         fmt::format("at least {}", format_bound(option.type, min))};
    }
    if (number > max) {
        return Complaint{fmt::format("{} is too large", format_bound(option.type, number)),
                         fmt::format("at most {}", format_bound(option.type, max))};
    }
    return std::nullopt;
}

// Puts a checked value where it belongs. The kind of slot follows from the row, so a mismatch is a
// mistake in the schema table, which the tests of the table would find.
struct Store {
    const Option& option;
    const Value& value;

    void operator()(std::monostate) const {}
    void operator()(SyncChoice* sync) const {
        const auto* interval = std::get_if<nanoseconds>(&value);
        *sync = interval == nullptr ? std::get<SyncChoice>(value)
                                    : SyncChoice{SyncPolicy::interval, *interval};
    }
    void operator()(std::vector<std::string>* list) const {
        list->push_back(std::get<std::string>(value));
    }
    void operator()(std::vector<std::uint32_t>* list) const {
        list->push_back(static_cast<std::uint32_t>(std::get<std::uint64_t>(value)));
    }
    void operator()(std::optional<std::uint16_t>* port) const {
        const auto number = std::get<std::uint64_t>(value);
        *port = number == 0 ? std::nullopt : std::optional(static_cast<std::uint16_t>(number));
    }
    void operator()(std::optional<std::uint32_t>* domain) const {
        const auto* number = std::get_if<std::uint64_t>(&value);
        *domain =
            number == nullptr ? std::nullopt : std::optional(static_cast<std::uint32_t>(*number));
    }
    template <class T>
    void operator()(std::optional<T>* slot) const {
        T inner{};
        (*this)(&inner);
        *slot = inner;
    }
    template <class T>
    void operator()(T* slot) const {
        if constexpr (std::is_enum_v<T>) {
            *slot = static_cast<T>(std::get<std::uint64_t>(value));
        } else {
            *slot = std::get<T>(value);
        }
    }
};

struct Format {
    const Option& option;

    std::string operator()(std::monostate) const { return std::string(option.choices.front()); }
    std::string operator()(const bool* slot) const { return *slot ? "true" : "false"; }
    std::string operator()(const std::uint64_t* slot) const {
        return format_number(option.type, *slot);
    }
    std::string operator()(const nanoseconds* slot) const { return format_duration(*slot); }
    std::string operator()(const SyncChoice* slot) const {
        if (slot->policy == SyncPolicy::interval) return format_duration(slot->interval);
        return slot->policy == SyncPolicy::commit ? "commit" : "none";
    }
    // Escaped as YAML's double quotes read it; paths stay bare where YAML leaves them alone.
    std::string operator()(const std::string* slot) const {
        constexpr std::string_view plain =
            "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@";
        if (option.type == Type::optional_path && slot->empty()) return "none";
        if (option.type == Type::member_name && slot->empty()) return "auto";
        const bool is_path = option.type == Type::absolute_path ||
                             option.type == Type::optional_path ||
                             option.type == Type::enclave_name;
        const bool bare = is_path && slot->find_first_not_of(plain) == std::string::npos;
        return bare ? *slot : '"' + printable(*slot, 4'096) + '"';
    }
    std::string operator()(const std::vector<std::string>* slot) const {
        if (option.type == Type::key_layout && slot->empty()) return "auto";
        // A port's colon would make a flow mapping of a bare address, brackets a list.
        return option.type != Type::interface_list && !slot->empty()
                   ? fmt::format("[\"{}\"]", fmt::join(*slot, "\", \""))
                   : fmt::format("[{}]", fmt::join(*slot, ", "));
    }
    std::string operator()(const std::vector<std::uint32_t>* slot) const {
        return fmt::format("[{}]", fmt::join(*slot, ", "));
    }
    std::string operator()(const std::optional<std::uint16_t>* slot) const {
        return *slot ? std::to_string(**slot) : "auto";
    }
    std::string operator()(const std::optional<std::uint32_t>* slot) const {
        return *slot ? std::to_string(**slot) : "all";
    }
    template <class T>
    std::string operator()(const std::optional<T>* slot) const {
        return *slot ? (*this)(&**slot) : std::string();
    }
    template <class T>
    std::string operator()(const T* slot) const {
        static_assert(std::is_enum_v<T>);
        return std::string(option.choices[static_cast<std::size_t>(*slot)]);
    }
};

}  // namespace

bool is_list(Type type) {
    return type == Type::domain_list || type == Type::cpu_list || type == Type::interface_list ||
           type == Type::peer_list || type == Type::network_list || type == Type::member_list ||
           type == Type::key_layout;
}

std::string describe_expected(const Option& option) {
    switch (option.type) {
        case Type::flag:
            return "true or false";
        case Type::number:
            return "a number";
        case Type::count:
            return "a number or unlimited";
        case Type::duration:
            return "a duration; examples: 250ms, 10s, 5min, 2h, 7d, infinite";
        case Type::size:
            return "a size; examples: 64KiB, 1MiB, 2GiB, unlimited";
        case Type::choice:
            return fmt::format("one of: {}", fmt::join(option.choices, ", "));
        case Type::sync:
            return "commit, none or a time such as 100ms";
        case Type::topic_pattern:
        case Type::type_pattern:
        case Type::name_pattern:
            return "a name or a pattern";
        case Type::absolute_path:
            return "an absolute path";
        case Type::optional_path:
            return "an absolute path or none";
        case Type::enclave_name:
            return "the name of an enclave";
        case Type::port_or_auto:
            return "a port number or auto";
        case Type::domain_list:
            return "a domain number";
        case Type::cpu_list:
            return "the number of a processor";
        case Type::interface_list:
            return "an interface name or address";
        case Type::peer_list:
            return "an address or host name with or without a port";
        case Type::network_list:
            return "an address or a network";
        case Type::domain_or_all:
            return "a domain number or all";
        case Type::domain_tag:
            return "a text";
        case Type::member_name:
            return "the name of a daemon or auto";
        case Type::member_list:
            return "the name of a daemon";
        case Type::key_layout:
            return "auto or a list of members";
    }
    return {};
}

std::optional<Complaint> assign(const Option& option, Slot slot, const Scalar& scalar) {
    const Parsed parsed = parse(option, scalar);
    if (const auto* complaint = std::get_if<Complaint>(&parsed)) return *complaint;
    const Value& value = std::get<Value>(parsed);
    if (auto complaint = check_range(option, value)) return complaint;
    std::visit(Store{option, value}, slot);
    return std::nullopt;
}

void clear(Slot slot) {
    if (auto* const* texts = std::get_if<std::vector<std::string>*>(&slot)) (*texts)->clear();
    if (auto* const* numbers = std::get_if<std::vector<std::uint32_t>*>(&slot)) (*numbers)->clear();
}

std::string format_value(const Option& option, Slot slot) {
    return std::visit(Format{option}, slot);
}

}  // namespace durability::config
