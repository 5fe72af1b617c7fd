// An application that keeps a table on the topic "Table", as durabilityd-plain-dds(7) advises. It
// obeys lines on stdin, and answers each with "= RESULT".
//   table_VENDOR DOMAIN [OPTION]...
// Options:
//   string_key, appendable (Cyclone DDS), release_2 (one more member), renamed (the type)
//   deadline, exclusive, liveliness, by_source, partition     policies of both endpoints
//   latched        the writer is TRANSIENT_LOCAL, as that of Fast DDS always is
//   depth_5        the writer's DURABILITY_SERVICE
//   owner          Cyclone DDS: an exclusive writer is stronger than one without this
//   key_hashes     Cyclone DDS sends them
//   persistent     the reader requests that
//   ten_rows       the reader has max_instances 10, the default of Fast DDS
//   database       Fast DDS: a TRANSIENT reader with the file of the variable TABLE_DATABASE
// Commands:
//   writer, reader            create one
//   service MS, stored MS, history MS     the waits, with the names of their results
//   write FIRST COUNT VALUE   rows with consecutive ids
//   delete FIRST COUNT
//   step_back SECONDS         the writer's clock, for all later writes
//   processor                 the processor time that the program has used, in seconds
//   table                     takes the samples, and prints the rows as "0-24=1 25=3"
#pragma once

#include "../client/script.hpp"

#include <fmt/format.h>

#include <ctime>
#include <map>
#include <optional>
#include <set>

namespace table {

using Options = std::set<std::string>;

inline std::string name_of_row(std::uint32_t id) {
    return fmt::format("row-{}", id);
}
inline std::uint32_t id_of_row(const std::string& name) {
    return static_cast<std::uint32_t>(std::stoul(name.substr(4)));
}
inline const char* type_name(const Options& options) {
    return options.contains("renamed") ? "RowV2" : "Row";
}

// Consecutive ids with one value are a run.
inline std::string describe(const std::map<std::uint32_t, std::uint32_t>& rows) {
    std::string text;
    for (auto at = rows.begin(); at != rows.end();) {
        const auto [first, value] = *at;
        std::uint32_t last = first;
        while (++at != rows.end() && at->first == last + 1 && at->second == value)
            ++last;
        text += first == last ? fmt::format("{}={} ", first, value)
                              : fmt::format("{}-{}={} ", first, last, value);
    }
    return text.empty() ? "empty" : text.substr(0, text.size() - 1);
}

struct Value {
    std::uint32_t id{0};
    std::uint32_t value{0};
};

class Rows {
  public:
    // `value` is empty for a sample without data.
    void apply(std::uint64_t instance,
               durability_verdict verdict,
               std::optional<Value> value,
               bool is_disposed) {
        if (verdict == DURABILITY_DUPLICATE) return;
        Row& row = rows_[instance];
        if (verdict == DURABILITY_NEW && value) row.value = value;
        row.is_disposed = is_disposed;
    }
    [[nodiscard]] std::string text() const {
        std::map<std::uint32_t, std::uint32_t> alive;
        for (const auto& [instance, row] : rows_) {
            if (row.value && !row.is_disposed) alive[row.value->id] = row.value->value;
        }
        return describe(alive);
    }

  private:
    struct Row {
        std::optional<Value> value;
        bool is_disposed{false};
    };
    std::map<std::uint64_t, Row> rows_;
};

inline constexpr std::size_t filter_capacity = 200'000;

template <class Application>
std::string change_rows(Application& application, bool deletes, std::chrono::seconds step) {
    const auto first = client::argument<std::uint32_t>();
    const auto count = client::argument<std::uint32_t>();
    const std::uint32_t value = deletes ? 0 : client::argument<std::uint32_t>();
    for (std::uint32_t id = first; id < first + count; ++id) {
        const std::chrono::nanoseconds time =
            std::chrono::system_clock::now().time_since_epoch() - step;
        if (!(deletes ? application.dispose(id) : application.write({id, value}, time)))
            return fmt::format("row {} is refused", id);
    }
    return "ok";
}

template <class Application>
int obey(int argc, char** argv) {
    if (argc < 2) return 2;
    Application application(static_cast<std::uint32_t>(std::stoul(argv[1])),
                            Options(argv + 2, argv + argc));
    std::chrono::seconds step{0};
    for (std::string command; std::cin >> command;) {
        std::string result = "ok";
        if (command == "writer") {
            application.create_writer();
        } else if (command == "reader") {
            application.create_reader();
        } else if (command == "service" || command == "stored" || command == "history") {
            result = application.wait(command, std::chrono::milliseconds{client::argument<int>()});
        } else if (command == "write" || command == "delete") {
            result = change_rows(application, command == "delete", step);
        } else if (command == "step_back") {
            step = std::chrono::seconds{client::argument<int>()};
        } else if (command == "processor") {
            result = std::to_string(static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
        } else if (command == "table") {
            result = application.take().text();
        } else {
            return 2;
        }
        std::cout << "= " << result << '\n' << std::flush;
    }
    return 0;
}

}  // namespace table
