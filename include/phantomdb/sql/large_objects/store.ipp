/// @file Implements `large_object_store`.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/sql/large_objects/store.hpp>
#include <phantomdb/table/definition_locks.hpp>

#include <algorithm>
#include <random>

namespace phantomdb::sql {

namespace {

/// Returns the number at the end of a key, before `skipped` others.
std::uint32_t trailing_number(std::string_view key, std::size_t skipped = 0) {
    return storage::object_of(key.substr(key.size() - (skipped + 1) * schema::id_bytes));
}

void each_entry_between(session_context& session, exec::sql_view const& view, std::string const& from,
                        std::string const& to, function_ref<void(storage::slice const&)> visit) {
    auto scan = view.scan(from, to);
    for (storage::slice entry; scan.next(entry);) {
        session.cancel.check();
        visit(entry);
    }
}

}  // namespace

std::string large_object_store::prefix() const {
    return storage::object_prefix(schema::large_objects_id) + storage::object_prefix(database_);
}
std::string large_object_store::key(char kind, schema::object_id id) const {
    return prefix() + kind + storage::object_prefix(id);
}
std::string large_object_store::page_key(schema::object_id id, std::int64_t page) const {
    return key('p', id) + storage::object_prefix(static_cast<std::uint32_t>(page));
}

exec::sql_view large_object_store::current() const {
    return session_.modes.level == mvcc::isolation::read_committed ? session_.transaction()->latest_view()
                                                                   : session_.transaction()->view();
}

guarded_object large_object_store::decode(schema::object_id id, std::string_view record) const {
    constexpr schema::object_id pg_largeobject_id = 2613;
    auto const access = codec::unpack<schema::object_access>(record);
    guarded_object object;
    object.kind = guarded_kind::header;
    object.terms = {"large object", 'L', pg_largeobject_id};
    object.id = id;
    object.name = std::to_string(id);
    object.owner = access.owner;
    object.database_owner = owner_of_database(session_.catalog(), database_);
    object.is_default = access.kept == schema::object_access::privileges::by_default;
    object.privileges = object.is_default ? default_privileges_of('L', access.owner) : access.grants;
    return object;
}

guarded_object large_object_store::find(exec::sql_view const& view, schema::object_id id) const {
    auto const record = view.get(key('m', id));
    if (!record) throw error(errc::undefined_object, "large object " + std::to_string(id) + " does not exist");
    return decode(id, *record);
}

guarded_object large_object_store::lock(schema::object_id id) const {
    exec::sql_transaction& transaction = *session_.transaction();
    if (session_.modes.level == mvcc::isolation::read_committed) transaction.lock(key('m', id));
    else transaction.lock_row(key('m', id));
    guarded_object object = find(current(), id);
    store_access(object);
    return object;
}

void large_object_store::each_object(function_ref<void(guarded_object const&)> visit) const {
    each_entry_between(session_, session_.transaction()->view(), prefix() + 'm', prefix() + 'n',
                       [&](storage::slice const& entry) { visit(decode(trailing_number(entry.key), entry.value)); });
}

void large_object_store::each_page(function_ref<void(schema::object_id, std::int64_t, std::string_view)> visit) const {
    each_entry_between(session_, session_.transaction()->view(), prefix() + 'p', prefix() + 'q',
                       [&](storage::slice const& entry) {
                           visit(trailing_number(entry.key, 1), trailing_number(entry.key), entry.value);
                       });
}

schema::object_id large_object_store::create(schema::object_id id) const {
    exec::sql_transaction& transaction = *session_.transaction();
    transaction.lock(exec::object_lock_key(session_.role), mvcc::lock_mode::key_share);  // DROP ROLE waits for it.
    guarded_object object;
    object.owner = session_.role;
    object.is_default = true;
    for (std::random_device entropy;;) {
        object.id = id != 0 ? id : std::uniform_int_distribution<schema::object_id>(1U << 24, (1U << 30) - 1)(entropy);
        transaction.lock(key('m', object.id));
        if (!transaction.latest(key('m', object.id)) && !current().get(key('m', object.id))) break;
        if (id == 0) continue;
        throw error(errc::unique_violation,
                    "duplicate key value violates unique constraint \"pg_largeobject_metadata_oid_index\"")
            .with_detail("Key (oid)=(" + std::to_string(id) + ") already exists.");
    }
    store_access(object);
    return object.id;
}

void large_object_store::store_access(guarded_object const& object) const {
    using enum schema::object_access::privileges;
    schema::object_access const access{object.owner, object.is_default ? by_default : listed,
                                       object.is_default ? privilege_list() : object.privileges};
    session_.transaction()->put(key('m', object.id), codec::pack(access));
}

void large_object_store::erase_pages_from(schema::object_id id, std::int64_t page) const {
    each_entry_between(session_, current(), page_key(id, page), codec::prefix_end(key('p', id)),
                       [&](storage::slice const& entry) { session_.transaction()->erase(entry.key); });
}

void large_object_store::erase(schema::object_id id) const {
    erase_pages_from(id, 0);
    session_.transaction()->erase(key('m', id));
}

void large_object_store::erase_all() const {
    each_entry_between(session_, current(), prefix(), codec::prefix_end(prefix()),
                       [&](storage::slice const& entry) { session_.transaction()->erase(entry.key); });
}

void large_object_store::copy_all(exec::sql_view const& view, schema::object_id to_database) const {
    std::string const target = large_object_store(session_, to_database).prefix();
    each_entry_between(session_, view, prefix(), codec::prefix_end(prefix()), [&](storage::slice const& entry) {
        session_.transaction()->put(target + std::string(entry.key.substr(target.size())), entry.value);
    });
}

std::int64_t large_object_store::size(exec::sql_view const& view, schema::object_id id) const {
    std::string const from = key('p', id), to = codec::prefix_end(from);
    auto scan = view.scan_backward(from, to);
    storage::slice last;
    return scan.next(last) ? trailing_number(last.key) * page_bytes + std::ssize(last.value) : 0;
}

std::string large_object_store::read(exec::sql_view const& view, schema::object_id id, std::int64_t offset,
                                     std::int64_t length) const {
    length = std::min(length, size(view, id) - offset);
    if (length <= 0) return {};
    if (length >= (1 << 30) - 4) throw error(errc::program_limit_exceeded, "large object read request is too large");
    std::string bytes(static_cast<std::size_t>(length), '\0');
    each_entry_between(session_, view, page_key(id, offset / page_bytes),
                       page_key(id, (offset + length - 1) / page_bytes + 1), [&](storage::slice const& page) {
                           std::int64_t const start = trailing_number(page.key) * page_bytes;
                           std::int64_t const from = std::max(start, offset),
                                              to = std::min(start + std::ssize(page.value), offset + length);
                           if (from < to)
                               std::copy_n(page.value.begin() + (from - start), to - from,
                                           bytes.begin() + (from - offset));
                       });
    return bytes;
}

void large_object_store::write(schema::object_id id, std::int64_t offset, std::string_view bytes) const {
    if (std::ssize(bytes) > most_bytes - offset)
        throw error(errc::invalid_parameter_value,
                    "invalid large object write request size: " + std::to_string(bytes.size()));
    while (!bytes.empty()) {
        session_.cancel.check();
        auto const within = static_cast<std::size_t>(offset % page_bytes);
        std::string_view const part = bytes.substr(0, static_cast<std::size_t>(page_bytes) - within);
        std::string const place = page_key(id, offset / page_bytes);
        std::string page = std::ssize(part) == page_bytes ? "" : session_.transaction()->latest(place).value_or("");
        page.resize(std::max(page.size(), within + part.size()));
        session_.transaction()->put(place, page.replace(within, part.size(), part));
        offset += std::ssize(part);
        bytes.remove_prefix(part.size());
    }
}

void large_object_store::truncate(schema::object_id id, std::int64_t length) const {
    if (length < 0 || length > most_bytes)
        throw error(errc::invalid_parameter_value, "invalid large object truncation target: " + std::to_string(length));
    std::string const place = page_key(id, length / page_bytes);
    std::string page = session_.transaction()->latest(place).value_or("");
    page.resize(static_cast<std::size_t>(length % page_bytes));
    session_.transaction()->put(place, page);
    erase_pages_from(id, length / page_bytes + 1);
}

}  // namespace phantomdb::sql
