/// @file Defines what instance/sagas/records.hpp declares.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/instance/sagas/records.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/schema/saga_keys.hpp>

namespace phantomdb::sagas {

namespace {

constexpr char definition_tag = schema::saga_definition_tag, record_tag = schema::saga_record_tag,
               queue_tag = schema::saga_queue_tag, expiry_tag = schema::saga_expiry_tag;
constexpr std::size_t name_offset = 2 * schema::id_bytes + 1, due_bytes = schema::saga_due_bytes;

std::string tagged(char tag, schema::object_id database) {
    std::string key = schema::saga_prefix(tag);
    schema::append_id(key, database);
    return key;
}
std::string tagged(char tag, schema::object_id database, std::string_view name) {
    return tagged(tag, database).append(name) + '\0';
}

std::string with_tag(char tag, std::string key) {
    key[schema::id_bytes] = tag;
    return key;
}
std::string with_time(std::string queue, std::int64_t due) {
    for (int shift = 56; shift >= 0; shift -= 8) queue.push_back(static_cast<char>(due >> shift));
    return queue;
}

std::string queue_key(definition const& saga, record const& one) {
    return with_time(with_tag(one.is_over() ? expiry_tag : queue_tag, queue_of(saga)), one.due) +
           record_key(saga, one.key);
}

queue_entry entry_of(std::string_view key, std::size_t prefix_bytes) {
    std::uint64_t due = 0;
    for (char const byte : key.substr(prefix_bytes, due_bytes)) due = due << 8 | static_cast<unsigned char>(byte);
    return {static_cast<std::int64_t>(due), key.substr(prefix_bytes + due_bytes)};
}

/// Reads the entries under one tag of a queue.
class queue_cursor {
public:
    queue_cursor(exec::sql_view const& view, std::string const& queue, std::int64_t earliest)
        : prefix_bytes_(queue.size()),
          begin_(with_time(queue, earliest)),
          end_(codec::prefix_end(queue)),
          scan_(view.scan(begin_, end_)) {
        advance();
    }

