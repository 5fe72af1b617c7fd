#include "discovery/secure_spdp.hpp"

#include "discovery/departure.hpp"
#include "wire/security_message.hpp"

#include <utility>

namespace durability::discovery {

SecureSpdp::SecureSpdp(const SedpOptions& options)
    : limits_(options.string_limits),
      endpoints_(
          {.first_number = options.first_number, .first_heartbeat_count = options.first_count},
          {.ack = rtps::AckPolicy::on_receipt,
           .limits = options.reader_limits,
           .first_count = options.first_count}),
      topic_(endpoints_.add_topic(wire::secure_entity::spdp_writer,
                                  wire::secure_entity::spdp_reader,
                                  builtin_endpoint::secure_participant_writer)) {}

void SecureSpdp::announce(const ParticipantData& own) {
    rtps::Change change;
    change.payload = encode_participant(own);
    change.instance = to_octets(own.guid);
    topic_.writer.add(std::move(change));
}

void SecureSpdp::goodbye(const Guid& own, MonoTime now, rtps::Outbox& outbox) {
    rtps::Change change;
    change.payload_kind = PayloadKind::key;
    change.payload = encode_participant_key(own);
    change.inline_qos = encode_departure(own);
    change.instance = to_octets(own);
    change.dispose = true;
    topic_.writer.add(std::move(change));
    topic_.writer.tick(now, outbox);
}

void SecureSpdp::tick(MonoTime now, rtps::Outbox& outbox) {
    endpoints_.tick_writers(now, outbox);
    endpoints_.tick_readers(now, outbox);
}

std::vector<SecureSpdp::News> SecureSpdp::take_news(const Spdp& spdp) {
    std::ignore = endpoints_.take_restarted();
    while (topic_.writer.next_event()) {
        // Nobody waits for acknowledgements.
    }
    std::vector<News> news;
    for (const rtps::ReceivedSample& sample : endpoints_.take_samples()) {
        const GuidPrefix& prefix = sample.writer.prefix;
        const RemoteParticipant* remote = spdp.find(prefix);
        const auto qos = wire::decode_inline_qos(sample.inline_qos, sample.order);
        if (sample.irrelevant || remote == nullptr || !qos) continue;
        // A participant writes only its own instance here, so a goodbye needs no key.
        if (is_departure(*qos)) {
            news.push_back({prefix, std::nullopt});
            continue;
        }
        auto data = decode_participant(sample.payload.view(), limits_, remote->data.vendor);
        if (data && data->guid.prefix == prefix) news.push_back({prefix, *std::move(data)});
    }
    return news;
}

}  // namespace durability::discovery
