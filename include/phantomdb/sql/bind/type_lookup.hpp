/// @file Declares how the binder finds domains and the constructors of range types.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// The domain that a `TypeName` node means; null where it means another type.
std::shared_ptr<schema::type_descriptor const> domain_of(ast type_name, name_space const& names);

/// A condition that values of a domain keep. `expression` calls the value VALUE.
struct domain_rule {
    std::string name;  ///< empty: NOT NULL
    std::string expression;
    schema::object_id domain = 0;  ///< which says so
    bool validated = true;
};
/// Those of the domains that it is made over come first.
std::vector<domain_rule> rules_of(schema::catalog const& catalog, schema::type_descriptor const& domain);

/// The range or multirange type that a call of this name constructs; null for other names. A constructor has its type's name.
std::shared_ptr<schema::type_descriptor const> find_constructed_range(name_space const& names,
                                                                      std::vector<std::string_view> const& parts);

}  // namespace phantomdb::sql
