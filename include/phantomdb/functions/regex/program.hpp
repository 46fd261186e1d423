/// @file Defines `program`: an expression as a nondeterministic automaton that can be read in both directions.
///
/// States are joined by arcs. An arc takes a character, or none; one without a character may ask for a condition at the
/// place it is followed: an assertion or a lookaround. Each part of the expression (part.hpp) lies between two states of
/// its own, `begin` and `end`: nothing leads into a part but through `begin` and out of it but through `end`. So every part
/// can be matched alone, from its begin forwards and from its end backwards, by the same arcs.
#pragma once

#include <phantomdb/functions/regex/alphabet.hpp>
#include <phantomdb/functions/regex/part.hpp>
#include <phantomdb/functions/regex/syntax.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace phantomdb::exec::regex {

struct arc {
    enum class kind : std::uint8_t { empty, set, place, lookaround };

    state_id to;
    kind what;
    assertion place;      ///< of `place`
    std::uint32_t index;  ///< which set or lookaround
};

/// What stands beside a place: nothing, or a character of one of these kinds. Both `word` and `other` are plain characters.
enum class neighbour : std::uint8_t { none, newline, word, other };

struct lookaround {
    bool behind, negated;
    state_id begin, end;
};

/// Immutable once made.
class program {
public:
    /// Throws 2201B where the expression needs too many states.
    explicit program(syntax&& from);

    std::span<arc const> from(state_id state) const { return arcs_of(out_, state); }  ///< arcs that lead on
    std::span<arc const> into(state_id state) const { return arcs_of(in_, state); }   ///< the same arcs backwards
    std::size_t state_count() const { return out_.starts.size() - 1; }

    std::vector<part> const& parts() const { return parts_; }
    part const& whole() const { return parts_.back(); }
    std::size_t group_count() const { return group_count_; }
    std::vector<lookaround> const& lookarounds() const { return lookarounds_; }
    bool has_references() const { return has_references_; }
    bool ignores_case_of(char32_t c) const { return ignores_case_ && (c < 0x80 || !is_ascii_only_); }

    alphabet const& letters() const { return letters_; }
    bool contains(std::uint32_t set, letter which) const { return members_[set * letters_.size() + which]; }
    /// `other` for every letter if no assertion asks for more.
    neighbour kind_of(letter which) const { return kinds_[which]; }
    bool has_places() const { return has_places_; }
    /// Whether an arc without a character may be followed at a place between two neighbours, where the lookarounds hold
    /// whose bits are set.
    static bool allows(arc const& asked, neighbour left, neighbour right, std::uint64_t lookarounds);

private:
    struct arc_list {
        std::vector<std::uint32_t> starts;
        std::vector<arc> arcs;
    };
    static std::span<arc const> arcs_of(arc_list const& list, state_id state) {
        return {list.arcs.data() + list.starts[state], list.starts[state + 1] - list.starts[state]};
    }

    struct builder;

    std::vector<part> parts_;
    std::vector<lookaround> lookarounds_;
    std::size_t group_count_;
    bool has_references_, ignores_case_, is_ascii_only_, has_places_ = false;
    alphabet letters_;
    std::vector<bool> members_;
    std::vector<neighbour> kinds_;
    arc_list out_, in_;
};

}  // namespace phantomdb::exec::regex
