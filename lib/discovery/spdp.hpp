// The participant discovery protocol (RTPS 2.5, 8.5.3): announces the own participant, finds the
// others, keeps their leases. A machine: bytes and time go in, datagrams (Outbox) and events come
// out. Knows no endpoints; those are Sedp's. Not thread-safe; belongs to one participant.
#pragma once

#include "base/time.hpp"
#include "discovery/discovery_event.hpp"
#include "discovery/expired_participants.hpp"
#include "discovery/local_probes.hpp"
#include "discovery/location.hpp"
#include "discovery/participant_data.hpp"
#include "discovery/recent_silence.hpp"
#include "discovery/sighting.hpp"
#include "model/access_list.hpp"
#include "model/guid.hpp"
#include "model/locator.hpp"
#include "model/sequence_number.hpp"
#include "rtps/outbox.hpp"
#include "wire/inline_qos.hpp"
#include "wire/message_reader.hpp"
#include "wire/qos_parameters.hpp"
#include "wire/submessage.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

namespace durability::discovery {

struct SpdpOptions {
    // Where everybody is told: the multicast group of the domain and the configured unicast peers,
    // each with its port.
    std::vector<Locator> announce_to;
    // Above every number an earlier run of this identity used, or Fast DDS drops the contents (fact
    // sheet 1.2, 12.3). Each announcement takes the next one.
    SequenceNumber first_number{1};
    // Beyond it a new one takes the place of one that never answered us, or is refused.
    std::size_t max_participants{1'000};
    wire::StringLimits string_limits;
    // A new participant is answered again after these times until it shows that it knows us: Fast
    // DDS announces itself a little before it hears what is sent to it.
    std::array<Duration, 5> greet_again_after{std::chrono::milliseconds{10},
                                              std::chrono::milliseconds{40},
                                              std::chrono::milliseconds{100},
                                              std::chrono::milliseconds{300},
                                              std::chrono::seconds{1}};
    // Announcements at start, this far apart.
    unsigned initial_announcements{5};
    Duration initial_period{std::chrono::milliseconds{100}};
    // A longer (or infinite) lease counts as this: whoever forges one must not hold a place for
    // ever.
    Duration longest_lease{std::chrono::hours{1}};
    Duration shortest_lease{std::chrono::milliseconds{100}};
    // Addresses at which everybody on one of our networks listens: nobody
    // has one of these.
    std::vector<IpAddress> broadcasts;
    // Who may take part; outlives the machine, and may change (drop_refused()). Null: everybody.
    const AccessList* access{nullptr};
    // With DDS Security: nobody is reported as found before admit().
    bool needs_admission{false};
    // False: the IPv6 locators of other participants are ignored.
    bool has_ipv6{false};
};

// A participant that was not there before. `returning`: it is one we remembered from before a
// restart and has not been heard yet. The destinations stay the same objects for the whole stay;
// when the participant announces other locators they change in place.
struct ParticipantFound {
    ParticipantData data;
    rtps::DestinationPtr metatraffic;
    rtps::DestinationPtr user;
    bool returning{false};
};
struct ParticipantChanged {
    ParticipantData data;
};
struct ParticipantLost {
    GuidPrefix prefix;
    LossReason reason{};
    MonoTime heard{};      // last
    GuidPrefix process{};  // see process_of()
    // Its goodbye would not have been heard: its server was away, or the daemon has dropped it
    // within its lease.
    bool may_have_exited{false};
    MonoTime found{};
    bool has_unnamed_writers{false};  // Participant adds what endpoint discovery knows
};
// A participant sent to an address of ours that it had not sent to before, or to us by name for the
// first time.
struct ParticipantReachesUs {
    GuidPrefix prefix;
};
// A participant is heard again within its lease, after a silence in which endpoints may have used
// up their retries.
struct ParticipantReturned {
    static constexpr Duration shortest_silence = std::chrono::seconds{10};
    GuidPrefix prefix;
};
// Somebody else announces itself as this very participant, and can be reached there: a copy of what
// we are stored in, most likely. Peers take one of the two for the other.
struct TwinFound {
    Locator at;
};
// With SpdpOptions::needs_admission: an announcement or a goodbye that anybody may have sent.
struct UnprovenAnnouncement {
    GuidPrefix prefix;
    bool is_goodbye{false};
};
using SpdpEvent = std::variant<ParticipantFound,
                               UnprovenAnnouncement,
                               ParticipantChanged,
                               ParticipantLost,
                               ParticipantReachesUs,
                               ParticipantReturned,
                               TwinFound,
                               MalformedAnnouncement,
                               LimitReached>;

enum class Admission : std::uint8_t {
    pending,
    unauthenticated,  // also everybody while DDS Security is off
    authenticated     // clear announcements neither change it nor renew its lease
};

struct RemoteParticipant {
    ParticipantData data;
    std::shared_ptr<rtps::Destination> metatraffic;  // shared with the proxies of its endpoints
    std::shared_ptr<rtps::Destination> user;         // likewise
    MonoTime heard{};                                // when it last sent anything
    MonoTime announced{};                            // when it last announced itself
    MonoTime checked_at{};                           // its entry in the timetable of leases
    bool confirmed{false};                           // heard in this run, not only remembered
    bool knows_us{false};                            // it has sent something to us by name
    // The participant is confined to its host: it uses loopback alone although the host has another
    // interface, or it is local and uses no multicast while no peers on other hosts are configured.
    bool keeps_to_host{false};
    MonoTime found{};
    std::size_t greetings{0};  // answers repeated so far
    MonoTime greet_at{};       // its entry in the timetable of greetings, if it has one
    // Addresses of ours that it has sent to, the latest last. It will go on
    // doing so: neither Cyclone DDS nor Fast DDS learns new ones of a participant it knows.
    std::vector<IpAddress> reaches_us_at{};
    static constexpr std::size_t most_reached = 8;
    // How often in a row it announced itself from another one of its addresses than the one it is
    // sent to, and when that was last counted.
    unsigned times_elsewhere{0};
    MonoTime counted_at{};
    // has_several_paths() has held at some time: see Spdp::number_for().
    bool had_several_paths{false};
    Sighting sighting{};
    bool is_listed{false};  // by a discovery server that answers
    // When that server did not know the client yet. min(): it may have from the start.
    MonoTime unlisted_at{MonoTime::min()};
    // It has sent to an earlier run of the daemon under the present identity.
    bool knew_earlier_run{false};
    // Its last directed announcement, which it sends to a participant that is new to it.
    MonoTime directed_at{MonoTime::min()};
    RecentSilence silence{};
    Admission admission{Admission::unauthenticated};
    // The participant is a client of a discovery server.
    [[nodiscard]] bool is_client() const { return !sighting.servers.empty(); }
};

// A participant of which nothing becomes known: it announces no address that may be answered to, or
// another domain tag. Remembered for an operator who misses its endpoints.
struct HiddenParticipant {
    Guid guid;
    VendorId vendor;
    std::string name;
    std::optional<std::string> other_tag;  // nothing: it has ours, and no address
    MonoTime until{};                      // the end of its lease
};

// One that was not heard of for its lease. For as long as our own lease it may still know us, and
// go on sending to where it did.
struct MissedParticipant {
    rtps::DestinationPtr metatraffic;
    std::vector<IpAddress> reaches_us_at;
    MonoTime until{};
};

// Whom a message named as its receiver (INFO_DST).
enum class Addressed : std::uint8_t {
    everybody,
    us
};

class Spdp {
  public:
    // `own.guid`, its locators and lease are what is announced. The vendor id in the header of the
    // messages is that of the Outbox given: the compatibility option `spdp_vendor` is an Outbox of
    // its own for this machine.
    Spdp(ParticipantData own, SpdpOptions options);

