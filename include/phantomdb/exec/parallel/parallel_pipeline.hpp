/// @file Defines the operators of a pipeline that runs on several threads. Its rows come in the order of the driver's keys,
/// and its error is that of the first morsel that fails, so neither depends on timing.
///
/// 1. `parallel_pipeline` runs the ordinary operators, whose hash joins build their tables on the way down.
/// 2. At the bottom, `driver_scan` starts a team. The session's thread is its *leader*. If there is no idle worker, or a
///    join has spilled, it runs the ordinary scan instead.
/// 3. Each thread runs a `pipeline_copy` on one morsel after the other. Its joins probe the tables of step 1.
/// 4. Between its own morsels, the leader passes all results to the pipeline's sink, in the order of the morsels.
/// 5. On the way up, the ordinary joins pass on the right rows that no thread has matched.
#pragma once

#include <phantomdb/exec/parallel/morsels.hpp>
#include <phantomdb/exec/vector/dynamic_bounds.hpp>
#include <phantomdb/exec/vector/join/chunk_hash_join.hpp>
#include <phantomdb/exec/vector/output_layout.hpp>
#include <phantomdb/plan/pipeline.hpp>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// The operators of one thread. It stays at its address, and serves all runs of its pipeline.
struct pipeline_copy {
    std::shared_ptr<void> compiler;  ///< The operators may refer to it.
    std::optional<any_operator> root;
    key_span morsel;  ///< The driver reads these keys.
    usage_counters usage;
};

/// What the ordinary operators of a pipeline share with its copies.
struct pipeline_state {
    struct join {
        output_layout right;
        shared_join_side side{};
    };

    plan::pipeline shape;
    std::map<query::node, join> joins{};
    std::vector<schema::object_id> read_objects{};  ///< The copies read these tables and indexes.
    std::vector<std::size_t> positions{};           ///< These columns of the root are passed on.
    std::vector<sql_type> types{};
    /// Fills in the operators. Any thread may call it.
    std::function<void(pipeline_state&, pipeline_copy&)> compile{};
    std::vector<std::unique_ptr<pipeline_copy>> copies{};
    std::optional<chunk_sink> output{};  ///< It is set while the pipeline runs, and takes the columns at `positions`.
};

struct parallel_pipeline {
    std::unique_ptr<pipeline_state> state;
    any_operator root;

    flow_signal run(dynamic_context& context, chunk_sink sink);
};

struct driver_scan {
    pipeline_state* state;
    any_operator ordinary;
    table_reader reader;  ///< It only turns `bounds` into keys.
    dynamic_bounds bounds;
    bool is_whole_table;
    morsel_cutter cutter;

    flow_signal run(dynamic_context& context, chunk_sink sink);

private:
    bool can_share(sql_view const& view) const;
};

}  // namespace phantomdb::exec
