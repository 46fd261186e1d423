/// @file Defines `query_inspection`, which is behind `database::analyze` and `database::step`.
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/database/query_profile.hpp>
#include <phantomdb/exec/typed/watched.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::detail {

/// What does not depend on the type of a query: its operators, and the names of their columns.
class inspected_plan {
public:
    inspected_plan(query::query_view query, plan::plan_view plan, array_view<table_shape const*> tables)
        : query_(query), by_node_(plan.nodes.size()) {
        growing_array<plan::table_facts> facts;
        for (table_shape const* table : tables) facts.push_back(facts_of(*table));
        plan::index_names const names = [&](query::node table, query::node index) {
            if (index < 0) return std::string();
            key_shape const& key = tables[table]->keys[index];
            return key.name.empty() && key.primary ? "primary key" : std::string(key.name);
        };
        for (plan::listed_operator& listed : plan::list_operators(plan::explain(query, plan, facts, names))) {
            profiled_operator& entry = profile_.operators.emplace_back();
            static_cast<plan::listed_operator&>(entry) = std::move(listed);
            entry.number = static_cast<int>(profile_.operators.size());
            if (by_node_[entry.plan_node].number == 0) by_node_[entry.plan_node].number = entry.number;
        }
    }

    /// Nothing for a node that the list of operators does not have.
    std::optional<operator_row> row(exec::typed_watch const& watch, query::node plan_node,
                                    exec::typed_watch::column_list columns, std::span<nullable_datum const> cells) {
        node_columns& known = by_node_[plan_node];
        if (known.number == 0) return std::nullopt;
        if (known.names.size() != columns.size()) {
            known.names = plan::name_columns(query_, {columns.begin(), columns.end()});
            for (auto const& [source, column] : columns) known.types.push_back(query_.columns_of(source)[column].type);
        }
        return operator_row{profile_.operators[known.number - 1], watch.by_node[plan_node].rows, known.names,
                            known.types, cells};
    }

    query_profile finish(exec::typed_watch const& watch, bool is_complete) && {
        for (std::size_t place = 0; place < watch.by_node.size(); ++place) {
            if (by_node_[place].number == 0) continue;
            profiled_operator& entry = profile_.operators[by_node_[place].number - 1];
            exec::typed_watch::counts const& counts = watch.by_node[place];
            entry.rows = counts.rows;
            entry.loops = counts.loops;
            entry.removed_rows = counts.unfiltered > counts.rows ? counts.unfiltered - counts.rows : 0;
            entry.own = watch.stopwatch.times()[place];
        }
        profile_.outside = watch.stopwatch.outside();
        profile_.is_complete = is_complete;
        return std::move(profile_);
    }

private:
    struct node_columns {
        int number = 0;
        std::vector<plan::column_name> names;
        std::vector<sql_type> types;
    };

    query::query_view query_;
    query_profile profile_;
    std::vector<node_columns> by_node_;
};

/// As `visit_rows` and `change_rows`, over watched operators.
template <auto const& Query, class... Arguments>
void run_watched(untyped_work& work, exec::typed_watch& watch, Arguments const&... arguments) {
    using scope = exec::watched_scope<query_scope_of<Query>>;
    static constexpr auto const& lowered = query::lowered<Query>;
    static_cast<void>(work.directory());  // It throws for a server, whose operators cannot be observed.
    auto const drop = [](auto const&) { return exec::flow_signal::more; };
    std::array<schema::table_layout const*, lowered.tables.size()> layouts{};
    auto const read = [&](auto const& view_over) {
        auto const use = [&](exec::statement_view const& view, exec::call_context const& call) {
            watch.begin_plan(scope::plan.nodes.size());
            run_query<Query, scope>(view_over(view), layouts, call, drop, arguments...);
        };
        work.read(lowered.tables, layouts, use, text_uses_of<Query>.list());
    };
    if constexpr (query::compiled<Query>::changes) {
        work.change(*lowered.tables[lowered.ir.relations[lowered.change].table], [&](untyped_work::changes& changes) {
            read([&](exec::statement_view const& view) {
                return changing_view<untyped_work::changes>{view, changes, inserted_objects(arguments...)};
            });
        });
    } else {
        read([](exec::statement_view const& view) -> exec::statement_view const& { return view; });
    }
}

template <class Schema>
struct query_inspection<Schema, true> {
    /// `on_row` is nullptr where nobody wants the rows.
    template <auto const& Query, class OnRow, class... Arguments>
    static query_profile run(database<Schema> const& db, OnRow&& on_row, Arguments const&... arguments) {
        if constexpr (!require_arguments<Arguments...>()) {
            return {};
        } else if constexpr (!query::detail::has_optional_parts<Query>) {
            return run_whole<Query>(db, on_row, arguments...);
        } else {
            return query::with_given<Query>(
                [&] < auto const& Part > (auto const&... given) { return run_whole<Part>(db, on_row, given...); },
                arguments...);
        }
    }

private:
    template <auto const& Query, class OnRow, class... Arguments>
    static query_profile run_whole(database<Schema> const& db, OnRow& on_row, Arguments const&... arguments) {
        static_assert(require_query<Schema, Query, Arguments...>());
        constexpr bool shows_rows = !std::is_null_pointer_v<OnRow>;
        static_assert(!shows_rows || std::is_invocable_v<OnRow&, operator_row const&>,
                      "phantomdb: step takes a function of an operator_row first, and then the arguments");
        inspected_plan plan(planned<Query>::query.view(), planned<Query>::plan.view(), query::lowered<Query>.tables);
        auto const show = [&](query::node plan_node, exec::typed_watch::column_list columns,
                              std::span<nullable_datum const> cells) {
            [[maybe_unused]] auto const row = plan.row(exec::typed_watch::current(), plan_node, columns, cells);
            if constexpr (std::is_invocable_r_v<bool, OnRow&, operator_row const&>) {
                return !row || static_cast<bool>(on_row(*row));
            } else {
                if constexpr (shows_rows) {
                    if (row) on_row(*row);
                }
                return true;
            }
        };
        exec::typed_watch::row_listener const listener(show);
        auto transaction = db.begin();  // never committed
        exec::typed_watch watch(shows_rows ? &listener : nullptr);
        bool is_complete = true;
        try {
            run_watched<Query>(transaction.untyped(), watch, arguments...);
        } catch (exec::typed_watch::stopped const&) {
            is_complete = false;
        }
        watch.stopwatch.book();
        return std::move(plan).finish(watch, is_complete);
    }
};

}  // namespace phantomdb::detail
