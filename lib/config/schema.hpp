// Every option as one row: where it is written in YAML, what it may hold, where it goes, and the
// sentence that begins its description in the manual. The loader, --check-config and the tests of
// the manual and of the shipped file all walk this table.
//
// Defaults are not repeated here: a row's default is what its slot holds in a fresh Config.
#pragma once

#include "durability/config.hpp"

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace durability::config {

// What may be written. The text kinds differ in what they refuse.
enum class Type : std::uint8_t {
    flag,            // true false yes no on off
    number,          // 42
    count,           // 42 or unlimited
    duration,        // 250ms, 10s, 5min, 2h, 7d, infinite
    size,            // 64KiB, 1MiB, a number of bytes, unlimited
    choice,          // one of `choices`
    sync,            // commit, none or a duration
    topic_pattern,   // a glob as fnmatch(3), no blanks, not empty; one with a '/' first is of ROS
    type_pattern,    // the same; one with a '/' is of ROS: tf2_msgs/msg/TFMessage
    name_pattern,    // the same for partitions: may be empty (the default partition)
    absolute_path,   // begins with '/'
    optional_path,   // begins with '/', or none
    enclave_name,    // of SROS 2: /robot/durabilityd
    port_or_auto,    // 1..65535 or auto
    domain_list,     // [0, 7]
    cpu_list,        // [2, 3]
    interface_list,  // [eth0, 192.0.2.7]
    peer_list,       // [192.0.2.7, "192.0.2.8:7410"]
    network_list,    // [10.0.0.0/24, 10.0.1.7]
    domain_or_all,   // 0..232 or all
    domain_tag,      // any text of DDS: at most 255 octets
    member_name,     // of a daemon: alpha, or auto
    member_list,     // [alpha, beta]
    key_layout,      // auto, or a list: [int32, "skip int64", string]
};

// Inclusive, in the unit of the type: a number, nanoseconds, bytes. `infinite` and `unlimited` are
// the greatest value, so a row that has no maximum admits them.
struct Range {
    std::uint64_t min{0};
    std::uint64_t max{std::numeric_limits<std::uint64_t>::max()};
};

// The place in a Config, or in an element of one of its lists, that a row fills. monostate:
// accepted, holds nothing.
using Slot = std::variant<std::monostate,
                          bool*,
                          std::uint64_t*,
                          std::chrono::nanoseconds*,
                          std::string*,
                          std::vector<std::string>*,
                          std::vector<std::uint32_t>*,
                          std::optional<std::uint16_t>*,
                          std::optional<std::uint32_t>*,
                          std::optional<std::uint64_t>*,
                          std::optional<std::chrono::nanoseconds>*,
                          SyncChoice*,
                          ShutdownMode*,
                          SpdpVendor*,
                          LogLevel*,
                          ServeKind*,
                          StorageChoice*,
                          KeyedChoice*,
                          ServeAfter*,
                          ServeUntil*,
                          ReaderHosts*,
                          Reach*,
                          TopicKind*,
                          RosNodeNames*,
                          ContractHistory*,
                          ContractScope*,
                          ContractCleanup*,
                          std::optional<ContractHistory>*,
                          std::optional<ContractScope>*,
                          std::optional<ContractCleanup>*,
                          std::optional<ThreadPolicy>*>;

// `rule` is given for rows under "topics[]" and `access` for those under "access[]"; the others
// look at `config` only. Never null then.
struct Target {
    Config* config{nullptr};
    TopicRule* rule{nullptr};
    AccessRule* access{nullptr};
};

// What a change of the option needs (see RELOAD in durabilityd(8)).
enum class Reload : std::uint8_t {
    restart,
    live  // a reload applies it
};

struct Option {
    std::string_view path;  // "store.sync", "topics[].contract.depth"
    Type type{};
    Range range;
    std::span<const std::string_view> choices;  // in the order of the enumeration
    std::string_view help;                      // one or two sentences
    Slot (*slot)(Target target){nullptr};
    // Of a new option: what it needs until somebody makes it follow.
    Reload reload{Reload::restart};
};

// All rows, grouped by section in the order of the manual page.
[[nodiscard]] std::span<const Option> options();

// The row with exactly this path, or nullptr.
[[nodiscard]] const Option* find_option(std::string_view path);
// The list whose elements have the option: "topics" or "access". Empty: it is given once.
[[nodiscard]] std::string_view list_of(const Option& option);
// True when some option lies below `path` ("store", "topics[].contract").
[[nodiscard]] bool is_section(std::string_view path);
// Names that may stand directly below a section ("" is the root), without duplicates.
[[nodiscard]] std::vector<std::string_view> names_below(std::string_view section);

// One YAML scalar, as written.
struct Scalar {
    std::string text;
    bool quoted{false};
};
struct Complaint {
    std::string message;
    std::string hint;  // may be empty
};

[[nodiscard]] bool is_list(Type type);
// "a duration: 250ms, 10s, 5min, 2h, 7d or infinite"
[[nodiscard]] std::string describe_expected(const Option& option);

// Checks one scalar (for a list: one element) and stores it; on a complaint nothing has changed.
// Elements are appended, so a list is emptied with clear() first.
[[nodiscard]] std::optional<Complaint> assign(const Option& option,
                                              Slot slot,
                                              const Scalar& scalar);
void clear(Slot slot);

// The value in the form that assign() reads; "" for an override that is not set, "[a, b]" for a
// list.
[[nodiscard]] std::string format_value(const Option& option, Slot slot);

}  // namespace durability::config
