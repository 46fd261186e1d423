/// @file Forwards to functions/regex.hpp. Programs include this header for regular expressions in constant queries.
#pragma once

#include <phantomdb/functions/regex.hpp>
#include <phantomdb/value/text_forms.hpp>  // Programs that include only this header call to_text.
#include <phantomdb/value/value.hpp>
