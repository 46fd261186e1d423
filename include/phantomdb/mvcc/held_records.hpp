/// @file Defines how a held transaction lies in the store: one that PREPARE TRANSACTION has made durable, and nobody has decided yet.
///
///     8 · u32 shard (1) · 1 · name     `held_label`: small, so that listing is cheap
///     8 · u32 shard (1) · 4 · name     `held_content`
///
/// A name that begins with a zero byte, which SQL cannot spell, is that of a commit in several Raft groups.
///
/// Both are written by one commit and erased by the commit that decides. So they are logged, replicated and backed up as rows are.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/slice.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

inline constexpr std::uint32_t held_records_id = 8;

struct held_label {
    std::string name;
    std::uint64_t transaction = 0;
    std::uint32_t database = 0, owner = 0;
    std::int64_t prepared_at = 0;  ///< µs since 2000-01-01 UTC

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & name & transaction & database & owner & prepared_at;
    }
};

struct held_content {
    std::string writes;  ///< the bytes of a `storage::write_batch`
    std::vector<std::pair<std::string, lock_mode>> locks;
    std::optional<read_set> reads;  ///< of a SERIALIZABLE transaction that writes

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & writes & locks & reads;
    }
};

namespace detail {

inline std::string held_key(char kind, std::string_view name) {
    return (storage::object_prefix(held_records_id) + storage::object_prefix(1) + kind).append(name);
}

}  // namespace detail

inline std::string held_label_key(std::string_view name) { return detail::held_key(1, name); }
inline std::string held_content_key(std::string_view name) { return detail::held_key(4, name); }

inline bool is_group_commit(std::string_view name) { return name.starts_with('\0'); }

/// Those that `view` sees, by name. Throws data_corrupted.
template <class View>
std::vector<held_label> held_labels(View const& view, bool with_group_commits = false) {
    std::vector<held_label> labels;
    auto scan = view.scan(detail::held_key(1, {}), detail::held_key(2, {}));
    for (storage::slice record; scan.next(record);) labels.push_back(codec::unpack<held_label>(record.value));
    if (!with_group_commits) std::erase_if(labels, [](held_label const& label) { return is_group_commit(label.name); });
    return labels;
}

/// The content that belongs to a label that `view` sees. Throws data_corrupted.
template <class View>
held_content held_content_of(View const& view, std::string_view name) {
    auto const record = view.get(held_content_key(name));
    if (!record) throw error(errc::data_corrupted, "prepared transaction \"" + std::string(name) + "\" has no content");
    return codec::unpack<held_content>(*record);
}

}  // namespace phantomdb::mvcc
