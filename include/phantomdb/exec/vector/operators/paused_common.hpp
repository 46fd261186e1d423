/// @file Defines `paused_common_rows`: a use of a CTE with side effects, which is computed only as far as one of its uses reads it.
///
/// Operators push their rows, so a CTE that one use has left in the middle waits on a thread of its own until another use asks for more.
/// A use that is sure to read all rows needs no thread.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/pausable_thread.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>

#include <atomic>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// The rows of a CTE so far, and the run that makes the others. It lies in `statement_state::common`, which `executable::run` clears.
class partial_common_table : public tuple_store {
public:
    partial_common_table(std::shared_ptr<any_operator> plan, dynamic_context const& context,
                         std::vector<sql_type> columns)
        : tuple_store(std::move(columns)), plan_(std::move(plan)), context_(context.with_memory(memory_)) {}
    partial_common_table(partial_common_table const&) = delete;
    partial_common_table& operator=(partial_common_table const&) = delete;
    ~partial_common_table() {
        if (thread_) --threads_in_process;
    }

    /// Computes further rows: all of them unless `may_stop`. Returns false at the end. Throws what the CTE throws, each time.
    bool advance(bool may_stop) {
        if (failure_) throw error(*failure_);
        if (is_complete_) return false;
        if (may_stop && !thread_) start_thread();
        std::size_t const before = size();
        try {
            if (!thread_) run();
            is_complete_ = !thread_ || !thread_->resume();
        } catch (error const& wrong) {
            failure_ = wrong;
            throw;
        }
        return !is_complete_ || size() > before;
    }

private:
    void start_thread() {
        constexpr std::size_t threads_max = 512, stack_bytes = std::size_t{8} << 20;
        if (threads_in_process >= threads_max)
            throw error(sqlstate{"53400"},
                        "too many WITH queries or functions with side effects are being read at once");
        thread_.emplace(stack_bytes, [this] {
            env::memory_gauge::begin_statement();
            cancellable const here(context_.call.cancelled);
            run();
        });
        ++threads_in_process;
    }
    void run() {
        plan_->run(context_, [&](chunk& unit) {
            chunk_flow::for_each(unit, [&](chunk_row const& row) { push(row); });
            return !thread_ || thread_->pause() ? flow_signal::more : flow_signal::stop;
        });
    }

    static inline std::atomic<std::size_t> threads_in_process{0};

    std::shared_ptr<any_operator> plan_;
    arena memory_;
    dynamic_context context_;
    bool is_complete_ = false;
    std::optional<error> failure_;
    std::optional<env::pausable_thread> thread_;  // last: it has to end before the others
};

struct paused_common_rows {
    std::shared_ptr<any_operator> child;  ///< the same for each use
    query::node relation;
    std::vector<sql_type> types;
    bool may_stop;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        auto& slot = context.shared.common[relation];
        if (!slot) slot = std::make_shared<partial_common_table>(child, context, types);
        auto const rows = std::static_pointer_cast<partial_common_table>(slot);
        chunk_flow::emitter out(types);
        for (std::size_t n = 0;;) {
            for (; n < rows->size(); ++n) {
                if (out.put(context, kept_row{rows.get(), n}, sink) == flow_signal::stop) return flow_signal::stop;
            }
            if (out.flush(sink) == flow_signal::stop) return flow_signal::stop;
            // The sink may hold another use, which has read further.
            if (n == rows->size() && !rows->advance(may_stop)) return flow_signal::more;
        }
    }
};

}  // namespace phantomdb::exec
