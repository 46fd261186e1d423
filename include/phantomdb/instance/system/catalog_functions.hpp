/// @file Defines `catalog_functions`: objects by name, and their definitions and comments as text. Private to the library.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/comment_places.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/partition_text.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/catalog/valueless_types.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/statistics_objects.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/encoding_numbers.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <functional>
#include <vector>

namespace phantomdb::sql {

class catalog_functions : system_call {
public:
    explicit catalog_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        switch (which) {
            case function_id::to_regclass:
            case function_id::to_regtype:
            case function_id::to_regnamespace:
            case function_id::to_regrole:
            case function_id::to_regproc:
            case function_id::to_regprocedure:
            case function_id::to_regoper:
            case function_id::to_regoperator: {
                try {
                    auto const found = caller_.objects().look_up(signature_of(which).result, text(0));
                    return found ? number(*found) : nullable_datum{};
                } catch (error const& missing) {
                    if (missing.code != errc::invalid_schema_name) throw;
                    return nullable_datum{};
                }
            }
            case function_id::format_type: return type_text();

            case function_id::pg_get_indexdef: return index_text(0);
            case function_id::pg_get_indexdef_column: return index_text(integer(1));
            case function_id::pg_get_constraintdef:
            case function_id::pg_get_constraintdef_pretty: return constraint_text();
            case function_id::pg_get_expr:
            case function_id::pg_get_expr_pretty: return arguments_[0];
            case function_id::pg_get_viewdef:
            case function_id::pg_get_viewdef_pretty:
            case function_id::pg_get_viewdef_name:
            case function_id::pg_get_viewdef_name_pretty: {
                bool const by_name = signature_of(which).arguments[0] == type_id::text;
                auto const named = by_name ? find(text(0)) : std::nullopt;
                if (by_name && !named)
                    throw error(errc::undefined_table, "relation \"" + std::string(text(0)) + "\" does not exist");
                auto view = schema::defining_view(catalog_, by_name ? named->id : oid(0));
                return view ? made(" " + rule_text(catalog_, view->query, visibility()) + ";") : nullable_datum{};
            }
            case function_id::pg_get_userbyid: {
                auto role = catalog_.role(oid(0));
                return made(role ? role->name : "unknown (OID=" + std::to_string(oid(0)) + ")");
            }
            case function_id::pg_get_serial_sequence: return serial_sequence();
            case function_id::pg_table_is_visible: return visible();
            case function_id::pg_type_is_visible: return type_visible();
            case function_id::pg_function_is_visible: {
                function_signature const* const built_in = signature_with_id(oid(0));
                return boolean(!built_in || !built_in->name.starts_with("phantom."));
            }
            case function_id::obj_description:
            case function_id::obj_description_any: return comment_of(oid(0));
            case function_id::col_description: return column_comment();
            case function_id::shobj_description: {
                auto const database = text(1) == "pg_database" ? catalog_.database(oid(0)) : nullptr;
                auto const role = text(1) == "pg_authid" ? catalog_.role(oid(0)) : nullptr;
                std::string const comment = database ? database->comment : role ? role->comment : std::string();
                return comment.empty() ? nullable_datum{} : made(comment);
            }
            case function_id::pg_encoding_to_char: return made(encoding_with_number(integer(0)).name);
            case function_id::current_schemas: return schemas(integer(0) != 0);
            case function_id::pg_get_function_result:
            case function_id::pg_get_function_arguments:
            case function_id::pg_get_function_identity_arguments: return function_text(which);
            // There are no rules to describe.
            case function_id::pg_get_ruledef:
            case function_id::pg_get_ruledef_pretty: return nullable_datum{};
            case function_id::pg_get_partkeydef: {
                auto const table = catalog_.table(oid(0));
                if (!table || !table->is_partitioned()) return nullable_datum{};
                return made(partition_text(catalog_, *table, context_.settings, visibility()).key());
            }
            case function_id::pg_get_partition_constraintdef: return partition_constraint();
            case function_id::pg_get_statisticsobjdef:
            case function_id::pg_get_statisticsobjdef_columns: return statistics_text(which);
            case function_id::pg_statistics_obj_is_visible: return statistics_visible();
            case function_id::pg_tablespace_location: return made("");
            case function_id::pg_relation_is_publishable: return boolean(catalog_.table(oid(0)) != nullptr);
            case function_id::pg_my_temp_schema: return number(names().temporary);
            case function_id::pg_is_other_temp_schema: {
                auto const place = catalog_.schema(oid(0));
                return boolean(place && schema::is_temporary_schema(place->id, place->name) &&
                               place->id != names().temporary);
            }
            case function_id::pg_operator_is_visible: {
                auto const entry = catalog_.get<schema::operator_descriptor>(oid(0));
                return boolean(!entry || is_operator_visible(names(), *entry));
            }
            case function_id::pg_collation_is_visible:
            case function_id::pg_opclass_is_visible: return boolean(true);
            case function_id::regclass_text: {
                std::string name;
                append_text(name, {type_id::regclass}, arguments_[0].value, context_.settings);
                return made(name);
            }
            default: return std::nullopt;
        }
    }

private:
    nullable_datum partition_constraint() {
        std::string predicate;
        for (auto table = catalog_.table(oid(0)); table && table->is_partition();) {
            auto parent = schema::partition_parent(catalog_, *table);
            predicate = partition_text::joined(
                {partition_text(catalog_, *parent, context_.settings, visibility()).constraint(*table->bound),
                 predicate},
                " AND ");
            table = std::move(parent);
        }
        return predicate.empty() ? nullable_datum{} : made(predicate);
    }

