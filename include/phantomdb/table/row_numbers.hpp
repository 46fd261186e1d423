/// @file Defines `row_numbers`, which numbers the rows of tables that have no primary key.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

namespace phantomdb::exec {

/// Counters, one per table, shared by all transactions of a database. A number is given out once as long as the process
/// lives; after that the counter starts behind the last row there is. Thread-safe.
class row_numbers {
public:
    using counter = std::atomic<std::uint64_t>;

    /// The counter of a table. Keep it for the statement: `fetch_add` gives the next number.
    std::shared_ptr<counter> of(sql_transaction const& transaction, schema::object_id table) {
        std::unique_lock hold(mutex_);
        table_counter& known = counters_[table];
        if (std::uint64_t const generation = generation_; known.read_in != generation) {
            hold.unlock();  // the rows may be on another node
            try {
                raise(*known.next, after_last(transaction, table));
            } catch (error const& failure) {
                sql_view const view = transaction.latest_view();
                if (failure.code != errc::data_corrupted || !view.own().hides(storage::object_prefix(table))) throw;
                // The transaction has truncated the damaged rows. It may roll back, so the next statement reads again.
                raise(*known.next, after_last(view, table));
                return known.next;
            }
            hold.lock();
            known.read_in = std::max(known.read_in, generation);
        }
        return known.next;
    }

    /// Others may have added rows: each counter is put behind the last row before its next use.
    void catch_up() {
        std::lock_guard hold(mutex_);
        ++generation_;
    }
    /// Where `key` is that of a numbered row, its number is not given out any more.
    void skip(schema::catalog const& catalog, std::string_view key) {
        schema::object_id const table = storage::object_of(key);
        if (is_numbered(catalog, table)) raise(*as_it_is(table), after(key));
    }

    /// For a transaction of another node: the first of `count` numbers in a row, `least` or more.
    std::uint64_t take(sql_transaction const& transaction, schema::catalog const& catalog, schema::object_id table,
                       std::uint64_t count, std::uint64_t least) {
        // A table whose primary key the other node is just dropping has keys here that are no numbers.
        auto const next = is_numbered(catalog, table) ? of(transaction, table) : as_it_is(table);
        raise(*next, least);
        return next->fetch_add(count);
    }

    /// The number behind that of the last row which the transaction has written, or others have committed. Rows that it has deleted
    /// count: it may roll back.
    static std::uint64_t after_last(sql_transaction const& transaction, schema::object_id table) {
        sql_view const newest = transaction.latest_view();
        std::uint64_t const seen = after_last(newest, table);
        if (!transaction.has_writes()) return seen;
        // No table has so many rows: such a key is one of a primary key that the transaction is dropping.
        std::uint64_t const committed = after_last(sql_view(newest.base(), {}, nullptr), table);
        return committed < std::uint64_t{1} << 56 ? std::max(seen, committed) : seen;
    }

private:
    struct table_counter {
        std::shared_ptr<counter> next = std::make_shared<counter>(1);
        std::uint64_t read_in = 0;  // the generation in which `next` was put behind the last row
    };

    std::shared_ptr<counter> as_it_is(schema::object_id table) {
        std::lock_guard hold(mutex_);
        return counters_[table].next;
    }
    static bool is_numbered(schema::catalog const& catalog, schema::object_id id) {
        auto const table = catalog.table(id);
        return table && std::ranges::none_of(table->indexes, &schema::index_descriptor::primary);
    }
    static void raise(counter& number, std::uint64_t least) {
        for (std::uint64_t now = number.load(); now < least && !number.compare_exchange_weak(now, least);) {
        }
    }
    static std::uint64_t after_last(sql_view const& view, schema::object_id table) {
        auto scan = view.scan_backward(storage::object_prefix(table), storage::object_end(table));
        storage::slice last;
        return scan.next(last) ? after(last.key) : 1;
    }
    static std::uint64_t after(std::string_view key) {
        if (key.size() != schema::id_bytes + 8) return 1;
        std::uint64_t number = 0;
        for (char byte : key.substr(schema::id_bytes)) number = number << 8 | static_cast<unsigned char>(byte);
        return number + 1;
    }

    std::mutex mutex_;
    std::map<schema::object_id, table_counter> counters_;
    std::uint64_t generation_ = 1;
};

}  // namespace phantomdb::exec
