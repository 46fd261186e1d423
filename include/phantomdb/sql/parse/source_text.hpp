/// @file Defines the slices of statements that are kept as text: defaults, checks, view queries.
///
/// The catalog keeps expressions as SQL text. The parse tree says where a clause begins but not where it ends, so the end is
/// found by reading tokens: strings, quoted names, comments and parentheses are respected.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/token_reader.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// The length of the constant at `at`: also where it goes on in another line, or says how it is escaped.
std::size_t constant_size(std::string_view text, std::size_t at);

/// The inside of the first parentheses at or after `from`.
std::string_view parenthesized(std::string_view text, std::size_t from);

/// From the first token at or after `from` up to a comma, a semicolon, the parenthesis that closes what was open before, or
/// (after the first token) one of the words `stops`, outside of parentheses.
std::string_view clause_text(std::string_view text, std::size_t from, std::vector<std::string_view> const& stops = {});

/// Where the token after the first `word` at or after `from`, outside of parentheses, begins; npos if there is none.
std::size_t after_word(std::string_view text, std::size_t from, std::string_view word);

/// The clause behind the last `word` in front of `location`.
std::string_view clause_behind(std::string_view text, std::string_view word, std::size_t location);

/// Without parentheses around the whole of it: the catalogs show expressions in some, and what they show can be given back.
std::string_view without_parentheses(std::string_view expression);

/// Words that may follow a column's DEFAULT expression.
std::vector<std::string_view> const& constraint_words();

}  // namespace phantomdb::sql
