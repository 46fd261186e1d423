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

    /// One run of an operator. It is added to the counters also when an error ends it.
    struct counted_loop {
        any_operator const& of;
        statement_state& statement;
        std::uint64_t rows = 0;
        std::int64_t spent = 0, startup = 0;
        bool is_above = false;  ///< in the sink, whose time does not count

        std::int64_t now() const { return nanoseconds_on(statement.timing); }
        ~counted_loop() {
            auto& all = *statement.counters;
            if (of.filter_ != query::none) all[static_cast<std::size_t>(of.filter_)].unfiltered += rows;
            if (of.filter_ == of.plan_node_ || of.plan_node_ == query::none) return;
            if (!is_above) spent += now();
            operator_counters& counters = all[static_cast<std::size_t>(of.plan_node_)];
            counters.rows += rows;
            counters.loops += 1;
            counters.startup_nanoseconds += rows == 0 ? spent : startup;
            counters.nanoseconds += spent;
        }
    };

    /// Counts rows, and the time spent here and below.
    flow_signal counted(dynamic_context& context, chunk_sink sink) {
        counted_loop loop{*this, context.shared};
        auto watched = [&](chunk& unit) {
            loop.spent += loop.now();
            if (loop.rows == 0) loop.startup = loop.spent;
            loop.rows += unit.count;
            loop.is_above = true;
            flow_signal const signal = sink(unit);
            loop.is_above = false;
            loop.spent -= loop.now();
            return signal;
        };
        loop.spent = -loop.now();
        return held_->run(context, chunk_sink(watched));
    }

    std::unique_ptr<concept_> held_;
    query::node plan_node_ = query::none;
    query::node filter_ = query::none;
};

}  // namespace phantomdb::exec
