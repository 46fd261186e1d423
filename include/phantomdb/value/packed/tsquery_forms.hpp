/// @file Defines the input, output and order of tsquery.
#pragma once

#include <phantomdb/value/packed/tsquery_reader.hpp>

namespace phantomdb::packed {

inline std::string read_tsquery(type_id, std::string_view text, format_settings const&) {
    tsquery_builder query(text);
    tsquery_reader(text, query).run([&](tsquery_node const& node) { query.add_lexeme(node); });
    return query.finish();
}

inline std::string receive_tsquery(type_id, std::string_view bytes) {
    auto const nodes = tsquery_nodes(bytes);
    for (tsquery_node const& node : nodes) check_utf8(node.word);
    return tsquery_of(nodes);
}

inline void print_tsquery_node(std::string& out, tsquery_node const& node) {
    switch (node.kind) {
        case tsquery_kind::negation: out += '!'; return;
        case tsquery_kind::conjunction: out += " & "; return;
        case tsquery_kind::disjunction: out += " | "; return;
        case tsquery_kind::phrase:
            out += node.distance == 1 ? " <-> " : " <" + std::to_string(node.distance) + "> ";
            return;
        case tsquery_kind::lexeme: break;
    }
    append_quoted_lexeme(out, node.word);
    if (node.is_prefix || node.weights != 0) out += node.is_prefix ? ":*" : ":";
    for (int weight = 3; weight >= 0; --weight) {
        if ((node.weights >> weight & 1) != 0) out += "DCBA"[weight];
    }
}

inline void print_tsquery(std::string& out, type_id, std::string_view stored, format_settings const&) {
    enum class part : std::uint8_t { tree, symbol, parenthesis };
    struct step {
        part what;
        std::size_t index = 0;
        int least_precedence = 0;
    };
    auto const nodes = tsquery_nodes(stored);
    std::vector<step> steps;
    if (!nodes.empty()) steps.push_back({part::tree});
    while (!steps.empty()) {
        auto const [what, index, least_precedence] = steps.back();
        steps.pop_back();
        tsquery_node const& node = nodes[index];
        if (what == part::parenthesis) {
            out += " )";
        } else if (what == part::symbol || node.is_lexeme()) {
            print_tsquery_node(out, node);
        } else {
            int const precedence = precedence_of(node.kind);
            if (precedence < least_precedence) {
                out += "( ";
                steps.push_back({part::parenthesis});
            }
            steps.push_back({part::tree, index + 1, precedence + (node.kind == tsquery_kind::phrase ? 1 : 0)});
            steps.push_back({part::symbol, index});
            if (node.is_binary()) steps.push_back({part::tree, node.left, precedence});
        }
    }
}

/// As in PostgreSQL, the smaller query comes first, and weights and prefixes do not count. Operators, checksums and
/// distances sort downwards, and a distance counts after its operands.
inline void append_tsquery_key(std::string& out, std::string_view stored) {
    auto const nodes = tsquery_nodes(stored);
    out += bytes_of(nodes.size(), 4) + bytes_of(tsquery_word_bytes(nodes), 4);
    std::vector<tsquery_node const*> open;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        tsquery_node const& node = nodes[i];
        out += static_cast<char>(4 - static_cast<int>(node.kind));
        if (node.is_binary()) open.push_back(&node);
        if (!node.is_lexeme()) continue;
        append_big_endian(out, static_cast<std::uint32_t>(tsquery_checksum(node.word)) ^ 0x7fffffffu);
        out.append(node.word) += '\0';
        for (; !open.empty() && open.back()->left <= i; open.pop_back())
            append_big_endian(out, static_cast<std::uint16_t>(~open.back()->distance));
    }
}

inline constexpr forms tsquery_forms{read_tsquery, print_tsquery, receive_tsquery, nullptr, append_tsquery_key};

}  // namespace phantomdb::packed
