// Files become tables. <phantomdb/sql/import/file_import.hpp> reads them; this shows, asks and loads.

#include "commands.hpp"
#include "queries.hpp"
#include "report_text.hpp"
#include "result_output.hpp"

#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/target_columns.hpp>

#include <cstdlib>
#include <deque>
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

/// A table, and the files that go into it.
struct table_import {
    std::string table;
    bool is_new = false;
    std::vector<std::string> paths;
    std::vector<sql::file_import> files;  ///< There is one for each path.
};

/// `contents` receives the bytes of the files, and must outlive the result.
table_import read_files(shell& sh, import_request const& request, std::vector<std::string> const& paths,
                        std::deque<std::string>& contents) {
    std::vector<sql::import_source> sources;
    for (std::string const& path : paths) {
        sql::import_options options;
        if (lowered(path).ends_with(".jsonl") || lowered(path).ends_with(".ndjson")) options.rows.emplace();
        for (std::string const& option : request.options) options.set(option);
        sources.push_back({path, contents.emplace_back(contents_of(path)), options});
    }
    std::string const table =
        request.table.empty() ? sql::import_table_name(paths[0] == "-" ? "stdin" : paths[0]) : request.table;
    auto const existing = columns_of_table(sh.connection(), table);
    if (request.table.empty() && !existing.empty()) {
        throw report{"ERROR",
                     "42P07",
                     "the table " + table + " already exists",
                     {},
                     "Name it to add the rows to it, or name a new one: \\import FILE TABLE, or --table TABLE.",
                     {}};
    }
    return {table, existing.empty(), paths, sql::file_import::for_one_table(sources, existing)};
}

/// Returns false if the user declines.
bool show_and_ask(shell& sh, import_request const& request, table_import const& plan) {
    std::size_t rows = 0;
    for (std::size_t n = 0; n < plan.files.size(); ++n) {
        sql::import_layout const& layout = plan.files[n].layout();
        rows += layout.rows;
        if (!sh.quiet) std::cerr << sh.input.source << plan.paths[n] << ": " << layout.summary << "\n";
        if (sh.input.is_interactive) {
            std::cout << "\n" << (plan.is_new && n == 0 ? plan.files[n].create_table(plan.table) + ";\n\n" : "");
            show_first_rows(layout);
        }
        std::string const subject = request.paths.size() > 1 ? plan.paths[n] + ": " : "";
        for (std::string const& note : layout.notes) sh.tell({"NOTE", {}, subject + note, {}, {}, {}});
    }
    if (request.table.empty() && plan.table.starts_with('"') &&
        sql::import_name_needs_quotes(plan.table.substr(1, plan.table.size() - 2)))
        sh.tell({"NOTE", {}, "table " + plan.table + " needs its double quotes in SQL", {}, {}, {}});
    if (!sh.input.is_interactive || !request.asks) return true;
    std::string answer;
    return !was_interrupted &&
           ask_user((plan.is_new ? "Load " : "Add ") + counted_rows(std::to_string(rows)) +
                        (plan.is_new ? " into " : " to ") + plan.table + "? [Y/n] ",
                    answer) &&
           std::string_view("yes").starts_with(lowered(answer));
}

/// Returns the number of rows that arrived.
std::size_t load_table(shell& sh, table_import& plan) {
    if (plan.is_new) query(sh.connection(), plan.files[0].create_table(plan.table), {});
    std::size_t rows = 0;
    for (std::size_t n = 0; n < plan.files.size(); ++n) {
        import_feed feed(sh, plan.files[n]);
        try {
            sh.connection().run(plan.files[n].copy_statement(plan.table), feed);
        } catch (report& failure) {
            name_line_of_file(failure, plan.files[n], plan.paths[n]);
            throw;
        }
        rows += std::stoull(feed.count);
    }
    return rows;
}

void import_files(shell& sh, import_request const& request) {
    std::deque<std::string> contents;
    std::vector<table_import> plans;
    if (!request.table.empty()) plans.push_back(read_files(sh, request, request.paths, contents));
    else
        for (std::string const& path : request.paths) plans.push_back(read_files(sh, request, {path}, contents));
    // All questions come before the transaction, so that no lock is held while the user reads.
    std::vector<table_import*> accepted;
    for (table_import& plan : plans) {
        if (show_and_ask(sh, request, plan)) accepted.push_back(&plan);
        else std::cout << "Nothing was loaded into " << plan.table << ". \\h import lists the options.\n";
    }
    if (accepted.empty()) return;
    std::vector<std::string> counts;
    all_or_nothing(sh.connection(), [&] {
        for (table_import* const plan : accepted) counts.push_back(std::to_string(load_table(sh, *plan)));
    });
    sh.set_variable("ROW_COUNT", counts.back());
    for (std::size_t n = 0; n < accepted.size() && !sh.quiet; ++n)
        std::cerr << sh.input.source << "Loaded " << counted_rows(counts[n]) << " into " << accepted[n]->table << ".\n";
}

}  // namespace

void run_import(shell& sh, import_request const& request) {
    try {
        import_files(sh, request);
    } catch (phantomdb::error const& failure) {
        throw report_of(failure);
    } catch (std::bad_alloc const&) {
        throw command_error((request.paths.size() > 1 ? "the files do" : "'" + request.paths[0] + "' does") +
                            " not fit into memory; \\copy reads files of any size");
    }
}

void commands::import_file(command_call const& call) {
    auto words = call.words();
    if (words.empty()) throw command_error("say \\import FILE [TABLE] [OPTION=VALUE ...]");
    if (call.rest.ends_with(';') && !call.rest.ends_with("=;")) words.back().pop_back();
    import_request request{{path_of(words[0])}, {}, {}};
    for (std::string const& word : std::span(words).subspan(1)) {
        if (word.find('=') != word.npos && !word.starts_with('"')) request.options.push_back(word);
        else if (request.table.empty()) request.table = word;
        else throw command_error("too many arguments; put single quotes around a name with blanks");
    }
    run_import(call.sh, request);
}

}  // namespace phantomsql
