#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/exec/parallel/morsel_exchange.hpp>
#include <phantomdb/exec/parallel/team_run.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec {

namespace {

/// Lives for one run, and outlives its team. Thread 0 is the leader.
class team_run {
public:
    team_run(dynamic_context& context, pipeline_state& state, std::span<key_span const> morsels, std::size_t threads)
        : context_(context),
          state_(state),
          morsels_(morsels),
          exchange_(morsels.size(),
                    std::min<std::uint64_t>(threads * (std::size_t{8} << 20), storage::memory_budget::bytes() / 16)),
          view_(context.shared.view.base(), {}, nullptr),
          formats_(context.call.settings) {
        formats_.names = nullptr;
        facts_.spill = context.spill();
        while (state.copies.size() < threads) state.copies.push_back(std::make_unique<pipeline_copy>());
        for (std::size_t thread = 0; thread < threads; ++thread) {
            statement_state const& shared = context.shared;
            // A pipeline uses neither the transaction nor the writer.
            statement_state& own = *statements_.emplace_back(std::unique_ptr<statement_state>(
                new statement_state{shared.transaction, view_, shared.writer, shared.parameters, {}, {}, {}}));
            own.execution = shared.execution;
            own.timing = shared.timing;
            if (shared.usage != nullptr) own.usage = &state.copies[thread]->usage;
        }
    }

    void work(std::size_t thread) {
        cancellable const scope(&exchange_.stop_flag());
        while (auto const morsel = exchange_.wait_and_claim()) {
            env::memory_gauge::begin_statement();  // The leader frees the batches, so they count for one morsel only.
            morsel_batch batch;
            auto collect = [&](chunk& unit) {
                if (append(batch, unit)) exchange_.add_and_wait(*morsel, std::exchange(batch, {}));
                return exchange_.stop_flag() ? flow_signal::stop : flow_signal::more;
            };
            run_morsel(thread, *morsel, collect, batch);
            exchange_.add(*morsel, std::move(batch));
        }
    }

    flow_signal lead() {
        for (;;) {
            if (!deliver([&] { return exchange_.is_full(); })) return flow_signal::stop;
            auto const morsel = exchange_.claim();
            if (!morsel || !lead_morsel(*morsel)) break;
        }
        auto const has_more = [&] { return exchange_.head() < morsels_.size(); };
        return deliver(has_more) ? flow_signal::more : flow_signal::stop;
    }

    void stop() { exchange_.stop(); }

    /// The team must have ended. The ordinary operators have timed the whole run, which includes the sink.
    void add_statistics(std::size_t workers, std::int64_t nanoseconds, schema::object_id scanned) {
        statement_state const& shared = context_.shared;
        if (shared.counters != nullptr) {
            (*shared.counters)[state_.shape.root()].workers = static_cast<std::uint32_t>(workers);
            bool const has_own_root = state_.shape.form != plan::pipeline::kind::rows;
            for (query::node const step : std::span(state_.shape.operators).subspan(has_own_root ? 1 : 0)) {
                (*shared.counters)[step].nanoseconds -= nanoseconds;
                (*shared.counters)[step].startup_nanoseconds -= nanoseconds;
            }
        }
        if (shared.usage == nullptr) return;
        for (auto const& copy : state_.copies) {
            copy->usage.take([&](usage_counters::by_relation const& counted) {
                for (auto const& [relation, usage] : counted) shared.usage->of(relation) += usage;
            });
        }
        std::uint64_t& scans = shared.usage->of(scanned).scans;
        scans -= std::min<std::uint64_t>(scans, morsels_read_);
        ++scans;
    }

private:
    /// Returns whether the batch is full.
    bool append(morsel_batch& batch, chunk const& unit) const {
        if (!batch.rows) batch.rows = std::make_unique<column_store>(state_.types);
        batch.rows->append(unit.columns, state_.positions, unit);
        return batch.rows->size() >= 2 * chunk_capacity || batch.rows->peak_bytes() >= std::size_t{1} << 20;
    }

    /// Makes `batch` the last one of its morsel. An exception is kept in it.
    void run_morsel(std::size_t thread, std::size_t morsel, chunk_sink sink, morsel_batch& batch) noexcept {
        std::vector<operator_counters> counters;
        try {
            pipeline_copy& copy = *state_.copies[thread];
            if (!copy.root) state_.compile(state_, copy);
            copy.morsel = morsels_[morsel];
            statement_state& statement = *statements_[thread];
            counters.resize(counted_operators_);
            statement.counters = counters.empty() ? nullptr : &counters;
            arena memory;
            random_stream random(0);
            auto const clock = [&] { return statement_time_; };
            dynamic_context context{statement,
                                    {memory, formats_, facts_, random, clock, transaction_time_, statement_time_,
                                     thread == 0 ? context_.call.cancelled : &exchange_.stop_flag()}};
            copy.root->run(context, sink);
            ++morsels_read_;
        } catch (...) {
            batch.failure = std::current_exception();
        }
        // The times of an operator are the leader's, so that they add up to the time of the statement.
        for (operator_counters& counted : counters) counted.nanoseconds *= thread == 0 ? 1 : 0;
        batch.counters = std::move(counters);
        batch.is_last = true;
    }