    // Nothing of this participant is ever looked at. Before anything else, for the sister
    // participant.
    void ignore(GuidPrefix prefix);
    [[nodiscard]] bool is_ignored(GuidPrefix prefix) const;

    // A participant known to an earlier run of this identity, which will not announce itself to us
    // because it never missed us (fact sheet 12.3). Known from now on, for one lease; start()
    // addresses it. False (and nothing changed) if it is ignored, known, unreachable or one too
    // many.
    bool restore(const ParticipantData& data,
                 MonoTime now,
                 std::vector<IpAddress> reaches_us_at = {},
                 Sighting sighting = {.uses_multicast = true});

    // The first announcement; the machine announces by itself from then on.
    void start(MonoTime now, rtps::Outbox& outbox);

    // A DATA of an SPDP writer. `from` is the receiver state, `came_from` the address of the
    // datagram; `at` as for renew().
    void on_data(const wire::ReceiverState& from,
                 const std::optional<Locator>& came_from,
                 const wire::Data& data,
                 MonoTime now,
                 rtps::Outbox& outbox,
                 IpAddress at = {});

    // Any valid message of the participant came in: its lease starts again (8.4.13; fact
    // sheet 1.4). One that names us shows that it knows us. `at`: the address of ours it was sent
    // to; unspecified for a group, or when that is not known.
    void renew(GuidPrefix prefix,
               MonoTime now,
               Addressed addressed = Addressed::everybody,
               IpAddress at = {},
               const Locator* came_from = nullptr);
    // The participant has named us, which nobody can who does not hear us. It did so from the
    // address that it announced, or, without `came_from`, said what only who was answered there can
    // know: it is no stranger any more (rtps::Destination).
    void note_answer(GuidPrefix prefix, const std::optional<Locator>& came_from = std::nullopt);
    // A DATA of an SPDP writer that carries our own GUID prefix: our own words, which the network
    // brings back to us, or a twin's.
    void on_own_prefix(const wire::Data& data);

