// The reliable stream of key tokens to and from one peer (DDS Security 1.1, 7.4.4). A token is sent
// only once in the life of a match, so the stream's position outlasts a lost peer and a restart.
#pragma once

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "rtps/stateful_reader.hpp"
#include "rtps/stateful_writer.hpp"
#include "wire/security_message.hpp"

#include <deque>
#include <memory>
#include <vector>

namespace durability::security {

class KeyChannel {
  public:
    // The destination names the peer. `first_count` is above all counts that the peer has seen.
    void connect(const rtps::DestinationPtr& destination,
                 std::int32_t first_count,
                 MonoTime now,
                 rtps::Outbox& outbox);
    void disconnect() { endpoints_.reset(); }
    [[nodiscard]] bool is_connected() const { return endpoints_ != nullptr; }

    // Numbers the message, and returns the number. It is sent by tick(), once connected.
    SequenceNumber send(wire::SecurityMessage message);
    [[nodiscard]] SequenceNumber acknowledged() const { return acknowledged_; }
    [[nodiscard]] SequenceNumber received() const { return received_; }
    // Makes the peer answer.
    void ask(rtps::Outbox& outbox);

    // Both return the messages that have become deliverable. The caller must store them, and the
    // channel, before the outbox is sent, because that holds their acknowledgement.
    [[nodiscard]] std::vector<wire::SecurityMessage> receive(const wire::Submessage& submessage,
                                                             MonoTime now,
                                                             rtps::Outbox& outbox);
    [[nodiscard]] std::vector<wire::SecurityMessage> tick(MonoTime now, rtps::Outbox& outbox);
    [[nodiscard]] MonoTime next_deadline() const;

    void write(ByteWriter& out) const;
    void read(ByteReader& in);

  private:
    struct Endpoints {
        Endpoints(const GuidPrefix& peer, SequenceNumber first_number, std::int32_t first_count);
        Guid remote_writer;
        Guid remote_reader;
        rtps::StatefulWriter writer;
        rtps::StatefulReader reader;
    };
    void add_to_writer(const Buffer& payload);
    [[nodiscard]] std::vector<wire::SecurityMessage> deliver(
        const std::vector<rtps::ReceivedSample>& samples);

    SequenceNumber received_{0};
    SequenceNumber acknowledged_{0};
    std::deque<Buffer> unacknowledged_;
    std::unique_ptr<Endpoints> endpoints_;
};

}  // namespace durability::security