    nullable_datum serial_sequence() {
        auto found = find(text(0));
        if (auto const view = found ? catalog_.view(found->id) : nullptr) {
            if (std::ranges::count(view->columns, text(1), &schema::column_descriptor::name) > 0) return {};
            throw error(errc::undefined_column,
                        "column \"" + std::string(text(1)) + "\" of relation \"" + view->name + "\" does not exist");
        }
        if (!found || found->type != schema::relation_type::table) {
            throw error(errc::undefined_table, "relation \"" + std::string(text(0)) + "\" does not exist");
        }
        auto table = catalog_.table(found->id);
        int column = table->find_column(text(1));
        if (column < 0) {
            throw error(errc::undefined_column,
                        "column \"" + std::string(text(1)) + "\" of relation \"" + table->name + "\" does not exist");
        }
        for (auto const& [id, sequence] : catalog_.sequences()) {
            if (sequence->owner_table == table->id && sequence->owner_column == column) {
                return made(quote_name(sequence->schema_name) + "." + quote_name(sequence->name));
            }
        }
        return {};
    }

    // ---- the catalog as text ----

    std::function<bool(schema::object_id)> visibility() const {
        auto path = names().search_path;
        return [path](schema::object_id schema) { return std::find(path.begin(), path.end(), schema) != path.end(); };
    }

    nullable_datum type_text() {
        if (arguments_[0].null) return {};
        if (auto const type = schema::describe_type(catalog_, oid(0)); type && type->domain)
            return made(shown_name(names(), *type));
        for (valueless_type const& one : types_without_values) {
            if (one.oid == oid(0)) return made(std::string(one.name));
        }
        auto const found = type_with_oid(catalog_, oid(0));
        if (!found) return made(oid(0) == 0 ? "-" : "???");
        sql_type type = *found;
        if (is_catalog_type(type.id) || is_yielding_type(type.id)) return made(format_type(names(), type));
        if (!arguments_[1].null && integer(1) >= 0) {
            type_id const plain = is_array(type.id) ? element_of(type.id) : type.id;
            bool header = plain == type_id::varchar || plain == type_id::bpchar || plain == type_id::numeric;
            type.modifier = static_cast<std::int32_t>(integer(1)) - (header ? 4 : 0);
        }
        if (arguments_[1].null) return made(name_of(type));  // "character", which would have a length if it were read
        return made(format_type(type));
    }

    nullable_datum index_text(std::int64_t column) {
        for (auto const& [id, table] : catalog_.tables_with_part(oid(0))) {
            for (auto const& index : table->indexes) {
                if (index.id != oid(0)) continue;
                index_writer const writer(catalog_, *table, index, visibility());
                return made(column == 0 ? writer.definition() : writer.column(static_cast<std::size_t>(column - 1)));
            }
        }
        return {};
    }

    nullable_datum constraint_text() {
        for (auto const& [id, type] : catalog_.types()) {
            if (!type->domain) continue;
            for (auto const& check : type->domain->checks) {
                if (derived_id(id, check.name) == oid(0)) return made(check_definition(catalog_, check, visibility()));
            }
        }
        for (auto const& [id, table] : catalog_.tables_with_part(oid(0))) {
            for (auto const& index : table->indexes) {
                if (index.constraint && derived_id(id, index.name) == oid(0))
                    return made(index_writer(catalog_, *table, index, visibility()).constraint());
            }
            for (auto const& check : table->checks) {
                if (check.origin) continue;
                if (derived_id(id, check.name) == oid(0)) return made(check_definition(catalog_, check, visibility()));
            }
            for (auto const& key : table->foreign_keys) {
                if (derived_id(id, key.name) == oid(0))
                    return made(foreign_key_definition(catalog_, *table, key, visibility()));
            }
        }
        return {};
    }

    nullable_datum visible() const {
        auto is_visible = [&](schema::object_id schema, std::string const& name) {
            auto found = names().find({}, name);
            return boolean(found && found->id == oid(0) && visibility()(schema));
        };
        if (auto table = catalog_.table(oid(0))) return is_visible(table->schema, table->name);
        if (auto view = catalog_.view(oid(0))) return is_visible(view->schema, view->name);
        if (auto sequence = catalog_.sequence(oid(0))) return is_visible(sequence->schema, sequence->name);
        if (auto type = catalog_.type(oid(0) - 2); type && type->attributes) return boolean(visibility()(type->schema));
        for (auto const& [id, table] : catalog_.tables_with_part(oid(0))) {
            for (auto const& index : table->indexes) {
                if (index.id == oid(0)) return is_visible(table->schema, index.name);
            }
        }
        return {};
    }

