#include "random_verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

namespace durability::interop {
namespace {

constexpr std::size_t most_named = 12;  // samples in a complaint

struct Sample {
    std::uint32_t instance{0};
    std::uint32_t number{0};
    bool is_replayed{false};
};

bool is_sample(const std::string& line) {
    return line.starts_with("SAMPLE ") && line.find(" valid=1") != std::string::npos;
}

std::string complain(const std::string& whose, std::string_view what, Words numbers) {
    if (numbers.empty()) return "";
    if (numbers.size() > most_named) {
        numbers.resize(most_named);
        numbers.emplace_back("...");
    }
    return fmt::format("{} {}: {}\n", whose, what, fmt::join(numbers, " "));
}

bool may_overlap(const std::vector<Written>& written, std::uint32_t number) {
    return std::ranges::any_of(written, [&](const Written& writer) {
        return writer.overlaps && number >= writer.first && number < writer.first + writer.count;
    });
}

// Whether the sample was the newest that its writer had given the reader, on a topic with
// several writers. `sample` is an element of `had`.
bool ends_a_writer(const std::vector<Written>& written,
                   const std::vector<Sample>& had,
                   const Sample& sample) {
    const auto own = std::ranges::find_if(written, [&](const Written& writer) {
        return sample.number >= writer.first && sample.number < writer.first + writer.count;
    });
    if (own == written.end() || written.size() < 2) return false;
    return std::none_of(had.data(), &sample, [&](const Sample& earlier) {
        return earlier.instance == sample.instance && earlier.number > sample.number &&
               earlier.number < own->first + own->count;
    });
}

void judge_one(const std::vector<Sample>& had,
               Kind requested,
               bool repeats_newest,
               const std::vector<Written>& written,
               const std::string& whose,
               Verdict& verdict) {
    std::set<std::uint32_t> once;
    std::map<std::uint32_t, std::uint32_t> newest;  // by instance
    Words twice;
    Words late;
    for (const Sample& sample : had) {
        // A repeat can overtake the history of a writer that is slow to discover the reader.
        const bool is_early =
            sample.is_replayed && repeats_newest && ends_a_writer(written, had, sample) &&
            std::any_of(&sample, had.data() + had.size(), [&](const Sample& later) {
                return later.number == sample.number && !later.is_replayed;
            });
        if (is_early || !once.insert(sample.number).second) {
            ++verdict.twice;
            const bool is_follow_up = repeats_newest && ends_a_writer(written, had, sample);
            if (!is_follow_up && !may_overlap(written, sample.number))
                twice.push_back(std::to_string(sample.number));
            continue;
        }
        std::uint32_t& last = newest[sample.instance];
        if (sample.number < last) late.push_back(std::to_string(sample.number));
        last = std::max(last, sample.number);
    }
    Words lost;
    Words strange;
    for (const Written& writer : written) {
        const bool due = matches(writer.kind, requested);
        for (std::uint32_t number = writer.first; number < writer.first + writer.count; ++number) {
            const bool there = once.erase(number) != 0;
            if (due && !there) lost.push_back(std::to_string(number));
            if (!due && there) strange.push_back(std::to_string(number));
        }
    }
    for (const std::uint32_t number : once)
        strange.push_back(std::to_string(number));
    verdict.delivered += had.size();
    verdict.lost += lost.size();
    verdict.flaw += complain(whose, "lacks", lost) + complain(whose, "had twice", twice) +
                    complain(whose, "had after a newer one", late) +
                    complain(whose, "should not have", strange);
}

}  // namespace

bool matches(Kind offered, Kind requested) {
    return static_cast<int>(offered) >= static_cast<int>(requested);
}

std::uint32_t number_behind(const std::string& line, std::string_view key) {
    const auto at = line.find(key);
    std::uint32_t value = 0;
    if (at != std::string::npos) {
        std::from_chars(line.data() + at + key.size(), line.data() + line.size(), value);
    }
    return value;
}

std::vector<std::uint64_t> received(const Words& lines, std::size_t readers) {
    std::vector<std::uint64_t> counts(readers);
    std::set<std::pair<std::size_t, std::uint32_t>> seen;
    for (const std::string& line : lines) {
        if (!is_sample(line)) continue;
        const std::size_t reader = number_behind(line, " reader=");
        if (reader < readers && seen.emplace(reader, number_behind(line, " seq=")).second)
            ++counts[reader];
    }
    return counts;
}

Verdict judge(const Words& lines,
              const std::vector<Kind>& requested,
              bool repeats_newest,
              const std::vector<Written>& written,
              const std::string& whose) {
    Verdict verdict;
    std::vector<std::vector<Sample>> had(requested.size());
    for (const std::string& line : lines) {
        if (!is_sample(line)) continue;
        const std::size_t reader = number_behind(line, " reader=");
        if (line.find(" ok=1") == std::string::npos)
            verdict.flaw += fmt::format("{} had it damaged: {}\n", whose, line);
        if (reader >= had.size()) continue;
        had[reader].push_back({number_behind(line, " id="),
                               number_behind(line, " seq="),
                               line.find(" pub=017f") != std::string::npos});
    }
    for (std::size_t i = 0; i < had.size(); ++i) {
        const std::string who = fmt::format("{}, reader {} ({})", whose, i, name(requested[i]));
        judge_one(had[i], requested[i], repeats_newest, written, who, verdict);
    }
    return verdict;
}

}  // namespace durability::interop
