/// @file Defines what fills pg_stats, pg_statistic, pg_statistic_ext and pg_stats_ext. Private to the library.
///
/// They show the samples that there are, and take none. Lists of values are arrays of text.
#pragma once

#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

/// The columns that the session's role may read.
void fill_stats(system_rows& rows);
/// 42501 but for superusers.
void fill_statistic(system_rows& rows);
void fill_statistic_ext(system_rows& rows);
/// The tables that the session's role owns.
void fill_stats_ext(system_rows& rows);

}  // namespace phantomdb::sql
