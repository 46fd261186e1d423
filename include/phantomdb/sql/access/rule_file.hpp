/// @file Defines how `pg_hba.conf` and `pg_ident.conf` are split into lines, fields and tokens.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::access {

struct rule_token {
    std::string text;
    bool is_quoted = false;

    bool is_keyword(std::string_view word) const { return !is_quoted && text == word; }
    bool is_pattern() const { return text.starts_with('/'); }
};

/// Commas separate the tokens of a field.
using rule_field = std::vector<rule_token>;

struct rule_place {
    std::string file;
    int line = 0;
    std::string problem{};  ///< It is empty for a valid line.
};

struct rule_line {
    rule_place place;
    std::vector<rule_field> fields{};
};

/// Resolves continued lines, `@file` and the include directives. Throws `config_file_error` if `path` cannot be read.
std::vector<rule_line> read_rule_file(std::string const& path);

}  // namespace phantomdb::sql::access
