/// @file Defines `token_stream`, which splits the text of `checked_sql` by PostgreSQL's lexical rules.
#pragma once

#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/schema/sentence.hpp>
#include <phantomdb/value/numeric_text.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace phantomdb::query::checked {

using phantomdb::detail::is_digit, phantomdb::detail::is_space;

/// Returns the FNV-1a hash. Constant evaluation compares two hashes in one step, and two strings in dozens.
constexpr std::uint64_t key_of(std::string_view text) {
    std::uint64_t key = 0xcbf29ce484222325;
    for (char const c : text) key = (key ^ static_cast<unsigned char>(c)) * 0x100000001b3;
    return key;
}

/// A word or a symbol of the grammar.
struct keyword {
    char const* text;
    std::uint64_t key;

    consteval keyword(char const* spelling) : text(spelling), key(key_of(spelling)) {}
};

/// PostgreSQL takes these words for tables and columns only in quotes.
inline constexpr keyword reserved_words[] = {"all",
                                             "analyse",
                                             "analyze",
                                             "and",
                                             "any",
                                             "array",
                                             "as",
                                             "asc",
                                             "asymmetric",
                                             "authorization",
                                             "binary",
                                             "both",
                                             "case",
                                             "cast",
                                             "check",
                                             "collate",
                                             "collation",
                                             "column",
                                             "concurrently",
                                             "constraint",
                                             "create",
                                             "cross",
                                             "current_catalog",
                                             "current_date",
                                             "current_role",
                                             "current_schema",
                                             "current_time",
                                             "current_timestamp",
                                             "current_user",
                                             "default",
                                             "deferrable",
                                             "desc",
                                             "distinct",
                                             "do",
                                             "else",
                                             "end",
                                             "except",
                                             "false",
                                             "fetch",
                                             "for",
                                             "foreign",
                                             "freeze",
                                             "from",
                                             "full",
                                             "grant",
                                             "group",
                                             "having",
                                             "ilike",
                                             "in",
                                             "initially",
                                             "inner",
                                             "intersect",
                                             "into",
                                             "is",
                                             "isnull",
                                             "join",
                                             "lateral",
                                             "leading",
                                             "left",
                                             "like",
                                             "limit",
                                             "localtime",
                                             "localtimestamp",
                                             "natural",
                                             "not",
                                             "notnull",
                                             "null",
                                             "offset",
                                             "on",
                                             "only",
                                             "or",
                                             "order",
                                             "outer",
                                             "overlaps",
                                             "placing",
                                             "primary",
                                             "references",
                                             "returning",
                                             "right",
                                             "select",
                                             "session_user",
                                             "similar",
                                             "some",
                                             "symmetric",
                                             "table",
                                             "tablesample",
                                             "then",
                                             "to",
                                             "trailing",
                                             "true",
                                             "union",
                                             "unique",
                                             "user",
                                             "using",
                                             "variadic",
                                             "verbose",
                                             "when",
                                             "where",
                                             "window",
                                             "with"};

/// A `name` is quoted or follows a dot, so it is never a keyword.
enum class token_kind : std::uint8_t { end, word, name, number, string, argument, operator_symbol, punctuation };

struct token {
    token_kind kind = token_kind::end;
    std::uint64_t key = 0;    ///< 0 unless the token can be a `keyword`
    std::string_view text{};  ///< A word is in lower case, and quotes are removed.
    std::size_t offset = 0;   ///< in bytes
    int last = 0;             ///< the closing parenthesis of an opening one; else the token itself
};

/// The tokens of one text, a cursor and the first diagnostic. After a failure the cursor stays at the end, so that all
/// loops of the grammar finish. The text must outlive the stream. Not for concurrent use.
class token_stream {
public:
    constexpr explicit token_stream(std::string_view text) : text_(text), buffer_(text.size() + 2) {
        copy_first(text.data(), text.size(), buffer_.data());
        split();
    }
    token_stream(token_stream const&) = delete;
    token_stream& operator=(token_stream const&) = delete;

    constexpr bool failed() const { return has_failed_; }
    /// Returns the diagnostic, which begins with its line and column.
    constexpr std::string_view problem() const { return problem_.view(); }

protected:
    constexpr int here() const { return cursor_; }
    constexpr void seek(int place) { cursor_ = has_failed_ || place > end_ ? end_ : place; }
    constexpr token const& token_at(int place) const { return tokens_[place < end_ ? place : end_]; }
    constexpr token const& peek(int ahead = 0) const { return token_at(cursor_ + ahead); }
    constexpr token const& next() { return tokens_[cursor_ < end_ ? cursor_++ : end_]; }

