// Files become tables. <phantomdb/sql/import/file_import.hpp> reads them; this shows, asks and loads.

#include "commands.hpp"
#include "import_notes.hpp"
#include "progress_line.hpp"
#include "protected_files.hpp"
#include "queries.hpp"
#include "report_text.hpp"
#include "result_output.hpp"

#include <phantomdb/formats/path_patterns.hpp>
#include <phantomdb/sql/import/import_sources.hpp>
#include <phantomdb/sql/import/table_contents.hpp>
#include <phantomdb/sql/import/target_columns.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <new>

namespace phantomsql {
namespace {

namespace sql = phantomdb::sql;

void stop_import_if_interrupted() {
    if (was_interrupted) throw report{"ERROR", "57014", "canceling statement due to user request", {}, {}, {}};
}

struct import_feed final : result_output {
    import_feed(shell& owner, sql::file_import& source, std::string const& source_name, progress_line& line)
        : result_output(owner), file(source), name(source_name), progress(line) {}
    bool copy_in(std::string& bytes) override {
        stop_import_if_interrupted();
        try {
            if (!file.next_rows(bytes)) return false;
        } catch (phantomdb::error& failure) {
            failure.message = name + ": " + failure.message;
            throw report_of(failure);
        }
        if (progress.is_enabled()) {
            sent_rows += static_cast<std::size_t>(std::ranges::count(bytes, '\n'));
            progress.show("Loading", name, phantomdb::formats::share_of(sent_rows, file.layout().rows));
        }
        return true;
    }
    void notice(report const& said) override {
        progress.clear();
        result_output::notice(said);
    }
    void complete(std::string_view tag) override { count = tag.substr(tag.find(' ') + 1); }

