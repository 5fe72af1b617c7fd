#include "sim/application.hpp"

#include "security/security.hpp"

#include "discovery/matching.hpp"
#include "support/small_key.hpp"
#include "wire/message_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <variant>

namespace durability::test {
namespace {

using namespace std::chrono_literals;

wire::Header header_of(const GuidPrefix& prefix, VendorId vendor) {
    wire::Header header;
    header.vendor = vendor;
    header.prefix = prefix;
    return header;
}

discovery::ParticipantData participant_data(const GuidPrefix& prefix,
                                            VendorId vendor,
                                            const Locator& own,
                                            std::optional<std::uint32_t> domain) {
    discovery::ParticipantData data;
    data.guid = {prefix, entity::participant};
    data.vendor = vendor;
    data.metatraffic_unicast = {own};
    data.default_unicast = {own};
    // It describes no types, until it is told to.
    data.builtin_endpoints =
        discovery::builtin_endpoint::own & ~discovery::builtin_endpoint::type_lookup;
    data.lease = {10, 0};
    data.domain_id = domain;
    return data;
}

discovery::ParticipantData configured(discovery::ParticipantData data,
                                      const ParticipantChoice& choice,
                                      const Locator& group) {
    data.lease = choice.lease;
    data.properties = choice.properties;
    if (choice.announces_multicast) data.metatraffic_multicast = data.default_multicast = {group};
    if (choice.credentials) security::announce_security(*choice.credentials, data);
    return data;
}

void announce_depth_as_ros(discovery::EndpointData& data) {
    if (data.vendor == vendor::eprosima) {
        data.qos.history = discovery::EndpointData{}.qos.history;
        data.qos.durability_service.emplace();
    } else if (data.qos.durability == DurabilityKind::transient_local &&
               data.qos.history.depth > 1) {
        data.qos.durability_service.emplace().history = data.qos.history;
    }
}

bool is_silent(const AppReader& reader) {
    return reader.data.qos.reliability == ReliabilityKind::best_effort;
}

discovery::SpdpOptions spdp_options(const Locator& group, bool is_secured) {
    discovery::SpdpOptions options;
    options.needs_admission = is_secured;
    options.announce_to = {group};
    return options;
}

discovery::SedpOptions sedp_options(bool is_secured,
                                    const std::unique_ptr<security::Security>* security) {
    discovery::SedpOptions options;
    if (!is_secured) return options;
    options.denial = [security](const discovery::EndpointData& remote) {
        return (*security)->endpoints().denial(remote);
    };
    return options;
}

GuidPrefix fitted(GuidPrefix prefix, const CredentialsPtr& credentials) {
    if (credentials) std::ranges::copy(credentials->own().guid_start(), prefix.octets.begin());
    return prefix;
}

}  // namespace

security::OwnSecret secret_for(const security::Credentials& credentials, GuidPrefix& prefix) {
    security::OwnSecret secret = security::new_secret(credentials).value();
    std::ranges::copy(credentials.own().guid_start(), prefix.octets.begin());
    secret.prefix = prefix;
    return secret;
}

std::string numbers(int first, int last) {
    std::string text;
    for (int number = first; number <= last; ++number)
        text += fmt::format("{}{}", text.empty() ? "" : " ", number);
    return text;
}

std::string AppReader::numbers_of(const Guid& writer) const {
    std::string text;
    for (const Delivered& sample : received) {
        if (sample.id.writer != writer || sample.is_empty) continue;
        text += fmt::format("{}{}", text.empty() ? "" : " ", sample.id.number.value);
    }
    return text;
}

Application::Application(GuidPrefix prefix,
                         VendorId vendor,
                         Locator own,
                         Locator group,
                         Now now,
                         std::uint32_t domain,
                         const ParticipantChoice& choice)
    : credentials_(choice.credentials),
      prefix_(fitted(prefix, credentials_)),
      vendor_(vendor),
      locator_(own),
      is_order_stable_(choice.is_order_stable),
      out_(header_of(prefix_, vendor)),
      clear_out_(header_of(prefix_, vendor)),
      spdp_(configured(participant_data(prefix_, vendor, own, domain), choice, group),
            spdp_options(group, credentials_ != nullptr)),
      sedp_(prefix_, sedp_options(credentials_ != nullptr, &security_)) {
    if (credentials_) {
        security_ = std::make_unique<security::Security>(
            security::SecurityOptions{credentials_, {secret_for(*credentials_, prefix_)}},
            discovery::SedpOptions{},
            security::Security::Machines{spdp_, sedp_, out_, strangers_});
        security_->set_time(now);
    }
    spdp_.start(now.mono, announcements());
}

Application::~Application() = default;

// Fast DDS 2 says goodbye only in clear.
void Application::goodbye() {
    if (security_ && vendor_ != vendor::eprosima) security_->goodbye({});
    if (security_) {
        // The disposals of its endpoints go first.
        while (auto sealed = security_->next_transmit())
            last_words_.push_back(*std::move(sealed));
    }
    spdp_.goodbye(announcements());
}

std::optional<rtps::Transmit> Application::next_transmit() {
    if (!security_) return out_.next_transmit();
    if (!last_words_.empty()) {
        rtps::Transmit first = std::move(last_words_.front());
        last_words_.pop_front();
        return first;
    }
    if (auto announcement = clear_out_.next_transmit()) return announcement;
    if (auto handshake = security_->peers().next_handshake()) return handshake;
    return security_->next_transmit();
}

std::size_t Application::known_writers(const std::string& topic) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        sedp_.of_topic(topic), [](const Guid& guid) { return guid.entity.is_writer(); }));
}

