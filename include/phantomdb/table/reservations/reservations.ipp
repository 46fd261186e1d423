/// @file Defines what table/reservations/reservations.hpp declares, and the reservations of one transaction.
#pragma once

#include <phantomdb/mvcc/late_writes.hpp>
#include <phantomdb/table/feed/tallies.hpp>
#include <phantomdb/table/reservations/reservations.hpp>
#include <phantomdb/table/reservations/worst_case.hpp>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::exec {

namespace {

std::string encoded_row(schema::table_layout const& layout, schema::row_reference row) {
    std::string bytes;
    layout.rows.encode(bytes, row.values, row.nulls);
    return bytes;
}

/// Cannot fail for a state of the row that `worst_case` has covered.
std::string with_amounts(schema::table_layout const& layout, std::string_view row, reserved_amounts const& amounts) {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    layout.decode(row, values, nulls);
    for (std::size_t place = 0; place < amounts.size(); ++place) {
        auto const column = static_cast<std::size_t>(layout.table->reservable[place]);
        sql_type const type = layout.table->columns[column].type;
        values[column] = datum_of_amount(type, amount_of(type, values[column]) + amounts[place].sum);
    }
    return encoded_row(layout, {values.data(), nulls.data()});
}

bool differs_beside_amounts(schema::table_layout const& layout, schema::row_reference seen, std::string_view row) {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    layout.decode(row, values, nulls);
    for (std::size_t column = 0; column < values.size(); ++column) {
        if (!layout.table->columns[column].dropped && !schema::is_reservable(*layout.table, column)) continue;
        values[column] = seen.values[column];
        nulls[column] = seen.nulls[column];
    }
    return encoded_row(layout, seen) != encoded_row(layout, {values.data(), nulls.data()});
}

/// A transaction may have said READ ONLY after it had reserved.
class permit_to_write {
public:
    explicit permit_to_write(sql_transaction& transaction)
        : transaction_(transaction), was_read_only_(transaction.is_read_only()) {
        transaction.set_read_only(false);
    }
    permit_to_write(permit_to_write const&) = delete;
    ~permit_to_write() { transaction_.set_read_only(was_read_only_); }

private:
    sql_transaction& transaction_;
    bool was_read_only_;
};

class own_reservations final : public mvcc::late_writes<sql_transaction> {
public:
    explicit own_reservations(std::uint64_t transaction) : id_(transaction) {}
    ~own_reservations() override {
        for (auto& [key, own] : rows_) give_back(own);
    }

    /// With the row's `share` lock.
    bool reserve(reservation_ledger& ledger, sql_transaction& transaction, call_context& call, worst_case const& rules,
                 std::string_view key, schema::row_reference before, schema::row_reference after) {
        schema::table_layout const& layout = *rules.layout();
        auto const known = rows_.find(key);
        bool const is_first = known == rows_.end();
        auto const shared = is_first ? ledger.row_of(transaction.epoch(), key) : known->second.shared;
        reserved_amounts earlier = is_first ? reserved_amounts(layout.table->reservable.size()) : known->second.amounts;
        reserved_amounts amounts = earlier;
        if (!add_differences(layout, amounts, before, after)) return false;
        {
            std::lock_guard const hold(shared->mutex);
            if (!shared->committed) read_committed(transaction, layout, key, *shared);
            if (differs_beside_amounts(layout, before, shared->committed->row)) transaction.refuse_changed_row(true);
            if (!rules.admits(call, *shared, id_, amounts)) return false;
            if (is_first) note_contention(layout, key, *shared, before);

            // What needs memory comes first, so that a failure leaves all three as they were.
            make_room_for_step();
            decltype(shared->claims) claim{{id_, {amounts, &contended_}}};
            auto const row = is_first ? rows_.try_emplace(std::string(key), shared, rules.layout()).first : known;
            steps_.push_back({row, is_first ? reserved_amounts() : std::move(earlier), transaction.savepoints()});
            row->second.amounts = std::move(amounts);
            shared->claims.erase(id_);
            shared->claims.merge(claim);
            unsettled_ += is_first;
        }
        transaction.put(key, encoded_row(layout, after));
        if (std::exchange(trimmed_, layout.table->id) != layout.table->id) trim_feed(transaction, *layout.table);
        return true;
    }

    bool has(std::string_view key) const override {
        auto const row = rows_.find(key);
        return row != rows_.end() && !row->second.is_settled;
    }
    bool empty() const override { return unsettled_ == 0; }

    void follow_snapshot(sql_transaction& transaction) override {
        if (has_rolled_back_) {  // that has brought back rows as they were written for older snapshots
            for (std::string const& key : followed_) contended_.add(key);
            has_rolled_back_ = false;
        }
        std::vector<std::string> keys;
        {
            std::lock_guard const hold(contended_.mutex);
            keys.assign(contended_.keys.begin(), contended_.keys.end());
        }
        if (keys.empty()) return;
        permit_to_write const permit(transaction);
        sql_view const view = transaction.untracked_view();
        for (std::string const& key : keys) {
            followed_.insert(key);
            if (!has(key)) {
                contended_.remove(key);
                continue;
            }
            own_row const& own = rows_.find(key)->second;
            auto const stored = view.base().get(key);
            if (!stored) continue;  // another node has led meanwhile, and this transaction cannot commit
            std::string const row = with_amounts(*own.layout, stored->value, own.amounts);
            if (view.get(key) != row) transaction.put(key, row);
            std::lock_guard const hold(own.shared->mutex);
            if (own.shared->logged.empty() && own.shared->committed->row == stored->value) contended_.remove(key);
        }
    }

