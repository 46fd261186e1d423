/// @file Defines `output_layout`: the columns in the chunks of an operator.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>

#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::exec {

using query::node;

/// Which column of which source lies at which position of an operator's chunks.
struct output_layout {
    std::vector<std::pair<node, node>> columns;  ///< (source, column)
    std::vector<sql_type> types;

    void add(node source, node column, sql_type type) {
        columns.emplace_back(source, column);
        types.push_back(type);
    }
    /// -1 where the column is not there.
    int position(node source, node column) const {
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (columns[i].first == source && columns[i].second == column) return static_cast<int>(i);
        }
        return -1;
    }
    friend output_layout operator+(output_layout left, output_layout const& right) {
        left.columns.insert(left.columns.end(), right.columns.begin(), right.columns.end());
        left.types.insert(left.types.end(), right.types.begin(), right.types.end());
        return left;
    }
};

/// By plan node; nothing for one that passes no chunks, as the inner side of a lookup join. Compiles the plan once more, so that an
/// `executable` need not keep them.
using operator_layouts = std::vector<std::optional<output_layout>>;
operator_layouts layouts_of_operators(query::query_view query, plan::plan_view plan,
                                      std::vector<table_binding> const& tables);

}  // namespace phantomdb::exec
