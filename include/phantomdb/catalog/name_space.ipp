/// @file Defines what catalog/name_space.hpp declares.
#pragma once

#include <phantomdb/catalog/array_type_names.hpp>
#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/value/modifier.hpp>

#include <unordered_map>

namespace phantomdb::sql {

schema::schema_descriptor const* name_space::find_schema(std::string_view name) const {
    return name == schema::temporary_alias ? catalog->schema(temporary).get() : catalog->find_schema(database, name);
}

std::optional<schema::relation_reference> name_space::find(std::string_view schema_name, std::string_view name) const {
    if (!schema_name.empty()) {
        auto const* found = find_schema(schema_name);
        if (found && role != 0 && found->id != temporary)
            require_any_right(*catalog, role, guarded_object_of(*catalog, *found), schema::rights::usage);
        return found ? catalog->find_relation(found->id, name) : std::nullopt;
    }
    for (schema::object_id place : search_path) {
        if (auto found = catalog->find_relation(place, name)) return found;
    }
    return std::nullopt;
}

std::optional<type_id> find_type(std::string_view name) {
    static auto const index = [] {
        std::unordered_map<std::string_view, type_id> made;
        for (int i = 0; i < type_count; ++i) {
            auto const type = static_cast<type_id>(i);
            if (type == type_id::enumeration || is_user_range(type)) continue;  // each has a name of its own
            if (is_extension_type(type)) continue;
            made.emplace(facts(type).pg_name, type);
            if (is_known_type(array_of(type))) made.emplace(facts(array_of(type)).pg_name, array_of(type));
        }
        // Catalog types that are told apart by name only.
        for (std::string_view text_like : {"cstring", "pg_node_tree", "aclitem"}) {
            made.emplace(text_like, type_id::text);
        }
        return made;
    }();
    auto found = index.find(name);
    if (found == index.end()) return std::nullopt;
    return found->second;
}

std::optional<type_id> find_extension_type(std::string_view name) {
    for (type_id type : {type_id::hstore, type_id::citext, type_id::ltree, type_id::lquery, type_id::ltxtquery,
                         type_id::vector, type_id::halfvec, type_id::sparsevec}) {
        if (facts(type).pg_name == name) return type;
        if (facts(array_of(type)).pg_name == name) return array_of(type);
    }
    return std::nullopt;
}

std::string format_type(sql_type type) {
    if (type == sql_type{type_id::bit}) return "\"bit\"";  // without quotes it means bit(1)
    bool const padded = type.id == type_id::bpchar || type.id == array_of(type_id::bpchar);
    return padded && type.modifier < 0 ? (is_array(type.id) ? "bpchar[]" : "bpchar") : name_of(type);
}

std::shared_ptr<schema::type_descriptor const> find_made_type(name_space const& names, std::string_view schema_name,
                                                              std::string_view name) {
    auto const find_in = [&](schema::object_id place) {
        auto const type = names.catalog->find_type(place, name);
        auto const relation = type ? std::nullopt : names.catalog->find_relation(place, name);
        return relation ? schema::describe_type(*names.catalog, schema::row_type_id(relation->id)) : type;
    };
    if (!schema_name.empty()) {
        auto const* const schema = names.find_schema(schema_name);
        return schema ? find_in(schema->id) : nullptr;
    }
    for (schema::object_id id : names.search_path) {
        if (auto found = find_in(id)) return found;
    }
    return nullptr;
}

std::shared_ptr<schema::type_descriptor const> find_element_type(name_space const& names, std::string_view schema_name,
                                                                 std::string_view name) {
    if (!name.starts_with('_')) return nullptr;
    if (!name.starts_with("__")) return find_made_type(names, schema_name, name.substr(1));
    auto const* const home = names.find_schema(schema_name);
    if (!home && !schema_name.empty()) return nullptr;
    array_type_names const arrays(*names.catalog);
    for (schema::object_id id : home ? std::vector{home->id} : names.search_path) {
        if (auto const element = arrays.element_of_array(id, name))
            return schema::describe_type(*names.catalog, element);
    }
    return nullptr;
}

std::string shown_name(name_space const& names, schema::type_descriptor const& type) {
    if (auto const element = schema::element_domain(*names.catalog, type.id)) return shown_name(names, *element) + "[]";
    auto const found = find_made_type(names, {}, type.labels.name);
    bool const visible = found && found->id == type.id;
    return (visible ? std::string() : quote_name(type.schema_name) + ".") + quote_name(type.labels.name);
}

std::optional<sql_type> find_enumeration(name_space const& names, std::string_view schema, std::string_view name) {
    if (auto const found = find_made_type(names, schema, name); found && !found->domain)
        return schema::value_type_of(*found);
    auto const found = find_element_type(names, schema, name);
    if (!found || found->domain) return std::nullopt;
    return sql_type{array_of(schema::value_type_of(*found).id), static_cast<std::int32_t>(found->id)};
}

std::optional<sql_type> type_with_oid(schema::catalog const& catalog, std::uint32_t oid) {
    if (auto const known = type_by_oid(oid); known.found) return sql_type{known.id, -1};
    if (auto const made = schema::describe_type(catalog, oid)) return schema::value_type_of(*made);
    if (auto const made = schema::describe_type(catalog, oid - 1); made && !made->domain)
        return sql_type{array_of(schema::value_type_of(*made).id), static_cast<std::int32_t>(oid - 1)};
    return std::nullopt;
}

std::string format_type(name_space const& names, sql_type type) {
    if (!is_catalog_type(type.id) || type.modifier < 0) return yielding_type_prefix(names, type.id) + format_type(type);
    auto const entry = schema::describe_type(*names.catalog, static_cast<schema::object_id>(type.modifier));
    if (!entry) return "???";
    return shown_name(names, *entry) + (is_array(type.id) ? "[]" : "");
}

}  // namespace phantomdb::sql