    // --- DDS Security. Each does nothing for an unknown participant.
    // `proven` is what an authenticated participant has said of itself; may be repeated with news.
    void admit(const ParticipantData& proven, MonoTime now);
    void admit_unauthenticated(const GuidPrefix& prefix);
    // A participant that was never admitted counts as expired, whatever `reason` is.
    // `is_dropped`: by the daemon's own decision, so the participant may well be alive.
    void remove(GuidPrefix prefix, LossReason reason, bool is_dropped = false);
    // The participant is reported as lost, but stays known, and waits for admission again.
    void suspend(const GuidPrefix& prefix);
    // The next tick() sends the participant a goodbye and an announcement, so that it begins anew.
    void reintroduce(const GuidPrefix& prefix) { reintroductions_[prefix] = true; }
    // The same without the goodbye.
    void announce_again_to(const GuidPrefix& prefix) {
        reintroductions_.try_emplace(prefix, false);
    }
    // A number that is above all of earlier runs, for another best-effort writer.
    [[nodiscard]] SequenceNumber take_number() {
        return std::exchange(next_number_, next(next_number_));
    }
    [[nodiscard]] Duration lease_of(const RemoteParticipant& remote) const;

    // A server, at that address, lists the participant or a change of it.
    void add_client(ParticipantData data,
                    ServerId id,
                    const Locator& server,
                    MonoTime unlisted_at,
                    MonoTime now);
    // No server lists the client any more. It stays for as long as it is heard.
    void release_client(const GuidPrefix& prefix, MonoTime now);
    void remove_client(const GuidPrefix& prefix, LossReason reason);
    // Whether announcements to this participant name all shared networks, and not just one.
    [[nodiscard]] bool has_several_paths(const RemoteParticipant& remote) const;

    void tick(MonoTime now, rtps::Outbox& outbox);
    // MonoTime::max(): never.
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<SpdpEvent> next_event();

    // Other locators or another name: announced at once, to everybody, under a new number. The GUID
    // has to stay. (Neither Cyclone DDS nor Fast DDS 2.9 takes new locators from a participant it
    // knows.)
    void set_own(ParticipantData own, MonoTime now);
    // See SpdpOptions::announce_to.
    void set_announce_to(std::vector<Locator> locators, MonoTime now);
    void set_broadcasts(std::vector<IpAddress> broadcasts) {
        options_.broadcasts = std::move(broadcasts);
    }
    // The addresses of this host, without loopback. While there are none, all participants count as
    // being on one network. `of_containers`: those that lead only to containers on this host.
    void set_networks(std::vector<Network> networks, std::vector<Network> of_containers = {});
    // The discovery ports that other processes of this host have open; see LocalProbes.
    void set_local_sockets(std::span<const LocalSocket> sockets, MonoTime now) {
        local_probes_.set_sockets(sockets, now);
    }
    void search_local_ports(MonoTime now) { local_probes_.search(now); }
    // Repeats the announcements of the start, which participants that do not know this one answer.
    void search_other_hosts(MonoTime now) {
        if (next_announcement_ != MonoTime::max()) announce_soon(now);
    }
    [[nodiscard]] MonoTime last_local_search() const { return local_probes_.last_search(); }
    // Other addresses are refused than before: whoever is at one of them is lost, as if its lease
    // had ended.
    void drop_refused();
    [[nodiscard]] bool refuses(const Locator& locator) const {
        return options_.access != nullptr && options_.access->refuses(locator);
    }
    // See choose_locators(); refused addresses are passed over.
    [[nodiscard]] std::vector<Locator> choose(std::span<const Locator> unicast,
                                              std::span<const Locator> multicast,
                                              const std::optional<Locator>& came_from,
                                              std::span<const Locator> current) const;