    void settle(sql_transaction& transaction, std::string_view prefix) override {
        permit_to_write const permit(transaction);
        for (auto row = rows_.lower_bound(prefix); row != rows_.end() && row->first.starts_with(prefix); ++row) {
            own_row& own = row->second;
            if (own.is_settled) continue;
            transaction.lock(row->first, mvcc::lock_mode::no_key_update);
            // The claim stays, for a rollback to a savepoint. Nobody else has the row now, so its mutex is not needed.
            std::string const& before = own.shared->committed->row;
            std::string const after = with_amounts(*own.layout, before, own.amounts);
            make_room_for_step();
            if (own.layout->table->feed.is_on()) record_change(transaction, *own.layout, before, after, {});
            transaction.put(row->first, after);
            steps_.push_back({row, {}, transaction.savepoints(), true});
            own.is_settled = true;
            --unsettled_;
        }
    }

    void rollback_to(std::size_t savepoint) noexcept override {
        has_rolled_back_ = true;
        for (; !steps_.empty() && steps_.back().savepoints > savepoint; steps_.pop_back()) {
            step& last = steps_.back();
            own_row& own = last.row->second;
            if (last.settles) {
                own.is_settled = false;
                ++unsettled_;
            } else if (last.earlier.empty()) {
                give_back(own);
                rows_.erase(last.row);
                --unsettled_;
            } else {
                own.amounts = std::move(last.earlier);
                std::lock_guard const hold(own.shared->mutex);
                std::ranges::copy(own.amounts, own.shared->claims.find(id_)->second.amounts.begin());
            }
        }
    }
    void release(std::size_t savepoint) noexcept override {
        for (auto one = steps_.rbegin(); one != steps_.rend() && one->savepoints > savepoint; ++one)
            one->savepoints = savepoint;
    }

    mvcc::late_commit const& begin_commit(sql_transaction& transaction) override {
        permit_to_write const permit(transaction);
        auto keys = std::make_shared<std::vector<std::string>>();
        for (auto& [key, own] : rows_) {
            if (own.is_settled) continue;
            write_final(transaction, key, own);
            keys->push_back(key);
        }
        commit_.keys = std::move(keys);
        commit_.on_logged = [this](storage::lsn_type lsn) {
            for (auto& [key, own] : rows_) {
                if (!own.turn) continue;
                std::lock_guard const hold(own.shared->mutex);
                if (auto const mine = own_commit(*own.shared); mine != own.shared->logged.end()) mine->lsn = lsn;
                own.turn.unlock();
            }
        };
        return commit_;
    }

    /// The commits that this one builds on are durable, too, although their threads may not know it yet.
    void committed() noexcept override {
        for (auto& [key, own] : rows_) {
            reserved_row& shared = *own.shared;
            std::lock_guard const hold(shared.mutex);
            auto const mine = own_commit(shared);
            if (mine == shared.logged.end()) continue;
            *shared.committed = std::move(mine->after);
            for (auto one = shared.logged.begin(); one <= mine; ++one) shared.claims.erase(one->transaction);
            shared.logged.erase(shared.logged.begin(), mine + 1);
        }
    }

private:
    struct own_row {
        own_row(std::shared_ptr<reserved_row> row, std::shared_ptr<schema::table_layout const> of)
            : shared(std::move(row)), layout(std::move(of)) {}

        std::shared_ptr<reserved_row> shared;
        std::shared_ptr<schema::table_layout const> layout;
        reserved_amounts amounts;
        bool is_settled = false;            // the transaction has an ordinary write of the row
        std::unique_lock<std::mutex> turn;  // of `commit_order`
    };
    using row_map = std::map<std::string, own_row, std::less<>>;

    /// What a rollback to a savepoint takes back.
    struct step {
        row_map::iterator row;
        reserved_amounts earlier;  // empty for the first reservation of the row
        std::size_t savepoints;    // that the transaction had
        bool settles = false;
    };

    void make_room_for_step() {
        if (steps_.size() == steps_.capacity()) steps_.reserve(2 * steps_.size() + 1);
    }

    /// Returns false where a sum is not exact.
    static bool add_differences(schema::table_layout const& layout, reserved_amounts& amounts,
                                schema::row_reference before, schema::row_reference after) {
        for (std::size_t place = 0; place < amounts.size(); ++place) {
            auto const column = static_cast<std::size_t>(layout.table->reservable[place]);
            sql_type const type = layout.table->columns[column].type;
            reserved_amount& own = amounts[place];
            own.sum =
                exact_sum(own.sum, exact_sum(amount_of(type, after.at(column)), -amount_of(type, before.at(column))));
            // The bounds get the scale of the sum, so that what is exact for them is exact for all in between.
            numeric const zero = exact_sum(own.sum, -own.sum);
            own.least = exact_sum(zero, std::min(own.least, own.sum));
            own.most = exact_sum(zero, std::max(own.most, own.sum));
            if (own.least.is_nan() || own.most.is_nan()) return false;
        }
        return true;
    }

