/// @file Defines what a subscriber and its publisher say to each other, as the argument and the result of phantom.send_changes.
///
/// The publisher keeps nothing about its subscribers: each request says where each table stands, and each reply where it stands next.
/// Values travel as text, so that tables need to agree only in the names of their columns. Private to the library.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/table/feed/feed_reader.hpp>
#include <phantomdb/table/feed/tallies.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql::replication {

struct table_progress {
    std::uint32_t table = 0;               ///< the publisher's id
    exec::feed_position position;          ///< changes behind it are still to come
    std::optional<std::string> copy_from;  ///< the key at which the copy of its rows goes on; nothing: that is done

    friend bool operator==(table_progress const&, table_progress const&) = default;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & table & position & copy_from;
    }
};

/// A reply ends once it is this long, unless that would cut a transaction; one that is 16 times as long ends anyway.
inline constexpr std::uint32_t usual_reply_bytes = 256 << 10;

struct change_request {
    std::uint64_t origin = 0;     ///< of the subscriber, which is not sent its own changes
    std::uint64_t publisher = 0;  ///< the origin that `progress` is from; 0: none yet
    std::vector<std::string> publications;
    std::vector<table_progress> progress;
    bool copies = true;
    bool is_within_transaction = false;             ///< the last reply ended inside of one
    std::int64_t wait_ms = 0;                       ///< for something to send
    std::uint32_t reply_bytes = usual_reply_bytes;  ///< can only be lowered

    unsigned archive_version() const { return reply_bytes == usual_reply_bytes ? 0 : 1; }
    template <class Archive>
    void serialize(Archive& a, unsigned version) {
        a & origin & publisher & publications & progress & copies & is_within_transaction & wait_ms;
        if (version >= 1) a & reply_bytes;
    }
};

/// One text a column that is not dropped; nothing is NULL.
using text_row = std::vector<std::optional<std::string>>;

struct sent_table {
    std::string schema, name;
    std::vector<std::string> columns;
    std::vector<std::size_t> reservable{};  ///< places in `columns`

    unsigned archive_version() const { return reservable.empty() ? 0 : 1; }
    template <class Archive>
    void serialize(Archive& a, unsigned version) {
        a & schema & name & columns;
        if (version >= 1) a & reservable;
    }
};

struct sent_change {
    std::uint32_t table = 0;  ///< place in `change_reply::tables`
    exec::change_kind kind = exec::change_kind::insert;
    exec::change_version version;  ///< with its origin; time 0: the row is older than its table's versions
    std::uint8_t merges = 0;
    text_row before, after;              ///< empty: none
    std::vector<exec::tally> tallies{};  ///< of `after`

    unsigned archive_version() const { return tallies.empty() ? 0 : 1; }
    template <class Archive>
    void serialize(Archive& a, unsigned form) {
        a & table & kind & version & merges & before & after;
        if (form >= 1) a & tallies;
    }
};

struct change_reply {
    std::uint64_t origin = 0;
    std::vector<sent_table> tables;
    std::vector<sent_change> changes;
    std::vector<table_progress> progress;
    bool is_within_transaction = false;
    std::uint64_t first_origin = 0;  ///< before any restore, which rows without a version still have; 0: `origin`

    unsigned archive_version() const { return first_origin == 0 ? 0 : 1; }
    template <class Archive>
    void serialize(Archive& a, unsigned version) {
        a & origin & tables & changes & progress & is_within_transaction;
        if (version >= 1) a & first_origin;
    }
};

/// The forms that every session reads back exactly, whatever the settings of this one.
inline format_settings portable_formats(format_settings const& session) {
    format_settings formats;
    formats.find_zone = session.find_zone;
    formats.names = session.names;
    return formats;
}

inline text_row texts_of(schema::table_descriptor const& table, schema::row_reference row,
                         format_settings const& formats) {
    text_row texts;
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (table.columns[i].dropped) continue;
        texts.emplace_back();
        if (row.nulls[i] == 0) texts.back() = to_text(table.columns[i].type, row.values[i], formats);
    }
    return texts;
}

}  // namespace phantomdb::sql::replication

BOOST_CLASS_VERSION(phantomdb::sql::replication::change_request, 1)
BOOST_CLASS_VERSION(phantomdb::sql::replication::change_reply, 1)
BOOST_CLASS_VERSION(phantomdb::sql::replication::sent_table, 1)
BOOST_CLASS_VERSION(phantomdb::sql::replication::sent_change, 1)
