/// @file Builds the built-in configurations and dictionaries, and writes and reads the portable form.
#pragma once

#include <phantomdb/functions/text_search/normalizer.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/schema/name_parts.hpp>

namespace phantomdb::text_search {

namespace {

/// The order gives the ids, so a new language goes to the end.
constexpr std::string_view snowball_languages =
    "arabic armenian basque catalan danish dutch english finnish french german greek hindi hungarian indonesian irish "
    "italian lithuanian nepali norwegian portuguese romanian russian serbian spanish swedish tamil turkish yiddish";

struct built_in_objects {
    static constexpr schema::object_id simple_dictionary = 3765, simple_configuration = 3748, first_stemmer = 13501;

    built_in_objects() {
        dictionaries.push_back(new_dictionary(simple_dictionary, "simple", {}, {},
                                              "simple dictionary: just lower case and check for stopword"));
        add_configuration(simple_configuration, "simple", simple_dictionary, simple_dictionary, "simple configuration");
        schema::object_id id = first_stemmer, english = 0;
        for (std::string_view rest = snowball_languages; !rest.empty(); id += 2) {
            std::string const language(take_word(rest));
            schema::dictionary_rules rules{.method = schema::dictionary_template::snowball, .language = language};
            std::vector<std::string> options{"language = '" + language + "'"};
            if (!built_in_stop_words(language).empty()) {
                rules.stop_list = language;
                options.push_back("stopwords = '" + language + "'");
            }
            dictionaries.push_back(new_dictionary(id, language + "_stem", options, rules,
                                                  "snowball stemmer for " + language + " language"));
            if (language == "english") english = id;
            add_configuration(id + 1, language, language == "hindi" || language == "russian" ? english : id, id,
                              "configuration for " + language + " language");
        }
    }

    static shared_dictionary new_dictionary(schema::object_id id, std::string const& name,
                                            std::vector<std::string> const& options,
                                            schema::dictionary_rules const& rules, std::string const& comment) {
        return std::make_shared<schema::ts_dictionary_descriptor const>(
            schema::ts_dictionary_descriptor{id, schema::pg_catalog_id, name, options, rules, comment, {}});
    }

    void add_configuration(schema::object_id id, std::string const& name, schema::object_id for_ascii,
                           schema::object_id for_letters, std::string const& comment) {
        using enum token_type;
        schema::ts_configuration_descriptor entry{id, schema::pg_catalog_id, name, {}, comment, {}};
        for (std::size_t number = 1; number < token_names.size(); ++number) {
            auto const type = static_cast<token_type>(number);
            if (is_any_of(type, blank, tag, protocol, entity)) continue;
            schema::object_id const target = is_any_of(type, asciiword, asciihword, hword_asciipart) ? for_ascii
                                             : is_any_of(type, word, hword, hword_part)              ? for_letters
                                                                                        : simple_dictionary;
            entry.mappings.push_back({static_cast<std::uint8_t>(number), target});
        }
        configurations.push_back(std::make_shared<schema::ts_configuration_descriptor const>(std::move(entry)));
    }

