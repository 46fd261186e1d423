/// @file Implements INSERT, UPDATE and DELETE through views that select from one table or one such view.
///
/// The statement is bound as a change of the table. Wherever it names the changed row, it sees the views' select lists over that row.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {
namespace {

/// What keeps a view with this query from being changed, as far as its clauses tell; empty for nothing.
std::string_view obstacle_to_changes(ast select) {
    if (select.has("distinctClause")) return "containing DISTINCT";
    if (select.has("groupClause")) return "containing GROUP BY";
    if (select.has("havingClause")) return "containing HAVING";
    if (select.text("op") != "SETOP_NONE") return "containing UNION, INTERSECT, or EXCEPT";
    if (select.has("withClause")) return "containing WITH";
    if (select.has("limitCount") || select.has("limitOffset")) return "containing LIMIT or OFFSET";
    ast_list const from = select.list("fromClause");
    return from.size() == 1 && from.front().is("RangeVar") ? "" : "that do not select from a single table or view";
}

error view_is_not_updatable(changed_view const& layer, std::string_view obstacle) {
    return error(errc::object_not_in_prerequisite_state,
                 "cannot " + std::string(layer.verb) + " view \"" + layer.view->name + "\"")
        .with_detail("Views " + std::string(obstacle) + " are not automatically updatable.");
}

}  // namespace

/// The relation below a view and the views that it reads. Notes them in the statement's scope.
schema::relation_reference binding::below_views(schema::relation_reference relation, std::string_view verb) {
    schema::catalog const& catalog = *context_.names.catalog;
    std::vector<changed_view>& layers = scope_->changed_views;
    auto const event = verb == "update"        ? schema::trigger_event::update
                       : verb == "delete from" ? schema::trigger_event::erase
                                               : schema::trigger_event::insert;
    while (relation.type == schema::relation_type::view) {
        changed_view layer;
        layer.view = catalog.view(relation.id);
        if (!context_.ignores_view_triggers && schema::has_instead_trigger(*layer.view, event)) break;
        layer.verb = verb;
        if (std::ranges::count(layers, layer.view, &changed_view::view) != 0) {
            throw error(errc::invalid_object_definition,
                        "infinite recursion detected in rules for relation \"" + layer.view->name + "\"");
        }
        layer.query = stored_scripts_.emplace_back(parse(layer.view->query)).statements().at(0).node;
        if (auto const obstacle = obstacle_to_changes(layer.query); !obstacle.empty())
            throw view_is_not_updatable(layer, obstacle);
        layer.use = add_use(relation.id, 0);
        if (!layers.empty()) made_.uses.back().role = layers.front().role;
        layer.role = layer.view->security_invoker ? 0 : owner_of(catalog, layer.view->access, layer.view->schema);
        stored_text entered(*this, layer.view->query);
        relation = find_relation(layer.query.list("fromClause").front());
        layers.insert(layers.begin(), std::move(layer));
    }
    // This finds the table's column behind each of the views'.
    if (auto const table = schema::table_or_view(catalog, relation.id))
        through_views(row_item(table, "", none), nullptr);
    return relation;
}

/// Returns the rows that an UPDATE or DELETE finds: those of a table, or of a view with INSTEAD OF triggers.
scope_item binding::changed_item(shared_table const& table, ast range, std::string const& name,
                                 schema::right_set rights) {
    if (!table->is_view) {
        scope_item item = table_item(table, name, rights);
        rel(item.relation).all = table->is_partitioned() && !changes_descendants(range, *table);
        return item;
    }
    scope_item item = from_view(context_.names.catalog->view(table->id), {}).items.front();
    item.name = name;
    use_of(item.source)->rights = rights;
    return item;
}

/// Gives the UPDATE or DELETE of a view the form that `query::kind_of_change` describes.
void binding::pass_rows_to_triggers(node change, std::size_t width) {
    query::relation const written = rel(change);
    std::vector<node> cells;
    for (std::size_t i = 0; i < (written.kind == query::relation_kind::update ? 2 : 1) * width; ++i)
        cells.push_back(column_of(written.target, static_cast<int>(i % width)));
    for (node i = 0; i < written.assigned.count; ++i)
        cells[static_cast<std::size_t>(q_.lists[written.assigned.first + i])] = q_.lists[written.expressions.first + i];
    rel(change).kind = query::relation_kind::insert;
    rel(change).width = static_cast<node>(written.kind);
    rel(change).target = none;
    rel(change).expressions = q_.add_list(cells);
}

