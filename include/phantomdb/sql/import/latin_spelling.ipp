// Each code page decodes the words, and the words that none of its languages could spell are counted.
//
// ICU's detector needs running text in one language, and takes these code pages for each other. A column of names has
// single words of many languages, so each word is judged alone: by its alphabet, and by the neighbors of those letters
// that another code page puts in the same place. "Město" in windows-1250 reads as "Mìsto" in windows-1252, but Italian
// has ì only at the end of a word.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/sql/import/encodings.hpp>
#include <phantomdb/sql/import/latin_spelling.hpp>

#include <unicode/regex.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <memory>
#include <span>
#include <string_view>

namespace phantomdb::sql::importing {
namespace {

struct language_spelling {
    char const* letters;     ///< These are its lower-case letters beyond ASCII.
    char const* misspelled;  ///< No word in lower case matches this regular expression.
};

constexpr language_spelling western_spellings[] = {
    {"äöüßé", "^ß|[äöü]{2}|ß{2}"},  // German
    {"àâæçéèêëîïôœùûüÿ",            // French
     "è[aeiouéè]|è$|[aé]è|^è[^rs]|ê[aeiouê]|ê$|ç([^aou]|$)|(?<!o)ù|ù.|(?<![aeoué])[ëï]|à.|æ$|iæ|"
     "â[aeiouâ]|^û|û[^clmnrt]|ûcs|î[^clmnt]|œ[^uidns]|[^cnmvsbfh]œ|ÿ[^s]"},
    {"áéíóúüñç", "[áéíóú].*[áéíóú]|ñ([^aeiouáéíóú]|$)|ç([^aouáóú]|$)"},                                 // Spanish
    {"áâãàçéêíóôõúü", "õ(?!e)|ã[^oeis]|ç([^aouãõáâéóôú]|$)|ê[aiou]|à[^sq]|.à|[áéíóúâêô].*[áéíóúâêô]"},  // Portuguese
    {"àèéìòóù", "[àèéìòóù].|[aeo][èò]|iè|[^a-z].*[^a-z]"},                                              // Italian
    {"àçèéíïòóúü", "[àèéíòóú].*[àèéíòóú]|[àèò][aeo]|iè$|èi.|[ae]ò|(?<![aeiou])ï|ç[^aouàòóús]"},         // Catalan
    {"éèëïöüó", "(?<![aeiou])[ëïö]|^è|è[aeiou]|iè$"},                                                   // Dutch
    {"æøåé", "[æøå]{2}|ø[aou]|[aeiou]ø[^a-z]|[aeo]ø|[aeiou]æ$|iæ|æ[aiou]|[æøå].*é"},  // Danish, Norwegian
    {"åäöéü", "å[åäö]|[äö]å"},                                                        // Swedish, Finnish
    {"äöüõšž", "[cqwxy]|õ.*õ.*õ|.{3}õ$|[šž][^aeiouäöüõkhtvn]"},                       // Estonian
    {"áðéíóúýþæöø",                                                                   // Icelandic, Faroese
     "[cqwz]|^ð|þ([^aeiouyáéíóúýæöjrv]|$)|[áéíóúýæöø]{2}|[^aeiouyáéíóúýæöøfgr]ð|iæ|[aeiou]ø|ø[aeiou]|[aeiouy]ý"},
    {"áéíóú", "[jkqvwxyz]"},                    // Irish
    {"çë", "w|ë[ëaeiou]|[^aeiouë]ç[^aeiouë]"},  // Albanian
};

constexpr language_spelling central_spellings[] = {
    {"áčďéěíňóřšťúůýžäĺľôŕ",  // Czech, Slovak
     "^[ěůĺŕý]|[^bdfmnptv]ě|[aeiouyáéíóú][ůýĺŕ]|[ďťňľ][eiěí]|[ĺŕ]([aeiouyáéí]|$)|[^aeiouyáéěíóúůýrl]ď|"
     "[lrnsjcčšž]ř|ř[^aeiouyáéíóúůmsšnkcčtzž]|ů[aeiou]"},
    {"ąćęłńóśźż", "^[ąęń]|[ńćśź][aeiouyąęó]|[ąę][aeiouyąęó]|[aeou][ąę]|[qvx]"},  // Polish
    {"áéíóöőúüű", "[őű][aouőű]|[aou][őű]"},                                      // Hungarian
    {"čćđšž", "[qwxy]|[^aeiour]ć[^aeiou]"},                                      // Croatian, Slovene
    {"ăâîşţ", "ă[aeoă]|[qwy]"},                                                  // Romanian
    {"äöüßé", "^ß|[äöü]{2}|ß{2}"},                                               // German
    {"çë", "w|ë[ëaeiou]|[^aeiouë]ç[^aeiouë]"},                                   // Albanian
};

constexpr language_spelling turkish_spellings[] = {
    {"çğıöşüâîû", "[qwx]|(?<![aeıioöuüâîû])ğ|ı[aeıioöuü]|[aeioöuü]ı"},
};

constexpr language_spelling baltic_spellings[] = {
    {"ąčęėįšųūž", "[qwx]|([a-z])\\1|šs|č([^iek]|$)|[ąęų][aeiouy]|[ąęėįųū]{2}|ię"},  // Lithuanian
    {"āčēģīķļņšūž", "[qwxy]|šs|[āēīū][aeoāēīū]|[aeou][āēīū]"},                      // Latvian
    {"äöüõšž", "[cqwxy]|õ.*õ.*õ|.{3}õ$|[šž][^aeiouäöüõkhtvn]"},                     // Estonian
};

struct latin_encoding {
    char const* name;
    std::span<language_spelling const> languages;
};

/// Where several give the same text, the first is named.
constexpr latin_encoding latin_encodings[] = {{"windows-1252", western_spellings}, {"windows-1250", central_spellings},
                                              {"windows-1254", turkish_spellings}, {"iso-8859-2", central_spellings},
                                              {"windows-1257", baltic_spellings},  {"macintosh", western_spellings},
                                              {"cp850", western_spellings}};

/// It matches what no language writes, in a word as it stands in the file.
constexpr char const* misplaced_characters =
    "[^\\p{L}\\x20-\\x7e€£¥¢°§©®™«»“”„‚‘’´–—…·•±×÷²³¹½¼¾¿¡‰\\u00a0\\u00ad]|"  // Other signs are rare in tables.
    "\\p{L}[^\\p{L}\\x20-\\x7e’´–—·…°®™\\u00a0\\u00ad]+\\p{L}|"               // A sign splits a word.
    "\\p{L}{3}—n$|\\p{L}[aeiou]–[ao]s?$|"                                     // Mac Roman has ó and ñ there.
    "[£¥¢§©®³¹¼½¾±]\\p{L}{2}|\\p{L}{3}[£¥¢§³¹¼½¾±¿¡‚]|"                       // A sign is joined to a word.
    "\\p{Ll}[\\p{Lu}--\\p{ASCII}]|\\p{L}[\\p{Lu}--\\p{ASCII}]\\p{Ll}|"        // A capital stands amid a word.
    "[\\p{Ll}--\\p{ASCII}]\\p{Lu}{2}|^[\\p{Ll}--\\p{ASCII}--[µ]]\\p{Lu}|\\p{Lu}{2}[\\p{Ll}--\\p{ASCII}--[ßºª]]";

std::unique_ptr<icu::RegexMatcher> matcher_for(std::string const& pattern) {
    UErrorCode status = U_ZERO_ERROR;
    auto matcher = std::make_unique<icu::RegexMatcher>(icu::UnicodeString::fromUTF8(pattern), 0, status);
    PHANTOMDB_ASSERT(U_SUCCESS(status));
    return matcher;
}

bool has_match(icu::RegexMatcher& matcher, icu::UnicodeString const& text) { return matcher.reset(text).find() != 0; }

/// Checks words against the languages of one code page.
class spelling_checker {
public:
    explicit spelling_checker(std::span<language_spelling const> languages) {
        for (language_spelling const& language : languages)
            rules_.push_back(matcher_for(std::string("[^a-z") + language.letters + "]|" + language.misspelled));
    }

