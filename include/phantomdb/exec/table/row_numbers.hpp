/// @file Defines `row_numbers`, which numbers the rows of tables that have no primary key.
#pragma once

#include <phantomdb/exec/table/sql_transaction.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>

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

    /// The counter of a table. Keep it: `fetch_add` gives the next number.
    std::shared_ptr<counter> of(sql_transaction const& transaction, schema::object_id table) {
        std::lock_guard hold(mutex_);
        auto& found = counters_[table];
        if (!found) found = std::make_shared<counter>(after_last(transaction, table));
        return found;
    }

    /// Puts every counter behind the last row there is: others may have added some.
    void catch_up(sql_transaction const& transaction, schema::catalog const& catalog) {
        std::lock_guard hold(mutex_);
        for (auto& [table, known] : counters_) {
            if (is_numbered(catalog, table)) raise(*known, after_last(transaction, table));
        }
    }
    /// Where `key` is that of a numbered row, its number is not given out any more.
    void skip(sql_transaction const& transaction, schema::catalog const& catalog, std::string_view key) {
        schema::object_id const table = storage::object_of(key);
        if (is_numbered(catalog, table)) raise(*of(transaction, table), after(key));
    }

    /// For a transaction of another node: the first of `count` numbers in a row, `least` or more.
    std::uint64_t take(sql_transaction const& transaction, schema::catalog const& catalog, schema::object_id table,
                       std::uint64_t count, std::uint64_t least) {
        std::lock_guard hold(mutex_);
        auto& found = counters_[table];
        // A table whose primary key the other node is just dropping has keys here that are no numbers.
        if (!found) found = std::make_shared<counter>(is_numbered(catalog, table) ? after_last(transaction, table) : 1);
        raise(*found, least);
        return found->fetch_add(count);
    }

    /// The number behind that of the last row which the transaction has written, or others have committed.
    static std::uint64_t after_last(sql_transaction const& transaction, schema::object_id table) {
        std::string from, to;
        schema::append_id(from, table);
        schema::append_id(to, table + 1);
        auto scan = transaction.latest_view().scan_backward(from, to);
        storage::slice last[1];
        return scan.next_chunk(last) == 0 ? 1 : after(last[0].key);
    }

private:
    static bool is_numbered(schema::catalog const& catalog, schema::object_id id) {
        auto const table = catalog.table(id);
        return table && std::ranges::none_of(table->indexes, &schema::index_descriptor::primary);
    }
    static void raise(counter& number, std::uint64_t least) {
        for (std::uint64_t now = number.load(); now < least && !number.compare_exchange_weak(now, least);) {
        }
    }
    static std::uint64_t after(std::string_view key) {
        if (key.size() != schema::id_bytes + 8) return 1;
        std::uint64_t number = 0;
        for (char byte : key.substr(schema::id_bytes)) number = number << 8 | static_cast<unsigned char>(byte);
        return number + 1;
    }

    std::mutex mutex_;
    std::map<schema::object_id, std::shared_ptr<counter>> counters_;
};

}  // namespace phantomdb::exec
