#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/sql/estimation/sample_evaluator.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>
#include <ctime>

namespace phantomdb::sql {

namespace {

/// Processor time, so that the load of the machine changes no plan.
std::chrono::nanoseconds time_of_thread() {
    timespec now{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

}  // namespace

template <class Result, class Work>
std::optional<Result> sample_evaluator::attempt(query::query_view const& q, Work const& work) {
    if (time_left_.count() <= 0) return std::nullopt;
    auto const start = time_of_thread();
    std::optional<Result> result;
    try {
        std::vector<exec::table_binding> const no_tables;
        exec::plan_compiler compiler(q, {}, no_tables);
        arena memory;
        exec::table_writer writer(session_.writing());
        exec::statement_state state{
            *session_.transaction(), session_.transaction()->view(), writer, parameters_, {}, {}, {}};
        state.execution = 1;
        exec::dynamic_context context{state, session_.call(memory)};
        result = work(compiler, context);
    } catch (error const& failure) {
        if (failure.code.view().starts_with("57")) throw;  // cancelled, or shutting down
    }
    time_left_ -= time_of_thread() - start;
    return result;
}

std::optional<value> sample_evaluator::constant(query::query_view const& q, query::node expression) {
    return attempt<value>(q, [&](exec::plan_compiler& compiler, exec::dynamic_context& context) {
        exec::any_expression const code = compiler.expression(expression, {});
        exec::chunk row;
        row.count = 1;
        nullable_datum const cell = exec::cell_at(code->evaluate(context, row), 0);
        sql_type const type = q.expressions[expression].type;
        return cell.null ? value(type) : value(type, cell.value);
    });
}

std::optional<sample_hits> sample_evaluator::hits(query::query_view const& q, query::node source,
                                                  array_view<query::node> conjuncts, array_view<std::int16_t> columns,
                                                  schema::table_layout const& layout, row_sample const& sample) {
    constexpr double enough_hits = 256, enough_rows = 1024;
    constexpr std::size_t largest_batch = 512;
    if (sample.rows.empty()) return std::nullopt;
    return attempt<sample_hits>(q, [&](exec::plan_compiler& compiler, exec::dynamic_context& context) {
        auto const deadline = time_of_thread() + std::chrono::milliseconds(50);
        exec::output_layout input;
        for (std::int16_t column : columns) input.add(source, column, q.columns_of(source)[column].type);
        std::vector<exec::any_expression> parts;
        for (query::node conjunct : conjuncts) parts.push_back(compiler.expression(conjunct, input));
        exec::conjunction condition(std::move(parts));
        exec::chunk_builder batch(input.types);
        sample_hits count;
        std::span<sampled_row const> rest = sample.rows;
        // Batches begin small, as one row may take long.
        for (std::size_t size = 1; !rest.empty(); size = std::min({2 * size, largest_batch, rest.size()})) {
            check_cancelled();
            batch.clear();
            context.call.memory.reset();
            for (sampled_row const& row : rest.first(size)) {
                for (std::size_t i = 0; i < columns.size(); ++i)
                    batch.put(i, layout.read(row.bytes, static_cast<std::size_t>(columns[i])));
                batch.next_row();
            }
            rest = rest.subspan(size);
            exec::chunk& rows = batch.take();
            condition.narrow(context, rows);
            count.hits += static_cast<double>(rows.count);
            count.tried += static_cast<double>(size);
            if ((count.hits >= enough_hits && count.tried >= enough_rows) || time_of_thread() > deadline) break;
        }
        return count;
    });
}

}  // namespace phantomdb::sql
