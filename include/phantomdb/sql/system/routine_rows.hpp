/// @file Defines the rows of pg_proc, pg_aggregate, pg_trigger, pg_constraint and pg_depend that show routines and triggers.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/dependencies.hpp>
#include <phantomdb/value/array.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// Visits the tables, and the views that have triggers.
void each_trigger_holder(system_rows& rows, auto const& visit) {
    rows.each_table(visit);
    rows.each_view([&](schema::view_descriptor const& view) {
        if (!view.triggers.empty()) visit(*schema::as_table(view));
    });
}

/// Object ids in pg_language.
inline constexpr schema::object_id internal_language_id = 12, sql_language_id = 14, plpgsql_language_id = 13563,
                                   onnx_language_id = 9011, trees_language_id = 9012;

inline void add_routine_row(system_rows& rows, schema::routine_descriptor const& entry) {
    auto const when = [](bool holds, std::string text) {
        return holds ? std::optional(std::move(text)) : std::nullopt;
    };
    std::vector<std::uint32_t> inputs, all;
    array_builder modes(type_id::char_), names(type_id::text), settings(type_id::text);
    std::string defaults;
    std::uint32_t variadic = 0, default_count = 0;
    bool has_modes = false, has_names = false;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        schema::declared_type const& declared = parameter.declared;
        all.push_back(declared.oid());
        if (parameter.is_input()) inputs.push_back(declared.oid());
        modes.add(datum{std::string_view(&parameter.mode, 1)});
        names.add(datum{std::string_view(parameter.name)});
        has_modes |= parameter.mode != 'i';
        has_names |= !parameter.name.empty();
        if (!parameter.default_expression.empty())
            defaults += (default_count++ > 0 ? ", " : "") + parameter.default_expression;
        if (parameter.mode != 'v') continue;
        auto const generic =
            declared.is_compatible() ? schema::pseudo_type::anycompatible : schema::pseudo_type::anyelement;
        variadic = declared.is_generic() ? static_cast<std::uint32_t>(generic) : oid_of(element_of(declared.type));
    }
    for (std::string const& setting : entry.settings) settings.add(datum{std::string_view(setting)});
    guarded_object const object = guarded_object_of(rows.catalog, entry);
    bool const is_quoted = entry.body_path.empty();
    rows.add(entry.id, entry.name, entry.schema, object.owner,
             entry.is_aggregate() || entry.language == "internal" ? internal_language_id
             : entry.language == "sql"                            ? sql_language_id
             : entry.language == "onnx"                           ? onnx_language_id
             : entry.language == "trees"                          ? trees_language_id
                                                                  : plpgsql_language_id,
             std::stod(entry.cost), entry.returns_set ? std::stod(entry.rows) : 0.0, variadic, 0,
             entry.is_procedure     ? "p"
             : entry.is_aggregate() ? "a"
                                    : "f",
             entry.security_definer, entry.leakproof, entry.strict, entry.returns_set,
             std::string_view(&entry.changes, 1), std::string_view(&entry.parallel, 1), inputs.size(), default_count,
             entry.result.oid(), make_array(type_id::oidvector, inputs),
             when(has_modes, make_array(array_of(type_id::oid), all)), when(has_modes, modes.take()),
             when(has_names, names.take()), when(default_count > 0, defaults), nullptr,
             is_quoted ? entry.body : std::string(), nullptr, when(!is_quoted, entry.body),
             when(settings.size() > 0, settings.take()), rows.privileges_of(object));
}

inline void add_routine_rows(system_rows& rows) {
    for (auto const& [id, entry] : rows.catalog.all<schema::routine_descriptor>()) {
        if (rows.is_here(entry->schema)) add_routine_row(rows, *entry);
    }
}

inline constexpr schema::object_id pg_trigger_id = 2620;

inline void add_routine_dependencies(system_rows& rows) {
    using schema::pg_proc_id;
    for (auto const& entry : rows.catalog.all<schema::routine_descriptor>()) {
        if (!rows.is_here(entry.second->schema)) continue;
        auto const add = [&](schema::declared_type const& declared) {
            if (declared.used_type() != 0)
                rows.add(pg_proc_id, entry.first, 0, schema::pg_type_id, declared.oid(), 0, "n");
        };
        add(entry.second->result);
        schema::aggregate_definition const& aggregate = entry.second->aggregate;
        add(aggregate.state);
        for (schema::object_id const used : {aggregate.transition.routine, aggregate.finish.routine}) {
            if (used != 0) rows.add(pg_proc_id, entry.first, 0, pg_proc_id, used, 0, "n");
        }
        for (schema::routine_parameter const& parameter : entry.second->parameters) add(parameter.declared);
    }
    each_trigger_holder(rows, [&](schema::table_descriptor const& table) {
        for (schema::trigger_descriptor const& trigger : table.triggers) {
            rows.add(pg_trigger_id, trigger.id, 0, schema::pg_class_id, table.id, 0, "a");
            if (trigger.routine >= schema::first_user_id)
                rows.add(pg_trigger_id, trigger.id, 0, pg_proc_id, trigger.routine, 0, "n");
        }
    });
    for (auto const& cast : rows.catalog.database(rows.session.database)->casts) {
        if (cast.routine != 0) rows.add(schema::pg_cast_id, cast.id, 0, pg_proc_id, cast.routine, 0, "n");
        for (schema::object_id const type : {cast.source_id(), cast.target_id()}) {
            if (type >= schema::first_user_id)
                rows.add(schema::pg_cast_id, cast.id, 0, schema::pg_type_id, type, 0, "n");
        }
    }
    for (auto const& call : ddl::stored_calls(rows.session)) {
        using kind = ddl::object_kind;
        ddl::dropped_object const& user = call.first;
        auto const add = [&](schema::object_id system_table, schema::object_id id) {
            bool const is_operator = rows.catalog.get<schema::operator_descriptor>(call.second) != nullptr;
            rows.add(system_table, id, 0, is_operator ? schema::pg_operator_id : pg_proc_id, call.second, 0, "n");
        };
        switch (user.kind) {
            case kind::view:
                if (auto const* const policy = policy_of_view(rows.catalog, *rows.catalog.view(user.id)))
                    add(schema::pg_policy_id, policy->id);
                else add(pg_rewrite_id, rule_id_of(*rows.catalog.view(user.id)));
                break;
            case kind::table: add(schema::pg_class_id, user.id); break;
            case kind::type: add(schema::pg_type_id, user.id); break;
            case kind::routine: add(pg_proc_id, user.id); break;
            case kind::trigger:
                add(pg_trigger_id, std::ranges::find(rows.catalog.table(user.id)->triggers, user.name,
                                                     &schema::trigger_descriptor::name)
                                       ->id);
                break;
            case kind::index:
                add(schema::pg_class_id,
                    rows.catalog.find_relation(rows.catalog.table(user.id)->schema, user.name)->id);
                break;
            case kind::check:
            case kind::domain_check: add(pg_constraint_id, derived_id(user.id, user.name)); break;
            default: add(pg_attrdef_id, derived_id(user.id, user.name));
        }
    }
}

