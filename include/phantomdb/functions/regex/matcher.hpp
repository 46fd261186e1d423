/// @file Defines `matcher`, a compiled regular expression, and `search`, its use on one text.
///
/// 1. `search::matches` reads the text once, until some match has ended.
/// 2. `search::find` reads it until the leftmost match is known (automaton.hpp, 3.), then backwards from its end to where
///    it begins. That is linear in the text. A match may be known only far behind its end, and then the next one is looked
///    for from there again. When that has taken many steps, the ends of all matches are found in one sweep.
/// 3. Groups are found by cutting the match into the parts of part.hpp. A cut reads the text twice: backwards from the end,
///    to mark where the right part may begin, and forwards to the longest or shortest left part that ends at a mark.
/// 4. A reference to a group is no matter for automata: there they take anything the group itself could match. So what they
///    find is a candidate, whose parts are tried in the order of their preferences until all references hold. That may take
///    a time exponential in the number of parts; the meter sees to it that it can be ended.
/// 5. Which text the turns of a repeated group get is decided from left to right, too; matcher_turns.ipp says how.
/// 6. Lookarounds are worked out beforehand, for every place of the text.
#pragma once

#include <phantomdb/functions/regex/automaton.hpp>
#include <phantomdb/functions/regex/meter.hpp>
#include <phantomdb/functions/regex/program.hpp>

#include <cstdint>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace phantomdb::exec::regex {

/// Bytes of a text; `first` is npos for a group that took no part.
struct span {
    std::size_t first = std::string_view::npos, last = 0;
    bool matched() const { return first != std::string_view::npos; }
    std::string_view of(std::string_view text) const { return text.substr(first, last - first); }
};

/// A regular expression as PostgreSQL understands it, with the automata it has needed so far. Not thread-safe: each thread
/// has its own.
class matcher {
public:
    /// Throws 2201B.
    matcher(std::string_view pattern, options with) : program_(parse(pattern, with)) {}
    matcher(matcher const&) = delete;

    std::size_t group_count() const { return program_.group_count(); }
    /// Bytes, about. Automata take up to `most_memory`, and more for expressions of many states.
    std::size_t memory() const { return memory_of_whole_ + memory_of_parts_ + program_.state_count() * 32; }
    static constexpr std::size_t most_memory = 1 << 20;

private:
    friend class search;

    /// The automaton of what lies between two states, made at its first use.
    automaton& between(state_id begin, state_id end, direction reads);
    automaton& lookaround_reader(std::size_t which);

    program program_;
    std::size_t memory_of_whole_ = 0, memory_of_parts_ = 0;  // automata are gone before what counts for them
    std::unique_ptr<automaton> anywhere_, leftmost_;
    std::vector<std::unique_ptr<automaton>> lookarounds_;
    std::unordered_map<std::uint64_t, std::unique_ptr<automaton>> forwards_, backwards_;
};

/// Searches one text, which must be valid UTF-8. `with`, `text` and `steps` must outlive it.
class search {
public:
    search(matcher& with, std::string_view text, meter& steps) : matcher_(with), text_(text), steps_(steps) {}

    /// Whether there is a match that begins at byte `from` or behind.
    bool matches(std::size_t from = 0);

    /// Finds the first match that begins at byte `from` or behind. `groups` gets the whole match and, if it has room for
    /// more than one, that of each group.
    bool find(std::size_t from, std::vector<span>& groups);

private:
    using place_set = std::vector<std::uint64_t>;  ///< a bit for each byte of a stretch of text

    template <class Visit>
    void read(automaton& with, std::size_t from, std::size_t stop, Visit visit);
    template <class Visit>
    void read_back(automaton& with, std::size_t from, std::size_t stop, Visit visit);
    template <class Next, class Visit>
    void follow(automaton& with, neighbour behind, std::size_t from, Next next, Visit visit);

    neighbour neighbour_before(std::size_t at) const;
    neighbour neighbour_behind(std::size_t at) const;
    letter letter_at(std::size_t at, std::size_t& size) const;
    std::uint64_t lookarounds_at(std::size_t at) const;
    void look_around();

    program const& compiled() const { return matcher_.program_; }
    part const& part_of(part_id id) const { return compiled().parts()[id]; }
    automaton& forwards(part const& one) { return matcher_.between(one.begin, one.end, direction::forwards); }

    bool find_whole(std::size_t from, span& whole);
    void find_all_ends();
    bool matches_exactly(part const& one, std::size_t first, std::size_t last);
    void mark_beginnings(state_id begin, state_id end, std::size_t first, std::size_t last, place_set& marks);
    std::size_t choose_end(part const& one, std::size_t first, std::size_t least, std::size_t last,
                           place_set const& marks, std::size_t marks_begin);

    void dissect(part_id id, std::size_t first, std::size_t last);
    void dissect_turns(part const& all, std::size_t first, std::size_t last);
    std::size_t last_of_many(part const& all, std::size_t first, std::size_t last);
    std::size_t last_of_few(part const& all, std::size_t first, std::size_t last);
    template <class Better, class AtEnd>
    std::vector<std::uint32_t> sweep(part const& one, std::size_t first, std::size_t last, bool may_be_empty,
                                     Better better, AtEnd at_end);

    bool find_with_references(std::size_t from);
    bool confirm(part_id id, std::size_t first, std::size_t last);
    bool confirm_parts(part const& one, std::size_t first, std::size_t last);
    bool confirm_sequence(part const& one, std::size_t first, std::size_t last);
    bool confirm_turns(part const& all, std::size_t first, std::size_t last);
    bool confirm_reference(part const& one, std::size_t first, std::size_t last);
    std::size_t next_end(part const& one, std::size_t first, std::size_t least, std::size_t most);
    void clear(part_id id);

    matcher& matcher_;
    std::string_view text_;
    meter& steps_;
    std::vector<span>* groups_ = nullptr;
    place_set marks_;
    std::uint64_t steps_to_find_ = 0;
    std::vector<std::uint32_t> ends_;        ///< once made: where the match ends that begins at a place
    std::vector<std::uint8_t> lookarounds_;  ///< for each place, `lookaround_bytes_` of bits
    std::size_t lookaround_bytes_ = 0;
};

}  // namespace phantomdb::exec::regex
