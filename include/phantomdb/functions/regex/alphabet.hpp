/// @file Defines `alphabet`: characters that an expression cannot tell apart, as one letter.
///
/// Sets like `\w` have some seven hundred ranges beyond ASCII, and many expressions share them. So the characters there are
/// divided into zones, which are remembered; only zones and ASCII are looked at for each expression.
#pragma once

#include <phantomdb/functions/regex/character_set.hpp>

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

namespace phantomdb::exec::regex {

using letter = std::uint32_t;
inline constexpr char32_t first_beyond_ascii = 0x80;

/// Characters beyond ASCII, divided so that each of some sets consists of whole zones. Immutable.
class zones {
public:
    using ranges = std::vector<character_range>;

    /// `sets`: what they have beyond ASCII.
    explicit zones(std::vector<ranges> sets);

    std::vector<ranges> const& sets() const { return sets_; }
    std::size_t size() const { return examples_.size(); }
    /// A character that lies in the zone.
    char32_t example(std::uint32_t zone) const { return examples_[zone]; }
    std::uint32_t of(char32_t c) const { return c < early_.size() ? early_[c] : search(c); }

private:
    struct segment {
        char32_t first;
        std::uint32_t zone;
    };
    std::uint32_t search(char32_t c) const;

    std::vector<ranges> sets_;
    std::array<std::uint32_t, 0x800> early_{};  ///< what is two bytes in UTF-8
    std::vector<segment> segments_;             ///< ascending; each reaches to the next
    std::vector<char32_t> examples_;
};

/// Divides all characters into letters 0 … `size() - 1`, so that each set is a set of letters.
class alphabet {
public:
    explicit alphabet(std::vector<character_set const*> const& sets);

    std::size_t size() const { return examples_.size(); }
    /// A character that the letter stands for.
    char32_t example(letter which) const { return examples_[which]; }

    letter of(char32_t c) const { return c < first_beyond_ascii ? ascii_[c] : by_zone_[zones_->of(c)]; }
    letter of_byte(unsigned char c) const { return ascii_[c]; }

private:
    std::array<letter, first_beyond_ascii> ascii_{};
    std::shared_ptr<zones const> zones_;
    std::vector<letter> by_zone_;
    std::vector<char32_t> examples_;
};

}  // namespace phantomdb::exec::regex
