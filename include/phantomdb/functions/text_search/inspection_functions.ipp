/// @file Registers the functions that show single steps of text search, `ts_stat`, and `unaccent`.
#pragma once

#include <phantomdb/functions/text_search/calls.hpp>
#include <phantomdb/schema/name_parts.hpp>

namespace phantomdb::text_search {

namespace {

/// `Type` says whether the argument is a name or an id.
template <type_id Type>
void require_default_parser(datum parser) {
    if constexpr (Type == type_id::oid) {
        if (parser.i != default_parser_id)
            throw error(errc::undefined_object,
                        "text search parser with OID " + std::to_string(parser.i) + " does not exist");
    } else {
        auto const parts = schema::split_name(parser.t);
        if (parts.back() != "default" || (parts.size() > 1 && parts[parts.size() - 2] != "pg_catalog"))
            throw error(errc::undefined_object,
                        "text search parser " + packed::in_quotes(parser.t) + " does not exist");
    }
}

template <type_id Type>
void token_type_rows(exec::call_context&, exec::call_arguments const& arguments, exec::row_emitter const& on_row) {
    require_default_parser<Type>(arguments[0].value);
    for (std::size_t i = 1; i < token_names.size(); ++i) {
        nullable_datum const row[] = {datum{static_cast<std::int64_t>(i)}, datum{token_names[i].alias},
                                      datum{token_names[i].description}};
        if (!on_row(row)) return;
    }
}

template <type_id Type>
void parsed_token_rows(exec::call_context& context, exec::call_arguments const& arguments,
                       exec::row_emitter const& on_row) {
    require_default_parser<Type>(arguments[0].value);
    tokenizer tokens(arguments[1].value.t);
    while (token const next = tokens.next()) {
        context.check_cancelled();
        nullable_datum const row[] = {datum{static_cast<std::int64_t>(next.type)}, datum{next.text}};
        if (!on_row(row)) return;
    }
}

/// Returns NULL for an unknown word, and an empty array for a stop word.
nullable_datum lexeme_array(normalizer& words, std::string_view word, arena& memory) {
    std::string lexeme;
    lookup const result = words.lexize(word, lexeme);
    if (result == lookup::unknown) return {};
    array_builder lexemes(type_id::text);
    if (has_lexeme(result)) lexemes.add(datum{std::string_view(lexeme)});
    return datum{memory.copy(lexemes.take())};
}

std::shared_ptr<normalizer> dictionary_in_call(call in, schema::object_id id) {
    return normalizer_of(catalog_of(in), type_id::regdictionary, id);
}

void token_debug_rows(exec::call_context& context, exec::call_arguments const& arguments,
                      exec::row_emitter const& on_row) {
    call const in{context, arguments};
    auto const configuration =
        configuration_with_id(catalog_of(in), in.size() > 1 ? object_argument(in) : default_configuration(in));
    if (!configuration) return;
    tokenizer tokens(in.bytes(in.size() - 1));
    for (arena memory; token const next = tokens.next(); memory.reset()) {
        context.check_cancelled();
        array_builder dictionaries(type_id::regdictionary);
        nullable_datum source, lexemes;
        for (auto const& [type, id] : configuration->mappings) {
            if (static_cast<token_type>(type) != next.type) continue;
            dictionaries.add(datum{std::int64_t{id}});
            if (!source.null) continue;
            lexemes = lexeme_array(*dictionary_in_call(in, id), next.text, memory);
            if (!lexemes.null) source = datum{std::int64_t{id}};
        }
        token_name const& name = token_names[static_cast<std::size_t>(next.type)];
        nullable_datum const row[] = {datum{name.alias},
                                      datum{name.description},
                                      datum{next.text},
                                      datum{memory.copy(dictionaries.take())},
                                      source,
                                      lexemes};
        if (!on_row(row)) return;
    }
}

void lexeme_statistics_rows(exec::call_context& context, exec::call_arguments const& arguments,
                            exec::row_emitter const& on_row) {
    struct counts {
        std::int64_t documents = 0, occurrences = 0;
    };
    call const in{context, arguments};
    unsigned mask = 0;
    for (char const letter : in.size() > 1 ? in.bytes(1) : "") {
        if (auto const weight = packed::weight_of_letter(letter)) mask |= 1u << *weight;
    }
    std::map<std::string, counts, std::greater<>> words;
    auto const add = [&](std::span<nullable_datum const> row) {
        if (row[0].null) return;
        for (auto const& entry : packed::lexeme_range(row[0].value.t)) {
            std::int64_t occurrences = mask == 0 && entry.size() == 0 ? 1 : 0;
            for (std::size_t i = 0; i < entry.size(); ++i) occurrences += mask == 0 ? 1 : mask >> entry.weight(i) & 1;
            if (occurrences == 0) continue;
            counts& total = words[std::string(entry.word)];
            ++total.documents;
            total.occurrences += occurrences;
            if (total.occurrences > INT32_MAX) throw error(errc::numeric_value_out_of_range, "integer out of range");
        }
    };
    if (!session_of(in).query_rows(in.bytes(0), std::array{type_id::tsvector}, add))
        throw error(errc::invalid_parameter_value, "ts_stat query must return one tsvector column");
    for (auto const& [word, total] : words) {
        nullable_datum const row[] = {datum{std::string_view(word)}, datum{total.documents}, datum{total.occurrences}};
        if (!on_row(row)) return;
    }
}

std::string first_lexeme_or_text(call in, schema::object_id id) {
    std::string lexeme;
    return has_lexeme(dictionary_in_call(in, id)->lexize(in.bytes(1), lexeme)) ? lexeme : std::string(in.bytes(1));
}

}  // namespace

}  // namespace phantomdb::text_search

