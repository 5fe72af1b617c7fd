// The scripted node's middleware on an unmodified Fast DDS.
#include "fastdds_release.hpp"
#include "middleware.hpp"
#include "options.hpp"
#include "output.hpp"
#include <fastdds/dds/core/status/PublicationMatchedStatus.hpp>
#include <fastdds/dds/core/status/SubscriptionMatchedStatus.hpp>
#include <fastdds/dds/domain/DomainParticipant.hpp>
#include <fastdds/dds/domain/DomainParticipantFactory.hpp>
#include <fastdds/dds/publisher/DataWriter.hpp>
#include <fastdds/dds/publisher/Publisher.hpp>
#include <fastdds/dds/subscriber/DataReader.hpp>
#include <fastdds/dds/subscriber/DataReaderListener.hpp>
#include <fastdds/dds/subscriber/SampleInfo.hpp>
#include <fastdds/dds/subscriber/Subscriber.hpp>
#include <fastdds/dds/topic/TypeSupport.hpp>

#include <algorithm>
#include <map>

namespace peer::ros {
namespace {

template <class T>
T* need(T* entity, const std::string& what) {
    if (entity == nullptr) fail(exit_middleware, what + ": refused");
    return entity;
}

Duration_t duration(int ms) {
    if (ms == 0) return c_TimeInfinite;
    return {ms / 1000, static_cast<std::uint32_t>(ms % 1000) * 1'000'000U};
}

Gid gid_of(const rtps::GUID_t& guid) {
    Gid gid{};
    std::ranges::copy(guid.entityId.value,
                      std::ranges::copy(guid.guidPrefix.value, gid.begin()).out);
    return gid;
}

// Passes a Message through unchanged.
class OpaqueType final : public TopicType {
  public:
    OpaqueType(const std::string& name, bool is_described) : TopicType(name, false) {
        if (!is_described) hide_description();
    }
    [[nodiscard]] void* make() const override { return new Message; }
    void destroy(void* data) const override { delete static_cast<Message*>(data); }
    void encode(Cdr& cdr, const void* data) const override {
        for (const std::uint8_t byte : *static_cast<const Message*>(data))
            cdr << byte;
    }
    void decode(Cdr& cdr, void* data) const override {
        auto& message = *static_cast<Message*>(data);
        message.clear();
        try {
            for (std::uint8_t byte = 0;; message.push_back(byte))
                cdr >> byte;
        } catch (const eprosima::fastcdr::exception::Exception&) {
            return;  // Fast CDR has no other way to report the end of its buffer
        }
    }
    [[nodiscard]] rtps::InstanceHandle_t key_of(const void* /*data*/,
                                                bool /*force_md5*/) const override {
        return {};
    }
};

// UDP only: a killed process can leave a lock in shared memory that blocks the other nodes.
dds::DomainParticipantQos participant_qos(const ParticipantSettings& settings) {
    dds::DomainParticipantQos qos = dds::PARTICIPANT_QOS_DEFAULT;
    const bool has_profile = settings.discovery == Discovery::profile;
    if (has_profile) {
        dds::DomainParticipantFactory::get_instance()->load_profiles();
        qos = dds::DomainParticipantFactory::get_instance()->get_default_participant_qos();
    }
    qos.name("/");
    qos.user_data().data_vec(Message(settings.user_data.begin(), settings.user_data.end()));
    auto& builtin = qos.wire_protocol().builtin;
    const auto udp = std::make_shared<UDPv4TransportDescriptor>();
    if (settings.discovery == Discovery::localhost_only) {
        udp->interfaceWhiteList.emplace_back("127.0.0.1");
    } else if (settings.discovery != Discovery::subnet && !has_profile) {
        // An explicit unicast locator, even an empty one, turns multicast discovery off.
        builtin.metatrafficUnicastLocatorList.push_back(rtps::Locator_t());
        rtps::Locator_t loopback;
        loopback.address[12] = 127;
        loopback.address[15] = 1;
        builtin.initialPeersList.push_back(loopback);
    }
    if (settings.discovery == Discovery::localhost_range) udp->maxInitialPeersRange = 32;
    if (settings.lease_ms != 0) {
        builtin.discovery_config.leaseDuration = duration(settings.lease_ms);
        builtin.discovery_config.leaseDuration_announcementperiod =
            duration(settings.announcement_ms);
    }
    qos.transport().use_builtin_transports = false;
    if (!has_profile) qos.transport().user_transports.push_back(udp);
    return qos;
}

// Qos is DataWriterQos or DataReaderQos.
template <class Qos>
Qos qos_of(const EndpointSettings& settings) {
    Qos qos;
    qos.reliability().kind = dds::RELIABLE_RELIABILITY_QOS;
    qos.durability().kind =
        settings.latched ? dds::TRANSIENT_LOCAL_DURABILITY_QOS : dds::VOLATILE_DURABILITY_QOS;
    qos.history().depth = std::max(settings.depth, 1);
    if (settings.depth == 0) qos.history().kind = dds::KEEP_ALL_HISTORY_QOS;
    qos.resource_limits().max_samples = 0;  // unlimited
    qos.resource_limits().max_instances = 0;
    qos.resource_limits().max_samples_per_instance = 0;
    qos.endpoint().history_memory_policy = rtps::PREALLOCATED_WITH_REALLOC_MEMORY_MODE;
    qos.data_sharing().off();
    qos.user_data().data_vec(Message(settings.user_data.begin(), settings.user_data.end()));
    qos.lifespan().duration = duration(settings.lifespan_ms);
    qos.deadline().period = duration(settings.deadline_ms);
    qos.liveliness().lease_duration = duration(settings.liveliness_ms);
    qos.liveliness().announcement_period = duration(settings.liveliness_ms / 3);
    if (settings.strength > 0) qos.ownership().kind = dds::EXCLUSIVE_OWNERSHIP_QOS;
    return qos;
}

// Qos is PublisherQos or SubscriberQos.
template <class Qos>
Qos in_partition(const std::string& partition) {
    Qos qos;
    if (!partition.empty()) qos.partition().push_back(partition.c_str());
    return qos;
}

class FastPublisher final : public Publisher {
  public:
    FastPublisher(dds::Publisher* parent, dds::Topic* topic, const dds::DataWriterQos& qos)
        : parent_(parent), writer_(need(parent->create_datawriter(topic, qos), "create writer")) {}
    ~FastPublisher() override { parent_->delete_datawriter(writer_); }

