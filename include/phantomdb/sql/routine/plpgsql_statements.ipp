/// @file Implements the parsing of the statements of PL/pgSQL that contain no others.
#pragma once

#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/plpgsql_parser.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

std::string plpgsql_parser::read_string() {
    std::size_t const first = at_;
    if (!sees_string()) fail();
    while (sees_string()) ++at_;  // it may go on in the next line
    return std::string(parse_expression(text_since(first)).root["sval"].text("sval"));
}

sqlstate plpgsql_parser::read_sqlstate() {
    auto const state = written_sqlstate(read_string());
    if (!state) --at_, fail("invalid SQLSTATE code");
    return *state;
}

std::string plpgsql_parser::read_until(word_list stops) {
    std::size_t const first = at_;
    auto const is_field = [&] { return at_ > first && tokens_[at_ - 1].is('.') && sees_name(); };
    for (int depth = 0; depth > 0 || !sees_any(stops) || is_field(); ++at_) {
        depth += sees_any({"(", "["}) - sees_any({")", "]"});
        if (depth < 0 || (depth > 0 && sees(";"))) fail("mismatched parentheses");
        if (sees(";") || peek().text.empty()) fail();
    }
    if (at_ == first) fail("missing expression");
    return text_since(first);
}

destination plpgsql_parser::read_destination() {
    std::size_t const first = at_;
    return writable(find(read_dotted_name()), first);
}

destination plpgsql_parser::writable(std::optional<destination> const& named, std::size_t first) {
    if (!named) throw error(errc::syntax_error, "\"" + text_since(first) + "\" is not a known variable");
    if (variable const& meant = code_.variables[named->variable]; meant.is_constant)
        throw error(error_in_assignment, "variable \"" + meant.name + "\" is declared CONSTANT");
    return *named;
}

std::vector<destination> plpgsql_parser::read_destinations() {
    std::vector<destination> all{read_destination()};
    while (accept(",")) all.push_back(read_destination());
    return all;
}

void plpgsql_parser::read_simple_statement(step& into) {
    if (sees_assignment()) return read_assignment(into);
    if (sees_any({"exit", "continue"})) return read_leave(into);
    if (sees_any({"fetch", "move"})) return read_fetch(into);
    if (accept("return")) return read_return(into);
    if (accept("raise")) return read_raise(into);
    if (accept("get")) return read_diagnostics(into);
    if (accept("execute")) return read_execute(into);
    if (accept("open")) return read_open(into);
    if (accept("close")) {
        into.what = step::kind::close, into.title = "CLOSE";
        read_cursor(into);
    } else if (accept("perform")) {
        into.what = step::kind::perform, into.title = "PERFORM";
        into.subject = add_statement("SELECT " + read_until({";"}));
    } else if (accept("assert")) {
        into.what = step::kind::assertion, into.title = "ASSERT";
        into.subject = read_expression({",", ";"});
        if (accept(",")) into.arguments.push_back(read_expression({";"}));
    } else if (sees_any({"commit", "rollback"})) {
        into.flag = read_name() == "commit";
        into.what = step::kind::end_transaction, into.title = into.flag ? "COMMIT" : "ROLLBACK";
        if (accept("and")) into.number = !accept("no"), expect("chain");
    } else {
        read_sql(into);
    }
}

bool plpgsql_parser::sees_assignment() const {
    std::size_t ahead = 1;
    while (sees(".", ahead)) ahead += 2;
    return sees_name() && sees_any({":=", "=", "["}, ahead);
}

void plpgsql_parser::read_assignment(step& into) {
    into.what = step::kind::assign, into.title = "assignment";
    std::size_t const first = at_;
    // The variable, or its field, is the longest known beginning of the name. Fields and subscripts may follow.
    auto parts = read_dotted_name();
    while (parts.size() > 2 && !find(parts)) parts.pop_back(), at_ -= 2;
    into.into.push_back(writable(find(parts), first));
    std::string left = "(" + text_since(first) + ")";
    bool const has_subscripts = sees_any({"[", "."});
    if (has_subscripts) left += read_until({":=", "="});
    if (!accept_assignment()) fail();
    std::string const right = read_until({";"});
    into.subject = code_.add_expression(has_subscripts ? "phantom.assigned(" + left + ", (" + right + "))" : right);
    into.subject->context = "PL/pgSQL assignment \"" + text_since(first) + "\"";
}