    /// Returns false if no later morsel is needed.
    bool lead_morsel(std::size_t morsel) {
        morsel_batch batch;
        chunk wanted;
        auto const is_head = [&] { return exchange_.head() == morsel; };
        auto const pass_or_keep = [&](chunk& unit) {
            if (!deliver([&] { return exchange_.is_full() && !is_head(); })) return false;
            if (is_head()) return pass(std::exchange(batch, {})) && pass(with_columns(unit, state_.positions, wanted));
            if (append(batch, unit)) exchange_.add(morsel, std::exchange(batch, {}));
            return true;
        };
        // An error of the sink or of an earlier morsel must not be taken for one of this morsel.
        std::exception_ptr earlier_failure;
        auto collect = [&](chunk& unit) {
            try {
                if (!earlier_failure && pass_or_keep(unit)) return flow_signal::more;
            } catch (...) {
                earlier_failure = std::current_exception();
            }
            return flow_signal::stop;
        };
        run_morsel(0, morsel, collect, batch);
        if (earlier_failure) std::rethrow_exception(earlier_failure);
        bool const has_failed = batch.failure != nullptr;
        exchange_.add(morsel, std::move(batch));
        return !has_failed;
    }

    /// Passes on what is ready, and waits for more as long as `must_wait`. Returns whether the sink wants more rows.
    bool deliver(function_ref<bool()> must_wait) {
        while (wants_rows_) {
            context_.call.check_cancelled();
            bool const may_wait = must_wait();
            std::optional<morsel_batch> const batch = exchange_.take(may_wait);
            if (!batch && !may_wait) break;
            if (!batch) continue;
            add_counters(batch->counters);
            if (pass(*batch) && batch->failure) std::rethrow_exception(batch->failure);
        }
        return wants_rows_;
    }

    bool pass(chunk& unit) { return wants_rows_ = wants_rows_ && (*state_.output)(unit) == flow_signal::more; }
    bool pass(morsel_batch const& batch) {
        for (std::size_t first = 0; batch.rows && first < batch.rows->size(); first += chunk_capacity) {
            chunk unit = batch.rows->chunk_at(first);
            if (!pass(unit)) break;
        }
        return wants_rows_;
    }

    void add_counters(std::span<operator_counters const> counters) const {
        for (std::size_t step = 0; step < counters.size(); ++step) {
            operator_counters const& more = counters[step];
            if (more.loops == 0) continue;
            operator_counters& total = (*context_.shared.counters)[step];
            operator_counters::publish(total.rows, total.rows + more.rows);
            operator_counters::publish(total.unfiltered, total.unfiltered + more.unfiltered);
            total.nanoseconds += more.nanoseconds;
            // Only the inner side of a lookup join has loops of its own.
            if (std::ranges::count(state_.shape.operators, static_cast<query::node>(step)) == 0)
                operator_counters::publish(total.loops, total.loops + more.loops);
        }
    }

    dynamic_context& context_;
    pipeline_state& state_;
    std::span<key_span const> morsels_;
    morsel_exchange exchange_;
    bool wants_rows_ = true;
    std::atomic<std::uint64_t> morsels_read_{0};

    // Workers read only copies of the session's state, because the sink may run a routine that changes it.
    sql_view const view_;
    format_settings formats_;
    session_facts facts_;
    std::int64_t const transaction_time_ = context_.call.transaction_timestamp;
    std::int64_t const statement_time_ = context_.call.statement_timestamp;
    std::size_t const counted_operators_ = context_.shared.counters != nullptr ? context_.shared.counters->size() : 0;
    std::vector<std::unique_ptr<statement_state>> statements_;
};

}  // namespace

std::optional<flow_signal> run_with_team(dynamic_context& context, pipeline_state& state,
                                         std::span<key_span const> morsels, schema::object_id scanned) {
    env::worker_quota const quota = context.shared.workers;
    std::size_t const wanted = std::min({quota.per_team, quota.in_all, morsels.size() - 1});
    // A run that has failed leaves its counts behind.
    for (auto const& copy : state.copies) copy->usage.take([](auto const&) {});
    team_run run(context, state, morsels, wanted + 1);
    std::int64_t const start = nanoseconds_on(context.shared.timing);
    std::size_t workers = 0;
    flow_signal signal = flow_signal::more;
    {
        auto const work = [&](std::size_t thread) { run.work(thread); };
        env::worker_team const team(quota, wanted, work);
        workers = team.size();
        if (workers == 0) return std::nullopt;
        try {
            signal = run.lead();
        } catch (...) {
            run.stop();
            throw;
        }
        run.stop();
    }
    run.add_statistics(workers, nanoseconds_on(context.shared.timing) - start, scanned);
    return signal;
}

}  // namespace phantomdb::exec
