/// @file Defines `find_omissions`: what a database has and its dump does not.
#pragma once

#include "target.hpp"

#include <string>
#include <vector>

namespace phantomsql {

/// Returns a line for each kind of object that a dump leaves out, such as "roles (2): ada, bob". Call it in the dump's transaction.
/// Throws `report`.
std::vector<std::string> find_omissions(target& from, bool with_privileges);

}  // namespace phantomsql
