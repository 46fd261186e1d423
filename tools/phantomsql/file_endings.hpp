/// @file Defines which file names promise a format that the shell cannot write.
#pragma once

#include "words.hpp"

#include <string>
#include <string_view>

namespace phantomsql {

/// Returns the ending of a file name in lower case and without its dot. A `|command` has none.
inline std::string file_ending(std::string const& name) {
    std::size_t const dot = name.find_last_of("./");
    if (dot == name.npos || name[dot] != '.' || name.starts_with('|')) return {};
    return lowered(name.substr(dot + 1));
}

/// Throws `command_error` if the name promises a binary or compressed format, because the file would hold plain text.
inline void require_writable_format(std::string const& name) {
    constexpr char const *for_spreadsheets = "write a .csv file with the format spreadsheet",
                         *for_programs = "write a .csv or .jsonl file";
    struct binary_format {
        std::string_view endings;
        char const *files, *advice;
    };
    constexpr binary_format formats[] = {
        {" xlsx xlsm xlsb xls ", "Excel workbooks", for_spreadsheets},
        {" ods ", "OpenDocument spreadsheets", for_spreadsheets},
        {" parquet ", "Parquet files", for_programs},
        {" arrow feather ", "Arrow files", for_programs},
        {" avro ", "Avro files", for_programs},
        {" orc ", "ORC files", for_programs},
        {" sqlite sqlite3 ", "SQLite databases", for_programs},
        {" duckdb ", "DuckDB databases", for_programs},
        {" pdf ", "PDF files", "write a .html file"},
        {" zip 7z tar tgz ", "archives", "write a plain file and pack it afterwards"},
        {" gz bz2 xz zst lz4 ", "compressed files",
         "send the output to a compressor, as in -o '|gzip > FILE' or \\g |gzip > FILE"}};
    std::string const ending = " " + file_ending(name) + " ";
    for (binary_format const& format : formats) {
        if (format.endings.find(ending) != std::string_view::npos)
            throw command_error("cannot write '" + name + "': " + format.files + " are not supported; " +
                                format.advice);
    }
}

}  // namespace phantomsql
