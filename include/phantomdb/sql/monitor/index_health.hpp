/// @file Defines which indexes need REINDEX, and how their backlog is read for monitoring. Private to the library.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/postings/packer.hpp>

#include <algorithm>
#include <optional>
#include <string_view>

namespace phantomdb::sql::monitor {

/// An index with such code keeps only its definition, even after REINDEX.
inline bool calls_system_function(schema::expression_code const& code) {
#define X(enumerator, ...) function_id::enumerator,
    static constexpr function_id functions[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
#undef X
    return std::ranges::any_of(functions, [&](function_id id) {
        function_signature const& function = signature_of(id);
        return !calls_routine(id) && function.changes() == volatility::immutable &&
               std::ranges::any_of(code.parts, [&](auto const& part) { return part.function == function.name; });
    });
}

/// Returns why queries cannot use an index until REINDEX, or an empty string. It reads only the descriptor.
inline std::string_view reindex_reason(schema::index_descriptor const& index) {
    if (index.absent_method == "brin" || index.absent_method == "bloom") return {};
    if (index.is_definition_only()) {
        bool const stays_empty = calls_system_function(index.predicate_code) ||
                                 std::ranges::any_of(index.keys, calls_system_function, &schema::index_key::code);
        return stays_empty ? "" : "An older version stored it without entries.";
    }
    if (exec::has_current_keys(index)) return {};
    if (index.stemmer_version.empty()) return "It was built with another version of ICU.";
    return std::ranges::any_of(index.keys, &schema::index_key::has_sort_key)
               ? "It was built with another version of ICU or of the stemmer."
               : "It was built with another version of the stemmer.";
}

/// Returns `measure(view, index)`, or nothing while a shard of the index is unreachable.
template <class Measure>
std::optional<std::uint64_t> measure_index(exec::sql_view const& view, schema::object_id index,
                                           Measure const& measure) {
    try {
        if (view.is_reachable(storage::object_prefix(index), storage::object_end(index))) return measure(view, index);
    } catch (error const& failure) {
        if (view.base().routed() == nullptr || failure.code == errc::query_canceled) throw;
    }
    return std::nullopt;
}

}  // namespace phantomdb::sql::monitor
