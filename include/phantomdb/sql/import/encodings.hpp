/// @file Defines how the encoding of a file is detected, and how it is converted to UTF-8.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/sql/import/file_text.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::importing {

/// Passes the text to `on_piece` in pieces, each with the number of bytes read so far. Returns false at a byte that is
/// no character, after the text before it. Throws `invalid_parameter_value` for an unknown encoding.
bool convert_to_utf8(std::string_view bytes, std::string const& encoding,
                     function_ref<void(std::string_view, std::size_t)> on_piece);
/// Returns nothing if a byte is no character.
std::optional<std::string> as_utf8(std::string_view bytes, std::string const& encoding);

/// UTF-16 and UTF-32 without a mark show by the zero bytes of their separators and digits. Returns null for other text.
char const* wide_encoding_of(std::string_view bytes);

/// Returns the encoding of a text that is not valid UTF-8 from the offset `invalid` on, and adds a note if it is a guess.
/// Damaged UTF-8 is still "UTF-8". Throws `character_not_in_repertoire` with the possible readings if none stands out.
std::string detect_legacy_encoding(std::string_view bytes, std::size_t invalid, note_list& notes,
                                   text_progress& progress);

/// Throws `character_not_in_repertoire` for the line in which `before` ends.
[[noreturn]] void refuse_bytes(std::string_view before, std::string const& what, std::string hint);

}  // namespace phantomdb::sql::importing
