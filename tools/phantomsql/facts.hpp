/// @file Defines `export_facts`: the statistics of a database as a C++ header, for plans that are made inside the compiler.
#pragma once

#include "target.hpp"

#include <string>
#include <vector>

namespace phantomsql {

struct facts_export {
    std::string header;
    std::vector<std::string> unmeasured;  ///< tables that may have rows, of whose columns nothing could be read
};

/// The header defines `facts` in the namespace `space`. Runs ANALYZE on PhantomDB, which stores no statistics, and only reads
/// from PostgreSQL. Nothing that the server sends becomes code. Throws `report`.
facts_export export_facts(target& from, std::string const& space);

/// Whether the text has the form of a C++ identifier.
bool is_identifier(std::string const& text);

}  // namespace phantomsql
