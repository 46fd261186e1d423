/// @file Reads the values of index options, and validates those of operator classes with PostgreSQL's limits.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/class_options.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <set>

namespace phantomdb::sql::ddl {

/// The parse tree omits negative integers, so they are read from the text of the statement.
inline std::string index_option_value(ast option, std::string_view text) {
    ast const given = option["arg"];
    if (!given) return "true";
    if (given.is("Integer")) {
        if (given.number("ival") != 0) return std::to_string(given.number("ival"));
        token_reader reader(text, std::min(static_cast<std::size_t>(option.location()), text.size()));
        token next = reader.next();
        while (!next.text.empty() && !next.is('=')) next = reader.next();
        return reader.next().is('-') ? "-" + std::string(reader.next().text) : "0";
    }
    if (given.is("TypeName")) return std::string(given.names("names").back());
    return std::string(given.text(given.is("Float") ? "fval" : "sval"));
}

struct class_option_rule {
    std::string_view method, class_suffix, name;
    double least, greatest;
    int step = 1;  ///< It is 0 for a floating-point option.

    void check(std::string const& written) const {
        std::string const label = "option \"" + std::string(name) + "\"";
        char* end = nullptr;
        double number = std::strtod(written.c_str(), &end);
        if (step != 0) number = std::rint(number);
        if (end == written.c_str() || std::string_view(end).find_first_not_of(" \t\r\n") != written.npos ||
            std::isnan(number)) {
            std::string const kind = step != 0 ? "integer " : "floating point ";
            throw error(errc::invalid_parameter_value, "invalid value for " + kind + label + ": " + written);
        }
        if (number < least || number > greatest) {
            auto const shown = [&](double limit) {
                return step != 0 ? std::to_string(std::lround(limit)) : std::to_string(limit);
            };
            throw error(errc::invalid_parameter_value, "value " + written + " out of bounds for " + label)
                .with_detail("Valid values are between \"" + shown(least) + "\" and \"" + shown(greatest) + "\".");
        }
        if (step != 0 && std::lround(number) % step != 0)
            throw error(errc::invalid_parameter_value,
                        std::string(name) + " value must be a multiple of " + std::to_string(step));
    }
};

inline constexpr class_option_rule class_option_rules[] = {
    {"gist", "tsvector_ops", "siglen", 1, 2024},
    {"gist", "gist_trgm_ops", "siglen", 1, 2024},
    {"gist", "gist_hstore_ops", "siglen", 1, 2024},
    {"gist", "gist_ltree_ops", "siglen", 4, 2024, 4},
    {"gist", "gist__ltree_ops", "siglen", 1, 2024},
    {"gist", "gist__intbig_ops", "siglen", 1, 2024},
    {"gist", "gist__int_ops", "numranges", 1, 252},
    {"brin", "_minmax_multi_ops", "values_per_range", 8, 256},
    {"brin", "_bloom_ops", "n_distinct_per_range", -1, INT32_MAX, 0},
    {"brin", "_bloom_ops", "false_positive_rate", 0.0001, 0.25, 0},
};

inline class_option_rule const& class_option_rule_for(std::string_view method, std::string const& operator_class,
                                                      std::string const& name) {
    bool has_options = false;
    for (class_option_rule const& rule : class_option_rules) {
        if (rule.method != method || !operator_class.ends_with(rule.class_suffix)) continue;
        if (rule.name == name) return rule;
        has_options = true;
    }
    throw error(errc::invalid_parameter_value, has_options ? "unrecognized parameter \"" + name + "\""
                                                           : "operator class " + operator_class + " has no options");
}

/// Stores the options of the key that `element` defines. Throws `invalid_parameter_value`.
inline void read_class_options(schema::index_descriptor& index, std::size_t key, ast element, std::string_view text) {
    std::set<std::string> names;
    for (ast const option : element.list("opclassopts")) {
        std::string const name(option.text("defname")), written = index_option_value(option, text);
        if (option.has("defnamespace"))
            throw error(errc::invalid_parameter_value,
                        "unrecognized parameter namespace \"" + std::string(option.text("defnamespace")) + "\"");
        if (!names.insert(name).second)
            throw error(errc::invalid_parameter_value, "parameter \"" + name + "\" specified more than once");
        index.keys[key].operator_class = element.names("opclass").back();  // With options, even the default is shown.
        class_option_rule_for(index.method_name(), index.keys[key].operator_class, name).check(written);
        index.options.push_back(schema::class_option_prefix(key).append(name).append("=").append(written));
    }
}

}  // namespace phantomdb::sql::ddl
