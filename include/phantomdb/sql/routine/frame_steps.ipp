/// @file Implements how a `frame` goes through the steps of its program.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/value/array.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace phantomdb::sql::pl {

void frame::run() {
    try {
        if (run_steps(code_.body) == outcome::finish || code_.routine->returns_set || code_.returns_void()) return;
        line_ = 0;
        if (code_.outputs.empty())
            throw error(no_return_statement, std::string("control reached end of ") +
                                                 (code_.is_trigger() ? "trigger procedure" : "function") +
                                                 " without RETURN");
        set_result(nullptr);
    } catch (error& wrong) {
        add_own_context(wrong);
        throw;
    }
}

frame::outcome frame::run_steps(std::vector<step> const& steps) {
    constexpr std::size_t reserve_bytes = 256 * 1024;  // for the statements of the innermost call
    if (stack_left() < reserve_bytes) throw error(errc::statement_too_complex, "stack depth limit exceeded");
    session_.cancel.check();
    for (step const& now : steps) {
        line_ = now.line, doing_ = now.title;
        memory_.reset();
        if (outcome const ended = run_step(now); ended != outcome::next) return ended;
    }
    return outcome::next;
}

frame::outcome frame::run_step(step const& now) {
    using kind = step::kind;
    switch (now.what) {
        case kind::block: return block(now);
        case kind::assign: assign_expression(now.into[0], *now.subject); break;
        case kind::choose: return choose(now);
        case kind::loop: return iterate(now, [&] { return !now.subject || holds(*now.subject); });
        case kind::for_range: return for_range(now);
        case kind::for_query: return for_query(now);
        case kind::for_cursor: return for_cursor(now);
        case kind::for_array: return for_array(now);
        case kind::leave:
            if (now.subject && !holds(*now.subject)) break;
            aimed_depth_ = now.number;
            return now.flag ? outcome::repeat : outcome::leave;
        case kind::return_value:
            if (!code_.routine->returns_set) set_result(now.subject);
            return outcome::finish;
        case kind::return_next: set_result(now.subject), on_row(); break;
        case kind::return_query: return_query(now); break;
        case kind::return_rows: return_rows(now); return outcome::finish;
        case kind::raise: raise(now); break;
        case kind::reraise:
            if (!handled_)
                throw error(no_active_handler, "RAISE without parameters cannot be used outside an exception handler");
            has_context_ = true;
            throw *handled_;
        case kind::assertion: assertion(now); break;
        case kind::execute: execute(now); break;
        case kind::perform: set_found((row_count_ = run_text(*now.subject, 0).count) > 0); break;
        case kind::diagnostics: diagnostics(now); break;
        case kind::open: open(now); break;
        case kind::fetch: fetch(now); break;
        case kind::close: close_cursor(session_, cursor_name(now)); break;
        case kind::end_transaction: end_transaction(now); break;
    }
    return outcome::next;
}

frame::outcome frame::block(step const& now) {
    doing_ = "during statement block local variable initialization";
    for (std::size_t const number : now.variables) {
        variable const& declared = code_.variables[number];
        line_ = declared.line;
        if (declared.initial) assign_expression({number}, *declared.initial);
        else if (declared.cursor_query) slots_[number].scalar = value({type_id::text}, declared.name);
        else assign({number}, {});
    }
    outcome const ended = now.branches.empty() ? run_steps(now.body) : guarded_block(now);
    return ended == outcome::leave && aimed_depth_ == now.depth ? outcome::next : ended;
}

frame::outcome frame::choose(step const& now) {
    if (now.subject && bound(*now.subject)->simple) {
        typed_datum const subject = evaluate(*now.subject);
        assign_fields(now.into[0].variable, now.subject->bound->columns,
                      [&](std::size_t) { return converted(subject, now.subject->bound->columns->front().type); });
    } else if (now.subject) {
        assign_row(now.into, run_text(*now.subject, 1), 0);
    }
    for (step::branch const& branch : now.branches) {
        if (!branch.condition || holds(*branch.condition)) return run_steps(branch.body);
    }
    if (now.flag) throw error(case_not_found, "case not found").with_hint("CASE statement is missing ELSE part.");
    return outcome::next;
}

frame::outcome frame::iterate(step const& now, function_ref<bool()> advance) {
    bool has_run = false;
    outcome ended = outcome::next;
    while (ended == outcome::next && advance()) {
        has_run = true;
        ended = run_steps(now.body);
        if (ended == outcome::repeat && aimed_depth_ == now.depth) ended = outcome::next;
        line_ = now.line, doing_ = now.title;
        memory_.reset();
    }
    if (now.what != step::kind::loop) set_found(has_run);
    return ended == outcome::leave && aimed_depth_ == now.depth ? outcome::next : ended;
}

frame::outcome frame::for_range(step const& now) {
    auto const number = [&](std::size_t place, std::string const& what) {
        nullable_datum const cell = evaluate_as(*now.arguments[place], type_id::int4);
        if (cell.null) throw error(errc::null_value_not_allowed, what + " of FOR loop cannot be null");
        return cell.value.i;
    };
    std::int64_t at = number(0, "lower bound");
    std::int64_t const last = number(1, "upper bound"), by = now.arguments.size() > 2 ? number(2, "BY value") : 1;
    if (by <= 0) throw error(errc::invalid_parameter_value, "BY value of FOR loop must be greater than zero");
    value& counter = slots_[now.into[0].variable].scalar;
    return iterate(now, [&counter, &at, last, by, is_reverse = now.flag] {
        if (is_reverse ? at < last : at > last) return false;
        counter.assign_integer(type_id::int4, at);
        at += is_reverse ? -by : by;
        return true;
    });
}

