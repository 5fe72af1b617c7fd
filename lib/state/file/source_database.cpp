#include "state/file/source_database.hpp"

#include "base/byte_reader.hpp"
#include "base/text.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <new>

namespace durability::state {
namespace {

// In the header of a database (https://sqlite.org/fileformat.html, 1.3).
constexpr std::size_t database_header_size = 100;
constexpr std::size_t page_size_at = 16;
constexpr std::size_t change_counter_at = 24;
constexpr std::size_t page_count_at = 28;
constexpr std::size_t valid_for_at = 92;
// Of a text in a row. Messages are read as blobs, to which this does not apply.
constexpr int longest_text = 16 << 20;

struct OpenView {
    sqlite3_file base;
    SourceDatabase::View* view;
};

SourceDatabase::View& view_of(sqlite3_file* file) {
    return *reinterpret_cast<OpenView*>(file)->view;
}

int read_view(sqlite3_file* file, void* buffer, int amount, sqlite3_int64 from) {
    SourceDatabase::View& view = view_of(file);
    const std::span out(static_cast<std::uint8_t*>(buffer), static_cast<std::size_t>(amount));
    const auto offset = static_cast<std::uint64_t>(from);
    const std::size_t count =
        std::min<std::uint64_t>(out.size(), view.size - std::min(view.size, offset));
    std::fill(out.begin() + static_cast<std::ptrdiff_t>(count), out.end(), 0);
    if (count == 0) return SQLITE_IOERR_SHORT_READ;
    view.last_offset = offset;
    if (auto read = view.source->read(offset, out.first(count)); !read) {
        view.error = read.error();
        return SQLITE_IOERR_READ;
    }
    if (view.hides_page_count && offset == 0 && count >= database_header_size)
        std::ranges::fill(out.subspan(page_count_at, 4), 0);
    return count == out.size() ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
}

// Without shared memory, which SQLite does not need in exclusive locking mode.
sqlite3_io_methods read_only_methods() {
    sqlite3_io_methods methods{};
    methods.iVersion = 1;
    methods.xClose = [](sqlite3_file*) { return SQLITE_OK; };
    methods.xRead = read_view;
    methods.xWrite = [](sqlite3_file*, const void*, int, sqlite3_int64) { return SQLITE_READONLY; };
    methods.xTruncate = [](sqlite3_file*, sqlite3_int64) { return SQLITE_READONLY; };
    methods.xSync = methods.xLock = methods.xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; };
    methods.xFileSize = [](sqlite3_file* file, sqlite3_int64* size) {
        *size = static_cast<sqlite3_int64>(view_of(file).size);
        return SQLITE_OK;
    };
    methods.xCheckReservedLock = [](sqlite3_file*, int* is_locked) {
        *is_locked = 0;
        return SQLITE_OK;
    };
    methods.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
    methods.xSectorSize = methods.xDeviceCharacteristics = [](sqlite3_file*) { return 0; };
    return methods;
}

}  // namespace

int SourceDatabase::open_file(
    sqlite3_vfs* vfs, const char* /*name*/, sqlite3_file* file, int flags, int* granted) {
    static const sqlite3_io_methods methods = read_only_methods();
    SourceDatabase& database = *static_cast<SourceDatabase*>(vfs->pAppData);
    file->pMethods = nullptr;
    if ((flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL)) == 0) return SQLITE_CANTOPEN;
    new (file)
        OpenView{{&methods}, (flags & SQLITE_OPEN_WAL) != 0 ? &database.log_ : &database.main_};
    if (granted != nullptr) *granted = SQLITE_OPEN_READONLY;
    return SQLITE_OK;
}

int SourceDatabase::has_file(sqlite3_vfs* vfs, const char* name, int /*flags*/, int* result) {
    const SourceDatabase& database = *static_cast<SourceDatabase*>(vfs->pAppData);
    *result = std::string_view(name).ends_with("-wal") && database.log_.size > 0 ? 1 : 0;
    return SQLITE_OK;
}

