/// @file Defines what instance/system/outcome_records.hpp declares.
#pragma once

#include <phantomdb/instance/system/outcome_expiry.hpp>
#include <phantomdb/instance/system/outcome_records.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <algorithm>
#include <charconv>
#include <random>
#include <vector>

namespace phantomdb::sql {

namespace {

constexpr std::uint64_t of_watchers = std::uint64_t{1} << 62;  // owners of locks that are no transactions
constexpr std::size_t id_digits = 32;                          // time and chance, 16 hexadecimal digits each

std::string outcome_key(std::string_view id) {
    std::string key;
    schema::append_id(key, schema::transaction_outcomes_id);
    key.append(id);
    return key;
}
std::string digits_of(std::uint64_t number) {
    std::string text(id_digits / 2, '0');
    for (std::size_t i = text.size(); i > 0; number >>= 4) text[--i] = "0123456789abcdef"[number & 15];
    return text;
}

std::uint64_t chance() {
    std::random_device source;
    return std::uint64_t{source()} << 32 | source();
}

std::uint64_t number_of(std::string_view digits) {
    std::uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return number;
}

/// Records of transactions that began before this may be gone. It stands under the key of no id.
template <class View>
std::uint64_t known_since(View const& view) {
    auto const found = view.get(outcome_key({}));
    return found ? number_of(*found) : 0;
}

/// Says that records may go first, and erases them when that is committed: whatever clocks say, no absence is taken for a rollback.
void erase_old(mvcc::local_shard& shard, exec::sql_transaction& transaction, std::int64_t now) {
    if (now < outcome_lifetime) return;
    constexpr std::size_t at_once = 8;
    constexpr std::uint64_t step = outcome_lifetime / 24;
    std::uint64_t const known = known_since(shard.view());
    auto const wanted = static_cast<std::uint64_t>(now - outcome_lifetime);
    std::string const horizon = outcome_key({});
    if (wanted > known + step && transaction.lock(horizon, mvcc::lock_mode::update, mvcc::lock_wait::skip) &&
        wanted > known_since(transaction.latest_view()))  // The loss of a Raft group may have just raised it.
        transaction.put(horizon, digits_of(wanted));
    if (transaction.groups() != nullptr) return;  // See outcome_expiry.hpp.
    std::string const to = outcome_key(digits_of(known));
    std::vector<std::string> keys;
    {
        auto scan = transaction.latest_view().scan(outcome_key("0"), to);
        for (storage::slice old; keys.size() < at_once && scan.next(old);) keys.emplace_back(old.key);
    }
    for (std::string const& key : keys) transaction.erase(key);
}

/// A commit that failed in the log's sync or in the store may be replayed by the next start. No commit succeeds after such a one.
bool has_commit_in_doubt(mvcc::local_shard& shard, std::string const& absent_key) {
    mvcc::commit_request probe;
    probe.batch.erase(absent_key);
    try {
        shard.commit(std::move(probe));
        return false;
    } catch (error const&) {
        return true;
    }
}

/// An ID ends with this number, because a missing record proves an abort only if no group has lost commits since.
std::uint16_t loss_generation(mvcc::local_shard const& shard, bool is_current) {
    if (shard.router() == nullptr) return 0;
    storage::database_snapshot const snapshot = shard.newest();
    return static_cast<std::uint16_t>(mvcc::group_rows::of(snapshot)->loss_generation(is_current));
}

/// The transaction's lock and its record may be in any Raft group.
std::optional<std::string> read_outcome_in_groups(mvcc::local_shard& shard, std::string_view id) {
    mvcc::transaction_options options;
    options.may_be_remote = true;
    std::string const key = outcome_key(id);
    try {
        exec::sql_transaction watcher = shard.begin(options);
        bool const has_ended = watcher.lock(key, mvcc::lock_mode::key_share, mvcc::lock_wait::skip);
        if (watcher.latest(key)) return "committed";
        if (!has_ended) return "in progress";
        if (number_of(id.substr(0, id_digits / 2)) < known_since(watcher.latest_view())) return std::nullopt;
        // The IDs of earlier releases end with random digits, which matter only after the first loss.
        std::uint16_t const losses = loss_generation(shard, true);
        if (losses != 0 && losses != number_of(id.substr(id_digits - 2 * sizeof losses))) return std::nullopt;
        return "aborted";
    } catch (error const& failure) {  // A group has changed its leader.
        if (failure.code != errc::serialization_failure) throw;
        return "in progress";
    }
}

}  // namespace

std::uint64_t outcomes_known_since(exec::sql_view const& view) { return known_since(view); }

void erase_outcomes_before(exec::sql_transaction& transaction, std::uint64_t time) {
    transaction.erase_span(outcome_key("0"), outcome_key(digits_of(time)));
}

void give_up_outcomes(exec::sql_transaction& transaction, std::int64_t now) {
    constexpr std::int64_t clock_difference = 60'000'000;  // Ids have the time of their own nodes.
    transaction.lock(outcome_key({}));
    auto const time = static_cast<std::uint64_t>(now + clock_difference);
    transaction.put(outcome_key({}), digits_of(std::max(time, known_since(transaction.latest_view()))));
}

void lock_outcome(exec::sql_transaction& transaction, std::string_view id) { transaction.lock(outcome_key(id)); }

std::string new_outcome_id(mvcc::local_shard& shard, exec::sql_transaction& transaction, std::int64_t now) {
    std::string id =
        digits_of(static_cast<std::uint64_t>(now)) + digits_of(chance() << 16 | loss_generation(shard, false));
    lock_outcome(transaction, id);
    erase_old(shard, transaction, now);
    return id;
}

void write_outcome(exec::sql_transaction& transaction, std::string_view id) { transaction.put(outcome_key(id), {}); }

void require_outcome_id(std::string_view id) {
    if (id.size() != id_digits || id.find_first_not_of("0123456789abcdef") != id.npos) {
        throw error(errc::invalid_text_representation, "\"" + std::string(id) + "\" is not the id of a transaction")
            .with_hint("Pass a value that phantom.transaction_id() returned.");
    }
}

std::optional<std::string> read_outcome(mvcc::local_shard& shard, std::string_view id, std::uint64_t watcher) {
    if (shard.router() != nullptr) return read_outcome_in_groups(shard, id);
    std::string const key = outcome_key(id);
    auto const committed = [&] { return shard.view().get(key).has_value(); };
    if (committed()) return "committed";
    mvcc::lock_owner looking(of_watchers | watcher);
    bool const ended = shard.locks().acquire(looking, key, mvcc::lock_mode::update, mvcc::lock_wait::skip,
                                             std::chrono::milliseconds(0), nullptr);
    bool const has_committed = committed();  // perhaps since
    shard.locks().release_all(looking);
    if (has_committed) return "committed";
    if (!ended) return "in progress";
    if (number_of(id.substr(0, id_digits / 2)) < known_since(shard.view())) return std::nullopt;
    bool const has_own_log = shard.moves_online();  // a node that fails so stops leading
    if (has_own_log && has_commit_in_doubt(shard, key)) return std::nullopt;
    return "aborted";
}

}  // namespace phantomdb::sql
