/// @file Reads and validates EXCLUDE clauses.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/exclusion.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/table/constraints/exclusion.hpp>

namespace phantomdb::sql::ddl {

namespace {

bool lists_operator(std::string_view names, std::string const& name) {
    return (" " + std::string(names) + " ").find(" " + name + " ") != std::string::npos;
}

std::string exclusion_operator_text(std::string const& name, type_id type) {
    std::string operand = format_type({type == type_id::varchar ? type_id::text
                                       : type == type_id::cidr  ? type_id::inet
                                                                : type});
    if (is_range(type)) operand = "anyrange";
    if (is_multirange(type)) operand = "anymultirange";
    if (is_array(type)) operand = "anyarray";
    return "operator " + name + "(" + operand + "," + operand + ")";
}

std::string ordered_family_of(type_id type) {
    if (is_integer(type)) return "integer_ops";
    if (is_range(type)) return "range_ops";
    if (is_array(type)) return "array_ops";
    return std::string(facts(type == type_id::varchar ? type_id::text : type).pg_name) + "_ops";
}

void check_exclusion_operator(schema::index_descriptor const& index, schema::index_key const& key, type_id type,
                              std::string const& name) {
    if (!index.is_search() && name == "=") return;
    if (!exec::operator_between(name, type)) {
        throw error(errc::undefined_function,
                    "operator does not exist: " + format_type({type}) + " " + name + " " + format_type({type}))
            .with_hint(
                "No operator matches the given name and argument types. You might need to add explicit type casts.");
    }
    std::string const shown = exclusion_operator_text(name, type);
    if (name == "%" && is_string(type))
        throw error(errc::feature_not_supported, shown + " is not supported in exclusion constraints");
    if (!lists_operator("= <> && -|- ~=", name)) {
        throw error(errc::wrong_object_type, shown + " is not commutative")
            .with_detail("Only commutative operators can be used in exclusion constraints.");
    }
    auto const* const keys = search::find_key_class(index.search_method, key.operator_class, type);
    bool const has_inequality =
        keys != nullptr && (keys->storage == search::key_storage::scalar || keys->name == "inet_ops");
    bool const is_member = name == "<>" ? has_inequality : keys != nullptr && lists_operator(keys->operators, name);
    if (!is_member || type == type_id::citext) {
        std::string const family = keys != nullptr ? std::string(keys->name) : ordered_family_of(type);
        throw error(errc::wrong_object_type, shown + " is not a member of operator family \"" + family + "\"")
            .with_detail("The exclusion operator must be related to the index operator class for the constraint.");
    }
    if (!key.collation.deterministic) {
        throw error(
            errc::feature_not_supported,
            "nondeterministic collations are not supported for exclusion constraints using " + index.search_method);
    }
}

/// Returns the CREATE INDEX statement that has the keys and the predicate of an EXCLUDE clause.
std::string index_statement_of(ast constraint, std::string_view text) {
    std::string statement = "CREATE INDEX ON t USING " + quote_name(constraint.text("access_method")) + " (";
    std::string_view const list = parenthesized(text, place_of(constraint));
    std::size_t position = 0;
    for (std::size_t k = 0; k < constraint.list("exclusions").size(); ++k) {
        std::string_view const element = clause_text(list, position);
        position =
            token_reader(list, static_cast<std::size_t>(element.data() - list.data()) + element.size()).next().end();
        statement.append(k > 0 ? ", " : "").append(clause_text(element, 0, {"with"}));
    }
    std::string_view separator = ") INCLUDE (";
    for (std::string_view const column : constraint.names("including"))
        statement.append(std::exchange(separator, ", ")).append(quote_name(column));
    statement += ')';
    if (constraint["where_clause"])
        statement.append(" WHERE ").append(parenthesized(text, after_word(text, place_of(constraint), "where")));
    return statement;
}

}  // namespace

schema::index_descriptor read_exclusion(session_context& session, schema::table_descriptor const& table, ast constraint,
                                        std::string_view text) {
    refuse_tablespace(constraint.text("indexspace"));
    std::string const method(constraint.text("access_method"));
    if (find_index_method(method) != nullptr && !method.ends_with("gist"))
        throw error(errc::feature_not_supported,
                    "access method \"" + method + "\" does not support exclusion constraints");
    std::vector<std::string> operators;
    for (ast pair : constraint.list("exclusions")) {
        std::string const column(pair.list("items").front().text("name"));
        if (!column.empty() && table.find_column(column) < 0)
            throw error(errc::undefined_column, "column \"" + column + "\" named in key does not exist");
        operators.emplace_back(pair.list("items").back().names("items").back());
    }
    schema::index_descriptor index;
    try {
        parsed_script const script = parse(index_statement_of(constraint, text));
        index = read_index(session, table, script.statements().front().node, script.text());
    } catch (error& failure) {
        failure.position = 0;
        throw;
    }
    set_index_options(session, index, constraint.list("options"), text);
    index.constraint = true;
    index.exclusion_operators = std::move(operators);
    index.deferrable = constraint.flag("deferrable");
    index.initially_deferred = constraint.flag("initdeferred");
    check_exclusion_operators(table, index);
    return index;
}

void check_exclusion_operators(schema::table_descriptor const& table, schema::index_descriptor const& index) {
    if (!index.is_exclusion()) return;
    if (index.is_columnar())
        throw error(errc::feature_not_supported, "access method \"columnar\" does not support exclusion constraints");
    if (index.is_definition_only() || !schema::paths_of(index).empty())
        throw error(errc::feature_not_supported, "this expression is not supported in an exclusion constraint");
    for (std::size_t k = 0; k < index.keys.size(); ++k)
        check_exclusion_operator(index, index.keys[k], schema::type_of_key(table, index.keys[k]).id,
                                 index.exclusion_operators[k]);
}

}  // namespace phantomdb::sql::ddl
