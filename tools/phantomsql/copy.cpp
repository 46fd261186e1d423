// \copy: COPY with a file on the shell's machine, and exports in the formats that COPY does not have.

#include "commands.hpp"
#include "result_output.hpp"
#include "unicode_buffer.hpp"

#include <phantomdb/catalog/token_reader.hpp>

#include <fstream>
#include <iostream>
#include <optional>

namespace phantomsql {
namespace {

/// The parts of `\copy SOURCE from|to FILE OPTIONS`.
struct copy_arguments {
    std::string source, file, options;
    bool is_import = false;

    bool has_file() const { return file != "stdin" && file != "stdout" && file != "pstdin" && file != "pstdout"; }
    std::string statement() const { return "COPY " + source + (is_import ? " FROM STDIN " : " TO STDOUT ") + options; }
};

copy_arguments parse_copy(std::string const& text) {
    phantomdb::sql::token_reader reader(text);
    phantomdb::sql::token word = reader.next();
    for (int depth = 0; depth != 0 || !(word.is_word("from") || word.is_word("to")); word = reader.next()) {
        if (word.text.empty()) throw command_error("use \\copy TABLE from 'FILE' or \\copy TABLE to 'FILE'");
        depth += word.is('(') ? 1 : word.is(')') ? -1 : 0;
    }
    std::string rest = text.substr(word.end());
    std::string file = take_word(rest);
    while (!rest.empty() && (rest.back() == ';' || rest.back() == ' ')) rest.pop_back();
    if (rest.empty() && file.ends_with(';')) file.pop_back();
    if (file.empty()) throw command_error("specify a file");
    if (file.starts_with('~')) file = path_of(file);
    if (file.starts_with('|')) file.insert(0, "./");
    return {trimmed(text.substr(0, word.begin)), file, rest, word.is_word("from")};
}

/// Returns the format that the options name, as in `parquet` or `with (format parquet)`, if COPY does not have it.
std::string format_in_options(std::string const& options) {
    phantomdb::sql::token_reader reader(options);
    std::string format;
    bool has_other_options = false, is_value = false;
    for (auto token = reader.next(); !token.text.empty(); token = reader.next()) {
        std::string word = lowered(std::string(token.text));
        if (is_value) std::erase(word, '\'');
        is_value = word == "format";
        bool const is_format = word != "csv" && (find_format(word) || find_binary_format(word));
        if (is_format && format.empty() && !has_other_options) format = word;
        else if (std::string_view(" with ( ) , format header true on ").find(" " + word + " ") == word.npos)
            has_other_options = true;
    }
    if (!format.empty() && has_other_options) throw command_error("the format " + format + " has no options");
    return format;
}

/// Returns the query that selects the rows of `TABLE`, `TABLE (COLUMNS)` or `(QUERY)`.
std::string query_of_source(std::string const& source) {
    phantomdb::sql::token_reader reader(source);
    phantomdb::sql::token open = reader.next();
    while (!open.text.empty() && !open.is('(')) open = reader.next();
    if (open.text.empty()) return "SELECT * FROM " + source;
    if (!source.ends_with(')')) throw command_error("specify TABLE, TABLE (COLUMNS) or (QUERY)");
    std::string const inner = source.substr(open.end(), source.size() - open.end() - 1);
    return open.begin == 0 ? inner : "SELECT " + inner + " FROM " + source.substr(0, open.begin);
}

/// Scripts write JSON Lines with COPY by selecting one column of documents, and may read them back with COPY.
bool selects_documents(target& database, std::string const& source) {
    std::vector<result_column> columns;
    try {
        all_or_nothing(database, [&] { columns = columns_of_query(database, query_of_source(source)); });
    } catch (report const& failure) {
        // COPY also accepts statements that cannot be subqueries, and it reports the other errors again.
        if (failure.severity == "FATAL" || was_interrupted) throw;
        return true;
    }
    return columns.size() == 1 && !columns[0].right_aligned;
}

/// Returns the name of the shell's format that the export has, or an empty string if COPY writes it.
std::string export_format(shell& sh, copy_arguments const& copy) {
    std::string const ending = file_ending(copy.file);
    if (std::string format = format_in_options(copy.options); !format.empty()) return format;
    if (find_binary_format(ending)) {
        if (!format_in_options(ending + " " + copy.options).empty()) return ending;
    }
    if (!copy.options.empty()) return {};
    if (find_format(ending) == output_format::jsonl && !selects_documents(sh.connection(), copy.source)) return "jsonl";
    return {};
}

void note_text_format(shell& sh, copy_arguments const& copy) {
    std::optional<output_format> const named = find_format(file_ending(copy.file));
    if (!copy.options.empty() || !named || named == output_format::tsv) return;
    std::string const name = format_names[static_cast<int>(*named)];
    sh.note("'" + copy.file + "' gets COPY's text format, with tabs and backslash escapes; add the option " + name +
            " for that format");
}

/// The file gets the rows without a command tag.
struct exported_rows final : result_output {
    using result_output::result_output;
    void complete(std::string_view tag) override {
        result_output::complete("SELECT " + std::string(tag.substr(tag.find_last_not_of("0123456789") + 1)));
    }
};

void export_rows(shell& sh, copy_arguments const& copy, std::string const& format) {
    std::optional<binary_format> const binary = find_binary_format(format);
    if (binary && !copy.has_file()) throw command_error("the format " + format + " needs a file");
    if (!binary) require_fitting_name(copy.file, {});
    print_options printing;
    printing.format = find_format(format).value_or(output_format::csv);
    printing.title = copy.source.ends_with(')') || !binary ? "" : bare_name(copy.source);
    {
        scoped_value const options(sh.options, printing);
        std::optional<scoped_value<std::unique_ptr<result_file>>> redirected;
        if (copy.has_file()) redirected.emplace(sh.results.file, std::make_unique<result_file>(copy.file, binary));
        exported_rows to(sh);
        sh.connection().run(query_of_source(copy.source), to);
        if (redirected) sh.results.file->close();
    }
    if (copy.has_file()) result_output(sh).complete_copy("COPY " + sh.variables.values["ROW_COUNT"]);
}

void copy_to_file(shell& sh, copy_arguments const& copy) {
    output_file file(copy.file);
    result_output to(sh);
    to.copy_to = &file;
    sh.connection().run(copy.statement(), to);
    note_text_format(sh, copy);
    file.close();
}

/// The commas and quotes of JSON make the server take it for CSV.
bool is_failure_on_json(report const& failure, std::string const& file) {
    if (!failure.code.starts_with("22")) return false;
    std::optional<output_format> const named = find_format(file_ending(file));
    if (named == output_format::json || named == output_format::jsonl) return true;
    return failure.hint.find("(FORMAT csv") != std::string::npos &&
           failure.context.find(": \"{\"") != std::string::npos;
}

void copy_from_file(shell& sh, copy_arguments const& copy) {
    if (find_binary_format(file_ending(copy.file)) || !format_in_options(copy.options).empty())
        throw command_error("COPY cannot read this format; use \\import FILE TABLE");
    std::ifstream file;
    if (!open_file(file, copy.file)) throw command_error("cannot read '" + copy.file + "'");
    std::optional<decompressed_stream> decompressed;
    std::optional<unicode_stream> unicode;
    result_output to(sh);
    to.copy_from = &file;
    if (compression_of_file(copy.file) != compression::none) to.copy_from = &decompressed.emplace(file, copy.file);
    // PostgreSQL does not know the mark. Where an encoding is named, the server has to tell.
    if (lowered(copy.options).find("encoding") == std::string::npos && unicode_buffer::is_needed(*to.copy_from))
        to.copy_from = &unicode.emplace(*to.copy_from);
    try {
        sh.connection().run(copy.statement(), to);
    } catch (report& failure) {
        if (is_failure_on_json(failure, copy.file))
            failure.hint = "COPY does not read the keys of JSON as columns; \\import FILE TABLE does.";
        throw;
    }
}

}  // namespace

void commands::copy(command_call const& call) {
    shell& sh = call.sh;
    copy_arguments const copy = parse_copy(call.text());
    if (std::string const format = copy.is_import ? "" : export_format(sh, copy); !format.empty())
        return export_rows(sh, copy, format);
    if (copy.has_file()) return copy.is_import ? copy_from_file(sh, copy) : copy_to_file(sh, copy);
    result_output to(sh);
    if (copy.is_import && copy.file == "pstdin") {
        to.copy_from = &std::cin;
        to.copy_from_script = true;
    }
    sh.connection().run(copy.statement(), to);
}

}  // namespace phantomsql
