// Schedules made at random: writers and readers of both vendors come, one or several at once,
// write, leave and die, the daemon is stopped, killed and cut off for less and more than a lease,
// the network loses and reorders. Whatever happens, every reader ends up with what it is entitled
// to, once, and in the order of each writer.
#include "oracle/rate.hpp"
#include "sim/enclaves.hpp"
#include "sim/forgeries.hpp"
#include "sim/schedules.hpp"
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace random_test {

using namespace durability;
using namespace durability::test;

namespace {

// The window itself, and until its end is noticed.
constexpr Duration handover_and_margin = 6s;
// After a cut: leases are over and discovery has begun again.
constexpr Duration time_to_meet_again = 15s;
constexpr Duration lease_and_margin = 20s;
constexpr Duration daemon_lease = 30s;
// What processes need to meet each other, and until an end is noticed.
constexpr Duration short_stay = 3'400ms;

// What happens beside processes that come and go.
struct Ingredients {
    // Between two steps the topic may be taken out of the rules, or put back.
    bool reloads{false};
    // Peers cannot reach the daemon's participants any more, so it has others; also while its disk
    // does not answer.
    bool replacements{false};
    // The store may have no room for more, or room again.
    bool fills{false};
    // The disk stalls for a while, the power fails, and what is gone expires.
    bool hardships{false};
    // Readers may be out of everybody's reach, for longer than every lease.
    bool lifts{false};
    // Somebody speaks in the name of writers, and of participants that are not there.
    bool forgeries{false};
    // The daemon has no time: much comes between two of its turns.
    bool haste{false};
    // Writers may be of those that are silent once everything is acknowledged.
    bool silence{false};
    // Everybody uses DDS Security.
    const Enclaves* enclaves{nullptr};
};

// Pairs of a reader and a writer, and those to which the daemon gave a duplicate.
struct Tally {
    std::uint64_t pairs{0};
    std::uint64_t duplicated{0};
    // Of these, the reader started and the writer ended within one downtime of the daemon. In the
    // other order the daemon would see the same, and would owe the reader these samples.
    std::uint64_t unobserved{0};
};

class Schedule {
  public:
    explicit Schedule(std::uint64_t seed, Ingredients ingredients = {})
        : random_(seed),
          added_(~seed),
          with_(ingredients),
          link_(conditions()),
          world_(seed, link_) {
        if (added_() % 4 == 0) {
            // A few samples out of order, of all writers together.
            world_.config.limits.buffers = 6'000;
        }
        if (with_.enclaves != nullptr) world_.daemon_credentials = with_.enclaves->daemon;
        if (with_.haste) world_.turn_interval = (1 + below(100)) * 1ms;
        if (!with_.hardships) return;
        const std::array<Duration, 4> delays{infinite_duration, 0s, 1s, 20s};
        world_.config.default_contract.cleanup_delay = delays[below(delays.size())];
        world_.sweep_interval = 5s;
    }

    // Empty when every reader has what it should have.
    std::string run() {
        start_daemon();
        const int steps = 8 + static_cast<int>(below(12));
        for (int step = 0; step < steps; ++step) {
            if (with_.reloads && below(3) == 0) reload();
            if (with_.replacements && below(3) == 0) replace_participants();
            if (with_.fills && below(2) == 0)
                change_room(below(3) == 0 ? unlimited : 1 + below(80));
            if (with_.hardships) stall_or_answer();
            if (with_.lifts && below(4) == 0) enter_lift();
            if (with_.forgeries) forge();
            act();
            world_.run(Duration{static_cast<std::int64_t>(below(400'000'000))});
            if (world_.has_daemon()) world_.daemon().service().check_invariants();
        }
        while (heal()) {
        }
        start_daemon();
        world_.daemon().disk_hangs = false;
        if (withdrawn_) reload();
        if (with_.fills) change_room(unlimited);
        world_.run(60s);  // leases of the dead, the slowest repairs
        std::string complaint = std::exchange(lost_, {});
        for (const Talker& talker : talkers_) {
            if (talker.ended) continue;
            complaint += judge_record(talker, "written", talker.writer->last());
            if (has_date(talker))
                complaint +=
                    fmt::format("{} lives, and expires\n", to_string(talker.writer->guid()));
        }
        for (const Listener& listener : listeners_)
            complaint += judge(listener);
        if (complaint.empty()) return complaint;
        for (const Cut& cut : cuts_) {
            complaint += fmt::format("cut off {} from {} ms to {} ms\n",
                                     to_string(cut.application->prefix()),
                                     since_start(cut.since),
                                     cut.healed ? since_start(*cut.healed) : -1);
        }
        for (const Event& event : world_.daemon().events())
            complaint += to_line(event) + "\n";
        return complaint;
    }

    // After run().
    void count(Tally& tally) const {
        for (const Listener& listener : listeners_) {
            for (const Talker& talker : talkers_) {
                ++tally.pairs;
                if (!has_replayed_duplicate(*listener.reader, talker.writer->guid())) continue;
                ++tally.duplicated;
                if (talker.ended && was_down(listener.reader->created, *talker.ended))
                    ++tally.unobserved;
            }
        }
    }

  private:
    // Duplicates aside.
    static bool is_in_order(const AppReader& reader, const Guid& writer) {
        std::set<std::int64_t> had;
        return std::ranges::all_of(reader.received, [&](const Delivered& sample) {
            const std::int64_t number = sample.id.number.value;
            return sample.id.writer != writer || !had.insert(number).second ||
                   number == *had.rbegin();
        });
    }
    static bool has_replayed_duplicate(const AppReader& reader, const Guid& writer) {
        return std::ranges::any_of(reader.received, [&](const Delivered& sample) {
            return sample.replayed && sample.id.writer == writer &&
                   std::ranges::count(reader.received, sample.id, &Delivered::id) > 1;
        });
    }
    [[nodiscard]] bool was_down(MonoTime from, MonoTime to) const {
        for (std::size_t run = 1; run < starts_.size(); ++run) {
            if (ended_daemon_[run - 1] <= from && from <= to && to <= starts_[run]) return true;
        }
        return false;
    }

    struct Talker {
        Application* application{nullptr};
        ModelWriter* writer{nullptr};
        MonoTime started{};
        std::optional<MonoTime> ended;
        bool farewell{false};
    };
    struct Listener {
        const AppReader* reader{nullptr};
        const Application* application{nullptr};
    };
    // Between the daemon and an application.
    struct Cut {
        const Application* application{nullptr};
        MonoTime since{};
        std::optional<MonoTime> healed{};
        bool from_everybody{false};
    };

    std::uint64_t below(std::uint64_t bound) { return random_() % bound; }
    LinkConditions conditions() {
        LinkConditions link;
        const std::uint64_t kind = below(4);
        if (kind == 1) link.loss = 0.2;
        if (kind == 2) link.max_delay = 8ms;
        if (kind == 3) link = {0.1, 0.2, 50us, 4ms};
        return link;
    }
    VendorId any_vendor() { return below(2) == 0 ? vendor::eprosima : vendor::eclipse; }

    Application& start_application(VendorId vendor) {
        if (with_.enclaves != nullptr) {
            world_.application_credentials =
                added_() % 2 == 0 ? with_.enclaves->below : with_.enclaves->above;
        }
        return world_.start_application(vendor);
    }

    void act() {
        switch (below(9)) {
            case 0:
                return start_talker();
            case 1:
            case 2:
                return write();
            case 3:
            case 4:
                return start_listener();
            case 5:
                return end_talker();
            case 6:
                return end_daemon();
            case 7:
                if (below(2) == 0) return cut();
                std::ignore = heal();
                return;
            default:
                return start_daemon();
        }
    }
    void start_talker() {
        if (talkers_.size() >= 4) return write();
        const bool is_silent = with_.silence && added_() % 2 == 0;
        const VendorId vendor = !is_silent ? any_vendor() : below(2) == 0 ? dust_dds : rust_dds;
        Application& application = start_application(vendor);
        EndpointChoice choice;
        // It says nothing that anybody could follow, and is served like the others.
        if (added_() % 4 == 0)
            choice.service = DurabilityServiceQos{{-1, 0}, {HistoryKind::keep_last, 0}, {-7, 0, 0}};
        talkers_.push_back({&application,
                            &world_.create_writer(application, choice),
                            world_.now().mono,
                            {},
                            false});
        world_.run(Duration{static_cast<std::int64_t>(below(300'000'000))});
        world_.write(*talkers_.back().writer, 1 + static_cast<int>(below(30)));
    }
    void write() {
        for (Talker& talker : talkers_) {
            if (!talker.ended) world_.write(*talker.writer, static_cast<int>(below(10)));
        }
    }
    void start_listener() {
        Application* application = nullptr;
        if (!applications_.empty() && below(2) == 0)
            application = applications_[below(applications_.size())];
        if (application == nullptr) {
            if (applications_.size() >= 5) return;
            application = &start_application(any_vendor());
            applications_.push_back(application);
        }
        // What it is given live before the daemon can know of it, the daemon cannot know of either.
        if (is_apart(*application)) return;
        const std::uint64_t several = below(6) == 0 ? 2 + below(3) : 1;
        for (std::uint64_t i = 0; i < several; ++i) {
            if (i != 0) world_.run(Duration{static_cast<std::int64_t>(below(5'000'000))});
            // Now and then of another participant of that process.
            const bool is_apart_in_it =
                application->readers().size() > 1 && added_() % 4 == 0 &&
                application->readers().front()->data.vendor == vendor::eclipse;
            Application& participant =
                is_apart_in_it ? world_.start_participant(*application) : *application;
            listeners_.push_back({&world_.create_reader(participant, {}), application});
        }
    }
    // Cut off from the daemon, or perhaps not met again yet.
    [[nodiscard]] bool is_apart(const Application& application) const {
        return std::ranges::any_of(cuts_, [&](const Cut& cut) {
            return cut.application == &application &&
                   (!cut.healed || world_.now().mono - *cut.healed < time_to_meet_again);
        });
    }
    void cut() {
        const Application* application = nullptr;
        if (below(2) == 0 && !talkers_.empty()) {
            const Talker& talker = talkers_[below(talkers_.size())];
            if (!talker.ended) application = talker.application;
        } else if (!applications_.empty()) {
            application = applications_[below(applications_.size())];
        }
        if (application == nullptr || is_apart(*application)) return;
        cuts_.push_back({application, world_.now().mono, {}});
        world_.cut(*application);
        // Sometimes longer than every lease.
        if (below(3) == 0) world_.run(40s);
    }
    // False when nobody is cut off.
    bool heal() {
        for (Cut& cut : cuts_) {
            if (cut.healed) continue;
            cut.healed = world_.now().mono;
            cut.from_everybody ? world_.rejoin(*cut.application) : world_.restore(*cut.application);
            return true;
        }
        return false;
    }
    void forge() {
        for (std::uint64_t i = below(4); i > 0; --i) {
            const auto which = static_cast<std::uint8_t>(below(3));
            world_.forge(announcement(
                made_up_participant(which, Locator::udp_v4(0x0a0000f0U + which, 7410))));
        }
        for (const Talker& talker : talkers_) {
            const auto kind = static_cast<Forgery>(below(forgery_count));
            // Two that agree are believed.
            if (!forged_.emplace(&talker.writer->guid(), kind).second) continue;
            const auto ahead = static_cast<std::int64_t>(below(4));
            world_.forge(test::forge(kind, talker.writer->guid(), talker.writer->last() + ahead));
            world_.run(Duration{static_cast<std::int64_t>(below(2'000'000))});
        }
    }
    void enter_lift() {
        if (applications_.empty()) return;
        const Application* application = applications_[below(applications_.size())];
        if (is_apart(*application)) return;
        cuts_.push_back({application, world_.now().mono, {}, true});
        world_.isolate(*application);
        world_.run(Duration{static_cast<std::int64_t>(below(3'000'000'000))});
        for (int i = 0; i < 3; ++i)
            act();
        world_.run(30s);
        if (below(2) == 0) heal();
    }
    void end_talker() {
        for (Talker& talker : talkers_) {
            if (talker.ended || below(2) == 0) continue;
            talker.ended = world_.now().mono;
            talker.farewell = below(2) == 0;
            return world_.end_application(*talker.application,
                                          talker.farewell ? Ending::farewell : Ending::killed);
        }
    }
    void end_daemon() {
        if (!world_.has_daemon()) return;
        const bool power_fails = with_.hardships && below(3) == 0;
        const Ending orderly = below(2) == 0 ? Ending::killed : Ending::stopped;
        world_.end_daemon(power_fails ? Ending::power_cut : orderly);
        if (!withdrawn_) ended_daemon_.push_back(world_.now().mono);
        if (!power_fails) return;
        power_cuts_.push_back(world_.now().mono);
        // A machine takes its time to start, and peers have forgotten it by then.
        world_.run(40s);
        start_daemon();
        world_.run(1ms);
        // What was acknowledged is on disk.
        if (expires()) return;
        for (const Talker& talker : talkers_)
            lost_ += judge_record(
                talker, "acknowledged", static_cast<std::int64_t>(talker.writer->kept().size()));
    }
    void start_daemon() {
        if (world_.has_daemon()) return;
        world_.start_daemon();
        if (!withdrawn_) starts_.push_back(world_.now().mono);
    }
    // In force at once, or with the next start.
    void change_room(std::uint64_t samples) {
        world_.config.limits.total_samples = samples;
        if (!world_.has_daemon()) return;
        std::ignore = world_.run_until([&] { return world_.daemon().service().serving(); }, 10s);
        std::ignore = world_.reload();
    }
    void stall_or_answer() {
        if (!world_.has_daemon()) return;
        world_.daemon().disk_hangs = below(4) == 0;
    }
    [[nodiscard]] bool expires() const {
        return world_.config.default_contract.cleanup_delay != infinite_duration;
    }
    // The daemon has so many samples of the writer at least.
    std::string judge_record(const Talker& talker, std::string_view what, std::int64_t samples) {
        std::int64_t retained = 0;
        for (const WriterStatus& writer : world_.daemon().status().writers) {
            if (writer.guid == talker.writer->guid())
                retained = static_cast<std::int64_t>(writer.retained_samples);
        }
        if (retained >= samples) return {};
        return fmt::format("{} ms: of {} samples that {} has {} only {} are recorded\n",
                           since_start(world_.now().mono),
                           samples,
                           to_string(talker.writer->guid()),
                           what,
                           retained);
    }
    // What is kept of it expires one day.
    bool has_date(const Talker& talker) {
        const std::vector<WriterStatus> writers = world_.daemon().status().writers;
        return std::ranges::any_of(writers, [&](const WriterStatus& writer) {
            return writer.guid == talker.writer->guid() && writer.retired;
        });
    }
    // To readers and writers, a daemon that does not serve their topic is one that is away.
    void reload() {
        if (!world_.has_daemon() || !world_.daemon().service().serving()) return;
        auto& rules = world_.config.topics;
        if (withdrawn_) {
            rules.erase(rules.begin());
        } else {
            TopicRule never;
            never.serve = ServeKind::never;
            never.origin = "durabilityd.yaml:1";
            rules.insert(rules.begin(), never);
        }
        std::ignore = world_.reload();
        (withdrawn_ ? starts_ : ended_daemon_).push_back(world_.now().mono);
        withdrawn_ = !withdrawn_;
    }

    // To readers the daemon ends and another one comes that knows what they were given.
    void replace_participants() {
        if (!world_.has_daemon()) return;
        SimDaemon& daemon = world_.daemon();
        if (below(3) == 0) {
            daemon.disk_hangs = !daemon.disk_hangs;
            world_.run(Duration{static_cast<std::int64_t>(below(20'000'000))});
        }
        if (!daemon.service().serving()) return;
        const MonoTime time = world_.now().mono;
        world_.replace_participants();
        withdrawals_.push_back(time);
        ended_daemon_.push_back(time);
        starts_.push_back(time);
    }

    static std::int64_t since_start(MonoTime time) { return (time - MonoTime{1h}) / 1ms; }

    // A writer ended within the handover window after the reader came (semantics.md, section 7), or
    // could not be asked then: for the daemon that is the same.
    [[nodiscard]] bool in_window(const AppReader& reader, const Talker& talker) const {
        if (lost_after(reader.created, talker) || cut_off(*talker.application, reader.created))
            return true;
        // A daemon that was away then, or ended before the window did, meets the reader anew: of a
        // writer that is not there by then it cannot know what the reader was given.
        return std::ranges::any_of(starts_, [&](MonoTime start) {
            return start > reader.created && !decided_before(reader, start) &&
                   ((talker.ended && *talker.ended >= reader.created &&
                     *talker.ended < start + handover_and_margin) ||
                    cut_off(*talker.application, start));
        });
    }
    // The writer has ended, and no run of the daemon has seen it for as long as processes need to
    // meet.
    [[nodiscard]] bool ends_unconfirmed(const Talker& talker) const {
        if (!talker.ended) return false;
        for (std::size_t run = 0; run < starts_.size(); ++run) {
            const MonoTime end = run < ended_daemon_.size()
                                     ? std::min(ended_daemon_[run], *talker.ended)
                                     : *talker.ended;
            if (end - std::max(starts_[run], talker.started) >= short_stay) return false;
        }
        return true;
    }
    // The reader existed at a writer's end. In a Cyclone DDS process, the resend to such a reader
    // also reaches one that starts just afterwards.
    [[nodiscard]] bool may_get_resend(const Listener& listener, MonoTime end) const {
        const bool shares = listener.reader->data.vendor == vendor::eclipse &&
                            listener.reader->created - end < handover_and_margin;
        return std::ranges::any_of(listeners_, [&](const Listener& one) {
            return one.reader->created <= end &&
                   (&one == &listener || (shares && one.application == listener.application));
        });
    }
    [[nodiscard]] static bool lost_after(MonoTime begin, const Talker& talker) {
        return talker.ended && *talker.ended >= begin &&
               *talker.ended - begin < handover_and_margin;
    }
    // Some run of the daemon before that start was there for a whole window of the reader.
    [[nodiscard]] bool decided_before(const AppReader& reader, MonoTime start) const {
        for (std::size_t run = 0; run < ended_daemon_.size() && starts_[run] < start; ++run) {
            const MonoTime begin = std::max(starts_[run], reader.created);
            if (ended_daemon_[run] - begin >= handover_and_margin) return true;
        }
        return false;
    }
    // In a lift, at a time that the daemon saw; and it was there for long enough to miss the
    // reader. A daemon that was away takes who is there when it is back for one that always was.
    [[nodiscard]] bool was_in_lift(const Application& application, MonoTime time) const {
        return std::ranges::any_of(cuts_, [&](const Cut& cut) {
            return cut.application == &application && cut.from_everybody && cut.healed &&
                   cut.since < time && time < *cut.healed && was_noticed(cut, time);
        });
    }
    [[nodiscard]] bool was_noticed(const Cut& cut, MonoTime time) const {
        for (std::size_t run = 0; run < starts_.size(); ++run) {
            const bool has_ended = run < ended_daemon_.size();
            const MonoTime begin = std::max(starts_[run], cut.since);
            const MonoTime end =
                has_ended ? std::min(ended_daemon_[run], *cut.healed) : *cut.healed;
            if (begin < time && time < end && end - begin > lease_and_margin) return true;
        }
        return false;
    }
    // Processes have forgotten a daemon that is away for longer than its lease. What it then sends
    // to one reader of a Cyclone DDS process reaches those that were there before once more.
    [[nodiscard]] bool was_forgotten(const AppReader& reader) const {
        for (std::size_t run = 1; run < starts_.size(); ++run) {
            const bool was_long = starts_[run] - ended_daemon_[run - 1] > daemon_lease;
            if (was_long && reader.created < starts_[run]) return true;
        }
        return false;
    }
    // At some time from `begin` to the end of a window that began then.
    [[nodiscard]] bool cut_off(const Application& application, MonoTime begin) const {
        return std::ranges::any_of(cuts_, [&](const Cut& cut) {
            return cut.application == &application && cut.since - begin < handover_and_margin &&
                   (!cut.healed || begin - *cut.healed < time_to_meet_again);
        });
    }
    // Such a writer sends a restarted daemon no HEARTBEAT before its next sample. So the daemon
    // cannot know what it holds for a reader that is served before that sample.
    [[nodiscard]] bool is_silent_since_restart(const AppReader& reader,
                                               const Talker& talker) const {
        const VendorId vendor = talker.application->vendor();
        const auto hides_history = [&](MonoTime start) {
            const auto shows_history = [&](const auto& written) {
                return start < written.second &&
                       written.second < std::max(start + 1s, reader.created);
            };
            return talker.started < start && !decided_before(reader, start) &&
                   std::ranges::none_of(talker.writer->written(), shows_history);
        };
        return (vendor == dust_dds || vendor == rust_dds) &&
               std::ranges::any_of(starts_, hides_history);
    }
    // Packet loss can take four probes in a row, which looks like an outage of the reader. A writer
    // that ends within 4 s cannot repair that, so the daemon resends the samples of that time. With
    // lifts, readers are probed throughout, and such outages can extend a window to 15 s.
    [[nodiscard]] bool may_follow_lost_probes(const AppReader& reader, const Talker& talker) const {
        if (link_.loss == 0 || !talker.ended || *talker.ended < reader.created) return false;
        const Duration unrepaired = with_.lifts ? 16s : 4s;
        return std::ranges::all_of(talker.writer->written(), [&](const auto& written) {
            const SampleId id{talker.writer->guid(), SequenceNumber{written.first}};
            return *talker.ended - written.second < unrepaired ||
                   std::ranges::count(reader.received, id, &Delivered::id) < 2;
        });
    }
    // Then that writer's samples may come twice; at readers of one Cyclone DDS process, where what
    // is sent to one reaches the others, also those of others, and to readers that come while
    // another one's window is not over.
    [[nodiscard]] bool duplicates_allowed(const Listener& listener, const Talker& talker) const {
        if (in_window(*listener.reader, talker) ||
            is_silent_since_restart(*listener.reader, talker) ||
            may_follow_lost_probes(*listener.reader, talker))
            return true;
        // Writers that live meet it anew, and send it their history again.
        if (std::ranges::any_of(cuts_, [&](const Cut& cut) {
                return cut.from_everybody && cut.application == listener.application;
            })) {
            return true;
        }
        // It was gone before everybody need have met it, or met it again.
        if ((ends_unconfirmed(talker) && may_get_resend(listener, *talker.ended)) ||
            cut_off(*talker.application, talker.started)) {
            return true;
        }
        // It was out of the daemon's reach, which cannot know what writers gave it that ended then,
        // or were out of reach as well, nor what it had of the last seconds before.
        const auto is_gone_after = [&](MonoTime time) {
            return (talker.ended && *talker.ended >= time) ||
                   std::ranges::any_of(cuts_, [&](const Cut& cut) {
                       return cut.application == talker.application && cut.since >= time;
                   });
        };
        if (std::ranges::any_of(cuts_, [&](const Cut& cut) {
                return cut.application == listener.application && is_gone_after(cut.since - 3s);
            })) {
            return true;
        }
        // The daemon went down before a probe could show that the reader was reachable at the
        // writer's end.
        const auto follows_end = [&](MonoTime time) {
            return talker.ended && *talker.ended <= time && time < *talker.ended + 1s;
        };
        if (std::ranges::any_of(ended_daemon_, follows_end)) return true;
        // What a reader had lay in records that need not be on disk.
        if (std::ranges::any_of(power_cuts_,
                                [&](MonoTime time) { return time > listener.reader->created; })) {
            return true;
        }
        // What was on its way when the topic was taken out of the rules, or the participants were
        // replaced, and not acknowledged, comes from another endpoint then.
        if (std::ranges::any_of(withdrawals_, [&](MonoTime time) {
                return time > listener.reader->created && !decided_before(*listener.reader, time);
            })) {
            return true;
        }
        // The daemon heard late of the reader: what is live for the reader is history for it.
        const auto late = [&](MonoTime start) {
            return start > listener.reader->created && !decided_before(*listener.reader, start) &&
                   cut_off(*listener.application, start);
        };
        // Nor was there a topic to know it for before the first writer came.
        if (cut_off(*listener.application, listener.reader->created) ||
            cut_off(*listener.application, talkers_.front().started) ||
            std::ranges::any_of(starts_, late)) {
            return true;
        }
        if (listener.reader->data.vendor != vendor::eclipse) return false;
        if (was_forgotten(*listener.reader)) return true;
        return std::ranges::any_of(listeners_, [&](const Listener& sibling) {
            return &sibling != &listener && sibling.application == listener.application &&
                   std::ranges::any_of(talkers_, [&](const Talker& lost) {
                       return in_window(*sibling.reader, lost) &&
                              (!lost.ended ||
                               listener.reader->created - *lost.ended < handover_and_margin);
                   });
        });
    }

    std::string judge(const Listener& listener) {
        const AppReader& reader = *listener.reader;
        std::string complaint;
        for (const Talker& talker : talkers_) {
            const Guid& guid = talker.writer->guid();
            std::map<std::int64_t, int> times;
            std::int64_t previous = 0;
            bool ascending = true;
            for (const Delivered& sample : reader.received) {
                if (sample.id.writer != guid) continue;
                ++times[sample.id.number.value];
                ascending = ascending && sample.id.number.value > previous;
                previous = sample.id.number.value;
                if (!sample.intact) complaint += "damaged ";
            }
            const bool lenient = duplicates_allowed(listener, talker);
            const bool twice =
                std::ranges::any_of(times, [](const auto& entry) { return entry.second > 1; });
            std::string missing;
            for (const auto& [number, written] : talker.writer->written()) {
                const auto kept = talker.writer->kept().find(number);
                const bool was_kept =
                    kept != talker.writer->kept().end() && kept->second < reader.created;
                const bool came_meanwhile = kept != talker.writer->kept().end() &&
                                            was_in_lift(*listener.application, kept->second);
                const bool is_owed = !talker.ended || ((was_kept || came_meanwhile) && !expires());
                if (is_owed && !times.contains(number)) missing += fmt::format("{} ", number);
            }
            if ((twice || !ascending) && !lenient) complaint += "not once and in order; ";
            if (!is_in_order(reader, guid)) complaint += "a sample first came behind a later one; ";
            if (!missing.empty()) complaint += fmt::format("missing {}; ", missing);
            if (complaint.empty()) continue;
            return fmt::format(
                "{} of {} at {} (created {} ms, writer ended {} ms, daemon ended {}): {}\n",
                complaint,
                to_string(guid),
                to_string(reader.data.guid),
                since_start(reader.created),
                talker.ended ? since_start(*talker.ended) : -1,
                ended_daemon_.size(),
                reader.numbers_of(guid));
        }
        return complaint;
    }

    std::mt19937_64 random_;
    // For what schedules learned to do later: those of old seeds stay what they were.
    std::mt19937_64 added_;
    Ingredients with_;
    bool withdrawn_{false};  // by the rules in force
    std::string lost_;       // after power cuts
    LinkConditions link_;
    World world_;
    std::vector<Talker> talkers_;
    std::vector<Application*> applications_;
    std::vector<Listener> listeners_;
    std::vector<MonoTime> starts_;  // of the daemon, and the ends of these runs
    std::vector<MonoTime> ended_daemon_;
    std::vector<MonoTime> withdrawals_;  // by a reload, or with the participants
    std::vector<MonoTime> power_cuts_;
    std::vector<Cut> cuts_;
    std::set<std::pair<const Guid*, Forgery>> forged_;
};

// Plays the schedules, and also fails when pairs get a duplicate more often than `duplicates`
// allows. The rates are of the seeds from 10,000,001.
template <class Choose>
void play(std::uint64_t usual, const oracle::Rate& duplicates, const Choose& ingredients_of) {
    Tally tally;
    oracle::EventCount duplicated;
    std::size_t played = 0;
    run_schedules(usual, [&](std::uint64_t seed) {
        Schedule schedule(seed, ingredients_of(seed));
        std::string complaint = schedule.run();
        const std::uint64_t before = tally.duplicated;
        schedule.count(tally);
        duplicated.add_seed(tally.duplicated - before);
        ++played;
        return complaint;
    });
    WARN(fmt::format("duplicates: {} of {} pairs, {}, {} of them unobserved",
                     tally.duplicated,
                     tally.pairs,
                     text_of(duplicated.rate(played)),
                     tally.unobserved));
    CHECK(duplicated.excess(duplicates, played) == "");
}

}  // namespace

TEST_CASE("whatever happens, every reader has what it is entitled to, once and in order",
          "[generator]") {
    play(2'000, {744, 4.6, 1'500}, [](std::uint64_t) { return Ingredients{}; });
}

// Daemon and writer lost within one window; a living writer that was met too late after a restart;
// a reader that appears while its sibling has not yet answered.
TEST_CASE("schedules in which a reader once had too little or too much") {
    for (const std::uint64_t seed : {55'257U, 111'660U, 300'013U, 302'715U, 305'238U}) {
        INFO("DURABILITYD_SIM_SEED=" << seed);
        CHECK(Schedule(seed).run() == "");
    }
}

TEST_CASE("a restarted daemon waits for a writer whose announcement is lost for 4 s") {
    CHECK(Schedule(780'197'771, {.forgeries = true}).run() == "");
}

TEST_CASE("and so it is while disks stall, the power fails and what is gone expires",
          "[generator]") {
    play(500, {657, 5.3, 1'500}, [](std::uint64_t seed) {
        return Ingredients{.reloads = seed % 2 == 0, .hardships = true};
    });
}

TEST_CASE("and so it is while the daemon has to become other participants", "[generator]") {
    play(500, {810, 5.0, 1'500}, [](std::uint64_t) { return Ingredients{.replacements = true}; });
}

TEST_CASE("and so it is while the store has no room, and has room again", "[generator]") {
    play(500, {661, 4.2, 1'500}, [](std::uint64_t) { return Ingredients{.fills = true}; });
}

TEST_CASE("and so it is while readers are out of everybody's reach, and back", "[generator]") {
    play(500, {1'047, 4.9, 1'500}, [](std::uint64_t) { return Ingredients{.lifts = true}; });
}

TEST_CASE("schedules in which lost probes look like an outage just before a writer's end") {
    for (const std::uint64_t seed : {605'929'200U, 605'929'311U}) {
        INFO("DURABILITYD_SIM_SEED=" << seed);
        CHECK(Schedule(seed, {.lifts = true}).run() == "");
    }
}

TEST_CASE("and so it is while the daemon has no time", "[generator]") {
    play(500, {708, 5.0, 1'500}, [](std::uint64_t seed) {
        return Ingredients{.reloads = seed % 4 == 0, .haste = true};
    });
}

TEST_CASE("and so it is while somebody forges messages", "[generator]") {
    play(500, {642, 4.8, 1'500}, [](std::uint64_t seed) {
        return Ingredients{.reloads = seed % 4 == 0, .forgeries = true};
    });
}

TEST_CASE("and so it is where writers are silent once everything is acknowledged", "[generator]") {
    play(200, {735, 4.9, 1'500}, [](std::uint64_t) { return Ingredients{.silence = true}; });
}

TEST_CASE("and so it is under DDS Security", "[generator]") {
    const Enclaves enclaves;
    play(42, {765, 4.0, 200}, [&](std::uint64_t seed) {
        return Ingredients{.reloads = seed % 5 == 0,
                           .replacements = seed % 7 == 0,
                           .lifts = seed % 2 == 0,
                           .forgeries = seed % 3 == 0,
                           .enclaves = &enclaves};
    });
}

TEST_CASE("a secured schedule in which a retracted reader once returned without its keys") {
    const Enclaves enclaves;
    CHECK(Schedule(875, {.reloads = true, .replacements = true, .enclaves = &enclaves}).run() ==
          "");
}

TEST_CASE("and so it is when several of these come together", "[generator]") {
    play(500, {715, 5.3, 1'500}, [](std::uint64_t seed) {
        return Ingredients{.reloads = seed % 2 == 0,
                           .replacements = seed % 3 != 0,
                           .fills = seed % 5 < 3,
                           .hardships = seed % 7 < 4,
                           .forgeries = seed % 11 < 5};
    });
}

}  // namespace random_test
