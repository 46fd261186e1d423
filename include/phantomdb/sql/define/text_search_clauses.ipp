/// @file Reads the options of text search dictionaries, and the mappings of configurations.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/text_search_templates.hpp>
#include <phantomdb/functions/text_search/normalizer.hpp>
#include <phantomdb/sql/define/text_search.hpp>

#include <filesystem>
#include <fstream>
#include <set>

namespace phantomdb::sql::ddl {

namespace {

/// The grammar gives a name as that of a type, and a keyword as a string.
written_name text_search_option_name(ast option) {
    ast const argument = option["arg"];
    if (argument.is("String")) return {{}, std::string(argument.text("sval")), -1, {}};
    if (argument.has("names")) return name_of(argument.list("names"));
    throw error(errc::syntax_error, std::string(option.text("defname")) + " requires a parameter");
}

// ---- dictionaries ----

schema::dictionary_template dictionary_template_named(session_context& session, written_name const& name) {
    for (auto const& entry : text_search_templates) {
        bool const is_unaccent = entry.method == schema::dictionary_template::unaccent;
        auto const home =
            session.catalog().schema(is_unaccent ? unaccent_schema(session.names()) : schema::pg_catalog_id);
        if (entry.name == name.name && home && (name.schema.empty() || name.schema == home->name)) return entry.method;
    }
    if (name.name == "ispell" || name.name == "thesaurus") {
        throw error(errc::feature_not_supported, "text search template \"" + name.name + "\" is not supported")
            .with_hint("The supported templates are simple, snowball, synonym and unaccent.");
    }
    throw error(errc::undefined_object, "text search template \"" + name.text() + "\" does not exist");
}

/// Returns nothing if the folder `tsearch_data` of the data directory has no such file.
std::optional<std::string> read_dictionary_file(session_context& session, std::string const& name, char const* suffix) {
    constexpr std::uintmax_t bytes_max = 4 << 20;
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos)
        throw error(errc::invalid_parameter_value, "invalid text search configuration file name \"" + name + "\"");
    std::filesystem::path const directory = session.settings.show("data_directory");
    if (directory.empty()) return std::nullopt;
    auto const path = directory / "tsearch_data" / (name + suffix);
    std::error_code failure;
    auto const size = std::filesystem::file_size(path, failure);
    if (failure == std::errc::no_such_file_or_directory) return std::nullopt;
    std::string const label = "file \"tsearch_data/" + name + suffix + "\"";
    if (!failure && size > bytes_max) throw error(errc::program_limit_exceeded, label + " is larger than 4 MB");
    std::string text(failure ? 0 : size, '\0');
    if (failure || !std::ifstream(path, std::ios::binary).read(text.data(), std::ssize(text)))
        throw error(errc::config_file_error, "could not read " + label);
    check_utf8(text);
    return text;
}

void load_dictionary_words(session_context& session, schema::dictionary_rules& rules, std::string const& name) {
    bool const has_synonyms = rules.method == schema::dictionary_template::synonym;
    char const* const suffix = has_synonyms ? ".syn" : ".stop";
    if (auto text = read_dictionary_file(session, name, suffix)) {
        rules.file_text = *std::move(text);
    } else if (!has_synonyms && (name.empty() || !text_search::built_in_stop_words(name).empty())) {
        rules.stop_list = name;
    } else {
        throw error(errc::config_file_error, "file \"tsearch_data/" + name + suffix + "\" does not exist")
            .with_hint("Put it into that folder of the data directory.");
    }
}

bool dictionary_flag(std::string const& name, std::string const& written) {
    std::string const text = text_search::lower_case(written);
    if (text == "1" || text == "'true'" || text == "'on'") return true;
    if (text == "0" || text == "'false'" || text == "'off'") return false;
    throw error(errc::syntax_error, name + " requires a Boolean value");
}

std::string snowball_language(std::string const& written) {
    std::string language = text_search::lower_case(written);
    if (language == "porter" || (language != "simple" && text_search::built_in_configuration(language)))
        return language;
    throw error(errc::undefined_object,
                "no Snowball stemmer available for language \"" + written + "\" and encoding \"UTF8\"");
}

schema::dictionary_rules rules_of_dictionary(session_context& session, schema::ts_dictionary_descriptor const& entry) {
    using enum schema::dictionary_template;
    auto const method = entry.rules.method;
    schema::dictionary_rules rules{.method = method};
    std::set<std::string> seen;
    for (std::string const& option : entry.options) {
        std::string const name = option.substr(0, option.find(" = ")), written = option.substr(name.size() + 3);
        std::string const text = written.starts_with('\'') ? written.substr(1, written.size() - 2) : written;
        if (!seen.insert(name).second) throw error(errc::invalid_parameter_value, "multiple " + name + " parameters");
        if (method != unaccent && name == (method == synonym ? "synonyms" : "stopwords")) {
            load_dictionary_words(session, rules, text);
        } else if (method == simple && name == "accept") {
            rules.accepts = dictionary_flag(name, written);
        } else if (method == synonym && name == "casesensitive") {
            rules.is_case_sensitive = dictionary_flag(name, written);
        } else if (method == snowball && name == "language") {
            rules.language = snowball_language(text);
        } else if (method == unaccent && name == "rules") {
            if (text != "unaccent")
                throw error(errc::feature_not_supported, "only the rules \"unaccent\" are supported");
        } else {
            std::string const kind = method == simple     ? "simple dictionary"
                                     : method == synonym  ? "synonym"
                                     : method == snowball ? "Snowball"
                                                          : "Unaccent";
            throw error(errc::invalid_parameter_value,
                        "unrecognized " + kind + " parameter: " + packed::in_quotes(name));
        }
    }
    std::string const required = method == synonym ? "Synonyms" : method == snowball ? "Language" : "Rules";
    if (method != simple && !seen.contains(text_search::lower_case(required)))
        throw error(errc::invalid_parameter_value, "missing " + required + " parameter");
    return rules;
}

// ---- configurations ----

void start_configuration(session_context& session, schema::ts_configuration_descriptor& entry, ast_list options) {
    bool has_parser = false, has_source = false;
    for (ast const option : options) {
        std::string const word(option.text("defname"));
        if (word != "parser" && word != "copy")
            throw error(errc::syntax_error, "text search configuration parameter \"" + word + "\" not recognized");
        written_name const name = text_search_option_name(option);
        (word == "copy" ? has_source : has_parser) = true;
        if (word == "copy") {
            auto const source = text_search_object(session.names(), type_id::regconfig, name.schema, name.name);
            entry.mappings = text_search::configuration_with_id(&session.catalog(), source)->mappings;
        } else if (name.text() != "default" && name.text() != "pg_catalog.default") {
            throw error(errc::undefined_object, "text search parser \"" + name.text() + "\" does not exist");
        }
    }
    if (has_parser && has_source) throw error(errc::syntax_error, "cannot specify both PARSER and COPY options");
}

std::set<std::uint8_t> token_types_in(ast statement) {
    using text_search::token_names;
    std::set<std::uint8_t> types;
    for (std::string_view const alias : statement.names("tokentype")) {
        auto const entry = std::ranges::find(token_names, alias, &text_search::token_name::alias);
        if (entry == token_names.end())
            throw error(errc::invalid_parameter_value, "token type \"" + std::string(alias) + "\" does not exist");
        types.insert(static_cast<std::uint8_t>(entry - token_names.begin()));
    }
    return types;
}

}  // namespace

