/// @file Defines `unit_of_work`, a transaction of the typed API: read, insert, change and query typed rows.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/result.hpp>
#include <phantomdb/database/row_cells.hpp>
#include <phantomdb/database/typed_run.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/query/change_conditions.hpp>
#include <phantomdb/query/given.hpp>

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

/// Says what rows are to be put into: `db.run<q>(into<spender>, …)` fills members from the columns of the same names.
template <class View>
struct into_view {};
template <class View>
inline constexpr into_view<View> into{};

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
    constexpr bool is_column = std::is_same_v<owner_of<Member>, Record> && ordinal_of<Member> >= 0;
    static_assert(is_column, "phantomdb: save takes stored members of the object's struct");
    return static_cast<std::int16_t>(ordinal_of<Member>);
}

/// Takes a query as a template argument where a reference cannot. Members with such a parameter are volatile, and so the last choice.
struct local_query {
    template <query::dsl_query Query>
    constexpr local_query(Query const&) {}
};
/// Its result is deduced, so that the sentence comes before errors about what the caller does with it.
template <class Schema>
auto refuse_local_query() {
    constexpr bool is_static = std::is_void_v<Schema>;
    static_assert(is_static, "phantomdb: a query in a function is declared static constexpr");
}

template <class T>
inline constexpr bool is_argument = false;
template <fixed_string Name, class T>
inline constexpr bool is_argument<bound_argument<Name, T>> = true;

/// Says that arguments have names, where one has none.
template <class... Arguments>
constexpr bool require_arguments() {
    constexpr bool named = (... && is_argument<Arguments>);
    static_assert(named, "phantomdb: arguments are given by name, as in run<query>(\"artist\"_arg = 1)");
    return named;
}

/// Runs a query that is put together at run time; says how a query is run where the program has no SQL for that.
template <class Query, class... Arguments>
auto run_value(untyped_work& work, Query const& query, Arguments const&... arguments) {
    if constexpr (requires { run_composed(work, query, arguments...); }) {  // sql/composed_query.hpp
        return run_composed(work, query, arguments...);
    } else {
        static_assert(!query::dsl_query<Query>,
                      "phantomdb: a query is run as run<query>(); declare it constexpr at namespace scope, or static "
                      "constexpr in "
                      "a function. To run one that is put together at run time, include <phantomdb/sql.hpp>");
    }
}

template <class Schema, std::size_t N>
constexpr bool knows_all(std::array<table_shape const*, N> const& tables) {
    for (table_shape const* table : tables) {
        bool known = false;
        for (table_shape const* one : Schema::shapes) known = known || is_same(*one, *table);
        if (!known) return false;
    }
    return true;
}

// What reads is written once for transactions (`untyped_work`) and single reads (`untyped_database`).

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

/// What has to hold before a query runs on a database of `Schema`.
template <class Schema, auto const& Query>
constexpr void require_query() {
    static_assert(say<query::compiled<Query>::problem>::done);
    static_assert(knows_all<Schema>(query::lowered<Query>.tables),
                  "phantomdb: the query reads a table that is not part of this database's schema");
}

// What runs a query does not depend on the schema: else each of its functions would have all tables in its name, dozens of times.

/// Puts each row of a query into `rows`: as the query's own row type, or where `ByName` as a struct of the caller's.
template <auto const& Query, class Row, bool ByName = false>
struct row_collector {
    object_list<Row>& rows;

    template <class Found>
    exec::flow_signal operator()(Found& found) const {
        if constexpr (ByName) ::new (rows.next()) Row(read_view_row<Query, Row>(found));
        else ::new (rows.next()) Row(read_row<Query, Row>(found));
        rows.added();
        return exec::flow_signal::more;
    }
};

/// Calls `sink(row)` for every row of a query that reads.
template <auto const& Query, class From, class Sink, class... Arguments>
void visit_rows(From& from, Sink const& sink, Arguments const&... arguments) {
    constexpr auto const& tables = query::lowered<Query>.tables;
    static_assert(!query::compiled<Query>::changes, "phantomdb: a query that changes rows is run by `run`");
    std::array<schema::table_layout const*, tables.size()> layouts{};
    auto const use = [&](exec::statement_view const& view, exec::call_context const& call) {
        run_query<Query>(view, layouts, call, sink, arguments...);
    };
    from.read(tables, layouts, use, text_uses_of<Query>.list());
}

/// Runs a query that changes rows, as one statement. `sink(row)` is called with each; `begin` before, and again where a row changed
/// while its lock was waited for and all is done anew.
template <auto const& Query, class Begin, class Sink, class... Arguments>
void change_rows(untyped_work& work, Begin const& begin, Sink const& sink, Arguments const&... arguments) {
    constexpr auto const& lowered = query::lowered<Query>;
    static constexpr query::relation change = lowered.ir.relations[static_cast<std::size_t>(lowered.change)];
    work.change(*lowered.tables[static_cast<std::size_t>(change.table)], [&](untyped_work::changes& changes) {
        begin();
        std::array<schema::table_layout const*, lowered.tables.size()> layouts{};
        auto const use = [&](exec::statement_view const& view, exec::call_context const& call) {
            changing_view<untyped_work::changes> const seen{view, changes};
            run_query<Query>(seen, layouts, call, sink, arguments...);
        };
        work.read(lowered.tables, layouts, use, text_uses_of<Query>.list());
        exec::detail::with_nodes<query::lowered_ir<Query>.lists, change.assigned>([&]<query::node... Members>() {
            using kind = untyped_work::changes::kind;
            std::array<std::int16_t, sizeof...(Members)> const members{static_cast<std::int16_t>(Members)...};
            changes.fire_statement_triggers(members.empty() ? kind::erase : kind::update, members);
        });
    });
}

