/// @file Defines `dictionary` and `normalizer`, the runnable forms of a dictionary and of a configuration.
#pragma once

#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/functions/text_search/characters.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/functions/text_search/stemmer_library.hpp>
#include <phantomdb/functions/text_search/tokenizer.hpp>

#include <unordered_map>

namespace phantomdb::text_search {

enum class lookup : std::uint8_t {
    unknown,
    stop_word,
    lexeme,
    prefix,    ///< Queries take the lexeme as a prefix.
    filtered,  ///< The next dictionary gets the result instead of the token.
};
constexpr bool has_lexeme(lookup result) { return result > lookup::stop_word; }

/// Returns words with a space after each, or an empty string for an unknown name.
std::string_view built_in_stop_words(std::string_view name);
/// Throws `feature_not_supported` in a program without the SQL library.
std::string without_accents(std::string_view text);

/// One thread uses it, because it owns a stemmer and a cache of stems.
class dictionary {
public:
    explicit dictionary(schema::dictionary_rules const& rules);

    /// `word` must not borrow from `out`.
    lookup lexize(std::string_view word, std::string& out);
    bool needs_stemmer() const { return method_ == schema::dictionary_template::snowball; }
    /// Returns false if libstemmer is not linked or does not have the language.
    bool open_stemmer();

private:
    struct stemmer_closer {
        void operator()(sb_stemmer* stemmer) const { linked_stemmers->close(stemmer); }
    };
    /// The stem follows the word in `bytes`. A stop word has an empty stem.
    struct cached_stem {
        std::uint8_t word_size = 0, stem_size = 0;
        std::array<char, 30> bytes{};
    };

    void add_line(std::string_view line);
    void stem(std::string_view word, std::string& out);
    void stem_through_cache(std::string_view word, std::string& out);

    schema::dictionary_template method_;
    std::string language_;
    bool accepts_, is_case_sensitive_;
    std::unordered_map<std::string, std::string> words_;  ///< These are stop words, or words with their synonyms.
    std::unique_ptr<sb_stemmer, stemmer_closer> stemmer_;
    std::vector<cached_stem> stems_;  ///< It is direct-mapped, and grows with the number of misses.
    std::size_t misses_ = 0;
};

/// Turns tokens into lexemes. One thread uses it.
class normalizer {
public:
    explicit normalizer(definition const& source);

    /// Never returns `filtered`.
    lookup normalize(token const& next, std::string& out);
    /// Consults the only dictionary of a definition.
    lookup lexize(std::string_view word, std::string& out);
    bool needs_stemmer() const { return std::ranges::any_of(dictionaries_, &dictionary::needs_stemmer); }

private:
    std::vector<dictionary> dictionaries_;
    std::array<std::vector<std::size_t>, token_names.size()> chains_;
    std::string filtered_;
};

/// These return an object from the calling thread's cache. `type` is `regconfig` or `regdictionary`. They throw
/// `undefined_object`, or `feature_not_supported` for a user's object without a catalog.
std::shared_ptr<normalizer> normalizer_of(std::string_view portable);
std::shared_ptr<normalizer> normalizer_of(schema::catalog const* catalog, type_id type, schema::object_id id);

/// A configuration, and the session that gets its notices.
struct analysis {
    std::shared_ptr<normalizer> words;
    exec::system_services* session = nullptr;

    /// Calls `visit(token, lookup, lexeme)`. Each result other than `unknown` takes up a position.
    template <class Visit>
    void each_token(std::string_view text, Visit const& visit) const {
        tokenizer tokens(text);
        std::string lexeme;
        long_loop loop;
        while (token const next = tokens.next()) {
            loop.step(next.text.size());
            if (next.text.size() > packed::lexeme_bytes_max) {
                report_long_word();
                continue;
            }
            lookup const result = words->normalize(next, lexeme);
            visit(next, result, std::string_view(lexeme));
        }
    }

    void report_long_word() const;
};

/// Returns the position after `position`. All words of a long text beyond the limit share the last one.
constexpr unsigned next_position(unsigned position) { return std::min(position + 1, packed::lexeme_position_max); }

}  // namespace phantomdb::text_search
