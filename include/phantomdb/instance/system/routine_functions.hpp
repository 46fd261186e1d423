/// @file Defines `routine_functions`: the functions that describe routines and triggers of the catalog.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/schema/view_triggers.hpp>

#include <optional>
#include <string>

namespace phantomdb::sql {

class routine_functions : system_call {
public:
    explicit routine_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family, and for objects of other kinds.
    std::optional<nullable_datum> answer(function_id which) {
        if (calls_routine(which)) raise(errc::feature_not_supported, "the function requires a SQL session");
        switch (which) {
            case function_id::pg_trigger_depth: return number(0);
            case function_id::pg_get_functiondef:
            case function_id::pg_get_function_sqlbody: return of_routine(which).value_or(nullable_datum{});
            case function_id::pg_function_is_visible:
            case function_id::pg_get_function_result:
            case function_id::pg_get_function_arguments:
            case function_id::pg_get_function_identity_arguments: return of_routine(which);
            case function_id::pg_get_constraintdef:
            case function_id::pg_get_constraintdef_pretty: return of_constraint();
            case function_id::pg_get_triggerdef:
            case function_id::pg_get_triggerdef_pretty: return of_trigger(which);
            case function_id::obj_description: return text(1) == "pg_trigger" ? of_trigger(which) : of_routine(which);
            case function_id::obj_description_any: return of_routine(which);
            default: return std::nullopt;
        }
    }

private:
    nullable_datum unless_empty(std::string const& shown) { return shown.empty() ? nullable_datum{} : made(shown); }

    std::optional<nullable_datum> of_routine(function_id which) {
        auto const entry = catalog_.get<schema::routine_descriptor>(oid(0));
        if (!entry) return std::nullopt;
        switch (which) {
            case function_id::pg_get_functiondef: return made(routine_definition(names(), *entry));
            case function_id::pg_get_function_sqlbody:
                return entry->body_path.empty() ? nullable_datum{} : made(entry->body);
            case function_id::pg_function_is_visible: return boolean(is_routine_visible(names(), *entry));
            case function_id::pg_get_function_result: return unless_empty(routine_result(names(), *entry));
            case function_id::pg_get_function_arguments: return made(routine_arguments(names(), *entry, true));
            case function_id::pg_get_function_identity_arguments:
                return made(routine_arguments(names(), *entry, false));
            default: return unless_empty(entry->comment);
        }
    }

    std::optional<nullable_datum> of_constraint() {
        for (auto const& [id, table] : catalog_.tables_with_part(oid(0))) {
            for (schema::trigger_descriptor const& trigger : table->triggers) {
                if (trigger.constraint && trigger.id == oid(0))
                    return made(std::string("TRIGGER") + (trigger.deferrable ? " DEFERRABLE" : "") +
                                (trigger.initially_deferred ? " INITIALLY DEFERRED" : ""));
            }
        }
        return std::nullopt;
    }

    std::optional<nullable_datum> of_trigger(function_id which) {
        auto relations = catalog_.tables_with_part(oid(0));
        for (auto view = catalog_.views().begin(); relations.empty() && view != catalog_.views().end(); ++view) {
            if (std::ranges::count(view->second->triggers, oid(0), &schema::trigger_descriptor::id) > 0)
                relations.emplace_back(view->first, schema::as_table(*view->second));
        }
        for (auto const& [id, table] : relations) {
            for (schema::trigger_descriptor const& trigger : table->triggers) {
                if (trigger.id != oid(0)) continue;
                if (which == function_id::obj_description) return unless_empty(trigger.comment);
                return made(trigger_definition(names(), *table, trigger, arguments_.size() > 1 && integer(1) != 0));
            }
        }
        return nullable_datum{};
    }
};

}  // namespace phantomdb::sql
