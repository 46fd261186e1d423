/// @file Declares the function behind `phantom.give_up_range`.
#pragma once

#include <phantomdb/sql/define/rows.hpp>

#include <cstdint>

namespace phantomdb::sql::ddl {

/// Rewrites a table and its indexes from the rows that are still readable, and returns their number. Throws
/// `object_not_in_prerequisite_state` if no row is damaged, and `feature_not_supported` in a cluster.
std::int64_t give_up_damaged_rows(session_context& session, schema::object_id id);

}  // namespace phantomdb::sql::ddl
