// A simulated application process: one RTPS participant with writers and readers that behave like
// those of a vendor. Discovery and Fast-DDS-like readers are the machines of lib/, driven by hand;
// writers and Cyclone-DDS-like readers are models of their own, after the fact sheet (4.1, 12.1).
#pragma once

#include "security/security_options.hpp"
#include "sim/cyclone_proxy.hpp"
#include "sim/model_writer.hpp"
#include "sim/sample.hpp"

#include "base/time.hpp"
#include "discovery/sedp.hpp"
#include "discovery/spdp.hpp"
#include "discovery/stranger_budget.hpp"
#include "discovery/type_lookup.hpp"
#include "rtps/outbox.hpp"
#include "rtps/stateful_reader.hpp"

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace durability::security {
class Security;
}

namespace durability::test {

using CredentialsPtr = std::shared_ptr<const security::Credentials>;
// A new secret for the prefix, whose first octets it makes fit the certificate.
[[nodiscard]] security::OwnSecret secret_for(const security::Credentials& credentials,
                                             GuidPrefix& prefix);

struct EndpointChoice {
    std::string topic{"chatter"};
    std::string type{};  // empty: one of the tests
    DurabilityKind durability{DurabilityKind::transient_local};
    ReliabilityKind reliability{ReliabilityKind::reliable};
    std::int32_t depth{0};  // of KEEP_LAST; 0: KEEP_ALL
    bool coherent{false};   // offers, or requests, coherent access
    std::optional<DurabilityServiceQos> service{};
    std::vector<std::string> partitions{};
    // Has instances, one for each number that is written; the type is announced and, if the
    // application describes types, described. Samples carry key hashes as the vendor's do.
    bool keyed{false};
    // Of a keyed one: its type id is another one, as where vendors describe one type differently.
    bool describes_type_otherwise{false};
    // `depth` works as in ROS 2: a writer evicts older samples, Cyclone DDS repeats the depth in
    // DURABILITY_SERVICE, and Fast DDS does not announce it. Otherwise it is only announced, by
    // readers and by Cyclone DDS writers.
    bool applies_depth{false};
    std::string user_data{};
    // Sets any other policy, just before the endpoint is announced.
    std::function<void(discovery::EndpointData&)> adjust{};
};

struct ParticipantChoice {
    QosDuration lease{10, 0};
    bool announces_multicast{false};
    discovery::Properties properties{};
    // What it sends to one peer does not depend on who else is present. The machines of lib/ walk
    // hash tables, so ACKNACKs of one instant are answered in the order of GUIDs, not of arrival.
    bool is_order_stable{false};
    CredentialsPtr credentials{};  // null: without DDS Security
};

inline constexpr std::array both_vendors{vendor::eprosima, vendor::eclipse};
// "1 2 3", as AppReader::numbers_of() has it.
[[nodiscard]] std::string numbers(int first, int last);

class AppReader {
  public:
    discovery::EndpointData data;
    MonoTime created{};
    std::vector<Delivered> received;
    bool deleted{false};

    // "1 2 3": the numbers received of one writer, in the order of arrival.
    [[nodiscard]] std::string numbers_of(const Guid& writer) const;
    [[nodiscard]] std::size_t count() const { return received.size(); }

  private:
    friend class Application;
    std::unique_ptr<rtps::StatefulReader> own;  // of vendors whose readers keep a position each
    // The last number it had of writers that were lost without a good-bye: Fast DDS takes no older
    // ones when they return.
    std::map<Guid, SequenceNumber> had;
};

class Application {
  public:
    Application(GuidPrefix prefix,
                VendorId vendor,
                Locator own,
                Locator group,
                Now now,
                std::uint32_t domain = 0,
                const ParticipantChoice& choice = {});
    Application(const Application&) = delete;
    Application& operator=(const Application&) = delete;
    ~Application();

