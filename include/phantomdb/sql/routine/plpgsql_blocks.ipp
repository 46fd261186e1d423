/// @file Implements the parsing of blocks, declarations, branches and loops of PL/pgSQL.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/routine/plpgsql_parser.hpp>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

void parse_plpgsql(program& into, name_space const& names) { plpgsql_parser(into, names).parse_body(); }

void plpgsql_parser::parse_body() {
    try {
        while (accept("#")) {
            if (!accept("variable_conflict"))
                throw error(errc::feature_not_supported, "option #" + read_name() + " is not supported");
            if (accept("use_column")) code_.on_conflict = name_conflict::use_column;
            else if (accept("use_variable")) code_.on_conflict = name_conflict::use_variable;
            else expect("error");
        }
        read_block(code_.body.emplace_back(), read_label());
        accept(";");
        if (!peek().text.empty()) fail();
    } catch (error& wrong) {
        wrong.context =
            "compilation of PL/pgSQL function \"" + code_.routine->name + "\" near line " + std::to_string(line());
        throw;
    }
}

std::string plpgsql_parser::read_label() {
    if (!accept("<<")) return {};
    std::string label = read_name();
    expect(">>");
    return label;
}

void plpgsql_parser::read_end_label(std::string const& label) {
    if (!sees_name()) return;
    std::string const name = read_name();
    if (label.empty()) throw error(errc::syntax_error, "end label \"" + name + "\" specified for unlabeled block");
    if (name != label)
        throw error(errc::syntax_error, "end label \"" + name + "\" differs from block's label \"" + label + "\"");
}

void plpgsql_parser::read_block(step& into, std::string const& label) {
    visible_name const* const outer = code_.scope;
    enclosing_.push_back({label, false});
    into.depth = static_cast<int>(enclosing_.size());
    into.title = "statement block";
    while (accept("declare")) {
        while (!sees_any({"begin", "declare"})) read_declaration(into, label, outer);
    }
    into.line = line();
    expect("begin");
    into.body = read_statements();
    if (accept("exception")) read_handlers(into);
    expect("end");
    read_end_label(label);
    enclosing_.pop_back();
    code_.scope = outer;
}

void plpgsql_parser::read_declaration(step& block, std::string const& label, visible_name const* outer) {
    variable added;
    added.line = line();
    added.name = read_name();
    for (visible_name const* known = code_.scope; known != outer; known = known->previous) {
        if (known->name == added.name) --at_, fail("duplicate declaration");
    }
    if (accept("alias")) {
        expect("for");
        auto const parts = read_dotted_name();
        auto const meant = find(parts);
        if (!meant || !meant->field.empty())
            throw error(errc::undefined_object, "variable \"" + parts.back() + "\" does not exist");
        code_.add_name(added.name, label, meant->variable);
        return expect(";");
    }
    if (sees_any({"no", "scroll", "cursor"})) {
        read_cursor_declaration(added);
    } else {
        added.is_constant = accept("constant");
        added.column_collation = collation_of_type_ahead();
        added.declared = read_type({";", ":=", "=", "default", "not", "collate"});
        if (added.declared.is_generic() || added.declared.type.id == type_id::void_)
            throw error(errc::feature_not_supported, "variable \"" + added.name + "\" has pseudo-type " +
                                                         declared_type_text(names_, added.declared));
        if (accept("collate")) added.declared_collation = read_collation(added.declared.type.id);
        if (accept("not")) expect("null"), added.not_null = true;
        if (accept_assignment() || accept("default")) added.initial = read_expression({";"});
        if (added.not_null && !added.initial)
            throw error(errc::null_value_not_allowed,
                        "variable \"" + added.name + "\" must have a default value, since it's declared NOT NULL");
    }
    expect(";");
    block.variables.push_back(declare(added.name, label, added.declared));
    added.shape = code_.variables.back().shape;
    added.field_domains = code_.variables.back().field_domains;
    code_.variables.back() = std::move(added);
}

void plpgsql_parser::read_cursor_declaration(variable& cursor) {
    cursor.declared = {{type_id::text}, schema::pseudo_type::refcursor};
    cursor.no_scroll = accept("no");
    accept("scroll");
    expect("cursor");
    visible_name const* const outer = code_.scope;
    if (accept("(")) {
        do {
            std::string const name = read_name();
            cursor.cursor_parameters.push_back(declare(name, cursor.name, read_type({",", ")"})));
        } while (accept(","));
        expect(")");
    }
    if (!accept("is")) expect("for");
    cursor.cursor_query = add_statement(read_until({";"}));
    code_.scope = outer;
}