    sql::file_import& file;
    std::string const& name;
    progress_line& progress;
    std::size_t sent_rows = 0;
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
    failure.context = failure.context.substr(0, copy) + path + ", " + file.place_of_row(row) + rest;
}

std::string counted_rows(std::string const& count) { return count + (count == "1" ? " row" : " rows"); }

/// A table, and the files that go into it.
struct table_import {
    std::string table;
    bool is_new = false;
    bool has_company = false;  ///< The command has several sources, so notes must name theirs.
    std::vector<std::string> paths;
    std::vector<sql::file_import> files;  ///< There is one for each path.
};

/// Expands patterns, and returns each table in each file.
std::vector<sql::import_source> open_sources(import_request const& request, sql::import_control const& control) {
    sql::import_options options;
    for (std::string const& option : request.options) options.set(option);
    std::vector<sql::import_source> sources;
    for (std::string const& pattern : request.paths) {
        std::error_code ignored;
        bool const is_path = pattern == "-" || std::filesystem::exists(pattern, ignored);
        auto const paths = is_path ? std::vector{pattern}
                                   : phantomdb::formats::matching_files(pattern, [] { stop_import_if_interrupted(); });
        if (paths.empty()) throw command_error("cannot read '" + pattern + "': No such file or directory");
        for (std::string const& path : paths) {
            protect_input(path);
            for (auto& source :
                 path == "-" ? sql::open_import_stdin(options, control) : sql::open_import_file(path, options, control))
                sources.push_back(std::move(source));
        }
    }
    return sources;
}

table_import read_files(shell& sh, import_request const& request, std::vector<sql::import_source> const& sources,
                        sql::import_control const& control) {
    std::vector<std::string> paths;
    for (sql::import_source const& source : sources) paths.push_back(source.name);
    std::string const table = request.table.empty() ? sql::import_table_name(sources[0]) : request.table;
    auto const existing = columns_of_table(sh.connection(), table);
    if (request.table.empty() && !existing.empty()) {
        throw report{"ERROR",
                     "42P07",
                     "the table " + table + " already exists",
                     {},
                     "Name it to add the rows to it, or name a new one: \\import FILE TABLE, or --table TABLE.",
                     {}};
    }
    return {table, existing.empty(), false, paths, sql::file_import::for_one_table(sources, existing, control)};
}

/// Removes the empty files, which cannot become tables of their own, unless there are no others.
void skip_empty_files(std::vector<sql::import_source>& sources, import_notes& notes) {
    auto const is_empty = [](sql::import_source const& source) { return source.contents->is_empty(); };
    if (std::ranges::all_of(sources, is_empty)) return;
    for (sql::import_source const& source : sources) {
        if (!is_empty(source)) continue;
        notes.add(source.name, source.contents->notes);
        notes.add(source.name, std::vector<std::string>{sql::importing::empty_file_note});
    }
    std::erase_if(sources, is_empty);
}

std::vector<table_import> plan_tables(shell& sh, import_request const& request, import_notes& notes) {
    progress_line progress(sh.quiet);
    sql::import_control control;
    control.progress = [&](sql::import_progress const& state) {
        stop_import_if_interrupted();
        progress.show(state.step, state.file, state.share);
    };
    control.needs_first_rows = sh.input.is_interactive;
    auto sources = open_sources(request, control);
    bool const has_company = sources.size() > 1;
    std::vector<table_import> plans;
    if (request.table.empty()) {
        skip_empty_files(sources, notes);
        sql::require_distinct_table_names(sources);
        for (sql::import_source const& source : sources) plans.push_back(read_files(sh, request, {source}, control));
    } else {
        plans.push_back(read_files(sh, request, sources, control));
    }
    for (table_import& plan : plans) plan.has_company = has_company;
    return plans;
}

void add_notes(import_notes& notes, table_import const& plan, std::size_t file, std::size_t first) {
    notes.add(plan.has_company ? plan.paths[file] : "", std::span(plan.files[file].layout().notes).subspan(first));
}

/// Returns the number of rows.
std::size_t show_plan(shell& sh, import_request const& request, table_import const& plan, import_notes& notes) {
    std::size_t rows = 0;
    for (std::size_t n = 0; n < plan.files.size(); ++n) {
        sql::import_layout const& layout = plan.files[n].layout();
        rows += layout.rows;
        if (!sh.quiet) std::cerr << sh.input.source << plan.paths[n] << ": " << layout.summary << "\n";
        if (sh.input.is_interactive) {
            std::cout << "\n" << (plan.is_new && n == 0 ? plan.files[n].create_table(plan.table) + ";\n\n" : "");
            show_first_rows(layout);
        }
        add_notes(notes, plan, n, 0);
    }
    if (request.table.empty() && plan.table.starts_with('"') &&
        sql::import_name_needs_quotes(plan.table.substr(1, plan.table.size() - 2)))
        notes.add({}, std::vector{"table " + plan.table + " needs its double quotes in SQL"});
    return rows;
}

/// Shows all tables, and returns false if the user declines them.
bool show_and_ask(shell& sh, import_request const& request, std::span<table_import const> plans, import_notes& notes) {
    std::size_t rows = 0;
    for (table_import const& plan : plans) rows += show_plan(sh, request, plan, notes);
    notes.tell(sh);
    if (!sh.input.is_interactive || !request.asks) return true;
    std::string const destination = plans.size() == 1 ? plans[0].table : std::to_string(plans.size()) + " tables";
    std::string answer;
    bool const is_accepted = !was_interrupted &&
                             ask_user((plans[0].is_new ? "Load " : "Add ") + counted_rows(std::to_string(rows)) +
                                          (plans[0].is_new ? " into " : " to ") + destination + "? [Y/n] ",
                                      answer) &&
                             std::string_view("yes").starts_with(lowered(answer));
    if (!is_accepted) std::cout << "Nothing was loaded into " << destination << ". \\h import lists the options.\n";
    return is_accepted;
}

/// Returns the number of rows that arrived.
std::size_t load_table(shell& sh, table_import& plan, progress_line& progress, import_notes& notes) {
    if (plan.is_new) query(sh.connection(), plan.files[0].create_table(plan.table), {});
    std::size_t rows = 0;
    for (std::size_t n = 0; n < plan.files.size(); ++n) {
        import_feed feed(sh, plan.files[n], plan.paths[n], progress);
        std::size_t const told_notes = plan.files[n].layout().notes.size();
        try {
            sh.connection().run(plan.files[n].copy_statement(plan.table), feed);
        } catch (report& failure) {
            name_line_of_file(failure, plan.files[n], plan.paths[n]);
            throw;
        }
        rows += std::stoull(feed.count);
        add_notes(notes, plan, n, told_notes);
    }
    return rows;
}

void import_files(shell& sh, import_request const& request) {
    import_notes notes;
    std::vector<table_import> plans = plan_tables(sh, request, notes);
    // The question comes before the transaction, so that no lock is held while the user reads.
    if (!show_and_ask(sh, request, plans, notes)) return;
    std::vector<std::string> counts;
    {
        progress_line progress(sh.quiet);
        all_or_nothing(sh.connection(), [&] {
            for (table_import& plan : plans) counts.push_back(std::to_string(load_table(sh, plan, progress, notes)));
        });
    }
    notes.tell(sh);
    sh.set_variable("ROW_COUNT", counts.back());
    for (std::size_t n = 0; n < plans.size() && !sh.quiet; ++n)
        std::cerr << sh.input.source << "Loaded " << counted_rows(counts[n]) << " into " << plans[n].table << ".\n";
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
