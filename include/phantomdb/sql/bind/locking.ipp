/// @file Implements FOR UPDATE and its kin.
///
/// Said of a view or subquery, the clause holds for the tables below. Where that is a plain query it is flattened: its tables are
/// joined and locked with those of the query around it, so that a LIMIT there decides which rows are locked. Any other locks its own
/// rows inside, after the conditions that `push_conditions` brings there from the query around it.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>

#include <algorithm>
#include <set>
#include <string>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

namespace {

std::string_view words_of(lock_clause const& clause) {
    std::string_view const strength = clause.said.text("strength");
    return strength == "LCS_FORUPDATE"        ? "FOR UPDATE"
           : strength == "LCS_FORNOKEYUPDATE" ? "FOR NO KEY UPDATE"
           : strength == "LCS_FORSHARE"       ? "FOR SHARE"
                                              : "FOR KEY SHARE";
}

error not_allowed_with(lock_clause const& clause, std::string_view what) {
    return error(errc::feature_not_supported,
                 std::string(words_of(clause)) + " is not allowed with " + std::string(what));
}

/// Whether a call gives one value for a row, the same however often it is asked. In a subquery it only has to be repeatable.
bool is_plain_call(name_space const& names, ast call, bool is_in_subquery) {
    auto const parts = call.names("funcname");
    std::string const name(parts.back()), home(parts.size() > 1 ? parts[parts.size() - 2] : "");
    bool const folds_rows =
        call.has("over") || !query::detail::aggregates_named(name).empty() || !packed_aggregates_named(name).empty();
    if (folds_rows) return is_in_subquery;
    auto const is_plain_routine = [&](auto const& routine) {
        return routine->is_aggregate() ? is_in_subquery
                                       : routine->changes != 'v' && (is_in_subquery || !routine->returns_set);
    };
    auto const routines = routines_named(names, home, name);
    if (!std::ranges::all_of(routines, is_plain_routine)) return false;
    auto const listed = query::detail::functions_named(name);
    if (listed.empty() && packed_functions_named(name).empty() && !find_type(name)) return !routines.empty();
    return std::ranges::all_of(listed.empty() ? packed_functions_named(name) : listed, [&](function_id id) {
        return signature_of(id).changes() != volatility::volatile_ &&
               (is_in_subquery || !signature_of(id).is_set_returning());
    });
}

bool has_plain_calls(name_space const& names, ast expression) {
    std::set<void const*> in_subqueries;
    bool plain = true;
    walk(expression, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "subselect")
            walk(fields, [&](std::string_view, boost::json::value const& part) { in_subqueries.insert(&part); });
        if (kind == "lockingClause") plain = false;
        if (kind == "FuncCall" && !is_plain_call(names, ast(&fields), in_subqueries.contains(&fields))) plain = false;
    });
    return plain;
}

}  // namespace

/// The clauses that hold for the tables of this SELECT: its own, and what was said around it.
std::vector<lock_clause> binding::locks_of(ast select) {
    std::vector<lock_clause> clauses = std::exchange(locks_below_, {});
    for (ast item : select.list("lockingClause")) clauses.push_back({item, !item.has("lockedRels")});
    return clauses;
}

/// The clauses of the current scope that hold for an item of FROM with this name.
std::vector<lock_clause> binding::locks_on(std::string_view item) const {
    std::vector<lock_clause> found;
    if (!scope_) return found;
    for (lock_clause const& each : scope_->locking) {
        bool named = each.all;
        for (ast wanted : each.said.list("lockedRels")) named = named || wanted.text("relname") == item;
        if (named) found.push_back({each.said, true, each.of_view});
    }
    return found;
}

void binding::refuse_locks_of_set(ast select) {
    std::vector<lock_clause> const clauses = locks_of(select);
    if (clauses.empty() || select.has("valuesLists") || clauses.front().of_view) return;
    throw not_allowed_with(clauses.front(), "UNION/INTERSECT/EXCEPT");
}

void binding::refuse_locks_of_groups(ast select) const {
    if (scope_->locking.empty()) return;
    std::string_view const what = select.has("distinctClause")  ? "DISTINCT clause"
                                  : select.has("groupClause")   ? "GROUP BY clause"
                                  : select.has("havingClause")  ? "HAVING clause"
                                  : !scope_->aggregates.empty() ? "aggregate functions"
                                  : !scope_->windows.empty()    ? "window functions"
                                  : !scope_->set_calls.empty()  ? "set-returning functions in the target list"
                                                                : "";
    if (!what.empty()) throw not_allowed_with(scope_->locking.front(), what);
}