namespace phantomdb::packed {

void add_text_inspection(registry& all) {
    using namespace text_search;
    constexpr type_id text = type_id::text, texts = array_of(text), oid = type_id::oid;
    all.add_set("ts_token_type", {oid}, text, token_type_rows<oid>);
    all.add_set("ts_token_type", {text}, text, token_type_rows<text>, registry::stable);
    all.add_set("ts_parse", {oid, text}, text, parsed_token_rows<oid>);
    all.add_set("ts_parse", {text, text}, text, parsed_token_rows<text>, registry::stable);
    all.add_set("ts_debug", {type_id::regconfig, text}, texts, token_debug_rows, registry::stable);
    all.add_set("ts_debug", {text}, texts, token_debug_rows, registry::stable);
    all.add_set("ts_stat", {text}, type_id::int4, lexeme_statistics_rows, function_signature::volatile_);
    all.add_set("ts_stat", {text, text}, type_id::int4, lexeme_statistics_rows, function_signature::volatile_);
    all.add("ts_lexize", {type_id::regdictionary, text}, texts, [](call in) {
        return lexeme_array(*dictionary_in_call(in, object_argument(in)), in.bytes(1), in.context.memory);
    });
    all.add("portable_ts_lexize", {text, text}, texts,
            [](call in) { return lexeme_array(*normalizer_of(in.bytes(0)), in.bytes(1), in.context.memory); });
}

void add_unaccent(registry& all) {
    using namespace text_search;
    constexpr type_id text = type_id::text;
    all.add<registry::stable>("unaccent", {text}, text, [](call in) { return without_accents(in.bytes(0)); });
    all.add<registry::stable>("unaccent", {type_id::regdictionary, text}, text,
                              [](call in) { return first_lexeme_or_text(in, object_argument(in)); });
    // Stored expressions call this form, which needs neither a catalog nor the extension for the usual dictionary.
    all.add<registry::stable>("unaccent", {text, text}, text, [](call in) {
        std::string_view const name = in.bytes(0);
        if (name == "unaccent" || name.ends_with(".unaccent")) return without_accents(in.bytes(1));
        datum const id = parse_text({type_id::regdictionary}, name, in.context.memory, in.context.settings);
        return first_lexeme_or_text(in, static_cast<schema::object_id>(id.i));
    });
}

}  // namespace phantomdb::packed
