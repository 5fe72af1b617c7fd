#include "fastdds_release.hpp"

#ifdef PEER_FASTDDS_3
#include "fastdds_descriptions.hpp"
#endif

namespace peer {
namespace {

// In front of every serialized payload.
constexpr std::uint32_t encapsulation_size = 4;

// Only a first guess with dynamic history memory; the real size comes from measure().
constexpr std::uint32_t usual_size = 64;

}  // namespace

#ifdef PEER_FASTDDS_3
PayloadCdr::PayloadCdr(FastBuffer& buffer)
    : Cdr(buffer, Cdr::DEFAULT_ENDIAN, eprosima::fastcdr::CdrVersion::XCDRv1) {
    set_encoding_flag(eprosima::fastcdr::EncodingAlgorithmFlag::PLAIN_CDR);
}
KeyCdr::KeyCdr(FastBuffer& buffer)
    : Cdr(buffer, Cdr::BIG_ENDIANNESS, eprosima::fastcdr::CdrVersion::XCDRv2) {
    set_encoding_flag(eprosima::fastcdr::EncodingAlgorithmFlag::PLAIN_CDR2);
}
#else
PayloadCdr::PayloadCdr(FastBuffer& buffer) : Cdr(buffer, Cdr::DEFAULT_ENDIAN, Cdr::DDS_CDR) {}
KeyCdr::KeyCdr(FastBuffer& buffer) : Cdr(buffer, Cdr::BIG_ENDIANNESS) {}
#endif

std::size_t encoded_size(const Cdr& cdr) {
#ifdef PEER_FASTDDS_3
    return cdr.get_serialized_data_length();
#else
    return cdr.getSerializedDataLength();
#endif
}

bool TopicType::write(const void* data, rtps::SerializedPayload_t& payload) const {
    FastBuffer buffer(reinterpret_cast<char*>(payload.data), payload.max_size);  // NOLINT
    PayloadCdr cdr(buffer);
    payload.encapsulation = cdr.endianness() == Cdr::BIG_ENDIANNESS ? CDR_BE : CDR_LE;
    try {
        cdr.serialize_encapsulation();
        encode(cdr, data);
    } catch (const eprosima::fastcdr::exception::Exception&) {
        return false;
    }
    payload.length = static_cast<std::uint32_t>(encoded_size(cdr));
    return true;
}

bool TopicType::read(rtps::SerializedPayload_t& payload, void* data) const {
    FastBuffer buffer(reinterpret_cast<char*>(payload.data), payload.length);  // NOLINT
    PayloadCdr cdr(buffer);
    try {
        cdr.read_encapsulation();
        payload.encapsulation = cdr.endianness() == Cdr::BIG_ENDIANNESS ? CDR_BE : CDR_LE;
        decode(cdr, data);
    } catch (const eprosima::fastcdr::exception::Exception&) {
        return false;
    }
    return true;
}

std::uint32_t TopicType::measure(const void* data) const {
    FastBuffer buffer;
    PayloadCdr cdr(buffer);
    encode(cdr, data);
    return encapsulation_size + static_cast<std::uint32_t>(encoded_size(cdr));
}

#ifdef PEER_FASTDDS_3
TopicType::TopicType(const std::string& name, bool keyed) : keyed_(keyed), described_as_(name) {
    is_compute_key_provided = keyed;
    max_serialized_type_size = usual_size;
    rename(name);
}

void TopicType::rename(const std::string& name) {
    set_name(name);
}

bool TopicType::compute_key(const void* data, rtps::InstanceHandle_t& handle, bool force_md5) {
    if (keyed_) handle = key_of(data, force_md5);
    return keyed_;
}

bool TopicType::compute_key(rtps::SerializedPayload_t& payload,
                            rtps::InstanceHandle_t& handle,
                            bool force_md5) {
    void* const data = make();
    const bool known = read(payload, data) && compute_key(data, handle, force_md5);
    destroy(data);
    return known;
}

void TopicType::register_type_object_representation() {
    if (is_described_) type_identifiers_ = describe(described_as_);
}
#else
TopicType::TopicType(const std::string& name, bool keyed) : keyed_(keyed) {
    // The Fast DDS private type descriptions: without them matching goes by type name, as with
    // Cyclone.
    auto_fill_type_object(false);
    auto_fill_type_information(false);
    m_isGetKeyDefined = keyed;
    m_typeSize = usual_size;
    rename(name);
}

void TopicType::rename(const std::string& name) {
    setName(name.c_str());
}

bool TopicType::getKey(void* data, rtps::InstanceHandle_t* handle, bool force_md5) {
    if (keyed_) *handle = key_of(data, force_md5);
    return keyed_;
}
#endif

}  // namespace peer
