/// @file Defines `dump`: a database as a script of SQL, to be loaded into another one.
#pragma once

#include "target.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// What a dump lacks, in words for the user.
struct dump_gaps {
    std::vector<std::string> left_out;  ///< "types (2): public.mood, public.size"
    std::vector<std::string> refused;   ///< statements in the dump that PhantomDB does not run, with the reason
    std::size_t followed = 0;           ///< how many more need what is refused
};

/// Gives the statements that make the schemas, sequences, tables, rows, indexes, constraints, views and comments of a database again,
/// piece by piece to `out`: all as they are at one moment, while others read and write. Rows come as COPY statements of some
/// megabytes, so that loading them makes no large transaction. Roles are not in it, owners and privileges on request. The catalogs it reads are
/// those of PostgreSQL, too. Throws `report`.
dump_gaps dump(target& from, std::function<void(std::string_view)> const& out, bool with_privileges);

}  // namespace phantomsql