std::uint32_t plpgsql_parser::read_collation(type_id type) {
    std::string name;
    for (std::string const& part : read_dotted_name()) name += (name.empty() ? "" : ".") + quote_name(part);
    parsed_script const script = sql::parse("SELECT '' COLLATE " + name);
    ast const clause = script.statements().front().node.list("targetList").front()["val"];
    std::uint32_t const id = collation_named(names_, clause.list("collname"), 0).id;
    require_collatable(type, 0);
    return id;
}

/// Returns the collation of the column or variable that a following `name%TYPE` names, or 0. Consumes no token.
std::uint32_t plpgsql_parser::collation_of_type_ahead() {
    std::size_t const first = at_;
    auto const parts = read_dotted_name();
    bool const is_copied = accept("%") && accept("type");
    at_ = first;
    if (!is_copied) return 0;
    if (auto const like = find(parts); like && like->field.empty()) {
        variable const& model = code_.variables[like->variable];
        return model.declared_collation != 0 ? model.declared_collation : model.column_collation;
    }
    if (parts.size() < 2) return 0;
    auto const relation = names_.find(parts.size() > 2 ? parts[parts.size() - 3] : "", parts[parts.size() - 2]);
    auto const row = relation ? schema::describe_type(*names_.catalog, schema::row_type_id(relation->id)) : nullptr;
    if (!row) return 0;
    for (schema::column_descriptor const& column : *row->attributes) {
        if (!column.dropped && column.name == parts.back()) return column.collation.id;
    }
    return 0;
}

