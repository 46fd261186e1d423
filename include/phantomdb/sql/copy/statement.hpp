/// @file Declares the readers of a COPY statement's options, and its two directions.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/value/text_decoder.hpp>
#include <phantomdb/value/text_encoding.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::sql::copying {

/// Returns what the options request for these columns. Throws for an unknown or conflicting option.
copy_request request_of(ast node, std::vector<result_column> columns);
/// Returns the encoding of the ENCODING option, or else that of the client. Null stands for UTF-8.
text_encoding const* encoding_of(ast node, session_core& session);
/// Does the same for input, which may also be in UTF-16.
text_decoder decoder_of(ast node, session_core& session);
/// Returns the named columns, or all that can be given a value. Throws `invalid_column_reference` for a generated one.
std::vector<std::int16_t> copied_columns(schema::table_descriptor const& table, ast_list named);

/// These two return the command tag.
std::string run_copy_out(session_core& session, prepared_statement const& prepared, result_sink& sink);
std::string run_copy_in(session_core& session, prepared_statement const& prepared, result_sink& sink);

}  // namespace phantomdb::sql::copying
