/// @file Defines `character_set`: which characters an atom of a regular expression stands for.
///
/// Letters, digits and their like beyond ASCII are those of the C library's locale C.UTF-8, which is where PostgreSQL
/// gets them from, too.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace phantomdb::exec::regex {

/// Characters from `first` to `last`, both included.
struct character_range {
    char32_t first, last;
    friend bool operator==(character_range const&, character_range const&) = default;
};

inline constexpr char32_t last_character = 0x7fffffff;  ///< escapes may name more than Unicode has

/// A set of characters: ranges that ascend and neither touch nor overlap.
class character_set {
public:
    character_set() = default;
    character_set(std::vector<character_range> ranges);  // NOLINT: implicit by design; any order, overlaps allowed
    static character_set all() { return character_set({{0, last_character}}); }

    std::vector<character_range> const& ranges() const { return ranges_; }
    bool contains(char32_t c) const;
    character_set complement() const;
    character_set with(character_set const& other) const;
    character_set without(char32_t c) const;
    /// With the upper and lower case of each member.
    character_set with_both_cases() const;

    friend bool operator==(character_set const&, character_set const&) = default;

private:
    std::vector<character_range> ranges_;
};

/// The set of a name as `[[:alpha:]]` uses it, or `word`; null for an unknown name. Lives as long as the process.
/// Thread-safe; the first call for a name looks at every character there is, a few milliseconds.
character_set const* named_set(std::string_view name);

/// What `[[.name.]]` calls a character, for instance `hyphen`.
std::optional<char32_t> character_of_name(std::string_view name);

/// Case folding as regular expressions do it: character by character.
char32_t lower_case(char32_t c);
char32_t upper_case(char32_t c);

}  // namespace phantomdb::exec::regex
