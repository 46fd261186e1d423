/// @file Defines the text forms of all built-in types, for code that prints or parses values of a known C++ type.
/// value/text_io.hpp is enough where the type is known only at run time.
#pragma once

#include <phantomdb/value/array_forms.hpp>
#include <phantomdb/value/bytea_text.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/interval_text.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/record_forms.hpp>
#include <phantomdb/value/temporal_styles.hpp>
#include <phantomdb/value/temporal_text.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/utf8.hpp>
#include <phantomdb/value/uuid.hpp>
