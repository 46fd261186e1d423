/// @file Implements the cursors of PL/pgSQL. They are portals of the session. See `frame::open_query` for when their rows are computed.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/routine/short_loops.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

/// Of a cursor that is open. 22004, 34000.
std::string frame::cursor_name(step const& now) const {
    value const& held = slots_[now.variables[0]].scalar;
    if (held.is_null())
        throw error(errc::null_value_not_allowed,
                    "cursor variable \"" + code_.variables[now.variables[0]].name + "\" is null");
    std::string name(held.raw().t);
    if (!session_.client.portals.contains(name))
        throw error(errc::invalid_cursor_name, "cursor \"" + name + "\" does not exist");
    return name;
}

std::string frame::unnamed_cursor() {
    return "<unnamed portal " + std::to_string(++session_.routines.unnamed_cursors) + ">";
}

std::shared_ptr<portal> frame::portal_of(step const& now, query_result const& answer) {
    auto shown = std::make_shared<prepared_statement>();
    shown->script = now.subject->script;
    shown->parsed = now.subject->parsed;
    auto cursor = std::make_shared<portal>();
    cursor->statement = std::move(shown);
    cursor->columns = answer.columns;
    cursor->rows =
        answer.pending ? answer.pending : std::make_shared<portal_rows>(answer.columns, session_.facts.spill);
    cursor->returns_rows = cursor->has_begun = true;
    cursor->tag = "SELECT 0";
    cursor->scrollable = now.what != step::kind::for_query && !now.flag;
    cursor->depth = session_.current.savepoints.size();
    std::vector<datum> values(answer.columns->size());
    std::vector<std::uint8_t> nulls(values.size());
    row_block row;
    row.rows = 1;
    for (std::size_t c = 0; c < values.size(); ++c) row.columns.push_back(&values[c]), row.nulls.push_back(&nulls[c]);
    for (std::size_t r = 0; r < answer.rows.size(); ++r) {
        for (std::size_t c = 0; c < values.size(); ++c)
            values[c] = answer.rows.at(r, c).value, nulls[c] = answer.rows.at(r, c).null;
        cursor->rows->append(row);
    }
    if (answer.failure) cursor->rows->end_with(*answer.failure);
    return cursor;
}

void frame::open(step const& now) {
    value& held = slots_[now.variables[0]].scalar;
    std::string const name = held.is_null() ? unnamed_cursor() : std::string(held.raw().t);
    if (session_.client.portals.contains(name))
        throw error(errc::duplicate_cursor, "cursor \"" + name + "\" already in use");
    if (variable const& meant = code_.variables[now.variables[0]]; meant.is_constant && held.is_null())
        throw error(error_in_assignment, "variable \"" + meant.name + "\" is declared CONSTANT");
    auto const& parameters = code_.variables[now.variables[0]].cursor_parameters;
    for (std::size_t i = 0; i < parameters.size(); ++i) assign_expression({parameters[i]}, *now.arguments[i]);
    now.subject->is_cursor = !now.is_dynamic && now.subject->parsed.node.is("SelectStmt");
    query_result const answer = all_rows(now, row_demand(row_demand::reader::cursor));
    auto cursor = portal_of(now, answer);
    if (now.subject->is_cursor) {
        auto const query = compile(session_, bound(*now.subject)->prepared);
        cursor->row_keys = query->bound.row_keys;
        note_origin(session_, *cursor, *query);
        cursor->rows->watch_formats(session_, *query);
    }
    if (!cursor->row_keys.empty()) {
        std::vector<result_column> visible = *answer.columns;
        visible.resize(cursor->row_keys.front().first_column);
        cursor->rows->show_columns(visible.size());
        cursor->columns = std::make_shared<std::vector<result_column> const>(std::move(visible));
    }
    session_.client.portals.emplace(name, std::move(cursor));
    held = value({type_id::text}, name);
}

query_result frame::fetch_from(std::string const& name, std::string const& command) {
    if (std::string const text = command + " FROM " + quote_name(name); last_fetch_.text() != text) {
        last_fetch_.script = parse(text);
        last_fetch_.parsed = last_fetch_.script.statements().front();
    }
    return run_prepared(last_fetch_, {}, SIZE_MAX, nullptr);
}

void frame::fetch(step const& now) {
    std::string const name = cursor_name(now);
    std::string command = std::string(now.title) + " " + now.words[0];
    if (now.subject) {
        nullable_datum const count = evaluate_as(*now.subject, type_id::int4);
        if (count.null) throw error(errc::null_value_not_allowed, "relative or absolute cursor position is null");
        command += " " + std::to_string(count.value.i);
    }
    query_result const answer = fetch_from(name, command);
    if (!now.into.empty()) assign_row(now.into, answer, 0);
    set_found((row_count_ = answer.count) > 0);
}

namespace {

/// PostgreSQL reads the rows of a FOR loop over a query ahead, in batches of these sizes, unless the loop could commit.
constexpr std::size_t first_loop_batch = 10, later_loop_batch = 50;

}  // namespace

frame::outcome frame::fetch_loop(step const& now, std::string const& name, bool reads_ahead) {
    struct closing {
        frame& of;
        std::string name;
        ~closing() { of.session_.client.portals.erase(name), of.loop_cursors_.pop_back(); }
    } const cursor{*this, loop_cursors_.emplace_back(name)};
    query_result batch;
    std::size_t row = 0;
    return iterate(now, [&] {
        if (row == batch.rows.size()) {
            bool const is_first = !batch.columns;
            std::size_t const wanted = !reads_ahead ? 1 : is_first ? first_loop_batch : later_loop_batch;
            batch = fetch_from(cursor.name, "FETCH " + std::to_string(wanted));
            row = 0;
            if (batch.rows.size() == 0 && is_first) assign_row(now.into, batch, 0);
            if (batch.rows.size() == 0) return false;
        }
        return assign_row(now.into, batch, row++), true;
    });
}

frame::outcome frame::for_cursor(step const& now) {
    open(now);
    return fetch_loop(now, cursor_name(now), false);
}

frame::outcome frame::for_query(step const& now) {
    query_result answer = all_rows(now, row_demand(row_demand::reader::loop));
    if (auto const known = answer.pending && !now.is_dynamic && !may_commit ? bound(*now.subject) : nullptr;
        known && known->prepared.compiled && only_locks_rows(*known->prepared.compiled)) {
        std::vector<nullable_datum> parameters;
        for (auto const source : known->sources) parameters.push_back(parameter(source));
        query_result first =
            run_prepared(first_rows_of(known->prepared, first_loop_batch), parameters, SIZE_MAX, known.get());
        if (first.rows.size() < first_loop_batch || is_limited_to(*known->prepared.compiled, first_loop_batch))
            answer = std::move(first);
    }
    if (answer.pending || answer.failure) {
        std::string const name = unnamed_cursor();
        session_.client.portals.emplace(name, portal_of(now, answer));
        return fetch_loop(now, name, !may_commit);
    }
    if (answer.rows.size() == 0) assign_row(now.into, answer, 0);
    std::size_t row = 0;
    return iterate(now, [&] { return row < answer.rows.size() && (assign_row(now.into, answer, row++), true); });
}

}  // namespace phantomdb::sql::pl