    bool accepts(std::string const& word) {
        icu::UnicodeString const written = icu::UnicodeString::fromUTF8(word);
        if (has_match(*misplaced_, written)) return false;
        icu::UnicodeString const lower = icu::UnicodeString::fromUTF8(folded(word));
        UErrorCode status = U_ZERO_ERROR;
        for (letters_->reset(lower); letters_->find() != 0;) {
            if (!accepts_letters(letters_->group(status))) return false;
        }
        return true;
    }

private:
    bool accepts_letters(icu::UnicodeString const& letters) {
        if (has_match(*neutral_, letters)) return true;
        return !has_match(*unspeakable_, letters) &&
               std::ranges::any_of(rules_, [&](auto const& rule) { return !has_match(*rule, letters); });
    }

    std::vector<std::unique_ptr<icu::RegexMatcher>> rules_;
    std::unique_ptr<icu::RegexMatcher> misplaced_ = matcher_for(misplaced_characters);
    std::unique_ptr<icu::RegexMatcher> letters_ = matcher_for("[\\p{L}--[ºªµ]]+");
    std::unique_ptr<icu::RegexMatcher> neutral_ = matcher_for("^([a-z]+|[àáåèéíóôöøő])$");
    // Cyrillic and Greek words have no ASCII letter, and a word of several letters has a vowel or acts as if it had.
    std::unique_ptr<icu::RegexMatcher> unspeakable_ =
        matcher_for("^[^a-z]+$|^[b-df-hjkmnp-tv-xzšžç]{2}[ln]+$|[bcdfghjkmnstz]š[bdfghjlmnprs]");
};

/// The words as one code page reads them.
struct latin_reading {
    std::string_view encoding;
    std::vector<std::string> words = {};
    std::vector<bool> is_accepted = {};

