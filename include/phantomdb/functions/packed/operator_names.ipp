/// @file Defines the names under which operators are functions, too: `int4pl`, `texteq`, `numeric_add`.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>

namespace phantomdb::packed {

namespace {

/// Empty for an operator that has no such name here.
std::string function_behind_operator(function_signature const& listed) {
    constexpr std::pair<std::string_view, std::string_view> endings[] = {
        {"=", "eq"},  {"<>", "ne"}, {"<", "lt"},  {"<=", "le"},   {">", "gt"},     {">=", "ge"},
        {"+", "pl"},  {"-", "mi"},  {"*", "mul"}, {"/", "div"},   {"%", "mod"},    {"||", "cat"},
        {"&", "and"}, {"|", "or"},  {"#", "xor"}, {"~~", "like"}, {"!~~", "nlike"}};
    type_id const type = listed.arguments[0];
    if (listed.argument_count != 2 || listed.arguments[1] != type || type > type_id::uuid) return {};
    for (auto [symbol, ending] : endings) {
        if (symbol != listed.name) continue;
        if (type == type_id::numeric && symbol == "+") ending = "add";
        if (type == type_id::numeric && symbol == "-") ending = "sub";
        if (type == type_id::time && symbol == "-") ending = "mi_time";
        bool const is_order = symbol != "<>" && (symbol[0] == '<' || symbol[0] == '>');
        if (type == type_id::text && is_order) return "text_" + std::string(ending);
        return std::string(facts(type).pg_name) + (type == type_id::numeric || type >= type_id::date ? "_" : "") +
               std::string(ending);
    }
    return {};
}

}  // namespace

void registry::add_alias(std::string name, function_id listed) {
    function_signature const& like = signature_of(listed);
    enter(alias_names_.emplace_back(std::move(name)), {like.arguments[0], like.arguments[1]}, like.result,
          like.flags & ~unsigned{function_signature::op}, {{}, exec::scalar_call_of(listed), nullptr, nullptr, listed});
}

void add_operator_names(registry& all) {
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        auto const id = static_cast<function_id>(i);
        if (std::string name = function_behind_operator(signature_of(id)); !name.empty())
            all.add_alias(std::move(name), id);
    }
    // JDBC programs use these, because `?` marks their parameters.
    all.add_alias("jsonb_exists", function_id::jsonb_exists);
    all.add_alias("jsonb_exists_any", function_id::jsonb_exists_any);
    all.add_alias("jsonb_exists_all", function_id::jsonb_exists_all);
}

}  // namespace phantomdb::packed
