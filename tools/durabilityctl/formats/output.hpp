// What people read: aligned tables, sizes in KiB and MiB, times with zone. Data goes to stdout,
// everything else to stderr.
#pragma once

#include "durabilityctl/formats/wrapping.hpp"

#include "durability/error.hpp"

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

void print(std::string_view text);
// Sentences for people. On a terminal, long lines are wrapped; a script gets each as one line.
void print_text(std::string_view text);
// Sends out what was printed; false when standard output takes no more.
bool flush();
// The same at the end of the program. A reader that has gone is no error.
Status check_output();
// One a line.
void print_lines(const std::set<std::string>& lines);
// "durabilityctl: TEXT" on stderr, wrapped likewise.
void print_error(std::string_view text);

// Only where standard output is a terminal, and the environment has no NO_COLOR (no-color.org).
enum class Colour : std::uint8_t {
    none,
    red,
    yellow,
    bold
};
[[nodiscard]] std::string coloured(std::string_view text, Colour colour);
// For tests: whatever standard output is.
void set_colours(bool wanted);

enum class Align : std::uint8_t {
    left,
    right
};

// Values for Column::elide_to.
inline constexpr std::size_t node_width = std::string_view("/robot_state_publisher").size();
inline constexpr std::size_t host_width = 11;

class Table {
  public:
    struct Column {
        std::string title;
        Align align{Align::left};
        // In a table that is too wide, cells lose their middle: down to this width, and further
        // only as a last resort. 0: never.
        std::size_t elide_to{0};
    };
    explicit Table(std::vector<Column> columns) : columns_(std::move(columns)) {}
    // As many cells as columns; text from the network was made safe by the caller (printable()).
    void add(std::vector<std::string> cells, Colour colour = Colour::none) {
        rows_.push_back({std::move(cells), colour});
    }
    // Follows the first cell of the last row, or goes below that cell if the column is too narrow.
    void add_qualifier(std::string text) { rows_.back().qualifier = std::move(text); }
    // A sentence under the last row.
    void add_note(std::string note) { rows_.back().note = std::move(note); }
    [[nodiscard]] bool empty() const { return rows_.empty(); }
    // The width of the table if nothing limits it.
    [[nodiscard]] std::size_t natural_width() const;
    // Two blanks between columns, none at the end of a line. `most` limits the width (0: no limit).
    // Elided cells and then single blanks make space for a first cell as long as
    // /robot_description; a longer one that does not fit has a line of its own.
    [[nodiscard]] std::string to_text(std::size_t most = 0) const;

  private:
    struct Row {
        std::vector<std::string> cells;
        Colour colour{Colour::none};
        std::string note{};
        std::string qualifier{};
    };
    struct Layout {
        std::vector<std::size_t> widths;
        std::size_t gap{2};
        [[nodiscard]] std::size_t total() const;
    };
    [[nodiscard]] Layout natural_layout() const;
    [[nodiscard]] Layout layout_within(std::size_t most) const;
    [[nodiscard]] std::string row_text(const Row& row, const Layout& layout) const;

    std::vector<Column> columns_;
    std::vector<Row> rows_;
};

// "45 s", "3 min 5 s", "2 h 10 min", "4 d 3 h"
[[nodiscard]] std::string human_duration(std::chrono::nanoseconds duration);
// Local time with zone: "2024-05-01 12:00:00.250 +0200"; UTC once show_utc() was called.
[[nodiscard]] std::string local_time(std::int64_t wall_ns);
void show_utc();
// One event: when, and its line.
[[nodiscard]] std::string event_text(std::int64_t wall_ns,
                                     std::string_view severity,
                                     std::string_view line);

}  // namespace durability::ctl
