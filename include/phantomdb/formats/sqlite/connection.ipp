#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/formats/sqlite/connection.hpp>

#include <sqlite3.h>

#include <algorithm>
#include <filesystem>
#include <new>
#include <utility>

namespace phantomdb::formats::sqlite {
namespace {

void check_sqlite_status(int status, sqlite3* database) {
    if (status == SQLITE_OK || status == SQLITE_ROW || status == SQLITE_DONE) return;
    if (status == SQLITE_NOMEM) throw std::bad_alloc();
    std::string const cause =
        printable(sqlite3_errcode(database) == status ? sqlite3_errmsg(database) : sqlite3_errstr(status));
    if (status == SQLITE_BUSY || status == SQLITE_LOCKED)
        throw error(errc::object_in_use, "the SQLite database is locked")
            .with_hint("Try again when the other program has finished writing.");
    if (status == SQLITE_FULL)
        throw error(errc::disk_full, "could not copy the SQLite database: " + cause)
            .with_hint("Free some disk space, or set TMPDIR to a directory that has enough.");
    if (status == SQLITE_CANTOPEN || status == SQLITE_READONLY || status == SQLITE_IOERR)
        throw error(errc::io_error, "could not read the SQLite database: " + cause)
            .with_hint(
                "If it has a journal or a WAL, open it once with SQLite, or copy all its files to a writable "
                "directory.");
    refuse_input("the SQLite database is damaged or cannot be read: " + cause);
}

/// The header has the page size at offset 16, and at 18 and 19 a 2 if the database uses a WAL.
constexpr std::size_t sqlite_header_prefix_bytes = 20;

}  // namespace

connection::handle connection::open(std::string const& name, int flags) {
    sqlite3* raw = nullptr;
    int const status =
        sqlite3_open_v2(name.c_str(), &raw, flags | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_PRIVATECACHE, nullptr);
    handle database(raw, sqlite3_close_v2);
    check_sqlite_status(status, raw);
    sqlite3_db_config(raw, SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
    for (int const feature : {SQLITE_DBCONFIG_TRUSTED_SCHEMA, SQLITE_DBCONFIG_ENABLE_VIEW,
                              SQLITE_DBCONFIG_ENABLE_TRIGGER, SQLITE_DBCONFIG_DQS_DML})
        sqlite3_db_config(raw, feature, 0, nullptr);
    sqlite3_drop_modules(raw, nullptr);
    sqlite3_busy_timeout(raw, 5000);
    return database;
}

connection::connection(input_file const& input, progress_callback progress) : handle_(nullptr, sqlite3_close_v2) {
    std::string buffer;
    std::string const header(input.source()->read(0, sqlite_header_prefix_bytes, buffer));
    bool const uses_wal = header[19] == 2;
    std::uint64_t const stored_page_bytes =
        static_cast<unsigned char>(header[16]) * 256U + static_cast<unsigned char>(header[17]);
    // SQLite would read the missing end of a page as zeros.
    if (stored_page_bytes == 0 || input.size() % (stored_page_bytes == 1 ? 65536 : stored_page_bytes) != 0)
        refuse_input("the SQLite database is truncated or damaged", "Copy or download it again.");
    std::string const path = input.path().empty() ? "" : env::real_path(input.path());
    std::error_code missing;
    // A database in WAL mode without its -wal file is not in use. SQLite would create that file even to read it.
    if (!path.empty() && (!uses_wal || std::filesystem::exists(path + "-wal", missing))) copy_pages(path, progress);
    else use_bytes(input, uses_wal, progress);
    may_lack_wal_ = uses_wal && path.empty();
    statement(*this, "PRAGMA cell_size_check = ON").step();
    statement(*this, "PRAGMA mmap_size = 0").step();
    statement pages(*this, "PRAGMA page_count"), page_size(*this, "PRAGMA page_size");
    if (pages.step() && page_size.step()) size_ = static_cast<std::uint64_t>(pages.integer(0) * page_size.integer(0));
    // No value is longer than its database, although UTF-16 grows when it is converted.
    sqlite3_limit(handle_.get(), SQLITE_LIMIT_LENGTH,
                  static_cast<int>(std::min<std::uint64_t>(2 * size_ + 65536, INT32_MAX)));
}

void connection::copy_pages(std::string const& path, progress_callback progress) {
    handle const original = open(path, SQLITE_OPEN_READONLY);
    // The open transaction keeps writers from restarting the copy.
    check_sqlite_status(
        sqlite3_exec(original.get(), "PRAGMA mmap_size = 0; BEGIN; PRAGMA schema_version", nullptr, nullptr, nullptr),
        original.get());
    handle_ = open("", SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);  // An empty name makes a temporary file.
    std::unique_ptr<sqlite3_backup, int (*)(sqlite3_backup*)> const backup(
        sqlite3_backup_init(handle_.get(), "main", original.get(), "main"), sqlite3_backup_finish);
    if (!backup) check_sqlite_status(sqlite3_errcode(handle_.get()), handle_.get());
    for (int status = SQLITE_OK; status != SQLITE_DONE;) {
        status = sqlite3_backup_step(backup.get(), 256);
        check_sqlite_status(status, handle_.get());
        progress(1 - share_of(static_cast<std::uint64_t>(sqlite3_backup_remaining(backup.get())),
                              static_cast<std::uint64_t>(sqlite3_backup_pagecount(backup.get()))));
    }
}

void connection::use_bytes(input_file const& input, bool uses_wal, progress_callback progress) {
    bytes_ = input;
    if (uses_wal) {
        // SQLite opens a database in memory only if its header asks for a rollback journal.
        auto const source = input.source();
        std::string buffer;
        spool copy;
        copy.append(source->read(0, sqlite_header_prefix_bytes - 2, buffer));
        copy.append("\x01\x01");
        for_each_piece(*source, sqlite_header_prefix_bytes, progress,
                       [&](std::string_view piece) { copy.append(piece); });
        input.require_unchanged();
        bytes_ = input_file(std::move(copy));
    }
    std::string_view const bytes = bytes_.load(progress);
    auto const size = static_cast<sqlite3_int64>(bytes.size());
    handle_ = open(":memory:", SQLITE_OPEN_READWRITE);
    check_sqlite_status(
        sqlite3_deserialize(handle_.get(), "main", reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data())),
                            size, size, SQLITE_DESERIALIZE_READONLY),
        handle_.get());
}

