#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>

namespace phantomdb::sql {

std::shared_ptr<schema::type_descriptor const> domain_of(ast type_name, name_space const& names) {
    auto const parts = type_name.names("names");
    if (parts.empty() || names.catalog == nullptr) return nullptr;
    std::string_view const schema = parts.size() > 1 ? parts[parts.size() - 2] : std::string_view();
    if (schema == "pg_catalog" || find_built_in_type(names, schema, parts.back())) return nullptr;
    auto found = find_made_type(names, schema, parts.back());
    if (!found || !found->domain) return nullptr;
    return type_name.has("arrayBounds") ? schema::describe_type(*names.catalog, found->id + 1) : found;
}

std::vector<domain_rule> rules_of(schema::catalog const& catalog, schema::type_descriptor const& domain) {
    std::vector<domain_rule> rules;
    if (auto const element = schema::element_domain(catalog, domain.id)) {
        // Never false: the cast raises the error.
        std::string const array = quote_name(element->schema_name) + "." + quote_name(element->labels.name) + "[]";
        return {{"elements", "cardinality(CAST(VALUE AS " + array + ")) >= 0", domain.id}};
    }
    if (auto const below = schema::describe_type(catalog, domain.domain->over); below && below->domain)
        rules = rules_of(catalog, *below);
    bool const is_record = domain.domain->value.type.id == type_id::record;  // IS NOT NULL would ask its fields
    if (domain.domain->value.not_null)
        rules.push_back({{}, is_record ? "num_nulls(VALUE) = 0" : "VALUE IS NOT NULL", domain.id});
    for (auto const& check : domain.domain->checks)
        rules.push_back({check.name, check.expression, domain.id, check.validated});
    return rules;
}

std::shared_ptr<schema::type_descriptor const> find_constructed_range(name_space const& names,
                                                                      std::vector<std::string_view> const& parts) {
    std::string_view const name = parts.back(), home = parts.size() > 1 ? parts[parts.size() - 2] : "";
    auto const yields = [](function_id id) { return is_yielding_function(signature_of(id)); };
    if (home.empty() &&
        (!query::detail::functions_named(name).empty() || !std::ranges::all_of(packed_functions_named(name), yields) ||
         !query::detail::aggregates_named(name).empty()))
        return nullptr;
    auto const type = find_made_type(names, home, name);
    return type && type->range ? type : nullptr;
}

}  // namespace phantomdb::sql