    std::vector<shared_configuration> configurations;
    std::vector<shared_dictionary> dictionaries;
    shared_dictionary unaccent = new_dictionary(unaccent_dictionary_id, "unaccent", {"rules = 'unaccent'"},
                                                {.method = schema::dictionary_template::unaccent}, "");
};

built_in_objects const& built_in_text_search() {
    static auto const* const objects =
        new built_in_objects;  // Static databases may close after other statics are gone.
    return *objects;
}

definition definition_of_configuration(schema::catalog const* catalog,
                                       schema::ts_configuration_descriptor const& entry) {
    definition result;
    std::map<schema::object_id, schema::object_id> indexes;
    for (auto const& [type, id] : entry.mappings) {
        auto const [place, is_new] = indexes.emplace(id, static_cast<schema::object_id>(indexes.size()));
        if (is_new) result.dictionaries.push_back(dictionary_with_id(catalog, id)->rules);
        result.mappings.push_back({type, place->second});
    }
    return result;
}

std::string text_of_definition(definition const& source) {
    std::string out = "1;";
    auto const add = [&](std::size_t number) { out.append(std::to_string(number)) += ';'; };
    add(source.dictionaries.size());
    for (auto const& rules : source.dictionaries) {
        add(static_cast<std::size_t>(rules.method));
        add(rules.accepts);
        add(rules.is_case_sensitive);
        for (std::string const* const text : {&rules.language, &rules.stop_list, &rules.file_text}) {
            add(text->size());
            out += *text;
        }
    }
    for (auto const& [type, index] : source.mappings) {
        add(type);
        add(index);
    }
    return out;
}

}  // namespace

std::span<shared_configuration const> built_in_configurations() { return built_in_text_search().configurations; }
std::span<shared_dictionary const> built_in_dictionaries() { return built_in_text_search().dictionaries; }

shared_configuration built_in_configuration(std::string_view name) {
    for (shared_configuration const& entry : built_in_configurations()) {
        if (entry->name == name) return entry;
    }
    return nullptr;
}

shared_configuration configuration_with_id(schema::catalog const* catalog, schema::object_id id) {
    for (shared_configuration const& entry : built_in_configurations()) {
        if (entry->id == id) return entry;
    }
    return catalog ? catalog->get<schema::ts_configuration_descriptor>(id) : nullptr;
}

shared_dictionary dictionary_with_id(schema::catalog const* catalog, schema::object_id id) {
    if (id == unaccent_dictionary_id) return built_in_text_search().unaccent;
    for (shared_dictionary const& entry : built_in_dictionaries()) {
        if (entry->id == id) return entry;
    }
    return catalog ? catalog->get<schema::ts_dictionary_descriptor>(id) : nullptr;
}

std::string portable_form(schema::catalog const* catalog, schema::object_id id) {
    if (auto const entry = configuration_with_id(catalog, id))
        return id < schema::first_user_id ? entry->name
                                          : text_of_definition(definition_of_configuration(catalog, *entry));
    auto const entry = dictionary_with_id(catalog, id);
    return entry ? text_of_definition({{entry->rules}, {}}) : std::string();
}

definition read_portable_form(std::string_view text) {
    if (!packed::take(text, "1;")) {
        if (auto const entry = built_in_configuration(text)) return definition_of_configuration(nullptr, *entry);
        throw error(errc::undefined_object, "text search configuration " + packed::in_quotes(text) + " does not exist");
    }
    auto const require = [](bool condition) {
        if (!condition) throw error(errc::invalid_parameter_value, "invalid definition of a text search configuration");
    };
    auto const number_below = [&](std::size_t limit) {
        auto const number = static_cast<std::size_t>(packed::take_number(text));
        require(number < limit && packed::take(text, ";"));
        return static_cast<std::uint32_t>(number);
    };
    definition result;
    for (auto count = number_below(text.size()); count > 0; --count) {
        using enum schema::dictionary_template;
        auto& rules = result.dictionaries.emplace_back();
        rules.method = static_cast<schema::dictionary_template>(number_below(schema::first_user_id));
        require(rules.method == simple || rules.method == synonym || rules.method == snowball ||
                rules.method == unaccent);
        rules.accepts = number_below(2) != 0;
        rules.is_case_sensitive = number_below(2) != 0;
        for (std::string* const field : {&rules.language, &rules.stop_list, &rules.file_text}) {
            std::size_t const size = number_below(text.size());
            require(size <= text.size());
            *field = text.substr(0, size);
            check_utf8(*field);
            text.remove_prefix(size);
        }
    }
    while (!text.empty()) {
        auto const type = static_cast<std::uint8_t>(number_below(token_names.size()));
        result.mappings.push_back({type, number_below(result.dictionaries.size())});
    }
    return result;
}

}  // namespace phantomdb::text_search

namespace phantomdb::schema {

object_id built_in_text_search_id(type_id type, std::string_view written) {
    if (type != type_id::regconfig && type != type_id::regdictionary) return 0;
    std::string const name = split_name(written).back();
    auto const id_in = [&](auto const& objects) {
        auto const entry = std::ranges::find_if(objects, [&](auto const& object) { return object->name == name; });
        return entry == objects.end() ? 0 : (*entry)->id;
    };
    if (type == type_id::regconfig) return id_in(text_search::built_in_configurations());
    return name == "unaccent" ? text_search::unaccent_dictionary_id : id_in(text_search::built_in_dictionaries());
}

}  // namespace phantomdb::schema
