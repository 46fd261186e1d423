/// @file Defines the functions `jsonb_path_…(document, path [, variables [, silent]])` and the operators `@?` and `@@`.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/packed/json_path_walk.hpp>

namespace phantomdb::packed {

namespace {

/// Operators are silent and have no variables; the functions that end in `_tz` may use the session's time zone.
enum class path_caller : std::uint8_t { operator_, function, zone_function };

/// Each thread remembers the last few, as a statement mostly has the same paths for all rows.
std::shared_ptr<json_path const> parsed_path(std::string_view text) {
    auto& recent = per_thread<std::vector<std::pair<std::string, std::shared_ptr<json_path const>>>>();
    for (auto const& [source, path] : recent) {
        if (source == text) return path;
    }
    if (recent.size() == 8) recent.erase(recent.begin());
    return recent.emplace_back(text, std::make_shared<json_path const>(json_path_parser(text).parse())).second;
}

bool is_silent(call in, path_caller caller) {
    return caller == path_caller::operator_ || (in.size() > 3 && in.integer(3) != 0);
}

/// Suppresses a failure of the path if the caller is silent.
void with_walk(call in, path_caller caller, function_ref<void(json_path_walk&)> use) {
    static std::string const& no_variables = *new std::string(parse_document("{}"));  // outlives static databases
    document_view const variables(in.size() > 2 ? in.bytes(2) : std::string_view(no_variables));
    if (!variables.is_object()) throw error(errc::invalid_parameter_value, "\"vars\" argument is not an object");
    auto const path = parsed_path(in.bytes(1));
    try {
        json_path_walk walk(in, *path, caller == path_caller::operator_ ? document_view() : variables,
                            caller == path_caller::zone_function);
        use(walk);
    } catch (path_failure const& failure) {
        if (!is_silent(in, caller)) throw failure.reason;
    }
}

void walk_path(call in, path_caller caller, json_path_walk::sink out) {
    with_walk(in, caller, [&](json_path_walk& walk) { walk.run(is_silent(in, caller), out); });
}

/// All items, as an array.
document_view path_items(call in, path_caller caller) {
    document_builder array;
    array.begin_array();
    walk_path(in, caller, [&](path_item const& item) { return array.value(item.document), true; });
    array.end_array();
    return document_view(in.context.memory.copy(array.take()));
}

std::optional<bool> path_exists(call in, path_caller caller) {
    std::optional<bool> exists;
    with_walk(in, caller, [&](json_path_walk& walk) { exists = walk.has_items(is_silent(in, caller)); });
    return exists;
}

std::optional<bool> path_matches(call in, path_caller caller) {
    document_view const items = path_items(in, caller);
    if (items.size() == 1 && items.element(0).is_boolean()) return items.element(0).as_boolean();
    if ((items.size() == 1 && items.element(0).is_null()) || is_silent(in, caller)) return std::nullopt;
    throw error("22038", "single boolean result is expected");
}

template <path_caller Caller>
void path_rows(exec::call_context& context, exec::call_arguments const& in, exec::row_emitter const& on_row) {
    walk_path({context, in}, Caller,
              [&](path_item const& item) { return emit_one(on_row, datum{item.document.bytes()}); });
}

template <path_caller Caller>
void add_path_functions(registry& all, registry::types arguments) {
    constexpr bool zoned = Caller == path_caller::zone_function;
    constexpr unsigned flags = zoned ? registry::stable : 0;
    all.add<flags>(zoned ? "jsonb_path_exists_tz" : "jsonb_path_exists", arguments, type_id::boolean,
                   [](call in) { return path_exists(in, Caller); });
    all.add<flags>(zoned ? "jsonb_path_match_tz" : "jsonb_path_match", arguments, type_id::boolean,
                   [](call in) { return path_matches(in, Caller); });
    all.add<flags>(zoned ? "jsonb_path_query_array_tz" : "jsonb_path_query_array", arguments, type_id::jsonb,
                   [](call in) { return path_items(in, Caller).bytes(); });
    all.add<flags>(zoned ? "jsonb_path_query_first_tz" : "jsonb_path_query_first", arguments, type_id::jsonb,
                   [](call in) {
                       document_view const items = path_items(in, Caller);
                       return items.size() == 0 ? nullable_datum{} : datum{items.element(0).bytes()};
                   });
    all.add_set(zoned ? "jsonb_path_query_tz" : "jsonb_path_query", arguments, type_id::jsonb, path_rows<Caller>,
                flags);
}

}  // namespace

void add_json_path(registry& all) {
    constexpr type_id jsonb = type_id::jsonb, path = type_id::jsonpath, boolean = type_id::boolean;
    all.add("@?", {jsonb, path}, boolean, [](call in) { return path_exists(in, path_caller::operator_); });
    all.add("@@", {jsonb, path}, boolean, [](call in) { return path_matches(in, path_caller::operator_); });
    for (auto add : {&add_path_functions<path_caller::function>, &add_path_functions<path_caller::zone_function>}) {
        add(all, {jsonb, path});
        add(all, {jsonb, path, jsonb});
        add(all, {jsonb, path, jsonb, boolean});
    }
}

}  // namespace phantomdb::packed
