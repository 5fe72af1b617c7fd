// What is kept of samples that cannot be delivered yet: fragments, samples out of order, numbers
// that will not come, coherent sets.
#include "refusal/explorer.hpp"

#include "rtps/absent_ranges.hpp"
#include "rtps/fragment_buffer.hpp"
#include "rtps/held_samples.hpp"
#include "service/core/coherent_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace receiving_refusal_test {

using namespace durability;
using namespace durability::test;
using namespace std::chrono_literals;

namespace {

constexpr std::array writers{1, 2};
constexpr std::array numbers{1, 2, 3};

Guid writer_guid(int number) {
    return {GuidPrefix{{1, 0x0f, static_cast<std::uint8_t>(number)}}, EntityId{0x00000103}};
}

// Who wants to keep something while there is no room: what may give way, the first one first.
// Nothing gives way when all of it is not enough.
template <class Fits, class Item>
bool make_room(std::map<std::pair<int, int>, Item>& items,
               const std::vector<std::pair<int, int>>& may_go,
               Fits fits) {
    auto left = items;
    for (auto next = may_go.begin(); !fits(left); ++next) {
        if (next == may_go.end()) return false;
        left.erase(*next);
    }
    items = left;
    return true;
}

// --- fragments

class Fragments {
  public:
    static constexpr std::uint16_t piece = 10;

    Verdict add(int writer, int number, std::uint32_t size, std::uint32_t which) {
        const Buffer octets(piece, static_cast<std::uint8_t>(which));
        wire::DataFrag fragment;
        fragment.number = SequenceNumber{number};
        fragment.first = FragmentNumber{which};
        fragment.count = 1;
        fragment.fragment_size = piece;
        fragment.sample_size = size;
        fragment.payload = octets;
        const Verdict verdict{!model_add({writer, number}, size, which),
                              is_refusal(buffer_.add(source(writer), fragment, {}, now_).verdict)};
        return verdict;
    }
    Verdict deliver(int writer, int through) {
        buffer_.erase_through(source(writer), SequenceNumber{through});
        std::erase_if(model_, [&](const auto& item) {
            return item.first.first == writer && item.first.second <= through;
        });
        return {};
    }
    Verdict wait(Duration time) {
        now_ += time;
        return {};
    }

    [[nodiscard]] std::string state() const {
        std::string text = told();
        for (const auto& [name, sample] : model_) {
            text += is_old(sample) ? " old" : is_silent(sample) ? " silent" : " fresh";
            if (sample.is_confirmed) text += " and confirmed";
        }
        return text;
    }
    std::string check() {
        std::string expected = fmt::format("{} octets", octets_in(model_));
        for (const auto& [name, sample] : model_) {
            expected += fmt::format(", {}/{} misses", name.first, name.second);
            for (std::uint32_t which = 1; which <= sample.size / piece; ++which) {
                if (!sample.have.contains(which)) expected += fmt::format(" {}", which);
            }
        }
        if (told() != expected) return told() + ", and there should be " + expected;
        for (const int writer : writers)
            buffer_.erase(source(writer));
        model_.clear();
        if (buffer_.assemblies() != 0 || buffer_.bytes() != 0) return "something is left";
        for (const auto& [writer, number] : {std::pair{1, 1}, {1, 2}, {2, 1}}) {
            if (add(writer, number, 20, 1).is_refused) return "there is less room";
        }
        return add(2, 2, 20, 1).is_refused ? "" : "there is more room";
    }

  private:
    using Name = std::pair<int, int>;  // writer and number
    struct Sample {
        std::uint32_t size{0};
        std::set<std::uint32_t> have;
        MonoTime last{};
        bool is_confirmed{false};
    };
    using Samples = std::map<Name, Sample>;

