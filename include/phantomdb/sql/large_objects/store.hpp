/// @file Defines how large objects are stored. They are ordinary transactional keys outside the catalog, so creating one is no DDL.
///
///     14 · database · 'm' · object            →  codec/archive.hpp of `schema::object_access`
///     14 · database · 'p' · object · page     →  at most 2,048 bytes; missing bytes before the end read as zeros
///
/// All numbers are u32, big-endian. A writer locks the first key and writes it again, so two writers of one object conflict.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// The large objects of one database. It lives for one call, and checks no privileges.
class large_object_store {
public:
    static constexpr std::int64_t page_bytes = 2048, most_bytes = page_bytes * INT32_MAX;

    large_object_store(session_context& session, schema::object_id database) : session_(session), database_(database) {}
    explicit large_object_store(session_context& session) : large_object_store(session, session.database) {}

    /// Returns what a writer sees: under READ COMMITTED the newest commits, and otherwise the transaction's snapshot.
    exec::sql_view current() const;
    /// Returns the owner and privileges. Throws `undefined_object`.
    guarded_object find(exec::sql_view const& view, schema::object_id id) const;
    /// Waits for other writers, and then does the same. All members that change an object need this first.
    guarded_object lock(schema::object_id id) const;
    void each_object(function_ref<void(guarded_object const&)> visit) const;
    void each_page(function_ref<void(schema::object_id, std::int64_t, std::string_view)> visit) const;

    /// Creates an empty object of the session's role. For 0 it picks a free ID at random, which needs no shared counter.
    schema::object_id create(schema::object_id id) const;
    void store_access(guarded_object const& object) const;
    void erase(schema::object_id id) const;
    void erase_all() const;
    void copy_all(exec::sql_view const& view, schema::object_id to_database) const;

    std::int64_t size(exec::sql_view const& view, schema::object_id id) const;
    /// Returns fewer bytes at the end of the object. Throws `program_limit_exceeded` for 1 GB or more.
    std::string read(exec::sql_view const& view, schema::object_id id, std::int64_t offset, std::int64_t length) const;
    void write(schema::object_id id, std::int64_t offset, std::string_view bytes) const;
    void truncate(schema::object_id id, std::int64_t length) const;

private:
    std::string prefix() const;
    std::string key(char kind, schema::object_id id) const;
    std::string page_key(schema::object_id id, std::int64_t page) const;
    guarded_object decode(schema::object_id id, std::string_view record) const;
    void erase_pages_from(schema::object_id id, std::int64_t page) const;

    session_context& session_;
    schema::object_id database_;
};

}  // namespace phantomdb::sql
