// A bag's file in the storage "sqlite3". Foxy added the column offered_qos_profiles, and Iron the
// type hash, the message definitions and the metadata; so columns are found by name.
#include "state/file/bag_file.hpp"
#include "state/file/source_database.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace durability::state {
namespace {

// The columns of one row, by name.
class DatabaseRow {
  public:
    explicit DatabaseRow(sqlite3_stmt* statement) : statement_(statement) {}

    // Empty if there is no such column.
    [[nodiscard]] std::string text(std::string_view name) const {
        for (int i = 0; i < ::sqlite3_column_count(statement_); ++i) {
            const char* const column = ::sqlite3_column_name(statement_, i);
            if (column == nullptr || name != column) continue;
            const auto* const value = ::sqlite3_column_text(statement_, i);
            if (value == nullptr) return {};
            return {value, value + ::sqlite3_column_bytes(statement_, i)};
        }
        return {};
    }
    [[nodiscard]] std::int64_t id() const { return ::sqlite3_column_int64(statement_, 0); }

  private:
    sqlite3_stmt* statement_;
};

class SqliteBagFile final : public BagFile {
  public:
    explicit SqliteBagFile(std::unique_ptr<SourceDatabase> database)
        : database_(std::move(database)) {}

    Status begin() {
        // With length(), SQLite reads a message's size and not its bytes.
        messages_ = database_->prepare(
            "SELECT rowid, topic_id, timestamp, length(data) FROM messages ORDER BY rowid");
        if (!messages_ && database_->is_cut()) return {};
        if (!messages_ && lacks_table())
            return fail(Errc::unsupported, "this SQLite database is no ROS 2 bag");
        if (!messages_) return database_->last_error();
        Status done = read_table("topics", [this](const DatabaseRow& row) {
            channels_[row.id()] = {.topic = row.text("name"),
                                   .type = row.text("type"),
                                   .encoding = row.text("serialization_format"),
                                   .offered_qos = row.text("offered_qos_profiles"),
                                   .type_hash = row.text("type_description_hash")};
        });
        if (done)
            done = read_table("message_definitions", [&](const DatabaseRow& row) {
                definitions_[row.text("topic_type")] = {row.text("encoding"),
                                                        row.text("encoded_message_definition")};
            });
        // The last copy of the metadata knows the most publishers.
        if (done)
            done = read_table(
                "metadata", [this](const DatabaseRow& row) { metadata_ = {row.text("metadata")}; });
        return done;
    }

    Result<const BagEntry*> next() override {
        const int step = messages_ ? ::sqlite3_step(messages_.get()) : SQLITE_DONE;
        Status done;
        if (step == SQLITE_ROW) {
            done = read_entry();
            if (done) return &entry_;
        } else if (step != SQLITE_DONE) {
            done = database_->last_error();
        }
        messages_.reset();
        return is_explained(done) ? Result<const BagEntry*>(nullptr) : tl::unexpected(done.error());
    }
    Result<ByteView> payload() override { return payload_at(entry_.place); }
    Result<ByteView> payload_at(const exchange::Place& place) override {
        const auto read = read_blob(place, false);
        if (!read) return tl::unexpected(read.error());
        return ByteView(payload_);
    }
    std::vector<std::string> take_metadata() override { return std::exchange(metadata_, {}); }
    [[nodiscard]] std::optional<std::uint64_t> cut() const override {
        return database_->is_cut() ? std::optional(database_->size()) : std::nullopt;
    }
    std::vector<std::string> declared_topics() override {
        std::vector<std::string> topics;
        topics.reserve(channels_.size());
        for (const auto& [id, channel] : channels_)
            topics.push_back(channel.topic);
        return topics;
    }
    void rest() override {
        payload_ = Buffer{};
        channels_.clear();
        definitions_.clear();
        ::sqlite3_db_release_memory(database_->connection());
    }

  private:
    // After a statement could not be prepared.
    [[nodiscard]] bool lacks_table() const {
        return ::sqlite3_errcode(database_->connection()) == SQLITE_ERROR;
    }
    // Where a crash has cut the file short, the pages behind the cut are missing.
    [[nodiscard]] bool is_explained(const Status& outcome) const {
        return outcome || (outcome.error().code == Errc::corrupt && database_->is_cut());
    }