    static rtps::FragmentSource source(int writer) {
        return {EntityId{0x00000104}, writer_guid(writer)};
    }
    static rtps::FragmentLimits limits() {
        rtps::FragmentLimits limits;
        limits.assemblies = 3;
        limits.assemblies_per_writer = 2;
        limits.bytes = 100;
        limits.timeout = 10s;
        limits.restart_after = 100ms;
        return limits;
    }
    static bool is_refusal(rtps::FragmentVerdict verdict) {
        return verdict == rtps::FragmentVerdict::no_room ||
               verdict == rtps::FragmentVerdict::mismatch ||
               verdict == rtps::FragmentVerdict::too_large;
    }
    static std::uint32_t octets_in(const Samples& samples) {
        std::uint32_t sum = 0;
        for (const auto& [name, sample] : samples)
            sum += sample.size;
        return sum;
    }
    [[nodiscard]] bool is_old(const Sample& sample) const { return now_ - sample.last >= 10s; }
    [[nodiscard]] bool is_silent(const Sample& sample) const { return now_ - sample.last >= 100ms; }

    // False: refused.
    bool model_add(Name name, std::uint32_t size, std::uint32_t which) {
        const auto known = model_.find(name);
        if (known == model_.end() || known->second.size != size) {
            if (known != model_.end() && known->second.is_confirmed && !is_silent(known->second))
                return false;
            Samples others = model_;
            others.erase(name);
            if (!make_room_for(name, size, others)) return false;
            model_ = others;
            model_[name].size = size;
        }
        Sample& sample = model_[name];
        if (sample.have.contains(which)) return true;
        sample.is_confirmed = !sample.have.empty();
        sample.have.insert(which);
        sample.last = now_;
        if (sample.have.size() == size / piece) model_.erase(name);
        return true;
    }
    bool make_room_for(Name name, std::uint32_t size, Samples& others) const {
        const auto fits = [&](const Samples& left) {
            Samples own = left;
            std::erase_if(own, [&](const auto& item) { return item.first.first != name.first; });
            return left.size() < 3 && own.size() < 2 &&
                   octets_in(own) + octets_in(left) + size <= 100;
        };
        if (fits(others)) return true;
        Samples left = others;
        std::erase_if(left, [this](const auto& item) { return is_old(item.second); });
        std::vector<Name> higher;
        for (const auto& [other, sample] : left) {
            if (other.first == name.first && other > name) higher.insert(higher.begin(), other);
        }
        if (!make_room(left, higher, fits)) return false;
        others = left;
        return true;
    }
    // What the buffer says it has.
    [[nodiscard]] std::string told() const {
        std::string text = fmt::format("{} octets", buffer_.bytes());
        for (const int writer : writers) {
            for (const int number : numbers) {
                rtps::FragmentBuffer copy = buffer_;
                const auto missing =
                    copy.ask(source(writer), SequenceNumber{number}, FragmentNumber{99}, {}, now_);
                if (!missing) continue;
                text += fmt::format(", {}/{} misses", writer, number);
                missing->for_each(
                    [&](FragmentNumber one) { text += fmt::format(" {}", one.value); });
            }
        }
        return text;
    }

    rtps::FragmentBuffer buffer_{limits()};
    MonoTime now_{1h};
    Samples model_;
};

// --- samples out of order

class Held {
  public:
    Verdict put(int writer, int number, std::size_t units) {
        rtps::HeldSamples& held = samples(writer);
        if (held.contains(SequenceNumber{number})) return {};
        const std::pair name{writer, number};
        std::vector<std::pair<int, int>> higher;
        for (const auto& [other, size] : model_) {
            if (other.first == writer && other > name) higher.insert(higher.begin(), other);
        }
        const bool has_room = make_room(model_, higher, [&](const auto& left) {
            std::size_t all = 0;
            std::size_t own = 0;
            std::size_t count = 0;
            for (const auto& [other, size] : left) {
                all += size;
                if (other.first != writer) continue;
                own += size;
                ++count;
            }
            return count < 2 && own + all + units <= capacity;
        });
        if (has_room) model_[name] = units;
        rtps::ReceivedSample sample;
        sample.number = SequenceNumber{number};
        sample.payload = Payload::owned(Buffer((units - 1) * unit));
        return {!has_room, !held.put(std::move(sample))};
    }
    Verdict take(int writer) {
        rtps::HeldSamples& held = samples(writer);
        if (held.empty()) return {};
        model_.erase({writer, static_cast<int>(held.take_first().number.value)});
        return {};
    }

