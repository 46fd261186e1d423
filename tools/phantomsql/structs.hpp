/// @file Defines `export_structs`, which writes the tables of a database as a C++ header for the typed API.
#pragma once

#include "target.hpp"

#include <string>
#include <vector>

namespace phantomsql {

struct structs_export {
    std::string header;
    std::vector<std::string> warnings;  ///< Each is one line about something that the header does not declare.
};

/// The header declares the schema `public` in the namespace `space`, and each other schema in a namespace inside it.
/// This function only reads, in one snapshot. No text from the database becomes code. Throws `report`.
structs_export export_structs(target& from, std::string const& space);

}  // namespace phantomsql
