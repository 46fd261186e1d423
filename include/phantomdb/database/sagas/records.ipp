/// @file Defines what database/sagas/records.hpp declares.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/database/sagas/records.hpp>
#include <phantomdb/schema/store_keys.hpp>

namespace phantomdb::sagas {

namespace {

constexpr char definition_tag = 'd', record_tag = 's', queue_tag = 'q';
constexpr std::size_t name_offset = 2 * schema::id_bytes + 1, due_bytes = 8;

std::string tagged(char tag) {
    std::string key;
    schema::append_id(key, schema::sagas_id);
    return key + tag;
}
std::string tagged(char tag, schema::object_id database) {
    std::string key = tagged(tag);
    schema::append_id(key, database);
    return key;
}
std::string tagged(char tag, schema::object_id database, std::string_view name) {
    return tagged(tag, database).append(name) + '\0';
}

std::string queue_key(definition const& saga, record const& one) {
    std::string key = queue_of(saga);
    for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(one.due >> shift));
    return key + record_key(saga, one.key);
}

void each_under(exec::sql_view const& view, std::string const& prefix, function_ref<bool(storage::slice)> visit) {
    std::string const end = codec::prefix_end(prefix);
    auto scan = view.scan(prefix, end);
    storage::slice chunk[16];
    while (std::size_t const count = scan.next_chunk(chunk)) {
        for (std::size_t i = 0; i < count; ++i) {
            if (!visit(chunk[i])) return;
        }
    }
}

}  // namespace

std::string_view name_of(phase which) {
    switch (which) {
        case phase::running: return "running";
        case phase::undoing: return "undoing";
        case phase::done: return "done";
        case phase::undone: return "undone";
    }
    return {};
}

std::string definition_key(schema::object_id database, std::string_view name) {
    return tagged(definition_tag, database, name);
}

std::string definition_key_of(std::string_view record_key) {
    std::string key(record_key.substr(0, record_key.find('\0', name_offset) + 1));
    key[schema::id_bytes] = definition_tag;
    return key;
}

std::string record_key(definition const& saga, std::string_view key) {
    return tagged(record_tag, saga.database, saga.name).append(key);
}

std::string sql_queue() { return tagged(queue_tag, 0); }

std::string queue_of(definition const& saga) {
    return saga.is_typed ? tagged(queue_tag, saga.database, saga.name) : sql_queue();
}

void each_queued(exec::sql_view const& view, std::string const& queue, function_ref<bool(queue_entry)> visit) {
    each_under(view, queue, [&](storage::slice entry) {
        std::uint64_t due = 0;
        for (char const byte : entry.key.substr(queue.size(), due_bytes))
            due = due << 8 | static_cast<unsigned char>(byte);
        return visit({static_cast<std::int64_t>(due), entry.key.substr(queue.size() + due_bytes)});
    });
}

std::optional<definition> read_definition(exec::sql_view const& view, std::string_view key) {
    auto const bytes = view.get(key);
    return bytes ? std::optional(codec::unpack<definition>(*bytes)) : std::nullopt;
}

std::optional<record> read_record(exec::sql_view const& view, std::string_view key) {
    auto const bytes = view.get(key);
    return bytes ? std::optional(codec::unpack<record>(*bytes)) : std::nullopt;
}

std::vector<definition> definitions_in(exec::sql_view const& view, std::optional<schema::object_id> database) {
    std::vector<definition> all;
    each_under(view, database ? tagged(definition_tag, *database) : tagged(definition_tag), [&](storage::slice entry) {
        all.push_back(codec::unpack<definition>(entry.value));
        return true;
    });
    return all;
}

void each_record(exec::sql_view const& view, definition const& saga, function_ref<void(record const&)> visit) {
    each_under(view, record_key(saga, {}), [&](storage::slice entry) {
        visit(codec::unpack<record>(entry.value));
        return true;
    });
}

void write_definition(exec::sql_transaction& transaction, definition const& saga) {
    transaction.put(definition_key(saga.database, saga.name), codec::pack(saga));
}

void write_record(exec::sql_transaction& transaction, definition const& saga, record const* before,
                  record const* after) {
    bool const stays_queued = before && after && before->due == after->due;
    if (before && !stays_queued) transaction.erase(queue_key(saga, *before));
    if (after && !stays_queued) transaction.put(queue_key(saga, *after), {});
    if (after) transaction.put(record_key(saga, after->key), codec::pack(*after));
    else if (before) transaction.erase(record_key(saga, before->key));
}

}  // namespace phantomdb::sagas
