// Topics that come and go, at random: while the store is read and while the disk is full, between
// reloads, over restarts, kills and changes of address. Whatever happens, the daemon serves in the
// end, has what it acknowledged, and nothing of topics that nobody needs.
#include "sim/schedules.hpp"
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <random>
#include <set>
#include <string>

namespace random_topics_test {

using namespace durability;
using namespace durability::test;

namespace {

// Peers that hear nothing for longer take the daemon for gone.
constexpr Duration longest_absence = 15s;

class TopicSchedule {
  public:
    explicit TopicSchedule(std::uint64_t seed)
        : random_(seed), is_gentle_(below(2) == 0), world_(seed, conditions()) {
        TopicRule passing = world_.config.topics.front();
        passing.topic = "passing *";
        passing.contract.cleanup_delay = 3s;
        world_.config.topics.insert(world_.config.topics.begin(), passing);
    }

    // Empty when everything is as it should be.
    std::string run() {
        start_daemon();
        const int steps = 10 + static_cast<int>(below(20));
        for (int step = 0; step < steps; ++step) {
            act();
            world_.run(Duration{static_cast<std::int64_t>(below(1'500'000'000))});
            if (world_.has_daemon()) world_.daemon().service().check_invariants();
            if (!world_.has_daemon() && world_.now().mono - ended_ > longest_absence)
                start_daemon();
        }
        free_disk();
        start_daemon();
        if (is_withdrawn_) withdraw_or_serve();
        // Leases of the dead, the time that passing topics are kept, and the sweeps after it.
        world_.run(200s);
        judge_groups();
        judge_samples();
        if (complaint_.empty()) return {};
        for (const Event& event : world_.daemon().events())
            complaint_ += to_line(event) + "\n";
        return complaint_;
    }

  private:
    struct Talker {
        std::string topic;
        Application* application{nullptr};
        ModelWriter* writer{nullptr};
        bool lives{true};
    };

    std::uint64_t below(std::uint64_t bound) { return random_() % bound; }
    LinkConditions conditions() {
        LinkConditions link;
        if (below(3) == 0) link.loss = 0.1;
        return link;
    }

    void act() {
        switch (below(10)) {
            case 0:
            case 1:
            case 2:
                return start_talker();
            case 3:
            case 4:
                return write();
            case 5:
                return end_talker();
            case 6:
                return below(2) == 0 ? fill_disk() : free_disk();
            case 7:
                return end_daemon();
            case 8:
                return reload();
            default:
                return start_daemon();
        }
    }
    void start_talker() {
        if (talkers_.size() >= 12) return write();
        const bool fast = below(2) == 0;
        EndpointChoice choice;
        choice.topic = fmt::format("{} {}", below(2) == 0 ? "passing" : "lasting", talkers_.size());
        // Cyclone DDS, TRANSIENT: what it holds for a reader of ours that goes is lost.
        if (!fast && is_gentle_) choice.durability = DurabilityKind::transient;
        Application& application =
            world_.start_application(fast ? vendor::eprosima : vendor::eclipse);
        talkers_.push_back(
            {choice.topic, &application, &world_.create_writer(application, choice)});
    }
    void write() {
        for (const Talker& talker : talkers_) {
            // Who serves no history keeps nothing before there is a reader.
            const bool is_heard = talker.writer->serves_history() || talker.writer->matched() > 0;
            if (talker.lives && is_heard) world_.write(*talker.writer, static_cast<int>(below(6)));
        }
    }
    void end_talker() {
        for (Talker& talker : talkers_) {
            if (!talker.lives || below(3) != 0) continue;
            talker.lives = false;
            return world_.end_application(*talker.application,
                                          below(2) == 0 ? Ending::farewell : Ending::killed);
        }
    }
    void fill_disk() {
        if (world_.has_daemon()) world_.files().fail_all(Call::write, ENOSPC);
    }
    void free_disk() { world_.files().fail_all(Call::write, {}); }
    void end_daemon() {
        if (!world_.has_daemon()) return;
        free_disk();
        world_.end_daemon(below(2) == 0 ? Ending::killed : Ending::stopped);
        ended_ = world_.now().mono;
        if (!is_gentle_ && below(2) == 0) world_.move_daemon();
    }
    void start_daemon() {
        if (world_.has_daemon()) return;
        world_.load_delay = Duration{static_cast<std::int64_t>(below(2) * below(800'000'000))};
        world_.start_daemon();
    }
    void reload() {
        if (!world_.has_daemon()) return;
        if (!is_gentle_ && below(2) == 0) return withdraw_or_serve();
        world_.config.limits.lost_processes = 1 + below(100);
        std::ignore = world_.reload();
    }
    void withdraw_or_serve() {
        auto& rules = world_.config.topics;
        if (is_withdrawn_) {
            rules.erase(rules.begin());
        } else {
            TopicRule never;
            never.topic = fmt::format("* {}*", below(10));
            never.serve = ServeKind::never;
            never.origin = "durabilityd.yaml:1";
            rules.insert(rules.begin(), never);
        }
        is_withdrawn_ = !is_withdrawn_;
        if (world_.has_daemon()) std::ignore = world_.reload();
    }

    void judge_groups() {
        SimDaemon& daemon = world_.daemon();
        if (!daemon.service().serving()) complaint_ += "does not serve\n";
        const DomainStatus status = daemon.status();
        for (const TopicStatus& topic : status.topics) {
            const bool is_written = std::ranges::any_of(talkers_, [&](const Talker& talker) {
                return talker.lives && talker.topic == topic.topic;
            });
            if (topic.retained_samples == 0 && !is_written)
                complaint_ += fmt::format("{} is still there\n", topic.topic);
        }
        if (daemon.service().groups().size() != status.topics.size())
            complaint_ += fmt::format("serves {} groups, and has {}\n",
                                      daemon.service().groups().size(),
                                      status.topics.size());
        std::set<std::string> folders;
        for (const std::string& file : world_.files().files()) {
            const std::string folder = file.substr(0, file.rfind('/'));
            if (folder != "/disk/0" && folder != "/run/0") folders.insert(folder);
        }
        // One comes with the first sample, and goes with the topic.
        const auto kept = std::ranges::count_if(
            status.topics, [](const TopicStatus& topic) { return topic.retained_samples > 0; });
        if (folders.size() < static_cast<std::size_t>(kept) ||
            folders.size() > status.topics.size()) {
            complaint_ += fmt::format("{} folders for {} topics, {} of them with samples\n",
                                      folders.size(),
                                      status.topics.size(),
                                      kept);
        }
    }
    void judge_samples() {
        Application& listener = world_.start_application(vendor::eprosima);
        std::vector<const AppReader*> readers;
        for (const Talker& talker : talkers_)
            readers.push_back(&world_.create_reader(listener, {.topic = talker.topic}));
        world_.run(20s);
        for (std::size_t i = 0; i < talkers_.size(); ++i) {
            const Talker& talker = talkers_[i];
            std::set<std::int64_t> wanted;
            for (const auto& [number, when] : talker.writer->written()) {
                const bool is_kept = talker.writer->kept().contains(number);
                if (talker.lives && !is_kept)
                    complaint_ += fmt::format("{}: {} is not kept\n", talker.topic, number);
                if (talker.lives || (is_kept && talker.topic.starts_with("lasting")))
                    wanted.insert(number);
            }
            std::set<std::int64_t> had;
            for (const Delivered& sample : readers[i]->received) {
                if (!had.insert(sample.id.number.value).second)
                    complaint_ +=
                        fmt::format("{}: {} came twice\n", talker.topic, sample.id.number.value);
            }
            for (const std::int64_t number : wanted) {
                if (!had.contains(number))
                    complaint_ += fmt::format("{}: {} is missing\n", talker.topic, number);
            }
        }
    }

    std::mt19937_64 random_;
    bool is_gentle_;  // no writer has reason to think that a reader of ours is gone
    World world_;
    std::vector<Talker> talkers_;
    MonoTime ended_{};
    bool is_withdrawn_{false};
    std::string complaint_;
};

}  // namespace

TEST_CASE("topics come and go at random, and the daemon has those that are needed", "[generator]") {
    run_schedules(500, [](std::uint64_t seed) { return TopicSchedule(seed).run(); });
}

}  // namespace random_topics_test
