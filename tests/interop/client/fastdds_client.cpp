#include "enclave.hpp"
#include "fastdds_release.hpp"
#include "script.hpp"
#include <fastdds/dds/domain/DomainParticipantFactory.hpp>
#include <fastdds/dds/subscriber/DataReader.hpp>
#include <fastdds/dds/subscriber/Subscriber.hpp>

#include "durability/fastdds.hpp"

#include <memory>
#include <vector>

namespace {

namespace dds = peer::dds;

struct Row {
    std::uint32_t id{};
    std::uint32_t number{};
    std::vector<std::uint8_t> payload;
};

class RowType : public peer::TopicType {
  public:
    RowType() : TopicType("peers::Keyed", true) { hide_description(); }
    [[nodiscard]] void* make() const override { return new Row; }
    void destroy(void* data) const override { delete static_cast<Row*>(data); }
    void encode(peer::Cdr& cdr, const void* data) const override {
        const Row& row = *static_cast<const Row*>(data);
        cdr << row.id << row.number << row.payload;
    }
    void decode(peer::Cdr& cdr, void* data) const override {
        Row& row = *static_cast<Row*>(data);
        cdr >> row.id >> row.number >> row.payload;
    }
    [[nodiscard]] peer::rtps::InstanceHandle_t key_of(const void* data,
                                                      bool /*force_md5*/) const override {
        peer::rtps::InstanceHandle_t handle;
        handle.value[3] = static_cast<std::uint8_t>(static_cast<const Row*>(data)->id);
        return handle;
    }
};

class FastClient {
  public:
    FastClient(std::uint32_t domain, const std::string& enclave) {
        dds::DomainParticipantQos qos;
        // Shared memory would reach beyond the test's network namespace.
        qos.transport().use_builtin_transports = false;
        qos.transport().user_transports = {std::make_shared<peer::UDPv4TransportDescriptor>()};
        if (!enclave.empty()) {
            for (const auto& [name, value] : peer::fastdds_security(enclave))
                qos.properties().properties().emplace_back(name, value);
        }
        node_ = dds::DomainParticipantFactory::get_instance()->create_participant(
            domain, qos, &service_, durability::fastdds::Service::mask());
        dds::TypeSupport(new RowType).register_type(node_);
        topic_ = node_->create_topic("Table", "peers::Keyed", {});
    }
    FastClient(const FastClient&) = delete;
    FastClient& operator=(const FastClient&) = delete;
    ~FastClient() {
        if (writer_ != nullptr) service_.forget(writer_);
        node_->delete_contained_entities();
        dds::DomainParticipantFactory::get_instance()->delete_participant(node_);
    }

    // Always TRANSIENT_LOCAL, which is all that version 2 offers without a database.
    void create_writer(const std::string& kind) {
        auto qos = latched<dds::DataWriterQos>();
        if (kind == "shallow") qos.history().kind = dds::KEEP_LAST_HISTORY_QOS;
        if (kind == "best_effort") qos.reliability().kind = dds::BEST_EFFORT_RELIABILITY_QOS;
        writer_ = node_->create_publisher({})->create_datawriter(
            topic_, durability::fastdds::Service::writer_qos(qos));
    }
    void create_reader() {
        reader_ =
            node_->create_subscriber({})->create_datareader(topic_, latched<dds::DataReaderQos>());
    }
    [[nodiscard]] int matched() const {
        dds::PublicationMatchedStatus status;
        writer_->get_publication_matched_status(status);
        return status.current_count;
    }
    void write(std::uint32_t id, std::uint32_t number, std::uint32_t size) {
        Row row{id, number, std::vector<std::uint8_t>(size)};
        writer_->write(&row);
    }
    std::string wait(bool until_stored, std::size_t daemons, std::chrono::milliseconds timeout) {
        constexpr std::array names{"ok", "timeout", "interrupted", "bad_writer"};
        const auto result = until_stored ? service_.wait_until_stored(writer_, timeout, daemons)
                                         : service_.wait_for_service(writer_, timeout);
        return names.at(static_cast<std::size_t>(result));
    }
    std::string wait_for_history(std::chrono::milliseconds timeout) {
        constexpr std::array names{"ok", "timeout", "unsupported", "unavailable", "bad_reader"};
        return names.at(static_cast<std::size_t>(service_.wait_for_history(reader_, timeout)));
    }

    static bool obey_own(const std::string& /*command*/, std::string& /*result*/) { return false; }

    std::string take() {
        std::string taken;
        dds::SampleInfo info;
        for (Row row; reader_->take_next_sample(&row, &info) == peer::returned_ok;)
            taken += client::describe(info.valid_data, row.id, row.number, filter_.check(info));
        return taken;
    }

  private:
    template <class Qos>
    static Qos latched() {
        Qos qos;
        qos.reliability().kind = dds::RELIABLE_RELIABILITY_QOS;
        qos.durability().kind = dds::TRANSIENT_LOCAL_DURABILITY_QOS;
        qos.history().kind = dds::KEEP_ALL_HISTORY_QOS;
        qos.endpoint().history_memory_policy = peer::rtps::PREALLOCATED_WITH_REALLOC_MEMORY_MODE;
        return qos;
    }

    durability::fastdds::Service service_;
    durability::fastdds::Filter filter_{100};
    dds::DomainParticipant* node_{};
    dds::Topic* topic_{};
    dds::DataWriter* writer_{};
    dds::DataReader* reader_{};
};

}  // namespace

int main(int argc, char** argv) {
    return client::obey<FastClient>(argc, argv);
}
