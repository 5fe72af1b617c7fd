#include "enclave.hpp"
#include "peers.h"
#include "script.hpp"

#include "durability/cyclonedds.h"

#include <memory>
#include <vector>

namespace {

class CycloneClient {
  public:
    CycloneClient(std::uint32_t domain, const std::string& enclave) {
        const std::string config =
            "<CycloneDDS><Domain Id='any'><General><Interfaces>"
            "<NetworkInterface name='lo' multicast='true'/></Interfaces></General>" +
            (enclave.empty() ? "" : peer::cyclone_security(enclave)) + "</Domain></CycloneDDS>";
        dds_create_domain(domain, config.c_str());
        node_ = dds_create_participant(domain, nullptr, nullptr);
        topic_ = dds_create_topic(node_, &peers_Keyed_desc, "Table", nullptr, nullptr);
        durability_filter_init(&filter_, 100);
    }
    CycloneClient(const CycloneClient&) = delete;
    CycloneClient& operator=(const CycloneClient&) = delete;
    ~CycloneClient() {
        durability_service_fini(&service_);
        durability_filter_fini(&filter_);
        dds_delete(dds_get_parent(node_));
    }

    void create_writer(const std::string& kind) {
        const Qos qos = latched();
        dds_qset_writer_data_lifecycle(qos.get(), false);
        if (kind != "latched") dds_qset_durability(qos.get(), DDS_DURABILITY_PERSISTENT);
        if (kind == "shallow") dds_qset_history(qos.get(), DDS_HISTORY_KEEP_LAST, 1);
        if (kind == "best_effort") dds_qset_reliability(qos.get(), DDS_RELIABILITY_BEST_EFFORT, 0);
        durability_service_init(&service_, dds_create_writer(node_, topic_, qos.get(), nullptr));
    }
    void create_reader() { reader_ = dds_create_reader(node_, topic_, latched().get(), nullptr); }
    [[nodiscard]] int matched() const {
        return dds_get_matched_subscriptions(service_.writer, nullptr, 0);
    }
    void write(std::uint32_t id, std::uint32_t number, std::uint32_t size) const {
        std::vector<std::uint8_t> payload(size);
        const peers_Keyed sample{id, number, {size, size, payload.data(), false}};
        dds_write(service_.writer, &sample);
    }
    std::string wait(bool until_stored, std::chrono::nanoseconds timeout) {
        const auto call = until_stored ? durability_wait_until_stored : durability_wait_for_service;
        const dds_return_t result = call(&service_, timeout.count());
        if (result == DDS_RETCODE_TIMEOUT) return "timeout";
        if (result == DDS_RETCODE_PRECONDITION_NOT_MET) return "interrupted";
        if (result == DDS_RETCODE_BAD_PARAMETER) return "bad_writer";
        return result == DDS_RETCODE_OK ? "ok" : dds_strretcode(result);
    }
    std::string take() {
        std::string taken;
        dds_sample_info_t info;
        for (void* loan = nullptr; dds_take(reader_, &loan, &info, 1, 1) == 1; loan = nullptr) {
            const auto* sample = static_cast<const peers_Keyed*>(loan);
            const auto verdict = durability_filter_check(&filter_, &info, sample->id, 0);
            taken += client::describe(info.valid_data, sample->id, sample->seq, verdict);
            dds_return_loan(reader_, &loan, 1);
        }
        return taken;
    }

  private:
    using Qos = std::unique_ptr<dds_qos_t, void (*)(dds_qos_t*)>;
    static Qos latched() {
        Qos qos(dds_create_qos(), dds_delete_qos);
        dds_qset_reliability(qos.get(), DDS_RELIABILITY_RELIABLE, DDS_SECS(10));
        dds_qset_durability(qos.get(), DDS_DURABILITY_TRANSIENT_LOCAL);
        dds_qset_history(qos.get(), DDS_HISTORY_KEEP_ALL, 0);
        return qos;
    }

    dds_entity_t node_{};
    dds_entity_t topic_{};
    dds_entity_t reader_{};
    durability_service service_{};
    durability_filter filter_{};
};

}  // namespace

int main(int argc, char** argv) {
    return client::obey<CycloneClient>(argc, argv);
}