    // A table that is missing has no rows.
    Status read_table(std::string_view table, const std::function<void(const DatabaseRow&)>& take) {
        constexpr std::size_t most_rows = 65'536;
        constexpr std::uint64_t most_bytes = 32U << 20U;
        const auto rows = database_->prepare(fmt::format("SELECT rowid, * FROM {}", table));
        if (!rows && lacks_table()) return {};
        int step = rows ? ::sqlite3_step(rows.get()) : SQLITE_CORRUPT;
        std::uint64_t bytes = 0;
        for (std::size_t count = 0; step == SQLITE_ROW; step = ::sqlite3_step(rows.get())) {
            for (int i = 1; i < ::sqlite3_column_count(rows.get()); ++i)
                bytes += static_cast<std::uint64_t>(::sqlite3_column_bytes(rows.get(), i));
            if (++count > most_rows || bytes > most_bytes)
                return fail(Errc::resource_limit, fmt::format("the table {} is too large", table));
            take(DatabaseRow(rows.get()));
        }
        const Status done = step == SQLITE_DONE ? Status{} : database_->last_error();
        return is_explained(done) ? Status{} : done;
    }

    Status read_entry() {
        const auto number = [this](int column) {
            return std::int64_t{::sqlite3_column_int64(messages_.get(), column)};
        };
        const auto bad_row = [&](std::string_view what) {
            return fail(Errc::corrupt, fmt::format("damaged at message {}: {}", number(0), what));
        };
        // Pages that several parents share would repeat rows almost without end.
        if (entry_.channel != nullptr &&
            number(0) <= static_cast<std::int64_t>(entry_.place.offset))
            return bad_row("the messages are out of order");
        const auto channel = channels_.find(number(1));
        if (channel == channels_.end()) return bad_row("its topic is not listed");
        MessageDefinition& definition = channel->second.definition;
        if (const auto found = definitions_.find(channel->second.type);
            definition.text.empty() && found != definitions_.end() && !found->second.text.empty())
            definition = found->second;
        entry_ = {.channel = &channel->second,
                  .place = {static_cast<std::uint64_t>(number(0))},
                  .log_time = static_cast<std::uint64_t>(std::max<std::int64_t>(0, number(2))),
                  .size = static_cast<std::uint64_t>(std::max<std::int64_t>(0, number(3)))};
        return database_->is_cut() ? read_blob(entry_.place, true) : Status{};
    }

    // Its last byte alone shows whether all pages of a message are there.
    Status read_blob(const exchange::Place& place, bool is_last_byte_enough) {
        sqlite3_blob* opened = nullptr;
        const auto row = static_cast<sqlite3_int64>(place.offset);
        const int result = ::sqlite3_blob_open(
            database_->connection(), "main", "messages", "data", row, 0, &opened);
        const std::unique_ptr<sqlite3_blob, int (*)(sqlite3_blob*)> blob(opened,
                                                                         ::sqlite3_blob_close);
        if (result != SQLITE_OK) return database_->last_error();
        const int size = ::sqlite3_blob_bytes(blob.get());
        const int count = is_last_byte_enough ? std::min(size, 1) : size;
        // The old bytes go first, so that two large messages are never held at once.
        if (static_cast<std::size_t>(count) > payload_.capacity()) payload_ = Buffer{};
        payload_.resize(static_cast<std::size_t>(count));
        if (count > 0 &&
            ::sqlite3_blob_read(blob.get(), payload_.data(), count, size - count) != SQLITE_OK)
            return database_->last_error();
        return {};
    }

    std::unique_ptr<SourceDatabase> database_;
    SourceDatabase::Statement messages_{nullptr, ::sqlite3_finalize};  // null after the last
    std::map<std::int64_t, BagChannel> channels_;
    std::map<std::string, MessageDefinition> definitions_;  // by type
    std::vector<std::string> metadata_;
    BagEntry entry_;
    Buffer payload_;
};

}  // namespace

Result<std::unique_ptr<BagFile>> sqlite_bag_file(
    std::shared_ptr<exchange::Source> source, std::shared_ptr<exchange::Source> write_ahead_log) {
    auto database = SourceDatabase::open(std::move(source), std::move(write_ahead_log));
    if (!database) return tl::unexpected(database.error());
    auto file = std::make_unique<SqliteBagFile>(*std::move(database));
    if (auto begun = file->begin(); !begun) return tl::unexpected(begun.error());
    return file;
}

}  // namespace durability::state
