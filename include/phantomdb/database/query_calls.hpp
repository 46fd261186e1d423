/// @file Defines what `run` and `for_each` do, for transactions (`untyped_work`) and single reads (`untyped_database`).
///
/// Only the checks depend on the schema. Otherwise each function of a query would have all tables in its name.
#pragma once

#include <phantomdb/database/named_row.hpp>
#include <phantomdb/database/result.hpp>
#include <phantomdb/database/typed_run.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/query/change_conditions.hpp>
#include <phantomdb/query/given.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// Says what rows are to be put into: `db.run<q>(into<spender>, …)` fills members from the columns of the same names.
template <class View>
struct into_view {};
template <class View>
inline constexpr into_view<View> into{};

namespace detail {
struct named_fields {};
}  // namespace detail

/// `db.run<q>(with_names, …)` returns `named_row`s.
inline constexpr into_view<detail::named_fields> with_names{};

namespace detail {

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

template <bool IsStrict, auto Sentence>
constexpr void warn_or_refuse() {
    if constexpr (IsStrict) static_assert(say<Sentence>::done);
    else if constexpr (!nothing_is_wrong<Sentence>) static_assert(warn<Sentence>());
}

/// In SQL text, a wrong label is an error. A plan compares labels as text, and would only find it unequal to all.
constexpr bool is_enum_label(array_view<query::term> terms, std::string_view argument) {
    for (query::term const& use : terms) {
        if (use.flag && use.kind == query::term_kind::parameter && use.text == argument) return true;
    }
    return false;
}

template <auto const& Query, bool IsStrict, class Argument>
constexpr void check_cpp_type() {
    using given = plain_type<typename Argument::type>;
    if constexpr (query::detail::is_value_list<given>) {
        check_cpp_type<Query, IsStrict, bound_argument<Argument::fixed_name, typename given::value_type>>();
    } else if constexpr (!is_distinct_type<given>() && std::is_convertible_v<given const&, std::string_view>) {
        if constexpr (is_enum_label(Query.terms, Argument::name)) {
            static_assert(say<make_sentence([] {
                return wording("phantomdb: argument `", Argument::name,
                               "` is a label of an enum; pass a value of its enumeration");
            })>::done);
        }
    } else if constexpr (is_distinct_type<given>() && !query::lowered<Query>.has_warning) {
        warn_or_refuse<IsStrict, make_sentence([] {
                           return query::cpp_type_checker(Query.terms).run(Argument::name, name_of_type<given>());
                       })>();
    }
}

/// Checks a query and its arguments for a database of `Schema`. Returns false if it cannot be compiled further.
template <class Schema, auto const& Query, class... Arguments>
constexpr bool require_query() {
    if constexpr (require_runnable<Query, Arguments...>()) {
        static_assert(knows_all<Schema>(query::lowered<Query>.tables),
                      "phantomdb: the query reads a table that is not part of this database's schema");
        if constexpr (query::lowered<Query>.has_warning)
            warn_or_refuse<Schema::is_strict, make_sentence([] { return query::lower(Query).warning; })>();
        (check_cpp_type<Query, Schema::is_strict, Arguments>(), ...);
        if constexpr (rescans<Query>) {
            warn_or_refuse<false, make_sentence([] {
                               return wording("phantomdb: a subquery reads all of table `", rescanned_table<Query>(),
                                              "` for each row; add an index");
                           })>();
        }
        return true;
    } else {
        return false;
    }
}

/// Makes the rows of a result. `View` is void for the query's own `Row`.
template <auto const& Query, class Row, class View>
struct row_reader {
    using row = View;
    static constexpr bool is_sound =
        say<problem_of_view<Query, View>>::done && nothing_is_wrong<problem_of_view<Query, View>>;

    template <class Found>
    static row read(Found const& found) {
        return read_by_name<planned<Query>::query, query::lowered<Query>.result, View>(found);
    }
};
template <auto const& Query, class Row>
struct row_reader<Query, Row, void> {
    using row = Row;
    static constexpr bool is_sound = true;

    template <class Found>
    static row read(Found const& found) {
        return read_row<Query, Row>(found);
    }
};
template <auto const& Query, class Row>
struct row_reader<Query, Row, named_fields> {
    using fields = typename decltype(tuple_of_fields<Query, Row>())::type;
    using row = named_row<query::whole_query<Query>(), fields>;
    static constexpr bool is_sound = true;