statement::statement(connection const& database, std::string const& sql) : handle_(nullptr, sqlite3_finalize) {
    sqlite3_stmt* raw = nullptr;
    int const status = sqlite3_prepare_v2(database.handle_.get(), sql.c_str(), -1, &raw, nullptr);
    handle_.reset(raw);
    check_sqlite_status(status, database.handle_.get());
}

bool statement::step() {
    int const status = sqlite3_step(handle_.get());
    check_sqlite_status(status, sqlite3_db_handle(handle_.get()));
    return status == SQLITE_ROW;
}

storage_class statement::class_of(int column) const {
    static_assert(static_cast<int>(storage_class::integer) == SQLITE_INTEGER &&
                  static_cast<int>(storage_class::null) == SQLITE_NULL);
    return static_cast<storage_class>(sqlite3_column_type(handle_.get(), column));
}

std::int64_t statement::integer(int column) const { return sqlite3_column_int64(handle_.get(), column); }

double statement::real(int column) const { return sqlite3_column_double(handle_.get(), column); }

std::string_view statement::bytes(int column) const {
    void const* const data = class_of(column) == storage_class::blob ? sqlite3_column_blob(handle_.get(), column)
                                                                     : sqlite3_column_text(handle_.get(), column);
    if (data == nullptr && sqlite3_errcode(sqlite3_db_handle(handle_.get())) == SQLITE_NOMEM) throw std::bad_alloc();
    if (data == nullptr) return "";
    return {static_cast<char const*>(data), static_cast<std::size_t>(sqlite3_column_bytes(handle_.get(), column))};
}

std::string quoted_identifier(std::string_view name) {
    std::string text = "\"";
    for (char const c : name) text.append(c == '"' ? 2 : 1, c);
    return text + '"';
}

}  // namespace phantomdb::formats::sqlite