    /// Nothing at the end. Borrowed until `advance`.
    std::optional<queue_entry> const& entry() const { return entry_; }
    void advance() {
        entry_.reset();
        storage::slice stored;
        if (scan_.next(stored)) entry_ = entry_of(stored.key, prefix_bytes_);
    }

private:
    std::size_t const prefix_bytes_;
    std::string const begin_, end_;
    exec::sql_view::scan_type scan_;
    std::optional<queue_entry> entry_;
};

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

/// Visits the unfinished records of `entries` whose keys have `prefix`. Other nodes send them in batches.
void visit_records(exec::sql_view const& view, queue_cursor& entries, std::string_view prefix, std::size_t most_entries,
                   function_ref<bool(std::string_view record_key, record const&)> visit) {
    std::size_t const batch_size = placement_of(view) != nullptr ? 128 : 1;
    while (entries.entry() && most_entries > 0) {
        std::vector<std::string> keys;
        for (; entries.entry() && most_entries > 0 && keys.size() < batch_size; entries.advance(), --most_entries) {
            if (entries.entry()->record_key.starts_with(prefix)) keys.emplace_back(entries.entry()->record_key);
        }
        if (keys.empty()) return;
        std::vector<std::optional<storage::stored_value>> values(keys.size());
        view.get_many(std::vector<std::string_view>(keys.begin(), keys.end()), values);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!values[i]) continue;
            auto const saga = codec::unpack<record>(values[i]->value);
            if (!saga.is_over() && !visit(keys[i], saga)) return;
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
    return with_tag(definition_tag, std::string(record_key.substr(0, record_key.find('\0', name_offset) + 1)));
}

std::string record_key(definition const& saga, std::string_view key) {
    return tagged(record_tag, saga.database, saga.name).append(key);
}

std::string sql_queue() { return tagged(queue_tag, 0); }

std::string queue_of(definition const& saga) {
    return saga.is_typed ? tagged(queue_tag, saga.database, saga.name) : sql_queue();
}

void each_queued(exec::sql_view const& view, std::string const& queue, function_ref<bool(queue_entry)> visit) {
    queue_cursor work(view, queue, 0), expiries(view, with_tag(expiry_tag, queue), 0);
    while (work.entry() || expiries.entry()) {
        bool const is_work_next = !expiries.entry() || (work.entry() && work.entry()->due <= expiries.entry()->due);
        queue_cursor& next = is_work_next ? work : expiries;
        if (!visit(*next.entry())) return;
        next.advance();
    }
}

void each_queued(mvcc::placed_sagas const& placed, std::uint32_t group, std::string const& queue,
                 function_ref<bool(queue_entry, bool is_over)> visit) {
    for (char const tag : {queue_tag, expiry_tag}) {
        placed.scan_keys(group, with_tag(tag, queue),
                         [&](std::string_view key) { return visit(entry_of(key, queue.size()), tag == expiry_tag); });
    }
}

void each_unfinished(exec::sql_view const& view, std::string const& queue, std::int64_t earliest,
                     function_ref<bool(std::string_view record_key, record const&)> visit, std::size_t most_entries) {
    queue_cursor entries(view, queue, earliest);
    visit_records(view, entries, {}, most_entries, visit);
}

void each_unfinished(exec::sql_view const& view, definition const& saga, function_ref<void(record const&)> visit) {
    std::string const own = record_key(saga, {});  // sagas in SQL share their queue
    queue_cursor entries(view, queue_of(saga), 0);
    visit_records(view, entries, own, SIZE_MAX, [&](std::string_view, record const& one) { return visit(one), true; });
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
    each_under(view, database ? tagged(definition_tag, *database) : schema::saga_prefix(definition_tag),
               [&](storage::slice entry) {
                   all.push_back(codec::unpack<definition>(entry.value));
                   return true;
               });
    return all;
}

bool has_definitions(exec::sql_view const& view) {
    bool has_any = false;
    each_under(view, schema::saga_prefix(definition_tag), [&](storage::slice) { return !(has_any = true); });
    return has_any;
}

void each_record(exec::sql_view const& view, definition const& saga, function_ref<void(record const&)> visit) {
    each_under(view, record_key(saga, {}), [&](storage::slice entry) {
        visit(codec::unpack<record>(entry.value));
        return true;
    });
}

mvcc::placed_sagas const* placement_of(exec::sql_view const& view) {
    mvcc::group_rows const* const rows = mvcc::group_rows::of(view.base());
    return rows != nullptr ? rows->sagas() : nullptr;
}

bool are_records_reachable(exec::sql_view const& view) {
    return placement_of(view) == nullptr || view.is_reachable(schema::saga_records_from(), schema::saga_records_to());
}

exec::sql_view for_single_records(exec::sql_view view) {
    if (mvcc::placed_sagas const* const placed = placement_of(view)) return {placed->newest(), {}, nullptr};
    return view;
}

bool share_definition_of(exec::sql_transaction& transaction, std::string_view record_key, mvcc::lock_wait wait) {
    std::string const key = definition_key_of(record_key);
    if (auto* const groups = transaction.groups()) return groups->share_beside(transaction, key, record_key, wait);
    return transaction.lock(key, mvcc::lock_mode::key_share, wait);
}

void write_definition(exec::sql_transaction& transaction, definition const& saga) {
    transaction.put(definition_key(saga.database, saga.name), codec::pack(saga));
}

void write_record(exec::sql_transaction& transaction, definition const& saga, record const* before,
                  record const* after) {
    bool const stays_queued = before && after && before->due == after->due && before->is_over() == after->is_over();
    if (before && !stays_queued) {
        transaction.erase(queue_key(saga, *before));
        if (before->is_over())
            transaction.erase(with_tag(queue_tag, queue_key(saga, *before)));  // of an earlier version
    }
    if (after && !stays_queued) transaction.put(queue_key(saga, *after), {});
    if (after) transaction.put(record_key(saga, after->key), codec::pack(*after));
    else if (before) transaction.erase(record_key(saga, before->key));
}

}  // namespace phantomdb::sagas
