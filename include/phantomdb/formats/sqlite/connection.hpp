/// @file Defines `connection` and `statement`, which read a private snapshot of an SQLite database.
#pragma once

#include <phantomdb/formats/input_file.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct sqlite3;
struct sqlite3_stmt;

namespace phantomdb::formats::sqlite {

/// The snapshot lets an import read each table twice and wait for its user, without locking the original.
/// The file is not trusted: its views, triggers and virtual tables are disabled. One thread at a time may use a connection
/// and its statements. All functions throw `bad_copy_file_format` if the database is damaged.
class connection {
public:
    /// Throws `object_in_use` if a writer locks the file for five seconds.
    connection(input_file const& input, progress_callback progress);

    /// Returns whether the database uses a WAL that could not be looked for, because the input is not a plain file.
    bool may_lack_wal() const { return may_lack_wal_; }
    std::uint64_t size() const { return size_; }

private:
    friend class statement;
    using handle = std::unique_ptr<sqlite3, int (*)(sqlite3*)>;

    static handle open(std::string const& name, int flags);
    void copy_pages(std::string const& path, progress_callback progress);
    void use_bytes(input_file const& input, bool uses_wal, progress_callback progress);

    input_file bytes_;
    handle handle_;
    std::uint64_t size_ = 0;
    bool may_lack_wal_ = false;
};

enum class storage_class { integer = 1, real, text, blob, null };

class statement {
public:
    /// The connection must outlive the statement.
    statement(connection const& database, std::string const& sql);

    /// Moves to the next row, and returns false after the last.
    bool step();

    storage_class class_of(int column) const;
    std::int64_t integer(int column) const;
    double real(int column) const;
    /// Returns a text or a blob, which is valid until the next step. NULL is empty.
    std::string_view bytes(int column) const;

private:
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> handle_;
};

std::string quoted_identifier(std::string_view name);

}  // namespace phantomdb::formats::sqlite
