/// @file Defines what catalog/operator_text.hpp declares.
#pragma once

#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/query/function_resolution.hpp>

#include <algorithm>
#include <initializer_list>

namespace phantomdb::sql {

namespace {

/// Whether PostgreSQL's pg_catalog has an operator for exactly these operands. Here one for wider types may serve them.
bool has_built_in_twin(schema::operator_descriptor const& entry) {
    if (find_built_in(entry.name, entry.operand_ids())) return true;
    if (entry.is_prefix()) return false;
    auto const is_any_of = [&](std::initializer_list<std::string_view> symbols) {
        return std::ranges::count(symbols, std::string_view(entry.name)) > 0;
    };
    auto const are_among = [&](std::initializer_list<type_id> family) {
        return std::ranges::all_of(entry.operands, [&](schema::declared_type const& operand) {
            return operand.domain == 0 && std::ranges::count(family, operand.type.id) > 0;
        });
    };
    if (is_any_of({"+", "-", "*", "/"})) return are_among({type_id::int2, type_id::int4, type_id::int8});
    if (is_any_of({"~~", "!~~", "~~*", "!~~*"})) return are_among({type_id::name, type_id::text});
    return is_any_of({"=", "<>", "<", "<=", ">", ">="}) &&
           (are_among({type_id::char_}) || are_among({type_id::oidvector}) ||
            are_among({type_id::name, type_id::text}) ||
            are_among({type_id::date, type_id::timestamp, type_id::timestamptz}));
}

}  // namespace

std::vector<shared_operator> operators_named(name_space const& names, std::string_view schema_name,
                                             std::string_view symbol) {
    std::vector<shared_operator> all, visible;
    for (auto const& [id, entry] : names.catalog->all<schema::operator_descriptor>()) {
        if (entry->name == symbol) all.push_back(entry);
    }
    if (all.empty()) return all;
    std::vector<schema::object_id> path = names.search_path;
    std::erase(path, names.temporary);  // as for functions
    if (!schema_name.empty()) {
        auto const* const home = names.find_schema(schema_name);
        if (!home) return visible;
        if (names.role != 0)
            require_any_right(*names.catalog, names.role, guarded_object_of(*names.catalog, *home),
                              schema::rights::usage);
        path.assign(1, home->id);
    }
    bool follows_built_ins = false;
    for (schema::object_id const home : path) {
        follows_built_ins |= home == schema::pg_catalog_id;
        for (shared_operator const& entry : all) {
            if (entry->schema != home || (follows_built_ins && has_built_in_twin(*entry))) continue;
            auto const hides = [&](shared_operator const& earlier) { return earlier->identity() == entry->identity(); };
            if (std::ranges::none_of(visible, hides)) visible.push_back(entry);
        }
    }
    return visible;
}

bool is_operator_visible(name_space const& names, schema::operator_descriptor const& entry) {
    return std::ranges::any_of(operators_named(names, {}, entry.name),
                               [&](shared_operator const& other) { return other->id == entry.id; });
}

std::string operator_signature(name_space const& names, schema::operator_descriptor const& entry) {
    std::string const prefix =
        is_operator_visible(names, entry) ? "" : quote_name(names.catalog->schema(entry.schema)->name) + ".";
    return prefix + entry.name + "(" + (entry.is_prefix() ? "NONE" : declared_type_text(names, entry.operands[0])) +
           "," + declared_type_text(names, entry.operands.back()) + ")";
}

std::optional<function_id> find_built_in(std::string_view name, std::vector<schema::object_id> const& types) {
    auto const takes_them = [&](function_id id) {
        function_signature const& signature = signature_of(id);
        bool same = signature.argument_count == types.size();
        for (std::size_t i = 0; same && i < types.size(); ++i)
            same = oid_of_declared(signature.arguments[i]) == types[i];
        return same;
    };
    for (function_id const id : query::detail::functions_named(name)) {
        if (takes_them(id)) return id;
    }
    for (function_id const id : packed_functions_named(name)) {
        if (takes_them(id)) return id;
    }
    return std::nullopt;
}

bool qualified_operator::is_in(std::string const& schema_name) const {
    return token{schema}.is_word(schema_name) || schema == quote_name(schema_name) || schema == '"' + schema_name + '"';
}

std::vector<qualified_operator> qualified_operators(std::string_view text) {
    std::vector<qualified_operator> found;
    token_reader reader(text);
    for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
        token_reader ahead = reader;
        if (!word.is_word("operator") || !ahead.next().is('(')) continue;
        token home, first = ahead.next();
        for (token_reader peek = ahead; peek.next().is('.'); ahead = peek) home = std::exchange(first, peek.next());
        token last = first, closing = ahead.next();
        while (!closing.text.empty() && !closing.is(')')) last = std::exchange(closing, ahead.next());
        if (home.text.empty() || first.text.find_first_of("+-*/<>=~!@#%^&|`?") != 0) continue;
        found.push_back(
            {word.begin, closing.end(), home.begin, home.text, text.substr(first.begin, last.end() - first.begin)});
    }
    return found;
}

}  // namespace phantomdb::sql
