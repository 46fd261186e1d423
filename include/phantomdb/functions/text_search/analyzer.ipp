/// @file Implements text search for callers without a session, and the fingerprint of the stemmers.
#pragma once

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/construction.hpp>
#include <phantomdb/functions/text_search/matching.hpp>

#include <set>

namespace phantomdb::text_search {

namespace {

/// Every stemmer gets every word. The first lines have words whose stems changed between releases of Snowball. The
/// fingerprint is stored, so this list must not change.
constexpr std::string_view stemmer_probes =
    "added ebbed erred paste pasted university universal lateral emergency organic organization evening evenings "
    "international interval geologist skis dying generously harbours agreed relational "
    "aiguë ambiguë égoïsme l'avion bijoux jaloux mauvais balais continuellement maîtresses "
    "haeuser häuser lehrerinnen system wandeln kenntnisse arbeitet lichamelijke opgeheven gelopen mogelijkheden "
    "divano abbandonarlo alineacion constitucion canciones configurações informacions abstracţie abstracție ființele "
    "huset öppenhet löst klokheten havers kjærlighetens undersøgelserne 0x0e00 2000 edeltäjiinsä babaházakról "
    "ёлками всё важнейшими književnostima књижевностима kitaplarımızdan türkiye'dir soyadı pengajaran mempelajari "
    "aldaketarekin bhfuinneoga gyvenimuose ανθρώπους αγαπούσαμε والمكتبات يكتبون գրքերով लड़कियों किताबहरूलाई "
    "புத்தகங்களில் געשריבן ";

std::string compute_stemmer_fingerprint() {
    std::string stems, stem;
    for (shared_dictionary const& entry : built_in_dictionaries()) {
        if (entry->rules.language.empty()) continue;
        dictionary stemmer({.method = entry->rules.method, .language = entry->rules.language});
        if (!stemmer.open_stemmer()) continue;
        for (std::string_view rest = stemmer_probes; !rest.empty();) {
            stemmer.lexize(take_word(rest), stem);
            stems.append(stem) += ' ';
        }
    }
    return std::to_string(codec::hash64(stems));
}

}  // namespace

void each_lexeme(std::string_view configuration, std::string_view text, function_ref<void(std::string_view)> visit) {
    analysis{normalizer_of(configuration)}.each_token(text, [&](token const&, lookup result, std::string_view lexeme) {
        if (has_lexeme(result)) visit(lexeme);
    });
}

std::string to_tsvector(std::string_view configuration, std::string_view text) {
    vector_builder vector;
    vector.add({normalizer_of(configuration)}, text);
    return vector.finish();
}

std::string websearch_to_tsquery(std::string_view configuration, std::string_view text) {
    return query_of_text({normalizer_of(configuration)}, text, query_syntax::web);
}

bool matches(std::string_view vector, std::string_view query) { return query_matcher::of(query).matches(vector); }

std::string stemmer_fingerprint() {
    if (linked_stemmers == nullptr) return {};
    static auto const* const fingerprint = new std::string(compute_stemmer_fingerprint());
    return *fingerprint;
}

bool needs_stemmer(std::string_view configuration) { return normalizer_of(configuration)->needs_stemmer(); }

std::vector<std::string> configurations_in(schema::expression_code const& code) {
    std::set<std::string> forms;
    for (auto const& part : code.parts) {
        if (part.signature.empty() || part.operands.empty()) continue;
        bool const is_portable = part.function.starts_with(portable_prefix);
        if (!is_portable && part.signature[0] != type_id::regconfig && part.signature[0] != type_id::regdictionary)
            continue;
        if (auto const& constant = code.parts[part.operands[0]].constant) {
            datum const object = constant->get().value;
            forms.insert(is_portable ? std::string(object.t)
                                     : portable_form(nullptr, static_cast<schema::object_id>(object.i)));
        } else {
            for (shared_configuration const& entry : built_in_configurations()) forms.insert(entry->name);
        }
    }
    forms.erase("");
    return {forms.begin(), forms.end()};
}

}  // namespace phantomdb::text_search
