/// @file Defines `feed_reader`, which gives the changes of several tables in the order in which they were committed.
#pragma once

#include <phantomdb/table/feed/change_feed.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// A place among all changes of a data directory. It means the same on every node of a cluster, and in its backups.
struct feed_position {
    mvcc::commit_time time = 0;
    std::uint32_t number = 0;

    friend auto operator<=>(feed_position const&, feed_position const&) = default;

    /// Behind everything that `view` shows, and before everything else.
    static feed_position end_of(sql_view const& view) { return {mvcc::newest_commit_time(view.base()), UINT32_MAX}; }
    /// Texts sort as positions do.
    std::string text() const;
    /// Throws 22023.
    static feed_position parse(std::string_view text);

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & time & number;
    }
};

inline feed_position position_in_key(std::string_view key) {
    return {mvcc::load_big_endian<mvcc::commit_time>(key, mvcc::feed_prefix_bytes),
            mvcc::load_big_endian<std::uint32_t>(key, mvcc::feed_prefix_bytes + sizeof(mvcc::commit_time))};
}

/// One table to read. The descriptor is borrowed.
struct feed_request {
    schema::table_descriptor const* table = nullptr;
    std::optional<feed_position> since;               ///< changes behind it; nothing: all that are kept
    mvcc::feed_part part = mvcc::feed_part::changes;  ///< or `erasures` or `retired`
};

struct feed_entry {
    std::size_t table = 0;  ///< which of the requests
    feed_position position;
    change_kind kind = change_kind::insert;
    change_source source;            ///< with its time filled in
    std::string_view before, after;  ///< stored rows, empty for none; borrowed until the next entry
    std::string_view tallies;        ///< of the row after the change: table/feed/tallies.hpp; borrowed too
    std::uint8_t truncate_options = 0;
};

/// How the version of an erased row holds its key: as a row of the primary key's columns alone, whatever becomes of the others.
codec::row_layout erased_key_layout(schema::table_descriptor const& table);

/// The feed has all changes behind this. Throws 55000 where the table keeps none.
feed_position start_of_feed(sql_view const& view, schema::table_descriptor const& table);
/// The earliest position from which both its changes and its erasures can be read.
feed_position start_of_both_feeds(sql_view const& view, schema::table_descriptor const& table);
/// Whether the feed still has all changes that are asked for. Throws the same.
bool has_changes_since(sql_view const& view, feed_request const& request);
/// Whether a reader would give a change, or an error.
bool has_news(sql_view const& view, feed_request const& request);

/// Reads committed changes as of one view. Not thread-safe. O(log tables) a change.
class feed_reader {
public:
    /// Throws 55000 where a table keeps no changes, 72000 where some that are asked for are gone.
    feed_reader(sql_view const& view, std::span<feed_request const> requests);

    /// False at the end.
    bool next(feed_entry& entry);

private:
    struct head {
        feed_position position;
        std::size_t table = 0;
        std::string_view value;
        /// The heap of the standard library has its greatest element on top.
        friend bool operator<(head const& a, head const& b) { return a.position > b.position; }
    };
    void advance(std::size_t table);

    std::deque<sql_view::scan_type> scans_;
    std::vector<head> heads_;
    std::optional<std::size_t> last_table_;  // its scan stays where it is while the caller has its rows
};

}  // namespace phantomdb::exec
