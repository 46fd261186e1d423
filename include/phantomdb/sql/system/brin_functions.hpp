/// @file Defines the maintenance functions of BRIN indexes. Private to the library.
///
/// Tables have no page ranges, so there is never one to summarize. The arguments are checked as in PostgreSQL.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>
#include <span>
#include <string>

namespace phantomdb::sql {

inline void require_own_brin_index(session_context& session, schema::object_id id) {
    schema::catalog const& catalog = session.catalog();
    for (auto const& [table_id, table] : catalog.tables()) {
        auto const index = std::ranges::find(table->indexes, id, &schema::index_descriptor::id);
        if (index == table->indexes.end()) continue;
        if (index->absent_method != "brin" || table->is_partitioned())
            throw error(errc::wrong_object_type, "\"" + index->name + "\" is not a BRIN index");
        if (session.is_superuser() || owns(catalog, session.role, guarded_object_of(catalog, *table))) return;
        throw error(errc::insufficient_privilege, "must be owner of index " + index->name);
    }
    auto const table = catalog.table(id);
    throw error(errc::wrong_object_type, "\"" + (table ? table->name : std::to_string(id)) + "\" is not an index");
}

/// The arguments are the index and an optional block number.
inline nullable_datum call_brin_function(session_context& session, function_id which,
                                         std::span<nullable_datum const> arguments) {
    bool const summarizes = which != function_id::brin_desummarize_range;
    std::int64_t const block = arguments.size() > 1 ? arguments[1].value.i : 0;
    constexpr std::int64_t all_blocks = UINT32_MAX;
    if (block < 0 || block > all_blocks || (block == all_blocks && !summarizes))
        throw error(errc::numeric_value_out_of_range, "block number out of range: " + std::to_string(block));
    require_own_brin_index(session, static_cast<schema::object_id>(arguments[0].value.i));
    return summarizes ? datum{std::int64_t{0}} : datum{std::string_view("")};
}

}  // namespace phantomdb::sql
