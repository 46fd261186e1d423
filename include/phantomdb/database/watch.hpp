/// @file Defines `watch`: the changes of a table as they are committed, and queries that run again when their tables change.
///
///     pdb::keep_changes<orders>(db, 24h);                    // once; it is stored with the table
///     auto feed = pdb::watch<orders>(db, saved_position);    // without a position: from now on
///     while (auto change = feed.next(5s)) { ship(*change->after); saved_position = change->position; }
///
/// docs/guides/change-feeds.md is the manual.
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/database/untyped_feed.hpp>

#include <chrono>
#include <cstddef>
#include <deque>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// A committed change of a table whose rows are `Record`s.
template <class Record>
struct row_change {
    operation kind = operation::insert;
    std::optional<Record> before, after;  ///< an insert has no `before`, an erase no `after`, a truncate neither
    std::string position;                 ///< give it to `watch` to go on behind this change
    std::chrono::sys_time<std::chrono::microseconds> committed_at;  ///< the same for all changes of a transaction
};

/// The changes of one table in the order of their commits, each once. One thread at a time. Keeps the database open.
template <class Table>
class table_watch {
public:
    using change = row_change<typename Table::record>;

    explicit table_watch(untyped_feed feed) : feed_(std::move(feed)), position_(feed_->position()) {}

    /// The next change; nothing if none is committed within `patience`. Throws 72000 once changes that were not read are gone, 55000
    /// where the table keeps none.
    std::optional<change> next(time_limit patience = {}) {
        if (waiting_.empty() && feed_->await(patience)) fetch();
        if (waiting_.empty()) return std::nullopt;
        std::optional<change> first(std::move(waiting_.front()));
        waiting_.pop_front();
        position_ = first->position;
        return first;
    }

    /// Behind the last change that `next` gave; at first, where the watch began.
    std::string const& position() const { return position_; }

private:
    void fetch() {
        constexpr std::size_t batch = 256;
        feed_->read(batch, [&](untyped_change const& stored) {
            auto const record = [&](std::string_view row) -> std::optional<typename Table::record> {
                if (row.empty()) return std::nullopt;
                return detail::read_record<typename Table::record>(*stored.layout, row);
            };
            waiting_.push_back({stored.kind, record(stored.before), record(stored.after), std::string(stored.position),
                                decltype(change::committed_at)(std::chrono::microseconds(stored.time))});
        });
    }

    untyped_feed feed_;
    std::deque<change> waiting_;
    std::string position_;
};

/// The result of a query, and a new one after each commit that changed one of its tables. Commits between two calls of `next` give one
/// result, which may equal the last. One thread at a time. Keeps the database open.
template <class Schema, auto const& Query, class... Arguments>
class query_watch {
public:
    query_watch(database<Schema> db, Arguments... arguments)
        : db_(std::move(db)),
          feed_(open_feed(db_.untyped(), query::lowered<Query>.tables, {})),
          arguments_(owned(std::move(arguments))...) {}

    /// What `db.run<Query>` gives: at once the first time, then if a table changes within `patience`; else nothing.
    auto next(time_limit patience = {}) {
        auto const run = [&](auto const&... given) { return db_.template run<Query>(given...); };
        std::optional<decltype(std::apply(run, arguments_))> rows;
        if (!is_due_ && !feed_->await(patience)) return rows;
        is_due_ = true;        // also where the query throws
        feed_->skip_to_end();  // before the query, so that no commit falls in between
        rows.emplace(std::apply(run, arguments_));
        is_due_ = false;
        return rows;
    }

private:
    /// Arguments borrow their text, which is often gone before the query runs.
    template <class Argument>
    Argument owned(Argument argument) {
        if constexpr (requires { requires std::is_same_v<decltype(argument.value), std::string_view>; })
            argument.value = texts_.emplace_back(argument.value);
        return argument;
    }

    database<Schema> db_;
    untyped_feed feed_;
    std::list<std::string> texts_;
    std::tuple<Arguments...> arguments_;
    bool is_due_ = true;
};

/// Has a table keep its changes for at least `period`, whoever writes them; zero ends that and erases them. Waits for transactions that
/// have written the table. Throws 22023 for a period that is negative or above ten years, 55000 for ending what is published.
template <class Table, class Schema>
void keep_changes(database<Schema> const& db, time_limit period) {
    keep_changes(db.untyped(), detail::require_table<Schema, Table>(), period);
}

/// Changes behind `since`, a position; without one, from now on; with "oldest", all that are kept. Throws 55000 where the table keeps no
/// changes, 22023 for what is no position.
template <class Table, class Schema>
    requires is_table<Table>
table_watch<Table> watch(database<Schema> const& db, std::string_view since = {}) {
    table_shape const* const tables[] = {&detail::require_table<Schema, Table>()};
    return table_watch<Table>(open_feed(db.untyped(), {tables, 1}, since));
}

/// Every table of the query has to keep changes (55000). The arguments are copied.
template <auto const& Query, class Schema, class... Arguments>
auto watch(database<Schema> const& db, Arguments... arguments) {
    static_assert(!query::compiled<Query>::changes, "phantomdb: a query that changes rows cannot be watched");
    return query_watch<Schema, Query, Arguments...>(db, std::move(arguments)...);
}

}  // namespace phantomdb