void Application::announce_shared_memory_only(Now now) {
    Locator shared_memory;
    shared_memory.kind = static_cast<std::int32_t>(LocatorKind::shared_memory);
    shared_memory.port = 7412;
    spdp_.set_own(participant_data(prefix_, vendor_, shared_memory, spdp_.own().domain_id),
                  now.mono);
}

void Application::announce_placeholder_locator(Now now) {
    discovery::ParticipantData data = spdp_.own();
    data.default_unicast = {Locator::udp(IpAddress::loopback(IpFamily::v4), 12'345)};
    spdp_.set_own(std::move(data), now.mono);
}

void Application::announce_identity(Now now) {
    discovery::ParticipantData data = spdp_.own();
    data.is_secured = true;
    spdp_.set_own(std::move(data), now.mono);
}

void Application::describe_types(Now now) {
    types_.emplace(prefix_, discovery::TypeLookupOptions{});
    types_->offer(small_key_minimal_id(), small_key_minimal_object(), {});
    discovery::ParticipantData data =
        participant_data(prefix_, vendor_, locator_, spdp_.own().domain_id);
    data.builtin_endpoints = discovery::builtin_endpoint::own;
    spdp_.set_own(std::move(data), now.mono);
}

discovery::EndpointData Application::announce(const EndpointChoice& choice,
                                              EntityId id,
                                              Timestamp created) {
    discovery::EndpointData data;
    data.created = created;
    data.guid = {prefix_, id};
    data.participant = {prefix_, entity::participant};
    data.topic = choice.topic;
    data.type = choice.keyed ? "peers::SmallKey" : "Text";
    if (!choice.type.empty()) data.type = choice.type;
    if (choice.keyed) data.qos.type_information = small_key_minimal_information();
    if (choice.describes_type_otherwise) data.qos.type_information.at(22) ^= 1U;
    data.vendor = vendor_;
    data.qos.durability = choice.durability;
    data.qos.reliability = choice.reliability;
    data.qos.history = {HistoryKind::keep_all, 1};
    if (choice.depth > 0) data.qos.history = {HistoryKind::keep_last, choice.depth};
    data.qos.presentation.coherent_access = choice.coherent;
    data.qos.durability_service = choice.service;
    data.qos.partitions = choice.partitions;
    data.qos.user_data.assign(choice.user_data.begin(), choice.user_data.end());
    if (choice.applies_depth) announce_depth_as_ros(data);
    if (data.is_writer() && vendor_ != vendor::eclipse) data.qos.history = {};
    if (vendor_ == vendor::opendds) data.unicast = {locator_};
    if (choice.adjust) choice.adjust(data);
    sedp_.announce(security_ ? security_->endpoints().add_local(data).value() : data);
    return data;
}

ModelWriter& Application::create_writer(const EndpointChoice& choice,
                                        Now now,
                                        const ModelWriter* database) {
    const EntityKind kind = choice.keyed ? EntityKind::writer_with_key : EntityKind::writer_no_key;
    const EntityId id{(next_entity_++ << 8U) | static_cast<std::uint32_t>(kind)};
    writers_.push_back(std::make_unique<ModelWriter>(announce(choice, id, to_timestamp(now.wall)),
                                                     choice.applies_depth ? choice.depth : 0));
    if (database != nullptr) writers_.back()->restore(*database);
    for (const auto& [guid, reader] : sedp_.readers())
        on_reader(reader, now, is_order_stable_ ? writers_.size() - 1 : 0);
    return *writers_.back();
}

EntityId Application::announce_writer(const EndpointChoice& choice) {
    const EntityKind kind = choice.keyed ? EntityKind::writer_with_key : EntityKind::writer_no_key;
    const EntityId id{(next_entity_++ << 8U) | static_cast<std::uint32_t>(kind)};
    std::ignore = announce(choice, id);
    return id;
}

AppReader& Application::create_reader(const EndpointChoice& choice, Now now) {
    const EntityKind kind = choice.keyed ? EntityKind::reader_with_key : EntityKind::reader_no_key;
    const EntityId id{(next_entity_++ << 8U) | static_cast<std::uint32_t>(kind)};
    readers_.push_back(std::make_unique<AppReader>());
    AppReader& reader = *readers_.back();
    reader.data = announce(choice, id, to_timestamp(now.wall));
    reader.created = now.mono;
    if (!shares_proxies()) {
        rtps::ReaderOptions options;
        options.ack = rtps::AckPolicy::on_receipt;
        reader.own = std::make_unique<rtps::StatefulReader>(id, options);
    }
    for (const auto& [guid, writer] : sedp_.writers())
        join(reader, writer, now);
    return reader;
}

void Application::change_reader(AppReader& reader, const EndpointChoice& choice) {
    reader.data = announce(choice, reader.data.guid.entity);
}

void Application::delete_reader(AppReader& reader) {
    sedp_.retract(reader.data.guid.entity);
    reader.deleted = true;
    reader.own.reset();
    for (auto& [guid, proxy] : *proxies_)
        proxy.remove_reader(reader.data.guid);
}

void Application::retract_endpoints(Now now) {
    for (const auto& writer : writers_)
        sedp_.retract(writer->guid().entity);
    for (const auto& reader : readers_) {
        if (!reader->deleted) delete_reader(*reader);
    }
    sedp_.tick(now.mono, out_);
}

rtps::DestinationPtr Application::destination(const GuidPrefix& prefix) const {
    const discovery::RemoteParticipant* remote = spdp_.find(prefix);
    return remote == nullptr ? nullptr : remote->user;
}

void Application::on_reader(const discovery::EndpointData& reader,
                            Now now,
                            std::size_t first_writer) {
    const auto to = destination(reader.guid.prefix);
    if (to == nullptr) return;
    for (const auto& writer : std::span(writers_).subspan(first_writer)) {
        if (discovery::match(writer->data(), reader) != discovery::MismatchReason::none) continue;
        if (security_) security_->endpoints().match(writer->guid().entity, reader.guid);
        writer->match(reader, to, now, out_);
    }
}

void Application::on_writer(const discovery::EndpointData& writer, Now now) {
    for (const auto& reader : readers_)
        join(*reader, writer, now);
}

void Application::join(AppReader& reader, const discovery::EndpointData& writer, Now now) {
    const auto to = destination(writer.guid.prefix);
    if (to == nullptr || reader.deleted) return;
    if (discovery::match(writer, reader.data) != discovery::MismatchReason::none) return;
    if (security_) security_->endpoints().match(reader.data.guid.entity, writer.guid);
    if (reader.own) {
        reader.own->match(writer.guid, to, {.resume_after = reader.had[writer.guid]}, now.mono);
        return;
    }
    const bool own_kind = writer.vendor == vendor::eclipse;
    auto proxy = proxies_->try_emplace(writer.guid, writer.guid, to, own_kind).first;
    const bool transient_local = reader.data.qos.durability == DurabilityKind::transient_local;
    proxy->second.add_reader(reader.data.guid, transient_local, &reader.received, now);
}

void Application::on_gone(const Guid& endpoint, discovery::LossReason reason) {
    for (const auto& writer : writers_)
        writer->unmatch(endpoint);
    for (const auto& reader : readers_) {
        if (!reader->own) continue;
        const auto known = reader->own->status(endpoint);
        if (known && reason == discovery::LossReason::lease_expired)
            reader->had[endpoint] = known->received;
        reader->own->unmatch(endpoint);
    }
    proxies_->erase(endpoint);
}

void Application::receive(ByteView datagram, const Locator& from, Now now) {
    wire::MessageReader message(datagram);
    if (!message.header() || message.header()->prefix == prefix_) return;
    if (security_) return receive_secured(*message.header(), datagram, from, now);
    while (auto submessage = message.next()) {
        if (!*submessage) return;
        const wire::ReceiverState& state = message.state();
        if (state.destination != unknown_prefix && state.destination != prefix_) continue;
        renew(state, now);
        dispatch(**submessage, state, from, now);
        collect(now);
    }
}

void Application::renew(const wire::ReceiverState& state, Now now) {
    spdp_.renew(
        state.source,
        now.mono,
        state.destination == prefix_ ? discovery::Addressed::us : discovery::Addressed::everybody);
    if (state.destination == prefix_) spdp_.note_answer(state.source);
}

void Application::receive_secured(const wire::Header& header,
                                  ByteView datagram,
                                  const Locator& from,
                                  Now now) {
    // A stock participant answers whoever announces itself, without a budget.
    strangers_.received(from.ip(), 1U << 20U, now.mono);
    std::ignore = security_->opener().open(header, datagram);
    for (const security::OpenedSubmessage& opened : security_->opener().opened()) {
        if (security_->renews_lease(opened)) renew(opened.state, now);
        if (!security_->take(opened, now.mono))
            dispatch(opened.submessage, opened.state, from, now);
        collect(now);
    }
}

void Application::dispatch(const wire::Submessage& submessage,
                           const wire::ReceiverState& state,
                           const Locator& from,
                           Now now) {
    const bool is_taken = std::visit(
        [&](const auto& part) {
            if constexpr (requires { part.writer; }) {
                return sedp_.on(part, state, now.mono, out_) ||
                       (types_ && types_->on(part, state, now.mono, out_));
            } else {
                return false;
            }
        },
        submessage);
    if (is_taken) return;
    const auto readers_for = [&](EntityId id, auto action) {
        for (const auto& reader : readers_) {
            if (reader->own && (id == entity::unknown || id == reader->data.guid.entity))
                action(*reader);
        }
    };
    if (const auto* data = std::get_if<wire::Data>(&submessage)) {
        if (data->writer == entity::spdp_writer)
            return spdp_.on_data(state, from, *data, now.mono, announcements());
        const Guid writer{state.source, data->writer};
        if (const auto proxy = proxies_->find(writer); proxy != proxies_->end()) {
            proxy->second.on_data(data->number,
                                  to_delivered(writer,
                                               data->number,
                                               data->inline_qos,
                                               data->order,
                                               data->payload,
                                               state.timestamp));
        }
        readers_for(data->reader, [&](AppReader& reader) {
            reader.own->on_data(writer, *data, state.timestamp, now.mono, samples_);
            take_received(reader);
        });
    } else if (const auto* fragment = std::get_if<wire::DataFrag>(&submessage)) {
        const auto proxy = proxies_->find({state.source, fragment->writer});
        if (proxy != proxies_->end()) proxy->second.on_data_frag(*fragment, state.timestamp, now);
        readers_for(fragment->reader, [&](AppReader& reader) {
            reader.own->on_data_frag(
                {state.source, fragment->writer}, *fragment, state.timestamp, now.mono, samples_);
            take_received(reader);
        });
    } else if (const auto* heartbeat = std::get_if<wire::Heartbeat>(&submessage)) {
        const Guid writer{state.source, heartbeat->writer};
        if (const auto proxy = proxies_->find(writer); proxy != proxies_->end())
            proxy->second.on_heartbeat(*heartbeat, prefix_, now, out_);
        readers_for(heartbeat->reader, [&](AppReader& reader) {
            reader.own->on_heartbeat(writer, *heartbeat, now.mono, out_, samples_);
            // Fast DDS answers an empty HEARTBEAT with its position, and suspects no restart.
            if (heartbeat->last.value == 0 && reader.own->numbering_restarted(writer))
                reader.own->deny_restart(writer, now.mono, out_);
            take_received(reader);
        });
    } else if (const auto* gap = std::get_if<wire::Gap>(&submessage)) {
        const Guid writer{state.source, gap->writer};
        if (const auto proxy = proxies_->find(writer); proxy != proxies_->end())
            proxy->second.on_gap(*gap, prefix_);
        readers_for(gap->reader, [&](AppReader& reader) {
            reader.own->on_gap(writer, *gap, now.mono, samples_);
            take_received(reader);
        });
    } else if (const auto* acknack = std::get_if<wire::AckNack>(&submessage)) {
        acknacks_.emplace(std::pair{acknack->writer, Guid{state.source, acknack->reader}},
                          *acknack);
        if (!is_order_stable_) answer_acknacks(now);
    } else if (const auto* nack_frag = std::get_if<wire::NackFrag>(&submessage)) {
        for (const auto& writer : writers_) {
            if (writer->guid().entity == nack_frag->writer)
                writer->on_nack_frag({state.source, nack_frag->reader}, *nack_frag, out_);
        }
    }
}

void Application::answer_acknacks(Now now) {
    for (const auto& [endpoints, acknack] : acknacks_) {
        for (const auto& writer : writers_) {
            if (writer->guid().entity == acknack.writer)
                writer->on_acknack(endpoints.second, acknack, now, out_);
        }
    }
    acknacks_.clear();
}

void Application::take_received(AppReader& reader) {
    for (const rtps::ReceivedSample& sample : samples_) {
        if (sample.irrelevant) continue;
        reader.received.push_back(to_delivered(sample.writer,
                                               sample.number,
                                               sample.inline_qos,
                                               sample.order,
                                               sample.payload.view(),
                                               sample.source_timestamp));
    }
    samples_.clear();
}

void Application::collect(Now now) {
    while (security_ && security_->next_notice()) {
        // An application has no operator.
    }
    if (security_) std::ignore = security_->take_acknowledged();
    while (auto event = spdp_.next_event()) {
        if (security_ && !security_->on_event(*event, now.mono)) continue;
        if (auto* found = std::get_if<discovery::ParticipantFound>(&*event)) {
            sedp_.add_participant(*found, now.mono, out_);
            if (types_) types_->add_participant(*found, now.mono, out_);
        } else if (auto* changed = std::get_if<discovery::ParticipantChanged>(&*event)) {
            sedp_.change_participant(changed->data, now.mono, out_);
            if (types_) types_->change_participant(changed->data, now.mono, out_);
        } else if (auto* lost = std::get_if<discovery::ParticipantLost>(&*event)) {
            sedp_.remove_participant(lost->prefix, lost->reason);
            if (types_) types_->remove_participant(lost->prefix);
        }
    }
    while (auto event = sedp_.next_event()) {
        if (security_ && !security_->on_event(*event)) continue;
        if (auto* writer = std::get_if<discovery::WriterFound>(&*event))
            on_writer(writer->data, now);
        if (auto* reader = std::get_if<discovery::ReaderFound>(&*event))
            on_reader(reader->data, now);
        if (auto* gone = std::get_if<discovery::WriterLost>(&*event))
            on_gone(gone->guid, gone->reason);
        if (auto* left = std::get_if<discovery::ReaderLost>(&*event))
            on_gone(left->guid, left->reason);
    }
}

void Application::turn(Now now) {
    answer_acknacks(now);
    if (spdp_.next_deadline() <= now.mono) spdp_.tick(now.mono, announcements());
    if (security_) {
        security_->set_time(now);
        security_->tick(now.mono);
    }
    collect(now);
    if (sedp_.next_deadline() <= now.mono) sedp_.tick(now.mono, out_);
    if (types_ && types_->next_deadline() <= now.mono) types_->tick(now.mono, out_);
    for (const auto& writer : writers_)
        writer->tick(now, out_);
    for (auto& [guid, proxy] : *proxies_)
        proxy.tick(prefix_, now, out_);
    for (const auto& reader : readers_) {
        if (!reader->own || is_silent(*reader)) continue;
        reader->own->tick(now.mono, out_, samples_);
        take_received(*reader);
    }
    collect(now);
}

MonoTime Application::next_deadline() const {
    MonoTime due = std::min(spdp_.next_deadline(), sedp_.next_deadline());
    if (security_) due = std::min(due, security_->next_deadline());
    if (types_) due = std::min(due, types_->next_deadline());
    for (const auto& writer : writers_)
        due = std::min(due, writer->next_deadline());
    for (const auto& [guid, proxy] : *proxies_)
        due = std::min(due, proxy.next_deadline());
    for (const auto& reader : readers_) {
        if (reader->own && !is_silent(*reader)) due = std::min(due, reader->own->next_deadline());
    }
    return due;
}

}  // namespace durability::test
