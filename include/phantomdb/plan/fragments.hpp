/// @file Defines `find_fragments`: the parts of a plan that can run on the nodes that hold their rows. See docs/internals/distributed-queries.md.
///
/// A *piece* is what one shard has of tables that are cut alike. A *fragment* is a subtree of a plan whose rows are those that it gives for
/// each piece alone, put together.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/plan.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace phantomdb::plan {

/// Where the statement's tables lie. They are named by their ordinals.
class table_places {
public:
    enum class kind : std::uint8_t {
        elsewhere,   ///< it cannot be read in a fragment
        everywhere,  ///< whole on every node
        cut,         ///< divided among the shards by its row key
    };

    /// Of the rows that are read through `index`, which may be none.
    virtual kind place_of(node table, node index) const = 0;
    /// Of two cut tables: rows that are equal in so many of their first key columns are in one piece. 0: they do not lie together.
    virtual std::size_t shared_key_columns(node table, node other) const = 0;
    /// Returns whether the rows of a cut table's pieces alternate in key order, as they do if it is divided by a hash.
    virtual bool interleaves(node table) const = 0;
    virtual node key_column(node table, std::size_t position) const = 0;

protected:
    ~table_places() = default;
};

struct fragment {
    enum class kind : std::uint8_t {
        rows,      ///< the pieces' rows, one piece after the other
        repeated,  ///< `root` is a sort with a limit, or a distinct. It runs on each piece, and again on what they give
        aggregate,  ///< `root` is an aggregate. The pieces give their groups' states, which are merged
    };

    node root = none;
    kind form = kind::rows;
    node driver = none;  ///< the scan of a cut table that all rows come from: pieces outside its bounds give none
    bool is_paged =
        true;  ///< it keeps no side of a join, so the driver may stop at any key, and go on from there in another run
    std::vector<node> cut_scans{};  ///< all scans of cut tables
    bool interleaves = false;       ///< The pieces' results must be merged by the keys of the driver.

    friend bool operator==(fragment const&, fragment const&) = default;
};

/// The largest fragments, by rising root. O(size of the plan and its expressions).
std::vector<fragment> find_fragments(query::query_view query, plan_view plan, table_places const& places);

/// How an aggregate over all rows comes from those over parts, to the last digit.
enum class merging : std::uint8_t {
    impossible,  ///< floats are rounded, and intervals overflow, by the order of their additions
    by_result,   ///< the aggregate of the parts' results
    by_state,
};

constexpr merging merging_of(aggregate_id id) {
    if (id >= first_packed_aggregate) return merging::impossible;
    function_signature const& signature = signature_of(id);
    std::string_view const name = signature.name;
    if (name == "count" || name == "regr_count") return merging::by_state;
    if (name == "min" || name == "max" || name == "every" || name.starts_with("bit_") || name.starts_with("bool_"))
        return merging::by_result;
    bool const adds = name == "sum" || name == "avg" || name.starts_with("stddev") || name.starts_with("var");
    bool const is_exact = is_integer(signature.arguments[0]) || signature.arguments[0] == type_id::numeric;
    return adds && is_exact ? merging::by_state : merging::impossible;
}

inline bool is_mergeable(query::expression const& call) {
    return !call.flag && call.order.count == 0 && merging_of(call.aggregate) != merging::impossible;
}

/// Calls `visit(plan node)` for `root` and all operators below it.
template <class Visit>
void for_each_operator(plan_view const& plan, node root, Visit const& visit) {
    if (root == none) return;
    visit(root);
    for_each_operator(plan, plan.nodes[root].left, visit);
    for_each_operator(plan, plan.nodes[root].right, visit);
}

/// The expressions that an operator of a fragment computes, without their operands.
std::vector<node> expressions_of_operator(query::query_view const& query, plan_view const& plan, node number);

/// Returns whether another node or thread computes the same values for them from the columns of `sources`, the parameters,
/// the formats and the statement's times.
bool has_portable_expressions(query::query_view const& query, plan_view const& plan, node number,
                              source_set const& sources);

}  // namespace phantomdb::plan