Result<std::unique_ptr<SourceDatabase>> SourceDatabase::open(
    std::shared_ptr<exchange::Source> source, std::shared_ptr<exchange::Source> write_ahead_log) {
    std::unique_ptr<SourceDatabase> database(new SourceDatabase);
    database->main_.source = std::move(source);
    database->log_.size = write_ahead_log ? write_ahead_log->size() : 0;
    database->log_.source = std::move(write_ahead_log);
    Status done = database->read_header();
    if (done) done = database->connect();
    if (!done) return tl::unexpected(done.error());
    return database;
}

// SQLite would fill the rest of a partial page with zeros, and refuses a file that lacks pages.
Status SourceDatabase::read_header() {
    const std::uint64_t size = main_.source->size();
    std::array<std::uint8_t, database_header_size> header{};
    is_cut_ = size < header.size();
    if (is_cut_) return {};
    if (auto read = main_.source->read(0, header); !read) return read;
    const auto field = [&](std::size_t at) {
        return ByteReader(ByteView(header).subspan(at), std::endian::big);
    };
    const std::uint32_t written = field(page_size_at).u16();
    const std::uint64_t page_size = written == 1 ? 65'536 : written;
    if (page_size < 512 || !std::has_single_bit(page_size))
        return exchange::damaged(page_size_at, "the database has no valid page size");
    main_.size = size - size % page_size;
    const std::uint64_t counted_size = field(page_count_at).u32() * page_size;
    const bool has_count = field(change_counter_at).u32() == field(valid_for_at).u32();
    is_cut_ = has_count && counted_size != size && log_.size == 0;
    main_.hides_page_count = is_cut_;
    return {};
}

Status SourceDatabase::connect() {
    const sqlite3_vfs* const standard = ::sqlite3_vfs_find(nullptr);
    if (standard == nullptr) return fail(Errc::internal, "SQLite cannot start");
    vfs_name_ = fmt::format("source-{}", static_cast<const void*>(this));
    vfs_ = *standard;  // for its clock and its random numbers
    vfs_.szOsFile = sizeof(OpenView);
    vfs_.zName = vfs_name_.c_str();
    vfs_.pAppData = this;
    vfs_.xOpen = open_file;
    vfs_.xAccess = has_file;
    vfs_.xDelete = [](sqlite3_vfs*, const char*, int) { return SQLITE_OK; };
    vfs_.xFullPathname = [](sqlite3_vfs*, const char* name, int size, char* out) {
        *fmt::format_to_n(out, static_cast<std::size_t>(size - 1), "{}", name).out = '\0';
        return SQLITE_OK;
    };
    ::sqlite3_vfs_register(&vfs_, 0);
    if (::sqlite3_open_v2("bag", &connection_, SQLITE_OPEN_READONLY, vfs_.zName) != SQLITE_OK)
        return last_error();
    // The schema is a stranger's, and must not make a query run code of its own.
    ::sqlite3_db_config(connection_, SQLITE_DBCONFIG_ENABLE_VIEW, 0, nullptr);
    ::sqlite3_db_config(connection_, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, nullptr);
    ::sqlite3_db_config(connection_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    ::sqlite3_drop_modules(connection_, nullptr);
    ::sqlite3_limit(connection_, SQLITE_LIMIT_LENGTH, longest_text);
    constexpr const char* settings = "PRAGMA locking_mode = EXCLUSIVE; PRAGMA cell_size_check = ON";
    if (::sqlite3_exec(connection_, settings, nullptr, nullptr, nullptr) != SQLITE_OK)
        return last_error();
    return {};
}

SourceDatabase::~SourceDatabase() {
    ::sqlite3_close(connection_);
    if (vfs_.zName != nullptr) ::sqlite3_vfs_unregister(&vfs_);
}

SourceDatabase::Statement SourceDatabase::prepare(const std::string& sql) const {
    sqlite3_stmt* statement = nullptr;
    ::sqlite3_prepare_v2(connection_, sql.c_str(), -1, &statement, nullptr);
    return {statement, ::sqlite3_finalize};
}

tl::unexpected<Error> SourceDatabase::last_error() const {
    if (main_.error) return tl::unexpected(*main_.error);
    if (log_.error) return tl::unexpected(*log_.error);
    return exchange::damaged(main_.last_offset,
                             "SQLite: " + printable(::sqlite3_errmsg(connection_)));
}

}  // namespace durability::state
