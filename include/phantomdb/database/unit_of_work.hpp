/// @file Defines `unit_of_work`, a transaction of the typed API: read, insert, change and query typed rows.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/query_calls.hpp>
#include <phantomdb/database/row_cells.hpp>
#include <phantomdb/database/untyped_work.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

/// The tables of a schema whose rows are objects of `Record`.
template <class Record, class... Tables>
constexpr auto tables_of(type_list<Tables...>) {
    constexpr std::size_t count = (std::size_t{std::is_same_v<typename Tables::record, Record>} + ... + 0);
    static_assert(count > 0, "phantomdb: no table of this schema holds objects of that struct");
    static_assert(count <= 1,
                  "phantomdb: several tables of this schema hold objects of that struct; name one, as in "
                  "insert<table>(object)");
    using found = std::tuple_element_t<[] {
        std::size_t at = 0, i = 0;
        ((std::is_same_v<typename Tables::record, Record> ? at = i++ : i++), ...);
        return at;
    }(),
                                       std::tuple<Tables...>>;
    return std::type_identity<found>{};
}

template <class Schema, class Table>
constexpr table_shape const& require_table() {
    static_assert(must_be_sound<Table>::done);
    static_assert(Schema::template has<Table>, "phantomdb: this table is not part of the schema of this database");
    return Table::shape;
}
template <class Table, class... Key>
constexpr bool require_key() {
    constexpr bool has_key = Table::shape.has_primary_key();
    static_assert(has_key, "phantomdb: rows are found, changed and removed by primary key, and this table has none");
    if constexpr (has_key) {
        constexpr bool fits = keys_fit<Table, Key...>();
        static_assert(fits, "phantomdb: the arguments are not the primary key of this table, column by column");
        return fits;
    } else {
        return false;
    }
}

template <class Record, auto Member>
constexpr std::int16_t saved_ordinal() {
    constexpr bool is_column = std::is_base_of_v<owner_of<Member>, Record> && ordinal_in<Record, Member> >= 0;
    static_assert(is_column, "phantomdb: save takes stored members of the object's struct");
    return static_cast<std::int16_t>(ordinal_in<Record, Member>);
}

/// The object under a primary key.
template <class Schema, class Table, class From, class... Key>
std::optional<typename Table::record> find_object(From& from, Key const&... key) {
    using record = typename Table::record;
    std::optional<record> found;
    if constexpr (require_key<Table, Key...>()) {
        with_key<Table>(
            [&](array_view<nullable_datum> cells) {
                from.find(require_table<Schema, Table>(), cells,
                          [&](schema::table_layout const& layout, std::string_view row) {
                              found.emplace(read_record<record>(layout, row));
                          });
            },
            key...);
    }
    return found;
}

}  // namespace detail

/// A point in a transaction that it can be rolled back to. It is made by `unit_of_work::savepoint`.
struct savepoint_id {
    std::uint64_t number = 0;
};

/// One transaction. Everything in it happens or nothing does. One thread at a time. Errors of a single call undo that call
/// only; `commit` makes the rest durable. Rolled back by the destructor unless committed. Once it has ended, `rollback`
/// does nothing, and calls that read, write or commit throw `no_active_sql_transaction`.
template <class Schema>
class unit_of_work {
public:
    explicit unit_of_work(untyped_work begun) : work_(std::move(begun)) {}

    // ---- changing rows ----

    /// Adds an object, or a range of them. Gives the number of the object, or a vector of them, where the table has a `generated`
    /// member. Throws 23505 where a unique key is taken, 23503 where a foreign key has no target.
    template <class Object>
        requires(!detail::single_pass_range<Object>)
    auto insert(Object const& object) {
        return insert<table_for<Object>>(object);
    }
    template <class Table, class Object>
        requires(is_table<Table> && !detail::single_pass_range<Object>)
    auto insert(Object const& object) {
        using record = typename Table::record;
        constexpr bool many = std::ranges::input_range<Object const> && !is_adapted<Object>;
        constexpr auto generated = Table::generated_member;
        row_cells<record> cells;
        if constexpr (std::is_same_v<decltype(generated), std::nullptr_t const>) {
            work_.change_objects(detail::require_table<Schema, Table>(), [&](object_changes& changes) {
                if constexpr (many) {
                    for (record const& one : object) changes.insert(cells.fill(one));
                    changes.fire_statement_triggers(change_kind::insert);
                } else {
                    changes.insert(cells.fill(object));
                }
            });
        } else {
            using number = std::remove_cvref_t<decltype(std::declval<record&>().*generated)>;
            std::vector<number> numbers;
            work_.change_objects(detail::require_table<Schema, Table>(), [&](object_changes& changes) {
                numbers.clear();
                auto add = [&](record const& one) {
                    constexpr auto column = static_cast<std::size_t>(Table::shape.generated[0].column);
                    numbers.push_back(
                        column_type<number>::from_datum(changes.insert_generated(cells.fill(one), column)));
                };
                if constexpr (many) {
                    for (record const& one : object) add(one);
                    changes.fire_statement_triggers(change_kind::insert);
                } else {
                    add(object);
                }
            });
            if constexpr (many) return numbers;
            else return numbers.front();
        }
    }
    template <class Table, class Object>
        requires is_table<Table>
    auto insert(Table, Object&& object) {
        return insert<Table>(std::forward<Object>(object));
    }
    template <class... Table, detail::single_pass_range Range>
    auto insert(Range&& range) {
        if constexpr (sizeof...(Table) == 0) return insert(detail::to_vector(range));
        else return insert<Table...>(detail::to_vector(range));
    }

