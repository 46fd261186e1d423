#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/pausable_thread.hpp>
#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/format_uses.hpp>
#include <phantomdb/sql/session/lazy_query.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <atomic>
#include <bit>
#include <functional>
#include <utility>

namespace phantomdb::sql {

namespace {

template <class Predicate>
bool calls_function(compiled_query const& query, Predicate is_meant) {
    auto const expressions = query.bound.query.view().expressions;
    return std::any_of(expressions.begin(), expressions.end(), [&](query::expression const& one) {
        return one.kind == query::expression_kind::call && is_meant(signature_of(one.function));
    });
}

bool calls_volatile(compiled_query const& query) {
    return calls_function(
        query, [](function_signature const& function) { return function.changes() == volatility::volatile_; });
}

[[noreturn]] void refuse_cursor_restart() {
    throw error(errc::serialization_failure, "could not serialize access due to concurrent update")
        .with_detail("A row was changed after the cursor was opened, and its query cannot test that row again.")
        .with_hint("Run the transaction again.");
}

/// Whether an expression asks the session or the catalog, whose answers may change between two fetches.
bool asks_session(query::query_view const& q, query::expression const& e) {
    if (e.function >= first_packed_function && signature_of(e.function).changes() != volatility::immutable) return true;
#define X(enumerator, ...) function_id::enumerator,
    static constexpr function_id system_functions[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
#undef X
    if (e.kind == query::expression_kind::call) {
        function_signature const& function = signature_of(e.function);
        if (std::ranges::count(system_functions, e.function) != 0) return true;
        if (function.is_operator() && e.type.id == type_id::boolean) return false;
    } else if (e.kind != query::expression_kind::cast) {
        return false;
    }
    auto const has_labels = [&](query::node operand) { return is_catalog_type(q.expressions[operand].type.id); };
    return is_catalog_type(e.type.id) || std::ranges::any_of(q.list(e.arguments), has_labels);
}

/// No table limits the length of a recursion or a series, so their estimates are guesses.
bool has_guessed_length(compiled_query const& query) {
    for (plan::plan_node const& step : query.plan.view().nodes) {
        if (step.kind == plan::operator_kind::recursive) return true;
    }
    return calls_function(query, [](function_signature const& function) { return function.name == "generate_series"; });
}

/// Whether a second run on the same view is sure to give the rows in the same order, wherever its chunks end. These operators keep the
/// order of their input; a join gives the partners of a row in the order in which it has read them.
bool has_fixed_order(compiled_query const& query) {
    using enum plan::operator_kind;
    static constexpr plan::operator_kind order_keepers[] = {one_row,   table_scan, values,      filter, project,
                                                            hash_join, loop_join,  lookup_join, limit};
    for (plan::plan_node const& step : query.plan.view().nodes) {
        if (std::ranges::count(order_keepers, step.kind) == 0) return false;
    }
    return true;
}

/// Whether the first rows are expected to cost so little that computing them twice does no harm.
bool has_rows_at_once(compiled_query const& query, std::int64_t wanted) {
    constexpr std::int64_t rows_max = 1000;
    constexpr double cost_ns_max = 200'000;
    plan::plan_node const& root = query.plan.nodes[query.plan.root];
    double const share = std::min(1.0, static_cast<double>(wanted) / std::max(1.0, static_cast<double>(root.rows)));
    auto const startup = static_cast<double>(root.startup);
    return wanted <= rows_max && startup + share * (static_cast<double>(root.cost) - startup) <= cost_ns_max &&
           !has_guessed_length(query);
}

/// Whether a plan is sure to give one row at most.
bool gives_single_row(compiled_query const& query, query::node number) {
    using enum plan::operator_kind;
    plan::plan_node const& step = query.plan.nodes[number];
    query::query_view const q = query.bound.query.view();
    switch (step.kind) {
        case one_row: return true;
        case table_scan:
            return step.any_of == query::none &&
                   (step.access == plan::access::primary_equal || step.access == plan::access::index_equal);
        case aggregate: return q.relations[step.relation].expressions.count == 0;
        case limit:
            if (auto const& r = q.relations[step.relation]; plan::literal_count(q, r.limit) == 1 && !r.with_ties)
                return true;
            [[fallthrough]];
        case filter:
        case project:
        case sort:
        case lock_rows: return gives_single_row(query, step.left);
        default: return false;
    }
}

}  // namespace

bool lazy_query::has_side_effects(compiled_query const& query) {
    return query.bound.tag == "SELECT" && query.changed_tables.empty() &&
           plan::has_side_effects(query.bound.query.view());
}

bool lazy_query::has_side_effects_by_row(compiled_query const& query) {
    if (!has_side_effects(query) || gives_single_row(query, query.plan.root)) return false;
    // A function in FROM computes all of its rows for the first one, unless it is called again for each row of something else.
    query::query_view const q = query.bound.query.view();
    bool const repeats =
        !query.plan.subplans.empty() ||
        std::ranges::count(query.plan.nodes, plan::operator_kind::apply_join, &plan::plan_node::kind) != 0;
    return repeats || query.locks_rows() || std::ranges::any_of(q.expressions, [](query::expression const& e) {
               return plan::is_side_effect(e) && !signature_of(e.function).is_set_returning();
           });
}

bool lazy_query::is_possible(compiled_query const& query) {
    auto const q = query.bound.query.view();
    return query.bound.read_only && query.bound.calls.empty() && !plan::has_side_effects(q) &&
           std::ranges::none_of(q.expressions, [&](auto const& e) { return asks_session(q, e); }) &&
           std::ranges::none_of(query.tables, [](exec::table_binding const& table) { return bool(table.produce); });
}

bool lazy_query::is_small(compiled_query const& query) {
    constexpr std::int64_t rows_max = 1000, cost_ns_max = 500'000;
    plan::plan_view const chosen = query.plan.view();
    return chosen.nodes[chosen.root].rows <= rows_max && chosen.nodes[chosen.root].cost <= cost_ns_max &&
           !has_guessed_length(query);
}

struct lazy_query::state final : result_sink {
    state(session_core& owner, std::shared_ptr<compiled_query const> compiled)
        : session(owner), query(std::move(compiled)) {}

    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const& block) override {
        if (take == nullptr) return false;  // the plan is being stopped
        if (may_restart) hash_rows(block);
        if (to_skip >= block.rows) return to_skip -= block.rows, true;
        if (to_skip == 0) return give(block);
        row_block rest = block;
        rest.rows -= to_skip;
        for (auto& values : rest.columns) values += to_skip;
        for (auto& nulls : rest.nulls) nulls += nulls == nullptr ? 0 : to_skip;
        to_skip = 0;
        return give(rest);
    }
    /// Throws `serialization_failure` if a restarted run does not begin with the rows that have been returned.
    void hash_rows(row_block const& block) {
        constexpr std::uint64_t multiplier = 0x9e3779b97f4a7c15;
        for (std::size_t i = 0; i < block.rows; ++i) {
            for (std::size_t c = 0; c < block.columns.size(); ++c) {
                bool const is_null = block.nulls[c][i] != 0;
                std::uint64_t const cell =
                    is_null ? 1 : hash_of_cell(query->bound.columns[c].type.id, block.columns[c][i]);
                run_hash = (std::rotl(run_hash, 23) + cell + 1) * multiplier;
            }
            if (i + 1 == to_skip && run_hash != given_hash) refuse_cursor_restart();
            if (i >= to_skip) given_hash = run_hash;
        }
    }
    static std::uint64_t hash_of_cell(type_id type, datum const& cell) {
        return physical_of(type) == physical::text ? std::hash<std::string_view>()(cell.t) : hash_of(type, cell);
    }
    bool give(row_block const& block) {
        given += block.rows;
        if ((*take)(block)) return true;
        if (thread) return thread->pause();
        if (is_first_rows_run) take = nullptr;
        return !is_first_rows_run;
    }

