#include "durabilityctl/formats/output.hpp"

#include "base/calendar.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <numeric>
#include <optional>
#include <utility>

#include <unistd.h>

namespace durability::ctl {
namespace {

bool utc = false;

bool wants_colours() {
    const char* const none = std::getenv("NO_COLOR");
    return ::isatty(STDOUT_FILENO) == 1 && (none == nullptr || *none == '\0');
}
std::optional<bool> colours;

// Why standard output did not take what was printed; 0: it took everything.
int output_error = 0;
void note_output(bool is_taken) {
    if (!is_taken && output_error == 0) output_error = errno;
}

std::string padded(const std::string& text, std::size_t wanted, Align align) {
    const std::size_t have = display_width(text);
    const std::string blanks(wanted > have ? wanted - have : 0, ' ');
    return align == Align::right ? blanks + text : text + blanks;
}

// `text` in at most `most` characters. Both ends stay, since GUIDs and node names differ at either.
std::string elided(std::string_view text, std::size_t most) {
    if (display_width(text) <= most) return std::string(text);
    constexpr std::string_view dots = "...";
    const std::size_t head = (most - dots.size()) / 3;
    const auto offset_of = [text](std::size_t characters) {
        std::size_t offset = 0;
        for (; characters > 0 && offset < text.size(); --characters)
            offset += std::max<std::size_t>(decode_utf8(text.substr(offset)).length, 1);
        return offset;
    };
    const std::size_t tail = most - dots.size() - head;
    return fmt::format("{}{}{}",
                       text.substr(0, offset_of(head)),
                       dots,
                       text.substr(offset_of(display_width(text) - tail)));
}

}  // namespace

void print(std::string_view text) {
    // An empty text may have no address, which fwrite() does not take.
    if (text.empty()) return;
    note_output(std::fwrite(text.data(), 1, text.size(), stdout) == text.size());
}

void print_text(std::string_view text) {
    print(::isatty(STDOUT_FILENO) == 1 ? wrapped_lines(text) : text);
}

void print_lines(const std::set<std::string>& lines) {
    for (const std::string& line : lines)
        print(line + "\n");
}

bool flush() {
    note_output(std::fflush(stdout) == 0);
    return output_error == 0;
}

Status check_output() {
    if (flush() || output_error == EPIPE) return {};
    return fail(Errc::io, "cannot write to standard output", output_error);
}

void set_colours(bool wanted) {
    colours = wanted;
}

std::string coloured(std::string_view text, Colour colour) {
    if (!colours) colours = wants_colours();
    if (!*colours || colour == Colour::none) return std::string(text);
    const char* const code = colour == Colour::red ? "31" : colour == Colour::yellow ? "33" : "1";
    return fmt::format("\x1b[{}m{}\x1b[0m", code, text);
}

void print_error(std::string_view text) {
    flush();
    std::string line = fmt::format("durabilityctl: {}\n", text);
    if (::isatty(STDERR_FILENO) == 1) line = wrapped_lines(line);
    std::fwrite(line.data(), 1, line.size(), stderr);
}

std::size_t Table::Layout::total() const {
    return std::accumulate(widths.begin(), widths.end(), gap * (widths.size() - 1));
}

Table::Layout Table::natural_layout() const {
    Layout layout;
    for (const Column& column : columns_)
        layout.widths.push_back(display_width(column.title));
    for (const Row& row : rows_) {
        for (std::size_t i = 0; i < row.cells.size(); ++i) {
            const std::size_t cell =
                display_width(row.cells[i]) + (i == 0 ? display_width(row.qualifier) : 0);
            layout.widths[i] = std::max(layout.widths[i], cell);
        }
    }
    return layout;
}

Table::Layout Table::layout_within(std::size_t most) const {
    constexpr std::size_t always_fits = std::string_view("/robot_description").size();
    constexpr std::size_t shortest_elided = 11;
    Layout layout = natural_layout();
    std::vector<std::size_t>& widths = layout.widths;
    const std::size_t wanted = std::exchange(widths.front(), display_width(columns_.front().title));
    for (const Row& row : rows_) {
        const std::size_t name = display_width(row.cells.front());
        if (name <= always_fits) widths.front() = std::max(widths.front(), name);
    }
    const auto elide = [&](std::size_t column, std::size_t least) {
        while (columns_[column].elide_to != 0 && widths[column] > least && layout.total() > most)
            --widths[column];
    };
    for (std::size_t i = 1; i < widths.size(); ++i)
        elide(i, columns_[i].elide_to);
    if (layout.total() > most) layout.gap = 1;
    for (std::size_t i = 1; i < widths.size(); ++i)
        elide(i, shortest_elided);
    if (layout.total() < most)
        widths.front() = std::min(wanted, widths.front() + most - layout.total());
    return layout;
}

std::string Table::row_text(const Row& row, const Layout& layout) const {
    const std::vector<std::size_t>& widths = layout.widths;
    std::string above;
    std::string below;
    std::string first = row.cells.front() + row.qualifier;
    if (display_width(row.cells.front()) > widths.front()) {
        above = coloured(std::exchange(first, ""), row.colour) + '\n';
    } else if (display_width(first) > widths.front()) {
        first = row.cells.front();
        below = coloured(" " + row.qualifier, row.colour) + '\n';
    }
    std::string line = padded(first, widths.front(), columns_.front().align);
    for (std::size_t i = 1; i < columns_.size(); ++i) {
        line.append(layout.gap, ' ');
        line += padded(elided(row.cells[i], widths[i]), widths[i], columns_[i].align);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    if (!row.note.empty()) below += wrapped(row.note, 4);
    return above + coloured(line, row.colour) + '\n' + below;
}

std::size_t Table::natural_width() const {
    return natural_layout().total();
}

std::string Table::to_text(std::size_t most) const {
    const Layout layout = most == 0 ? natural_layout() : layout_within(most);
    Row titles{{}, Colour::bold};
    for (const Column& column : columns_)
        titles.cells.push_back(column.title);
    std::string out = row_text(titles, layout);
    for (const Row& row : rows_)
        out += row_text(row, layout);
    return out;
}

std::string human_duration(std::chrono::nanoseconds duration) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(duration).count();
    if (seconds < 60) return fmt::format("{} s", seconds);
    if (seconds < 3'600) return fmt::format("{} min {} s", seconds / 60, seconds % 60);
    if (seconds < 86'400) return fmt::format("{} h {} min", seconds / 3'600, seconds % 3'600 / 60);
    return fmt::format("{} d {} h", seconds / 86'400, seconds % 86'400 / 3'600);
}

void show_utc() {
    utc = true;
}

std::string event_text(std::int64_t wall_ns, std::string_view severity, std::string_view line) {
    const Colour colour = severity == "error"     ? Colour::red
                          : severity == "warning" ? Colour::yellow
                                                  : Colour::none;
    return fmt::format("{}  {}", local_time(wall_ns), coloured(line, colour));
}

std::string local_time(std::int64_t wall_ns) {
    constexpr std::int64_t second = 1'000'000'000;
    std::int64_t fraction = wall_ns % second;
    if (fraction < 0) fraction += second;
    const std::time_t whole = (wall_ns - fraction) / second;
    const std::tm time = calendar_time(whole, utc ? Zone::utc : Zone::local);
    return fmt::format(
        "{}.{:03} {}", format_time(time, "%F %T"), fraction / 1'000'000, format_time(time, "%z"));
}

}  // namespace durability::ctl