void apply_text_search_clauses(session_context& session, schema::ts_dictionary_descriptor& entry, ast node) {
    bool const is_new = node.is("DefineStmt");
    bool has_template = !is_new;
    for (ast const option : node.list(is_new ? "definition" : "options")) {
        if (is_new && option.text("defname") == "template") {
            entry.rules.method = dictionary_template_named(session, text_search_option_name(option));
            has_template = true;
            continue;
        }
        std::string const start = std::string(option.text("defname")) + " = ";
        if (!is_new) std::erase_if(entry.options, [&](std::string const& other) { return other.starts_with(start); });
        if (option["arg"].is("Integer")) entry.options.push_back(start + std::to_string(option["arg"].number("ival")));
        else if (is_new || option.has("arg"))
            entry.options.push_back(start + quote_text(text_search_option_name(option).text()));
    }
    if (!has_template) throw error(errc::invalid_object_definition, "text search template is required");
    entry.rules = rules_of_dictionary(session, entry);
}

void apply_text_search_clauses(session_context& session, schema::ts_configuration_descriptor& entry, ast node) {
    if (node.is("DefineStmt")) return start_configuration(session, entry, node.list("definition"));
    auto const types = token_types_in(node);
    std::vector<schema::object_id> dictionaries;
    for (ast const written : node.list("dicts")) {
        written_name const name = name_of(written.list("items"));
        dictionaries.push_back(text_search_object(session.names(), type_id::regdictionary, name.schema, name.name));
    }
    if (node.flag("replace")) {
        for (auto& [type, dictionary] : entry.mappings) {
            if (dictionary == dictionaries[0] && (types.empty() || types.contains(type))) dictionary = dictionaries[1];
        }
        return;
    }
    for (std::uint8_t const type : types) {
        bool const existed =
            std::erase_if(entry.mappings, [&](auto const& mapping) { return mapping.token_type == type; }) != 0;
        std::string const subject = "mapping for token type " + packed::in_quotes(text_search::token_names[type].alias);
        if (dictionaries.empty() && !existed) {
            if (!node.flag("missing_ok")) throw error(errc::undefined_object, subject + " does not exist");
            session.note(severity::notice, {}, subject + " does not exist, skipping");
        }
        if (!dictionaries.empty() && existed && !node.flag("override"))
            throw error(errc::unique_violation, subject + " already exists");
        auto place = std::ranges::upper_bound(entry.mappings, type, {}, &schema::token_mapping::token_type);
        for (schema::object_id const dictionary : dictionaries)
            place = entry.mappings.insert(place, {type, dictionary}) + 1;
    }
}

}  // namespace phantomdb::sql::ddl
