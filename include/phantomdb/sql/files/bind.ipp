/// @file Binds `read_csv`, `read_json` and `read_parquet` in FROM. The files are opened here, because they decide the columns.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/file_scan.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <limits>
#include <utility>

namespace phantomdb::sql {
namespace {

/// Returns the format that a call reads, or an empty string for another function. A user's function takes precedence.
std::string format_of_file_function(name_space const& names, ast call) {
    if (!call.is("FuncCall")) return {};
    auto const parts = call.names("funcname");
    std::string const name(parts.back());
    if (name != "read_csv" && name != "read_json" && name != "read_parquet") return {};
    bool const is_built_in =
        parts.size() == 1 ? routines_named(names, "", name).empty() : parts.size() == 2 && parts[0] == "phantom";
    return is_built_in ? name.substr(name.find('_') + 1) : "";
}

/// Returns the texts of a constant, or of an ARRAY of constants. Booleans become `yes` and `no`.
std::vector<std::string> constant_texts(ast argument, std::string_view script) {
    std::vector<ast> constants;
    for (ast const element : argument.list("elements")) constants.push_back(element);
    if (!argument.is("A_ArrayExpr")) constants = {argument};
    std::vector<std::string> texts;
    for (ast const constant : constants) {
        if (!constant.is("A_Const") || constant.flag("isnull")) {
            throw error(errc::feature_not_supported, "the arguments of a function that reads files must be constants")
                .with_detail("The files decide the columns, so they are opened before the statement runs.");
        }
        if (constant.has("boolval")) texts.emplace_back(constant["boolval"].flag("boolval") ? "yes" : "no");
        else if (constant.has("ival")) texts.push_back(std::to_string(integer_constant(constant, script)));
        else if (constant.has("fval")) texts.emplace_back(constant["fval"].text("fval"));
        else texts.emplace_back(constant["sval"].text("sval"));
    }
    return texts;
}

/// Returns the name and the value of `name => value` or `name = value`. The name is empty for any other argument.
std::pair<std::string, ast> named_argument(ast argument) {
    if (argument.is("NamedArgExpr")) return {std::string(argument.text("name")), argument["arg"]};
    bool const is_assignment = argument.is("A_Expr") && argument.text("kind") == "AEXPR_OP" &&
                               argument.names("name").back() == "=" && argument["lexpr"].list("fields").size() == 1;
    if (!is_assignment) return {{}, argument};
    return {std::string(argument["lexpr"].names("fields").front()), argument["rexpr"]};
}

void add_file_option(file_request& request, ast argument, std::string_view script) {
    auto [name, given] = named_argument(argument);
    if (name.empty()) {
        throw error(errc::syntax_error, "an option of read_" + request.format + " needs a name")
            .with_hint("Write options as in separator => ';', and several paths as ARRAY['a.csv', 'b.csv'].");
    }
    if (name == "format") throw error(errc::invalid_parameter_value, "the function's name decides the format");
    if (given.is("A_ArrayExpr") && name != "text" && name != "numbers" && name != "flatten")
        throw error(errc::invalid_parameter_value, "the option " + name + " takes one value, not an array");
    std::string text;
    for (std::string const& element : constant_texts(given, script)) text += (text.empty() ? "" : ",") + element;
    if (name == "filename") {
        request.name_column = !given.has("boolval") ? text : text == "yes" ? name : "";
        return;
    }
    if (name == "delim" || name == "sep") name = "separator";
    if (name == "nullstr") name = "null";
    request.options.push_back(name + "=" + text);
}

bool is_plain_file_call(ast item, ast call) {
    for (char const* const field : {"over", "agg_filter", "agg_order", "agg_distinct", "func_variadic"}) {
        if (call.has(field)) return false;
    }
    return !call.list("args").empty() && item.list("functions").size() == 1 && !item.has("coldeflist") &&
           item.list("functions").front().list("items").back().list("items").empty();
}

}  // namespace

/// Returns nothing if the item calls another function.
std::optional<binding::from_item> binding::from_files(ast item) {
    ast const call = item.list("functions").front().list("items").front();
    file_request request;
    request.format = format_of_file_function(context_.names, call);
    if (request.format.empty()) return std::nullopt;
    std::string const name = "read_" + request.format;
    if (!is_plain_file_call(item, call))
        throw at(error(errc::undefined_function, name + " is called as " + name + "(path [, option => value ...])"),
                 call);
    if (context_.files == nullptr || context_.is_definition) {
        throw at(error(errc::feature_not_supported, name + " is not supported in views")
                     .with_hint("Load the file with CREATE TABLE ... AS, or read it in a PL/pgSQL function."),
                 call);
    }
    if (item.flag("ordinality")) {
        throw at(error(errc::feature_not_supported, name + " is not supported WITH ORDINALITY")
                     .with_hint("Use row_number() OVER ()."),
                 call);
    }
    for (ast const given : call.list("args")) {
        try {
            if (given.identity() == call.list("args").front().identity())
                request.patterns = constant_texts(given, text_);
            else add_file_option(request, given, text_);
        } catch (error& failure) {
            throw at(std::move(failure), given);
        }
    }
    if (request.patterns.empty()) throw at(error(errc::invalid_parameter_value, name + " needs a path"), call);

    made_.cacheable = false;
    file_scan& scan = *made_.file_scans.emplace_back(context_.files->open(request));
    node const calls[] = {typed_call(function_id::file_rows, {type_id::text},
                                     {add_literal({type_id::int8}, datum{scan.number}, -1),
                                      add_literal({type_id::text}, datum{std::string_view(request.patterns[0])}, -1)},
                                     call.location())};
    bound_rows rows;
    for (formats::file_column const& column : scan.columns) rows.columns.push_back({column.name, column.type});
    rows.relation = unary(query::relation_kind::function_scan, none);
    rows.source = scan.source = add_source(name, rows.columns, rows.relation);
    rel(rows.relation).expressions = q_.add_list(calls);
    rel(rows.relation).source = rows.source;
    rel(rows.relation).detail =
        static_cast<node>(std::clamp<std::uint64_t>(scan.row_count, 1, std::numeric_limits<node>::max()));
    from_item result = from_rows(rows, name);
    apply_alias(result.items[0], item["alias"], "table");
    return result;
}

}  // namespace phantomdb::sql
