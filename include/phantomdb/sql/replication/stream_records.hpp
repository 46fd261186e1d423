/// @file Defines the records that slots send beside changes of rows. Private to the library.
///
/// They are retired changes of table 0 (table/feed/slot_records.hpp), with a database's ID in place of the old row.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/table/feed/slot_records.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace phantomdb::sql::replication {

/// A message of `pg_logical_emit_message`.
struct emitted_message {
    exec::logical_lsn lsn = 0;  ///< It is 0 for a nontransactional message, which has the LSN of its own commit.
    std::string prefix, content;

    bool is_transactional() const { return lsn != 0; }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & lsn & prefix & content;
    }
};

/// The replication origin of a transaction.
struct commit_origin {
    std::string name;
    std::uint64_t remote_lsn = 0;
    std::int64_t remote_time = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & name & remote_lsn & remote_time;
    }
};

/// The origin is known only at the commit, but is sent first. A fixed change number lets the decoder look it up.
inline constexpr std::uint32_t commit_origin_number = UINT32_MAX - 1;

inline void put_commit_origin(exec::sql_transaction& transaction, schema::object_id database,
                              commit_origin const& origin) {
    exec::record_for_slots(transaction, commit_origin_number, exec::change_kind::origin, database, codec::pack(origin));
}

inline std::optional<commit_origin> origin_of_commit(exec::sql_view const& view, mvcc::commit_time time) {
    std::string key = exec::feed_key_at(0, mvcc::feed_part::retired, time);
    mvcc::append_big_endian(key, commit_origin_number);
    auto const stored = view.get(key);
    if (!stored) return std::nullopt;
    return codec::unpack<commit_origin>(exec::content_for_slots(*stored));
}

}  // namespace phantomdb::sql::replication
