/// @file Defines partition pruning: which leaves can hold rows that satisfy some predicates, once their operands are known.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// Compares a column with any of some values. A null among them stands for IS NULL. An inequality has exactly one value.
struct partition_test {
    std::size_t column = 0;  ///< See `partition_tree::column_of`.
    plan::comparison op = plan::comparison::equal;
    std::vector<nullable_datum> values;
};

/// A row must pass all tests, and one alternative of each disjunction.
struct partition_filter {
    std::vector<partition_test> tests;
    std::vector<std::vector<partition_filter>> disjunctions;
};

namespace detail {

inline void restrict_key(key_restriction& key, type_id type, partition_test const& test) {
    using enum plan::comparison;
    if (test.op == equal) {
        if (!key.values || test.values.size() < key.values->size()) key.values = test.values;
        return;
    }
    bool const is_lower = test.op == greater || test.op == greater_equal;
    std::optional<datum>& limit = is_lower ? key.lower : key.upper;
    if (limit && (compare(type, test.values[0].value, *limit) > 0) != is_lower) return;
    limit = test.values[0].value;
    (is_lower ? key.lower_inclusive : key.upper_inclusive) = test.op == greater_equal || test.op == less_equal;
}

inline void add_leaves(partition_node const& member, std::vector<partition_test const*> const& tests,
                       std::vector<std::uint32_t>& into) {
    if (!member.map) return into.push_back(member.first_leaf);
    std::vector<key_restriction> key(member.key_columns.size());
    for (std::size_t i = 0; i < key.size(); ++i) {
        for (partition_test const* const test : tests) {
            if (test->column == member.key_columns[i])
                restrict_key(key[i], member.key_layout->indexes[0].parts[i].type, *test);
        }
    }
    if (auto selected = member.map->select(key)) {
        std::ranges::sort(*selected);
        selected->erase(std::ranges::unique(*selected).begin(), selected->end());
        for (auto const position : *selected) add_leaves(*member.children[position], tests, into);
        return;
    }
    for (partition_node const* const child : member.children) {
        if (child != nullptr) add_leaves(*child, tests, into);
    }
}

}  // namespace detail

/// Returns rising positions in `partition_tree::leaves`. `tests` hold in addition to the filter.
inline std::vector<std::uint32_t> select_leaves(partition_tree const& tree, partition_filter const& filter,
                                                std::vector<partition_test const*> tests = {}) {
    for (partition_test const& test : filter.tests) tests.push_back(&test);
    std::vector<std::uint32_t> selected;
    if (filter.disjunctions.empty()) detail::add_leaves(tree.root(), tests, selected);
    std::ranges::sort(selected);
    for (auto const& alternatives : filter.disjunctions) {
        std::vector<std::uint32_t> any;
        for (partition_filter const& alternative : alternatives)
            std::ranges::copy(select_leaves(tree, alternative, tests), std::back_inserter(any));
        std::ranges::sort(any);
        any.erase(std::ranges::unique(any).begin(), any.end());
        if (&alternatives == &filter.disjunctions.front()) selected = std::move(any);
        else std::erase_if(selected, [&](std::uint32_t leaf) { return !std::ranges::binary_search(any, leaf); });
    }
    return selected;
}

}  // namespace phantomdb::exec
