/// @file Defines the states of sorting and of aggregation. Each takes chunks with `add`, spills when its memory is
/// refused, and produces its rows in `finish`. exec/vector/operators/presorted.hpp has the operators around them.
#pragma once

#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/exec/vector/narrow/group_lookup.hpp>
#include <phantomdb/exec/vector/spill/deferred_rows.hpp>

namespace phantomdb::exec {

/// Rows with equal keys keep their order.
class sorted_batch {
public:
    struct recipe {
        chunk_flow::order_reader order;
        std::vector<sql_type> types;
    };

    sorted_batch(recipe& shared, dynamic_context const& context, std::int64_t wanted_rows)
        : order_(shared.order), encoder_(shared.types), rows_(context.spill(), wanted_rows, context.shared.workers) {}

    void add(dynamic_context& context, chunk const& unit);
    /// Returns whether the output wants more rows.
    bool finish(dynamic_context&, chunk_output& output) { return output.put_all(rows_); }

private:
    chunk_flow::order_reader& order_;
    row_encoder encoder_;
    storage::record_sorter rows_;
    std::string key_;
};

/// Groups come in the order of their first rows. Without keys there is exactly one.
///
/// When memory is full, the existing groups continue and the rows of all others are deferred. Each group thus gets its
/// rows in their order, and no aggregate has to write out or merge its state.
class grouped_batch {
public:
    struct recipe {
        recipe(chunk_flow::key_reader group_keys, chunk_aggregates calls, std::vector<sql_type> input_types,
               std::vector<sql_type> output_types, bool is_paced = false)
            : keys(std::move(group_keys)),
              aggregates(std::move(calls)),
              input{std::move(input_types), keys.types()},
              types(std::move(output_types)),
              may_spill(!is_paced) {}

        chunk_flow::key_reader keys;
        chunk_aggregates aggregates;
        keyed_layout input;
        std::vector<sql_type> types;
        bool may_spill;             ///< Deferring rows would reorder the side effects of the arguments.
        bool is_clustered = false;  ///< Equal keys are neighbors, and a batch has the groups of at most two chunks.
    };

    grouped_batch(recipe& shared, dynamic_context const& context, std::int64_t);

    void add(dynamic_context& context, chunk const& unit);
    bool finish(dynamic_context& context, chunk_output& output);

private:
    void add_or_defer(dynamic_context& context, keyed_chunk const& input);
    void aggregate_deferred(dynamic_context& context);
    void clear();

    recipe& recipe_;
    storage::memory_grant grant_;
    std::optional<chunk_aggregates::states> states_;
    group_table<datum_keys> groups_;
    group_lookup lookup_;
    std::unique_ptr<deferred_rows> deferred_;
};

}  // namespace phantomdb::exec
