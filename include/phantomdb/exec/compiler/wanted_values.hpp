/// @file Finds the large values that a scan has to read. An UPDATE or DELETE passes the others through unread.
#pragma once

#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace detail {

/// Returns false if the code does not show which columns it reads.
inline bool want_columns(schema::expression_code const& code, codec::wanted_values& wanted) {
    using step = schema::expression_code::step;
    for (auto const& part : code.parts) {
        if (part.what == step::beyond) return false;
        if (part.what == step::column) wanted.add(static_cast<std::size_t>(part.number));
    }
    return !code.empty();
}

inline bool want_columns(schema::index_descriptor const& index, codec::wanted_values& wanted) {
    for (std::int16_t const column : index.stored_columns) wanted.add(static_cast<std::size_t>(column));
    for (schema::index_key const& key : index.keys) {
        if (key.column >= 0) wanted.add(static_cast<std::size_t>(key.column));
        else if (!want_columns(key.code, wanted)) return false;
    }
    return index.predicate.empty() || want_columns(index.predicate_code, wanted);
}

/// Adds the columns that the table writer reads for `change`. Returns false if the whole row is needed.
inline bool want_written(query::query_view const& q, query::relation const& change, schema::table_layout const& layout,
                         codec::wanted_values& wanted) {
    schema::table_descriptor const& table = *layout.table;
    bool const has_guards =
        q.list(change.checks).size() > (change.kind == query::relation_kind::update ? table.checks.size() : 0);
    if ((change.kind != query::relation_kind::update && change.kind != query::relation_kind::erase) || change.all ||
        has_guards || layout.in_partition_tree || !table.triggers.empty() || table.feed.is_on() ||
        !table.reservable.empty())
        return false;
    // A row that gets another key needs its values for the new chunks.
    auto const keeps_key = [&](query::node column) {
        wanted.add(static_cast<std::size_t>(column));
        return std::ranges::count(layout.row_key, column, &schema::key_part::column) == 0;
    };
    if (!std::ranges::all_of(q.list(change.assigned), keeps_key)) return false;
    auto const generated = q.list(change.generated);
    for (std::size_t i = 0; i < generated.size(); i += 2) {
        if (!keeps_key(generated[i])) return false;
    }
    for (schema::foreign_key_descriptor const& key : table.foreign_keys) {
        for (std::int16_t const column : key.columns) wanted.add(static_cast<std::size_t>(column));
    }
    return std::ranges::all_of(table.indexes, [&](auto const& index) { return want_columns(index, wanted); });
}

}  // namespace detail

inline codec::wanted_values values_wanted_from(query::query_view const& q, query::node source,
                                               schema::table_layout const& layout) {
    if (layout.variable_columns.empty()) return codec::wanted_values::raw();
    auto wanted = codec::wanted_values::none();
    auto const want_mentioned = [&](query::node of) {
        for (query::expression const& e : q.expressions) {
            if (e.kind == query::expression_kind::column && e.source == of)
                wanted.add(static_cast<std::size_t>(e.column));
        }
    };
    want_mentioned(source);
    for (query::relation const& change : q.relations) {
        if (change.target != source) continue;
        if (!detail::want_written(q, change, layout, wanted)) return {};
        want_mentioned(change.source);
    }
    return wanted;
}

}  // namespace phantomdb::exec
