/// @file Defines how an expression becomes states and arcs.
#pragma once

#include <phantomdb/functions/regex/lexer.hpp>
#include <phantomdb/functions/regex/program.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

/// About as many as PostgreSQL allows.
constexpr std::size_t most_states = 50'000, most_arcs = 400'000;

/// Which neighbours the assertions of an expression ask for.
struct asked_neighbours {
    bool edges = false, lines = false, words = false;

    explicit asked_neighbours(syntax const& tree) {
        for (auto const& one : tree.nodes) {
            if (one.what != node::kind::assertion) continue;
            edges = true;
            switch (one.place) {
                case assertion::text_begin:
                case assertion::text_end: break;
                case assertion::line_begin:
                case assertion::line_end: lines = true; break;
                default: words = true;
            }
        }
    }
};

character_set const& word_characters(syntax const& tree) {
    static character_set const ascii({{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}});
    return tree.is_ascii_only ? ascii : *named_set("word");
}

std::vector<character_set const*> sets_to_tell_apart(syntax const& tree) {
    static character_set const newline({{'\n', '\n'}});
    std::vector<character_set const*> sets;
    for (auto const& one : tree.sets) sets.push_back(&one);
    asked_neighbours const asked(tree);
    if (asked.lines) sets.push_back(&newline);
    if (asked.words) sets.push_back(&word_characters(tree));
    return sets;
}

}  // namespace

struct program::builder {
    struct loose_arc {
        state_id from;
        arc to;
    };

    syntax const& tree;
    std::vector<part>& parts;
    state_id states = 0;
    std::vector<loose_arc> arcs{};
    bool referring = false;  ///< building the text of a reference: what was true of the group's place need not be here

    state_id fresh() {
        if (states >= most_states) invalid_expression("regular expression is too complex");
        return states++;
    }
    void join(state_id from, state_id to, arc::kind what = arc::kind::empty, std::uint32_t index = 0,
              assertion place = assertion::text_begin) {
        if (arcs.size() >= most_arcs) invalid_expression("regular expression is too complex");
        arcs.push_back({from, {to, what, place, index}});
    }

    void build(node_id id, state_id begin, state_id end) {
        node const& one = tree.nodes[id];
        switch (one.what) {
            case node::kind::set: join(begin, end, arc::kind::set, one.index); break;
            case node::kind::assertion:
                if (referring) join(begin, end);
                else join(begin, end, arc::kind::place, 0, one.place);
                break;
            case node::kind::lookaround:
                if (referring) join(begin, end);
                else join(begin, end, arc::kind::lookaround, one.index);
                break;
            case node::kind::group: build(one.children[0], begin, end); break;
            case node::kind::reference: {
                bool const before = std::exchange(referring, true);
                build(tree.groups[one.index], begin, end);
                referring = before;
                break;
            }
            case node::kind::sequence: {
                state_id at = begin;
                for (std::size_t i = 0; i < one.children.size(); ++i) {
                    state_id const next = i + 1 == one.children.size() ? end : fresh();
                    build(one.children[i], at, next);
                    at = next;
                }
                if (one.children.empty()) join(begin, end);
                break;
            }
            case node::kind::alternatives:
                for (node_id branch : one.children) build(branch, begin, end);
                break;
            case node::kind::repetition: repeat(one, begin, end); break;
        }
    }

    void repeat(node const& one, state_id begin, state_id end) {
        state_id at = begin;
        auto const turn = [&] {
            state_id const next = fresh();
            build(one.children[0], at, next);
            at = next;
        };
        std::int32_t const apart = one.most == unbounded ? std::max(one.least - 1, 0) : one.least;
        for (std::int32_t i = 0; i < apart; ++i) turn();
        if (one.most == unbounded) {
            state_id const before = fresh(), behind = fresh();
            join(at, before);
            build(one.children[0], before, behind);
            join(behind, before);
            join(behind, end);
            if (one.least == 0) join(at, end);
            return;
        }
        for (std::int32_t i = one.least; i < one.most; ++i) {
            join(at, end);
            turn();
        }
        join(at, end);
    }