    /// No commit of the row is on its way: its transaction would have kept the row in the ledger.
    static void read_committed(sql_transaction& transaction, schema::table_layout const& layout, std::string_view key,
                               reserved_row& shared) {
        sql_view const newest = transaction.latest_view();
        auto const row = newest.get(key);
        if (!row) transaction.refuse_changed_row(false);
        reserved_row::content content{std::string(*row), {}};
        if (keeps_tallies(*layout.table)) {
            if (auto const tallies = newest.get(tally_key(layout, *row))) content.tallies = *tallies;
        }
        shared.committed = std::move(content);
    }

    /// Until another transaction commits to it, a row looks the same in every later snapshot, so `follow_snapshot` can pass over it.
    void note_contention(schema::table_layout const& layout, std::string_view key, reserved_row& shared,
                         schema::row_reference seen) {
        if (!shared.logged.empty() || encoded_row(layout, seen) != shared.committed->row) contended_.add(key);
    }

    void write_final(sql_transaction& transaction, std::string const& key, own_row& own) {
        reserved_row& shared = *own.shared;
        schema::table_layout const& layout = *own.layout;
        own.turn = std::unique_lock(shared.commit_order);
        std::lock_guard const hold(shared.mutex);
        for (auto const& [other, claim] : shared.claims) {
            if (other != id_) claim.contended->add(key);
        }
        if (!shared.logged.empty()) commit_.builds_on.push_back(shared.logged.back().lsn);
        reserved_row::content const& before = shared.logged.empty() ? *shared.committed : shared.logged.back().after;
        reserved_row::content after{with_amounts(layout, before.row, own.amounts), {}};
        if (keeps_tallies(*layout.table))
            after.tallies = tallies_after(transaction, layout, before.tallies, before.row, after.row);
        if (layout.table->feed.is_on())
            record_change(transaction, layout, before.row, after.row, {{}, 0, &after.tallies});
        transaction.put(key, after.row);
        shared.logged.push_back({id_, 0, std::move(after)});
    }

    std::vector<reserved_row::logged_commit>::iterator own_commit(reserved_row& shared) const {
        return std::ranges::find(shared.logged, id_, &reserved_row::logged_commit::transaction);
    }

    /// If a commit of this transaction is still listed, it has failed, and those that build on it fail, too.
    void give_back(own_row& own) noexcept {
        reserved_row& shared = *own.shared;
        std::lock_guard const hold(shared.mutex);
        shared.logged.erase(own_commit(shared), shared.logged.end());
        shared.claims.erase(id_);
        if (own.turn) own.turn.unlock();
    }

    std::uint64_t const id_;
    contended_rows contended_;
    std::set<std::string> followed_;  // the keys that have ever been in `contended_`
    bool has_rolled_back_ = false;
    row_map rows_;
    std::vector<step> steps_;
    std::size_t unsettled_ = 0;
    schema::object_id trimmed_ = 0;
    mvcc::late_commit commit_;
};

}  // namespace

std::shared_ptr<worst_case const> reservation_rules(std::shared_ptr<schema::table_layout const> const& layout) {
    return schema::takes_reservations(*layout->table) ? worst_case::of(layout) : nullptr;
}

bool may_reserve(table_writer const& writer, schema::table_layout const& layout) {
    auto const* const exclusive = writer.surroundings().exclusive;
    return !writer.transaction().locks_by_calls() && !(exclusive && exclusive->contains(layout.table->id));
}

bool reserve(reservation_ledger& ledger, table_writer& writer, call_context& call, worst_case const& rules,
             std::string_view key, schema::row_reference before, schema::row_reference after) {
    sql_transaction& transaction = writer.transaction();
    if (transaction.holds(key, mvcc::lock_mode::no_key_update)) return false;
    // A routine of this statement may have reserved the row since the statement read it. An ordinary update finds that out.
    if (writer.has_nested_statements() && transaction.is_late(key)) return false;
    std::size_t const locks = transaction.locks();
    transaction.lock(key, mvcc::lock_mode::share);
    if (transaction.late() == nullptr) transaction.set_late(std::make_unique<own_reservations>(transaction.id()));
    auto& own = static_cast<own_reservations&>(*transaction.late());
    // A row can be split from before its table had reservable columns. An ordinary update joins it for good.
    bool const is_split =
        may_be_split(*rules.layout(), before) && codec::looks_split(transaction.latest(key, true).value_or(""));
    if (is_split || !own.reserve(ledger, transaction, call, rules, key, before, after)) {
        transaction.release_locks_since(locks);  // two that both make their `share` lock stronger would deadlock
        return false;
    }
    if (usage_counters* const usage = writer.surroundings().usage) ++usage->of(rules.layout()->table->id).updated;
    return true;
}

}  // namespace phantomdb::exec
