/// @file Defines the records of staged commits, by which a transaction of any size commits in small steps.
///
/// 1. The transaction stores its sorted writes as *blocks*, in ordinary commits that no query sees (commit_writer.hpp).
/// 2. One small commit stores its *commit record*, with its erased spans and its changes of the catalog.
/// 3. A snapshot that has the record reads the blocks as a layer above the tables (overlay.hpp).
/// 4. Ordinary commits *merge* the blocks into the tables, and finally erase the record (merger.hpp).
///
/// All of this state is in the store, so checkpoints, backups, the WAL archive and Raft need nothing new.
///
///     15 · 'b' · u64 ID · bound    →  storage/spill/entry_block.hpp; its keys are below the bound
///     15 · 'c' · u64 ID            →  u64 commit time · for each key range: varint length · from · varint length · to
///     15 · 'l' · u64 ID               the transaction holds this lock, so that its blocks are not taken for abandoned
///     15 · 'm'                        this lock orders merges and commit records
///
/// The first change of a batch tells its role.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/storage/slice.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <string>
#include <string_view>

namespace phantomdb::mvcc::staging {

inline constexpr std::size_t id_offset = 5, prefix_bytes = id_offset + 8;

enum class key_kind : char { block = 'b', record = 'c', owner_lock = 'l', merge_lock = 'm' };

inline std::string key_of(key_kind kind) {
    return {'\0', '\0', '\0', static_cast<char>(staged_commits_id), static_cast<char>(kind)};
}

inline std::string key_of(key_kind kind, std::uint64_t id) {
    std::string key = key_of(kind);
    append_big_endian(key, id);
    return key;
}

enum class batch_role : std::uint8_t {
    ordinary,
    commit_record,
    invisible,  ///< It stores, merges or discards blocks, which changes nothing for readers.
};

inline batch_role role_of(storage::write_batch const& batch) {
    std::string_view const key = batch.first_key();
    if (key.size() < prefix_bytes || key[3] != staged_commits_id || (key[0] | key[1] | key[2]) != 0) [[likely]]
        return batch_role::ordinary;
    auto const kind = static_cast<key_kind>(key[id_offset - 1]);
    if (kind == key_kind::record) return batch_role::commit_record;
    return kind == key_kind::block ? batch_role::invisible : batch_role::ordinary;
}

/// Calls `visit(from, to)` for each key range in the value of a commit record. Throws `data_corrupted`.
template <class Visit>
void for_each_range(std::string_view record, Visit const& visit) {
    record.remove_prefix(std::min(record.size(), sizeof(commit_time)));
    for (std::string_view from, to; !record.empty(); visit(from, to)) {
        if (!codec::take_bytes(record, from) || !codec::take_bytes(record, to))
            raise(errc::data_corrupted, "the commit record of a large transaction is damaged");
    }
}

/// Calls `visit(from, to)` for the key ranges that `batch` writes through a commit record, if it has one.
template <class Visit>
void for_each_staged_range(storage::write_batch const& batch, Visit const& visit) {
    if (role_of(batch) == batch_role::commit_record) for_each_range(batch.first_value(), visit);
}

template <class Snapshot>
bool has_commit_records(Snapshot const& snapshot) {
    std::string const prefix = key_of(key_kind::record);
    std::string end = prefix;
    ++end.back();
    storage::slice first;
    auto cursor = snapshot.cursor();
    cursor.seek(prefix);
    return cursor.next_chunk({&first, 1}, end) != 0;
}

}  // namespace phantomdb::mvcc::staging
