/// @file The header that CMake precompiles for a program: the embedding API, and the plans of two queries.
///
/// A compiler instantiates the templates that lowering and planning use when it first evaluates them, or else at the end
/// of each source file. These plans make it do that once, in the precompiled header.
#pragma once

#include <phantomdb/phantomdb.hpp>

#include <optional>

namespace phantomdb::detail::precompiled {

struct tree_row {
    int id;
    std::optional<int> parent;
};
using tree = table<"tree", tree_row, primary_key<&tree_row::id>, index<"by_parent", &tree_row::parent>>;
using children = table_alias<"children", tree>;

inline constexpr auto id = col<&tree_row::id>, child = children{}(&tree_row::id);
inline constexpr auto simple = from<tree> | where(id == 1);
inline constexpr auto rewritten =
    from<tree> | left_join<children>(child == id + 1) |
    where(id == 1 || in(id + 1, from<tree> | select(max(id))), child > 1, exists(from<tree> | where(id == child))) |
    group_by(id) | select(id, count()) | order_by(id) | take(1);
static_assert(plan_of<simple>.operators > 0 && plan_of<rewritten>.operators > 0);

}  // namespace phantomdb::detail::precompiled
