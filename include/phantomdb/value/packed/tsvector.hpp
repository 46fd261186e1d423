/// @file Defines the values of tsvector. A value is its binary form, with words and positions rising and each there once:
///
///     u32 words, then for each:  text, 00, u16 positions, then for each:  u16 (weight << 14 | position)
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/letter_case.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <iterator>
#include <map>
#include <optional>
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

inline std::optional<unsigned> weight_of_letter(char letter) {
    std::size_t const index = std::string_view("DdCcBbAa").find(letter);
    return index == std::string_view::npos ? std::nullopt : std::optional(static_cast<unsigned>(index / 2));
}

/// Whether the text begins with white space of Unicode that allows a line break.
inline bool begins_with_space(std::string_view text) {
    if (text.empty() || utf8::is_continuation(text[0])) return false;
    std::size_t at = 0;
    char32_t const c = utf8::next(text, at);
    if (c < 0x80) return c == ' ' || (c >= '\t' && c <= '\r');
    return c == 0x1680 || (c >= 0x2000 && c <= 0x200a && c != 0x2007) || c == 0x2028 || c == 0x2029 || c == 0x205f ||
           c == 0x3000;
}
inline void skip_lexeme_spaces(std::string_view& text) {
    while (begins_with_space(text)) text.remove_prefix(character_size(text[0]));
}

/// One word of a stored value, borrowed.
struct lexeme_entry {
    std::string_view word, position_bytes;

    std::size_t size() const { return position_bytes.size() / 2; }
    unsigned position(std::size_t i) const { return (byte(2 * i) << 8 | byte(2 * i + 1)) & lexeme_position_max; }
    unsigned weight(std::size_t i) const { return byte(2 * i) >> 6; }

private:
    unsigned byte(std::size_t i) const { return static_cast<unsigned char>(position_bytes[i]); }
};

/// Consecutive words of a stored value, borrowed. It is its own iterator.
class lexeme_range {
public:
    lexeme_range() = default;
    explicit lexeme_range(std::string_view stored) : end_(stored.data() + stored.size()) { read(stored.data() + 4); }

    bool empty() const { return entry_.word.data() == end_; }
    /// Returns the words before `rest`, which is an advanced copy of this range.
    lexeme_range before(lexeme_range const& rest) const {
        lexeme_range front = *this;
        front.end_ = rest.entry_.word.data();
        return front;
    }

    lexeme_range begin() const { return *this; }
    static std::default_sentinel_t end() { return {}; }
    bool operator==(std::default_sentinel_t) const { return empty(); }
    lexeme_entry const& operator*() const { return entry_; }
    lexeme_entry const* operator->() const { return &entry_; }
    void operator++() { read(entry_.position_bytes.data() + entry_.position_bytes.size()); }

private:
    void read(char const* at) {
        entry_.word = {at, at == end_ ? 0 : std::char_traits<char>::length(at)};
        if (at == end_) return;
        at += entry_.word.size() + 1;
        std::size_t const count =
            std::size_t{static_cast<unsigned char>(at[0])} << 8 | static_cast<unsigned char>(at[1]);
        entry_.position_bytes = {at + 2, 2 * count};
    }

    lexeme_entry entry_;
    char const* end_ = nullptr;
};

/// Returns the number of words of a tsvector, or of nodes of a tsquery.
inline std::uint32_t leading_count(std::string_view stored) { return take_big_endian<std::uint32_t>(stored); }

inline void append_position(std::string& position_bytes, unsigned position, unsigned weight) {
    position_bytes += static_cast<char>(weight << 6 | position >> 8);
    position_bytes += static_cast<char>(position);
}

/// Adds the space that PostgreSQL needs for a word and its positions. It limits and sorts values by the sum.
inline void add_lexeme_room(std::size_t& room, lexeme_entry const& entry) {
    room += entry.word.size();
    if (entry.size() != 0) room += room % 2 + 2 + entry.position_bytes.size();
}

/// Takes words in ascending order. Throws `program_limit_exceeded`.
class tsvector_writer {
public:
    explicit tsvector_writer(std::size_t expected_bytes = 0) { out_.reserve(expected_bytes); }

