#pragma once

#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/target_columns.hpp>

#include <charconv>

namespace phantomdb::server::http {

namespace {

/// Types are found from all rows, so the whole file is in memory.
constexpr std::size_t import_limit_bytes = std::size_t{256} << 20;

std::string enclosed_in(char quote, std::string_view text) {
    std::string result(1, quote);
    for (char const c : text) result.append(c == quote || (quote == '\'' && c == '\\') ? 2 : 1, c);
    return result + quote;
}

/// The table as SQL.
std::string import_target(request const& head) {
    std::string const schema_name = head.parameter("schema").value_or(""), table = head.parameter("table").value_or("");
    auto const file = head.parameter("file");
    if (table.empty() && !file) throw refusal(status::bad_request, "specify ?table=NAME or ?file=NAME");
    return (schema_name.empty() ? "" : enclosed_in('"', schema_name) + '.') +
           (table.empty() ? sql::import_table_name(*file) : enclosed_in('"', table));
}

sql::import_options import_options_of(request const& head) {
    sql::import_options options;
    for (auto const& [name, text] : head.query) {
        check_utf8(name + '=' + text);
        if (name != "schema" && name != "table" && name != "file" && name != "preview") options.set(name + '=' + text);
    }
    return options;
}

/// None where there is no such table.
std::vector<sql::import_column> existing_columns(sql::session& session, std::string const& table) {
    std::string const select = sql::import_columns_query('E' + enclosed_in('\'', table));
    std::vector<sql::import_column> columns;
    for (auto const& row : text_rows(session, select)) columns.push_back({row[0], {}, row[1]});
    return columns;
}

boost::json::object layout_json(sql::import_layout const& layout) {
    boost::json::array columns, first_rows;
    for (auto const& column : layout.columns)
        columns.push_back(boost::json::object{{"name", column.name}, {"type", column.type}});
    for (auto const& row : layout.first_rows) {
        boost::json::array cells;
        for (auto const& cell : row) cells.push_back(cell ? boost::json::value(*cell) : boost::json::value());
        first_rows.push_back(std::move(cells));
    }
    return {{"summary", layout.summary},
            {"rows", layout.rows},
            {"columns", std::move(columns)},
            {"first_rows", std::move(first_rows)},
            {"notes", boost::json::array(layout.notes.begin(), layout.notes.end())}};
}

void load_file(sql::session& session, sql::file_import& file, std::string const& script) {
    struct feeder final : sql::result_sink {
        sql::file_import* source = nullptr;
        void begin_rows(std::vector<sql::result_column> const&) override {}
        bool rows(sql::row_block const&) override { return true; }
        void begin_copy_in(sql::copy_request const&) override {}
        bool copy_in(std::string& piece) override { return source->next_rows(piece); }
    } sink;
    sink.source = &file;
    try {
        session.run(script, sink);
    } catch (error& failure) {
        // COPY counts the rows it was given; the user needs the line of the file.
        constexpr std::string_view mark = ", line ";
        std::string& where = failure.context;
        if (auto const place = where.find(mark); where.starts_with("COPY ") && place != where.npos) {
            std::size_t row = 0;
            char const* const rest =
                std::from_chars(where.data() + place + mark.size(), where.data() + where.size(), row).ptr;
            if (auto const line = file.line_of_row(row)) where = "line " + std::to_string(line) + " of the file" + rest;
        }
        throw;
    }
}

}  // namespace

void serve_import(api_call const& call) {
    logins::lease lease(call.sessions, call.head.token, call.talk.wire());
    std::string const bytes = call.talk.body(import_limit_bytes);
    auto const options = import_options_of(call.head);
    std::string const table = import_target(call.head);
    auto const existing = existing_columns(lease.session(), table);
    sql::file_import file(bytes, options, existing);
    std::string const definition = existing.empty() ? file.create_table(table) : "";
    bool const loads = !call.head.parameter("preview");
    // One script is one transaction: a file that fails leaves no table.
    if (loads) load_file(lease.session(), file, definition + ";\n" + file.copy_statement(table));
    lease.release();
    auto answer = layout_json(file.layout());
    answer["table"] = table;
    answer["create"] = definition;
    answer["loaded"] = loads;
    respond_json(call.talk, answer);
}

}  // namespace phantomdb::server::http
