// Files become tables. <phantomdb/sql/import/file_import.hpp> reads them; this shows, asks and loads.

#include "commands.hpp"
#include "queries.hpp"
#include "report_text.hpp"
#include "result_output.hpp"

#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/target_columns.hpp>

#include <cstdlib>
#include <iostream>
#include <new>

namespace phantomsql {
namespace {

namespace sql = phantomdb::sql;

struct import_feed final : result_output {
    import_feed(shell& owner, sql::file_import& source) : result_output(owner), file(source) {}
    bool copy_in(std::string& bytes) override {
        if (was_interrupted) throw report{"ERROR", "57014", "canceling statement due to user request", {}, {}, {}};
        return file.next_rows(bytes);
    }
    void complete(std::string_view tag) override { count = tag.substr(tag.find(' ') + 1); }

    sql::file_import& file;
    std::string count;  ///< of the rows that arrived: a trigger may drop some
};

/// None where there is no such table.
std::vector<sql::import_column> columns_of_table(target& in, std::string const& table) {
    std::vector<sql::import_column> columns;
    all_or_nothing(in, [&] {
        for (auto const& row : fetch(in, sql::import_columns_query(sql_string(table))))
            columns.push_back({*row[0], {}, *row[1]});
    });
    return columns;
}

void show_first_rows(sql::import_layout const& layout) {
    print_options options;
    options.count = false;
    options.width = screen().columns;
    std::vector<result_column> columns;
    for (auto const& column : layout.columns)
        columns.push_back({column.name, column.type == "bigint" || column.type == "numeric"});
    printer table([](std::string_view text) { std::cout << text; }, options);
    table.begin(columns);
    for (auto const& row : layout.first_rows) table.row(row);
    table.end();
    std::cout << std::endl;
}

/// COPY counts rows, and the user looks for a line of the file.
void name_line_of_file(report& failure, sql::file_import const& file, std::string const& path) {
    std::size_t const copy = failure.context.find("COPY "), line = failure.context.find(", line ", copy);
    if (line == std::string::npos) return;
    char* rest = nullptr;
    std::size_t const row = std::strtoul(failure.context.c_str() + line + 7, &rest, 10);
    failure.context = failure.context.substr(0, copy) + path + ", line " + std::to_string(file.line_of_row(row)) + rest;
}

std::string counted_rows(std::string const& count) { return count + (count == "1" ? " row" : " rows"); }

void show_and_load(shell& sh, import_request const& request, sql::file_import& file, std::string const& table,
                   bool is_new) {
    sql::import_layout const& layout = file.layout();
    if (!sh.quiet) std::cerr << sh.input.source << request.path << ": " << layout.summary << "\n";
    if (sh.input.is_interactive) {
        std::cout << "\n" << (is_new ? file.create_table(table) + ";\n\n" : "");
        show_first_rows(layout);
    }
    for (std::string const& note : layout.notes) sh.tell({"NOTE", {}, note, {}, {}, {}});
    if (sh.input.is_interactive && request.asks) {
        std::string answer;
        if (was_interrupted ||
            !ask_user((is_new ? "Load " : "Add ") + counted_rows(std::to_string(layout.rows)) +
                          (is_new ? " into " : " to ") + table + "? [Y/n] ",
                      answer) ||
            !std::string_view("yes").starts_with(lowered(answer))) {
            std::cout << "Nothing was loaded. \\h import lists the options.\n";
            return;
        }
    }
    import_feed feed(sh, file);
    try {
        all_or_nothing(sh.connection(), [&] {
            if (is_new) query(sh.connection(), file.create_table(table), {});
            sh.connection().run(file.copy_statement(table), feed);
        });
    } catch (report& failure) {
        name_line_of_file(failure, file, request.path);
        throw;
    }
    sh.set_variable("ROW_COUNT", feed.count);
    if (!sh.quiet) std::cerr << sh.input.source << "Loaded " << counted_rows(feed.count) << " into " << table << ".\n";
}

}  // namespace

void run_import(shell& sh, import_request const& request) {
    try {
        sql::import_options options;
        if (lowered(request.path).ends_with(".jsonl") || lowered(request.path).ends_with(".ndjson"))
            options.rows.emplace();
        for (std::string const& option : request.options) options.set(option);
        std::string const bytes = contents_of(request.path);
        std::string const table = request.table.empty()
                                      ? sql::import_table_name(request.path == "-" ? "stdin" : request.path)
                                      : request.table;
        auto const existing = columns_of_table(sh.connection(), table);
        if (request.table.empty() && !existing.empty()) {
            throw report{"ERROR",
                         "42P07",
                         "the table " + table + " already exists",
                         {},
                         "Name it to add the rows to it, or name a new one: \\import FILE TABLE, or --table TABLE.",
                         {}};
        }
        sql::file_import file(bytes, options, existing);
        show_and_load(sh, request, file, table, existing.empty());
    } catch (phantomdb::error& failure) {
        failure.message = request.path + ": " + failure.message;
        throw report_of(failure);
    } catch (std::bad_alloc const&) {
        throw command_error("'" + request.path + "' does not fit into memory; \\copy reads files of any size");
    }
}

void commands::import_file(command_call const& call) {
    auto words = call.words();
    if (words.empty()) throw command_error("say \\import FILE [TABLE] [OPTION=VALUE ...]");
    if (call.rest.ends_with(';') && !call.rest.ends_with("=;")) words.back().pop_back();
    import_request request{path_of(words[0]), {}, {}};
    for (std::string const& word : std::span(words).subspan(1)) {
        if (word.find('=') != word.npos && !word.starts_with('"')) request.options.push_back(word);
        else if (request.table.empty()) request.table = word;
        else throw command_error("too many arguments; put single quotes around a name with blanks");
    }
    run_import(call.sh, request);
}

}  // namespace phantomsql