    nullable_datum type_visible() const {
        if (oid(0) < schema::first_user_id)
            return boolean(extension_type_prefix(names(), type_by_oid(oid(0)).id).empty());
        auto type = schema::describe_type(catalog_, oid(0));
        if (!type || schema::element_domain(catalog_, oid(0)))
            type = schema::describe_type(catalog_, oid(0) - 1);  // an array
        auto const found = type ? find_made_type(names(), {}, type->labels.name) : nullptr;
        return boolean(!type || (found && found->id == type->id));
    }

    nullable_datum statistics_visible() const {
        auto const object = schema::find_statistics(catalog_, oid(0));
        if (!object) return {};
        auto const path = names().search_path;
        for (schema::object_id home : path) {
            if (schema::find_statistics(catalog_, home, object->name)) return boolean(home == object->schema);
        }
        return boolean(false);
    }

    nullable_datum statistics_text(function_id which) {
        auto const object = schema::find_statistics(catalog_, oid(0));
        if (!object) return {};
        schema::table_descriptor const& table = *object.table;
        std::string columns, kinds;
        for (std::int16_t column : object->columns)
            columns.append(columns.empty() ? "" : ", ")
                .append(quote_name(table.columns[static_cast<std::size_t>(column)].name));
        if (which == function_id::pg_get_statisticsobjdef_columns) return made(columns);
        for (schema::statistics_kind const& kind : schema::statistics_kinds) {
            if (object->has(kind.letter)) kinds.append(kinds.empty() ? " (" : ", ").append(kind.word);
        }
        bool const has_all = object->kinds.size() == std::size(schema::statistics_kinds);
        auto const by_name = names().find({}, table.name);
        return made("CREATE STATISTICS " + quote_name(catalog_.schema(object->schema)->name) + "." +
                    quote_name(object->name) + (has_all ? "" : kinds + ")") + " ON " + columns + " FROM " +
                    (by_name && by_name->id == table.id ? "" : quote_name(table.schema_name) + ".") +
                    quote_name(table.name));
    }

    nullable_datum comment_of(schema::object_id id) {
        auto shown = [&](std::string const& comment) { return comment.empty() ? nullable_datum{} : made(comment); };
        if (auto table = catalog_.table(id)) return shown(table->comment);
        if (auto view = catalog_.view(id)) return shown(view->comment);
        if (auto sequence = catalog_.sequence(id)) return shown(sequence->comment);
        if (auto schema = catalog_.schema(id)) return shown(schema->comment);
        if (auto type = catalog_.type(id)) return shown(type->comment);
        if (auto entry = catalog_.get<schema::operator_descriptor>(id)) return shown(entry->comment);
        if (auto statistics = schema::find_statistics(catalog_, id)) return shown(statistics->comment);
        for (auto const& [table_id, table] : catalog_.tables_with_part(id)) {
            for (auto const& index : table->indexes) {
                if ((index.constraint ? derived_id(table_id, index.name) : index.id) == id) return shown(index.comment);
            }
        }
        nullable_datum found = shown(built_in_text_search_comment(id));
        each_description(
            catalog_, names().database,
            [&](schema::comment_address const& address, std::string const& comment) {
                if (address.object == id && address.column == 0) found = made(comment);
            },
            relation_choice(catalog_, id));
        return found;
    }
    nullable_datum column_comment() {
        auto at = static_cast<std::size_t>(integer(1) - 1);
        std::vector<schema::column_descriptor> const* columns = nullptr;
        auto table = catalog_.table(oid(0));
        auto view = catalog_.view(oid(0));
        if (table) columns = &table->columns;
        if (view) columns = &view->columns;
        if (!columns || at >= columns->size() || (*columns)[at].comment.empty()) return {};
        return made((*columns)[at].comment);
    }

    nullable_datum schemas(bool implicit) {
        auto const& written = caller_.settings().active().search_path;
        bool const named = std::find(written.begin(), written.end(), "pg_catalog") != written.end();
        array_builder found(type_id::name);
        for (schema::object_id id : names().search_path) {
            if (id == schema::pg_catalog_id && !implicit && !named) continue;
            if (id == names().temporary && !implicit && std::count(written.begin(), written.end(), "pg_temp") == 0)
                continue;
            found.add(datum{std::string_view(catalog_.schema(id)->name)});
        }
        return made(found.take());
    }
    nullable_datum function_text(function_id which) {
        auto const* found = signature_with_id(oid(0));
        if (!found) return {};
        function_signature const& f = *found;
        auto name = [](type_id type) { return std::string(name_of_declared(type)); };
        if (which == function_id::pg_get_function_result) {
            return made((f.is_set_returning() ? "SETOF " : "") + name(f.result));
        }
        std::string text;
        for (std::size_t i = 0; i < f.argument_count; ++i) {
            bool last = f.is_variadic() && i + 1u == f.argument_count;
            text += (i ? ", " : "") + std::string(last ? "VARIADIC " : "") + name(f.arguments[i]);
        }
        return made(text);
    }
};

}  // namespace phantomdb::sql