void plpgsql_parser::read_return(step& into) {
    schema::routine_descriptor const& entry = *code_.routine;
    into.what = step::kind::return_value, into.title = "RETURN";
    if (accept("next")) into.what = step::kind::return_next, into.title = "RETURN NEXT";
    else if (!sees(";", 1) && accept("query")) into.what = step::kind::return_query, into.title = "RETURN QUERY";
    std::string const title(into.title);
    bool const ends = into.what == step::kind::return_value;
    if (!ends && !entry.returns_set)
        throw error(errc::datatype_mismatch, "cannot use " + title + " in a non-SETOF function");
    if (into.what == step::kind::return_query) return read_query(into, ";");
    std::string const without = entry.is_procedure             ? "a procedure"
                                : ends && entry.returns_set    ? "function returning set"
                                : !code_.outputs.empty()       ? "function with OUT parameters"
                                : ends && code_.returns_void() ? "function returning void"
                                                               : "";
    if (without.empty()) {
        into.subject = read_expression({";"});

    } else if (!sees(";")) {
        throw error(entry.is_procedure ? errc::syntax_error : errc::datatype_mismatch,
                    title + " cannot have a parameter in " + without)
            .with_hint(ends && entry.returns_set ? "Use RETURN NEXT or RETURN QUERY." : "");
    }
}

void plpgsql_parser::read_raise(step& into) {
    into.what = sees(";") ? step::kind::reraise : step::kind::raise, into.title = "RAISE";
    if (sees(";")) return;
    static constexpr std::string_view levels[] = {"exception", "debug", "log", "info", "notice", "warning"};
    auto const level = std::ranges::find_if(levels, [&](std::string_view word) { return accept(word); });
    into.number = level == std::end(levels) ? -1 : static_cast<int>(level - levels) - 1;
    into.words.resize(2);
    if (sees_string()) {
        into.flag = true;
        std::string const format = into.words[1] = read_string();
        while (accept(",")) into.arguments.push_back(read_expression({",", ";", "using"}));
        std::size_t places = 0;
        for (std::size_t i = 0; i < format.size(); ++i) {
            if (format[i] == '%' && format[++i] != '%') ++places;
        }
        if (places != into.arguments.size())
            throw error(errc::syntax_error, std::string(places > into.arguments.size() ? "too few" : "too many") +
                                                " parameters specified for RAISE");
    } else if (accept("sqlstate")) {
        into.words[0] = read_sqlstate().view();
    } else if (!sees("using")) {
        conditions_named(into.words[0] = read_name());
    }
    if (!accept("using")) return;
    do {
        if (!sees_any({"errcode", "message", "detail", "hint", "column", "constraint", "datatype", "table", "schema"}))
            fail("unrecognized RAISE statement option");
        into.words.push_back(read_name());
        if (!accept_assignment()) fail();
        into.arguments.push_back(read_expression({",", ";"}));
    } while (accept(","));
}

void plpgsql_parser::read_diagnostics(step& into) {
    into.flag = !accept("current") && accept("stacked");
    into.what = step::kind::diagnostics, into.title = into.flag ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS";
    expect("diagnostics");
    do {
        into.into.push_back(read_destination());
        if (!accept_assignment()) fail();
        bool const is_of_error = sees_any({"returned_sqlstate", "message_text", "pg_exception_detail",
                                           "pg_exception_hint", "pg_exception_context", "column_name",
                                           "constraint_name", "pg_datatype_name", "table_name", "schema_name"});
        if (!is_of_error && !sees_any({"row_count", "pg_context"})) fail("unrecognized GET DIAGNOSTICS item");
        std::string const item = into.words.emplace_back(read_name());
        if (is_of_error != into.flag && item != "pg_context")
            throw error(errc::syntax_error, "diagnostics item " + in_capitals(item) + " is not allowed in GET " +
                                                (into.flag ? "STACKED" : "CURRENT") + " DIAGNOSTICS");
    } while (accept(","));
}

/// A statement, or EXECUTE with its parameters.
void plpgsql_parser::read_query(step& into, std::string_view stop) {
    into.is_dynamic = accept("execute");
    into.subject = into.is_dynamic ? read_expression({stop, "using"}) : add_statement(read_until({stop}));
    if (!accept("using")) return;
    do into.arguments.push_back(read_expression({stop, ","}));
    while (accept(","));
}

void plpgsql_parser::read_execute(step& into) {
    into.what = step::kind::execute, into.title = "EXECUTE", into.is_dynamic = true;
    into.subject = read_expression({";", "into", "using"});
    for (;;) {
        if (into.into.empty() && accept("into")) {
            into.flag = accept("strict");
            into.into = read_destinations();
        } else if (into.arguments.empty() && accept("using")) {
            do into.arguments.push_back(read_expression({";", ",", "into"}));
            while (accept(","));
        } else {
            return;
        }
    }
}