    [[nodiscard]] std::string state() const { return told(); }
    std::string check() {
        std::size_t used = 0;
        std::string expected;
        for (const auto& [name, units] : model_) {
            used += units;
            expected += fmt::format("{}/{} ", name.first, name.second);
        }
        expected += fmt::format("in {} of {}", used * unit, capacity * unit);
        if (told() != expected) return told() + ", and there should be " + expected;
        for (const int writer : writers) {
            while (!samples(writer).empty())
                take(writer);
        }
        if (memory_.used != 0) return "something is left";
        for (const int writer : writers) {
            if (put(writer, 1, 1).is_refused) return "there is less room";
        }
        return put(1, 2, 3).is_refused ? "" : "there is more room";
    }

  private:
    static constexpr std::size_t unit = sizeof(rtps::ReceivedSample);  // what the smallest costs
    static constexpr std::size_t capacity = 5;
    [[nodiscard]] rtps::HeldSamples& samples(int writer) { return writer == 1 ? first_ : second_; }
    [[nodiscard]] std::string told() const {
        std::string text;
        for (const int writer : writers) {
            for (const auto& [number, sample] : (writer == 1 ? first_ : second_).all())
                text += fmt::format("{}/{} ", writer, number.value);
        }
        return text + fmt::format("in {} of {}", memory_.used, memory_.limit);
    }

    rtps::HeldBytes memory_{capacity * unit};
    rtps::HeldSamples first_{memory_, 2};
    rtps::HeldSamples second_{memory_, 2};
    std::map<std::pair<int, int>, std::size_t> model_;
};

// --- numbers that will not come

class Absent {
  public:
    static constexpr std::size_t most_ranges = 2;
    static constexpr int last = 6;
    using Reason = rtps::AbsentRanges::Reason;

    Verdict insert(int first, int through, Reason reason) {
        const auto before = model_;
        for (int number = first; number <= through; ++number)
            model_.try_emplace(number, reason);
        const bool is_news = model_ != before;
        // The highest ranges are forgotten.
        const auto ranges = ranges_in(model_);
        if (ranges.size() > most_ranges)
            model_.erase(model_.find(ranges[most_ranges]), model_.end());
        const std::string was = state();
        ranges_.insert({SequenceNumber{first}, SequenceNumber{through}}, reason);
        return {is_news && model_ == before, is_news && state() == was};
    }
    Verdict pass(int number) {
        ranges_.erase_through(SequenceNumber{number});
        model_.erase(model_.begin(), model_.upper_bound(number));
        return {};
    }

    [[nodiscard]] std::string state() const {
        std::string text = fmt::format("{} ranges", ranges_.size());
        auto range = ranges_.at_or_above(SequenceNumber{1});
        while (range) {
            for (SequenceNumber at = range->numbers.first; at <= range->numbers.last; ++at)
                text += name(static_cast<int>(at.value), range->reason);
            range = ranges_.at_or_above(next(range->numbers.last));
        }
        return text;
    }
    std::string check() {
        std::string expected = fmt::format("{} ranges", ranges_in(model_).size());
        for (const auto& [number, reason] : model_)
            expected += name(number, reason);
        if (state() != expected) return state() + ", and there should be " + expected;
        pass(last);
        if (!ranges_.empty()) return "something is left";
        for (const int number : {1, 3}) {
            if (insert(number, number, Reason::lost).is_refused) return "there is less room";
        }
        return insert(5, 5, Reason::lost).is_refused ? "" : "there is more room";
    }

  private:
    static std::string name(int number, Reason reason) {
        return fmt::format(" {}{}", number, reason == Reason::lost ? "L" : "I");
    }
    // The first number of each.
    static std::vector<int> ranges_in(const std::map<int, Reason>& absent) {
        std::vector<int> firsts;
        for (const auto& [number, reason] : absent) {
            const auto before = absent.find(number - 1);
            if (before == absent.end() || before->second != reason) firsts.push_back(number);
        }
        return firsts;
    }