    constexpr bool is(keyword word) const { return tokens_[cursor_].key == word.key; }
    constexpr bool is_at(int place, keyword word) const { return token_at(place).key == word.key; }
    constexpr bool is_among(int place, array_view<keyword> words) const {
        std::uint64_t const key = token_at(place).key;
        keyword const *word = words.begin(), *const end = words.end();
        while (word != end && word->key != key) ++word;
        return word != end;
    }
    constexpr bool is_name(int place) const {
        token_kind const kind = token_at(place).kind;
        return kind == token_kind::name || (kind == token_kind::word && !is_among(place, reserved_words));
    }
    constexpr bool accept(keyword word) { return is(word) && (next(), true); }
    constexpr void expect(keyword word) {
        if (!accept(word)) fail(cursor_, "expected `", word.text, "`");
    }
    constexpr std::string_view read_name() {
        if (!is_name(cursor_))
            fail(cursor_, "expected a name",
                 peek().kind == token_kind::word ? "; a reserved word needs double quotes" : "");
        return next().text;
    }
    /// Fails if the next token is `word`, which begins `feature`.
    constexpr void refuse(keyword word, char const* feature) {
        if (is(word)) fail(cursor_, feature, " is not supported");
    }

    /// Keeps the first diagnostic, which is about the token at `place`. Returns 0.
    template <class... Parts>
    constexpr int fail(int place, Parts... parts) {
        if (!has_failed_) fail_at(token_at(place).offset, wording(parts...).view());
        return 0;
    }

private:
    static constexpr bool is_letter(char c) {
        return (c >= 'a' && c <= 'z') || c == '_' || (c >= 'A' && c <= 'Z') || static_cast<unsigned char>(c) >= 0x80;
    }
    static constexpr bool is_continuation(char c) { return (static_cast<unsigned char>(c) & 0xc0) == 0x80; }
    static constexpr bool is_standard_operator(char c) {
        return c == '+' || c == '-' || c == '*' || c == '/' || c == '<' || c == '>' || c == '=';
    }
    static constexpr bool is_operator(char c) {
        return is_standard_operator(c) || c == '~' || c == '!' || c == '@' || c == '#' || c == '%' || c == '^' ||
               c == '&' || c == '|' || c == '`' || c == '?';
    }
    static constexpr bool starts_comment(char const* at) {
        return (at[0] == '-' && at[1] == '-') || (at[0] == '/' && at[1] == '*');
    }

    constexpr void fail_at(std::size_t offset, std::string_view message) {
        if (has_failed_) return;
        std::int64_t line = 1, column = 1;
        for (char const c : text_.substr(0, offset)) {
            if (c == '\n') ++line, column = 1;
            else if (!is_continuation(c)) ++column;
        }
        std::size_t end = offset;  // The excerpt is ASCII, because clang prints other text as numbers.
        while (end < text_.size() && end < offset + 16 && text_[end] > ' ' && text_[end] <= '~') ++end;
        problem_ = wording("line ", line, ", column ", column);
        if (offset == text_.size()) problem_.add(", at the end");
        else if (end > offset) problem_.add(wording(", at `", text_.substr(offset, end - offset), "`"));
        problem_.add(": ");
        problem_.add(message);
        has_failed_ = true;
        cursor_ = end_;
    }
    constexpr std::size_t offset_of(char const* at) const { return static_cast<std::size_t>(at - buffer_.data()); }

    constexpr char* skip_comment(char* at) {
        if (*at == '-') {
            while (*at != '\0' && *at != '\n' && *at != '\r') ++at;
            return at;
        }
        char const* const start = at;
        for (int depth = 0; *at != '\0';) {
            int const change = at[0] == '/' && at[1] == '*' ? 1 : at[0] == '*' && at[1] == '/' ? -1 : 0;
            at += change == 0 ? 1 : 2;
            depth += change;
            if (depth == 0) return at;
        }
        fail_at(offset_of(start), "the comment is not closed");
        return at;
    }

    // Each of these reads one token from `at` on, and returns its end.

    constexpr char* scan_quoted(char* at, token& result) {
        char const quote = *at++;
        char* const start = at;
        std::size_t length = 0;
        for (; *at != '\0' && (*at != quote || at[1] == quote); at += *at == quote ? 2 : 1) start[length++] = *at;
        result.kind = quote == '"' ? token_kind::name : token_kind::string;
        result.text = {start, length};
        if (*at == '\0') return fail_at(result.offset, "the quote is not closed"), at;
        if (length == 0 && quote == '"') fail_at(result.offset, "a name cannot be empty");
        return at + 1;
    }