/// Whether a query is no more than a choice of columns and rows of its tables.
bool binding::is_flat(ast select) const {
    if (!select.is("SelectStmt") || select.text("op") != "SETOP_NONE" || select.list("fromClause").empty())
        return false;
    for (std::string_view more : {"valuesLists", "withClause", "distinctClause", "groupClause", "havingClause",
                                  "windowClause", "sortClause", "limitCount", "limitOffset", "lockingClause"}) {
        if (select.has(more)) return false;
    }
    return std::ranges::all_of(select.list("targetList"),
                               [&](ast item) { return has_plain_calls(context_.names, item); });
}

/// An item for a flat query, followed by the items that it consists of, which nobody can name.
binding::from_item binding::flattened(ast select, std::vector<lock_clause> locks) {
    scope_entry entered(*this);
    entered.inner.locking = std::move(locks);
    from_item made;
    made.relation = from(select.list("fromClause"));
    scope_item whole;
    std::vector<target> const targets = target_list(select.list("targetList"), clause::select_list);
    refuse_locks_of_groups(select);  // an aggregate in a subquery may belong to this query
    for (target const& each : targets) {
        scope_column column;
        column.name = each.name;
        node const value = resolve_unknown(each.value);
        if (expr(value).kind == expression_kind::column) column.prototype = expr(value);
        else column.merged = value;
        whole.columns.push_back(std::move(column));
    }
    std::vector<node> where;
    if (select.has("whereClause")) add_conjuncts(condition(select["whereClause"], clause::where, "WHERE"), where);
    made.relation = filtered(made.relation, where);
    for (scope_item const& part : entered.inner.items) {
        if (part.table) whole.parts.push_back(part.source);
    }
    if (whole.parts.empty()) return from_rows(projected(made.relation, targets, ""), "");  // nothing to lock
    made.items.push_back(std::move(whole));
    for (scope_item& part : entered.inner.items) {
        part.named = part.shown = false;
        made.items.push_back(std::move(part));
    }
    return made;
}

node binding::locked(node relation) {
    for (lock_clause const& clause : scope_->locking) {
        std::string const words(words_of(clause));
        query::relation made;
        made.kind = relation_kind::lock_rows;
        made.lock = words == "FOR UPDATE"          ? query::lock_strength::update
                    : words == "FOR NO KEY UPDATE" ? query::lock_strength::no_key_update
                    : words == "FOR SHARE"         ? query::lock_strength::share
                                                   : query::lock_strength::key_share;
        std::string_view const wait = clause.said.text("waitPolicy");
        made.wait = wait == "LockWaitSkip"    ? query::lock_wait::skip
                    : wait == "LockWaitError" ? query::lock_wait::fail
                                              : query::lock_wait::wait;
        made_.read_only = false;
        auto lock = [&](node source) {
            if (relation_use* const use = use_of(source)) use->rights |= schema::rights::update;
            auto const item = std::ranges::find(scope_->items, source, &scope_item::source);
            made.inherited = item->has_descendants;
            if (made.inherited) {
                made_.locked_hierarchies.push_back(item->table->id);
                for (auto const& descendant : schema::descendants_of(*context_.names.catalog, *item->table))
                    made_.locked_hierarchies.push_back(descendant->id);
            }
            made.left = relation;
            made.target = source;
            relation = q_.add(made);
        };
        auto require_lockable = [&](scope_item const& item) {
            if (item.table) schema::refuse_materialized(*item.table, "lock rows in");
            if (!item.completed) return;
            throw error(errc::feature_not_supported,
                        words + " cannot be applied to the nullable side of an outer join");
        };
        if (clause.all) {
            for (auto const& each : scope_->items) {
                if (!each.table) continue;
                require_lockable(each);
                lock(each.source);
            }
            continue;
        }
        for (ast wanted : clause.said.list("lockedRels")) {
            std::string_view const name = wanted.text("relname");
            auto const found =
                std::ranges::find_if(scope_->items, [&](auto const& each) { return each.named && each.name == name; });
            if (found == scope_->items.end()) {
                throw at(error(errc::undefined_table, "relation \"" + std::string(name) + "\" in " + words +
                                                          " clause not found in FROM clause"),
                         wanted);
            }
            require_lockable(*found);
            std::string_view const other = found->source == none && found->parts.empty()               ? "a join"
                                           : found->relation == none                                   ? ""
                                           : rel(found->relation).kind == relation_kind::common        ? "a WITH query"
                                           : rel(found->relation).kind == relation_kind::function_scan ? "a function"
                                                                                                       : "";
            if (!other.empty()) {
                throw at(error(errc::feature_not_supported, words + " cannot be applied to " + std::string(other)),
                         wanted);
            }
            if (found->table) lock(found->source);
            for (node part : found->parts) {
                require_lockable(*std::ranges::find(scope_->items, part, &scope_item::source));
                lock(part);
            }
        }
    }
    return relation;
}

}  // namespace phantomdb::sql
