/// @file Defines `tokenizer`, which splits a text into the tokens of PostgreSQL's default parser.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace phantomdb::text_search {

/// The numbers are PostgreSQL's, and are stored.
enum class token_type : std::uint8_t {
    none,
    asciiword,
    word,
    numword,
    email,
    url,
    host,
    sfloat,
    version,
    hword_numpart,
    hword_part,
    hword_asciipart,
    blank,
    tag,
    protocol,
    numhword,
    asciihword,
    hword,
    url_path,
    file,
    decimal,
    signed_integer,
    unsigned_integer,
    entity
};

struct token_name {
    std::string_view alias, description;
};
/// The index is the number of the type.
inline constexpr std::array<token_name, 24> token_names{{
    {},
    {"asciiword", "Word, all ASCII"},
    {"word", "Word, all letters"},
    {"numword", "Word, letters and digits"},
    {"email", "Email address"},
    {"url", "URL"},
    {"host", "Host"},
    {"sfloat", "Scientific notation"},
    {"version", "Version number"},
    {"hword_numpart", "Hyphenated word part, letters and digits"},
    {"hword_part", "Hyphenated word part, all letters"},
    {"hword_asciipart", "Hyphenated word part, all ASCII"},
    {"blank", "Space symbols"},
    {"tag", "XML tag"},
    {"protocol", "Protocol head"},
    {"numhword", "Hyphenated word, letters and digits"},
    {"asciihword", "Hyphenated word, all ASCII"},
    {"hword", "Hyphenated word, all letters"},
    {"url_path", "URL path"},
    {"file", "File or path name"},
    {"float", "Decimal notation"},
    {"int", "Signed integer"},
    {"uint", "Unsigned integer"},
    {"entity", "XML entity"},
}};

template <class... Types>
constexpr bool is_any_of(token_type type, Types... candidates) {
    return (... || (type == candidates));
}

struct token {
    token_type type = token_type::none;
    std::string_view text{};

    explicit operator bool() const { return type != token_type::none; }
};

/// Borrows valid UTF-8, and takes time linear in its size. A URL or a hyphenated word is followed by its parts.
class tokenizer {
public:
    explicit tokenizer(std::string_view text) : text_(text) {}

    /// Returns a token without a type at the end.
    token next();

private:
    /// Consecutive letters, digits and marks.
    struct run {
        std::size_t end;
        unsigned classes;
    };
    /// ASCII labels with a dot, a hyphen or an underscore between them.
    struct labels {
        std::size_t end;
        std::size_t host_end;  ///< It includes the port, and is 0 if no label can end a host name.
    };

    char byte(std::size_t at) const { return at < text_.size() ? text_[at] : '\0'; }
    token take(token_type type, std::size_t end);

    token word_or_number();
    token address();
    token number(std::size_t first_digit);
    token hyphenated_word(run first);
    token hyphenated_part();
    token blank();

    run run_at(std::size_t at) const;
    labels labels_at(std::size_t at) const;
    std::size_t skip_digits(std::size_t at) const;
    std::size_t skip_xml_name(std::size_t at) const;

    // These return the end of a match, or 0.
    std::size_t exponent_end(std::size_t at) const;
    std::size_t email_end(std::size_t at_sign) const;
    std::size_t path_end(std::size_t at, bool follows_name);
    std::size_t entity_end() const;
    std::size_t tag_end();
    std::size_t attributes_end(std::size_t at);

    std::string_view text_;
    std::size_t at_ = 0;
    std::size_t host_end_ = 0, url_end_ = 0;  ///< They describe the last URL.
    bool is_in_hyphenated_word_ = false;
    bool is_in_script_ = false;  ///< The content of `script` and `style` elements is blank.
    // Searches that have failed are not repeated from a later start.
    std::size_t no_address_before_ = 0, no_path_before_ = 0;
    bool has_no_comment_end_ = false;
};

}  // namespace phantomdb::text_search
