#include "file_endings.hpp"

#include "printer.hpp"
#include "protected_files.hpp"
#include "words.hpp"

#include <string_view>

namespace phantomsql {
namespace {

std::string last_ending(std::string const& name) {
    std::size_t const dot = name.find_last_of("./");
    if (dot == name.npos || name[dot] != '.' || name.starts_with('|')) return {};
    return lowered(name.substr(dot + 1));
}

struct unsupported_format {
    std::string_view endings;
    char const *files, *advice;
};

constexpr char const *advice_for_spreadsheets = "write an .xlsx file",
                     *advice_for_programs = "write a .parquet, .csv or .jsonl file";

constexpr unsupported_format unsupported_formats[] = {
    {" xlsm xlsb xls ", "Excel workbooks of this kind", advice_for_spreadsheets},
    {" ods ", "OpenDocument spreadsheets", advice_for_spreadsheets},
    {" arrow feather ", "Arrow files", advice_for_programs},
    {" avro ", "Avro files", advice_for_programs},
    {" orc ", "ORC files", advice_for_programs},
    {" sqlite sqlite3 ", "SQLite databases", advice_for_programs},
    {" duckdb ", "DuckDB databases", advice_for_programs},
    {" pdf ", "PDF files", "write a .html file"},
    {" zip 7z tar tgz ", "archives", "write a .gz or .zst file, or pack a plain file afterwards"},
    {" bz2 xz lz4 ", "files with this compression", "write a .gz or .zst file, or use a pipe, as in -o '|xz > FILE'"}};

}  // namespace

compression compression_of_file(std::string const& name) {
    std::string const ending = last_ending(name);
    return ending == "gz" ? compression::gzip : ending == "zst" ? compression::zstd : compression::none;
}

std::string file_ending(std::string const& name) {
    return last_ending(compression_of_file(name) == compression::none ? name : name.substr(0, name.rfind('.')));
}

std::optional<binary_format> find_binary_format(std::string const& name) {
    if (name == "parquet") return binary_format::parquet;
    if (name == "xlsx") return binary_format::xlsx;
    return {};
}

void require_fitting_name(std::string const& name, std::optional<binary_format> contents) {
    std::string const ending = file_ending(name), refusal = "cannot write '" + name + "': ";
    for (unsupported_format const& format : unsupported_formats) {
        if (format.endings.find(" " + ending + " ") != std::string_view::npos)
            throw command_error(refusal + format.files + " are not supported; " + format.advice);
    }
    require_replaceable(name);
    std::optional<binary_format> const promised = find_binary_format(ending);
    if (promised && !contents) throw command_error(refusal + "only the rows of a query can go into this format");
    if (!contents) return;
    if (promised ? promised != contents : find_format(ending).has_value())
        throw command_error(refusal + "its ending names another format");
    if (compression_of_file(name) != compression::none)
        throw command_error(refusal + "this format has its own compression; remove ." + last_ending(name));
}

}  // namespace phantomsql
