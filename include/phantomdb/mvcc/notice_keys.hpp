/// @file Defines the keys of notices: what a commit tells the nodes that apply it, without storing anything.
///
/// A notice is the erasure of a key under which nothing ever stands. It needs no new kind of change, so every version can apply it.
///
///     7 · u32 object                                                      a table was analysed: mvcc/change_counts.hpp
///     7 · u32 3                                                           a table is locked: sql/session/reader_barriers.hpp
///     7 · 'c' · u64 process · u64 transaction                             cluster/calls.hpp
///     7 · 'd' · u32 object                                                DDL has changed it: cluster/groups/keys.hpp
///     7 · 'l' · u32 table                                                 it was locked exclusively: likewise
///     7 · 'm' · …                                                         a row has a new key: mvcc/row_history.hpp
///     7 · 'n' · u32 database · u32 session · u32 number · channel · 0 · payload      NOTIFY: sql/session/notifications.hpp
///     7 · 'p'                                                             no query can see this commit: table/postings/packer.hpp
#pragma once

#include <cstdint>
#include <string>

namespace phantomdb::mvcc {

inline constexpr std::uint32_t notices_id = 7;

enum class notice_kind : char {
    commit_mark = 'c',
    definition = 'd',
    table_lock = 'l',
    row_move = 'm',
    notification = 'n',
    packing = 'p'
};

inline std::string notice_prefix(notice_kind kind) {
    return {'\0', '\0', '\0', static_cast<char>(notices_id), static_cast<char>(kind)};
}

}  // namespace phantomdb::mvcc
