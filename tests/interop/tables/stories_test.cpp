// Stories about one table. Each draws the key's type, the table's size, the vendor of each program,
// and a next release with another type or QoS. The model shares no code with the daemon, and knows
// the one right result of every wait. DURABILITYD_SIM_START and DURABILITYD_SIM_RUNS choose others.
#include "interop/oracle/side_by_side.hpp"
#include "table_program.hpp"
#include "table_script.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <csignal>
#include <random>
#include <regex>

namespace durability::interop::tables::stories_test {
namespace {

enum class Change : std::uint8_t {
    member,  // Fast DDS 2 announces only the type's name, so only Cyclone DDS takes part
    renamed_type,
    deadline,
    liveliness
};

// The last operation on each row: its release, and the value unless it was a delete.
struct Operation {
    int release{1};
    std::optional<std::uint32_t> value;
};
using Operations = std::map<std::uint32_t, Operation>;

class Model {
  public:
    explicit Model(Change change)
        : changes_type_(change == Change::member || change == Change::renamed_type) {}

    void apply(std::uint32_t id, const Operation& operation) {
        by_release_[operation.release][id] = last_[id] = operation;
    }
    void retire_old_type() { by_release_[1].clear(); }
    [[nodiscard]] bool changes_type() const { return changes_type_; }
    [[nodiscard]] bool has_row_of(int release) { return !alive(by_release_[release]).empty(); }

    // The first release requests less than either offers, so it matches both unless types differ.
    [[nodiscard]] std::string answer(int release) {
        const Operations& own = by_release_[release];
        if (changes_type_ && own.empty() && !by_release_[3 - release].empty()) return "unavailable";
        // An instance that the other type has replaced or deleted is missing.
        for (const auto& [id, operation] : own) {
            if (changes_type_ && last_[id].release != release &&
                (operation.value || last_[id].value))
                return "unavailable";
        }
        if (!changes_type_ && release == 1) return table::describe(alive(last_));
        if (!changes_type_ && alive(own) != alive(last_)) return "unavailable";
        return table::describe(alive(own));
    }

  private:
    static std::map<std::uint32_t, std::uint32_t> alive(const Operations& operations) {
        std::map<std::uint32_t, std::uint32_t> rows;
        for (const auto& [id, operation] : operations) {
            if (operation.value) rows[id] = *operation.value;
        }
        return rows;
    }

    bool changes_type_;
    Operations last_;
    std::map<int, Operations> by_release_;
};

class Story {
  public:
    explicit Story(std::uint64_t seed)
        : random_(seed),
          change_(static_cast<Change>(draw(4))),
          // Beyond the vendor's 10 instances and 5,000 samples, and the daemon's former 10,000.
          rows_(std::array{3U, 25U, 25U, 25U, 420U, 420U, 5'100U, 10'200U}.at(draw(8))),
          has_string_key_(draw(2) == 0),
          model_(change_) {}

    // Empty, or what has happened up to the first false answer.
    std::string play() {
        world_.start_daemon();
        const bool is_right = (draw(3) != 0 || check(1)) && edit(1, true) && check(1) &&
                              edit(1, false) && disturb() && check(1) && check(2) &&
                              edit(2, draw(2) == 0) && disturb() && check(2) && check(1) &&
                              retire() && edit(2, false) && check(2) && is_healthy();
        return is_right ? "" : trace_;
    }

  private:
    std::uint32_t draw(std::uint32_t choices) {
        return static_cast<std::uint32_t>(random_() % choices);
    }
    Vendor draw_vendor() {
        return change_ == Change::member || draw(2) == 0 ? Vendor::cyclone : Vendor::fastdds;
    }
    Words draw_options(int release) {
        Words options;
        if (has_string_key_) options.emplace_back("string_key");
        if (draw(4) == 0) options.emplace_back("key_hashes");
        if (release == 1) return options;
        if (model_.changes_type()) options.emplace_back("release_2");
        if (change_ == Change::renamed_type) options.emplace_back("renamed");
        if (change_ == Change::deadline) options.emplace_back("deadline");
        if (change_ == Change::liveliness) options.emplace_back("liveliness");
        return options;
    }

