// The scripted node's middleware on an unmodified Cyclone DDS.
#include "middleware.hpp"
#include "opaque.h"
#include "options.hpp"
#include "output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdlib>

#include <dds/dds.h>
#include <dds/ddsi/ddsi_serdata.h>

namespace peer::ros {
namespace {

constexpr std::size_t header_size = 4;

dds_return_t need(dds_return_t result, std::string_view what) {
    if (result < 0) fail(exit_middleware, fmt::format("{}: {}", what, dds_strretcode(result)));
    return result;
}

dds_duration_t duration(int ms) {
    return ms == 0 ? DDS_INFINITY : dds_duration_t{ms} * 1'000'000;
}

Gid gid_of(dds_entity_t entity) {
    dds_guid_t guid{};
    need(dds_get_guid(entity, &guid), "get GUID");
    return std::to_array(guid.v);
}

std::string configuration(const ParticipantSettings& settings) {
    std::string general;
    std::string discovery;
    std::string profile;
    if (settings.discovery == Discovery::profile) {
        if (const char* const uri = std::getenv("CYCLONEDDS_URI")) profile = std::string(uri) + ",";
    } else if (settings.discovery == Discovery::localhost_only) {
        general = "<Interfaces><NetworkInterface address=\"127.0.0.1\"/></Interfaces>";
    } else if (settings.discovery != Discovery::subnet) {
        general = "<AllowMulticast>false</AllowMulticast>";
        discovery =
            "<ParticipantIndex>auto</ParticipantIndex><Peers><Peer address=\"127.0.0.1\"/></Peers>";
    }
    if (settings.discovery == Discovery::localhost_range)
        discovery += "<MaxAutoParticipantIndex>32</MaxAutoParticipantIndex>";
    if (settings.lease_ms != 0) {
        discovery +=
            fmt::format("<LeaseDuration>{}ms</LeaseDuration><SPDPInterval>{}ms</SPDPInterval>",
                        settings.lease_ms,
                        settings.announcement_ms);
    }
    return profile + fmt::format(
                         "<CycloneDDS><Domain><General>{}</General><Discovery>{}</Discovery></"
                         "Domain></CycloneDDS>",
                         general,
                         discovery);
}

using Qos = std::unique_ptr<dds_qos_t, decltype(&dds_delete_qos)>;

Qos qos_with(const std::string& user_data) {
    Qos qos(dds_create_qos(), &dds_delete_qos);
    if (!user_data.empty()) dds_qset_userdata(qos.get(), user_data.data(), user_data.size());
    return qos;
}

Qos qos_of(const EndpointSettings& settings, const std::string& partition) {
    Qos owner = qos_with(settings.user_data);
    dds_qos_t* const qos = owner.get();
    dds_qset_reliability(qos, DDS_RELIABILITY_RELIABLE, DDS_INFINITY);
    const auto history = settings.depth == 0 ? DDS_HISTORY_KEEP_ALL : DDS_HISTORY_KEEP_LAST;
    dds_qset_history(qos, history, settings.depth);
    if (!partition.empty()) dds_qset_partition1(qos, partition.c_str());
    dds_qset_writer_data_lifecycle(qos, false);
    if (settings.latched) {
        dds_qset_durability(qos, DDS_DURABILITY_TRANSIENT_LOCAL);
        dds_qset_durability_service(qos, 0, history, settings.depth, -1, -1, -1);
    }
    dds_qset_lifespan(qos, duration(settings.lifespan_ms));
    dds_qset_deadline(qos, duration(settings.deadline_ms));
    dds_qset_liveliness(qos, DDS_LIVELINESS_AUTOMATIC, duration(settings.liveliness_ms));
    if (settings.strength > 0) {
        dds_qset_ownership(qos, DDS_OWNERSHIP_EXCLUSIVE);
        dds_qset_ownership_strength(qos, settings.strength);
    }
    return owner;
}

class CyclonePublisher final : public Publisher {
  public:
    CyclonePublisher(dds_entity_t participant,
                     dds_entity_t topic,
                     const Qos& qos,
                     const ddsi_sertype* type)
        : type_(type),
          writer_(
              need(dds_create_writer(participant, topic, qos.get(), nullptr), "create writer")) {}
    ~CyclonePublisher() override { dds_delete(writer_); }

    [[nodiscard]] Gid gid() const override { return gid_of(writer_); }
    void publish(const Message& message) override {
        Message payload(header_size + message.size());
        payload.at(1) = std::endian::native == std::endian::little ? 1 : 0;
        std::ranges::copy(message, payload.begin() + header_size);
        const ddsrt_iovec_t part{payload.data(), payload.size()};
        ddsi_serdata* const data =
            ddsi_serdata_from_ser_iov(type_, SDK_DATA, 1, &part, payload.size());
        if (data == nullptr) fail(exit_middleware, "serialize: refused");
        need(dds_writecdr(writer_, data), "write");
    }
    [[nodiscard]] std::int64_t matched() const override {
        return need(dds_get_matched_subscriptions(writer_, nullptr, 0), "get matches");
    }
    [[nodiscard]] bool is_acknowledged() const override {
        return dds_wait_for_acks(writer_, duration(10)) == DDS_RETCODE_OK;
    }

