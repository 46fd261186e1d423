/// @file Declares `fixed_prefix`, which turns a pattern into a range of keys.
#pragma once

#include <phantomdb/value/pattern_kind.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

/// Returns bytes with which every match begins. They need not be the longest such prefix, and may be empty.
/// The pattern need not be valid.
std::string fixed_prefix(pattern_kind kind, std::string_view pattern);

}  // namespace phantomdb::exec
