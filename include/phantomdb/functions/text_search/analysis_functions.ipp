/// @file Registers the functions that apply a configuration: `to_tsvector`, the query constructors and `ts_headline`.
#pragma once

#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/calls.hpp>
#include <phantomdb/functions/text_search/headline.hpp>
#include <phantomdb/functions/text_search/json_text.hpp>

namespace phantomdb::text_search {

namespace {

/// `first` is the index of the argument that follows the configuration.
using configured_function = std::string (*)(analysis const& how, call in, std::size_t first);

/// Adds a function with a `regconfig`, with the default configuration, and with a portable form.
template <configured_function Function, class... Types>
void add_configured(packed::registry& all, std::string_view portable_name, type_id result, Types... arguments) {
    std::string_view const name = portable_name.substr(portable_prefix.size());
    all.add(name, {type_id::regconfig, arguments...}, result,
            [](call in) { return Function(analysis_with(in, object_argument(in)), in, 1); });
    all.add<packed::registry::stable>(name, {arguments...}, result, [](call in) {
        return Function(analysis_with(in, default_configuration(in)), in, 0);
    });
    all.add(portable_name, {type_id::text, arguments...}, result,
            [](call in) { return Function({normalizer_of(in.bytes(0)), in.context.services}, in, 1); });
}

template <type_id Type>
std::string call_to_tsvector(analysis const& how, call in, std::size_t first) {
    if constexpr (Type == type_id::text) {
        vector_builder vector;
        vector.add(how, in.bytes(first));
        return vector.finish();
    } else {
        json_vector_handler handler{{}, how, {.strings = true}};
        if (in.size() > first + 1) handler.filter = json_filter::of(document_view(in.bytes(first + 1)));
        read_json_value(Type, in.bytes(first), handler);
        return handler.vector.finish();
    }
}

template <query_syntax Syntax>
std::string call_to_tsquery(analysis const& how, call in, std::size_t first) {
    return query_of_text(how, in.bytes(first), Syntax);
}

template <type_id Type>
std::string call_headline(analysis const& how, call in, std::size_t first) {
    auto const query = packed::tsquery_nodes(in.bytes(first + 1));
    auto const options = read_headline_options(in.size() > first + 2 ? in.bytes(first + 2) : "");
    auto const change = [&](std::string_view text) { return headline(how, text, query, options); };
    if (Type == type_id::text) return change(in.bytes(first));
    json_change_handler handler{change};
    read_json_value(Type, in.bytes(first), handler);
    return Type == type_id::jsonb ? parse_document(handler.out) : std::move(handler.out);
}

template <type_id Type>
void add_functions_over_documents(packed::registry& all) {
    add_configured<call_to_tsvector<Type>>(all, "portable_to_tsvector", type_id::tsvector, Type);
    add_configured<call_headline<Type>>(all, "portable_ts_headline", Type, Type, type_id::tsquery);
    add_configured<call_headline<Type>>(all, "portable_ts_headline", Type, Type, type_id::tsquery, type_id::text);
}

}  // namespace

}  // namespace phantomdb::text_search

namespace phantomdb::packed {

void add_text_analysis(registry& all) {
    using namespace text_search;
    constexpr type_id text = type_id::text, json = type_id::json, jsonb = type_id::jsonb, query = type_id::tsquery;
    add_functions_over_documents<text>(all);
    add_functions_over_documents<json>(all);
    add_functions_over_documents<jsonb>(all);
    add_configured<call_to_tsvector<json>>(all, "portable_json_to_tsvector", type_id::tsvector, json, jsonb);
    add_configured<call_to_tsvector<jsonb>>(all, "portable_jsonb_to_tsvector", type_id::tsvector, jsonb, jsonb);
    add_configured<call_to_tsquery<query_syntax::operators>>(all, "portable_to_tsquery", query, text);
    add_configured<call_to_tsquery<query_syntax::plain>>(all, "portable_plainto_tsquery", query, text);
    add_configured<call_to_tsquery<query_syntax::phrase>>(all, "portable_phraseto_tsquery", query, text);
    add_configured<call_to_tsquery<query_syntax::web>>(all, "portable_websearch_to_tsquery", query, text);
    all.add<registry::stable>("get_current_ts_config", {}, type_id::regconfig,
                              [](call in) { return std::int64_t{default_configuration(in)}; });
    all.add<registry::stable>("@@ ts_match_tq", {text, query}, type_id::boolean, [](call in) {
        return matches(call_to_tsvector<type_id::text>(analysis_with(in, default_configuration(in)), in, 0),
                       in.bytes(1));
    });
    all.add<registry::stable>("@@ ts_match_tt", {text, text}, type_id::boolean, [](call in) {
        analysis const how = analysis_with(in, default_configuration(in));
        return matches(call_to_tsvector<type_id::text>(how, in, 0),
                       query_of_text(how, in.bytes(1), query_syntax::plain));
    });
}

}  // namespace phantomdb::packed
