/// @file Defines the parts of ALTER TABLE that drop a column with what depends on it.
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partition_rules.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::ddl {

namespace {

/// Returns false if a stored query can read the column only as part of a whole row.
bool may_name_column(ast query, std::string const& name) {
    bool found = false;
    walk(query, [&](std::string_view kind, boost::json::value const& fields) {
        found |= kind == "colnames" ||
                 (kind == "A_Indirection" && ast(&fields).list("indirection").back().is("A_Star")) ||
                 (kind == "String" && ast(&fields).text("sval") == name);
    });
    return found;
}

}  // namespace

void table_alteration::drop_inherited_columns(std::string const& name, bool cascade) {
    for (schema::object_id const id : lock_children(session_, id_)) {
        schema::table_descriptor child = *session_.edit().now().table(id);
        if (child.find_column(name) < 0) continue;
        bool& is_local = child.columns[static_cast<std::size_t>(child.find_column(name))].is_local;
        if (only_) {
            is_local = true;
            session_.edit().put(std::move(child));
        } else if (!is_local && schema::parents_with_column(session_.edit().now(), child, name) == 0) {
            session_.finish_edit();
            table_alteration(session_, text_, id).drop_column(name, cascade, false);
        }
        adopt_orphans(session_, id);  // the parent's checks on the column are gone
    }
}

void table_alteration::drop_dependents_of_column(std::string const& name, bool cascade) {
    std::int16_t const ordinal = column_named(*now(), name);
    refuse_partition_column(*now(), name, "drop");
    require_movable_fields(session_, schema::row_type_id(id_));
    auto uses = [&](std::vector<std::int16_t> const& columns) {
        return std::find(columns.begin(), columns.end(), ordinal) != columns.end();
    };
    std::string const what = dropping(session_).description({object_kind::column, id_, name});
    drop_views_using(ordinal, what, cascade);
    drop_triggers_on_column(session_, id_, name, cascade);
    drop_columns_computed_from(name, what, cascade);
    // Everything of the table's own that has the column in it goes with it.
    for (std::size_t i = now()->indexes.size(); i-- > 0;) {
        auto table = now();
        if (!uses(columns_used(*table, table->indexes[i]))) continue;
        release_references(*table, table->indexes[i], what, cascade);
        remove_index(i);
    }
    std::vector<std::string> keys;
    auto const before = now();
    for (auto const& key : before->foreign_keys) {
        if (uses(key.columns)) keys.push_back(key.name);
    }
    for (auto const& key : keys) remove_foreign_key(session_, id_, key);

    schema::table_descriptor table = *now();
    std::erase_if(table.checks, [&](auto const& check) {
        auto columns = referenced_columns(parse_expression(check.expression).root);
        return std::find(columns.begin(), columns.end(), name) != columns.end();
    });
    std::erase_if(table.statistics, [&](auto const& object) { return uses(object.columns); });
    session_.edit().put(std::move(table));
}

void table_alteration::drop_column(std::string const& name, bool cascade, bool missing_ok) {
    if (missing_ok && now()->find_column(name) < 0) {
        session_.note(severity::notice, sqlstate{"00000"},
                      "column \"" + name + "\" of relation \"" + now()->name + "\" does not exist, skipping");
        return;
    }
    drop_dependents_of_column(name, cascade);
    std::int16_t const ordinal = column_named(*now(), name);
    forget_column_in_views(session_, *now(), ordinal);
    schema::table_descriptor table = *now();
    auto& column = table.columns[static_cast<std::size_t>(ordinal)];
    std::vector<schema::object_id> owned;
    for (auto const& [id, sequence] : session_.edit().now().sequences()) {
        if (sequence->owner_table == id_ && sequence->owner_column == ordinal) owned.push_back(id);
    }
    std::erase(table.reservable, ordinal);
    column.dropped = true;
    column.not_null = false;
    column.generated = schema::generation::none;
    column.default_expression.clear();
    column.missing.reset();
    column.sequence = 0;
    column.comment.clear();
    column.name = "........pg.dropped." + std::to_string(ordinal + 1) + "........";
    session_.edit().put(std::move(table));
    drop_inherited_columns(name, cascade);
    drop_sequences(owned, cascade);
}

void table_alteration::drop_sequences(std::vector<schema::object_id> const& sequences, bool cascade) {
    for (schema::object_id id : sequences) {
        dropping plan(session_);
        plan.target({object_kind::sequence, id, {}});
        plan.execute(cascade);
    }
}

void table_alteration::drop_columns_computed_from(std::string const& name, std::string const& what, bool cascade) {
    auto const table = now();
    for (auto const& column : table->columns) {
        if (column.dropped || column.generated != schema::generation::always_stored || column.name == name) continue;
        auto const sources = referenced_columns(parse_expression(column.default_expression).root);
        if (std::find(sources.begin(), sources.end(), name) == sources.end()) continue;
        std::string const computed = "column " + column.name + " of table " + table->name;
        if (!cascade) {
            throw error(errc::dependent_objects_still_exist,
                        "cannot drop " + what + " because other objects depend on it")
                .with_detail(std::string(computed).append(" depends on ").append(what))
                .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        session_.note(severity::notice, sqlstate{"00000"}, "drop cascades to " + computed);
        drop_column(column.name, true, false);
    }
}

std::vector<schema::object_id> table_alteration::views_using(std::int16_t ordinal, bool is_dropped) {
    bind_context context = session_.binding();
    context.names.role = 0;  // whoever asks, views may read what they read
    context.is_definition = true;
    auto const reads_it = [&](relation_use const& use) {
        return use.relation == id_ && std::ranges::find(use.read, ordinal) != use.read.end();
    };
    std::vector<schema::object_id> views;
    for (schema::object_id id : views_over(session_.edit().now(), id_)) {
        parsed_script const script = parse(session_.edit().now().view(id)->query);
        ast const query = script.statements().front().node;
        bool const counts_whole_rows =
            is_dropped && !policy_of_view(session_.edit().now(), *session_.edit().now().view(id));
        if (!counts_whole_rows && !may_name_column(query, now()->columns[static_cast<std::size_t>(ordinal)].name))
            continue;
        bool is_used = false;
        try {
            is_used = std::ranges::any_of(sql::bind(query, script.text(), context).uses, reads_it);
        } catch (error const&) {  // of an older version, by names that this search path does not find
            auto const columns = referenced_columns(query);
            is_used =
                std::ranges::find(columns, now()->columns[static_cast<std::size_t>(ordinal)].name) != columns.end();
        }
        if (is_used) views.push_back(id);
    }
    return views;
}

void table_alteration::drop_views_using(std::int16_t ordinal, std::string const& what, bool cascade) {
    std::vector<schema::object_id> const broken = views_using(ordinal, true);
    if (broken.empty()) return;
    if (!cascade) {
        std::string detail;
        for (schema::object_id id : broken) {
            detail += (detail.empty() ? "" : "\n") +
                      (dropping(session_).description({object_kind::view, id, {}}) + " depends on " + what);
        }
        throw error(errc::dependent_objects_still_exist, "cannot drop " + what + " because other objects depend on it")
            .with_detail(detail)
            .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    dropping plan(session_);
    plan.be_quiet();
    for (schema::object_id id : broken) {
        session_.note(severity::notice, sqlstate{"00000"},
                      "drop cascades to " + plan.description({object_kind::view, id, {}}));
        plan.target({object_kind::view, id, {}});
    }
    plan.execute(true);
}

}  // namespace phantomdb::sql::ddl
