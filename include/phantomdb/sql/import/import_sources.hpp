/// @file Defines how a file becomes the sources of `file_import`: one for each table, sheet or member of an archive.
///
///     for (import_source const& source : open_import_file("shop.sqlite.gz", options)) {
///         auto imports = file_import::for_one_table({source});
///         run(imports[0].create_table(import_table_name(source)));
#pragma once

#include <phantomdb/sql/import/file_import.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// Recognizes formats by their content, and unpacks what is compressed. There is at least one source in the result.
/// Text is copied and Parquet is read in place, so private memory does not grow with the file.
///
/// Throws `bad_copy_file_format` if the file is damaged or not supported, `program_limit_exceeded` if it unpacks to more
/// than `max_size`, `undefined_object` for an unknown sheet, member or table, and `io_error`.
std::vector<import_source> open_import_file(std::string const& path, import_options const& options,
                                            import_control const& control = {});
/// Does the same for the standard input, whose table is called `stdin`.
std::vector<import_source> open_import_stdin(import_options const& options, import_control const& control = {});
/// Does the same for bytes, which must outlive the sources and their imports.
std::vector<import_source> open_import_bytes(std::string const& name, std::string_view bytes,
                                             import_options const& options, import_control const& control = {});

/// Returns the name of a new table for a source, as SQL.
std::string import_table_name(import_source const& source);
/// Throws `duplicate_table` if two sources would get the same table.
void require_distinct_table_names(std::vector<import_source> const& sources);

namespace importing {

/// Returns a file's name without its folders, its ending and the endings of compressed files.
std::string_view stem_of(std::string_view path);

}  // namespace importing
}  // namespace phantomdb::sql
