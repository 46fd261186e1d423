/// @file Declares text search for callers without a session or a catalog, such as indexes. All of it is thread-safe.
///
/// A `configuration` is the name of a built-in one, such as "english", or the definition that `portable_form`
/// returns. An unknown name throws `undefined_object`. Stemming throws `feature_not_supported` unless the program includes
/// snowball.hpp. Texts must be valid UTF-8. Vectors and queries are in their stored forms.
#pragma once

#include <phantomdb/base/function_ref.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {
struct expression_code;
}

namespace phantomdb::text_search {

/// Visits every occurrence of a lexeme in the order of the text. The lexeme is borrowed for the call.
void each_lexeme(std::string_view configuration, std::string_view text, function_ref<void(std::string_view)> visit);

std::string to_tsvector(std::string_view configuration, std::string_view text);
std::string websearch_to_tsquery(std::string_view configuration, std::string_view text);
/// Computes `vector @@ query`.
bool matches(std::string_view vector, std::string_view query);

/// Returns a hash of the stems of sample words in all languages, or an empty string in a program without libstemmer.
std::string stemmer_fingerprint();
bool needs_stemmer(std::string_view configuration);

/// Returns the configurations and dictionaries that the code uses, each once. A configuration that is not a constant
/// stands for all built-in ones.
std::vector<std::string> configurations_in(schema::expression_code const& code);

}  // namespace phantomdb::text_search
