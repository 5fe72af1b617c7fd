#include "table_script.hpp"
#include "tables.h"

#include "durability/cyclonedds.h"

#include <memory>

namespace {

class CycloneTable {
  public:
    CycloneTable(std::uint32_t domain, table::Options options) : options_(std::move(options)) {
        const std::string config = fmt::format(
            "<CycloneDDS><Domain Id='any'><General><Interfaces>"
            "<NetworkInterface name='lo' multicast='true'/></Interfaces></General>"
            "<Internal><GenerateKeyhash>{}</GenerateKeyhash></Internal></Domain></CycloneDDS>",
            has("key_hashes"));
        dds_create_domain(domain, config.c_str());
        node_ = dds_create_participant(domain, nullptr, nullptr);
        dds_topic_descriptor_t type = descriptor();
        type.m_typename = table::type_name(options_);
        topic_ = dds_create_topic(node_, &type, "Table", nullptr, nullptr);
        durability_filter_init(&filter_, table::filter_capacity);
    }
    CycloneTable(const CycloneTable&) = delete;
    CycloneTable& operator=(const CycloneTable&) = delete;
    ~CycloneTable() {
        durability_filter_fini(&filter_);
        dds_delete(dds_get_parent(node_));
    }

    void create_writer() {
        const Qos qos = common_qos(!has("latched"));
        dds_qset_writer_data_lifecycle(qos.get(), false);
        if (has("exclusive")) dds_qset_ownership_strength(qos.get(), has("owner") ? 20 : 10);
        if (has("depth_5"))
            dds_qset_durability_service(qos.get(), 0, DDS_HISTORY_KEEP_LAST, 5, -1, -1, -1);
        durability_service_init(&service_, dds_create_writer(node_, topic_, qos.get(), nullptr));
    }
    void create_reader() {
        const Qos qos = common_qos(has("persistent"));
        if (has("ten_rows")) dds_qset_resource_limits(qos.get(), -1, 10, -1);
        reader_ = dds_create_reader(node_, topic_, qos.get(), nullptr);
    }

    std::string wait(const std::string& what, std::chrono::nanoseconds timeout) {
        const dds_return_t result =
            what == "history"  ? durability_wait_for_history(reader_, timeout.count())
            : what == "stored" ? durability_wait_until_stored(&service_, timeout.count())
                               : durability_wait_for_service(&service_, timeout.count());
        if (result == DDS_RETCODE_TIMEOUT) return "timeout";
        if (result == DDS_RETCODE_OUT_OF_RESOURCES) return "rejected";
        if (result == DDS_RETCODE_PRECONDITION_NOT_MET)
            return what == "history" ? "unavailable" : "interrupted";
        return result == DDS_RETCODE_OK ? "ok" : dds_strretcode(result);
    }

    [[nodiscard]] bool write(table::Value row, std::chrono::nanoseconds time) const {
        return with_sample(row, [&](const void* sample) {
            return dds_write_ts(service_.writer, sample, time.count());
        });
    }
    [[nodiscard]] bool dispose(std::uint32_t id) const {
        return with_sample({id},
                           [&](const void* key) { return dds_dispose(service_.writer, key); });
    }

    const table::Rows& take() {
        dds_sample_info_t info;
        for (void* loan = nullptr; dds_take(reader_, &loan, &info, 1, 1) == 1; loan = nullptr) {
            const table::Value row = row_of(loan);
            rows_.apply(row.id,
                        durability_filter_check(&filter_, &info, row.id, 0),
                        info.valid_data ? std::optional(row) : std::nullopt,
                        info.instance_state == DDS_IST_NOT_ALIVE_DISPOSED);
            dds_return_loan(reader_, &loan, 1);
        }
        return rows_;
    }

  private:
    using Qos = std::unique_ptr<dds_qos_t, void (*)(dds_qos_t*)>;

    [[nodiscard]] bool has(const char* option) const { return options_.contains(option); }

    [[nodiscard]] const dds_topic_descriptor_t& descriptor() const {
        if (has("string_key")) return has("release_2") ? tables_Named2_desc : tables_Named_desc;
        if (has("appendable")) return has("release_2") ? tables_Growing2_desc : tables_Growing_desc;
        return has("release_2") ? tables_Numbered2_desc : tables_Numbered_desc;
    }

    [[nodiscard]] Qos common_qos(bool is_persistent) const {
        Qos qos(dds_create_qos(), dds_delete_qos);
        dds_qset_reliability(qos.get(), DDS_RELIABILITY_RELIABLE, DDS_SECS(10));
        dds_qset_durability(
            qos.get(), is_persistent ? DDS_DURABILITY_PERSISTENT : DDS_DURABILITY_TRANSIENT_LOCAL);
        if (has("deadline")) dds_qset_deadline(qos.get(), DDS_SECS(3600));
        if (has("exclusive")) dds_qset_ownership(qos.get(), DDS_OWNERSHIP_EXCLUSIVE);
        if (has("liveliness"))
            dds_qset_liveliness(qos.get(), DDS_LIVELINESS_AUTOMATIC, DDS_SECS(30));
        if (has("by_source"))
            dds_qset_destination_order(qos.get(), DDS_DESTINATIONORDER_BY_SOURCE_TIMESTAMP);
        if (has("partition")) dds_qset_partition1(qos.get(), "other");
        return qos;
    }

    // A struct of the next release begins with the members of the first.
    [[nodiscard]] bool with_sample(table::Value row, const auto& operation) const {
        std::string name = table::name_of_row(row.id);
        const tables_Named2 named{name.data(), row.value, 0};
        const tables_Numbered2 numbered{row.id, row.value, 0};
        return (has("string_key") ? operation(&named) : operation(&numbered)) == DDS_RETCODE_OK;
    }
    [[nodiscard]] table::Value row_of(const void* sample) const {
        const auto* const named = static_cast<const tables_Named*>(sample);
        const auto* const numbered = static_cast<const tables_Numbered*>(sample);
        if (has("string_key")) return {table::id_of_row(named->name), named->value};
        return {numbered->id, numbered->value};
    }

    table::Options options_;
    dds_entity_t node_{};
    dds_entity_t topic_{};
    dds_entity_t reader_{};
    durability_service service_{};
    durability_filter filter_{};
    table::Rows rows_;
};

}  // namespace

int main(int argc, char** argv) {
    return table::obey<CycloneTable>(argc, argv);
}
