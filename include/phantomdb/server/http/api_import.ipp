#pragma once

#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/sql/import/import_sources.hpp>
#include <phantomdb/sql/import/target_columns.hpp>

#include <charconv>

namespace phantomdb::server::http {

namespace {

/// The upload is held in memory. The same limit applies to what it unpacks to, since any role may send one.
constexpr std::size_t import_limit_bytes = std::size_t{256} << 20;

std::string enclosed_in(char quote, std::string_view text) {
    std::string result(1, quote);
    for (char const c : text) result.append(c == quote || (quote == '\'' && c == '\\') ? 2 : 1, c);
    return result + quote;
}

/// One table of a request, with the files that go into it.
struct import_target {
    std::string table;       ///< It is SQL.
    std::string definition;  ///< It is empty if the table exists.
    std::vector<std::string> names;
    std::vector<sql::file_import> files;
};

sql::import_options import_options_of(request const& head) {
    sql::import_options options;
    for (auto const& [name, text] : head.query) {
        std::string const assignment = std::string(name).append("=").append(text);
        check_utf8(assignment);
        if (name != "schema" && name != "table" && name != "file" && name != "preview") options.set(assignment);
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

std::vector<import_target> plan_import(api_call const& call, sql::session& session, std::string_view bytes) {
    auto const options = import_options_of(call.head);
    std::string const schema_name = call.head.parameter("schema").value_or(""),
                      table = call.head.parameter("table").value_or("");
    auto const file = call.head.parameter("file");
    if (table.empty() && !file) throw refusal(status::bad_request, "specify ?table=NAME or ?file=NAME");
    sql::import_control control;
    control.most_unpacked_bytes = import_limit_bytes;
    control.progress = [&](sql::import_progress const&) {
        if (call.talk.wire().is_closed_by_peer())
            throw error(errc::query_canceled, "the client left during its import");
    };
    auto sources = sql::open_import_bytes(file.value_or(""), bytes, options, control);
    std::vector<import_target> targets;
    auto const add_target = [&](std::string const& name, std::vector<sql::import_source> const& group) {
        import_target& target = targets.emplace_back();
        target.table = (schema_name.empty() ? "" : enclosed_in('"', schema_name) + '.') + name;
        auto const existing = existing_columns(session, target.table);
        if (!existing.empty() && group.size() < sources.size()) {
            throw error(errc::duplicate_table, "the table " + target.table + " already exists")
                .with_hint(
                    "To add rows to it, choose its part of the file with member=NAME, sheet=NAME or tables=NAME.");
        }
        for (sql::import_source const& source : group) target.names.push_back(source.name);
        target.files = sql::file_import::for_one_table(group, existing, control);
        if (existing.empty()) target.definition = target.files[0].create_table(target.table);
    };
    if (sources.size() == 1) sources[0].name.clear();  // The messages need not say which file they mean.
    if (!table.empty()) {
        add_target(enclosed_in('"', table), sources);
    } else {
        sql::require_distinct_table_names(sources);
        for (sql::import_source const& source : sources) add_target(sql::import_table_name(source), {source});
    }
    return targets;
}

/// Gives each COPY of a script the rows of the next file.
struct import_feeder final : sql::result_sink {
    std::vector<std::pair<sql::file_import*, std::string>> files;  ///< Each has its name.
    std::size_t begun = 0;

    void begin_rows(std::vector<sql::result_column> const& /*columns*/) override {}
    bool rows(sql::row_block const& /*block*/) override { return true; }
    void begin_copy_in(sql::copy_request const& /*request*/) override { ++begun; }
    bool copy_in(std::string& piece) override { return files.at(begun - 1).first->next_rows(piece); }
};

/// One script is one transaction, so a file that fails leaves no table.
void load_import(sql::session& session, std::vector<import_target>& targets) {
    import_feeder sink;
    std::string script;
    for (import_target& target : targets) {
        script += target.definition + ";\n";
        for (std::size_t n = 0; n < target.files.size(); ++n) {
            script += target.files[n].copy_statement(target.table) + ";\n";
            sink.files.emplace_back(&target.files[n], target.names[n].empty() ? "the file" : target.names[n]);
        }
    }
    try {
        session.run(script, sink);
    } catch (error& failure) {
        // COPY counts the rows it was given; the user needs the line of the file.
        constexpr std::string_view mark = ", line ";
        std::string& where = failure.context;
        if (auto const place = where.find(mark); sink.begun > 0 && where.starts_with("COPY ") && place != where.npos) {
            auto const& [file, name] = sink.files[sink.begun - 1];
            std::size_t row = 0;
            char const* const rest =
                std::from_chars(where.data() + place + mark.size(), where.data() + where.size(), row).ptr;
            if (file->line_of_row(row) != 0) where = file->place_of_row(row) + " of " + name + rest;
        }
        throw;
    }
}

/// The columns and first rows are those of the first file. The rest covers all files.
boost::json::object import_json(std::vector<import_target> const& targets) {
    sql::import_layout const& first = targets[0].files[0].layout();
    boost::json::array columns, first_rows, notes, tables;
    for (auto const& column : first.columns)
        columns.push_back(boost::json::object{{"name", column.name}, {"type", column.type}});
    for (auto const& row : first.first_rows) {
        boost::json::array cells;
        for (auto const& cell : row) cells.push_back(cell ? boost::json::value(*cell) : boost::json::value());
        first_rows.push_back(std::move(cells));
    }
    std::size_t all_rows = 0;
    std::string definitions;
    for (import_target const& target : targets) {
        std::size_t rows = 0;
        for (std::size_t n = 0; n < target.files.size(); ++n) {
            rows += target.files[n].layout().rows;
            for (std::string const& note : target.files[n].layout().notes)
                notes.emplace_back(target.names[n].empty() ? note : target.names[n] + ": " + note);
        }
        tables.push_back(boost::json::object{{"table", target.table}, {"rows", rows}});
        definitions += (definitions.empty() ? "" : ";\n") + target.definition;
        all_rows += rows;
    }
    std::size_t const parts = std::max(targets.size(), targets[0].files.size());
    std::string const count = std::to_string(parts) + (targets.size() > 1 ? " tables" : " parts");
    return {{"summary",
             parts == 1 ? first.summary : count + "; the first is " + targets[0].names[0] + ": " + first.summary},
            {"rows", all_rows},
            {"columns", std::move(columns)},
            {"first_rows", std::move(first_rows)},
            {"notes", std::move(notes)},
            {"table", targets[0].table},
            {"tables", std::move(tables)},
            {"create", definitions}};
}

}  // namespace

void serve_import(api_call const& call) {
    logins::lease lease(call.sessions, call.head.token, call.talk.wire());
    std::string const bytes = call.talk.body(import_limit_bytes);
    std::vector<import_target> targets = plan_import(call, lease.session(), bytes);
    bool const loads = !call.head.parameter("preview");
    if (loads) load_import(lease.session(), targets);
    lease.release();
    auto answer = import_json(targets);
    answer["loaded"] = loads;
    respond_json(call.talk, answer);
}

}  // namespace phantomdb::server::http
