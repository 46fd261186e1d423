/// @file Defines `query_rewriter`, which implements `ts_rewrite`.
#pragma once

#include <phantomdb/functions/text_search/matching.hpp>

#include <compare>
#include <deque>

namespace phantomdb::text_search {

/// Holds a query as a tree in which AND and OR have any number of sorted operands, so that a rule applies in whatever
/// order they were written. Queries are in their stored form.
class query_rewriter {
public:
    explicit query_rewriter(std::string_view query);

    /// Replaces each occurrence of `target`. An empty substitute removes it.
    void apply(std::string_view target, std::string_view substitute);
    /// Flattens and sorts the tree again, as the next rule needs.
    void normalize();
    std::string finish() const;

private:
    struct tree {
        tsquery_node node;
        std::int32_t checksum = 0;
        /// It has a bit for each original word below. As in PostgreSQL, a rule therefore matches an operator only by
        /// the words that it had before any substitution.
        std::uint32_t signature = 0;
        std::vector<tree*> operands{};  ///< The right one comes first.
    };

    static tree* build(std::string_view query, std::deque<tree>& pool);
    static void normalize(tree& root);
    static void sort(tree& root);
    static std::strong_ordering order(tree const& a, tree const& b);
    static bool remove_operands(tree& root, tree const& target);
    static void write(tree const& root, std::vector<tsquery_node>& out);
    tree* instantiate(std::string_view query);
    tree* rewrite(tree& root, tree const& target, std::string_view substitute);

    arena bytes_;
    std::deque<tree> trees_;
    tree* root_ = nullptr;
};

}  // namespace phantomdb::text_search
