/// @file Defines how changes of rows are written to their table's feed. The keys: mvcc/feed_records.hpp. Reading: feed_reader.hpp.
///
///     change    u8 `change_kind` · u8 flags · version [· varint length · tallies] · varint length · row before · row after
///     version   time · origin (8 bytes) · number (4 bytes) [· u8 merges, if any | of an erased row: a row with its primary key alone]
///
/// The first entry of a feed is a `start`: the feed has every change behind it. The version with an empty key is that of the last TRUNCATE.
///
/// A replicated delete or TRUNCATE may find no row here, and still has to reach subscribers that have one. Such *erasures* have a second feed,
/// which only the publisher reads. Its rows have the primary key alone, and it has no `start` until it is trimmed.
#pragma once

#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::exec {

/// Only slots read messages and origins, which are in no table's feed.
enum class change_kind : char {
    start = 'S',
    insert = 'I',
    update = 'U',
    erase = 'D',
    truncate = 'T',
    message = 'M',
    origin = 'O'
};

inline constexpr char change_is_merge = 1, change_has_tallies = 2;
/// The other flags count the merges after the first.
inline constexpr int further_merges_shift = 2;
/// A TRUNCATE has its options in place of that count. The bits are those of pgoutput.
inline constexpr std::uint8_t truncate_cascades = 1, truncate_restarts_identity = 2;

/// When and where a change was made first. Of two versions of a row the greater one is the newer.
struct change_version {
    mvcc::commit_time time = mvcc::unstamped;
    std::uint64_t origin = 0;  ///< 0: this database
    std::uint32_t number = 0;  ///< among the changes of its transaction

    friend auto operator<=>(change_version const&, change_version const&) = default;

    static constexpr std::size_t bytes = 20;
    /// Throws data_corrupted where `stored` is too short.
    static change_version load(std::string_view stored);
    void append_to(std::string& out) const;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & time & origin & number;
    }
};

/// Where the rows of a writer come from. By default: from here and now.
struct change_source {
    change_version version;
    /// How many merges the row is away from a client's write (sql/replication/change_applier.hpp); at most 32.
    std::uint8_t merges = 0;
    /// Of the row after the change, as they are stored (table/feed/tallies.hpp). Null: the change is added to those that are there.
    std::string const* tallies = nullptr;
};

/// What is stored under a `version_key`.
struct version_record {
    change_version version;
    std::uint8_t merges = 0;
    std::string_view erased_key;  ///< empty while the row is there; borrowed from `stored`

    /// Throws data_corrupted.
    static version_record load(std::string_view stored);
};

/// Records that the stored row `before` becomes `after`; an empty one is none. The caller has locked both keys.
void record_change(sql_transaction& transaction, schema::table_layout const& layout, std::string_view before,
                   std::string_view after, change_source source);
/// The caller has locked the table.
void record_truncation(sql_transaction& transaction, schema::table_descriptor const& table, std::uint8_t options = 0);

/// Records that the row with this key, which is not there, has been erased elsewhere. The caller has locked the key.
void record_erasure(sql_transaction& transaction, schema::table_layout const& layout, schema::row_reference key,
                    change_version const& version);
/// Records a TRUNCATE of another database. The caller erases the older rows, and has locked the version with the empty key.
void record_truncation(sql_transaction& transaction, schema::table_descriptor const& table,
                       change_version const& version);

/// Records a message or an origin for the slots of a database, unless no slot can need it. It never waits.
void record_for_slots(sql_transaction& transaction, std::uint32_t number, change_kind kind, schema::object_id database,
                      std::string_view content);
/// Returns the content of such a record.
std::string_view content_for_slots(std::string_view stored);

/// Forgets the changes of a table whose rows were written anew: its readers are told to read it again.
void restart_feed(sql_transaction& transaction, schema::table_descriptor const& table);
/// Erases changes that are older than the table keeps them and that no slot needs, once that is worth it. Never waits.
void trim_feed(sql_transaction& transaction, schema::table_descriptor const& table);
/// Starts and ends what a change of a table's definition asks for; null: there is no such table.
void change_feed_records(sql_transaction& transaction, schema::table_descriptor const* before,
                         schema::table_descriptor const* after);

/// For a table with a primary key.
std::string version_key(schema::table_layout const& layout, schema::row_reference row);

}  // namespace phantomdb::exec
