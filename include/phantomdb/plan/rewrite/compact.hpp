/// @file Defines `compact`, which makes a tree of a query: what the root does not reach goes, and what it reaches twice is copied.
///
/// The copy of a relation gets a source of its own. The body of a CTE stays one, unless it reads columns of something that was copied.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>

#include <utility>

namespace phantomdb::plan {

namespace detail {

class tree_copier {
public:
    constexpr tree_copier(query::query_builder const& from, std::size_t most_nodes)
        : old_(from.view()), room_(most_nodes), visited_(from.relations.size()), renamed_(from.sources.size()) {
        for (std::size_t source = 0; source < renamed_.size(); ++source) renamed_[source] = static_cast<node>(source);
        tree.sources = from.sources;
        for (query::source& source : tree.sources) source.relation = none;
        tree.root = copy_relation(from.root);
    }

    query::query_builder tree;  ///< relations, expressions, lists, sort keys and sources
    constexpr bool is_whole() const { return room_ > 0; }

private:
    /// The copies of a CTE's body, one for each naming of the sources that it reads from outside.
    struct common_body {
        source_set outer_sources;
        growing_array<growing_array<node>> namings;
        growing_array<node> copies;
    };

    constexpr bool take_room() { return room_ > 0 && --room_ > 0; }

    constexpr node copy_relation(node number) {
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

    constexpr node copy_body(node number) {
        bodies_.resize(old_.relations.size());
        common_body& body = bodies_[number];
        if (body.copies.empty()) body.outer_sources = uses_of_relation(old_, number);
        growing_array<node> naming;
        for (std::size_t s = 0; s < renamed_.size(); ++s) {
            if (body.outer_sources.has(static_cast<node>(s))) naming.push_back(renamed_[s]);
        }
        for (std::size_t i = 0; i < body.copies.size(); ++i) {
            if (body.namings[i] == naming) return body.copies[i];
        }
        node const copy = copy_relation(number);
        body.namings.push_back(naming);
        body.copies.push_back(copy);
        return copy;
    }

    constexpr node copy_expression(node number) {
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
    constexpr query::slice copy_list(query::slice list, node stride = 1) {
        query::slice const copy = tree.add_list(old_.list(list));
        for (node i = stride - 1; i < list.count; i += stride) {
            tree.lists[copy.first + i] = copy_expression(old_.lists[list.first + i]);
        }
        return copy;
    }

    constexpr query::slice copy_keys(query::slice keys) {
        query::slice const copy = tree.add_keys(old_.keys(keys));
        for (node i = 0; i < keys.count; ++i) {
            tree.sort_keys[copy.first + i].expression = copy_expression(old_.sort_keys[keys.first + i].expression);
        }
        return copy;
    }

    query_view old_;
    std::size_t room_;
    growing_array<std::uint8_t> visited_;
    growing_array<node> renamed_;        ///< by source: its newest copy
    growing_array<common_body> bodies_;  ///< by relation; empty without CTEs
};

}  // namespace detail

/// Returns false, and leaves `q` as it is, if the tree would have `most_nodes` relations and expressions or more.
constexpr bool compact(query::query_builder& q, std::size_t most_nodes) {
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
