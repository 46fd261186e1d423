/// @file Defines the values of jsonpath: the path's text as PostgreSQL prints it, which parses to the same tree again.
#pragma once

#include <phantomdb/value/packed/json_path.hpp>

namespace phantomdb::packed {

inline int priority_of(path_node const& node) {
    bool const is_binary =
        node.kind == path_kind::logic || node.kind == path_kind::comparison || node.kind == path_kind::arithmetic;
    return is_binary ? path_priority(node.text) : node.kind == path_kind::sign ? 5 : 6;
}

/// `is_enclosed`: an operator gets parentheses.
inline void print_path(std::string& out, path_node const& node, bool is_enclosed) {
    check_path_depth();
    auto operand = [&](std::size_t i) {
        print_path(out, node.operands[i], priority_of(node.operands[i]) <= priority_of(node));
    };
    auto list = [&](char const* open, char const* close, char const* separator = "") {
        out += open;
        for (path_node const& one : node.operands) {
            if (&one != node.operands.data()) out += separator;
            print_path(out, one, false);
        }
        out += close;
    };
    auto level = [](std::int64_t number) { return number == path_node::last_level ? "last" : std::to_string(number); };
    bool const is_operator = priority_of(node) < 6 || node.kind == path_kind::like_regex;
    is_enclosed = node.steps.empty() ? is_enclosed && is_operator
                                     : is_operator || node.is_number() || node.kind >= path_kind::logic;
    if (is_enclosed) out += '(';
    switch (node.kind) {
        case path_kind::root: out += '$'; break;
        case path_kind::current: out += '@'; break;
        case path_kind::last: out += "last"; break;
        case path_kind::variable: append_json_string(out += '$', node.text); break;
        case path_kind::literal: append_text(out, document_view(node.text)); break;
        case path_kind::key: append_json_string(out += '.', node.text); break;
        case path_kind::any_key: out += ".*"; break;
        case path_kind::any_element: out += "[*]"; break;
        case path_kind::subscripts: list("[", "]", ","); break;
        case path_kind::span: list("", "", " to "); break;
        case path_kind::filter: list("?(", ")"); break;
        case path_kind::negation: list("!(", ")"); break;
        case path_kind::exists: list("exists (", ")"); break;
        case path_kind::is_unknown: list("(", ") is unknown"); break;
        case path_kind::method: list(('.' + node.text + '(').c_str(), ")"); break;
        case path_kind::descendants:
            out += ".**";
            if (node.from_level == node.to_level) out += '{' + level(node.to_level) + '}';
            else if (node.from_level != 0 || node.to_level != path_node::last_level)
                out += '{' + level(node.from_level) + " to " + level(node.to_level) + '}';
            break;
        case path_kind::sign:
            out += node.text;
            operand(0);
            break;
        case path_kind::arithmetic:
        case path_kind::logic:
        case path_kind::comparison:
            operand(0);
            out += ' ' + node.text + ' ';
            operand(1);
            break;
        case path_kind::like_regex:
            operand(0);
            append_json_string(out += " like_regex ", node.text);
            if (!node.flags.empty()) append_json_string(out += " flag ", node.flags);
            break;
    }
    if (is_enclosed) out += ')';
    for (path_node const& step : node.steps) print_path(out, step, false);
}

inline std::string read_json_path(type_id, std::string_view text, format_settings const&) {
    json_path const path = json_path_parser(text).parse();
    std::string out = path.is_strict ? "strict " : "";
    print_path(out, path.top, true);
    return out;
}
inline void print_json_path(std::string& out, type_id, std::string_view text, format_settings const&) { out += text; }
inline std::string receive_json_path(type_id type, std::string_view bytes) {
    if (!take(bytes, "\1")) throw_bad_binary("unsupported jsonpath version number");
    check_utf8(bytes);
    return read_json_path(type, bytes, {});
}
inline void send_json_path(std::string& out, type_id, std::string_view text) { out.append("\1").append(text); }

inline constexpr forms json_path_forms{read_json_path, print_json_path, receive_json_path, send_json_path};

}  // namespace phantomdb::packed
