/// @file Defines the form in which a plan passes predicates to a GIN, GiST or BM25 index.
///
/// The steps are trees in prefix order, and a row must satisfy all trees. The scan turns them into keys when it runs, because
/// operands may be parameters or columns of an outer row. It returns exactly the matching rows, so no filter repeats them.
#pragma once

#include <phantomdb/plan/plan.hpp>

#include <array>
#include <bit>
#include <string_view>

namespace phantomdb::plan {

/// All members are `node`s, so that steps fit into the lists of a plan.
struct search_step {
    enum form : node {
        test,      ///< `key function operand`
        test_any,  ///< `key function ANY (operand)`
        all_of,
        any_of,
    };

    node what = test;
    node size = 1;  ///< The number of steps in its tree.
    node expression = none;
    node key = 0;      ///< The position of a column in the index.
    node operand = 0;  ///< The position of an expression in `plan_node::equal`.
    node function = 0;
    node is_commuted = 0;  ///< The key is the function's second argument.
    node key_type = 0, key_modifier = -1, operand_type = 0, operand_modifier = -1;
};

inline constexpr std::size_t search_step_nodes = sizeof(search_step) / sizeof(node);

constexpr std::size_t step_count(array_view<node> steps) { return steps.size() / search_step_nodes; }

constexpr search_step step_at(array_view<node> steps, std::size_t position) {
    std::array<node, search_step_nodes> members{};
    for (std::size_t i = 0; i < members.size(); ++i) members[i] = steps[position * members.size() + i];
    return std::bit_cast<search_step>(members);
}

constexpr void append_step(growing_array<node>& steps, search_step const& step) {
    for (node const member : std::bit_cast<std::array<node, search_step_nodes>>(step)) steps.push_back(member);
}

/// `names` are separated by spaces.
constexpr bool is_listed_operator(std::string_view name, std::string_view names) {
    for (std::size_t start = 0, end = 0; end <= names.size(); ++end) {
        if (end < names.size() && names[end] != ' ') continue;
        if (end > start && names.substr(start, end - start) == name) return true;
        start = end + 1;
    }
    return false;
}

constexpr bool is_vector_distance(function_id function) {
    if (function < first_packed_function) return false;
    function_signature const& signature = signature_of(function);
    return signature.is_operator() && signature.result == type_id::float8 &&
           (is_vector(signature.arguments[0]) || signature.arguments[0] == type_id::bit);
}

/// Returns the name by which operator classes know a function that has the key on its left. It is empty if there is none.
constexpr std::string_view search_operator(function_id function, bool is_commuted) {
    if (function == function_id::bm25_score) function = function_id::bm25_operator;
    if (function == function_id::starts_with) function = function_id::starts_with_operator;
    function_signature const& signature = signature_of(function);
    if (!is_commuted || is_vector_distance(function)) return signature.name;
    // These take a pattern on either side, if its type differs from the key's.
    if (signature.name == "~" || signature.name == "?" || signature.name == "@") {
        bool const is_tree = array_of(signature.arguments[1]) == array_of(type_id::ltree);
        return is_tree ? signature.name : std::string_view();
    }
    constexpr std::string_view commutators[][2] = {
        {"=", "="},     {"&&", "&&"},   {"@@", "@@"}, {"@@@", "@@@"}, {"%", "%"},       {"-|-", "-|-"},
        {"~=", "~="},   {"<->", "<->"}, {"@>", "<@"}, {"<", ">"},     {"<=", ">="},     {"<<", ">>"},
        {"<<=", ">>="}, {"<<|", "|>>"}, {"<%", "%>"}, {"<<%", "%>>"}, {"<<->", "<->>"}, {"<<<->", "<->>>"}};
    for (auto const& pair : commutators) {
        if (pair[0] == signature.name) return pair[1];
        if (pair[1] == signature.name) return pair[0];
    }
    return {};
}

}  // namespace phantomdb::plan