    [[nodiscard]] Gid gid() const override { return gid_of(writer_->guid()); }
    void publish(const Message& message) override {
        Message sample = message;  // Fast DDS 2 takes a pointer to non-const
        if (!was_written(writer_->write(&sample))) fail(exit_middleware, "write: refused");
    }
    [[nodiscard]] std::int64_t matched() const override {
        dds::PublicationMatchedStatus status;
        writer_->get_publication_matched_status(status);
        return status.current_count;
    }
    [[nodiscard]] bool is_acknowledged() const override {
        return writer_->wait_for_acknowledgments(duration(10)) == returned_ok;
    }

  private:
    dds::Publisher* parent_;
    dds::DataWriter* writer_;
};

class Listener final : public dds::DataReaderListener {
  public:
    explicit Listener(Callback callback) : callback_(std::move(callback)) {}
    void on_data_available(dds::DataReader* reader) override {
        Message message;
        dds::SampleInfo info;
        while (reader->take_next_sample(&message, &info) == returned_ok) {
            if (info.valid_data) callback_(message);
        }
    }

  private:
    Callback callback_;
};

class FastSubscription final : public Subscription {
  public:
    FastSubscription(dds::Subscriber* parent,
                     dds::Topic* topic,
                     const dds::DataReaderQos& qos,
                     Callback callback)
        : parent_(parent),
          listener_(std::move(callback)),
          reader_(need(parent->create_datareader(topic, qos, &listener_), "create reader")) {}
    ~FastSubscription() override { parent_->delete_datareader(reader_); }

    [[nodiscard]] Gid gid() const override { return gid_of(reader_->guid()); }
    [[nodiscard]] std::int64_t alive_count() const override {
        dds::LivelinessChangedStatus status;
        reader_->get_liveliness_changed_status(status);
        return status.alive_count;
    }
    [[nodiscard]] std::int64_t publishers() const override {
        dds::SubscriptionMatchedStatus status;
        reader_->get_subscription_matched_status(status);
        return status.current_count;
    }

  private:
    dds::Subscriber* parent_;
    Listener listener_;
    dds::DataReader* reader_;
};

class FastDds final : public Middleware {
  public:
    explicit FastDds(const ParticipantSettings& settings)
        : describes_types_(settings.describes_types),
          participant_(need(factory().create_participant(0, participant_qos(settings)),
                            "create participant")),
          publisher_(need(
              participant_->create_publisher(in_partition<dds::PublisherQos>(settings.partition)),
              "create publisher")),
          subscriber_(need(
              participant_->create_subscriber(in_partition<dds::SubscriberQos>(settings.partition)),
              "create subscriber")) {}
    ~FastDds() override {
        participant_->delete_contained_entities();
        factory().delete_participant(participant_);
    }

    [[nodiscard]] Gid gid() const override { return gid_of(participant_->guid()); }
    std::unique_ptr<Publisher> advertise(const EndpointSettings& settings) override {
        auto qos = qos_of<dds::DataWriterQos>(settings);
        qos.ownership_strength().value = static_cast<std::uint32_t>(settings.strength);
        return std::make_unique<FastPublisher>(publisher_, topic(settings), qos);
    }
    std::unique_ptr<Subscription> subscribe(const EndpointSettings& settings,
                                            Callback callback) override {
        return std::make_unique<FastSubscription>(subscriber_,
                                                  topic(settings),
                                                  qos_of<dds::DataReaderQos>(settings),
                                                  std::move(callback));
    }

  private:
    static dds::DomainParticipantFactory& factory() {
        return *dds::DomainParticipantFactory::get_instance();
    }

    dds::Topic* topic(const EndpointSettings& settings) {
        if (participant_->find_type(settings.type).empty())
            dds::TypeSupport(new OpaqueType(settings.type, describes_types_))
                .register_type(participant_);
        dds::Topic*& known = topics_[settings.topic];
        if (known == nullptr)
            known =
                participant_->create_topic(settings.topic, settings.type, dds::TOPIC_QOS_DEFAULT);
        return need(known, "create topic");
    }

    bool describes_types_;
    dds::DomainParticipant* participant_;
    dds::Publisher* publisher_;
    dds::Subscriber* subscriber_;
    std::map<std::string, dds::Topic*> topics_;
};

}  // namespace

std::unique_ptr<Middleware> make_middleware(const ParticipantSettings& settings) {
    return std::make_unique<FastDds>(settings);
}

}  // namespace peer::ros