    template <class Found>
    static row read(Found const& found) {
        return {read_object<query::lowered<Query>.result, 0, fields>(found)};
    }
};

/// Puts each row of a query into `rows`.
template <class Reader>
struct row_collector {
    object_list<typename Reader::row>& rows;

    template <class Found>
    exec::flow_signal operator()(Found& found) const {
        ::new (rows.next()) typename Reader::row(Reader::read(found));
        rows.added();
        return exec::flow_signal::more;
    }
};

/// Keeps the sort keys of the last row of a page, which are the last columns of its query.
template <auto const& Query>
class cursor_keeper {
public:
    template <class Found>
    void keep(Found const& found) {
        memory_.reset();
        [&]<query::node... I>(std::integer_sequence<query::node, I...>) {
            keys_ = {exec::to_datum(
                exec::detail::copied(memory_, found.template get<compiled::value.result, first + I>()))...};
        }(std::make_integer_sequence<query::node, compiled::value.cursor_width>{});
    }
    std::string text() const {
        std::string cursor;
        query::write_cursor(cursor, compiled::columns.subspan(compiled::width), keys_);
        return cursor;
    }

private:
    using compiled = query::compiled<Query>;
    static constexpr auto first = static_cast<query::node>(compiled::width);

    std::array<datum, static_cast<std::size_t>(compiled::value.cursor_width)> keys_{};
    arena memory_;
};

/// database/remote_query.hpp specialises it, so that only programs with the client compile the remote form of a query.
template <class From, bool IsIncluded = true>
struct remote_queries {
    static constexpr bool is_included = false;
};

/// Calls `sink(row)` for every row of a query that reads. With `IsCollected`, the sink neither stops nor calls the program.
template <auto const& Query, bool IsCollected = false, class From, class Sink, class... Arguments>
void visit_rows(From& from, Sink const& sink, Arguments const&... arguments) {
    if constexpr (remote_queries<From>::is_included) {
        if (auto* const server = from.remote())
            return remote_queries<From>::template run<Query>(*server, IsCollected, sink, arguments...);
    }
    constexpr auto const& tables = query::lowered<Query>.tables;
    std::array<schema::table_layout const*, tables.size()> layouts{};
    auto const use = [&](exec::statement_view const& view, exec::call_context const& call) {
        run_query<Query>(view, layouts, call, sink, arguments...);
    };
    from.read(tables, layouts, use, text_uses_of<Query>.list());
}

/// Runs a query that changes or locks rows, as one statement. It calls `sink(row)` for each row. It calls `begin` first,
/// and again when the statement restarts because a row changed during a lock wait.
template <auto const& Query, class Work, class Begin, class Sink, class... Arguments>
void change_rows(Work& work, Begin const& begin, Sink const& sink, Arguments const&... arguments) {
    if constexpr (remote_queries<Work>::is_included) {
        if (auto* const server = work.remote())
            return remote_queries<Work>::template run<Query>(*server, true, sink, arguments...);
    }
    static constexpr auto const& lowered = query::lowered<Query>;
    static constexpr query::relation change = lowered.ir.relations[static_cast<std::size_t>(lowered.change)];
    work.change(*lowered.tables[static_cast<std::size_t>(change.table)], [&](untyped_work::changes& changes) {
        begin();
        std::array<schema::table_layout const*, lowered.tables.size()> layouts{};
        auto const use = [&](exec::statement_view const& view, exec::call_context const& call) {
            changing_view<untyped_work::changes> const seen{view, changes, inserted_objects(arguments...)};
            run_query<Query>(seen, layouts, call, sink, arguments...);
        };
        work.read(lowered.tables, layouts, use, text_uses_of<Query>.list());
        using kind = untyped_work::changes::kind;
        if (change.kind == query::relation_kind::insert) changes.fire_statement_triggers(kind::insert);
        if (change.kind == query::relation_kind::erase) changes.fire_statement_triggers(kind::erase);
        if (change.kind == query::relation_kind::update || change.conflict == query::conflict_action::update) {
            constexpr query::slice assigned =
                change.kind == query::relation_kind::update ? change.assigned : change.conflict_assigned;
            changes.fire_statement_triggers(kind::update,
                                            exec::detail::member_ordinals<query::lowered_ir<Query>, assigned>);
        }
    });
}

/// Returns the rows of a query. Of one that changes rows and selects nothing, it returns their number.
template <auto const& Query, class Reader, class From, class... Arguments>
auto collect(From& from, Arguments const&... arguments) {
    using compiled = query::compiled<Query>;
    using row = typename Reader::row;
    if constexpr (compiled::width == 0) {
        std::size_t count = 0;
        change_rows<Query>(
            from, [&] { count = 0; }, [&](auto const&) { return ++count, exec::flow_signal::more; }, arguments...);
        return count;
    } else {
        object_list<row> rows;
        row_collector<Reader> const collector{rows};
        if constexpr (compiled::value.cursor_width == 0) {
            if constexpr (compiled::changes) change_rows<Query>(from, [&] { rows.clear(); }, collector, arguments...);
            else visit_rows<Query, true>(from, collector, arguments...);
            return result<row>(std::move(rows));
        } else {
            cursor_keeper<Query> cursor;
            auto const add = [&](auto& found) { return cursor.keep(found), collector(found); };
            if constexpr (compiled::changes) change_rows<Query>(from, [&] { rows.clear(); }, add, arguments...);
            else visit_rows<Query, true>(from, add, arguments...);
            result<row> const all(std::move(rows));
            return page<row>(all, all.empty() ? std::nullopt : std::optional(cursor.text()));
        }
    }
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

/// `run` of one combination of a query's optional parts.
template <class Schema, auto const& Query, class View, class From, class... Arguments>
auto run_part(From& from, Arguments const&... arguments) {
    if constexpr (!require_query<Schema, Query, Arguments...>()) {
        return result<std::conditional_t<std::is_void_v<View>, row_of<Query>, View>>();
    } else {
        using reader = row_reader<Query, row_of<Query, Schema>, View>;
        if constexpr (reader::is_sound) return collect<Query, reader>(from, arguments...);
        else return result<View>();
    }
}
/// `run`: a query as a whole, or without the parts whose arguments are not given.
template <class Schema, auto const& Query, class From, class View, class... Arguments>
auto run(From& from, into_view<View>, Arguments const&... arguments) {
    if constexpr (!require_arguments<Arguments...>()) {
        return result<row_of<Query>>();
    } else {
        require_condition<Query>(arguments...);
        if constexpr (!query::detail::has_optional_parts<Query> || query::lowered<Query>.problem.size() != 0) {
            return run_part<Schema, Query, View>(from, arguments...);
        } else {
            return query::with_given<Query>(
                [&] < auto const& Part >
                    (auto const&... given) { return run_part<Schema, Part, View>(from, given...); },
                arguments...);
        }
    }
}
template <class Schema, auto const& Query, class From, class... Arguments>
auto run(From& from, Arguments const&... arguments) {
    return run<Schema, Query>(from, into_view<void>{}, arguments...);
}

/// `for_each`.
template <class Schema, auto const& Query, class From, class... ArgumentsAndFunction>
void hand_on(From& from, ArgumentsAndFunction&&... arguments) {
    constexpr std::size_t count = sizeof...(ArgumentsAndFunction) - 1;
    using types = std::tuple<std::remove_cvref_t<ArgumentsAndFunction>...>;
    auto all = std::forward_as_tuple(arguments...);
    [&]<std::size_t... I>(std::index_sequence<I...>) {
        auto& call = std::get<count>(all);
        auto visit = [&] < auto const & Part, class... Given > (Given const&... given) {
            static_assert(!query::compiled<Part>::changes, "phantomdb: a query that changes rows is run by `run`");
            if constexpr (require_query<Schema, Part, Given...>() && !query::compiled<Part>::changes) {
                auto const pass = [&](auto const& row) {
                    return pass_on<Part, row_of<Part, Schema>>(row, call) ? exec::flow_signal::more
                                                                          : exec::flow_signal::stop;
                };
                visit_rows<Part>(from, pass, given...);
            }
        };
        if constexpr (!require_arguments<std::tuple_element_t<I, types>...>()) {
            static_cast<void>(visit);
        } else if constexpr (!query::detail::has_optional_parts<Query>) {
            visit.template operator()<Query>(std::get<I>(all)...);
        } else {
            query::with_given<Query>(visit, std::get<I>(all)...);
        }
    }(std::make_index_sequence<count>{});
}

}  // namespace detail

}  // namespace phantomdb