    std::size_t misspelled() const { return static_cast<std::size_t>(std::ranges::count(is_accepted, false)); }

    /// Returns whether some word that `other` misspells is different here, and accepted.
    bool corrects(latin_reading const& other) const {
        for (std::size_t index = 0; index < words.size(); ++index) {
            if (is_accepted[index] && !other.is_accepted[index] && words[index] != other.words[index]) return true;
        }
        return false;
    }
};

latin_reading read_words(latin_encoding const& encoding, std::vector<std::string> const& words) {
    latin_reading reading{encoding.name};
    spelling_checker checker(encoding.languages);
    for (std::string const& word : words) {
        auto const text = as_utf8(word, encoding.name);
        reading.is_accepted.push_back(text && checker.accepts(*text));
        reading.words.push_back(text.value_or(""));
    }
    return reading;
}

/// Common Turkish and Baltic letters stand where windows-1252 has those of Icelandic, so it must not win a tie.
bool is_as_likely(latin_reading const& rival, latin_reading const& western) {
    if (rival.encoding == "windows-1254") return true;
    auto const is_icelandic = [](std::string const& word) {
        return word.find("ð") != std::string::npos || word.find("þ") != std::string::npos;
    };
    return rival.encoding == "windows-1257" && std::ranges::count_if(western.words, is_icelandic) >= 2;
}

}  // namespace

latin_verdict judge_latin_encodings(std::vector<std::string> const& words) {
    std::vector<latin_reading> readings;
    for (latin_encoding const& encoding : latin_encodings) {
        latin_reading reading = read_words(encoding, words);
        auto const same = std::ranges::find(readings, reading.words, &latin_reading::words);
        if (same == readings.end()) readings.push_back(std::move(reading));
        else if (reading.misspelled() < same->misspelled()) same->is_accepted = reading.is_accepted;
    }
    latin_reading const& western = readings[0];
    std::size_t const least = std::ranges::min_element(readings, {}, &latin_reading::misspelled)->misspelled();
    std::size_t const lead = western.misspelled() - least;
    latin_verdict verdict;
    if (least * 4 > words.size()) return verdict;
    for (latin_reading const& reading : std::span(readings).subspan(1)) {
        bool const corrects = lead > 0 && reading.corrects(western);
        if (reading.misspelled() != least || !(corrects || lead >= 3 || is_as_likely(reading, western))) continue;
        verdict.rivals.emplace_back(reading.encoding);
        verdict.is_certain = verdict.rivals.size() == 1 && corrects && lead >= 2 && lead >= least;
    }
    return verdict;
}

}  // namespace phantomdb::sql::importing