/// A row of the changed table as the statement sees it. Adds the views' conditions to `where`, unless that is null.
scope_item binding::through_views(scope_item row, std::vector<node>* where) {
    for (changed_view& layer : scope_->changed_views) {
        stored_text text(*this, layer.view->query);
        scope_entry entered(*this);
        schema::object_id const caller = std::exchange(used_as_, layer.role);
        ast const range = layer.query.list("fromClause").front();
        scope_item below = row;
        below.name = range.text("relname");
        apply_alias(below, range["alias"], "table");
        add_items({std::move(below)});
        entered.inner.window_definitions = layer.query.list("windowClause");
        std::vector<target> const targets = target_list(layer.query.list("targetList"), clause::select_list);
        if (!entered.inner.aggregates.empty()) throw view_is_not_updatable(layer, "that return aggregate functions");
        if (!entered.inner.windows.empty()) throw view_is_not_updatable(layer, "that return window functions");
        if (!entered.inner.set_calls.empty()) throw view_is_not_updatable(layer, "that return set-returning functions");
        if (where && layer.query.has("whereClause")) {
            layer.condition = condition(layer.query["whereClause"], clause::where, "WHERE");
            add_conjuncts(layer.condition, *where);
        }
        used_as_ = caller;

        row.table = nullptr;
        row.row_type = schema::row_type_id(layer.view->id);
        row.schema = layer.view->schema_name;
        row.columns.clear();
        layer.ordinals.clear();
        for (std::size_t i = 0; i < std::min(targets.size(), layer.view->columns.size()); ++i) {
            node const value = resolve_unknown(targets[i].value);
            bool const is_column = expr(value).kind == query::expression_kind::column;
            row.columns.push_back({layer.view->columns[i].name, expr(value), is_column ? none : value, layer.use,
                                   static_cast<std::int16_t>(i)});
            layer.ordinals.push_back(is_column ? expr(value).column : -1);
        }
    }
    return row;
}

/// Moves the views' conditions into the scan if one is a security barrier, so that they run before the statement's own.
void binding::keep_barriers_first(node scan, std::vector<node>& where) {
    auto const is_barrier = [](changed_view const& layer) { return layer.view->security_barrier; };
    if (std::ranges::none_of(scope_->changed_views, is_barrier)) return;
    if (rel(scan).kind != query::relation_kind::table)
        throw error(errc::feature_not_supported,
                    "changing a security barrier view above a view with INSTEAD OF triggers is not supported");
    rel(scan).checks = q_.add_list(std::exchange(where, {}));
}

/// A new row has to satisfy each view WITH CHECK OPTION, and each view below one that says CASCADED.
void binding::add_check_options(node change, scope_item row) {
    std::vector<changed_view> const& layers = scope_->changed_views;
    auto const has_option = [](changed_view const& layer) {
        return layer.view->checks_rows != schema::check_option::none;
    };
    auto const cascades = [](changed_view const& layer) {
        return layer.view->checks_rows == schema::check_option::cascaded;
    };
    if (query::kind_of_change(rel(change)) == query::relation_kind::erase || std::ranges::none_of(layers, has_option))
        return;
    auto const source = static_cast<std::size_t>(row.source);
    node const use = std::exchange(source_uses_[source], none);  // The test needs no SELECT privilege.
    std::vector<node> conjuncts;
    through_views(as_named_table(std::move(row)), &conjuncts);
    source_uses_[source] = use;
    for (auto layer = layers.begin(); layer != layers.end(); ++layer) {
        if (layer->condition == none || !(has_option(*layer) || std::any_of(layer, layers.end(), cascades))) continue;
        add_guard(change, query::guard_phase::written_row,
                  "new row violates check option for view \"" + layer->view->name + "\"", layer->condition);
    }
}

/// The ordinal in the table of the column that the statement calls `name`; -1 where a table lacks it. Of a view, 42703 for
/// that, and 0A000 for a computed column.
int binding::changed_column(schema::table_descriptor const& table, std::string_view name) const {
    if (scope_->changed_views.empty()) return table.find_column(name);
    changed_view const& layer = scope_->changed_views.back();
    std::string const column = "column \"" + std::string(name) + "\" of ";
    for (std::size_t i = 0; i < layer.ordinals.size(); ++i) {
        if (layer.view->columns[i].name != name) continue;
        if (layer.ordinals[i] >= 0) return layer.ordinals[i];
        throw error(errc::feature_not_supported,
                    "cannot " + std::string(layer.verb) + " " + column + "view \"" + layer.view->name + "\"")
            .with_detail("View columns that are not columns of their base relation are not updatable.");
    }
    throw error(errc::undefined_column, column + "relation \"" + layer.view->name + "\" does not exist");
}

/// What INSERT without a list of columns can fill: those of the view, up to the first that is computed or repeated.
std::vector<std::size_t> binding::insertable_columns() const {
    std::vector<std::size_t> columns;
    for (int const ordinal : scope_->changed_views.back().ordinals) {
        if (ordinal < 0 || std::ranges::count(columns, static_cast<std::size_t>(ordinal)) != 0) break;
        columns.push_back(static_cast<std::size_t>(ordinal));
    }
    return columns;
}

/// The rights that the change needs on the table are those of the view above it. Who names a view needs the same on the view.
void binding::note_changed_views(node change) {
    if (scope_->changed_views.empty()) return;
    relation_use& of_table = *use_of(rel(change).source);
    of_table.role = scope_->changed_views.front().role;
    for (changed_view const& layer : scope_->changed_views) {
        relation_use& of_view = made_.uses[static_cast<std::size_t>(layer.use)];
        of_view.rights |= of_table.rights & (schema::rights::insert | schema::rights::update | schema::rights::erase);
        if (rel(change).conflict_index != none) of_view.rights |= schema::rights::select;
        for (std::size_t i = 0; i < layer.ordinals.size(); ++i) {
            for (auto const columns : {&relation_use::inserted, &relation_use::updated}) {
                if (std::ranges::count(of_table.*columns, layer.ordinals[i]) != 0)
                    (of_view.*columns).push_back(static_cast<std::int16_t>(i));
            }
        }
    }
}

}  // namespace phantomdb::sql
