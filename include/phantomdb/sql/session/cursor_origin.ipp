#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/sql/session/cursor_origin.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql {

std::optional<std::string> cursor_origin::locate(exec::sql_transaction& transaction, std::string const& key) {
    committed_key_ = after_commits(transaction, key);
    read_key_ = key;
    if (!committed_key_ || !transaction.has_written(*committed_key_)) return committed_key_;
    return after_own_moves(transaction, *committed_key_);
}

bool cursor_origin::is_outdated(exec::sql_transaction& transaction, bool has_changed_rows) const {
    if (!committed_key_) return false;
    auto const now = after_commits(transaction, read_key_);
    return now ? now != committed_key_ : has_changed_rows;
}

std::optional<std::string> cursor_origin::after_commits(exec::sql_transaction& transaction, std::string key) const {
    if (locks_rows_ || snapshot_ == transaction.snapshot_state() || (writes_ && writes_->get(key))) return key;
    using outcome = mvcc::row_history::outcome;
    auto const follow = [&](std::string& row) {
        if (groups_) return transaction.follow_row(row, *groups_);
        if (transaction.groups() != nullptr) return outcome::unknown;
        return transaction.history().follow(row, snapshot_, transaction.snapshot_lsn());
    };
    std::string table = storage::object_prefix(storage::object_of(key));
    outcome const of_table = follow(table);
    if (of_table == outcome::deleted) {
        throw error(errc::serialization_failure, "could not serialize access due to concurrent update")
            .with_detail("The table was truncated or rewritten after the cursor was opened.")
            .with_hint("Declare the cursor FOR UPDATE, or run the transaction again.");
    }
    outcome const found = of_table == outcome::exists ? follow(key) : outcome::unknown;
    if (found == outcome::exists) return key;
    if (found == outcome::deleted) return std::nullopt;
    exec::sql_view const view = transaction.view();
    if (auto const row = view.base().get(key)) {
        bool const is_unchanged = groups_ ? !transaction.has_changed_since(exec::sql_view(*groups_, {}, nullptr), key)
                                          : transaction.groups() == nullptr && row->lsn <= snapshot_;
        if (is_unchanged) return key;
    }
    throw error(errc::serialization_failure, "could not serialize access due to concurrent update")
        .with_detail(groups_ ? "The row under the cursor was changed too long ago, or its table's shards have changed."
                             : "The row under the cursor was changed too long ago to be followed.")
        .with_hint("Declare the cursor FOR UPDATE, or run the transaction again.");
}

std::optional<std::string> cursor_origin::after_own_moves(exec::sql_transaction& transaction, std::string key) const {
    std::string const prefix = mvcc::notice_prefix(mvcc::notice_kind::row_move);
    std::size_t const header_bytes = mvcc::row_history::move_notice(0, {}, {}).size();
    exec::sql_view const view = transaction.view();
    auto notices = view.own()->cursor();
    for (notices.seek(prefix); notices.valid() && notices.key().starts_with(prefix); notices.next()) {
        std::string_view const notice = notices.key(), keys = notice.substr(header_bytes);
        auto const byte = [&](std::size_t at) { return std::size_t{static_cast<unsigned char>(notice[at])}; };
        std::size_t const from_bytes = byte(header_bytes - 2) * 256 + byte(header_bytes - 1);
        std::string_view const from = keys.substr(0, from_bytes), to = keys.substr(from_bytes);
        bool const is_relevant = to.empty() || from == key || to == key;
        if (!is_relevant || (writes_ && writes_->get(notice))) continue;
        if (to.empty()) {
            throw error(errc::feature_not_supported,
                        "WHERE CURRENT OF is not supported after the transaction has changed a very long primary key");
        }
        if (from != key) return std::nullopt;  // Another row has taken the key.
        key = to;
    }
    return key;
}

}  // namespace phantomdb::sql