frame::outcome frame::for_array(step const& now) {
    typed_datum const given = evaluate(*now.subject);
    if (given.cell.null) throw error(errc::null_value_not_allowed, "FOREACH expression must not be null");
    if (!is_array(given.type.id))
        throw error(errc::datatype_mismatch,
                    "FOREACH expression must yield an array, not type " + type_in_message(session_, given.type));
    std::string const bytes(given.cell.value.t);
    array_value const elements(bytes);
    std::vector<array_dimension> slice = elements.shape();
    if (static_cast<std::size_t>(now.number) > slice.size())
        throw error(errc::array_subscript_error, "slice dimension (" + std::to_string(now.number) +
                                                     ") is out of the valid range 0.." + std::to_string(slice.size()));
    if ((now.into.size() == 1 && is_array(code_.variables[now.into[0].variable].declared.type.id)) != (now.number > 0))
        throw error(errc::datatype_mismatch, now.number > 0 ? "FOREACH ... SLICE loop variable must be of an array type"
                                                            : "FOREACH loop variable must not be of an array type");
    slice.erase(slice.begin(), slice.end() - now.number);
    std::size_t at = 0, length = 1;
    for (array_dimension const dimension : slice) length *= static_cast<std::size_t>(dimension.length);
    return iterate(now, [&] {
        if (at == elements.size()) return false;
        if (slice.empty()) return assign_apart(now.into, {element_of(given.type), elements[at++]}), true;
        array_builder part(elements.element_type());
        while (part.size() < length) part.add(elements[at++]);
        assign(now.into[0], {given.type, datum{std::string_view(part.take(slice))}});
        return true;
    });
}

/// From `text`, or where that is null from the output parameters.
void frame::set_result(sql_text* text) {
    if (text && code_.is_trigger() && !text->records.empty() && chosen_record(*text) <= program::old_row) {
        returned_ = chosen_record(*text);  // spares a copy
    } else if (text) {
        assign_expression({program::result}, *text);
    } else if (code_.outputs.size() == 1 && !code_.routine->is_procedure) {
        slots_[program::result] = slots_[code_.outputs[0]];
    } else if (!code_.outputs.empty()) {
        record_variable& row = record(program::result);
        row.is_present = true;
        for (std::size_t i = 0; i < code_.outputs.size(); ++i) {
            slot const& output = slots_[code_.outputs[i]];
            row.fields[i] = output.record.is_present
                                ? value_of_record(code_.variables[code_.outputs[i]].declared, output.record)
                                : output.scalar;
        }
    }
}

void frame::return_query(step const& now) {
    query_result const answer = all_rows(now, SIZE_MAX);
    require_result_shape(*answer.columns);
    std::vector<destination> const result{{program::result}};
    for (std::size_t row = 0; row < answer.rows.size(); ++row) assign_row(result, answer, row), on_row();
    set_found((row_count_ = static_cast<std::int64_t>(answer.rows.size())) > 0);
}

void frame::return_rows(step const& now) {
    if (!now.subject) return require_sql_result(nullptr);
    auto const known = bound(*now.subject);
    require_sql_result(known->columns.get());
    bool const is_set = code_.routine->returns_set;
    if (known->simple && !is_set && (!is_record({program::result}) || is_whole_result(*known->columns)))
        return assign({program::result}, evaluate(*now.subject));
    return_answer(run_text(*now.subject, is_set ? SIZE_MAX : 1));
}

void frame::return_answer(query_result const& answer) {
    bool const is_set = code_.routine->returns_set;
    auto const& last = code_.body.back().subject->bound;
    schema::object_id const domain = last ? last->value_domain : 0;
    std::vector<destination> const result{{program::result}};
    for (std::size_t row = 0; row < answer.rows.size(); ++row) {
        if (is_whole_result(*answer.columns))
            assign(result[0], {answer.rows.types()[0], answer.rows.at(row, 0), domain});
        else assign_row(result, answer, row);
        if (is_set) on_row();
    }
}

void frame::end_transaction(step const& now) {
    if (!may_commit) throw error(invalid_transaction_termination, "invalid transaction termination");
    if (guarded_blocks_ > 0)
        throw error(invalid_transaction_termination,
                    std::string(now.flag ? "cannot commit" : "cannot roll back") + " while a subtransaction is active");
    for (frame const* running = this; running != nullptr; running = running->caller) {
        for (std::string const& name : running->loop_cursors_) {  // their loops go on
            auto const named = session_.client.portals.find(name);
            if (named == session_.client.portals.end()) continue;
            auto const cursor = named->second;
            cursor->rows->complete();
            cursor->hold = cursor->committed = true;
        }
    }
    auto modes =
        std::tie(session_.modes.level, session_.modes.level_name, session_.modes.read_only, session_.modes.deferrable);
    std::tuple<mvcc::isolation, std::string_view, bool, bool> const before = modes;
    if (now.flag) session_.commit();
    else session_.rollback();
    session_.begin(block_state::implicit);
    if (now.number != 0) modes = before;
    session_.start_statement();
}

}  // namespace phantomdb::sql::pl