    void run(exec::executable& operators) {
        std::vector<nullable_datum> cells;
        for (value const& one : parameters) cells.push_back(one.get());
        // The plan uses neither this writer nor this transaction. It must not: an attached transaction is detached between two fetches.
        exec::table_writer writer(session.writing());
        exec::statement_state running{*session.transaction(), view, writer, cells, {}, {}, {}};
        running.usage = &session.running.usage;
        running.holders = holders;
        running.cancel = &session.cancel;
        running.wants_first_rows = true;
        exec::call_context const call{memory,        formats,          facts,          session.random,
                                      session.clock, transaction_time, statement_time, session.cancel_flag(),
                                      &session};
        row_block block;
        row_forwarder forwarder(*this, query->bound.columns, block);
        auto sink = [&](exec::chunk& unit) {
            session.cancel.check();
            return unit.count == 0 || forwarder.take(unit) ? exec::flow_signal::more : exec::flow_signal::stop;
        };
        operators.run(running, call, exec::chunk_sink(sink));
    }

    void run_on_thread() {
        env::memory_gauge::begin_statement();  // once: the memory of all fetches counts together
        cancellable const here(session.cancel_flag());
        run_own_operators();
    }
    void run_own_operators() {
        exec::executable operators(query->bound.query.view(), query->plan.view(), query->tables,
                                   [this]() -> exec::sql_transaction& { return *session.transaction(); });
        for (;; restart()) {
            run_hash = 0;
            try {
                run(operators);
                break;
            } catch (mvcc::statement_restart const&) {
            }
        }
        if (may_restart && to_skip != 0) refuse_cursor_restart();
    }
    /// Takes the newest commits into the view. The transaction's own writes stay as they were when the query was opened.
    void restart() {
        exec::sql_transaction& transaction = *session.transaction();
        if (!may_restart || take == nullptr || transaction.has_late_writes()) refuse_cursor_restart();
        auto const newest = session.shared.catalog.pair_with_snapshot(nullptr, [&] { transaction.refresh_snapshot(); });
        if (newest->version() != committed_version || transaction.snapshot_state() == view.state())
            refuse_cursor_restart();
        view = exec::sql_view(transaction.view().base(), view.own(), nullptr);
        holders = holders_of(session, view);
        to_skip = given;
    }