    constexpr char* scan_word(char* at, token& result) {
        bool const is_argument = *at == ':';
        char const* const start = is_argument ? ++at : at;
        for (; is_letter(*at) || is_digit(*at) || *at == '$'; ++at) {
            if (*at >= 'A' && *at <= 'Z' && !is_argument) *at = phantomdb::detail::to_lower(*at);
        }
        result.text = {start, static_cast<std::size_t>(at - start)};
        if (at - start == 1 && (*at == '\'' || (*start == 'u' && *at == '&' && (at[1] == '\'' || at[1] == '"'))))
            fail_at(result.offset, "a string with a prefix is not supported");
        bool const follows_dot = !tokens_.empty() && tokens_.back().key == keyword(".").key;
        result.kind = is_argument ? token_kind::argument : follows_dot ? token_kind::name : token_kind::word;
        if (result.kind == token_kind::word) result.key = key_of(result.text);
        return at;
    }

    constexpr char* scan_number(char* at, token& result) {
        char const* const start = at;
        while (is_digit(*at)) ++at;
        if (*at == '.') ++at;
        while (is_digit(*at)) ++at;
        if ((*at == 'e' || *at == 'E') && is_digit(at[at[1] == '+' || at[1] == '-' ? 2 : 1])) at += 2;
        while (is_digit(*at)) ++at;
        if (is_letter(*at)) fail_at(result.offset, "a letter follows the number");
        result.kind = token_kind::number;
        result.text = {start, static_cast<std::size_t>(at - start)};
        return at;
    }

    constexpr char* scan_symbol(char* at, token& result) {
        std::size_t length = 0;
        bool is_standard = true;
        for (; is_operator(at[length]) && !starts_comment(at + length); ++length)
            is_standard = is_standard && is_standard_operator(at[length]);
        while (is_standard && length > 1 && (at[length - 1] == '+' || at[length - 1] == '-')) --length;
        result.kind = length > 0 ? token_kind::operator_symbol : token_kind::punctuation;
        if (length == 0) length = at[0] == ':' && at[1] == ':' ? 2 : 1;
        if (length == 2 && at[0] == '!' && at[1] == '=') at[0] = '<', at[1] = '>';
        if (*at == '$') fail_at(result.offset, "write an argument as :name, and a string in single quotes");
        result.text = {at, length};
        result.key = key_of(result.text);
        return at + length;
    }

    constexpr void split() {
        growing_array<int> open;
        char* at = buffer_.data();
        while (!has_failed_) {
            while (is_space(*at)) ++at;
            if (*at == '\0') break;
            if (starts_comment(at)) {
                at = skip_comment(at);
                continue;
            }
            token entry{.offset = offset_of(at), .last = static_cast<int>(tokens_.size())};
            char const first = *at;
            if (is_letter(at[first == ':' ? 1 : 0])) at = scan_word(at, entry);
            else if (is_digit(at[first == '.' ? 1 : 0])) at = scan_number(at, entry);
            else if (first == '\'' || first == '"') at = scan_quoted(at, entry);
            else at = scan_symbol(at, entry);
            if ((entry.kind == token_kind::word || entry.kind == token_kind::name) && entry.text.size() > 63)
                fail_at(entry.offset, "a name has at most 63 bytes");
            if (first == '(') open.push_back(entry.last);
            if (first == ')' && open.empty()) fail_at(entry.offset, "the parenthesis closes nothing");
            else if (first == ')') tokens_[open.back()].last = entry.last, open.pop_back();
            tokens_.push_back(entry);
        }
        if (offset_of(at) != text_.size()) fail_at(offset_of(at), "the text contains a zero byte");
        if (!open.empty()) fail_at(tokens_[open.back()].offset, "the parenthesis is not closed");
        end_ = static_cast<int>(tokens_.size());
        tokens_.push_back({.offset = text_.size(), .last = end_});
        seek(0);
    }

    std::string_view text_;
    growing_array<char> buffer_;  ///< The tokens point into this copy of the text, which ends in zeros.
    growing_array<token> tokens_;
    int cursor_ = 0, end_ = 0;
    bool has_failed_ = false;
    wording problem_;
};

}  // namespace phantomdb::query::checked
