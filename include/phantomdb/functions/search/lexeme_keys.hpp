/// @file Declares the operator classes of tsvector and tsquery.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>

namespace phantomdb::search {

/// A key is a lexeme, and its payload has a bit for each of its weights. An empty vector has no keys.
void lexeme_keys(type_id type, datum vector, key_sink sink);

/// Serves `@@` and `@@@`. Phrases are inexact. A query that an empty vector satisfies, such as `!a`, is `everything`.
key_query lexeme_query(key_predicate const& predicate);

/// The keys of a tsquery are its lexemes, whatever their operators and weights.
void tsquery_keys(type_id type, datum query, key_sink sink);

/// Serves `@>` and `<@` between queries.
key_query tsquery_containment(key_predicate const& predicate);

}  // namespace phantomdb::search
