/// @file Defines `import_options`: what a user says about a file, in the place of what would be detected.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

enum class import_format { csv, json, parquet, xlsx, sqlite };  ///< csv has any separator; json includes JSON lines
enum class import_date_order { day_first, month_first, year_first };

/// What is empty is detected.
struct import_options {
    std::optional<import_format> format;     ///< format=csv|json|parquet|xlsx|sqlite
    std::string encoding;                    ///< encoding=NAME, any that ICU knows
    std::optional<char> separator;           ///< separator=CHARACTER|comma|semicolon|tab|space|none; '\0' is none
    std::optional<char> quote;               ///< quote=CHARACTER|none; '\0' is none
    bool backslash_escapes = false;          ///< escape=backslash: \" within quotes
    std::optional<std::size_t> skip;         ///< skip=N: lines above the table
    std::optional<std::size_t> footer;       ///< footer=N: rows below the table
    std::optional<std::size_t> header;       ///< header=yes|no|N: rows of column names
    std::optional<char> decimal;             ///< decimal=point|comma
    std::optional<import_date_order> dates;  ///< dates=dmy|mdy|ymd
    std::optional<std::string> null;         ///< null=TEXT: stands for NULL in all columns
    std::vector<std::string> text;           ///< text=COLUMN,…: these stay text; * is all
    bool pad = false;                        ///< pad=yes: short rows end in NULLs
    std::optional<std::string>
        rows;  ///< rows=KEY: the member of a JSON object that holds the rows; empty: the object is the row

    std::optional<unsigned> century;   ///< century=YEAR: the first of the hundred years that `25/12/55` can be in
    std::vector<std::string> numbers;  ///< numbers=COLUMN,…: `2-` and `912 345 678` are numbers in these; * is all
    std::optional<bool> row_names;     ///< row_names=yes|no: each row begins with a name that has no heading
    bool keeps_formulas = false;       ///< formulas=keep|read: `="007"` stays as it is
    /// flatten=yes|no|KEY,…: the keys whose JSON objects become columns; * is all
    std::optional<std::vector<std::string>> flatten;

    std::string sheet;                      ///< sheet=NAME|NUMBER|* chooses the sheets of a workbook.
    std::string member;                     ///< member=PATTERN chooses the files of an archive.
    std::vector<std::string> tables;        ///< tables=NAME,… chooses the tables of a database.
    std::optional<std::uint64_t> max_size;  ///< max_size=10GB limits the bytes that are unpacked from one file.

    /// Takes one `name=value`, as above and as hints of errors write it. Throws 22023 with what is allowed.
    void set(std::string_view assignment);
};

}  // namespace phantomdb::sql
