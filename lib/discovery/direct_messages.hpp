// A reliable message to a single process, which any DDS application can read: the USER_DATA of a
// reader that is announced to that process alone. A new message replaces the last one. Each process
// has its own sequence numbers, so the others get no packet and have no gap to skip. That works
// only for a participant without real readers. A state machine without I/O; a part of Sedp.
#pragma once

#include "discovery/endpoint_data.hpp"
#include "rtps/stateful_writer.hpp"

#include <map>
#include <string_view>

namespace durability::discovery {

inline constexpr std::string_view message_topic = "durabilityd/message";

// An endpoint that carries the text, and whose type matches nothing.
[[nodiscard]] EndpointData message_endpoint(const Guid& guid, std::string_view topic, Buffer text);

class DirectMessages {
  public:
    // A built-in reader of subscriptions, plain or secure.
    struct Receiver {
        GuidPrefix process;
        Guid reader;
        EntityId writer;  // our side of that topic
        rtps::DestinationPtr destination;
    };

    DirectMessages(GuidPrefix own, const rtps::WriterOptions& options)
        : own_(own), options_(options) {}

    void send(const Receiver& to, Buffer text, MonoTime now, rtps::Outbox& outbox);
    // Both return false if that process has got no message on the submessage's topic.
    bool on(const wire::AckNack& acknack, const Receiver& from, MonoTime now, rtps::Outbox& outbox);
    bool on(const wire::NackFrag& nack, const Receiver& from, MonoTime now, rtps::Outbox& outbox);
    void remove_participant(const GuidPrefix& process, const GuidPrefix& participant);

    void tick(MonoTime now, rtps::Outbox& outbox);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Stream {
        rtps::StatefulWriter writer;
        std::map<Guid, rtps::DestinationPtr> readers{};
        rtps::Change message{};
        // The numbers are not stored, so the process must first say which one it expects.
        MonoTime ask_again{MonoTime::min()};  // max(): it has done so
        Duration ask_interval{std::chrono::milliseconds{20}};
    };
    [[nodiscard]] rtps::StatefulWriter make_writer(EntityId id,
                                                   SequenceNumber first,
                                                   const rtps::Outbox& outbox) const;
    // Adds the receiver to the stream of its process. Null: there is none for its topic.
    Stream* join(const Receiver& receiver, MonoTime now, rtps::Outbox& outbox);

    GuidPrefix own_;
    rtps::WriterOptions options_;
    std::map<GuidPrefix, Stream> streams_;  // by process
};

}  // namespace durability::discovery