inline void fill_aggregate(system_rows& rows) {
    auto const id_of = [](schema::aggregate_definition::function const& function) -> schema::object_id {
        if (function.built_in.empty()) return function.routine;
        for (std::size_t i = 0; i < function_table.size(); ++i) {
            if (function_table[i].name == function.built_in) return object_id_of(static_cast<function_id>(i));
        }
        // What the binder expands itself, such as `float8`, has no row in pg_proc. The output of regproc still names it.
        auto const packed = packed_functions_named(function.built_in);
        return packed.empty() ? derived_id(schema::pg_proc_id, function.built_in) : object_id_of(packed[0]);
    };
    auto const add = [&](schema::object_id id, schema::aggregate_definition const& aggregate, schema::object_id state) {
        rows.add(id, "n", 0, id_of(aggregate.transition), id_of(aggregate.finish), 0, 0, 0, 0, 0, 0,
                 aggregate.finish_takes_nulls, false, "r", "r", 0, state, 0, 0, 0,
                 aggregate.has_initial ? std::optional(aggregate.initial) : std::nullopt, nullptr);
    };
    constexpr schema::object_id internal_type_id = 2281;
    for (std::size_t i = 0; i < aggregate_table.size(); ++i)
        add(object_id_of(static_cast<aggregate_id>(i)), {}, internal_type_id);
    for (auto const& [id, entry] : rows.catalog.all<schema::routine_descriptor>()) {
        if (entry->is_aggregate() && rows.is_here(entry->schema))
            add(id, entry->aggregate, entry->aggregate.state.oid());
    }
}

inline void add_trigger_constraints(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (schema::trigger_descriptor const& trigger : table.triggers) {
            if (trigger.constraint)
                rows.add(trigger.id, trigger.name, table.schema, "t", trigger.deferrable, trigger.initially_deferred,
                         true, table.id, 0, 0, 0, 0, " ", " ", " ", true, 0, true, nullptr, nullptr, nullptr);
        }
    });
}

inline void fill_trigger(system_rows& rows) {
    auto const unless_empty = [](std::string const& text) { return text.empty() ? std::nullopt : std::optional(text); };
    each_trigger_holder(rows, [&](schema::table_descriptor const& table) {
        for (schema::trigger_descriptor const& trigger : table.triggers) {
            std::vector<int> columns;
            for (std::int16_t const column : trigger.columns) columns.push_back(column + 1);
            std::string arguments;
            for (std::string const& argument : trigger.arguments) arguments += argument + '\0';
            rows.add(trigger.id, table.id, trigger.parent_trigger, trigger.name, trigger.routine,
                     trigger.events +
                         (table.is_view && trigger.each_row ? 64
                          : trigger.before                  ? 2
                                                            : 0) +
                         (trigger.each_row ? 1 : 0),
                     std::string_view(&trigger.enabled, 1), false, 0, 0, trigger.constraint ? trigger.id : 0,
                     trigger.deferrable, trigger.initially_deferred, trigger.arguments.size(),
                     make_array(type_id::int2vector, columns), arguments, unless_empty(trigger.condition),
                     unless_empty(trigger.old_table), unless_empty(trigger.new_table));
        }
        // Foreign keys need no triggers. A disabled side of one is shown as PostgreSQL's disabled internal trigger.
        for (schema::foreign_key_descriptor const& key : table.foreign_keys) {
            schema::object_id const constraint = derived_id(table.id, key.name);
            auto const add_disabled = [&](std::string const& prefix, schema::object_id on, schema::object_id other,
                                          int events) {
                std::string const name = prefix + std::to_string(constraint);
                rows.add(derived_id(on, name), on, 0, name, 0, events + 1, "D", true, other, 0, constraint,
                         key.deferrable, key.initially_deferred, 0, make_array(type_id::int2vector, std::vector<int>()),
                         std::string(), nullptr, nullptr, nullptr);
            };
            constexpr int on_insert = 4, on_delete = 8, on_update = 16;
            if (key.disabled_in_child)
                add_disabled("RI_ConstraintTrigger_c_", table.id, key.referenced_table, on_insert + on_update);
            if (key.disabled_in_parent)
                add_disabled("RI_ConstraintTrigger_a_", key.referenced_table, table.id, on_delete + on_update);
        }
    });
}

}  // namespace phantomdb::sql
