/// @file Forwards to functions/regex.hpp. Programs include this header for regular expressions in constant queries.
#pragma once

#include <phantomdb/functions/regex.hpp>