/// `run` of a query that changes rows: what it selects of them, or how many they are.
template <auto const& Query, class... Arguments>
auto change(untyped_work& work, Arguments const&... arguments) {
    using row_type = row_of<Query>;
    if constexpr (query::compiled<Query>::width == 0) {
        std::size_t count = 0;
        auto const add = [&](auto const&) { return ++count, exec::flow_signal::more; };
        change_rows<Query>(work, [&] { count = 0; }, add, arguments...);
        return count;
    } else {
        object_list<row_type> rows;
        change_rows<Query>(work, [&] { rows.clear(); }, row_collector<Query, row_type>{rows}, arguments...);
        return result<row_type>(std::move(rows));
    }
}
template <auto const& Query, class View, class... Arguments>
result<View> change(untyped_work& work, into_view<View>, Arguments const&... arguments) {
    static_assert(say<problem_of_view<Query, View>>::done);
    object_list<View> rows;
    change_rows<Query>(work, [&] { rows.clear(); }, row_collector<Query, View, true>{rows}, arguments...);
    return result<View>(std::move(rows));
}

/// `run` of a query that reads.
template <auto const& Query, class From, class... Arguments>
result<row_of<Query>> collect(From& from, Arguments const&... arguments) {
    object_list<row_of<Query>> rows;
    visit_rows<Query>(from, row_collector<Query, row_of<Query>>{rows}, arguments...);
    return result<row_of<Query>>(std::move(rows));
}
template <auto const& Query, class From, class View, class... Arguments>
result<View> collect(From& from, into_view<View>, Arguments const&... arguments) {
    static_assert(say<problem_of_view<Query, View>>::done);
    object_list<View> rows;
    visit_rows<Query>(from, row_collector<Query, View, true>{rows}, arguments...);
    return result<View>(std::move(rows));
}

template <class T>
constexpr bool has_value(T const& value) {
    if constexpr (is_optional<T>) return value.has_value();
    else return !std::is_same_v<T, std::nullopt_t>;
}
/// Refuses a change whose conditions are all left out. It costs nothing if the query has a condition that always applies.
template <auto const& Query, class... Arguments>
void require_condition(Arguments const&... arguments) {
    if constexpr (query::lost_all_conditions(Query.terms, [](std::string_view) { return false; })) {
        query::require_some_condition(Query.terms, [&]([[maybe_unused]] std::string_view name) {
            return (... || (Arguments::name == name && has_value(arguments.value)));
        });
    }
}

/// `run`: a query as a whole, or without the parts whose arguments are not given.
template <class Schema, auto const& Query, class From, class... Arguments>
auto run_part(From& from, Arguments const&... arguments) {
    require_query<Schema, Query>();
    if constexpr (query::compiled<Query>::changes) return change<Query>(from, arguments...);
    else return collect<Query>(from, arguments...);
}
template <class Schema, auto const& Query, class From, class... Arguments>
auto run(From& from, Arguments const&... arguments) {
    if constexpr (!require_arguments<Arguments...>()) {
        return result<row_of<Query>>();
    } else {
        require_condition<Query>(arguments...);
        if constexpr (!query::detail::has_optional_parts<Query>) {
            return run_part<Schema, Query>(from, arguments...);
        } else {
            return query::with_given<Query>(
                [&] < auto const& Part > (auto const&... given) { return run_part<Schema, Part>(from, given...); },
                arguments...);
        }
    }
}
template <class Schema, auto const& Query, class From, class View, class... Arguments>
auto run(From& from, into_view<View> how, Arguments const&... arguments) {
    require_condition<Query>(arguments...);
    if constexpr (!query::detail::has_optional_parts<Query>) {
        return run_part<Schema, Query>(from, how, arguments...);
    } else {
        return query::with_given<Query>(
            [&] < auto const& Part > (auto const&... given) { return run_part<Schema, Part>(from, how, given...); },
            arguments...);
    }
}

