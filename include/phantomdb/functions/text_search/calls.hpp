/// @file Defines what the SQL functions of text search share: how they find their configuration and their session.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/text_search/normalizer.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/object_names.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::text_search {

using packed::call;

inline exec::system_services& session_of(call in) {
    if (in.context.services == nullptr) raise(errc::feature_not_supported, "the function requires a SQL session");
    return *in.context.services;
}

inline schema::catalog const* catalog_of(call in) {
    return in.context.settings.names ? in.context.settings.names->find_catalog() : nullptr;
}

inline schema::object_id object_argument(call in) { return static_cast<schema::object_id>(in.integer(0)); }

inline schema::object_id default_configuration(call in) {
    std::string_view const setting = "default_text_search_config";
    std::string_view const written = in.ask(function_id::current_setting, {datum{setting}}).value.t;
    if (std::string_view name = written; packed::take(name, "pg_catalog.")) {
        if (auto const entry = built_in_configuration(name)) return entry->id;
    }
    return static_cast<schema::object_id>(
        parse_text({type_id::regconfig}, written, in.context.memory, in.context.settings).i);
}

inline analysis analysis_with(call in, schema::object_id configuration) {
    auto const* const catalog = configuration < schema::first_user_id ? nullptr : catalog_of(in);
    return {normalizer_of(catalog, type_id::regconfig, configuration), in.context.services};
}

/// `names` are those of =, <>, <, >, <=, >= and of the three-way comparison.
template <type_id Type>
void add_named_comparisons(packed::registry& all, std::array<std::string_view, 7> const& names) {
    constexpr type_id boolean = type_id::boolean;
    all.add(names[0], {Type, Type}, boolean, [](call in) { return compare(Type, in[0], in[1]) == 0; });
    all.add(names[1], {Type, Type}, boolean, [](call in) { return compare(Type, in[0], in[1]) != 0; });
    all.add_pair(names[2], names[3], Type, Type, boolean, [](call in) { return compare(Type, in[0], in[1]) < 0; });
    all.add_pair(names[4], names[5], Type, Type, boolean, [](call in) { return compare(Type, in[0], in[1]) <= 0; });
    all.add(names[6], {Type, Type}, type_id::int4, [](call in) {
        auto const order = compare(Type, in[0], in[1]);
        return std::int64_t{order < 0 ? -1 : order > 0 ? 1 : 0};
    });
}

}  // namespace phantomdb::text_search
