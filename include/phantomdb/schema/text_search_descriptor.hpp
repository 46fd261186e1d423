/// @file Defines the catalog's records of text search configurations and dictionaries.
#pragma once

#include <phantomdb/schema/object_access.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

inline constexpr object_id pg_ts_dict_id = 3600, pg_ts_config_id = 3602, pg_ts_template_id = 3764;

/// The values are the templates' object ids, and are stored.
enum class dictionary_template : object_id { simple = 3727, synonym = 3730, snowball = 13500, unaccent = 13601 };

/// All that decides what a dictionary returns. Files are read by DDL, so replicas and backups do not need them.
struct dictionary_rules {
    dictionary_template method = dictionary_template::simple;
    std::string language{};
    std::string stop_list{};  ///< The name of a built-in list of stop words.
    std::string file_text{};  ///< The content of the file of stop words or synonyms.
    bool accepts = true, is_case_sensitive = false;
};

struct ts_dictionary_descriptor {
    static constexpr record_kind kind = record_kind::ts_dictionary;
    static constexpr kind_terms terms{"text search dictionary", 0, pg_ts_dict_id};

    object_id id = 0;
    object_id schema = 0;
    std::string name;
    std::vector<std::string> options;  ///< Each is `name = value`, as pg_ts_dict shows it.
    dictionary_rules rules;
    std::string comment;
    object_access access;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & schema & name & options & rules.method & rules.language & rules.stop_list & rules.file_text &
            rules.accepts & rules.is_case_sensitive & comment & access;
    }
};

struct token_mapping {
    std::uint8_t token_type = 0;
    object_id dictionary = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & token_type & dictionary;
    }
};

struct ts_configuration_descriptor {
    static constexpr record_kind kind = record_kind::ts_configuration;
    static constexpr kind_terms terms{"text search configuration", 0, pg_ts_config_id};

    object_id id = 0;
    object_id schema = 0;
    std::string name;
    std::vector<token_mapping> mappings;  ///< They are sorted by token type, and then in the order of consultation.
    std::string comment;
    object_access access;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & schema & name & mappings & comment & access;
    }
};

}  // namespace phantomdb::schema