    bool expect(const std::string& what, const std::string& result, const std::string& expected) {
        trace_ += fmt::format("{}: {}\n", what, result);
        if (result != expected) trace_ += fmt::format("  instead of {}\n", expected);
        return result == expected;
    }

    std::string change_rows(int release, std::uint32_t first, std::uint32_t count, bool deletes) {
        const std::optional value = deletes ? std::nullopt : std::optional(++value_);
        for (std::uint32_t id = first; id < first + count; ++id)
            model_.apply(id, {release, value});
        return value ? fmt::format("write {} {} {}", first, count, *value)
                     : fmt::format("delete {} {}", first, count);
    }

    bool edit(int release, bool writes_all) {
        Words changes;
        if (writes_all) changes.push_back(change_rows(release, 0, rows_, false));
        for (std::uint32_t left = 1 + draw(4); left > 0; --left) {
            const std::uint32_t first = draw(rows_);
            const std::uint32_t count = 1 + draw(3);
            changes.push_back(change_rows(release, first, count, left > 1 && draw(2) == 0));
        }
        const Vendor vendor = draw_vendor();
        Words options = draw_options(release);
        if (draw(4) == 0) options.emplace_back("latched");
        const bool crashes = draw(4) == 0;
        TableProgram writer(world_, vendor, "writer", options);
        const std::string result = writer.edit(changes);
        if (crashes) writer.process.kill(SIGKILL);
        return expect(
            fmt::format("{} {} {}{}", name(vendor), options, changes, crashes ? " crash" : ""),
            result,
            "ok");
    }

    bool check(int release) {
        const Vendor vendor = draw_vendor();
        const Words options = draw_options(release);
        return expect(fmt::format("{} {} reads", name(vendor), options),
                      read(world_, vendor, options),
                      model_.answer(release));
    }

    bool disturb() {
        const std::uint32_t what = draw(3);
        if (what == 0) return true;
        trace_ += what == 1 ? "the daemon restarts\n" : "the daemon is killed\n";
        what == 1 ? world_.stop_daemon() : world_.kill_daemon();
        world_.start_daemon();
        return true;
    }

    bool retire() {
        if (!model_.changes_type() || !model_.has_row_of(2) || draw(2) == 0) return true;
        trace_ += run_tool(world_, {"purge", "Table", "--old-types"});
        model_.retire_old_type();
        return check(1);
    }

    // The daemon also notices the programs of the stories that run beside this one.
    bool is_healthy() {
        const std::regex complaint("\n  (?!A program on this machine uses DDS domain)\\S");
        std::string said;
        const bool is_well = test::wait_until(
            [&] {
                said = run_tool(world_, {"status", "--check", "--strict"});
                return said.starts_with("Healthy") ||
                       (said.find("needs attention:\n") != std::string::npos &&
                        !std::regex_search(said, complaint));
            },
            patience);
        return expect("status", is_well ? "Healthy" : said, "Healthy");
    }

    std::mt19937_64 random_;
    Change change_;
    std::uint32_t rows_;
    bool has_string_key_;
    Model model_;
    World world_{keep_rule};
    std::uint32_t value_{0};
    std::string trace_;
};

}  // namespace

TEST_CASE("tables: no false answer, whatever the vendors, keys, sizes and releases",
          "[table_stories][cpu:150]") {
    std::vector<std::pair<std::uint64_t, std::string>> runs;
    for (const std::uint64_t seed : test::chosen_seeds(12))
        runs.emplace_back(seed, "");
    side_by_side(runs, [](auto& run) {
        try {
            run.second = Story(run.first).play();
        } catch (const std::exception& error) {
            run.second = error.what();
        }
    });
    for (const auto& [seed, trace] : runs) {
        INFO("DURABILITYD_SIM_SEED=" << seed << "\n" << trace);
        CHECK(trace.empty());
    }
}

}  // namespace durability::interop::tables::stories_test
