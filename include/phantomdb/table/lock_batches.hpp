/// @file Defines two ways for a transaction to take the locks of many rows in one call to the leader, and to look their keys up in one
/// call to each shard, not in a call for each row.
///
/// - `rehearse_changes`, where the rows are known beforehand: they are written once for nothing, to learn which locks and keys that asks for.
///   So nothing here has to know which keys a table's indexes and foreign keys lock.
/// - `deferred_key_locks`, for COPY, whose rows come one by one and whose defaults cannot be computed twice: keys that this node does not
///   know to be taken are locked afterwards, and must still be free then.
#pragma once

#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Sees the requests of a transaction for as long as it lives.
class lock_batch : protected mvcc::lock_collector {
public:
    lock_batch(lock_batch const&) = delete;
    lock_batch& operator=(lock_batch const&) = delete;

protected:
    explicit lock_batch(sql_transaction& transaction)
        : transaction_(transaction),
          locks_by_calls_(transaction.groups() != nullptr || transaction.choose_leader() != nullptr) {
        transaction_.set_collector(this);
    }
    ~lock_batch() { transaction_.set_collector(nullptr); }

    /// The newest committed values. The node remembers those of other nodes for a while.
    std::vector<std::optional<storage::stored_value>> look_up(std::span<std::string_view const> keys) const {
        std::vector<std::optional<storage::stored_value>> found(keys.size());
        transaction_.latest_view().base().get_many(keys, found);
        return found;
    }

    sql_transaction& transaction_;
    bool const locks_by_calls_;
    std::vector<mvcc::lock_request> wanted_;
};

class rehearsal final : lock_batch {
public:
    explicit rehearsal(sql_transaction& transaction) : lock_batch(transaction), before_(transaction.savepoint()) {}
    ~rehearsal() {
        transaction_.rollback_to(before_);
        transaction_.release(before_);
    }

    /// A single lock costs one call either way.
    void take_locks() {
        if (wanted_.size() > 1) transaction_.lock_free_ones(wanted_);
    }
    /// Returns whether a referenced key was locked without being read. Its row may then need a lock too.
    bool has_unread_parents() const {
        return std::ranges::any_of(wanted_, [&](mvcc::lock_request const& request) {
            return request.mode == mvcc::lock_mode::key_share && unread_.contains(request.key);
        });
    }
    /// Returns false if there were none.
    bool read_keys() const {
        return !unread_.empty() && !look_up(std::vector<std::string_view>(unread_.begin(), unread_.end())).empty();
    }

private:
    bool collect(std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait) override {
        bool const is_repeated = !wanted_.empty() && wanted_.back().key == key && wanted_.back().mode >= mode;
        if (locks_by_calls_ && !is_repeated && !transaction_.holds(key, mode))
            wanted_.push_back({std::string(key), mode});
        return true;
    }
    bool defer_read(std::string_view key) override {
        unread_.emplace(key);
        return true;
    }

    std::set<std::string> unread_;
    sql_transaction::savepoint_type before_;
};

/// Whether the locks of a transaction's next changes are worth a rehearsal.
inline bool takes_locks_in_batches(sql_transaction const& transaction) {
    if (auto const* const groups = transaction.groups(); groups != nullptr && groups->defers_locks()) return false;
    // Reserved amounts are settled under locks that are really held.
    return (transaction.locks_by_calls() || transaction.reads_elsewhere()) && !transaction.has_collector() &&
           !transaction.has_late_writes();
}

