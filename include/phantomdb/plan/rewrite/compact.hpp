/// @file Defines `compact`, which makes a tree of a query: what the root does not reach goes, and what it reaches twice is copied.
///
/// The copy of a relation gets a source of its own. The body of a CTE stays one, unless it reads columns of something that was copied.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>

#include <map>
#include <numeric>
#include <utility>
#include <vector>

namespace phantomdb::plan {

namespace detail {

class tree_copier {
public:
    tree_copier(query::query_builder const& from, std::size_t most_nodes)
        : old_(from.view()), room_(most_nodes), visited_(from.relations.size()), renamed_(from.sources.size()) {
        std::iota(renamed_.begin(), renamed_.end(), 0);
        tree.sources = from.sources;
        for (query::source& source : tree.sources) source.relation = none;
        tree.root = copy_relation(from.root);
    }

    query::query_builder tree;  ///< relations, expressions, lists, sort keys and sources
    bool is_whole() const { return room_ > 0; }

private:
    bool take_room() { return room_ > 0 && --room_ > 0; }

    node copy_relation(node number) {
        if (number == none || !take_room()) return none;
        check_cancelled();
        relation r = old_.relations[number];
        r.left = r.kind == relation_kind::common ? copy_body(r.left) : copy_relation(r.left);
        r.right = copy_relation(r.right);
        if (r.source != none && visited_[number]) {
            tree.sources.push_back(tree.sources[r.source]);
            r.source = renamed_[r.source] = static_cast<node>(tree.sources.size() - 1);
        }
        visited_[number] = true;
        if (r.target != none) r.target = renamed_[r.target];
        for (auto* s : {&r.expressions, &r.aggregates, &r.partition, &r.checks, &r.conflict_expressions})
            *s = copy_list(*s);
        for (auto* s : {&r.assigned, &r.conflict_assigned}) *s = tree.add_list(old_.list(*s));
        r.generated = copy_list(r.generated, 2);
        r.sort = copy_keys(r.sort);
        for (node* e :
             {&r.limit, &r.offset, &r.conflict_filter, &r.window_frame.start_offset, &r.window_frame.end_offset}) {
            *e = copy_expression(*e);
        }
        node const copy = tree.add(r);
        if (r.source != none) tree.sources[r.source].relation = copy;
        return copy;
    }

    node copy_body(node number) {
        auto const [outer, is_new] = outer_sources_.try_emplace(number);
        if (is_new) outer->second = uses_of_relation(old_, number);
        std::vector<node> key{number};
        for (std::size_t s = 0; s < renamed_.size(); ++s) {
            if (outer->second.has(static_cast<node>(s))) key.push_back(renamed_[s]);
        }
        auto const [body, is_first] = bodies_.try_emplace(key);
        if (is_first) body->second = copy_relation(number);
        return body->second;
    }

    node copy_expression(node number) {
        if (number == none || !take_room()) return none;
        expression e = old_.expressions[number];
        if (e.kind == expression_kind::column) e.source = renamed_[e.source];
        e.arguments = copy_list(e.arguments);
        e.order = copy_keys(e.order);
        e.filter = copy_expression(e.filter);
        e.relation = copy_relation(e.relation);
        return tree.add(e);
    }

    /// The last of each `stride` entries is an expression.
    query::slice copy_list(query::slice list, node stride = 1) {
        query::slice const copy = tree.add_list(old_.list(list));
        for (node i = stride - 1; i < list.count; i += stride) {
            tree.lists[copy.first + i] = copy_expression(old_.lists[list.first + i]);
        }
        return copy;
    }

    query::slice copy_keys(query::slice keys) {
        query::slice const copy = tree.add_keys(old_.keys(keys));
        for (node i = 0; i < keys.count; ++i) {
            tree.sort_keys[copy.first + i].expression = copy_expression(old_.sort_keys[keys.first + i].expression);
        }
        return copy;
    }

    query_view old_;
    std::size_t room_;
    std::vector<bool> visited_;
    std::vector<node> renamed_;  ///< by source: its newest copy
    std::map<node, source_set> outer_sources_;
    std::map<std::vector<node>, node> bodies_;
};

}  // namespace detail

/// Returns false, and leaves `q` as it is, if the tree would have `most_nodes` relations and expressions or more.
inline bool compact(query::query_builder& q, std::size_t most_nodes) {
    detail::tree_copier copier(q, most_nodes);
    if (!copier.is_whole()) return false;
    q.relations = std::move(copier.tree.relations);
    q.expressions = std::move(copier.tree.expressions);
    q.lists = std::move(copier.tree.lists);
    q.sort_keys = std::move(copier.tree.sort_keys);
    q.sources = std::move(copier.tree.sources);
    q.root = copier.tree.root;
    return true;
}

}  // namespace phantomdb::plan
