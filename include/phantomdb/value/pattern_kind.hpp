/// @file Defines the kinds of patterns whose matches lie in one range of an index.
#pragma once

#include <cstdint>

namespace phantomdb {

/// `prefix` is the operand of `starts_with`, which has no special characters.
enum class pattern_kind : std::uint8_t { absent, prefix, like, regex };

}  // namespace phantomdb
