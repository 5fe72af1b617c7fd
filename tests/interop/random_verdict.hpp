// What a subscriber of a random run should have printed, compared with what it did.
#pragma once

#include "harness.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace durability::interop {

// What one writer of the subscriber's topic wrote: `count` samples, numbered from `first` on, which
// no other writer does.
struct Written {
    Kind kind{Kind::transient_local};
    std::uint32_t first{0};
    std::uint32_t count{0};
    // The writer may drop samples. While it may be discovering a reader, the daemon sends its
    // samples too, so a duplicate is counted but is no flaw.
    bool overlaps{false};
};

struct Verdict {
    std::string flaw;  // empty: every reader had what it was owed, once and in order
    std::uint64_t lost{0};
    std::uint64_t twice{0};
    std::uint64_t delivered{0};
};

// A reader that requests `requested` matches a writer that offers `offered`.
bool matches(Kind offered, Kind requested);

// 0 when `key` is not in `line`.
std::uint32_t number_behind(const std::string& line, std::string_view key);

// Distinct valid samples by reader, of `readers` of them.
std::vector<std::uint64_t> received(const Words& lines, std::size_t readers);

// `requested`: by reader. `repeats_newest`: the readers announce no KEEP_ALL history, so the daemon
// may send the newest value again.
Verdict judge(const Words& lines,
              const std::vector<Kind>& requested,
              bool repeats_newest,
              const std::vector<Written>& written,
              const std::string& whose);

}  // namespace durability::interop