    // Tells everybody that this participant leaves, with key hash and key (fact sheet 1.5).
    // Nothing is announced afterwards.
    void goodbye(rtps::Outbox& outbox);

    [[nodiscard]] const RemoteParticipant* find(GuidPrefix prefix) const;
    [[nodiscard]] const std::unordered_map<GuidPrefix, RemoteParticipant>& participants() const {
        return participants_;
    }
    // An unknown participant is on an unknown other host.
    [[nodiscard]] Location location_of(const GuidPrefix& prefix) const;
    [[nodiscard]] bool is_own_address(IpAddress address) const;
    // Whether the two can find each other. Fast DDS 2.9 goes on announcing addresses of this host
    // that are gone: who began later, or is elsewhere, finds nobody there.
    [[nodiscard]] bool can_meet(const GuidPrefix& one, const GuidPrefix& other) const;
    // Whether a participant of that process is known (process_of()).
    [[nodiscard]] bool knows_process(const GuidPrefix& process) const;
    // Those whose lease runs, the latest few.
    [[nodiscard]] std::vector<HiddenParticipant> hidden(MonoTime now) const;
    [[nodiscard]] std::vector<MissedParticipant> missed(MonoTime now) const;
    [[nodiscard]] const ExpiredParticipants& expired() const { return expired_; }
    [[nodiscard]] const ParticipantData& own() const { return own_; }
    // The greatest number any announcement had so far.
    [[nodiscard]] SequenceNumber last_number() const {
        return std::max(previous(next_number_), last_advanced_number_);
    }
    // Time between two announcements: a tenth of the lease within 1 s and 3 s, at most a third of
    // it.
    [[nodiscard]] Duration period() const;

  private:
    enum class Answer : std::uint8_t {
        yes,
        no
    };

    // A local participant whose ParticipantFound waits for evidence of multicast.
    struct Unreported {
        MonoTime due{};
        bool returning{false};
    };