  private:
    const ddsi_sertype* type_;
    dds_entity_t writer_;
};

class CycloneSubscription final : public Subscription {
  public:
    CycloneSubscription(dds_entity_t participant,
                        dds_entity_t topic,
                        const Qos& qos,
                        Callback callback)
        : callback_(std::move(callback)) {
        dds_listener_t* const listener = dds_create_listener(&callback_);
        dds_lset_data_available(listener, &take_all);
        reader_ = need(dds_create_reader(participant, topic, qos.get(), listener), "create reader");
        dds_delete_listener(listener);
        take_all(reader_, &callback_);  // samples that arrived before the listener was enabled
    }
    ~CycloneSubscription() override { dds_delete(reader_); }

    [[nodiscard]] Gid gid() const override { return gid_of(reader_); }
    [[nodiscard]] std::int64_t alive_count() const override {
        dds_liveliness_changed_status_t status{};
        need(dds_get_liveliness_changed_status(reader_, &status), "get liveliness");
        return status.alive_count;
    }
    [[nodiscard]] std::int64_t publishers() const override {
        return need(dds_get_matched_publications(reader_, nullptr, 0), "get matches");
    }

  private:
    static void take_all(dds_entity_t reader, void* callback) {
        ddsi_serdata* data = nullptr;
        dds_sample_info_t info{};
        while (dds_takecdr(reader, &data, 1, &info, DDS_ANY_STATE) > 0) {
            if (info.valid_data) {
                Message message(ddsi_serdata_size(data) - header_size);
                ddsi_serdata_to_ser(data, header_size, message.size(), message.data());
                (*static_cast<Callback*>(callback))(message);
            }
            ddsi_serdata_unref(data);
        }
    }

    Callback callback_;
    dds_entity_t reader_{};
};

class Cyclone final : public Middleware {
  public:
    explicit Cyclone(const ParticipantSettings& settings)
        : partition_(settings.partition),
          domain_(need(dds_create_domain(0, configuration(settings).c_str()), "create domain")),
          participant_(need(dds_create_participant(0, qos_with(settings.user_data).get(), nullptr),
                            "create participant")) {}
    ~Cyclone() override { dds_delete(domain_); }

    [[nodiscard]] Gid gid() const override { return gid_of(participant_); }
    std::unique_ptr<Publisher> advertise(const EndpointSettings& settings) override {
        return std::make_unique<CyclonePublisher>(
            participant_, topic(settings), qos_of(settings, partition_), type_);
    }
    std::unique_ptr<Subscription> subscribe(const EndpointSettings& settings,
                                            Callback callback) override {
        return std::make_unique<CycloneSubscription>(
            participant_, topic(settings), qos_of(settings, partition_), std::move(callback));
    }

  private:
    // ROS 2 nodes on Cyclone DDS announce a type name and no type information.
    [[nodiscard]] dds_entity_t topic(const EndpointSettings& settings) const {
        const dds_topic_descriptor_t& opaque = ros_node_Opaque_desc;
        const dds_topic_descriptor_t type{opaque.m_size,
                                          opaque.m_align,
                                          0,
                                          0,
                                          settings.type.c_str(),
                                          nullptr,
                                          opaque.m_nops,
                                          opaque.m_ops,
                                          opaque.m_meta,
                                          {nullptr, 0},
                                          {nullptr, 0},
                                          0};
        return need(dds_create_topic(participant_, &type, settings.topic.c_str(), nullptr, nullptr),
                    "create topic");
    }

    // Writing serialized data takes a sertype, which Cyclone DDS 0.10 exposes only in a sample.
    [[nodiscard]] const ddsi_sertype* opaque_sertype() const {
        const dds_entity_t scratch = topic({"opaque", "Opaque", ""});
        const dds_entity_t reader = dds_create_reader(participant_, scratch, nullptr, nullptr);
        const dds_entity_t writer = dds_create_writer(participant_, scratch, nullptr, nullptr);
        const ros_node_Opaque sample{};
        need(dds_write(writer, &sample), "write");
        ddsi_serdata* data = nullptr;
        dds_sample_info_t info{};
        if (dds_takecdr(reader, &data, 1, &info, DDS_ANY_STATE) != 1)
            fail(exit_middleware, "take: no sample");
        const ddsi_sertype* const type = data->type;  // owned by the topic, which stays
        ddsi_serdata_unref(data);
        dds_delete(reader);
        dds_delete(writer);
        return type;
    }

    std::string partition_;
    dds_entity_t domain_;
    dds_entity_t participant_;
    const ddsi_sertype* type_{opaque_sertype()};
};

}  // namespace

std::unique_ptr<Middleware> make_middleware(const ParticipantSettings& settings) {
    return std::make_unique<Cyclone>(settings);
}

}  // namespace peer::ros
