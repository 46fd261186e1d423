/// @file Defines `any_operator`: an operator of a run-time plan behind one indirect call per chunk.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/dynamic_context.hpp>

#include <memory>
#include <type_traits>
#include <utility>

namespace phantomdb::exec {

struct chunk_flow;

/// A reference to any sink of chunks. Cheap to copy; does not own.
class chunk_sink {
public:
    template <class F>
        requires(!std::is_same_v<std::remove_cvref_t<F>, chunk_sink>)
    chunk_sink(F& f)  // NOLINT: a reference by design
        : object_(const_cast<void*>(static_cast<void const*>(&f))),
          call_([](void* object, chunk& unit) { return (*static_cast<F*>(object))(unit); }) {}
    flow_signal operator()(chunk& unit) const { return call_(object_, unit); }

private:
    void* object_;
    flow_signal (*call_)(void*, chunk&);
};

/// Any operator over chunks. Owns it.
class any_operator {
public:
    using flow = chunk_flow;

    any_operator() = default;
    /// `plan_node` is where EXPLAIN ANALYZE counts its rows; none: nowhere.
    template <class Operator>
    any_operator(std::unique_ptr<Operator> made, query::node plan_node)
        : held_(std::make_unique<model<Operator>>(std::move(made))), plan_node_(plan_node) {}

    /// What it makes goes to the filter of a plan node, which may be its own: that one counts its rows then.
    void feed_filter(query::node plan_node) { filter_ = plan_node; }
    /// It is a part of another operator, which counts for both.
    void leave_uncounted() { plan_node_ = query::none; }

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        if (context.shared.counters != nullptr) return counted(context, chunk_sink(sink));
        return held_->run(context, chunk_sink(sink));
    }

private:
    struct concept_ {
        virtual ~concept_() = default;
        virtual flow_signal run(dynamic_context& context, chunk_sink sink) = 0;
    };
    template <class Operator>
    struct model final : concept_ {
        explicit model(std::unique_ptr<Operator> made) : held(std::move(made)) {}
        flow_signal run(dynamic_context& context, chunk_sink sink) override { return held->run(context, sink); }
        std::unique_ptr<Operator> held;
    };

    /// One run of an operator. Rows are counted as they pass, for those who look on; the time at the end, also after an error.
    struct counted_loop {
        operator_clock timing;
        operator_counters* own = nullptr;  ///< null: another operator counts for it
        operator_counters* filter = nullptr;
        std::int64_t spent = 0, startup = 0;
        bool has_rows = false;

        counted_loop(any_operator const& of, statement_state& statement) : timing(statement.timing) {
            auto& all = *statement.counters;
            if (of.filter_ != query::none) filter = &all[static_cast<std::size_t>(of.filter_)];
            if (of.plan_node_ == of.filter_ || of.plan_node_ == query::none) return;
            own = &all[static_cast<std::size_t>(of.plan_node_)];
            operator_counters::publish(own->loops, own->loops + 1);
            resume();
        }
        counted_loop(counted_loop const&) = delete;
        ~counted_loop() {
            if (own == nullptr) return;
            if (own->phase == operator_counters::producing) spent += nanoseconds_on(timing);
            operator_counters::publish(own->phase, operator_counters::idle);
            own->startup_nanoseconds += has_rows ? startup : spent;
            own->nanoseconds += spent;
        }

        /// The time in the sink does not count.
        void pause(std::size_t rows) {
            if (filter != nullptr) operator_counters::publish(filter->unfiltered, filter->unfiltered + rows);
            if (own == nullptr) return;
            spent += nanoseconds_on(timing);
            if (!has_rows) startup = spent;
            has_rows |= rows != 0;
            operator_counters::publish(own->rows, own->rows + rows);
            operator_counters::publish(own->phase, operator_counters::passing);
        }
        void resume() {
            if (own == nullptr) return;
            operator_counters::publish(own->phase, operator_counters::producing);
            spent -= nanoseconds_on(timing);
        }
    };

    /// Counts rows, and the time spent here and below.
    flow_signal counted(dynamic_context& context, chunk_sink sink) {
        counted_loop loop(*this, context.shared);
        observed_turn const turn(loop.own == nullptr ? nullptr : context.shared.observer, plan_node_);
        auto watched = [&](chunk& unit) {
            loop.pause(unit.count);
            turn.show(unit);
            turn.pause();
            flow_signal const signal = sink(unit);
            turn.resume();
            loop.resume();
            return signal;
        };
        return held_->run(context, chunk_sink(watched));
    }

    std::unique_ptr<concept_> held_;
    query::node plan_node_ = query::none;
    query::node filter_ = query::none;
};

}  // namespace phantomdb::exec