    void on_announcement(const wire::ReceiverState& from,
                         const std::optional<Locator>& came_from,
                         const wire::Data& data,
                         MonoTime now,
                         rtps::Outbox& outbox,
                         bool by_multicast);
    void on_departure(const wire::ReceiverState& from,
                      const wire::InlineQos& qos,
                      const wire::Data& data);
    void update(RemoteParticipant& remote,
                ParticipantData data,
                const std::optional<Locator>& came_from,
                MonoTime now);
    // Sets the participant's destinations from `data`. Unless `anew`, those in use are preferred.
    void choose_paths(RemoteParticipant& remote,
                      const ParticipantData& data,
                      const std::optional<Locator>& came_from,
                      bool anew) const;
    // Takes the sequence number for an announcement or a goodbye to that receiver.
    [[nodiscard]] SequenceNumber number_for(const GuidPrefix& receiver);
    void follow_path(RemoteParticipant& remote, const Locator& came_from, MonoTime now) const;
    // Those of `own` that are on a network which the participant is on too.
    [[nodiscard]] std::vector<Locator> shared_with(const RemoteParticipant& remote,
                                                   std::vector<Locator> own) const;
    [[nodiscard]] std::optional<Locator> presumed_source(const ParticipantData& client,
                                                         const Locator& server) const;
    void update_client(RemoteParticipant& remote,
                       ParticipantData data,
                       ServerId id,
                       const Locator& source,
                       MonoTime now);
    RemoteParticipant* add(ParticipantData data,
                           VendorId vendor,
                           const std::optional<Locator>& came_from,
                           Sighting sighting,
                           MonoTime now);
    [[nodiscard]] std::vector<Locator> metatraffic_of(const ParticipantData& data,
                                                      const std::optional<Locator>& came_from,
                                                      std::span<const Locator> current = {}) const;
    [[nodiscard]] std::vector<Locator> user_of(const ParticipantData& data,
                                               const std::optional<Locator>& came_from,
                                               std::span<const Locator> current = {}) const;
    [[nodiscard]] bool is_answer(const wire::ReceiverState& from,
                                 const RemoteParticipant& remote,
                                 const std::optional<Locator>& came_from) const;
    static void acquaint(RemoteParticipant& remote);
    // Whether it is sent to where that came from; so it is when nobody knows where from.
    [[nodiscard]] static bool is_at(const RemoteParticipant& remote,
                                    const std::optional<Locator>& came_from);
    void note_missed(const RemoteParticipant& remote, MonoTime now);
    void note_announced();
    [[nodiscard]] static bool note_reached(RemoteParticipant& remote, IpAddress at);
    [[nodiscard]] bool can_reach(const RemoteParticipant& from, const RemoteParticipant& to) const;
    // Whether its announcements come from another address than the one it is sent to.
    [[nodiscard]] static bool has_moved(RemoteParticipant& remote,
                                        const ParticipantData& data,
                                        const std::optional<Locator>& came_from,
                                        MonoTime now);
    // Where the participant is, as far as its addresses and ours tell.
    void locate(RemoteParticipant& remote) const;
    [[nodiscard]] bool lacks_multicast(const RemoteParticipant& remote) const;
    [[nodiscard]] bool has_remote_peers() const;
    [[nodiscard]] bool answers_multicast(const wire::ReceiverState& from,
                                         const ParticipantData& data) const;
    void note_sighting(RemoteParticipant& remote,
                       const std::optional<Locator>& came_from,
                       bool by_multicast);
    void report_when_located(const RemoteParticipant& remote, MonoTime now);
    void report_found(GuidPrefix prefix);
    void report_overdue(MonoTime now);
    void probe_local_sockets(MonoTime now, rtps::Outbox& outbox);
    void note_hidden(const ParticipantData& data, VendorId vendor, MonoTime now);
    // Without the parts that only an authenticated participant may announce.
    [[nodiscard]] ParticipantData unproven(ParticipantData data) const;
    void drop_unusable_locators(ParticipantData& data) const;
    // Makes room for a new participant. False: all others have answered us.
    bool remove_silent_stranger();
    [[nodiscard]] bool is_of_own_domain(const ParticipantData& data) const;
    [[nodiscard]] bool is_for_us(const ParticipantData& data, GuidPrefix source) const;
    void schedule_lease(GuidPrefix prefix, RemoteParticipant& remote);
    void expire_leases(MonoTime now);

    void schedule_greeting(RemoteParticipant& remote);
    void cancel_greeting(RemoteParticipant& remote);
    void greet_again(MonoTime now, rtps::Outbox& outbox);

    void announce(rtps::Outbox& outbox);
    void announce_to(const RemoteParticipant& remote, rtps::Outbox& outbox);
    void announce_to_all_known(rtps::Outbox& outbox);
    void send(const rtps::DestinationPtr& destination,
              ByteView inline_qos,
              ByteView payload,
              PayloadKind kind,
              rtps::Outbox& outbox);
    void send_reintroductions(rtps::Outbox& outbox);
    void announce_soon(MonoTime now);

    ParticipantData own_;
    std::vector<Locator> announced_;  // all that own_ had for metatraffic so far
    SpdpOptions options_;
    Buffer announcement_;
    rtps::DestinationPtr everybody_;
    SequenceNumber next_number_;
    SequenceNumber last_advanced_number_;  // see number_for()
    std::vector<GuidPrefix> ignored_;
    std::map<GuidPrefix, bool> reintroductions_;  // true: with a goodbye

    std::unordered_map<GuidPrefix, RemoteParticipant> participants_;
    std::map<GuidPrefix, Unreported> unreported_;
    std::vector<Network> networks_;
    std::vector<Network> container_networks_;
    LocalProbes local_probes_;
    std::vector<HiddenParticipant> hidden_;
    std::deque<MissedParticipant> missed_;  // ascending times
    ExpiredParticipants expired_;
    // When to look at whose lease. A renewal does not touch it: the entry comes up early and is put
    // back then, so that a message costs one look-up. One entry for each participant.
    std::set<std::pair<MonoTime, GuidPrefix>> lease_checks_;
    std::set<std::pair<MonoTime, GuidPrefix>> greetings_;

    MonoTime next_announcement_{MonoTime::max()};
    MonoTime next_directed_{MonoTime::max()};
    unsigned initial_left_{0};
    std::deque<SpdpEvent> events_;
};

}  // namespace durability::discovery
