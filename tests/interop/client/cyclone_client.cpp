#include "enclave.hpp"
#include "peers.h"
#include "script.hpp"

#include "durability/cyclonedds.h"

#include <atomic>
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
    std::string wait(bool until_stored, std::size_t daemons, std::chrono::nanoseconds timeout) {
        const dds_return_t result =
            until_stored ? durability_wait_until_stored_by(&service_, daemons, timeout.count())
                         : durability_wait_for_service(&service_, timeout.count());
        if (result == DDS_RETCODE_TIMEOUT) return "timeout";
        if (result == DDS_RETCODE_PRECONDITION_NOT_MET) return "interrupted";
        if (result == DDS_RETCODE_BAD_PARAMETER) return "bad_writer";
        return result == DDS_RETCODE_OK ? "ok" : dds_strretcode(result);
    }
    [[nodiscard]] std::string wait_for_history(std::chrono::nanoseconds timeout) const {
        const dds_return_t result = durability_wait_for_history(reader_, timeout.count());
        if (result == DDS_RETCODE_TIMEOUT) return "timeout";
        if (result == DDS_RETCODE_UNSUPPORTED) return "unsupported";
        if (result == DDS_RETCODE_PRECONDITION_NOT_MET) return "unavailable";
        if (result == DDS_RETCODE_BAD_PARAMETER) return "bad_reader";
        return result == DDS_RETCODE_OK ? "ok" : dds_strretcode(result);
    }

    bool obey_own(const std::string& command, std::string& result) {
        if (command == "heard") result = std::to_string(heard_);
        if (command != "listen") return command == "heard";
        const auto take_all = [](dds_entity_t entity, void* heard) {
            ++*static_cast<std::atomic<int>*>(heard);
            dds_sample_info_t info;
            for (void* loan = nullptr; dds_take(entity, &loan, &info, 1, 1) == 1; loan = nullptr)
                dds_return_loan(entity, &loan, 1);
        };
        dds_listener_t* const listener = dds_create_listener(&heard_);
        const bool is_data = client::argument<std::string>() == "data";
        (is_data ? dds_lset_data_available : dds_lset_data_on_readers)(listener, take_all);
        dds_set_listener(node_, listener);
        dds_delete_listener(listener);
        return true;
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

    std::atomic<int> heard_{0};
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