    /// Puts an object in the place of the one with its primary key. False where there is none.
    template <class Table, class Object>
        requires is_table<Table>
    bool update(Object const& object) {
        constexpr bool has_key = Table::shape.has_primary_key();
        static_assert(has_key,
                      "phantomdb: rows are found, changed and removed by primary key, and this table has none");
        bool found = false;
        work_.change_objects(detail::require_table<Schema, Table>(), [&](object_changes& changes) {
            row_cells<typename Table::record> cells;
            found = changes.update(cells.fill(object));
            if (!found) changes.fire_statement_triggers(change_kind::update);
        });
        return found;
    }
    template <class Object>
    bool update(Object const& object) {
        return update<table_for<Object>>(object);
    }
    template <class Table, class Object>
        requires is_table<Table>
    bool update(Table, Object const& object) {
        return update<Table>(object);
    }

    /// Inserts, or updates where the primary key is there already. Gives what `insert` gives. If another transaction is inserting
    /// the same key, it waits for that one, as INSERT … ON CONFLICT does.
    /// A range is saved in one statement, object by object.
    template <class Object>
        requires(!detail::single_pass_range<Object>)
    auto save(Object const& object) {
        return upsert<table_for<Object>>(object, {});
    }

    /// The same, but a row that is there takes only these members: `save<&artist::country>(object)`.
    template <auto Member, auto... Others, class Object>
        requires(!detail::single_pass_range<Object>)
    auto save(Object const& object) {
        using record = typename table_for<Object>::record;
        std::int16_t const members[] = {detail::saved_ordinal<record, Member>(),
                                        detail::saved_ordinal<record, Others>()...};
        return upsert<table_for<Object>>(object, array_view<std::int16_t>(members));
    }
    template <auto... Members, detail::single_pass_range Range>
    auto save(Range&& range) {
        if constexpr (sizeof...(Members) == 0) return save(detail::to_vector(range));
        else return save<Members...>(detail::to_vector(range));
    }

    /// Removes the row with this primary key. False where there is none.
    template <class Table, class... Key>
        requires is_table<Table>
    bool erase(Key const&... key) {
        bool found = false;
        if constexpr (detail::require_key<Table, Key...>()) {
            detail::with_key<Table>(
                [&](array_view<nullable_datum> cells) {
                    work_.change_objects(detail::require_table<Schema, Table>(), [&](object_changes& changes) {
                        found = changes.erase(cells);
                        if (!found) changes.fire_statement_triggers(change_kind::erase);
                    });
                },
                key...);
        }
        return found;
    }
    template <class Struct, class... Key>
        requires(!is_table<Struct>)
    bool erase(Key const&...) {
        return say<detail::problem_of_name<Struct>>::done;
    }

    template <class Table, class... Key>
        requires is_table<Table>
    bool erase(Table, Key const&... key) {
        return erase<Table>(key...);
    }

    // ---- reading ----

    /// The object with this primary key. (Where `tx` is `auto&`, `tx.find(artists(), 1)` needs no word `template`.)
    template <class Table, class... Key>
        requires is_table<Table>
    std::optional<typename Table::record> find(Key const&... key) {
        return detail::find_object<Schema, Table>(work_, key...);
    }
    template <class Table, class... Key>
        requires is_table<Table>
    std::optional<typename Table::record> find(Table, Key const&... key) {
        return find<Table>(key...);
    }
    template <class Struct, class... Key>
        requires(!is_table<Struct>)
    std::optional<Struct> find(Key const&...) {
        static_assert(say<detail::problem_of_name<Struct>>::done);
        return std::nullopt;
    }

