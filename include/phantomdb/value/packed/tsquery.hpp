/// @file Defines the values of tsquery. A value is its binary form, in which an operator precedes its right operand and
/// then its left one:
///
///     u32 nodes, then for each:  01, u8 weights, u8 prefix, text, 00
///                           or:  02, u8 operator, and for a phrase u16 distance
#pragma once

#include <phantomdb/value/packed/tsvector.hpp>

#include <array>
#include <span>
#include <vector>

namespace phantomdb::packed {

/// The numbers are stored.
enum class tsquery_kind : std::uint8_t { lexeme = 0, negation = 1, conjunction = 2, disjunction = 3, phrase = 4 };

struct tsquery_node {
    tsquery_kind kind = tsquery_kind::lexeme;
    std::uint8_t weights = 0;  ///< Bit 3 stands for A and bit 0 for D. Without bits, every weight matches.
    bool is_prefix = false;
    std::uint16_t distance = 0;
    std::uint32_t left = 0;  ///< The index of the left operand. The right or only one is the next node.
    std::string_view word{};

    bool is_lexeme() const { return kind == tsquery_kind::lexeme; }
    bool is_binary() const { return kind > tsquery_kind::negation; }
    bool accepts_weight(unsigned weight) const { return weights == 0 || (weights >> weight & 1) != 0; }
    bool accepts_word(std::string_view other) const { return is_prefix ? other.starts_with(word) : other == word; }
};

constexpr int precedence_of(tsquery_kind kind) { return std::array{5, 4, 2, 1, 3}[static_cast<std::size_t>(kind)]; }

inline std::uint16_t phrase_distance(std::int64_t distance) {
    if (distance >= 0 && distance <= lexeme_position_max + 1) return static_cast<std::uint16_t>(distance);
    throw error(errc::invalid_parameter_value,
                "distance in phrase operator must be an integer value between zero and 16384 inclusive");
}

/// Returns nodes that borrow from `bytes`. Throws `invalid_binary_representation` unless they form one tree.
inline std::vector<tsquery_node> tsquery_nodes(std::string_view bytes) {
    std::uint32_t const count = take_big_endian<std::uint32_t>(bytes);
    if (count > bytes.size() / 2) throw_bad_binary();
    std::vector<tsquery_node> nodes(count);
    std::vector<std::uint32_t> without_left;
    for (std::uint32_t i = 0; i < count; ++i) {
        if (i > 0 && nodes[i - 1].is_lexeme()) {
            if (without_left.empty()) throw_bad_binary();
            nodes[without_left.back()].left = i;
            without_left.pop_back();
        }
        tsquery_node& node = nodes[i];
        auto const tag = take_big_endian<std::uint8_t>(bytes), code = take_big_endian<std::uint8_t>(bytes);
        if (tag == 1) {
            node.weights = code;
            node.is_prefix = take_big_endian<std::uint8_t>(bytes) != 0;
            std::size_t const size = bytes.find('\0');
            if (code > 15 || size == 0 || size > lexeme_bytes_max) throw_bad_binary();
            node.word = bytes.substr(0, size);
            bytes.remove_prefix(size + 1);
            continue;
        }
        if (tag != 2 || code < 1 || code > 4 || i + 1 == count) throw_bad_binary();
        node.kind = static_cast<tsquery_kind>(code);
        if (node.kind == tsquery_kind::phrase) node.distance = phrase_distance(take_big_endian<std::uint16_t>(bytes));
        if (node.is_binary()) without_left.push_back(i);
    }
    if (!bytes.empty() || !without_left.empty()) throw_bad_binary();
    return nodes;
}

/// Returns the space that PostgreSQL needs for the words. It limits and sorts queries by that.
inline std::size_t tsquery_word_bytes(std::span<tsquery_node const> nodes) {
    std::size_t size = 0;
    for (tsquery_node const& node : nodes) size += node.is_lexeme() ? node.word.size() + 1 : 0;
    return size;
}

/// The nodes are in the stored order. Their `left` is not read.
inline std::string tsquery_of(std::span<tsquery_node const> nodes) {
    if (tsquery_word_bytes(nodes) > tsvector_bytes_max)
        throw error(errc::program_limit_exceeded, "tsquery is too large");
    std::string out = bytes_of(nodes.size(), 4);
    for (tsquery_node const& node : nodes) {
        if (node.is_lexeme()) {
            out += {'\1', static_cast<char>(node.weights), static_cast<char>(node.is_prefix)};
            out.append(node.word) += '\0';
        } else {
            out += {'\2', static_cast<char>(node.kind)};
            if (node.kind == tsquery_kind::phrase) append_big_endian(out, node.distance);
        }
    }
    return out;
}

/// PostgreSQL orders the words of queries by this checksum. It has the table of CRC-32, but shifts the other way.
inline std::int32_t tsquery_checksum(std::string_view word) {
    std::uint32_t sum = ~0u;
    for (char const c : word) {
        std::uint32_t entry = sum >> 24 ^ static_cast<unsigned char>(c);
        for (int bit = 0; bit < 8; ++bit) entry = entry >> 1 ^ ((entry & 1) != 0 ? 0xedb88320u : 0);
        sum = entry ^ sum << 8;
    }
    return static_cast<std::int32_t>(~sum);
}

}  // namespace phantomdb::packed
