// What publish.cpp and subscribe.cpp need of a DDS implementation. Each vendor's program implements
// these few classes; everything a test sees is printed by code the two share.
#pragma once

#include "options.hpp"

#include "durability/client_common.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace peer {

struct Received {
    std::uint32_t id{};
    std::uint32_t seq{};  // meaningful in valid samples only, like the payload
    std::span<const std::uint8_t> payload;
    std::int64_t source_ns{};
    bool valid{};
    bool right{
        true};  // false: some other member is not what a writer of this id and seq puts there
    std::string_view state;        // alive, disposed or no_writers
    std::string_view publication;  // GUID of the writer it came from, hexadecimal where known
    durability_verdict verdict{DURABILITY_NEW};  // of the filter, if the reader has one
};

// Told of what happens to an endpoint, from the middleware's threads. Implementations lock for
// themselves and outlive the endpoint.
class Watcher {
  public:
    Watcher() = default;
    Watcher(const Watcher&) = delete;
    Watcher& operator=(const Watcher&) = delete;
    virtual ~Watcher() = default;

    virtual void matched(std::int32_t current, std::int32_t change) = 0;
    virtual void data_available() = 0;
    virtual void status(std::string_view text) = 0;
};

class Writer {
  public:
    Writer() = default;
    Writer(const Writer&) = delete;
    Writer& operator=(const Writer&) = delete;
    virtual ~Writer() = default;

    // Each answers an empty string, or why not.
    virtual std::string write(std::uint32_t id,
                              std::uint32_t seq,
                              std::span<const std::uint8_t> payload) = 0;
    virtual std::string dispose(std::uint32_t id) = 0;
    // A sample and its instance's end in one.
    virtual std::string write_dispose(std::uint32_t id,
                                      std::uint32_t seq,
                                      std::span<const std::uint8_t> payload) = 0;
    virtual std::string unregister(std::uint32_t id) = 0;
    virtual void flush() = 0;
    // False when `timeout` passed first.
    virtual bool wait_acks(std::chrono::milliseconds timeout) = 0;
    // The waits of the application header. Each answers an empty string, or why not.
    virtual std::string wait_service(std::chrono::milliseconds timeout) = 0;
    virtual std::string wait_stored(std::chrono::milliseconds timeout, std::size_t daemons) = 0;
    // The matched readers that are no daemon's. Nothing: the vendor does not tell.
    virtual std::optional<std::size_t> application_readers() { return std::nullopt; }
};

class Reader {
  public:
    Reader() = default;
    Reader(const Reader&) = delete;
    Reader& operator=(const Reader&) = delete;
    virtual ~Reader() = default;

    // Takes everything there is. The views in a Received live during the call only.
    virtual void take(const std::function<void(const Received&)>& each) = 0;
    // From now on take() asks the duplicate filter of the application header.
    virtual void use_filter(std::size_t capacity) = 0;
    // The wait of the application header. Answers an empty string, or why not.
    virtual std::string wait_history(std::chrono::milliseconds timeout) = 0;
};

class Participant {
  public:
    Participant() = default;
    Participant(const Participant&) = delete;
    Participant& operator=(const Participant&) = delete;
    virtual ~Participant() = default;

    // Never null: what the middleware refuses ends the process with a message.
    virtual std::unique_ptr<Writer> create_writer(Watcher& watcher) = 0;
    virtual std::unique_ptr<Reader> create_reader(Durability durability, Watcher& watcher) = 0;
};

using Connect = std::function<std::unique_ptr<Participant>(const Options&)>;

int publish(const Options& options, const Connect& connect);
int subscribe(const Options& options, const Connect& connect);

// The whole of main().
int run_peer(int argc, char** argv, const Connect& connect);

}  // namespace peer