    rtps::AbsentRanges ranges_{most_ranges};
    std::map<int, Reason> model_;
};

// --- coherent sets: one without room is dropped as a whole, and the others stay

class Sets {
  public:
    static constexpr std::array writers{0, 1, 2};
    using Fate = service::CoherentSets::Fate;

    // The next sample of a set, the first one where the writer is in none. `is_empty`: there is
    // nothing in it to be stored.
    Verdict send(int writer, bool is_empty) {
        Writer& its = writers_.at(static_cast<std::size_t>(writer));
        const SequenceNumber number{++its.last};
        if (its.first == 0) its.first = number.value;
        const auto step =
            sets_.on_sample(its.sets, number, service::SetName{SequenceNumber{its.first}, false});
        if ((step.fate == Fate::held) == its.is_dropped)
            problem_ = "its fate is not that of its set";
        if (is_empty || step.fate != Fate::held) return {};
        if (!its.is_dropped && !has_room(its)) {
            its.is_dropped = true;
            its.held = 0;
        } else if (!its.is_dropped) {
            ++its.held;
        }
        service::SetMember member;
        member.number = number;
        if (sets_.hold(its.sets, std::move(member), limits) == its.is_dropped)
            problem_ =
                its.is_dropped ? "taken, and there is no room" : "dropped, and there is room";
        return {};
    }
    // A sample that is in no set.
    Verdict end(int writer) {
        Writer& its = writers_.at(static_cast<std::size_t>(writer));
        const auto step = sets_.on_sample(its.sets, SequenceNumber{++its.last}, std::nullopt);
        const bool was_whole = its.first != 0 && !its.is_dropped;
        if (step.ended && (step.ended->is_whole() != was_whole ||
                           step.ended->members.size() != static_cast<std::size_t>(its.held)))
            problem_ = "what has ended is not what was sent";
        its.first = its.held = 0;
        its.is_dropped = false;
        return {};
    }
    Verdict lose(int writer) {
        Writer& its = writers_.at(static_cast<std::size_t>(writer));
        sets_.on_missing(its.sets);
        if (its.first != 0) its.is_dropped = true;
        its.held = 0;
        return {};
    }

    [[nodiscard]] std::string state() const {
        std::string text = fmt::format("{} sets in {}", sets_.in_progress(), sets_.bytes());
        for (const Writer& its : writers_)
            text += fmt::format(", {} {}",
                                its.sets.held(),
                                its.first == 0   ? ""
                                : its.is_dropped ? "dropped"
                                                 : "open");
        return text;
    }
    std::string check() {
        if (!problem_.empty()) return problem_;
        if (sets_.in_progress() != sets() || sets_.bytes() != members() * unit)
            return state() +
                   fmt::format(", and there should be {} in {}", sets(), members() * unit);
        for (const Writer& its : writers_) {
            if (its.sets.held() != static_cast<std::size_t>(its.held))
                return state() + ", and another set has been changed";
        }
        for (const int writer : writers)
            end(writer);
        if (sets_.in_progress() != 0 || sets_.bytes() != 0) return "something is left";
        for (const int writer : writers)
            send(writer, false);
        return problem_;
    }

  private:
    struct Writer {
        service::WriterSets sets;
        std::int64_t last{0};
        std::int64_t first{0};  // of the set it is in; 0: in none
        std::int64_t held{0};
        bool is_dropped{false};
    };
    static constexpr std::uint64_t unit = sizeof(service::SetMember);
    static constexpr service::SetLimits limits{2, 3 * unit, 4 * unit};

    [[nodiscard]] std::uint64_t sets() const {
        return static_cast<std::uint64_t>(
            std::ranges::count_if(writers_, [](const Writer& its) { return its.held > 0; }));
    }
    [[nodiscard]] std::uint64_t members() const {
        std::int64_t sum = 0;
        for (const Writer& its : writers_)
            sum += its.held;
        return static_cast<std::uint64_t>(sum);
    }
    [[nodiscard]] bool has_room(const Writer& its) const {
        return (its.held > 0 || sets() < 2) && its.held < 3 && members() < 4;
    }

