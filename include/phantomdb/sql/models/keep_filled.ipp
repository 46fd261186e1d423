/// @file Implements `phantom.keep_filled` with two triggers and a saga.
///
/// 1. A BEFORE trigger sets the column to NULL when an input changes.
/// 2. An AFTER trigger starts a saga for a row that is left with NULL.
/// 3. The saga's only step computes the expression from the row as it then is, so a result is never outdated.
///
/// Dumps omit sagas, so the trigger function defines its saga when it finds none.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/models/functions.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <set>

namespace phantomdb::sql {

namespace {

// In these blocks, {x} is replaced by a variable, and {'x} by its quoted text. Values are never expanded again.

/// Another role could have taken the name.
constexpr std::string_view has_own_saga =
    "exists (select from phantom.saga_definitions where saga = {'name} and owner = current_user)";

constexpr std::string_view define_and_queue = R"(
    perform phantom.define_saga({'name}, jsonb_build_array(phantom.saga_step('fill', {'step})),
        '{"keep": "10 minutes", "undo_on": ["22", "23", "P0", "42P01", "42703"]}');
    if not {has_saga} then raise duplicate_object using message = 'saga "{name}" belongs to another role'; end if;
    perform phantom.start_saga({'name}, jsonb_build_object({stored_key})) from {table} stored where stored.{column} is null;)";

constexpr std::string_view fill_trigger_body = R"(begin
    if {is_renamed} then
        raise object_not_in_prerequisite_state using message = 'a table with a filled column was renamed',
            hint = 'Call phantom.keep_filled again.';
    elsif tg_when = 'BEFORE' then
        new.{column} := null;
    elsif not {has_saga} then{define}
    elsif tg_op = 'INSERT' or old.{column} is not null or {input_differs} or {key_differs} then
        perform phantom.start_saga({'name}, jsonb_build_object({new_key}));
    end if;
    return new;
end)";

/// Triggers fire in the order of their names, so the tilde lets the others change the inputs first.
constexpr std::string_view start_filling = R"(begin
    if row_security_active({'table}) then
        raise feature_not_supported using message = 'keep_filled does not support tables that hide rows from their owner';
    end if;{define}
    create function {function} returns trigger language plpgsql security definer set search_path = {path} set datestyle = iso
        set intervalstyle = postgres set extra_float_digits = 1 set standard_conforming_strings = on as {'trigger};
    revoke all on function {function} from public;
    create trigger "~{name}" before update on {table} for each row when (new.{column} is not null and ({input_differs}))
        execute function {function};
    create trigger {name} after insert or update on {table} for each row when (new.{column} is null) execute function {function};
end)";

/// A saga with unfinished steps stays, but these then change nothing.
constexpr std::string_view stop_filling = R"(begin
    drop trigger if exists "~{name}" on {table};
    drop trigger {name} on {table};
    execute format('drop function %s', {function}::regprocedure);
    if {has_saga} then
        perform phantom.define_saga({'name}, jsonb_build_array(phantom.saga_step('fill', 'select 1 where false')), '{"keep": "1 second"}');
        begin perform phantom.drop_saga({'name}); exception when object_in_use then end;
    end if;
end)";

/// Returns the quoted names of the columns in one expression.
std::set<std::string> columns_in_expression(std::string const& expression) {
    std::set<std::string> names;
    parse("select " + expression);  // Its parentheses must balance without those around it.
    parsed_expression const parsed = parse_expression("(" + expression + "\n) is null");
    walk(parsed.root, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "SubLink" || kind == "A_Star" || kind == "ParamRef")
            throw error(errc::feature_not_supported,
                        "the expression of keep_filled cannot have subqueries, parameters or whole rows");
        if (kind == "ColumnRef") names.insert(quote_name(ast(&fields).names("fields").back()));
    });
    return names;
}

/// Everything runs as the table's owner, who could otherwise gain the caller's privileges through a trigger.
class filled_column {
public:
    filled_column(session_core& session, schema::table_descriptor const& table, std::string_view column)
        : session_(session), table_(table) {
        values_["table"] = quote_name(table.schema_name) + "." + quote_name(table.name);
        values_["column"] = quote_name(column);
        name_space const names = session.names();
        for (schema::object_id const home : names.search_path) {
            if (home != names.temporary) values_["path"] += quote_name(session.catalog().schema(home)->name) + ", ";
        }
        values_["path"] += "pg_temp";
    }

    void stop() {
        for (schema::trigger_descriptor const& trigger : table_.triggers) {
            bool const is_filling = trigger.name.starts_with(name_prefix) && quote_name(trigger.name) == trigger.name &&
                                    !trigger.condition.empty();
            if (!is_filling || !columns_in_expression(trigger.condition).contains(values_["column"])) continue;
            set_name(trigger.name);
            values_["function"] = std::to_string(trigger.routine);
            run(stop_filling);
        }
    }

    void start(std::string const& expression) {
        set_name(std::string(name_prefix) +
                 std::to_string(codec::hash64(expanded("{table}.{column}") + std::to_string(table_.id))));
        values_["function"] = quote_name(table_.schema_name) + expanded(".{name}()");
        values_["is_renamed"] =
            expanded(table_.is_partitioned() ? "to_regclass({'table}) is null"
                                             : "to_regclass({'table})::oid is distinct from tg_relid");
        values_["expression"] = expression;
        values_["step"] = expanded("update {table} set {column} = ({expression}\n) where {column} is null");
        values_["input_differs"] = values_["key_differs"] = "false";
        for (std::string const& input : columns_in_expression(expression)) {
            if (input == values_["column"])
                throw error(errc::invalid_object_definition,
                            "the expression of keep_filled cannot use the column that it fills");
            values_["input_differs"] += or_differs(input);
        }
        add_primary_key();
        values_["define"] = expanded(define_and_queue);
        values_["trigger"] = expanded(fill_trigger_body);
        run(start_filling);
    }

private:
    static constexpr std::string_view name_prefix = "keep_filled_";

    /// Text also compares the types that have no equality, and tells apart values that a collation calls equal.
    static std::string or_differs(std::string const& name) {
        return " or new." + name + "::text collate \"C\" is distinct from old." + name + "::text";
    }

    void set_name(std::string const& name) {
        values_["name"] = name;
        values_["has_saga"] = expanded(has_own_saga);
    }

    void add_primary_key() {
        auto const key = std::ranges::find_if(table_.indexes, &schema::index_descriptor::is_primary_constraint);
        if (key == table_.indexes.end() || schema::is_temporary(table_))
            throw error(errc::object_not_in_prerequisite_state,
                        "keep_filled needs a permanent table with a primary key");
        for (schema::index_key const& part : key->keys) {
            schema::column_descriptor const& member = table_.columns[static_cast<std::size_t>(part.column)];
            values_["comma"] = &part == key->keys.data() ? "" : ", ";
            values_["key"] = quote_name(member.name);
            values_["key_differs"] += or_differs(values_["key"]);
            values_["step"] += expanded(" and {key} = ($1->>{'key})::") + format_type(session_.names(), member.type);
            values_["new_key"] += expanded("{comma}{'key}, new.{key}::text");
            values_["stored_key"] += expanded("{comma}{'key}, stored.{key}::text");
        }
    }

    std::string expanded(std::string_view pattern) const {
        std::string text;
        for (std::size_t at = 0; at < pattern.size(); ++at) {
            if (pattern[at] != '{' || pattern[at + 1] == '"') {
                text += pattern[at];
                continue;
            }
            bool const quotes = pattern[at + 1] == '\'';
            std::size_t const begin = at + (quotes ? 2 : 1);
            at = pattern.find('}', at);
            std::string const& part = values_.at(pattern.substr(begin, at - begin));
            text += quotes ? quote_text(part) : part;
        }
        return text;
    }

    void run(std::string_view block) const {
        session_.run_block(expanded(block), {}, values_.at("path"),
                           guarded_object_of(session_.catalog(), table_).owner);
    }

    session_core& session_;
    schema::table_descriptor const& table_;
    std::map<std::string_view, std::string> values_;
};

}  // namespace

void keep_filled(session_core& session, schema::object_id table, std::string_view column, nullable_datum expression) {
    auto const described = session.catalog().table(table);
    if (!described) throw error(errc::wrong_object_type, "keep_filled needs a table");
    require_owner(session.catalog(), session.role, guarded_object_of(session.catalog(), *described));
    filled_column filled(session, *described, column);
    int const ordinal = described->find_column(column);
    if (ordinal < 0)
        throw error(errc::undefined_column,
                    "column \"" + std::string(column) + "\" of relation \"" + described->name + "\" does not exist");
    filled.stop();
    if (expression.null) return;
    if (described->is_never_null(static_cast<std::size_t>(ordinal)))
        throw error(errc::invalid_object_definition,
                    "column \"" + std::string(column) + "\" must allow NULL to be filled later");
    filled.start(std::string(expression.value.t));
}

}  // namespace phantomdb::sql
