// Where a command gets its facts from: a running daemon, or a store that is read without one.
#pragma once

#include "durabilityctl/cli/command.hpp"

#include "control/client.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace durability::ctl {

// The control socket to ask: --socket, else that of the default configuration.
[[nodiscard]] std::string socket_path(const Arguments& arguments);

// Those of the default configuration.
[[nodiscard]] std::vector<std::uint32_t> configured_domains();

// The member `domain` of each row.
template <class Row>
[[nodiscard]] std::vector<std::uint32_t> domains_in(const std::vector<Row>& rows) {
    std::vector<std::uint32_t> domains(rows.size());
    std::ranges::transform(rows, domains.begin(), &Row::domain);
    return domains;
}

// Where the store to read is: --state-dir, else what a running daemon says, else as in the default
// configuration.
struct StoreDirectories {
    std::string disk;
    std::string memory;  // of topics in memory; empty with --state-dir
};
[[nodiscard]] StoreDirectories store_directories(const Arguments& arguments);
[[nodiscard]] std::string store_directory(const Arguments& arguments);

// The undecoded replies of ask_daemon() and ask_again().
[[nodiscard]] Result<std::string> exchange_with_advice(const Arguments& arguments,
                                                       const control::Request& request);
[[nodiscard]] Result<std::string> exchange_again(const Arguments& arguments,
                                                 const control::Request& request);

// Asks the daemon. When none answers, the error also says what can be done.
template <class Data = control::NoData>
[[nodiscard]] Result<control::Reply<Data>> ask_daemon(const Arguments& arguments,
                                                      const control::Request& request) {
    return control::decode_reply<Data>(request.command, exchange_with_advice(arguments, request));
}
// A status has only the rows of the domain and topic that the arguments name.
template <>
Result<control::StatusReply> ask_daemon<ServiceStatus>(const Arguments& arguments,
                                                       const control::Request& request);

// An error on the way to the daemon, with what can be done.
[[nodiscard]] tl::unexpected<Error> with_advice(const Arguments& arguments, Error error);

// ask_daemon() for whoever asks again and again: with little patience, and without advice.
template <class Data>
[[nodiscard]] Result<control::Reply<Data>> ask_again(const Arguments& arguments,
                                                     const control::Request& request) {
    return control::decode_reply<Data>(request.command, exchange_again(arguments, request));
}

// Topics and writers of the store in --state-dir; else the daemon's answer.
[[nodiscard]] Result<control::StatusReply> snapshot(const Arguments& arguments,
                                                    control::Command command);

}  // namespace durability::ctl
