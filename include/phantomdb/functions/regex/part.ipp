/// @file Defines how an expression is divided into parts.
#pragma once

#include <phantomdb/functions/regex/part.hpp>

#include <algorithm>
#include <span>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

bool disagree(preference a, preference b) { return a != b && a != preference::none && b != preference::none; }

/// What two neighbours, or a quantifier and what it repeats, have together: the first preference counts.
traits together(traits const& a, traits const& b) {
    return {a.prefers != preference::none ? a.prefers : b.prefers,
            a.disagrees || b.disagrees || disagree(a.prefers, b.prefers), a.captures || b.captures,
            a.refers || b.refers};
}

class divider {
public:
    explicit divider(syntax& tree) : tree_(tree) { expression(tree.root); }
    std::vector<part> take() { return std::move(parts_); }

private:
    struct repetition {
        std::int32_t least = 1, most = 1;
        preference prefers = preference::none;
    };

    /// Where a branch is cut: behind the run of `items` from `first` to `at` comes the part `middle`.
    struct cut {
        std::size_t first, at;
        traits run;
        part_id middle;
        traits has;  ///< of the middle, its quantifier included
    };

    part_id add(part&& one) {
        parts_.push_back(std::move(one));
        return static_cast<part_id>(parts_.size() - 1);
    }
    part_id add_plain(node_id language, traits const& has) {
        part one;
        one.language = language;
        one.has = has;
        return add(std::move(one));
    }
    node_id add_node(node&& one) {
        tree_.nodes.push_back(std::move(one));
        return static_cast<node_id>(tree_.nodes.size() - 1);
    }
    node_id run_of(std::span<node_id const> items) {
        if (items.size() == 1) return items[0];
        node all;
        all.children.assign(items.begin(), items.end());
        return add_node(std::move(all));
    }

    part_id expression(node_id id) {
        switch (tree_.nodes[id].what) {
            case node::kind::alternatives: return alternatives(id);
            case node::kind::sequence: {
                auto const items = tree_.nodes[id].children;
                return branch(items);
            }
            default: return branch({&id, 1});
        }
    }

    part_id alternatives(node_id id) {
        std::size_t const before = parts_.size();
        part all;
        all.what = part::kind::alternatives;
        all.has.prefers = preference::longest;
        auto const branches = tree_.nodes[id].children;
        for (node_id one : branches) {
            all.children.push_back(expression(one));
            all.has = together(all.has, parts_[all.children.back()].has);
        }
        if (all.has.needs_dissection()) return add(std::move(all));
        parts_.resize(before);
        return add_plain(id, all.has);
    }

    /// What is repeated: a group, a reference, an expression in plain parentheses or a single character.
    part_id atom(node_id id) {
        switch (tree_.nodes[id].what) {
            case node::kind::group: {
                std::uint32_t const number = tree_.nodes[id].index;
                part_id inner = expression(tree_.nodes[id].children[0]);
                if (parts_[inner].group != 0) {
                    part outer;
                    outer.what = part::kind::wrapper;
                    outer.has = parts_[inner].has;
                    outer.children = {inner};
                    inner = add(std::move(outer));
                }
                parts_[inner].group = number;
                parts_[inner].has.captures = true;
                return inner;
            }
            case node::kind::reference: {
                part one;
                one.what = part::kind::reference;
                one.referred = tree_.nodes[id].index;
                one.has.refers = true;
                return add(std::move(one));
            }
            case node::kind::set:
            case node::kind::assertion:
            case node::kind::lookaround: return add_plain(id, {});
            default: return expression(id);
        }
    }

    part_id branch(std::span<node_id const> items) {
        std::vector<cut> cuts;
        std::size_t first = 0;
        traits run;
        for (std::size_t at = 0; at < items.size(); ++at) {
            node const& item = tree_.nodes[items[at]];
            repetition times;
            node_id repeated = items[at];
            if (item.what == node::kind::repetition) {
                times = {item.least, item.most, item.prefers};
                repeated = item.children[0];
            }
            if (times.most == 0) continue;  // matches the empty text, whatever it repeats
            std::size_t const before = parts_.size();
            part_id const inner = atom(repeated);
            traits const has = together({times.prefers}, parts_[inner].has);
            if (traits const longer = together(run, has); !longer.needs_dissection()) {
                parts_.resize(before);
                run = longer;
                continue;
            }
            cuts.push_back({first, at, run, repeat(inner, repeated, times, has), has});
            first = at + 1;
            run = {};
        }
        if (cuts.empty()) return add_plain(run_of(items), run);
        return join(items, cuts, first, run);
    }

    /// Puts the parts of a branch together, from its end to its beginning.
    part_id join(std::span<node_id const> items, std::vector<cut> const& cuts, std::size_t last,
                 traits const& last_run) {
        bool has_rest = last < items.size();
        part_id rest = has_rest ? add_plain(run_of(items.subspan(last)), last_run) : 0;
        for (std::size_t i = cuts.size(); i-- > 0;) {
            cut const& here = cuts[i];
            part_id behind = here.middle;
            if (has_rest) {
                traits const both = together(here.has, parts_[rest].has);
                bool const is_run = parts_[here.middle].what == part::kind::plain &&
                                    parts_[rest].what == part::kind::plain && !both.needs_dissection();
                behind = is_run && here.at > here.first ? add_plain(run_of(items.subspan(here.at)), both)
                                                        : add_sequence(here.middle, rest, both);
            }
            if (here.at > here.first) {
                traits const all = together(here.run, parts_[behind].has);
                part_id const run = add_plain(run_of(items.subspan(here.first, here.at - here.first)), here.run);
                behind = add_sequence(run, behind, all);
            }
            rest = behind;
            has_rest = true;
        }
        return rest;
    }

    part_id add_sequence(part_id left, part_id right, traits const& has) {
        part one;
        one.what = part::kind::sequence;
        one.has = has;
        one.children = {left, right};
        return add(std::move(one));
    }

    node_id repeated_node(node_id repeated, std::int32_t least, std::int32_t most) {
        node one;
        one.what = node::kind::repetition;
        one.least = least;
        one.most = most;
        one.children = {repeated};
        return add_node(std::move(one));
    }

    part_id repeat(part_id inner, node_id repeated, repetition const& times, traits const& has) {
        traits const within = parts_[inner].has;
        if (parts_[inner].what == part::kind::reference && tree_.nodes[repeated].what == node::kind::reference) {
            parts_[inner].least = times.least;
            parts_[inner].most = times.most;
            parts_[inner].has = has;
            return inner;
        }
        if (times.least == 1 && times.most == 1 && !disagree(times.prefers, within.prefers) &&
            !(times.prefers != preference::none && within.disagrees)) {
            return inner;
        }
        if (!within.captures && !within.refers) {
            return add_plain(repeated_node(repeated, times.least, times.most), has);
        }
        if (times.least > 0 && !within.refers) {
            std::int32_t const most = times.most == unbounded ? unbounded : times.most - 1;
            part_id const earlier =
                add_plain(repeated_node(repeated, times.least - 1, most), {has.prefers, false, false, false});
            return add_sequence(earlier, inner, has);
        }
        part all;
        all.what = part::kind::iteration;
        all.has = has;
        all.least = times.least;
        all.most = times.most;
        all.language = repeated_node(repeated, times.least, times.most);
        all.children = {inner};
        return add(std::move(all));
    }

    syntax& tree_;
    std::vector<part> parts_;
};

}  // namespace

std::vector<part> take_apart(syntax& tree) { return divider(tree).take(); }

}  // namespace phantomdb::exec::regex
