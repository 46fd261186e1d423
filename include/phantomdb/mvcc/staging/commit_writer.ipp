#pragma once

#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/mvcc/staging/commit_writer.hpp>
#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/spill/entry_block.hpp>

namespace phantomdb::mvcc::staging {

namespace {

/// Returns whether `key` belongs to a table, an index, a table's change feed or a large object. Nodes act on the other
/// records when they apply a batch, so those stay with the commit record.
bool is_stageable(std::string_view key) {
    constexpr std::uint32_t first_user_id = 16384, large_objects_id = 14;
    std::uint32_t const object = storage::object_of(is_feed_key(key) ? key.substr(4) : key);
    return (object >= first_user_id && object != UINT32_MAX) || object == large_objects_id;
}

/// Returns the first key behind the object of a stageable key, or behind its table's change feed.
std::string group_end(std::string_view key) {
    std::string_view const head = key.substr(0, is_feed_key(key) ? 4 : 0);
    return std::string(head) + storage::object_end(storage::object_of(key.substr(head.size())));
}

void add_erased_spans(own_writes const& writes, storage::write_batch& batch) {
    if (writes.erased() == nullptr) return;
    for (storage::erased_span const& span : writes.erased()->spans()) batch.erase_span(span.from, span.to);
}

void add_write(storage::write_cursor const& cursor, storage::write_batch& batch, bool& has_feed_keys) {
    std::string_view const key = cursor.key();
    if (cursor.lsn() == erased_mark) return batch.erase(key);
    batch.put(key, cursor.value());
    has_feed_keys |= is_feed_key(key);
}

/// Repeats the staged erasures in `batch`, where `row_history` finds them. Returns false if they are too many for it.
bool add_staged_erasures(own_writes const& writes, storage::write_batch& batch) {
    std::vector<std::string> keys;
    std::size_t bytes = 0;
    auto cursor = writes->cursor();
    for (cursor.seek({}); cursor.valid(); cursor.next()) {
        if (cursor.lsn() != erased_mark || !is_stageable(cursor.key())) continue;
        bytes += keys.emplace_back(cursor.key()).size();
        if (bytes > row_history::most_bytes / 16) return false;
    }
    for (std::string const& key : keys) batch.erase(key);
    return true;
}

}  // namespace

storage::write_batch whole_batch(own_writes const& writes, bool& has_feed_keys, std::uint64_t most_bytes) {
    storage::write_batch batch;
    add_erased_spans(writes, batch);
    auto cursor = writes->cursor();
    for (cursor.seek({}); cursor.valid(); cursor.next()) {
        add_write(cursor, batch, has_feed_keys);
        if (batch.bytes().size() <= most_bytes) continue;
        throw error(errc::program_limit_exceeded, "transaction is too large")
            .with_detail("Its changes exceed " + std::to_string(most_bytes >> 30) + " GiB.")
            .with_hint("Divide the work among several transactions.");
    }
    return batch;
}

void commit_writer::stage(own_writes const& writes, std::size_t part_bytes,
                          function_ref<void(storage::write_batch)> commit_part) {
    std::size_t const block_bytes = std::min<std::size_t>(4000, part_bytes / 4);  // Four blocks fill a leaf.
    storage::write_batch part;
    std::string block;
    std::size_t last_offset = 0;
    auto const last_key = [&] {
        std::string_view last_entry = std::string_view(block).substr(last_offset);
        return storage::entry_block::take(last_entry).key;
    };
    auto const end_block = [&](std::string_view bound) {
        part.put(key_of(key_kind::block, id_).append(bound), block);
        block.clear();
        if (part.bytes().size() >= part_bytes) commit_part(std::exchange(part, {}));
    };
    auto cursor = writes->cursor();
    for (cursor.seek(storage::object_prefix(feed_records_id)); cursor.valid();) {
        if (!is_stageable(cursor.key())) {
            cursor.next();
            continue;
        }
        std::string const end = group_end(cursor.key());
        bool const is_feed = is_feed_key(end);  // Its keys are not final before they have the commit time.
        has_feed_keys_ |= is_feed;
        codec::append_bytes(ranges_, is_feed ? cursor.key().substr(0, end.size()) : cursor.key());
        for (; cursor.valid() && cursor.key() < end; cursor.next()) {
            storage::entry_block::entry const item{cursor.key(), cursor.value(),
                                                   cursor.lsn() == erased_mark ? erased_mark : written_mark};
            if (!block.empty() && block.size() + item.key.size() + item.value.size() > block_bytes) {
                std::string_view const bound = item.key.substr(0, storage::common_prefix(last_key(), item.key) + 1);
                if (prefix_bytes + bound.size() <= storage::max_key_bytes) end_block(bound);
            }
            has_erasures_ |= item.mark == erased_mark;
            last_offset = block.size();
            storage::entry_block::append(block, item);
        }
        codec::append_bytes(ranges_, is_feed ? end : std::string(last_key()) + '\0');
        end_block(end);
    }
    if (!part.empty()) commit_part(std::move(part));
}

storage::write_batch commit_writer::final_batch(own_writes const& writes, bool& has_feed_keys) const {
    storage::write_batch batch;
    std::string record;
    append_big_endian(record, unstamped);
    if (!ranges_.empty()) batch.put(key_of(key_kind::record, id_), record + ranges_);
    has_feed_keys |= has_feed_keys_;
    add_erased_spans(writes, batch);
    std::string const moves = notice_prefix(notice_kind::row_move);
    bool hides_row_history = has_erasures_ && !add_staged_erasures(writes, batch);
    auto cursor = writes->cursor();
    for (cursor.seek({}); cursor.valid();) {
        if (is_stageable(cursor.key())) {
            cursor.seek(group_end(cursor.key()));
        } else if (cursor.key().starts_with(moves) && batch.bytes().size() > row_history::most_bytes / 2) {
            hides_row_history = true;
            cursor.seek(moves + '\xff');
        } else {
            add_write(cursor, batch, has_feed_keys);
            cursor.next();
        }
    }
    if (hides_row_history) batch.erase(row_history::move_notice(0, {}, {}));
    return batch;
}

}  // namespace phantomdb::mvcc::staging