    void end_run() noexcept {
        take = nullptr;
        given = 0;
        if (!thread) return;
        thread.reset();
        --threads_in_process;
    }

    static inline std::atomic<std::size_t> threads_in_process{0};

    session_core& session;
    std::shared_ptr<compiled_query const> const query;
    std::shared_ptr<schema::catalog const> const catalog =
        session.context().catalog;  // keeps what the query was bound to
    std::uint64_t const committed_version = session.committed_catalog().version();
    exec::sql_view view = session.routines.fixed_view ? *session.routines.fixed_view : session.transaction()->view();
    bool const has_effects = has_side_effects(*query), has_effects_by_row = has_side_effects_by_row(*query);
    bool const may_restart = query->locks_rows() && !calls_volatile(*query);
    format_uses const used_formats{query->bound.query.view()};
    cluster::placed_rows const* holders = holders_of(session, view);
    arena memory;
    // Copies, because rows inside the paused plan may point into them.
    format_settings formats = session.settings.active().formats;
    exec::session_facts const facts = session.call(memory).session;
    std::int64_t const transaction_time = session.current.start_time, statement_time = session.running.time;
    std::vector<value> parameters;

    consumer const* take = nullptr;  // of the running `advance`
    std::size_t given = 0,
                to_skip = 0;  // rows: that consumers have got; of these, that the running plan has yet to pass
    std::uint64_t given_hash = 0, run_hash = 0;  // These cover the `given` rows, and the rows of the current run.
    bool is_first_rows_run = false, has_started = false;
    std::unique_ptr<env::pausable_thread> thread;
};

lazy_query::lazy_query(session_core& session, std::shared_ptr<compiled_query const> query,
                       std::span<nullable_datum const> parameters)
    : state_(std::make_unique<state>(session, query)) {
    session.current.statement_ran = true;
    require_rights(session, *query);
    // A routine passes variables that the query does not read, and whose types it therefore does not know.
    state_->parameters.resize(parameters.size());
    for (query::expression const& e : query->bound.query.view().expressions) {
        auto const i = static_cast<std::size_t>(e.detail);
        if (e.kind != query::expression_kind::parameter || i >= parameters.size() || parameters[i].null) continue;
        if (state_->parameters[i].is_null())
            state_->parameters[i] = value(query->bound.parameters.at(i), parameters[i].value);
    }
    session.running.lazy_queries.insert(this);
}

lazy_query::~lazy_query() { close(); }

/// Does nothing if no thread is available, unless the query has side effects that must not run ahead.
void lazy_query::start_thread() {
    constexpr std::size_t stack_bytes = std::size_t{8} << 20;  // as a client's thread in the server
    std::size_t in_session = 0;
    for (lazy_query const* other : state_->session.running.lazy_queries) {
        if (other->state_->thread && ++in_session == threads_per_session_max && !state_->has_effects_by_row) return;
    }
    try {
        if (++state::threads_in_process <= threads_per_process_max) {
            state_->thread =
                std::make_unique<env::pausable_thread>(stack_bytes, [open = state_.get()] { open->run_on_thread(); });
        }
    } catch (std::exception const&) {  // the system's limit is lower than ours
    }
    if (state_->thread) return;
    --state::threads_in_process;
    if (!state_->has_effects_by_row) return;
    throw error(sqlstate{"53400"}, "too many cursors that lock rows or call volatile functions are open")
        .with_hint("Close cursors that are no longer needed.");
}

bool lazy_query::advance(consumer take, std::int64_t wanted) {
    if (!state_) throw error(errc::invalid_cursor_name, "the portal has ended with its transaction");
    if (!std::exchange(state_->has_started, true)) state_->formats = state_->session.settings.active().formats;
    if (!state_->thread) {
        bool const may_pause =
            wanted != all_rows && (state_->has_effects ? state_->has_effects_by_row : !is_small(*state_->query));
        state_->to_skip = state_->given;
        state_->is_first_rows_run = may_pause && state_->given == 0 && has_rows_at_once(*state_->query, wanted) &&
                                    has_fixed_order(*state_->query) && is_repeatable();
        if (may_pause && !state_->is_first_rows_run) start_thread();
    }
    state_->take = &take;
    // Stable routines read what the cursor reads.
    struct restoring {
        exec::sql_view const*& view;
        exec::sql_view const* before;
        ~restoring() { view = before; }
    } const caller{state_->session.routines.caller_view,
                   std::exchange(state_->session.routines.caller_view, &state_->view)};
    try {
        if (!state_->thread && state_->has_effects) state_->run_own_operators();
        else if (!state_->thread) state_->run(*state_->query->executable);
        bool const has_paused = state_->thread ? state_->thread->resume() : state_->take == nullptr;
        if (has_paused) return state_->take = nullptr, true;
    } catch (...) {
        state_->end_run();
        throw;
    }
    state_->end_run();
    return false;
}

bool lazy_query::is_repeatable() const { return state_ && !state_->has_effects && !calls_volatile(*state_->query); }

bool lazy_query::reads_formats() const {
    return state_ && state_->used_formats.has_any() && !state_->used_formats.is_sorted();
}

void lazy_query::require_same_formats() const {
    if (reads_formats() && state_->has_started)
        state_->used_formats.require_same(state_->formats, state_->session.settings.active().formats);
}

std::span<schema::object_id const> lazy_query::locked_tables() const {
    if (!state_) return {};
    return state_->query->locked_tables;
}

void lazy_query::rewind() noexcept {
    if (state_) state_->end_run();
}

void lazy_query::close() noexcept {
    if (!state_) return;
    state_->end_run();
    state_->session.running.lazy_queries.erase(this);
    state_.reset();
}

}  // namespace phantomdb::sql
