// Writer and reader of the Cyclone DDS peer for any generated type.
#pragma once

#include "endpoint.hpp"
#include "output.hpp"

#include "durability/cyclonedds.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <string>

#include <dds/dds.h>

namespace peer {

// Access says how samples of a type are made and read:
//   Sample                                     the C structure
//   static void fill(Sample&, id, seq, payload)
//   static void release(Sample&)               frees what fill() allocated
//   static void read(const Sample&, Received&) sets the id, and the rest of a valid sample
template <class Access>
class CycloneWriter final : public Writer {
  public:
    explicit CycloneWriter(dds_entity_t writer) : writer_(writer) {}
    ~CycloneWriter() override { dds_delete(writer_); }

    std::string write(std::uint32_t id,
                      std::uint32_t seq,
                      std::span<const std::uint8_t> payload) override {
        return with_sample(id, seq, payload, dds_write);
    }
    std::string dispose(std::uint32_t id) override { return with_sample(id, 0, {}, dds_dispose); }
    std::string write_dispose(std::uint32_t id,
                              std::uint32_t seq,
                              std::span<const std::uint8_t> payload) override {
        return with_sample(id, seq, payload, dds_writedispose);
    }
    std::string unregister(std::uint32_t id) override {
        return with_sample(id, 0, {}, dds_unregister_instance);
    }
    void flush() override { dds_write_flush(writer_); }
    bool wait_acks(std::chrono::milliseconds timeout) override {
        return dds_wait_for_acks(writer_, DDS_MSECS(timeout.count())) == DDS_RETCODE_OK;
    }
    std::string wait_service(std::chrono::milliseconds timeout) override {
        if (service_.writer == 0) durability_service_init(&service_, writer_);
        return refusal(durability_wait_for_service(&service_, DDS_MSECS(timeout.count())));
    }
    std::string wait_stored(std::chrono::milliseconds timeout, std::size_t daemons) override {
        return refusal(
            durability_wait_until_stored_by(&service_, daemons, DDS_MSECS(timeout.count())));
    }
    std::optional<std::size_t> application_readers() override {
        std::array<dds_instance_handle_t, 64> handles{};
        dds_get_matched_subscriptions(writer_, handles.data(), handles.size());
        std::size_t count = 0;
        for (const dds_instance_handle_t handle : handles) {
            dds_builtintopic_endpoint_t* const reader =
                dds_get_matched_subscription_data(writer_, handle);
            if (reader == nullptr) continue;
            if (!durability_detail_stores(&service_, reader)) ++count;
            dds_builtintopic_free_endpoint(reader);
        }
        return count;
    }

  private:
    static std::string refusal(dds_return_t code) {
        return code == DDS_RETCODE_OK ? std::string() : std::string(dds_strretcode(code));
    }

    std::string with_sample(std::uint32_t id,
                            std::uint32_t seq,
                            std::span<const std::uint8_t> payload,
                            dds_return_t (*operation)(dds_entity_t, const void*)) {
        typename Access::Sample sample{};
        Access::fill(sample, id, seq, payload);
        const dds_return_t code = operation(writer_, &sample);
        Access::release(sample);
        return refusal(code);
    }

    dds_entity_t writer_;
    durability_service service_{};
};

inline std::string_view name(dds_instance_state_t state) {
    switch (state) {
        case DDS_IST_ALIVE:
            return "alive";
        case DDS_IST_NOT_ALIVE_DISPOSED:
            return "disposed";
        case DDS_IST_NOT_ALIVE_NO_WRITERS:
            return "no_writers";
    }
    return "unknown";
}

template <class Access>
class CycloneReader final : public Reader {
  public:
    explicit CycloneReader(dds_entity_t reader)
        : reader_(reader),
          publications_(dds_create_reader(
              dds_get_participant(reader), DDS_BUILTIN_TOPIC_DCPSPUBLICATION, nullptr, nullptr)) {}
    ~CycloneReader() override {
        dds_delete(reader_);
        dds_delete(publications_);
        durability_filter_fini(&filter_);
    }

    void use_filter(std::size_t capacity) override { durability_filter_init(&filter_, capacity); }
    std::string wait_history(std::chrono::milliseconds timeout) override {
        const dds_return_t code = durability_wait_for_history(reader_, DDS_MSECS(timeout.count()));
        return code == DDS_RETCODE_OK ? "" : dds_strretcode(code);
    }

    void take(const std::function<void(const Received&)>& each) override {
        while (take_batch(each) > 0) {
        }
    }

  private:
    static constexpr std::int32_t batch = 512;

    std::int32_t take_batch(const std::function<void(const Received&)>& each) {
        std::array<void*, batch> samples{};  // the first null asks for a loan
        std::array<dds_sample_info_t, batch> infos{};
        const dds_return_t n =
            dds_take(reader_, samples.data(), infos.data(), samples.size(), batch);
        if (n < 0) fail(exit_middleware, fmt::format("take: {}", dds_strretcode(n)));
        for (std::int32_t i = 0; i < n; ++i) {
            const auto at = static_cast<std::size_t>(i);
            const auto& info = infos[at];
            Received received;
            received.valid = info.valid_data;
            Access::read(*static_cast<const typename Access::Sample*>(samples[at]), received);
            received.source_ns = info.source_timestamp;
            received.state = name(info.instance_state);
            received.publication = guid_of(info.publication_handle);
            if (filter_.capacity > 0)
                received.verdict = durability_filter_check(&filter_, &info, received.id, 0);
            each(received);
        }
        if (n > 0) dds_return_loan(reader_, samples.data(), n);
        return n;
    }

    const std::string& guid_of(dds_instance_handle_t writer) {
        const auto known = guids_.find(writer);
        if (known != guids_.end()) return known->second;
        std::string text;
        void* loan = nullptr;
        dds_sample_info_t info;
        if (auto* endpoint = dds_get_matched_publication_data(reader_, writer)) {
            for (const auto octet : endpoint->key.v)
                text += fmt::format("{:02x}", octet);
            dds_builtintopic_free_endpoint(endpoint);
        } else if (dds_read_instance(publications_, &loan, &info, 1, 1, writer) > 0) {
            for (const auto octet : static_cast<const dds_builtintopic_endpoint_t*>(loan)->key.v)
                text += fmt::format("{:02x}", octet);
            dds_return_loan(publications_, &loan, 1);
        } else {
            text = fmt::format("handle-{:x}", writer);
        }
        return guids_.emplace(writer, std::move(text)).first->second;
    }

    dds_entity_t reader_;
    dds_entity_t publications_;  // also knows the writers that have left
    std::map<dds_instance_handle_t, std::string> guids_;
    durability_filter filter_{};
};

}  // namespace peer