    /// The rows of a query, after `into<view>` as objects of a struct of one's own. Of a query that changes rows and selects nothing,
    /// their number.
    template <auto const& Query, class... Arguments>
    auto run(Arguments const&... arguments) {
        return detail::run<Schema, Query>(work_, arguments...);
    }
    /// The same for a query that is put together at run time (sql/composed_query.hpp).
    template <query::dsl_query Query, class... Arguments>
    auto run(Query const& query, Arguments const&... arguments) {
        return detail::run_value(work_, query, arguments...);
    }
    /// Calls the last argument with each row as it is found. Text in a row is a std::string_view, valid during the call.
    /// The function takes the row, or its columns one by one; it may return a bool, false to stop.
    template <auto const& Query, class... ArgumentsAndFunction>
    void for_each(ArgumentsAndFunction&&... arguments) {
        detail::hand_on<Schema, Query>(work_, arguments...);
    }
    /// Say what a query lacks that is not `static`.
    template <detail::local_query, class... Arguments>
    auto run(Arguments const&...) const volatile {
        return detail::refuse_local_query<Schema>();
    }
    template <detail::local_query, class... ArgumentsAndFunction>
    auto for_each(ArgumentsAndFunction&&...) const volatile {
        return detail::refuse_local_query<Schema>();
    }

    // ---- savepoints ----

    /// Marks the present state of the transaction.
    [[nodiscard]] savepoint_id savepoint() { return {work_.savepoint()}; }
    /// Undoes the changes and releases the locks since the savepoint, which stays. Later savepoints end.
    /// This call and `release` throw `invalid_savepoint` for one that has ended or belongs to another transaction.
    void rollback_to(savepoint_id savepoint) { work_.rollback_to(savepoint.number); }
    /// Ends the savepoint and later ones, and keeps the changes.
    void release(savepoint_id savepoint) { work_.release(savepoint.number); }

    // ---- the end ----

    /// Makes everything durable and visible. Throws 40001 where another transaction was in the way; then nothing happened.
    void commit() { work_.commit(); }
    void rollback() { work_.rollback(); }
    bool is_active() const { return work_.is_active(); }

    /// For what is not typed: SQL within the transaction (sql/connection.hpp).
    untyped_work& untyped() { return work_; }

private:
    using change_kind = object_changes::kind;

    /// Implements `save` as one statement. `members`: those that an update sets; empty: all.
    template <class Table, class Object>
    auto upsert(Object const& object, array_view<std::int16_t> members) {
        constexpr bool has_key = Table::shape.has_primary_key();
        static_assert(has_key,
                      "phantomdb: rows are found, changed and removed by primary key, and this table has none");
        using record = typename Table::record;
        constexpr bool many = detail::object_range<Object const>;
        constexpr bool is_numbered = !Table::shape.generated.empty();
        row_cells<record> cells;
        datum generated{};
        std::vector<datum> all_generated;
        work_.change_objects(detail::require_table<Schema, Table>(), [&](object_changes& changes) {
            if constexpr (many) {
                all_generated.clear();
                for (record const& one : object) {
                    generated = changes.save(cells.fill(one), members);
                    if constexpr (is_numbered) all_generated.push_back(generated);
                }
            } else {
                generated = changes.save(cells.fill(object), members);
            }
            changes.fire_statement_triggers(change_kind::insert);
            changes.fire_statement_triggers(change_kind::update, members);
        });
        if constexpr (is_numbered) {
            using number = std::remove_cvref_t<decltype(std::declval<record&>().*Table::generated_member)>;
            if constexpr (many) {
                std::vector<number> numbers;
                for (datum const& one : all_generated) numbers.push_back(column_type<number>::from_datum(one));
                return numbers;
            } else {
                return column_type<number>::from_datum(generated);
            }
        }
    }

    /// The table for an object, or for a range of them.
    template <class Object>
    static auto choose_table() {
        if constexpr (std::ranges::input_range<Object> && !is_adapted<Object>) {
            return detail::tables_of<std::ranges::range_value_t<Object>>(typename Schema::tables{});
        } else {
            return detail::tables_of<Object>(typename Schema::tables{});
        }
    }
    template <class Object>
    using table_for = typename decltype(choose_table<Object>())::type;

    untyped_work work_;
};

}  // namespace phantomdb