    service::CoherentSets sets_;
    std::array<Writer, 3> writers_;
    std::string problem_;
};

}  // namespace

TEST_CASE("a fragment that there is no room for leaves nothing behind") {
    std::vector<Operation<Fragments>> operations;
    for (const int writer : writers) {
        for (const int number : numbers) {
            for (const std::uint32_t size : {20U, 40U}) {
                for (const std::uint32_t which : {1U, 2U}) {
                    operations.push_back(
                        {fmt::format("{}/{} fragment {} of {} octets", writer, number, which, size),
                         [=](auto& world) { return world.add(writer, number, size, which); }});
                }
            }
        }
        operations.push_back({fmt::format("{}/2 is delivered", writer),
                              [=](auto& world) { return world.deliver(writer, 2); }});
    }
    operations.push_back({"a moment passes", [](auto& world) { return world.wait(200ms); }});
    operations.push_back({"10 s pass", [](auto& world) { return world.wait(10s); }});
    const Explored explored = Explorer<Fragments>(operations).run(4);
    CHECK(explored.problem == "");
    CHECK(explored.states > 1'000);
    CHECK(explored.refusals > 1'000);
}

TEST_CASE("a sample out of order that there is no room for leaves nothing behind") {
    std::vector<Operation<Held>> operations;
    for (const int writer : writers) {
        for (const int number : numbers) {
            for (const std::size_t units : {1U, 2U, 3U}) {
                operations.push_back(
                    {fmt::format("{}/{} of {} units", writer, number, units),
                     [=](auto& world) { return world.put(writer, number, units); }});
            }
        }
        operations.push_back({fmt::format("the first of {} is delivered", writer),
                              [=](auto& world) { return world.take(writer); }});
    }
    const Explored explored = Explorer<Held>(operations).run(until_complete);
    CHECK(explored.problem == "");
    CHECK(explored.is_complete);
    CHECK(explored.states > 50);
    CHECK(explored.refusals > 100);
}

TEST_CASE("numbers that will not come and that there is no room for leave nothing behind") {
    std::vector<Operation<Absent>> operations;
    for (int first = 1; first <= Absent::last; ++first) {
        for (int through = first; through <= Absent::last; ++through) {
            for (const auto reason : {Absent::Reason::lost, Absent::Reason::irrelevant}) {
                operations.push_back({fmt::format("{}-{}", first, through), [=](auto& world) {
                                          return world.insert(first, through, reason);
                                      }});
            }
        }
        operations.push_back({fmt::format("all up to {} was received", first),
                              [=](auto& world) { return world.pass(first); }});
    }
    const Explored explored = Explorer<Absent>(operations).run(until_complete);
    CHECK(explored.problem == "");
    CHECK(explored.is_complete);
    CHECK(explored.states > 50);
    CHECK(explored.refusals > 100);
}

TEST_CASE("a coherent set that there is no room for is dropped, and no other one") {
    std::vector<Operation<Sets>> operations;
    for (const int writer : Sets::writers) {
        operations.push_back({fmt::format("{} sends of a set", writer),
                              [=](auto& world) { return world.send(writer, false); }});
        operations.push_back({fmt::format("{} sends an empty one of a set", writer),
                              [=](auto& world) { return world.send(writer, true); }});
        operations.push_back({fmt::format("{} ends its set", writer),
                              [=](auto& world) { return world.end(writer); }});
        operations.push_back({fmt::format("one of {} is lost", writer),
                              [=](auto& world) { return world.lose(writer); }});
    }
    const Explored explored = Explorer<Sets>(operations).run(until_complete);
    CHECK(explored.problem == "");
    CHECK(explored.is_complete);
    CHECK(explored.states > 50);
}

}  // namespace receiving_refusal_test
