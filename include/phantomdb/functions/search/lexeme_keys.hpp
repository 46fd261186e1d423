/// @file Declares the operator class of tsvector. A key is a lexeme, and its payload has a bit for each of its weights.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>

namespace phantomdb::search {

/// An empty vector has no keys.
void lexeme_keys(type_id type, datum vector, key_sink sink);

/// Serves `@@` and `@@@`. Phrases are inexact. A query that an empty vector satisfies, such as `!a`, is `everything`.
key_query lexeme_query(key_predicate const& predicate);

}  // namespace phantomdb::search
