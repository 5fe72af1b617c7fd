// What the commands read from the stream.
#pragma once

#include "fleet/nats/jetstream.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/protocol/pin_list.hpp"

#include <string>

namespace durability::fleet {

// "Stream DUR: 3 replicas, 30.0 MiB of 1.0 GiB"
[[nodiscard]] std::string describe(const JetStream::Info& info);

struct StoredHead {
    Head head;
    std::uint64_t sequence{0};
    WallTime time{};
};
// Errors beside those of the stream: not_found, and those of parse_head().
[[nodiscard]] Result<StoredHead> read_member(Stream& stream, const std::string& name);
// Empty if the member has none. Errors beside those of the stream: those of parse_pin_list().
[[nodiscard]] Result<PinList> read_pins(Stream& stream, const std::string& name);
// As read_member(), with the pins in front of the head's versions. Of a member that was forgotten,
// only these are left. Such a head must not be written.
[[nodiscard]] Result<StoredHead> read_member_with_pins(Stream& stream, const std::string& name);
// Whether the server has answered, with a message that cannot be used.
[[nodiscard]] bool is_unreadable(const Error& error);
// Fails unless `name` is a member's, and these settings have the right to read that member.
[[nodiscard]] Status check_may_read(const Settings& settings,
                                    const std::string& name,
                                    std::string_view what);

// `number` as typed. Errors: invalid_argument, not_found.
[[nodiscard]] Result<Entry> find_version(const Head& head,
                                         const std::string& name,
                                         const std::string& number);
// The state's file, with progress on standard error.
[[nodiscard]] Result<Buffer> fetch_state(Stream& stream,
                                         const std::string& name,
                                         const Entry& entry);

}  // namespace durability::fleet
