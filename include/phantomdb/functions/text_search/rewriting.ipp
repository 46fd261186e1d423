/// @file Implements `query_rewriter`. The order of operands in the result is PostgreSQL's.
#pragma once

#include <phantomdb/functions/text_search/rewriting.hpp>

#include <set>

namespace phantomdb::text_search {

query_rewriter::query_rewriter(std::string_view query) : root_(instantiate(query)) { normalize(); }

query_rewriter::tree* query_rewriter::build(std::string_view query, std::deque<tree>& pool) {
    auto const nodes = packed::tsquery_nodes(query);
    std::size_t const base = pool.size();
    pool.resize(base + nodes.size());
    for (std::size_t i = nodes.size(); i-- > 0;) {
        tree& next = pool[base + i];
        next.node = nodes[i];
        if (next.node.is_lexeme()) {
            next.checksum = packed::tsquery_checksum(next.node.word);
            next.signature = 1u << (next.checksum & 31);
            continue;
        }
        next.operands.push_back(&pool[base + i + 1]);
        if (next.node.is_binary()) next.operands.push_back(&pool[base + next.node.left]);
        next.signature = next.operands.front()->signature | next.operands.back()->signature;
    }
    return nodes.empty() ? nullptr : &pool[base];
}

query_rewriter::tree* query_rewriter::instantiate(std::string_view query) {
    if (trees_.size() > 2 * packed::tsvector_bytes_max)
        throw error(errc::program_limit_exceeded, "tsquery is too large");
    return build(bytes_.copy(query), trees_);
}

std::strong_ordering query_rewriter::order(tree const& a, tree const& b) {
    check_query_recursion();
    auto const head = [](tree const& root) { return std::tuple(root.node.kind, root.operands.size(), root.checksum); };
    auto result = head(b) <=> head(a);
    for (std::size_t i = 0; result == 0 && i < a.operands.size(); ++i) result = order(*a.operands[i], *b.operands[i]);
    return result != 0 ? result : std::pair(b.node.distance, a.node.word) <=> std::pair(a.node.distance, b.node.word);
}

void query_rewriter::sort(tree& root) {
    check_query_recursion();
    for (tree* const operand : root.operands) sort(*operand);
    if (root.node.kind == tsquery_kind::phrase) return;
    // Operands that differ only in weights are equal, and keep their order.
    auto const precedes = [](tree const* a, tree const* b) { return order(*a, *b) < 0; };
    std::multiset<tree*, decltype(precedes)> const sorted(root.operands.begin(), root.operands.end(), precedes);
    root.operands.assign(sorted.begin(), sorted.end());
}

void query_rewriter::normalize(tree& root) {
    for (std::vector<tree*> waiting{&root}; !waiting.empty();) {
        tree& parent = *waiting.back();
        waiting.pop_back();
        tsquery_kind const kind = parent.node.kind;
        bool const is_associative = kind == tsquery_kind::conjunction || kind == tsquery_kind::disjunction;
        std::vector<tree*> rest(parent.operands.rbegin(), parent.operands.rend());
        parent.operands.clear();
        while (!rest.empty()) {
            tree* const next = rest.back();
            rest.pop_back();
            if (is_associative && next->node.kind == kind)
                rest.insert(rest.end(), next->operands.rbegin(), next->operands.rend());
            else parent.operands.push_back(next);
        }
        waiting.insert(waiting.end(), parent.operands.begin(), parent.operands.end());
    }
    sort(root);
}

void query_rewriter::normalize() {
    if (root_ != nullptr) normalize(*root_);
}

/// Changes nothing and returns false unless `root` has all operands of `target` and more.
bool query_rewriter::remove_operands(tree& root, tree const& target) {
    if (root.node.kind != target.node.kind || root.operands.size() <= target.operands.size()) return false;
    std::vector<tree*> rest;
    std::ranges::set_difference(root.operands, target.operands, std::back_inserter(rest),
                                [](tree const* a, tree const* b) { return order(*a, *b) < 0; });
    if (rest.size() + target.operands.size() != root.operands.size()) return false;
    root.operands = std::move(rest);
    return true;
}

query_rewriter::tree* query_rewriter::rewrite(tree& root, tree const& target, std::string_view substitute) {
    check_query_recursion();
    if (root.signature == target.signature && order(root, target) == 0) return instantiate(substitute);
    if (root.node.is_lexeme()) return &root;
    tree* addition = nullptr;
    if ((target.signature & ~root.signature) == 0 && remove_operands(root, target)) {
        addition = instantiate(substitute);
        if (addition != nullptr) root.operands.push_back(addition);
        sort(root);
    }
    for (tree*& operand : root.operands) {
        if (operand != addition) operand = rewrite(*operand, target, substitute);
    }
    std::erase(root.operands, nullptr);
    if (root.operands.empty()) return nullptr;
    return root.operands.size() == 1 && root.node.is_binary() ? root.operands[0] : &root;
}

void query_rewriter::apply(std::string_view target, std::string_view substitute) {
    std::deque<tree> pool;
    tree* const pattern = build(target, pool);
    if (root_ == nullptr || pattern == nullptr) return;
    normalize(*pattern);
    root_ = rewrite(*root_, *pattern, substitute);
}

/// The first two operands form the innermost pair, and the others join it from the last one backwards.
void query_rewriter::write(tree const& root, std::vector<tsquery_node>& out) {
    check_query_recursion();
    std::size_t const count = root.operands.size();
    out.insert(out.end(), count > 2 ? count - 1 : 1, root.node);
    for (std::size_t i = 0; i < count; ++i) write(*root.operands[i < 2 ? i : count + 1 - i], out);
}

std::string query_rewriter::finish() const {
    std::vector<tsquery_node> nodes;
    if (root_ != nullptr) write(*root_, nodes);
    return packed::tsquery_of(nodes);
}

}  // namespace phantomdb::text_search
