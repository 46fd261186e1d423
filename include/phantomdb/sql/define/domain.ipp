/// @file Implements types made by CREATE DOMAIN.
#pragma once

#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

namespace ddl {

bool is_made_over(schema::catalog const& catalog, schema::object_id domain, schema::object_id wanted) {
    for (auto type = catalog.type(domain); type && type->domain; type = catalog.type(type->domain->over)) {
        if (type->id == wanted) return true;
    }
    return false;
}

namespace {

/// Gives a check the condition that is written, as the catalog keeps it.
void set_condition(session_context& session, schema::check_descriptor& check, sql_type type, ast tree,
                   std::string const& written, std::string_view text) {
    refuse_subqueries(tree, text, "check constraint");
    walk(tree, [&](std::string_view kind, boost::json::value const& fields) {
        auto const names = ast(&fields).names("fields");
        if (kind != "ColumnRef" || names.size() < 2) return;
        throw error(errc::undefined_table,
                    "missing FROM-clause entry for table \"" + std::string(names[names.size() - 2]) + "\"")
            .at(character_position(text, ast(&fields).location()));
    });
    std::string const settled =
        settled_expression(session, "SELECT (", written, over_value(format_type(session.names(), type)));
    try {
        check.code = code_over_value(session, settled, type);
    } catch (error& wrong) {
        wrong.position = 0;
        throw;
    }
    check.expression = with_column_written(settled, "value", "VALUE");
}

/// Throws unless the default is a value of the domain's type.
void require_default(session_context& session, schema::column_descriptor const& value) {
    if (value.default_expression.empty() || value.sequence != 0) return;
    bind_context context = session.binding();
    context.names.catalog = &session.edit().now();
    context.assigned_to = {value.type};
    parsed_script const script = parse("SELECT (" + value.default_expression + ")");
    try {
        static_cast<void>(sql::bind(script.statements().front().node, {}, context));
    } catch (error& wrong) {
        wrong.position = 0;
        throw;
    }
}

/// Adds a CHECK to a domain.
schema::check_descriptor add_check(session_context& session, schema::type_descriptor& domain, ast constraint,
                                   std::string_view text) {
    auto const is_taken = [&](std::string const& name) {
        return std::ranges::any_of(domain.domain->checks, [&](auto const& one) { return one.name == name; });
    };
    if (constraint.flag("is_no_inherit")) {
        throw error(errc::invalid_object_definition, "check constraints for domains cannot be marked NO INHERIT");
    }
    schema::check_descriptor made;
    made.name = std::string(constraint.text("conname"));
    if (is_taken(made.name)) {
        throw error(errc::duplicate_object,
                    "constraint \"" + made.name + "\" for domain \"" + domain.labels.name + "\" already exists");
    }
    for (int pass = 0; made.name.empty() || is_taken(made.name); ++pass)
        made.name = made_up_name(domain.labels.name, {}, "check" + (pass > 0 ? std::to_string(pass) : std::string()));
    std::size_t const begin = place_of(constraint), at = after_word(text, begin, "check");
    std::string const written(without_parentheses(parenthesized(text, at == std::string_view::npos ? begin : at)));
    set_condition(session, made, domain.domain->value.type, constraint["raw_expr"], written, text);
    made.validated = !constraint.flag("skip_validation");
    domain.domain->checks.push_back(made);
    std::ranges::sort(domain.domain->checks, {}, &schema::check_descriptor::name);
    return made;
}

std::string_view words_for(std::string_view constraint) {
    if (constraint == "CONSTR_UNIQUE") return "unique constraints not possible for domains";
    if (constraint == "CONSTR_PRIMARY") return "primary key constraints not possible for domains";
    if (constraint == "CONSTR_FOREIGN") return "foreign key constraints not possible for domains";
    if (constraint == "CONSTR_EXCLUSION") return "exclusion constraints not possible for domains";
    return {};
}

/// The same of every table that has columns of the domain. Each copy that `is_new` finds has to hold for the rows that are there.
void copy_to_tables(session_context& session, schema::object_id domain,
                    std::function<bool(schema::check_descriptor const&)> const& is_new) {
    auto const has_it = [&](schema::catalog const& catalog, schema::column_descriptor const& column) {
        return !column.dropped && column.domain != 0 && is_made_over(catalog, column.domain, domain);
    };
    std::vector<schema::object_id> tables;
    schema::catalog const before = session.edit().now();
    for (auto const& [id, table] : before.tables()) {
        if (std::ranges::any_of(table->columns, [&](auto const& column) { return has_it(before, column); }))
            tables.push_back(id);
    }
    // Who defines a table of one of these has to see the new rules.
    for (auto const& [id, type] : before.types()) {
        if (type->domain && id != domain && is_made_over(before, id, domain)) session.edit().put(*type);
    }
    for (schema::object_id const id : tables) {
        require_relation_owner(session, {schema::relation_type::table, id, 0});
        session.lock_for_definition(id);
        schema::table_descriptor next = *session.edit().now().table(id);
        for (std::size_t i = 0; i < next.columns.size(); ++i) {
            if (has_it(before, next.columns[i])) copy_domain(before, next, i);
        }
        session.edit().put(std::move(next));
    }
    session.finish_edit();
    for (schema::object_id const id : tables) {
        auto const table = session.catalog().table(id);
        for (auto const& check : table->checks) {
            if (!check.origin || !is_new(check)) continue;
            try {
                verify_check(session, *table, check);
            } catch (error const& broken) {
                bool const is_null = broken.code == errc::not_null_violation;
                if (!is_null && broken.code != errc::check_violation) throw;
                std::string const& column = table->columns[static_cast<std::size_t>(check.origin.column)].name;
                throw error(broken.code, "column \"" + column + "\" of table \"" + table->name + "\" contains " +
                                             (is_null ? "null values" : "values that violate the new constraint"))
                    .on_table(table->schema_name, table->name)
                    .on_column(column);
            }
        }
    }
}

std::size_t check_named(schema::type_descriptor const& domain, std::string const& name) {
    auto const& checks = domain.domain->checks;
    auto const found = std::ranges::find(checks, name, &schema::check_descriptor::name);
    if (found != checks.end()) return static_cast<std::size_t>(found - checks.begin());
    throw error(errc::undefined_object,
                "constraint \"" + name + "\" of domain \"" + domain.labels.name + "\" does not exist");
}

}  // namespace

void copy_domain(schema::catalog const& catalog, schema::table_descriptor& table, std::size_t ordinal) {
    schema::column_descriptor& column = table.columns[ordinal];
    auto const place = static_cast<std::int16_t>(ordinal);
    std::erase_if(table.checks, [&](auto const& check) { return check.origin && check.origin.column == place; });
    if (std::exchange(column.default_of_domain, false)) {
        column.default_expression.clear();
        column.sequence = 0;
    }
    auto const domain = schema::describe_type(catalog, column.domain);
    if (!domain) return;
    std::vector<schema::check_descriptor> copies;
    for (domain_rule const& rule : rules_of(catalog, *domain)) {
        copies.push_back({{},
                          with_column_renamed(rule.expression, "value", column.name),
                          rule.validated,
                          {},
                          {rule.domain, quote_name(domain->labels.name), rule.name, place}});
    }
    // A value is one of its domain before its table has a say.
    table.checks.insert(table.checks.begin(), copies.begin(), copies.end());
    if (!column.default_expression.empty() || column.generated != schema::generation::none) return;
    if (schema::column_descriptor const& value = domain->domain->value; !value.default_expression.empty()) {
        column.default_expression = value.default_expression;
        column.sequence = value.sequence;
        column.default_of_domain = true;
    }
}

std::shared_ptr<schema::type_descriptor const> domain_named(session_context& session, ast_list parts) {
    auto found = type_named(session, parts);
    if (found->domain) return found;
    throw error(errc::wrong_object_type, shown_name(session.names(), *found) + " is not a domain");
}

std::string create_domain(session_context& session, ast node, std::string_view text) {
    written_name const name = name_of(node.list("domainname"));
    session.edit();
    auto const& place = schema_for(session, name, text);
    refuse_system_objects(place.id, name.name);
    refuse_taken_type(session, place.id, name.name);
    schema::type_descriptor made;
    made.access = new_access(session, 'T', place.id);
    made.schema = place.id;
    made.schema_name = place.name;
    made.labels.name = name.name;
    schema::domain_descriptor& domain = made.domain.emplace();
    name_space const names = session.names();
    domain.value.type = type_of(node["typeName"], text, &names);
    if (auto const over = domain_of(node["typeName"], names)) domain.over = over->id;
    require_type_usage(session, domain.value.type, domain.over);
    if (char const category = facts(domain.value.type.id).category;
        domain.value.type.id == type_id::unknown ||
        (holds_records(domain.value.type.id) && domain.value.type.modifier < 0) ||
        (category == 'P' && !is_catalog_type(domain.value.type.id))) {
        throw error(errc::datatype_mismatch,
                    "\"" + std::string(facts(domain.value.type.id).name) + "\" is not a valid base type for a domain")
            .at(character_position(text, node["typeName"].location()));
    }
    domain.value.collation = column_collation(session, node["collClause"], domain.value.type.id, domain.over, text);
    made.id = session.new_id(2);  // its own and that of its array

    bool null_said = false, default_said = false;
    for (ast constraint : node.list("constraints")) {
        std::string_view const type = constraint.text("contype");
        auto const wrong = [&](sqlstate code, std::string message) {
            return error(code, std::move(message)).at(character_position(text, constraint.location()));
        };
        if (type == "CONSTR_CHECK") {
            add_check(session, made, constraint, text);
        } else if (type == "CONSTR_NOTNULL" || type == "CONSTR_NULL") {
            bool const is_null = type == "CONSTR_NULL";
            if (is_null ? domain.value.not_null : null_said)
                throw wrong(errc::syntax_error, "conflicting NULL/NOT NULL constraints");
            (is_null ? null_said : domain.value.not_null) = true;
        } else if (type == "CONSTR_DEFAULT") {
            if (std::exchange(default_said, true)) throw wrong(errc::syntax_error, "multiple default expressions");
            refuse_subqueries(constraint["raw_expr"], text, "DEFAULT expression", false);
            std::size_t const begin = after_word(text, place_of(constraint), "default");
            set_default_expression(session, domain.value, constraint["raw_expr"],
                                   std::string(clause_text(text, begin, constraint_words())));
            require_default(session, domain.value);
        } else if (std::string_view const words = words_for(type); !words.empty()) {
            throw wrong(errc::syntax_error, std::string(words));
        } else {
            throw wrong(errc::feature_not_supported, "specifying constraint deferrability not supported for domains");
        }
    }
    if (auto const over = session.edit().now().type(domain.over); over && !default_said) {
        domain.value.default_expression = over->domain->value.default_expression;
        domain.value.sequence = over->domain->value.sequence;
    }
    session.edit().put(std::move(made));
    return "CREATE DOMAIN";
}

std::string alter_domain(session_context& session, ast node, std::string_view text) {
    schema::type_descriptor next = *domain_named(session, node.list("typeName"));
    schema::domain_descriptor& domain = *next.domain;
    schema::object_id const id = next.id;
    std::string const name(node.text("name"));
    std::string_view const what = node.text("subtype");
    std::string new_rule;  // rows that are there have to keep it
    bool has_new_rule = false;
    if (what == "T") {
        ast const expression = node["def"];
        domain.value.sequence = 0;
        domain.value.default_expression.clear();
        if (expression) {
            refuse_subqueries(expression, text, "DEFAULT expression", false);
            set_default_expression(session, domain.value, expression,
                                   std::string(clause_behind(text, "default", place_of(expression))));
            require_default(session, domain.value);
        }
    } else if (what == "N" || what == "O") {
        has_new_rule = what == "O" && !domain.value.not_null;
        domain.value.not_null = what == "O";
    } else if (what == "C") {
        ast const constraint = node["def"];
        if (constraint.text("contype") != "CONSTR_CHECK") {
            std::string_view const words = words_for(constraint.text("contype"));
            throw error(errc::syntax_error, words.empty() ? "unexpected constraint type" : std::string(words));
        }
        schema::check_descriptor const added = add_check(session, next, constraint, text);
        new_rule = added.name;
        has_new_rule = added.validated;
    } else if (what == "X") {
        auto const is_called = [&](schema::check_descriptor const& check) { return check.name == name; };
        if (std::erase_if(domain.checks, is_called) == 0) {
            if (!node.flag("missing_ok")) check_named(next, name);
            session.note(severity::notice, sqlstate{"00000"},
                         "constraint \"" + name + "\" of domain \"" + next.labels.name + "\" does not exist, skipping");
            return "ALTER DOMAIN";
        }
    } else if (what == "V") {
        domain.checks[check_named(next, name)].validated = true;
        new_rule = name;
        has_new_rule = true;
    } else {
        throw error(errc::feature_not_supported, "this form of ALTER DOMAIN is not supported");
    }
    if (has_new_rule) require_not_nested(session, id);
    session.edit().put(std::move(next));
    copy_to_tables(session, id, [&](schema::check_descriptor const& check) {
        return has_new_rule && check.origin.domain == id && check.origin.rule == new_rule;
    });
    return "ALTER DOMAIN";
}

std::string rename_domain_constraint(session_context& session, ast node) {
    schema::type_descriptor next = *domain_named(session, node["object"].list("items"));
    schema::object_id const id = next.id;
    std::string const to(node.text("newname"));
    std::size_t const at = check_named(next, std::string(node.text("subname")));
    if (std::ranges::any_of(next.domain->checks, [&](auto const& one) { return one.name == to; })) {
        throw error(errc::duplicate_object,
                    "constraint \"" + to + "\" for domain \"" + next.labels.name + "\" already exists");
    }
    next.domain->checks[at].name = to;
    session.edit().put(std::move(next));
    copy_domain_to_tables(session, id);
    return "ALTER DOMAIN";
}

void copy_domain_to_tables(session_context& session, schema::object_id domain) {
    copy_to_tables(session, domain, [](schema::check_descriptor const&) { return false; });
}

}  // namespace ddl
}  // namespace phantomdb::sql