schema::declared_type plpgsql_parser::read_type(word_list stops) {
    std::size_t const first = at_;
    auto const parts = read_dotted_name();
    if (accept("%")) {
        if (accept("rowtype")) {
            auto const type = find_made_type(names_, parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
            if (type && type->attributes) return declared_row(type->id);
            auto const relation = names_.find(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
            if (!relation) throw error(errc::undefined_table, "relation \"" + parts.back() + "\" does not exist");
            return declared_row(schema::row_type_id(relation->id));
        }
        expect("type");
        if (auto const like = find(parts); like && like->field.empty()) return code_.variables[like->variable].declared;
    }
    at_ = first;
    parsed_script const script =
        parse("CREATE FUNCTION f() RETURNS " + read_until(stops));  // where the grammar takes %TYPE
    ast const definition = script.statements().front().node;
    if (definition.has("options") || definition.has("sql_body") || definition["returnType"].flag("setof")) fail();
    return declared_type_of(definition["returnType"], script.text(), names_);
}

void plpgsql_parser::read_handlers(step& block) {
    for (char const* name : {"sqlstate", "sqlerrm"}) block.into.push_back({declare(name, {}, {{type_id::text}})});
    expect("when");
    do {
        step::branch& handler = block.branches.emplace_back();
        do {
            if (accept("others")) handler.states.emplace_back();
            else if (accept("sqlstate")) handler.states.push_back(read_sqlstate());
            else
                for (sqlstate const state : conditions_named(read_name())) handler.states.push_back(state);
        } while (accept("or"));
        expect("then");
        handler.body = read_statements();
    } while (accept("when"));
}

std::vector<step> plpgsql_parser::read_statements() {
    constexpr int deepest = 500;  // the tree is also destroyed by recursion
    if (++nesting_ > deepest || stack_left() < 64 * 1024)
        throw error(errc::statement_too_complex, "stack depth limit exceeded");
    std::vector<step> steps;
    while (sees_assignment() || !sees_any({"end", "else", "elsif", "elseif", "when", "exception"})) {
        if (!accept("null")) {
            std::string const label = read_label();
            step& next = steps.emplace_back();
            next.line = line();
            if (sees_any({"declare", "begin"})) read_block(next, label);
            else if (sees_any({"loop", "while", "for", "foreach"})) read_loop(next, label);
            else if (!label.empty()) fail();
            else if (accept("if")) read_if(next);
            else if (accept("case")) read_case(next);
            else read_simple_statement(next);
        }
        expect(";");
    }
    --nesting_;
    return steps;
}

void plpgsql_parser::read_if(step& into) {
    into.what = step::kind::choose, into.title = "IF";
    do {
        sql_text* const condition = read_expression({"then"});
        expect("then");
        into.branches.push_back({condition, {}, read_statements()});
    } while (accept("elsif") || accept("elseif"));
    if (accept("else")) into.branches.push_back({nullptr, {}, read_statements()});
    expect("end"), expect("if");
}

void plpgsql_parser::read_case(step& into) {
    into.what = step::kind::choose, into.title = "CASE", into.flag = true;
    visible_name const* const outer = code_.scope;
    if (!sees("when")) {  // kept in a record, which takes whatever type the value has
        into.subject = code_.add_expression("(" + read_until({"when"}) + ") AS subject");
        into.into.push_back({declare("case of", {}, {.pseudo = schema::pseudo_type::record})});
    }
    while (accept("when")) {
        std::string const text = read_until({"then"});
        sql_text* const condition = code_.add_expression(into.subject ? "\"case of\".subject IN (" + text + ")" : text);
        expect("then");
        into.branches.push_back({condition, {}, read_statements()});
    }
    if (accept("else")) into.branches.push_back({nullptr, {}, read_statements()});
    expect("end"), expect("case");
    code_.scope = outer;
}

void plpgsql_parser::read_loop(step& into, std::string const& label) {
    visible_name const* const outer = code_.scope;
    into.what = step::kind::loop, into.title = "LOOP";
    if (accept("while")) {
        into.title = "WHILE";
        into.subject = read_expression({"loop"});
    } else if (accept("for")) {
        read_for(into, label);
    } else if (accept("foreach")) {
        into.what = step::kind::for_array, into.title = "FOREACH over array";
        into.into = read_destinations();
        if (accept("slice")) {
            if (peek().text.size() != 1 || peek().text[0] < '0' || peek().text[0] > '9') fail();
            into.number = tokens_[at_++].text[0] - '0';
        }
        expect("in"), expect("array");
        into.subject = read_expression({"loop"});
    }
    expect("loop");
    enclosing_.push_back({label, true});
    into.depth = static_cast<int>(enclosing_.size());
    into.body = read_statements();
    enclosing_.pop_back();
    expect("end"), expect("loop");
    read_end_label(label);
    code_.scope = outer;
}

/// Only what follows IN shows whether the loop declares its variable, so both parts are looked at twice.
void plpgsql_parser::read_for(step& into, std::string const& label) {
    std::size_t const first = at_;
    read_until({"in"});
    std::size_t const source = ++at_;
    auto const named = sees_name() ? find({read_name()}) : std::nullopt;
    bool const is_cursor = named && code_.variables[named->variable].declared.pseudo == schema::pseudo_type::refcursor;
    at_ = source;
    read_until({"..", "loop"});
    bool const is_range = sees("..");
    at_ = first;
    if (!is_range && !is_cursor) {
        if (!find(read_dotted_name()))
            throw error(errc::syntax_error,
                        "loop variable of loop over rows must be a record variable or list of scalar variables");
        at_ = first;
        into.into = read_destinations();
        expect("in");
        read_query(into, "loop");
        into.what = step::kind::for_query,
        into.title = into.is_dynamic ? "FOR over EXECUTE statement" : "FOR over SELECT rows";
        return;
    }
    std::string const name = read_name();
    expect("in");
    if (is_cursor) {
        into.what = step::kind::for_cursor, into.title = "FOR over cursor";
        if (!code_.variables[named->variable].cursor_query)
            throw error(errc::syntax_error, "cursor FOR loop must use a bound cursor variable");
        read_cursor(into);
        read_cursor_arguments(into);
        return into.into.push_back({declare(name, label, {.pseudo = schema::pseudo_type::record})});
    }
    into.what = step::kind::for_range, into.title = "FOR with integer loop variable";
    into.flag = accept("reverse");
    into.arguments.push_back(read_expression({".."}));
    expect("..");
    into.arguments.push_back(read_expression({"loop", "by"}));
    if (accept("by")) into.arguments.push_back(read_expression({"loop"}));
    into.into.push_back({declare(name, label, {{type_id::int4}})});
}

void plpgsql_parser::read_leave(step& into) {
    into.flag = read_name() == "continue";
    into.what = step::kind::leave, into.title = into.flag ? "CONTINUE" : "EXIT";
    std::string const label = sees_any({";", "when"}) ? "" : read_name();
    auto const meant = std::find_if(enclosing_.rbegin(), enclosing_.rend(), [&](enclosing const& around) {
        return label.empty() ? around.is_loop : around.label == label;
    });
    if (meant == enclosing_.rend()) {
        throw error(errc::syntax_error, !label.empty() ? "there is no label \"" + label +
                                                             "\" attached to any block or loop enclosing this statement"
                                        : into.flag ? "CONTINUE cannot be used outside a loop"
                                                    : "EXIT cannot be used outside a loop, unless it has a label");
    }
    if (into.flag && !meant->is_loop)
        throw error(errc::syntax_error, "block label \"" + label + "\" cannot be used in CONTINUE");
    into.number = static_cast<int>(enclosing_.rend() - meant);
    if (accept("when")) into.subject = read_expression({";"});
}

}  // namespace phantomdb::sql::pl