/// Calls `change(writer, i)` for each of `count` rows with a writer whose work is undone, and takes the locks that it has asked for, as far
/// as they are free. Only where the transaction `takes_locks_in_batches`. Triggers cannot be rehearsed, so their tables are left out.
template <class Change>
void rehearse_changes(table_writer const& real, schema::table_layout const& layout, std::size_t count,
                      Change&& change) {
    writer_surroundings const& with = real.surroundings();
    bool const is_exclusive = with.exclusive != nullptr && with.exclusive->contains(layout.table->id);
    if (!layout.table->triggers.empty() || (is_exclusive && layout.table->foreign_keys.empty())) return;
    if (layout.table->is_partitioned()) return;  // Its leaves must be locked before their rows.
    if (count == 1 && !with.transaction.locks_by_calls()) return;
    // The first pass takes unread rows for absent, and so does not lock them as parents. The second pass has read them.
    for (int pass = 1;; ++pass) {
        constraint_checks checks;
        checks.is_rehearsal = true;
        checks.roll_back_to(with.checks.said());  // which keys are deferred, and so lock nothing yet
        table_writer writer(
            {with.transaction, with.catalog, with.layouts, with.numbers, checks, with.settings, with.exclusive, {}});
        rehearsal run(with.transaction);
        for (std::size_t i = 0; i < count; ++i) {
            try {
                change(writer, i);
            } catch (mvcc::statement_restart const&) {  // the real run locks the other rows all the same
            } catch (error const&) {                    // the real run says it, in its turn
                break;
            }
        }
        if (with.transaction.groups() != nullptr) {  // The replies to locks carry the values.
            run.take_locks();
            if (count == 1 || pass == 2 || !run.has_unread_parents()) return;
            continue;
        }
        if (!run.read_keys() || !with.transaction.locks_by_calls() || pass == 2) return run.take_locks();
    }
}

/// While it lives, inserts into one table do not wait for the locks of their unique keys. The table has no triggers.
class deferred_key_locks final : lock_batch {
public:
    /// Only where the transaction `takes_locks_in_batches`.
    deferred_key_locks(sql_transaction& transaction, schema::table_layout const& layout)
        : lock_batch(transaction), layout_(layout) {}

    /// Between two rows.
    void settle_if_many() {
        if (wanted_.size() >= many) settle();
    }
    /// Takes the locks, and waits for them if need be. 23505 where another transaction has committed one of the keys meanwhile.
    /// Has to be called after the last row.
    void settle() {
        auto const batch = std::exchange(wanted_, {});
        is_settling_ = true;
        for (std::span<mvcc::lock_request const> rest = batch; !rest.empty();) {
            if (locks_by_calls_) transaction_.lock_free_ones(rest);
            while (!rest.empty() && transaction_.holds(rest.front().key, rest.front().mode)) rest = rest.subspan(1);
            if (!rest.empty()) transaction_.lock(rest.front().key);
        }
        is_settling_ = false;
        std::vector<std::string_view> keys;
        for (mvcc::lock_request const& one : batch) keys.push_back(one.key);
        auto found = look_up(keys);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (found[i]) refuse_duplicate(*index_of(keys[i]));
        }
        if (transaction_.level() == mvcc::isolation::read_committed) return;
        // The rows are written already, so it is too late to mark their keys as reused.
        transaction_.untracked_view().base().get_many(keys, found);
        if (std::ranges::any_of(found, [](auto const& row) { return row.has_value(); })) mvcc::refuse_reused_key();
    }

private:
    static constexpr std::size_t many = 2048;

    bool collect(std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait) override {
        if (is_settling_ || mode != mvcc::lock_mode::update || wait != mvcc::lock_wait::block) return false;
        if (index_of(key) == nullptr || transaction_.has_written(key)) return false;
        wanted_.push_back({std::string(key), mode});
        if (!transaction_.is_committed(key)) return true;
        wanted_.pop_back();
        return false;
    }
    bool defer_read(std::string_view key) override { return !wanted_.empty() && wanted_.back().key == key; }

    /// Null unless `key` is that of a row, or of an entry that is locked under its own key.
    schema::index_descriptor const* index_of(std::string_view key) const {
        schema::object_id const object = storage::object_of(key);
        for (std::size_t i = 0; i < layout_.indexes.size(); ++i) {
            auto const& index = layout_.indexes[i];
            schema::index_descriptor const& described = layout_.table->indexes[i];
            if (object == (index.primary ? layout_.table->id : described.id))
                return index.checked_apart || index.has_method() ? nullptr : &described;
        }
        return nullptr;
    }

    [[noreturn]] void refuse_duplicate(schema::index_descriptor const& index) const {
        throw error(errc::unique_violation, "duplicate key value violates unique constraint \"" + index.name + "\"")
            .with_detail("The key of one of the last " + std::to_string(many) + " rows already exists.")
            .on_table(layout_.table->schema_name, layout_.table->name)
            .on_constraint(index.name);
    }

    schema::table_layout const& layout_;
    bool is_settling_ = false;
};

}  // namespace phantomdb::exec
