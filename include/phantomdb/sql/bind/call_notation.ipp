/// @file Implements named and VARIADIC arguments of built-in functions.
#pragma once

#include <phantomdb/functions/records.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/overloads.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

namespace {

struct built_in_parameter {
    std::string_view name;
    std::string_view default_text{};  ///< empty: it has none
};

/// Empty where PostgreSQL gives them no names.
std::vector<built_in_parameter> parameters_of_built_in(std::string_view name) {
    if (name == "make_interval")
        return {{"years", "0"}, {"months", "0"}, {"weeks", "0"}, {"days", "0"},
                {"hours", "0"}, {"mins", "0"},   {"secs", "0"}};
    if (name == "make_date") return {{"year"}, {"month"}, {"day"}};
    if (name == "make_time") return {{"hour"}, {"min"}, {"sec"}};
    if (name.starts_with("make_timestamp"))
        return {{"year"}, {"month"}, {"mday"}, {"hour"}, {"min"}, {"sec"}, {"timezone"}};
    if (name.starts_with("jsonb_path_")) return {{"target"}, {"path"}, {"vars", "{}"}, {"silent"}};
    if (name.starts_with("jsonb_set"))
        return {{"jsonb_in"}, {"path"}, {"replacement"}, {"create_if_missing", "true"}, {"null_value_treatment"}};
    if (name == "jsonb_insert") return {{"jsonb_in"}, {"path"}, {"replacement"}, {"insert_after"}};
    if (name == "changes") return {{"tables"}, {"since", "oldest"}, {"max_rows"}};
    if (name == "await_changes") return {{"tables"}, {"since", "oldest"}, {"timeout"}};
    if (name == "pg_create_logical_replication_slot")
        return {{"slot_name"}, {"plugin"}, {"temporary", "false"}, {"twophase"}};
    if (name == "pg_copy_logical_replication_slot")
        return {{"src_slot_name"}, {"dst_slot_name"}, {"temporary"}, {"plugin"}};
    if (name == "pg_replication_slot_advance") return {{"slot_name"}, {"upto_lsn"}};
    if (name == "parse_ident") return {{"str"}, {"strict", "true"}};
    if (!name.starts_with("json")) return {};
    if (name.find("_extract_path") != name.npos) return {{"from_json"}, {"path_elems"}};
    if (name.find("_each") != name.npos || name.find("_array_elements") != name.npos)
        return {built_in_parameter{"from_json"}};
    return {};
}

}  // namespace

/// Puts named operands in their places and returns none; with VARIADIC it returns the call. 42883, 42804.
node binding::built_in_notation(ast e, std::vector<node>& operands) {
    bool const has_names = std::ranges::any_of(e.list("args"), [](ast item) { return item.is("NamedArgExpr"); });
    if ((!has_names && !e.flag("func_variadic")) || operands.empty()) return none;
    auto const parts = e.names("funcname");
    std::string_view const name = parts.back();
    if (has_names) {
        auto const given = pl::names_of_arguments(e, operands.size());
        auto const refusal = [&] {
            std::string list;
            for (std::size_t i = 0; i < given.size(); ++i)
                list.append(i > 0 ? ", " : "")
                    .append(given[i])
                    .append(given[i].empty() ? "" : " => ")
                    .append(shown_type(operands[i]));
            return at(error(errc::undefined_function, "function " + std::string(name) + "(" + list + ") does not exist")
                          .with_hint("No function matches the given name and argument types. You might need to add "
                                     "explicit type casts."),
                      e);
        };
        auto const known = parameters_of_built_in(name);
        std::vector<node> placed(known.size(), none);
        for (std::size_t i = 0; i < given.size(); ++i) {
            std::size_t const place =
                given[i].empty() ? i
                                 : static_cast<std::size_t>(
                                       std::ranges::find(known, given[i], &built_in_parameter::name) - known.begin());
            if (place >= placed.size() || placed[place] != none) throw refusal();
            placed[place] = operands[i];
        }
        while (placed.back() == none) placed.pop_back();  // there is a shorter overload for each trailing default
        for (std::size_t i = 0; i < placed.size(); ++i) {
            if (placed[i] != none) continue;
            if (known[i].default_text.empty()) throw refusal();
            placed[i] = add_text_literal({type_id::unknown}, known[i].default_text, -1);
        }
        operands = std::move(placed);
    }
    // The ordinary way refuses other schemas and the clauses of aggregates. Functions that are not variadic ignore the word.
    if (!e.flag("func_variadic") || (parts.size() > 1 && parts[parts.size() - 2] != "pg_catalog") || e.has("over") ||
        e.has("agg_filter") || e.has("agg_order"))
        return none;

    auto const typed = [&](node operand, type_id wanted) {
        node const result = operands.size() == 2 ? coerce(operand, {wanted}, coercion::implicit) : none;
        if (result == none) no_such_function(name, operands, e.location(), false);
        return result;
    };
    if (name == "json_extract_path" || name == "json_extract_path_text" || name == "jsonb_extract_path" ||
        name == "jsonb_extract_path_text") {
        node const document = typed(operands[0], name.starts_with("jsonb") ? type_id::jsonb : type_id::json);
        return operation(name.ends_with("_text") ? "#>>" : "#>", document, typed(operands[1], array_of(type_id::text)),
                         e.location());
    }
    auto const& all = exec::functions::spreading_functions;
    auto const meant =
        std::ranges::find(all, name, [](function_id id) { return std::string_view(signature_of(id).name); });
    if (meant == all.end()) return none;
    function_signature const& signature = signature_of(*meant);
    if (operands.size() != signature.argument_count) no_such_function(name, operands, e.location(), false);
    if (!is_array(type(operands.back())))
        throw at(error(errc::datatype_mismatch, "VARIADIC argument must be an array"), location_of(operands.back()));
    if (operands.size() == 2) operands[0] = typed(operands[0], type_id::text);
    operands.insert(operands.begin(), {add_null({signature.result}),
                                       add_literal({type_id::int4}, datum{std::int64_t{meant - all.begin()}}, -1)});
    return typed_call(function_id::call_with_spread, {signature.result}, operands, e.location());
}

}  // namespace phantomdb::sql
