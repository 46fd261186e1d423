#pragma once

#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/http/result_lines.hpp>
#include <phantomdb/server/statement_log.hpp>

namespace phantomdb::server::http {

namespace {

char const* transaction_word(sql::transaction_status state) {
    if (state == sql::transaction_status::idle) return "idle";
    return state == sql::transaction_status::active ? "open" : "failed";
}

}  // namespace

void serve_query(api_call const& call) {
    logins::lease lease(call.sessions, call.head.token, call.talk.wire());
    sql::session& session = lease.session();
    json_body const body(call.talk, {"sql", "parameters", "max_rows", "analyze"});
    std::string const prefix = body.flag("analyze") ? "explain (analyze, format json) " : "";
    std::string const text = prefix + body.text("sql");
    auto const* const parameters = body.find("parameters");
    if (parameters && !parameters->is_array()) json_body::reject("parameters", "must be an array");

    json_lines_sink sink(session, body.count("max_rows", 0), [&](std::string_view piece, bool is_last) {
        call.talk.stream(json_lines_type, piece, is_last);
    });
    auto const report = [&](error failure) {
        ++call.context.counters.errors;
        log_failed_statement(call.context.log, session, text, failure);
        failure.position = std::max(0, failure.position - static_cast<int>(prefix.size()));
        sink.add(error_json(failure));
    };
    ++call.context.counters.statements;
    auto const started = std::chrono::steady_clock::now();
    try {
        if (parameters) run_with_parameters(session, text, parameters->get_array(), sink);
        else if (!prefix.empty()) run_with_parameters(session, text, {}, sink);  // refuses a second statement
        else session.run(text, sink);
    } catch (error const& failure) {
        report(failure);
    } catch (std::bad_alloc const&) {
        report(error(errc::out_of_memory, "out of memory"));
    }
    log_statement_if_slow(call.context.log, session, text, started);
    for (auto const& each : session.take_notifications())
        sink.add({{"notification", {{"channel", each->channel}, {"payload", each->payload}}}});
    sink.add({{"transaction", transaction_word(session.status())}});
    lease.release();
    sink.finish();
}

std::vector<std::vector<std::string>> text_rows(sql::session& session, std::string_view script) {
    struct collector final : sql::result_sink {
        sql::session const* source = nullptr;
        std::vector<sql::result_column> const* described = nullptr;
        std::vector<std::vector<std::string>> all;

        void begin_rows(std::vector<sql::result_column> const& columns) override { described = &columns; }
        bool rows(sql::row_block const& block) override {
            for (std::size_t row = 0; row < block.rows; ++row) {
                auto& cells = all.emplace_back(described->size());
                for (std::size_t i = 0; i < cells.size(); ++i) {
                    if (!is_null_cell(block, i, row))
                        append_text(cells[i], (*described)[i].type, block.columns[i][row], source->formats());
                }
            }
            return true;
        }
    } sink;
    sink.source = &session;
    session.run(script, sink);
    return std::move(sink.all);
}

}  // namespace phantomdb::server::http
