/// @file Defines the members of `executable`.
#pragma once

#include <phantomdb/exec/parallel/pipelines.hpp>
#include <phantomdb/exec/spread/fragment_choice.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>

namespace phantomdb::exec {

struct executable::content {
    /// The same plan, with these parts run where their rows are.
    struct spread_plan {
        spread_plan(content const& plain, std::vector<plan::fragment> parts)
            : fragments(std::move(parts)), compiler(plain.query, plain.plan, plain.tables) {
            compiler.spread(fragments);
            root = plain.compile_with(compiler);
        }

        std::vector<plan::fragment> fragments;
        plan_compiler compiler;
        compiled root;
    };

    /// The same plan, with pipelines that can run on several threads.
    struct parallel_plan {
        parallel_plan(content const& plain, bool forces_workers)
            : is_forced(forces_workers),
              pipelines(find_pipelines(plain.query, plain.plan, plain.tables, is_forced)),
              compiler(plain.query, plain.plan, plain.tables) {
            compiler.parallelize(pipelines, is_forced);
            if (!pipelines.empty()) root = plain.compile_with(compiler);
        }

        bool is_forced;
        std::vector<plan::pipeline> pipelines;
        plan_compiler compiler;
        compiled root;
    };

    content(query::query_view of_query, plan::plan_view of_plan, std::vector<table_binding> bindings,
            transaction_source of_cursor)
        : query(of_query),
          plan(of_plan),
          tables(std::move(bindings)),
          cursor_transaction(std::move(of_cursor)),
          compiler(query, plan, tables),
          root(compile_with(compiler)),
          constants(compiler.constant_parts()) {}

    compiled compile_with(plan_compiler& fresh) const {
        if (cursor_transaction) fresh.read_by_cursor(cursor_transaction);
        return fresh.compile(plan.root);
    }

    /// Each snapshot has its own map, so each run asks again.
    compiled& spread_root(statement_state& statement) {
        auto fragments = fragments_to_run(query, plan, tables, *statement.holders);
        if (fragments.empty()) return root;
        if (!spread || spread->fragments != fragments)
            spread = std::make_unique<spread_plan>(*this, std::move(fragments));
        statement.outer.assign(std::max(statement.outer.size(), spread->compiler.outer_slots()), {});
        return spread->root;
    }

    compiled& parallel_root(statement_state& statement) {
        if (!parallel || parallel->is_forced != statement.forces_workers)
            parallel = std::make_unique<parallel_plan>(*this, statement.forces_workers);
        if (parallel->pipelines.empty()) return root;
        statement.outer.assign(std::max(statement.outer.size(), parallel->compiler.outer_slots()), {});
        return parallel->root;
    }

    compiled& root_for(statement_state& statement) {
        if (statement.observer != nullptr) return root;
        if (statement.holders != nullptr) return spread_root(statement);
        return statement.workers.pool != nullptr ? parallel_root(statement) : root;
    }

    query::query_view query;
    plan::plan_view plan;
    std::vector<table_binding> tables;
    transaction_source cursor_transaction;
    plan_compiler compiler;
    compiled root;
    std::vector<constant_part> constants;
    std::unique_ptr<spread_plan> spread;
    std::unique_ptr<parallel_plan> parallel;
    arena memory;
    std::uint64_t executions = 0;
};

executable::executable(query::query_view query, plan::plan_view plan, std::vector<table_binding> tables)
    : executable(query, plan, std::move(tables), nullptr) {}
executable::executable(query::query_view query, plan::plan_view plan, std::vector<table_binding> tables,
                       transaction_source of_cursor)
    : content_(std::make_unique<content>(query, plan, std::move(tables), std::move(of_cursor))) {}
executable::~executable() = default;
executable::executable(executable&&) noexcept = default;
executable& executable::operator=(executable&&) noexcept = default;

std::uint64_t executable::run(statement_state& statement, call_context const& call, chunk_sink sink) {
    statement.execution = ++content_->executions;
    statement.outer.assign(content_->compiler.outer_slots(), {});
    statement.common.clear();
    // A CTE may still be paused in its operators (exec/vector/operators/paused_common.hpp).
    struct ending {
        statement_state& of;
        ~ending() {
            if (!of.common.empty()) of.common.clear();
        }
    } const at_the_end{statement};
    statement.working.clear();
    statement.changed_rows = 0;
    content_->memory.reset();
    dynamic_context context{statement, call.with_memory(content_->memory)};
    for (constant_part& part : content_->constants) part.compute(context);
    content_->root_for(statement).run.run(context, sink);
    return statement.changed_rows;
}

std::vector<sql_type> const& executable::types() const { return content_->root.layout.types; }

}  // namespace phantomdb::exec
