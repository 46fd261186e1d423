/// @file Defines the values of tsvector. A value is its binary form, with words and positions rising and each there once:
///
///     u32 words, then for each:  text, 00, u16 positions, then for each:  u16 (weight << 14 | position)
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <map>
#include <utility>

namespace phantomdb::packed {

/// The weight at each position: 0 for D, up to 3 for A.
using lexeme_positions = std::map<unsigned, unsigned>;
using lexeme_map = std::map<std::string, lexeme_positions>;

// PostgreSQL's limits: it has to load what is dumped here.
inline constexpr unsigned lexeme_position_bits = 14, lexeme_position_max = (1u << lexeme_position_bits) - 1;
inline constexpr std::size_t lexeme_positions_max = 256, lexeme_bytes_max = 2046, tsvector_bytes_max = 1048575;

inline void add_position(lexeme_positions& positions, unsigned position, unsigned weight) {
    unsigned& kept = positions[position];
    kept = std::max(kept, weight);
    if (positions.size() > lexeme_positions_max) positions.erase(std::prev(positions.end()));
}

/// The room that PostgreSQL needs for words and positions. It limits and sorts by that.
inline std::size_t lexeme_room(lexeme_map const& lexemes) {
    std::size_t room = 0;
    for (auto const& [word, positions] : lexemes) {
        room += word.size();
        if (!positions.empty()) room += room % 2 + 2 + 2 * positions.size();
    }
    return room;
}

inline std::string tsvector_of(lexeme_map const& lexemes) {
    auto const limit = [](std::string const& complaint, std::size_t size, std::size_t most) {
        if (size <= most) return;
        throw error(errc::program_limit_exceeded,
                    complaint + " (" + std::to_string(size) + " bytes, max " + std::to_string(most) + " bytes)");
    };
    std::string out = bytes_of(lexemes.size(), 4);
    for (auto const& [word, positions] : lexemes) {
        limit("word is too long", word.size(), lexeme_bytes_max);
        out += word + '\0' + bytes_of(positions.size(), 2);
        for (auto const& [position, weight] : positions) out += bytes_of(weight << lexeme_position_bits | position, 2);
    }
    limit("string is too long for tsvector", lexeme_room(lexemes), tsvector_bytes_max);
    return out;
}

/// Checks the binary form, whose words may come in any order.
inline lexeme_map lexemes_of(std::string_view bytes) {
    lexeme_map lexemes;
    for (auto words = take_big_endian<std::uint32_t>(bytes); words > 0; --words) {
        std::size_t const end = bytes.find('\0');
        if (end == 0 || end == bytes.npos || words > tsvector_bytes_max) throw_bad_binary();
        check_utf8(bytes.substr(0, end));
        lexeme_positions& positions = lexemes[std::string(bytes.substr(0, end))];
        bytes.remove_prefix(end + 1);
        for (auto count = take_big_endian<std::uint16_t>(bytes); count > 0; --count) {
            unsigned const entry = take_big_endian<std::uint16_t>(bytes);
            if ((entry & lexeme_position_max) == 0) throw_bad_binary();
            add_position(positions, entry & lexeme_position_max, entry >> lexeme_position_bits);
        }
    }
    if (!bytes.empty()) throw_bad_binary();
    return lexemes;
}

class tsvector_reader {
public:
    explicit tsvector_reader(std::string_view text) : text_(text), rest_(text) {}

    lexeme_map run() {
        lexeme_map lexemes;
        for (skip_spaces(rest_); !rest_.empty(); skip_spaces(rest_)) {
            check_cancelled();
            lexeme_positions& positions = lexemes[read_word()];
            if (!take(rest_, ":")) continue;
            read_position(positions);
            while (take(rest_, ",")) read_position(positions);
            require(at_gap());
        }
        return lexemes;
    }

private:
    bool at_gap() const { return rest_.empty() || is_space(rest_[0]); }
    bool at_digit() const { return !rest_.empty() && is_digit(rest_[0]); }
    void require(bool condition, char const* complaint = "syntax error in tsvector") const {
        if (!condition) throw error(errc::syntax_error, complaint + (": " + in_quotes(text_)));
    }

    std::string read_word() {
        bool const is_quoted = take(rest_, "'");
        std::string word;
        for (;; rest_.remove_prefix(1)) {
            if (is_quoted && take(rest_, "'") && !rest_.starts_with('\'')) break;
            if (!is_quoted && (at_gap() || (!word.empty() && rest_[0] == ':'))) break;
            require(!rest_.empty());
            take(rest_, "\\");
            require(!rest_.empty(), "there is no escaped character");
            word += rest_[0];
        }
        require(!word.empty());
        return word;
    }

    void read_position(lexeme_positions& positions) {
        require(at_digit());
        unsigned position = 0;
        for (; at_digit(); rest_.remove_prefix(1))
            position = std::min(10 * position + static_cast<unsigned>(rest_[0] - '0'), lexeme_position_max);
        require(position > 0, "wrong position info in tsvector");
        constexpr std::string_view letters = "DdCcBbAa*";
        std::size_t const letter = rest_.empty() ? letters.npos : letters.find(rest_[0]);
        if (letter == letters.npos) return add_position(positions, position, 0);
        rest_.remove_prefix(1);
        add_position(positions, position, std::min(static_cast<unsigned>(letter / 2), 3u));
    }

    std::string_view text_, rest_;
};

inline void print_tsvector(std::string& out, type_id, std::string_view stored, format_settings const&) {
    char const* opening = "'";
    for (auto const& [word, positions] : lexemes_of(stored)) {
        out += std::exchange(opening, " '");
        for (char c : word) out.append(c == '\'' || c == '\\' ? 2 : 1, c);
        out += '\'';
        char separator = ':';
        for (auto const& [position, weight] : positions) {
            out += std::exchange(separator, ',');
            out += std::to_string(position);
            if (weight > 0) out += "DCBA"[weight];
        }
    }
}

/// PostgreSQL's order: the smaller value first, then by words; all about positions sorts downwards.
inline void append_tsvector_key(std::string& out, std::string_view stored) {
    lexeme_map const lexemes = lexemes_of(stored);
    out += bytes_of(4 * lexemes.size() + lexeme_room(lexemes), 4) + bytes_of(lexemes.size(), 4);
    for (auto const& [word, positions] : lexemes) {
        out += bytes_of(positions.empty(), 1) + word + '\0' + bytes_of(~positions.size(), 2);
        for (auto const& [position, weight] : positions) out += bytes_of(~(position << 2 | weight), 2);
    }
}

inline constexpr forms tsvector_forms{
    [](type_id, std::string_view text, format_settings const&) { return tsvector_of(tsvector_reader(text).run()); },
    print_tsvector, [](type_id, std::string_view bytes) { return tsvector_of(lexemes_of(bytes)); }, nullptr,
    append_tsvector_key};

}  // namespace phantomdb::packed
