/// @file Defines what follows from `table_descriptor::parents` and `children`.
///
/// A child has every column of its parents, with the same name, type and collation but at any ordinal, and every check that is not
/// NO INHERIT, by the same name. So the catalog keeps no counts of inheritance: the parents are asked.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

namespace phantomdb::schema {

/// Children, their children and so on, breadth first and each once.
inline std::vector<std::shared_ptr<table_descriptor const>> descendants_of(catalog const& in,
                                                                           table_descriptor const& table) {
    std::vector<std::shared_ptr<table_descriptor const>> found;
    std::set<object_id> seen;
    auto const add_children = [&](table_descriptor const& parent) {
        for (object_id const id : parent.children) {
            auto child = in.table(id);  // null while CREATE TABLE builds it
            if (child && seen.insert(id).second) found.push_back(std::move(child));
        }
    };
    add_children(table);
    for (std::size_t i = 0; i < found.size(); ++i) add_children(*found[i]);
    return found;
}

/// Whether the children of the check's table have it, too. Those of a domain come with their column.
inline bool is_inheritable(check_descriptor const& check) { return !check.origin && !check.no_inherit; }

/// Null where the table has no check of the name.
inline check_descriptor const* find_check(table_descriptor const& table, std::string_view name) {
    auto const found = std::ranges::find(table.checks, name, &check_descriptor::name);
    return found == table.checks.end() ? nullptr : &*found;
}

/// How many parents the table has the column from: `attinhcount`.
inline std::ptrdiff_t parents_with_column(catalog const& in, table_descriptor const& table, std::string_view name) {
    return std::ranges::count_if(table.parents, [&](object_id id) {
        auto const parent = in.table(id);
        return parent && parent->find_column(name) >= 0;
    });
}

/// The same of a check: `coninhcount`.
inline std::ptrdiff_t parents_with_check(catalog const& in, table_descriptor const& table, std::string_view name) {
    return std::ranges::count_if(table.parents, [&](object_id id) {
        auto const parent = in.table(id);
        auto const* const check = parent ? find_check(*parent, name) : nullptr;
        return check != nullptr && is_inheritable(*check);
    });
}

}  // namespace phantomdb::schema
