// Fast DDS 2 and 3 have the same classes under other names; the peers know them by these.
#pragma once

#include <fastdds/dds/topic/TopicDataType.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include <fastcdr/Cdr.h>
#include <fastcdr/FastBuffer.h>
#if __has_include(<fastdds/rtps/common/Guid.hpp>)
#define PEER_FASTDDS_3
#include <fastdds/dds/core/ReturnCode.hpp>
#include <fastdds/rtps/common/Guid.hpp>
#include <fastdds/rtps/common/InstanceHandle.hpp>
#include <fastdds/rtps/common/SerializedPayload.hpp>
#include <fastdds/rtps/transport/UDPv4TransportDescriptor.hpp>
#include <fastdds/utils/md5.hpp>
#else
#include <fastdds/rtps/common/Guid.h>
#include <fastdds/rtps/common/InstanceHandle.h>
#include <fastdds/rtps/common/SerializedPayload.h>
#include <fastdds/rtps/transport/UDPv4TransportDescriptor.h>
#include <fastrtps/utils/md5.h>
#endif

namespace peer {

namespace dds = eprosima::fastdds::dds;
using eprosima::fastcdr::Cdr;
using eprosima::fastcdr::FastBuffer;
using eprosima::fastdds::rtps::UDPv4TransportDescriptor;

#ifdef PEER_FASTDDS_3
namespace rtps = eprosima::fastdds::rtps;
using dds::c_TimeInfinite;
using dds::Duration_t;
using dds::ReturnCode_t;
using eprosima::fastdds::MD5;
inline constexpr ReturnCode_t returned_ok = dds::RETCODE_OK;
inline std::string to_string(ReturnCode_t code) {
    return std::to_string(code);
}
inline bool was_written(ReturnCode_t code) {
    return code == returned_ok;
}
inline auto& positive_acks_policy(auto& reliable_reader_qos) {
    return reliable_reader_qos.disable_positive_acks;
}
#else
namespace rtps = eprosima::fastrtps::rtps;
using eprosima::fastrtps::c_TimeInfinite;
using eprosima::fastrtps::Duration_t;
using eprosima::fastrtps::types::ReturnCode_t;
inline constexpr auto returned_ok = ReturnCode_t::RETCODE_OK;
inline std::string to_string(const ReturnCode_t& code) {
    return std::to_string(code());
}
inline bool was_written(bool done) {
    return done;
}
inline auto& positive_acks_policy(auto& reliable_reader_qos) {
    return reliable_reader_qos.disable_positive_ACKs;
}
#endif

// XCDR1 in the byte order of the machine.
class PayloadCdr : public Cdr {
  public:
    explicit PayloadCdr(FastBuffer& buffer);
};
// What is hashed of a key: XCDR1 in Fast DDS 2, XCDR2 in Fast DDS 3, both big-endian.
class KeyCdr : public Cdr {
  public:
    explicit KeyCdr(FastBuffer& buffer);
};
std::size_t encoded_size(const Cdr& cdr);

// A type, as far as it can be seen on the wire what generated code does. Thread-safe as far as Fast
// DDS asks: no state besides what was set at construction.
class TopicType : public dds::TopicDataType {
  public:
    [[nodiscard]] virtual void* make() const = 0;
    virtual void destroy(void* data) const = 0;
    // `data` is what make() answered, here and below.
    virtual void encode(Cdr& cdr, const void* data) const = 0;
    virtual void decode(Cdr& cdr, void* data) const = 0;
    [[nodiscard]] virtual rtps::InstanceHandle_t key_of(const void* data, bool force_md5) const = 0;

    void rename(const std::string& name);
    // Endpoints announce no type information, as is always the case with Fast DDS 2.
    void hide_description() { is_described_ = false; }

  protected:
    TopicType(const std::string& name, bool keyed);

  private:
    bool write(const void* data, rtps::SerializedPayload_t& payload) const;
    bool read(rtps::SerializedPayload_t& payload, void* data) const;
    std::uint32_t measure(const void* data) const;

    bool keyed_;
    bool is_described_{true};

#ifdef PEER_FASTDDS_3
  public:
    bool serialize(const void* data,
                   rtps::SerializedPayload_t& payload,
                   dds::DataRepresentationId_t /*representation*/) override {
        return write(data, payload);
    }
    bool deserialize(rtps::SerializedPayload_t& payload, void* data) override {
        return read(payload, data);
    }
    std::uint32_t calculate_serialized_size(
        const void* data, dds::DataRepresentationId_t /*representation*/) override {
        return measure(data);
    }
    void* create_data() override {
        return make();
    }
    void delete_data(void* data) override {
        destroy(data);
    }
    bool compute_key(rtps::SerializedPayload_t& payload,
                     rtps::InstanceHandle_t& handle,
                     bool force_md5) override;
    bool compute_key(const void* data, rtps::InstanceHandle_t& handle, bool force_md5) override;
    // Endpoints announce the type, and the participant describes it to who asks.
    void register_type_object_representation() override;

  private:
    std::string described_as_;
#else
  public:
    bool serialize(void* data, rtps::SerializedPayload_t* payload) override {
        return write(data, *payload);
    }
    bool deserialize(rtps::SerializedPayload_t* payload, void* data) override {
        return read(*payload, data);
    }
    std::function<std::uint32_t()> getSerializedSizeProvider(void* data) override {
        return [this, data] { return measure(data); };
    }
    void* createData() override {
        return make();
    }
    void deleteData(void* data) override {
        destroy(data);
    }
    bool getKey(void* data, rtps::InstanceHandle_t* handle, bool force_md5) override;
#endif
};

}  // namespace peer
