/// @file Defines `administer`: status, top, slow, advise, backup, check and cluster, over the system views.
#pragma once

#include "shell.hpp"

#include <string>
#include <vector>

namespace phantomsql {

bool is_administration(std::string const& word);

/// Throws std::invalid_argument unless `words` are such a command and the arguments that it takes.
void check_administration(std::vector<std::string> const& words);

/// Prints the answer; as JSON, one object on one line, also for an error. Gives `outcome::findings` where something needs attention.
outcome administer(shell& sh, std::vector<std::string> const& words);

/// The JSON line that stands in the place of an answer.
std::string failure_as_json(report const& failure);

}  // namespace phantomsql
