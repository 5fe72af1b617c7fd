// An SQLite database that is read from a Source. SQLite opens no file for it, so it writes nothing
// beside a user's bag, and it can read a bag that is decompressed, cut short or on a read-only
// disk.
#pragma once

#include "exchange/stream.hpp"

#include <memory>
#include <optional>
#include <string>

#include <sqlite3.h>

namespace durability::state {

class SourceDatabase {
  public:
    using Statement = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

    // `write_ahead_log` may be null. Errors: corrupt, and those of the source.
    [[nodiscard]] static Result<std::unique_ptr<SourceDatabase>> open(
        std::shared_ptr<exchange::Source> source,
        std::shared_ptr<exchange::Source> write_ahead_log);
    SourceDatabase(const SourceDatabase&) = delete;
    SourceDatabase& operator=(const SourceDatabase&) = delete;
    ~SourceDatabase();

    [[nodiscard]] sqlite3* connection() const { return connection_; }
    // Whether the file has other pages than its header counts, as after a crash amid a transaction.
    [[nodiscard]] bool is_cut() const { return is_cut_; }
    [[nodiscard]] std::uint64_t size() const { return main_.size; }
    // Null after an error.
    [[nodiscard]] Statement prepare(const std::string& sql) const;
    // The source's error if reading has failed, else SQLite's as damage.
    [[nodiscard]] tl::unexpected<Error> last_error() const;

    // A file as SQLite sees it.
    struct View {
        std::shared_ptr<exchange::Source> source{};
        std::uint64_t size{0};
        bool hides_page_count{false};  // SQLite then takes it from the size
        std::uint64_t last_offset{0};  // that was read
        std::optional<Error> error{};
    };

  private:
    SourceDatabase() = default;
    [[nodiscard]] Status read_header();
    [[nodiscard]] Status connect();
    static int open_file(
        sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* granted);
    static int has_file(sqlite3_vfs* vfs, const char* name, int flags, int* result);

    View main_;
    View log_;
    bool is_cut_{false};
    std::string vfs_name_;
    sqlite3_vfs vfs_{};
    sqlite3* connection_{nullptr};
};

}  // namespace durability::state