/// INTO and its variables become blanks.
void plpgsql_parser::read_sql(step& into) {
    into.what = step::kind::execute, into.title = sees("call") ? "CALL" : sees("do") ? "DO" : "SQL statement";
    std::size_t const first = at_;
    std::size_t blank_from = 0, blank_to = 0;
    for (int atomic_depth = 0; !sees(";") || atomic_depth > 0;) {
        if (peek().text.empty()) fail();
        if (sees("begin") && sees("atomic", 1)) ++atomic_depth;
        else if (atomic_depth > 0) atomic_depth += sees("case") - sees("end");
        if (!sees("into") || tokens_[at_ - 1].is_word("insert") || tokens_[at_ - 1].is_word("merge")) {
            ++at_;
            continue;
        }
        if (!into.into.empty()) fail("INTO specified more than once");
        blank_from = tokens_[at_++].begin - tokens_[first].begin;
        into.flag = accept("strict");
        into.into = read_destinations();
        blank_to = tokens_[at_ - 1].end() - tokens_[first].begin;
    }
    std::string text = text_since(first);
    text.replace(blank_from, blank_to - blank_from, blank_to - blank_from, ' ');
    text.erase(text.find_last_not_of(" \t\r\n") + 1);
    into.subject = add_statement(text);
}

void plpgsql_parser::read_cursor(step& into) {
    auto const parts = read_dotted_name();
    auto const named = find(parts);
    if (!named) throw error(errc::syntax_error, "\"" + parts.back() + "\" is not a known variable");
    if (code_.variables[named->variable].declared.pseudo != schema::pseudo_type::refcursor)
        throw error(errc::datatype_mismatch, "variable \"" + parts.back() + "\" must be of type cursor or refcursor");
    into.variables.push_back(named->variable);
}

void plpgsql_parser::read_cursor_arguments(step& into) {
    variable const& cursor = code_.variables[into.variables[0]];
    std::string const shown = "cursor \"" + cursor.name + "\"";
    std::size_t const count = cursor.cursor_parameters.size();
    into.subject = cursor.cursor_query;
    into.flag = cursor.no_scroll;
    if (accept("(") != (count > 0))
        throw error(errc::syntax_error, shown + (count > 0 ? " has arguments" : " has no arguments"));
    into.arguments.resize(count);
    for (std::size_t i = 0; i < count; ++i) {
        std::size_t place = i;
        auto const name_there = [&] { return code_.variables[cursor.cursor_parameters[place]].name; };
        if (sees(":=", 1)) {
            std::string const name = read_name();
            expect(":=");
            for (place = 0; place < count && name_there() != name;) ++place;
            if (place == count) throw error(errc::syntax_error, shown + " has no argument named \"" + name + "\"");
        }
        if (into.arguments[place])
            throw error(errc::syntax_error,
                        "value for parameter \"" + name_there() + "\" of " + shown + " specified more than once");
        into.arguments[place] = read_expression({",", ")"});
        if (!accept(i + 1 < count ? "," : ")"))
            throw error(errc::syntax_error,
                        (i + 1 < count ? "not enough arguments for " : "too many arguments for ") + shown);
    }
}

void plpgsql_parser::read_open(step& into) {
    into.what = step::kind::open, into.title = "OPEN";
    read_cursor(into);
    if (code_.variables[into.variables[0]].cursor_query) return read_cursor_arguments(into);
    into.flag = accept("no");
    accept("scroll");
    expect("for");
    read_query(into, ";");
}

void plpgsql_parser::read_fetch(step& into) {
    bool const moves = read_name() == "move";
    into.what = step::kind::fetch, into.title = moves ? "MOVE" : "FETCH";
    std::string direction;
    if (!sees_any({";", "into"}, 1) && !sees(".", 1)) {
        if (sees_any({"next", "prior", "first", "last", "absolute", "relative", "forward", "backward"}))
            direction = read_name();
        if (accept("all")) direction += " all";
        else if (!sees_any({"from", "in"})) into.subject = read_expression({"from", "in"});
        if (!accept("from")) expect("in");
    }
    into.words.push_back(direction);
    read_cursor(into);
    if (moves) return;
    if (direction.ends_with("all") || (into.subject && direction != "absolute" && direction != "relative"))
        throw error(errc::feature_not_supported, "FETCH statement cannot return multiple rows");
    expect("into");
    into.into = read_destinations();
}

}  // namespace phantomdb::sql::pl
