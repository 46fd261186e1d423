/// @file Implements the four templates of dictionaries, and each thread's cache of configurations.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/text_search/normalizer.hpp>
#include <phantomdb/functions/text_search/stop_words.hpp>
#include <phantomdb/value/hash.hpp>

namespace phantomdb::text_search {

std::string_view built_in_stop_words(std::string_view name) {
    auto const* const list = std::ranges::find(stop_lists, name, &stop_list::name);
    return list == std::end(stop_lists) ? std::string_view() : list->words;
}

std::string without_accents(std::string_view text) {
    if (!exec::linked_unaccent) raise(errc::feature_not_supported, "unaccent needs the library phantomdb::sql");
    return exec::linked_unaccent(text);
}

dictionary::dictionary(schema::dictionary_rules const& rules)
    : method_(rules.method),
      language_(rules.language),
      accepts_(rules.accepts),
      is_case_sensitive_(rules.is_case_sensitive) {
    for (std::string_view rest = built_in_stop_words(rules.stop_list); !rest.empty();) add_line(take_word(rest));
    for (std::string_view rest = rules.file_text; !rest.empty(); packed::take(rest, "\n")) {
        check_cancelled();
        std::string_view const line = rest.substr(0, rest.find('\n'));
        add_line(is_case_sensitive_ ? std::string(line) : lower_case(line));
        rest.remove_prefix(line.size());
    }
}

void dictionary::add_line(std::string_view line) {
    bool const has_synonyms = method_ == schema::dictionary_template::synonym;
    if (has_synonyms) packed::skip_lexeme_spaces(line);
    std::string_view const word = take_word(line), synonym = take_word(line);
    if (!has_synonyms || (!synonym.empty() && synonym != "*")) words_.emplace(word, synonym);
}

bool dictionary::open_stemmer() {
    if (!stemmer_ && linked_stemmers != nullptr) stemmer_.reset(linked_stemmers->open(language_.c_str(), "UTF_8"));
    return stemmer_ != nullptr;
}

void dictionary::stem(std::string_view word, std::string& out) {
    constexpr std::size_t stemmed_bytes_max = 1000;  // PostgreSQL leaves longer words alone.
    assign_lower_case(out, word);
    if (word.size() > stemmed_bytes_max) return;
    if (out.empty() || words_.contains(out)) return out.clear();
    if (!open_stemmer()) {
        throw error(errc::feature_not_supported, "the Snowball stemmer for " + language_ + " is not available")
            .with_hint("Include <phantomdb/search.hpp> and link libstemmer 2.2 or newer.");
    }
    auto const* const result = linked_stemmers->stem(stemmer_.get(), reinterpret_cast<unsigned char const*>(out.data()),
                                                     static_cast<int>(out.size()));
    if (result == nullptr) {
        stemmer_.reset();
        throw std::bad_alloc();
    }
    if (int const size = linked_stemmers->stem_size(stemmer_.get()); size > 0)
        out.assign(reinterpret_cast<char const*>(result), static_cast<std::size_t>(size));
}

void dictionary::stem_through_cache(std::string_view word, std::string& out) {
    constexpr std::size_t slots_min = 128, slots_max = 32768;
    if (misses_ >= stems_.size() && stems_.size() < slots_max)
        stems_.assign(std::max(slots_min, 4 * stems_.size()), {});
    cached_stem& slot = stems_[hash_of(word) & (stems_.size() - 1)];
    if (word == std::string_view(slot.bytes.data(), slot.word_size)) {
        out.assign(slot.bytes.data() + slot.word_size, slot.stem_size);
        return;
    }
    ++misses_;
    stem(word, out);
    if (word.size() + out.size() > slot.bytes.size()) return;
    slot.word_size = static_cast<std::uint8_t>(word.size());
    slot.stem_size = static_cast<std::uint8_t>(out.size());
    std::ranges::copy(out, std::ranges::copy(word, slot.bytes.begin()).out);
}

lookup dictionary::lexize(std::string_view word, std::string& out) {
    switch (method_) {
        case schema::dictionary_template::snowball:
            stem_through_cache(word, out);
            return out.empty() ? lookup::stop_word : lookup::lexeme;
        case schema::dictionary_template::simple:
            assign_lower_case(out, word);
            if (out.empty() || (!words_.empty() && words_.contains(out))) return lookup::stop_word;
            return accepts_ ? lookup::lexeme : lookup::unknown;
        case schema::dictionary_template::unaccent:
            out = without_accents(word);
            return out == word ? lookup::unknown : lookup::filtered;
        case schema::dictionary_template::synonym: break;
    }
    if (is_case_sensitive_) out = word;
    else assign_lower_case(out, word);
    auto const entry = words_.find(out);
    if (entry == words_.end()) return lookup::unknown;
    out = entry->second;
    if (!out.ends_with('*')) return lookup::lexeme;
    out.pop_back();
    return lookup::prefix;
}

normalizer::normalizer(definition const& source)
    : dictionaries_(source.dictionaries.begin(), source.dictionaries.end()) {
    for (auto const& [type, index] : source.mappings) chains_[type].push_back(index);
}

lookup normalizer::normalize(token const& next, std::string& out) {
    std::string_view word = next.text;
    for (std::size_t const index : chains_[static_cast<std::size_t>(next.type)]) {
        lookup const result = dictionaries_[index].lexize(word, out);
        if (result == lookup::filtered) word = filtered_ = out;
        else if (result != lookup::unknown) return result;
    }
    return lookup::unknown;
}

lookup normalizer::lexize(std::string_view word, std::string& out) {
    if (dictionaries_.size() != 1)
        throw error(errc::invalid_parameter_value, "invalid definition of a text search dictionary");
    return dictionaries_[0].lexize(word, out);
}

void analysis::report_long_word() const {
    if (session == nullptr) return;
    session->send_notice(error(errc::program_limit_exceeded, "word is too long to be indexed")
                             .with_detail("Words longer than 2047 characters are ignored."));
}

namespace {

constexpr std::size_t cached_normalizers_max = 64;

struct normalizer_by_id {
    type_id type;
    schema::object_id id;
    std::shared_ptr<normalizer> words;
    // The entry is valid while the catalog has these very descriptors.
    shared_configuration configuration;
    std::vector<shared_dictionary> dictionaries;