    void build_part(part_id id, state_id begin, state_id end) {
        parts[id].begin = begin;
        parts[id].end = end;
        auto const children = parts[id].children;
        switch (parts[id].what) {
            case part::kind::plain: build(parts[id].language, begin, end); break;
            case part::kind::sequence: {
                state_id const middle = fresh();
                build_part(children[0], begin, middle);
                build_part(children[1], middle, end);
                break;
            }
            case part::kind::alternatives:
                for (part_id child : children) {
                    state_id const first = fresh(), last = fresh();
                    join(begin, first);
                    build_part(child, first, last);
                    join(last, end);
                }
                break;
            case part::kind::iteration: {
                state_id const first = fresh(), last = fresh();
                build_part(children[0], first, last);
                if (parts[id].least == 0 && parts[id].most == unbounded) {
                    join(begin, end);
                    join(begin, first);
                    join(last, first);
                    join(last, end);
                } else {
                    repeat(tree.nodes[parts[id].language], begin, end);
                }
                break;
            }
            case part::kind::reference: {
                node times;
                times.least = parts[id].least;
                times.most = parts[id].most;
                times.children = {tree.groups[parts[id].referred]};
                bool const before = std::exchange(referring, true);
                repeat(times, begin, end);
                referring = before;
                break;
            }
            case part::kind::wrapper: build_part(children[0], begin, end); break;
        }
    }

    /// The arcs by the state they leave or, turned round, by the state they enter.
    arc_list sorted(bool backwards) const {
        arc_list list;
        list.starts.assign(states + 1, 0);
        for (auto const& one : arcs) ++list.starts[(backwards ? one.to.to : one.from) + 1];
        for (std::size_t i = 0; i < states; ++i) list.starts[i + 1] += list.starts[i];
        list.arcs.resize(arcs.size());
        std::vector<std::uint32_t> next(list.starts.begin(), list.starts.end() - 1);
        for (auto const& one : arcs) {
            arc turned = one.to;
            if (backwards) turned.to = one.from;
            list.arcs[next[backwards ? one.to.to : one.from]++] = turned;
        }
        return list;
    }
};

program::program(syntax&& tree)
    : parts_(take_apart(tree)),
      group_count_(tree.groups.size() - 1),
      has_references_(tree.has_references),
      ignores_case_(tree.ignore_case),
      is_ascii_only_(tree.is_ascii_only),
      letters_(sets_to_tell_apart(tree)) {
    builder build{tree, parts_};
    state_id const begin = build.fresh(), end = build.fresh();
    build.build_part(static_cast<part_id>(parts_.size() - 1), begin, end);
    if (tree.lookarounds.size() > 64) invalid_expression("regular expression is too complex");
    for (node_id id : tree.lookarounds) {
        node const& one = tree.nodes[id];
        state_id const first = build.fresh(), last = build.fresh();
        build.build(one.children[0], first, last);
        lookarounds_.push_back({one.behind, one.negated, first, last});
    }
    out_ = build.sorted(false);
    in_ = build.sorted(true);

    members_.resize(tree.sets.size() * letters_.size());
    for (std::size_t set = 0; set < tree.sets.size(); ++set) {
        for (letter one = 0; one < letters_.size(); ++one) {
            members_[set * letters_.size() + one] = tree.sets[set].contains(letters_.example(one));
        }
    }
    asked_neighbours const asked(tree);
    has_places_ = asked.edges;
    for (letter one = 0; one < letters_.size(); ++one) {
        char32_t const c = letters_.example(one);
        kinds_.push_back(asked.lines && c == '\n'                           ? neighbour::newline
                         : asked.words && word_characters(tree).contains(c) ? neighbour::word
                                                                            : neighbour::other);
    }
}

bool program::allows(arc const& asked, neighbour left, neighbour right, std::uint64_t lookarounds) {
    if (asked.what == arc::kind::empty) return true;
    if (asked.what == arc::kind::lookaround) return ((lookarounds >> asked.index) & 1) != 0;
    bool const word_left = left == neighbour::word, word_right = right == neighbour::word;
    switch (asked.place) {
        case assertion::text_begin: return left == neighbour::none;
        case assertion::text_end: return right == neighbour::none;
        case assertion::line_begin: return left == neighbour::none || left == neighbour::newline;
        case assertion::line_end: return right == neighbour::none || right == neighbour::newline;
        case assertion::word_begin: return !word_left && word_right;
        case assertion::word_end: return word_left && !word_right;
        case assertion::word_edge: return word_left != word_right;
        case assertion::no_word_edge: return word_left == word_right;
    }
    return false;
}

}  // namespace phantomdb::exec::regex
