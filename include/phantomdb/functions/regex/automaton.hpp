/// @file Defines `automaton`: a program's states as a deterministic automaton, built while it reads.
///
/// 1. A state of the automaton is a list of program states: where all readings of the text so far may be. The next letter
///    leads to the next list, which is worked out once and then looked up.
/// 2. Assertions need both neighbours of a place. So the arcs that take no character and have a condition are followed only
///    when the next letter is known; the character before is part of the state. That the text read so far is a match is for
///    the same reason told by the step that takes the letter behind it, or `end_of_text`.
/// 3. To find the leftmost match in one pass, readings are kept in groups by where they began, the earliest first. A program
///    state that several groups reach stays with the first: what follows is the same, and the earlier beginning wins. When a
///    group has matched, later ones are dropped and no new ones begin. The last match told is then the leftmost one, with
///    the longest or shortest text.
/// 4. States are forgotten when they take too much memory, and built again as they are needed.
#pragma once

#include <phantomdb/functions/regex/meter.hpp>
#include <phantomdb/functions/regex/program.hpp>

#include <array>
#include <cstdint>
#include <unordered_map>
#include <vector>

namespace phantomdb::exec::regex {

enum class direction : std::uint8_t { forwards, backwards };

/// Where matches may begin.
enum class start : std::uint8_t {
    here,      ///< at the first place only
    anywhere,  ///< at every place; which one is not remembered
    leftmost,  ///< at every place, see 3.
};

/// Not thread-safe. The program must outlive it.
class automaton {
public:
    /// Matches what lies between two states of `from`. `prefers` matters with `start::leftmost` alone.
    /// The bytes that states take are added to `memory`.
    automaton(program const& from, state_id begin, state_id end, direction reads, start begins, std::size_t& memory,
              preference prefers = preference::longest);
    automaton(automaton const&) = delete;
    ~automaton() { total_memory_ -= memory_; }

    /// What a step leads to: the row of the next state, and whether the text before the letter was a match. One that is not
    /// `known` has to be built first.
    struct step {
        std::uint32_t bits;
        bool matched() const { return (bits & 1) != 0; }  ///< also true of what is not known
        bool known() const { return bits != ~std::uint32_t{0}; }
        std::uint32_t row() const { return bits >> 1; }
    };
    static constexpr std::uint32_t dead = 0;  ///< the row of the state from which nothing can match

    /// The state in front of the text, `behind` being the neighbour the automaton comes from.
    std::uint32_t initial(neighbour behind, meter& steps) {
        std::uint32_t const known = initial_[static_cast<std::size_t>(behind)];
        return known != unknown ? known : build_initial(behind, steps);
    }

    letter end_of_text() const { return static_cast<letter>(letters_); }
    bool has_lookarounds() const { return has_lookarounds_; }

    /// Without lookarounds, the step from a state with a letter is `table()[row + letter]`. `build` may move the table.
    step const* table() const { return table_.data(); }
    /// With lookarounds, it depends on which of them hold at this place: bit i of `lookarounds`.
    step take(std::uint32_t row, letter which, std::uint64_t lookarounds) const {
        auto const found = conditional_.find({row * std::uint64_t{width_} + which, lookarounds});
        return found != conditional_.end() ? found->second : step{unknown};
    }
    step build(std::uint32_t row, letter which, std::uint64_t lookarounds, meter& steps);

private:
    static constexpr std::uint32_t unknown = ~std::uint32_t{0};
    static constexpr state_id next_group = ~state_id{0};

    /// Program states, groups divided by `next_group`; then the neighbour behind, and whether a match may begin at this
    /// place. What such a match begins with is not in the list: for a long list of words that would be a state each.
    using state_list = std::vector<state_id>;
    struct hash_of_list {
        std::size_t operator()(state_list const& list) const;
    };

    std::uint32_t build_initial(neighbour behind, meter& steps);
    std::uint32_t row_of(state_list const& list);
    void take_memory(std::size_t bytes) { memory_ += bytes, total_memory_ += bytes; }
    void forget();
    bool needs_edge_of_text();
    void enter(state_id state, state_list& into);
    void new_marks();

    /// A place with its neighbours, what holds there, and the letter to be taken from it.
    struct place {
        neighbour left, right;
        std::uint64_t lookarounds;
        letter next;
    };
    struct beginning {
        bool known = false, matched = false;
        state_list states{};
    };
    bool take_letter(place const& here, state_list& to);
    beginning const& beginning_at(neighbour behind, place const& here);

    std::span<arc const> arcs(state_id state) const {
        return reads_ == direction::forwards ? program_->from(state) : program_->into(state);
    }

    program const* program_;
    state_id begin_, end_;
    direction reads_;
    start begins_;
    preference prefers_;
    std::size_t letters_, width_;
    bool has_lookarounds_, begins_once_ = false;

    std::array<std::uint32_t, 4> initial_{};  ///< by neighbour
    std::vector<step> table_;                 ///< rows of `width_` steps
    std::unordered_map<state_list, std::uint32_t, hash_of_list> rows_;
    std::vector<state_list const*> lists_;  ///< by row / width_
    struct condition {
        std::uint64_t at, lookarounds;
        friend bool operator==(condition const&, condition const&) = default;
    };
    struct hash_of_condition {
        std::size_t operator()(condition const& one) const {
            return static_cast<std::size_t>((one.at * 0x9e3779b97f4a7c15u) ^ (one.lookarounds * 0xc2b2ae3d27d4eb4fu));
        }
    };
    std::unordered_map<condition, step, hash_of_condition> conditional_;
    std::size_t& total_memory_;
    std::size_t memory_ = 0, most_memory_;

    // Marks of program states while a step is built; a state is marked if it has the current number.
    std::vector<std::uint32_t> seen_, entered_;
    std::uint32_t mark_ = 0;
    std::vector<state_id> pending_, work_;
    std::uint64_t spent_ = 0;
    std::vector<beginning> beginnings_;  ///< by neighbour and letter
};

}  // namespace phantomdb::exec::regex