    bool is_valid_in(schema::catalog const* catalog) const {
        if (id < schema::first_user_id) return true;
        return configuration_with_id(catalog, id) == configuration &&
               std::ranges::all_of(dictionaries,
                                   [&](auto const& entry) { return dictionary_with_id(catalog, entry->id) == entry; });
    }
};

[[noreturn]] void throw_unknown_text_search_id(bool has_catalog, type_id type, schema::object_id id) {
    std::string const kind = type == type_id::regconfig ? "text search configuration" : "text search dictionary";
    if (has_catalog || id < schema::first_user_id)
        throw error(errc::undefined_object, kind + " with OID " + std::to_string(id) + " does not exist");
    throw error(errc::feature_not_supported, "a user-defined " + kind + " must be a constant in an index")
        .with_hint("Store the result in a generated column, and index that column.");
}

}  // namespace

std::shared_ptr<normalizer> normalizer_of(std::string_view portable) {
    auto& cache = per_thread<std::vector<std::pair<std::string, std::shared_ptr<normalizer>>>>();
    for (auto const& [text, words] : cache) {
        if (text == portable) return words;
    }
    if (cache.size() == cached_normalizers_max) cache.erase(cache.begin());
    return cache.emplace_back(portable, std::make_shared<normalizer>(read_portable_form(portable))).second;
}

std::shared_ptr<normalizer> normalizer_of(schema::catalog const* catalog, type_id type, schema::object_id id) {
    auto& cache = per_thread<std::vector<normalizer_by_id>>();
    for (normalizer_by_id const& entry : cache) {
        if (entry.id == id && entry.type == type && entry.is_valid_in(catalog)) return entry.words;
    }
    normalizer_by_id entry{type, id, nullptr, configuration_with_id(catalog, id), {}};
    if (type == type_id::regconfig && entry.configuration) {
        for (auto const& mapping : entry.configuration->mappings) {
            auto source = dictionary_with_id(catalog, mapping.dictionary);
            if (std::ranges::count(entry.dictionaries, source) == 0) entry.dictionaries.push_back(std::move(source));
        }
    } else if (type == type_id::regdictionary && dictionary_with_id(catalog, id)) {
        entry.dictionaries.push_back(dictionary_with_id(catalog, id));
    } else {
        throw_unknown_text_search_id(catalog != nullptr, type, id);
    }
    entry.words = normalizer_of(portable_form(catalog, id));
    if (cache.size() == cached_normalizers_max) cache.erase(cache.begin());
    return cache.emplace_back(std::move(entry)).words;
}

}  // namespace phantomdb::text_search
