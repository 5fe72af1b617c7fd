#include "fastdds_release.hpp"
#include "table_script.hpp"
#include <fastdds/dds/domain/DomainParticipantFactory.hpp>
#include <fastdds/dds/subscriber/Subscriber.hpp>

#include "durability/fastdds.hpp"

#include <cstdlib>
#include <memory>

namespace {

namespace dds = peer::dds;
using durability::fastdds::Service;

class TableType : public peer::TopicType {
  public:
    explicit TableType(const table::Options& options)
        : TopicType(table::type_name(options), true),
          has_string_key_(options.contains("string_key")),
          has_unit_(options.contains("release_2")) {
        hide_description();
    }
    [[nodiscard]] void* make() const override { return new table::Value; }
    void destroy(void* data) const override { delete static_cast<table::Value*>(data); }
    void encode(peer::Cdr& cdr, const void* data) const override {
        const auto& row = *static_cast<const table::Value*>(data);
        encode_key(cdr, row);
        cdr << row.value;
        if (has_unit_) cdr << std::uint32_t{0};
    }
    void decode(peer::Cdr& cdr, void* data) const override {
        auto& row = *static_cast<table::Value*>(data);
        if (has_string_key_) {
            std::string name;
            cdr >> name;
            row.id = table::id_of_row(name);
        } else {
            cdr >> row.id;
        }
        cdr >> row.value;
        if (std::uint32_t unit = 0; has_unit_) cdr >> unit;
    }
    [[nodiscard]] peer::rtps::InstanceHandle_t key_of(const void* data,
                                                      bool /*force_md5*/) const override {
        std::array<char, 32> octets{};
        peer::FastBuffer buffer(octets.data(), octets.size());
        peer::KeyCdr cdr(buffer);
        encode_key(cdr, *static_cast<const table::Value*>(data));
        peer::rtps::InstanceHandle_t handle;
        std::copy_n(octets.data(), 16, &handle.value[0]);
        if (!has_string_key_) return handle;
        using namespace peer;  // which has MD5 only with version 3
        MD5 md5;
        md5.init();
        md5.update(octets.data(), static_cast<unsigned>(encoded_size(cdr)));
        md5.finalize();
        std::copy_n(std::begin(md5.digest), 16, &handle.value[0]);
        return handle;
    }

  private:
    void encode_key(peer::Cdr& cdr, const table::Value& row) const {
        if (has_string_key_) {
            cdr << table::name_of_row(row.id);
        } else {
            cdr << row.id;
        }
    }

    bool has_string_key_;
    bool has_unit_;
};

class FastTable {
  public:
    FastTable(std::uint32_t domain, table::Options options) : options_(std::move(options)) {
        dds::DomainParticipantQos qos;
        // Shared memory would reach beyond the test's network namespace.
        qos.transport().use_builtin_transports = false;
        qos.transport().user_transports = {std::make_shared<peer::UDPv4TransportDescriptor>()};
        node_ = dds::DomainParticipantFactory::get_instance()->create_participant(
            domain, qos, &service_, Service::mask());
        dds::TypeSupport(new TableType(options_)).register_type(node_);
        topic_ = node_->create_topic("Table", table::type_name(options_), {});
    }
    FastTable(const FastTable&) = delete;
    FastTable& operator=(const FastTable&) = delete;
    ~FastTable() {
        node_->delete_contained_entities();
        dds::DomainParticipantFactory::get_instance()->delete_participant(node_);
    }

    void create_writer() {
        writer_ = node_->create_publisher(with_partition<dds::PublisherQos>())
                      ->create_datawriter(topic_, with_policies(Service::writer_qos()));
    }
    void create_reader() {
        dds::DataReaderQos qos = with_policies(Service::reader_qos());
        if (has("ten_rows")) qos.resource_limits() = {};
        if (has("persistent")) qos.durability().kind = dds::PERSISTENT_DURABILITY_QOS;
        if (has("database")) {
            qos.durability().kind = dds::TRANSIENT_DURABILITY_QOS;
            auto& properties = qos.properties().properties();
            properties.emplace_back("dds.persistence.plugin", "builtin.SQLITE3");
            // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets a variable
            properties.emplace_back("dds.persistence.sqlite3.filename", getenv("TABLE_DATABASE"));
            properties.emplace_back("dds.persistence.guid", "1.2.3.4.5.6.7.8.9.a.b.c|0.0.1.7");
        }
        reader_ = node_->create_subscriber(with_partition<dds::SubscriberQos>())
                      ->create_datareader(topic_, qos);
    }

    std::string wait(const std::string& what, std::chrono::milliseconds timeout) {
        constexpr std::array waits{"ok", "timeout", "interrupted", "bad_writer"};
        constexpr std::array histories{
            "ok", "timeout", "unsupported", "unavailable", "bad_reader", "rejected"};
        if (what == "history")
            return histories.at(
                static_cast<std::size_t>(service_.wait_for_history(reader_, timeout)));
        return waits.at(static_cast<std::size_t>(
            what == "stored" ? service_.wait_until_stored(writer_, timeout)
                             : service_.wait_for_service(writer_, timeout)));
    }

    bool write(table::Value row, std::chrono::nanoseconds time) {
        const peer::Duration_t stamp(static_cast<std::int32_t>(time / std::chrono::seconds{1}),
                                     static_cast<std::uint32_t>(time.count() % 1'000'000'000));
        return writer_->write_w_timestamp(&row, dds::HANDLE_NIL, stamp) == peer::returned_ok;
    }
    bool dispose(std::uint32_t id) {
        table::Value row{id};
        return writer_->dispose(&row, writer_->register_instance(&row)) == peer::returned_ok;
    }

    const table::Rows& take() {
        dds::SampleInfo info;
        for (table::Value row; reader_->take_next_sample(&row, &info) == peer::returned_ok;) {
            rows_.apply(durability::fastdds::detail::hash_of(info.instance_handle),
                        filter_.check(info),
                        info.valid_data ? std::optional(row) : std::nullopt,
                        info.instance_state == dds::NOT_ALIVE_DISPOSED_INSTANCE_STATE);
        }
        return rows_;
    }

  private:
    [[nodiscard]] bool has(const char* option) const { return options_.contains(option); }

    template <class Qos>
    [[nodiscard]] Qos with_policies(Qos qos) const {
        qos.endpoint().history_memory_policy = peer::rtps::PREALLOCATED_WITH_REALLOC_MEMORY_MODE;
        if (has("deadline")) qos.deadline().period = {3600, 0};
        if (has("exclusive")) qos.ownership().kind = dds::EXCLUSIVE_OWNERSHIP_QOS;
        if (has("liveliness")) {
            qos.liveliness().lease_duration = {30, 0};
            qos.liveliness().announcement_period = {10, 0};
        }
        if (has("by_source"))
            qos.destination_order().kind = dds::BY_SOURCE_TIMESTAMP_DESTINATIONORDER_QOS;
        return qos;
    }
    template <class Qos>
    [[nodiscard]] Qos with_partition() const {
        Qos qos;
        if (has("partition")) qos.partition().push_back("other");
        return qos;
    }

    table::Options options_;
    Service service_;
    durability::fastdds::Filter filter_{table::filter_capacity};
    table::Rows rows_;
    dds::DomainParticipant* node_{};
    dds::Topic* topic_{};
    dds::DataWriter* writer_{};
    dds::DataReader* reader_{};
};

}  // namespace

int main(int argc, char** argv) {
    return table::obey<FastTable>(argc, argv);
}