    // With `database` it continues the history and the numbers of that writer.
    ModelWriter& create_writer(const EndpointChoice& choice,
                               Now now,
                               const ModelWriter* database = nullptr);
    // One that is announced and never writes nor answers.
    EntityId announce_writer(const EndpointChoice& choice);
    void retract_writer(EntityId announced) { sedp_.retract(announced); }
    AppReader& create_reader(const EndpointChoice& choice, Now now);
    // Its QoS is another one from now on; for a reader without writers.
    void change_reader(AppReader& reader, const EndpointChoice& choice);
    void delete_reader(AppReader& reader);
    // Announces the writer again, for a change of its USER_DATA.
    void change_writer(const ModelWriter& writer, const EndpointChoice& choice) {
        announce(choice, writer.guid().entity);
    }
    void write(ModelWriter& writer, Now now, std::size_t size) { writer.write(now, out_, size); }
    void say(ModelWriter& writer, Buffer payload, Now now) {
        writer.say(std::move(payload), now, out_);
    }
    void assert_liveliness(ModelWriter& writer) { writer.assert_liveliness(out_); }
    void end_set(ModelWriter& writer, Now now) { writer.end_set(now, out_); }
    void relay(ModelWriter& writer, const SampleId& id, Now now) { writer.relay(id, now, out_); }
    void dispose(ModelWriter& writer, std::int64_t instance, Now now) {
        writer.dispose(instance, now, out_);
    }
    void change(ModelWriter& writer, const InstanceChange& change, Now now) {
        writer.change(change, now, out_);
    }
    // A further participant of the other one's process.
    void join_process(const Application& other) { proxies_ = other.proxies_; }
    // From now on it answers who asks for the type of its endpoints.
    void describe_types(Now now);
    // In place of its UDP address it names one that only its own machine can use.
    void announce_shared_memory_only(Now now);
    // As OpenDDS does, it announces 127.0.0.1:12345 as its default locator.
    void announce_placeholder_locator(Now now);
    // It has an identity to prove, and talks to those who have none as well.
    void announce_identity(Now now);
    // Disposes every endpoint, as an orderly shutdown does before goodbye().
    void retract_endpoints(Now now);
    void goodbye();

    void receive(ByteView datagram, const Locator& from, Now now);
    void turn(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();
    [[nodiscard]] const CredentialsPtr& credentials() const { return credentials_; }
    [[nodiscard]] const Locator& locator() const { return locator_; }
    [[nodiscard]] const GuidPrefix& prefix() const { return prefix_; }
    [[nodiscard]] VendorId vendor() const { return vendor_; }
    [[nodiscard]] bool knows(const GuidPrefix& other) const { return spdp_.find(other) != nullptr; }
    // The last direct message of that participant; see discovery::DirectMessages.
    [[nodiscard]] std::string message_from(const GuidPrefix& other) const {
        const Buffer* const text = sedp_.message_from(other);
        return text == nullptr ? "" : std::string(text->begin(), text->end());
    }
    // The writers of other participants that it has discovered on the topic.
    [[nodiscard]] std::size_t known_writers(const std::string& topic) const;
    [[nodiscard]] const std::vector<std::unique_ptr<AppReader>>& readers() const {
        return readers_;
    }
    [[nodiscard]] const std::vector<std::unique_ptr<ModelWriter>>& writers() const {
        return writers_;
    }

  private:
    discovery::EndpointData announce(const EndpointChoice& choice,
                                     EntityId id,
                                     Timestamp created = invalid_timestamp);
    void dispatch(const wire::Submessage& submessage,
                  const wire::ReceiverState& state,
                  const Locator& from,
                  Now now);
    void receive_secured(const wire::Header& header,
                         ByteView datagram,
                         const Locator& from,
                         Now now);
    void renew(const wire::ReceiverState& state, Now now);
    [[nodiscard]] rtps::Outbox& announcements() { return security_ ? clear_out_ : out_; }
    void collect(Now now);
    void on_writer(const discovery::EndpointData& writer, Now now);
    void on_reader(const discovery::EndpointData& reader, Now now, std::size_t first_writer = 0);
    void answer_acknacks(Now now);
    void on_gone(const Guid& endpoint, discovery::LossReason reason);
    void join(AppReader& reader, const discovery::EndpointData& writer, Now now);
    void take_received(AppReader& reader);
    [[nodiscard]] rtps::DestinationPtr destination(const GuidPrefix& prefix) const;
    [[nodiscard]] bool shares_proxies() const { return vendor_ == vendor::eclipse; }

    CredentialsPtr credentials_;
    GuidPrefix prefix_;
    VendorId vendor_;
    Locator locator_;
    bool is_order_stable_;
    std::multimap<std::pair<EntityId, Guid>, wire::AckNack> acknacks_;  // by writer and reader
    rtps::Outbox out_;
    rtps::Outbox clear_out_;  // with DDS Security: for SPDP
    discovery::Spdp spdp_;
    discovery::Sedp sedp_;
    discovery::StrangerBudget strangers_;
    std::unique_ptr<security::Security> security_;
    std::deque<rtps::Transmit> last_words_;
    std::optional<discovery::TypeLookup> types_;
    std::uint32_t next_entity_{1};
    std::vector<std::unique_ptr<ModelWriter>> writers_;
    std::vector<std::unique_ptr<AppReader>> readers_;
    using Proxies = std::map<Guid, CycloneProxy>;
    std::shared_ptr<Proxies> proxies_{std::make_shared<Proxies>()};  // of the process
    std::vector<rtps::ReceivedSample> samples_;
};

}  // namespace durability::test