    void add(lexeme_entry const& entry) {
        limit("word is too long", entry.word.size(), lexeme_bytes_max);
        out_.append(entry.word) += '\0';
        out_ += static_cast<char>(entry.size() >> 8);
        out_ += static_cast<char>(entry.size());
        out_ += entry.position_bytes;
        add_lexeme_room(room_, entry);
        ++count_;
    }
    std::string finish() {
        limit("string is too long for tsvector", room_, tsvector_bytes_max);
        std::ranges::copy(bytes_of(count_, 4), out_.begin());
        return std::move(out_);
    }

private:
    static void limit(char const* complaint, std::size_t size, std::size_t most) {
        if (size <= most) return;
        throw error(errc::program_limit_exceeded, std::string(complaint) + " (" + std::to_string(size) +
                                                      " bytes, max " + std::to_string(most) + " bytes)");
    }

    std::string out_ = std::string(4, '\0');
    std::size_t count_ = 0, room_ = 0;
};

inline std::string tsvector_of(lexeme_map const& lexemes) {
    tsvector_writer out;
    for (auto const& [word, positions] : lexemes) {
        std::string bytes;
        for (auto const& [position, weight] : positions) append_position(bytes, position, weight);
        out.add({word, bytes});
    }
    return out.finish();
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
        for (skip_lexeme_spaces(rest_); !rest_.empty(); skip_lexeme_spaces(rest_)) {
            check_cancelled();
            lexeme_positions& positions = lexemes[read_word()];
            if (!take(rest_, ":")) continue;
            read_position(positions);
            while (take(rest_, ",")) read_position(positions);
        }
        return lexemes;
    }

private:
    bool at_gap() const { return rest_.empty() || begins_with_space(rest_); }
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
        // PostgreSQL ignores digits after a weight, and lets another weight follow D.
        unsigned weight = 0;
        for (; !at_gap() && rest_[0] != ','; rest_.remove_prefix(1)) {
            if (at_digit()) continue;
            auto const next = weight_of_letter(rest_[0] == '*' ? 'A' : rest_[0]);
            require(next && weight == 0);
            weight = *next;
        }
        add_position(positions, position, weight);
    }

    std::string_view text_, rest_;
};

inline void append_quoted_lexeme(std::string& out, std::string_view word) {
    out += '\'';
    for (char const c : word) {
        if (c == '\'' || c == '\\') out += c;
        out += c;
    }
    out += '\'';
}

inline void print_tsvector(std::string& out, type_id, std::string_view stored, format_settings const&) {
    char const* separator = "";
    for (lexeme_entry const& entry : lexeme_range(stored)) {
        out += std::exchange(separator, " ");
        append_quoted_lexeme(out, entry.word);
        for (std::size_t i = 0; i < entry.size(); ++i) {
            out += i == 0 ? ':' : ',';
            out += std::to_string(entry.position(i));
            if (entry.weight(i) > 0) out += "DCBA"[entry.weight(i)];
        }
    }
}

/// PostgreSQL's order: the smaller value first, then by words; all about positions sorts downwards.
inline void append_tsvector_key(std::string& out, std::string_view stored) {
    std::size_t const count = leading_count(stored);
    std::size_t room = 0;
    for (lexeme_entry const& entry : lexeme_range(stored)) add_lexeme_room(room, entry);
    out += bytes_of(4 * count + room, 4) + bytes_of(count, 4);
    for (lexeme_entry const& entry : lexeme_range(stored)) {
        out += bytes_of(entry.size() == 0, 1).append(entry.word) + '\0' + bytes_of(~entry.size(), 2);
        for (std::size_t i = 0; i < entry.size(); ++i) out += bytes_of(~(entry.position(i) << 2 | entry.weight(i)), 2);
    }
}

inline constexpr forms tsvector_forms{
    [](type_id, std::string_view text, format_settings const&) { return tsvector_of(tsvector_reader(text).run()); },
    print_tsvector, [](type_id, std::string_view bytes) { return tsvector_of(lexemes_of(bytes)); }, nullptr,
    append_tsvector_key};

}  // namespace phantomdb::packed