/// `for_each`.
template <class Schema, auto const& Query, class From, class... ArgumentsAndFunction>
void hand_on(From& from, ArgumentsAndFunction&&... arguments) {
    constexpr std::size_t count = sizeof...(ArgumentsAndFunction) - 1;
    auto all = std::forward_as_tuple(arguments...);
    [&]<std::size_t... I>(std::index_sequence<I...>) {
        require_arguments<std::remove_cvref_t<std::tuple_element_t<I, decltype(all)>>...>();
        auto& call = std::get<count>(all);
        auto visit = [&] < auto const & Part > (auto const&... given) {
            require_query<Schema, Part>();
            auto const pass = [&](auto const& row) {
                return pass_on<Part>(row, call) ? exec::flow_signal::more : exec::flow_signal::stop;
            };
            visit_rows<Part>(from, pass, given...);
        };
        if constexpr (!query::detail::has_optional_parts<Query>) {
            visit.template operator()<Query>(std::get<I>(all)...);
        } else {
            query::with_given<Query>(visit, std::get<I>(all)...);
        }
    }(std::make_index_sequence<count>{});
}

}  // namespace detail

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
    auto insert(Object const& object) {
        return insert<table_for<Object>>(object);
    }
    template <class Table, class Object>
        requires is_table<Table>
    auto insert(Object const& object) {
        using record = typename Table::record;
        constexpr bool many = std::ranges::input_range<Object const> && !is_adapted<Object>;
        constexpr auto generated = Table::generated_member;
        row_cells<record> cells;
        if constexpr (std::is_same_v<decltype(generated), std::nullptr_t const>) {
            work_.change(detail::require_table<Schema, Table>(), [&](untyped_work::changes& changes) {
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
            work_.change(detail::require_table<Schema, Table>(), [&](untyped_work::changes& changes) {
                numbers.clear();
                auto add = [&](record const& one) {
                    constexpr auto column = static_cast<std::size_t>(Table::shape.generated[0].column);
                    numbers.push_back(static_cast<number>(changes.insert_numbered(cells.fill(one), column)));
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
    auto insert(Table, Object const& object) {
        return insert<Table>(object);
    }

    /// Puts an object in the place of the one with its primary key. False where there is none.
    template <class Table, class Object>
        requires is_table<Table>
    bool update(Object const& object) {
        constexpr bool has_key = Table::shape.has_primary_key();
        static_assert(has_key,
                      "phantomdb: rows are found, changed and removed by primary key, and this table has none");
        bool found = false;
        work_.change(detail::require_table<Schema, Table>(), [&](untyped_work::changes& changes) {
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
    template <class Object>
    auto save(Object const& object) {
        return upsert<table_for<Object>>(object, {});
    }

    /// The same, but a row that is there takes only these members: `save<&artist::country>(object)`.
    template <auto Member, auto... Others, class Object>
    auto save(Object const& object) {
        std::int16_t const members[] = {detail::saved_ordinal<Object, Member>(),
                                        detail::saved_ordinal<Object, Others>()...};
        return upsert<table_for<Object>>(object, array_view<std::int16_t>(members));
    }

    /// Removes the row with this primary key. False where there is none.
    template <class Table, class... Key>
        requires is_table<Table>
    bool erase(Key const&... key) {
        bool found = false;
        if constexpr (detail::require_key<Table, Key...>()) {
            detail::with_key<Table>(
                [&](array_view<nullable_datum> cells) {
                    work_.change(detail::require_table<Schema, Table>(), [&](untyped_work::changes& changes) {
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

    // ---- the end ----

    /// Makes everything durable and visible. Throws 40001 where another transaction was in the way; then nothing happened.
    void commit() { work_.commit(); }
    void rollback() { work_.rollback(); }
    bool is_active() const { return work_.is_active(); }

    /// For what is not typed: SQL within the transaction (sql/connection.hpp).
    untyped_work& untyped() { return work_; }

private:
    using change_kind = untyped_work::changes::kind;

    /// Implements `save` as one statement. `members`: those that an update sets; empty: all.
    template <class Table>
    auto upsert(typename Table::record const& object, array_view<std::int16_t> members) {
        constexpr bool has_key = Table::shape.has_primary_key();
        static_assert(has_key,
                      "phantomdb: rows are found, changed and removed by primary key, and this table has none");
        constexpr bool is_numbered = !Table::shape.generated.empty();
        row_cells<typename Table::record> cells;
        [[maybe_unused]] std::int64_t number = 0;
        work_.change(detail::require_table<Schema, Table>(), [&](untyped_work::changes& changes) {
            auto const row = cells.fill(object);
            bool const is_updated = members.empty() ? changes.update(row) : changes.update_members(row, members);
            if constexpr (is_numbered) {
                constexpr auto column = static_cast<std::size_t>(Table::shape.generated[0].column);
                number = row[column].value.i;
                // A key that the database is about to generate has no competitor, so it needs no lock.
                bool is_new_key = false;
                for (std::int16_t const part : Table::shape.keys.front().columns)
                    is_new_key = is_new_key || (static_cast<std::size_t>(part) == column && number == 0);
                if (!is_updated && (is_new_key || changes.lock_free_key(row)))
                    number = changes.insert_numbered(row, column);
            } else {
                if (!is_updated && changes.lock_free_key(row)) changes.insert(row);
            }
            changes.fire_statement_triggers(change_kind::insert);
            changes.fire_statement_triggers(change_kind::update, members);
        });
        if constexpr (is_numbered)
            return static_cast<std::remove_cvref_t<decltype(object.*Table::generated_member)>>(number);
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
