/// @file Defines EXPLAIN's formats YAML and XML. Both are made from its JSON, and so have the same keys.
#pragma once

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql {

/// As in JSON, but without exponents: to older readers of YAML, 6E2 is a text.
inline std::string explained_scalar(boost::json::value const& part) {
    if (!part.is_double()) return boost::json::serialize(part);
    char digits[320];
    return {digits, std::to_chars(digits, std::end(digits), part.get_double(), std::chars_format::fixed, 3).ptr};
}

/// Begins where `out` ends; further lines are indented by `depth` levels. Scalars of JSON are those of YAML, too.
inline void append_yaml(std::string& out, boost::json::value const& part, std::size_t depth = 0) {
    bool is_first = true;
    auto const next_entry = [&] {
        if (!std::exchange(is_first, false)) out += "\n" + std::string(2 * depth, ' ');
    };
    if (auto const* items = part.if_array()) {
        for (auto const& item : *items) {
            next_entry();
            append_yaml(out += "- ", item, depth + 1);
        }
    } else if (auto const* members = part.if_object()) {
        for (auto const& member : *members) {
            next_entry();
            out += std::string(member.key()) + ": ";
            if (member.value().is_structured()) out += "\n" + std::string(2 * depth + 2, ' ');
            append_yaml(out, member.value(), depth + 1);
        }
    }
    if (is_first) out += explained_scalar(part);
}

/// An element called `name`, on lines of its own.
inline void append_xml(std::string& out, std::string name, boost::json::value const& part, std::size_t depth) {
    std::replace(name.begin(), name.end(), ' ', '-');
    std::string const indent(2 * depth, ' ');
    out += indent + "<" + name + (part.is_structured() ? ">\n" : ">");
    if (auto const* items = part.if_array()) {
        for (auto const& item : *items) append_xml(out, name == "Plans" ? "Plan" : "Item", item, depth + 1);
    } else if (auto const* members = part.if_object()) {
        for (auto const& member : *members) append_xml(out, std::string(member.key()), member.value(), depth + 1);
    } else if (auto const* text = part.if_string()) {
        for (char const& c : *text)
            out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string_view(&c, 1);
    } else {
        out += explained_scalar(part);
    }
    out += (part.is_structured() ? indent : "") + "</" + name + ">\n";
}

/// `format` is "json", "yaml" or "xml".
inline std::string explained_as(std::string_view format, boost::json::object const& statement) {
    std::string out;
    if (format == "xml") {
        append_xml(out, "Query", statement, 1);
        return "<explain xmlns=\"http://www.postgresql.org/2009/explain\">\n" + out + "</explain>";
    }
    boost::json::array statements;
    statements.emplace_back(statement);
    if (format == "json") return boost::json::serialize(statements);
    append_yaml(out, statements);
    return out;
}

}  // namespace phantomdb::sql
