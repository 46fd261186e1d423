/// @file Defines `compile` and `fit_plan`: how a statement gets its plan, and how long it keeps it.
#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/plan/optimizer.hpp>
#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/sql/bind/amount_uses.hpp>
#include <phantomdb/sql/bind/declared_collations.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/documents/shapes.hpp>
#include <phantomdb/sql/estimation/join_sampler.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>
#include <phantomdb/sql/files/session_files.hpp>
#include <phantomdb/sql/index/bm25_binding.hpp>
#include <phantomdb/sql/index/planning.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>
#include <phantomdb/sql/system/keys.hpp>
#include <phantomdb/sql/system/tables.hpp>

#include <algorithm>
#include <deque>

namespace phantomdb::sql {

plan::table_facts planner_facts(schema::table_layout const& layout, exec::sql_view const& view) {
    plan::table_facts made;
    made.takes_any_bound = true;
    made.is_partitioned = layout.table->is_partitioned();
    made.is_columnar = layout.table->method == schema::engine::columnar && !made.is_partitioned;
    made.has_run_time_scans = layout.table->id >= schema::first_user_id;
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        auto const& index = layout.indexes[i];
        plan::index_facts one;
        one.unique = index.unique;
        one.primary = index.primary;
        one.hashed = index.hashed;
        if (index.partial) one.entries = static_cast<double>(counted_rows(view, index.id));
        one.ends_with_row_key = !index.unique && !index.hashed;
        for (auto const& part : index.parts) {
            if (part.type == type_id::jsonb && part.order.documents_by_bytes) {
                one.unique = one.ends_with_row_key = false;  // neither equality nor order of such keys is that of SQL
                break;
            }
            one.columns.push_back(part.column);
            one.descending.push_back(part.order.descending);
            one.nulls_first.push_back(part.order.nulls_first);
        }
        one.can_cover = !made.is_partitioned && !index.primary && !index.hashed && !index.has_method();
        if (one.can_cover) {
            for (std::int16_t const column : schema::covered_columns(layout, index)) one.covered.push_back(column);
        }
        made.indexes.push_back(std::move(one));
    }
    if (layout.table->id >= schema::first_user_id) {
        made.rows = static_cast<double>(std::max<std::uint64_t>(counted_rows(view, layout.table->id), 1));
    } else {
        made.rows = 100;
    }
    return made;
}

namespace {

/// Whether PostgreSQL's operators for the relation and what it reads could run backwards, which decides where a cursor may go
/// that was not told.
bool runs_backwards(query::query_view const& q, query::node number) {
    using enum query::relation_kind;
    query::relation const& r = q.relations[static_cast<std::size_t>(number)];
    switch (r.kind) {
        case table:
        case values:
        case function_scan:
        case common:
        case sort: return true;
        case filter:
        case project:
        case limit: return runs_backwards(q, r.left);
        case set_operation:
            return r.set == query::set_kind::union_ && r.all && runs_backwards(q, r.left) && runs_backwards(q, r.right);
        default: return false;
    }
}

bool is_stale(compiled_query const& query, exec::sql_view const& view) {
    for (std::size_t i = 0; i < query.tables.size(); ++i) {
        if (query.bound.tables[i]->id < schema::first_user_id) continue;
        auto const& partitions = query.tables[i].partitions;
        std::uint64_t const rows =
            partitions ? partitions->estimated_rows(view) : counted_rows(view, query.bound.tables[i]->id);
        double const now = std::max(static_cast<double>(rows), 1.0), then = query.facts[i].rows;
        if (now > then * stale_factor + 100 || then > now * stale_factor + 100) return true;
    }
    return false;
}

bool has_old_samples(session_core const& session, compiled_query const& query) {
    return std::ranges::any_of(query.assumptions.samples, [&](auto const& use) {
        auto const rows = committed_rows(session, use.first->table->id);
        return rows && session.shared.statistics->of(session, *use.first, *rows) != use.second.lock();
    });
}

/// Counts a use. Tables are looked at only now and then.
bool still_serves(session_core const& session, compiled_query const& query) {
    constexpr std::uint64_t uses_between_counts = 32, uses_between_samples = 1024;
    if (query.bound.catalog_version != session.catalog().version() ||
        query.settings_version != session.settings.binding_version() || !query.bound.cacheable ||
        query.statistics_version != session.shared.statistics->version(session.shared.shard->changes())) {
        return false;
    }
    if (query.bound.policy_role != 0 && query.bound.policy_role != session.role) return false;
    if (!session.transaction() || ++query.uses % uses_between_counts != 0) return true;
    if (is_stale(query, session.transaction()->view())) return false;
    return query.uses % uses_between_samples != 0 || !has_old_samples(session, query);
}

/// Whether who was told of one column can read the values of the other.
bool same_for_clients(result_column const& before, result_column const& now) {
    return before.name == now.name && before.type == now.type;
}

void list_written_tables(compiled_query& query) {
    auto const bound_view = query.bound.query.view();
    query.locked_tables = query.bound.locked_hierarchies;
    for (auto const& relation : bound_view.relations) {
        using enum query::relation_kind;
        if (relation.kind == insert || relation.kind == update || relation.kind == erase) {
            query.changed_tables.push_back(query.bound.tables[static_cast<std::size_t>(relation.table)]->id);
            query.has_triggers |=
                !query.tables[static_cast<std::size_t>(relation.table)].layout->table->triggers.empty();
        }
        if (relation.kind != lock_rows) continue;
        auto const locked = std::ranges::find_if(bound_view.relations, [&](query::relation const& scan) {
            return scan.kind == table && scan.source == relation.target;
        });
        if (locked == bound_view.relations.end()) continue;
        query.locked_tables.push_back(query.bound.tables[static_cast<std::size_t>(locked->table)]->id);
    }
}

void mark_reservations(schema::catalog const& catalog, compiled_query& query) {
    if (!amount_uses::has_any(query.bound.tables)) return;
    amount_uses const uses(query.bound.query.view(), query.bound.tables);
    query.ignores_amounts = uses.reads_none();
    // A routine may read the amounts as well.
    bool const may_read_elsewhere = std::ranges::any_of(query.bound.calls, [&](bound_call const& call) {
        auto const routine = catalog.get<schema::routine_descriptor>(call.routine);
        return !routine || routine->changes != 'i';
    });
    for (query::relation& relation : query.bound.query.relations)
        relation.reserves = !may_read_elsewhere && uses.reserves(relation);
}

/// Whether a plan for the first rows might give them much sooner.
bool starts_slowly(compiled_query const& query) {
    constexpr std::int64_t noticeable_ns = 1'000'000;
    plan::plan_node const& root = query.plan.nodes[query.plan.root];
    return !query.is_cursor && root.rows > 1 && root.startup > noticeable_ns;
}

/// For `table_facts::distance`. It keeps plans from looking up many rows one by one on another node.
double distance_of(schema::object_id table, exec::sql_view const& view) {
    constexpr double call_ns = 100'000;
    cluster::placed_rows const* const holders = cluster::placed_rows_of(view.base());
    return holders != nullptr ? call_ns * holders->remote_share(table) : 0;
}

void add_partition_counts(exec::partition_tree const& tree, exec::sql_view const& view, plan::table_facts& facts) {
    facts.rows = std::max(static_cast<double>(tree.estimated_rows(view)), 1.0);
    for (std::size_t i = 0; i < facts.indexes.size(); ++i) {
        if (tree.layout()->table->indexes[i].predicate.empty()) continue;
        for (exec::partition_node const* const leaf : tree.leaves()) {
            if (leaf->indexes[i] < 0) continue;
            facts.indexes[i].entries += static_cast<double>(
                counted_rows(view, leaf->layout->indexes[static_cast<std::size_t>(leaf->indexes[i])].id));
        }
    }
}

/// Gives a bound statement its plan and its operators. `parameters` is empty if their values are not known.
void add_plan(session_core& session, compiled_query& query, parameter_values parameters) {
    exec::sql_view const view = session.transaction() ? session.transaction()->view() : session.shared.shard->view();
    estimation planning{session, parameters, query.assumptions};
    std::deque<table_estimator> estimators;
    for (auto const& table : query.bound.tables) {
        exec::table_binding binding;
        if (table->is_partitioned()) binding.partitions = session.partitions_of(table->id);
        binding.layout = binding.partitions ? binding.partitions->layout() : session.layouts.of(table);
        query.facts.push_back(planner_facts(*binding.layout, view));
        if (binding.partitions) {
            add_partition_counts(*binding.partitions, view, query.facts.back());
            binding.partition_keys = partition_key_expressions(*binding.partitions);
        }
        schema::table_layout const& sampled =
            binding.partitions ? binding.partitions->sampled_layout() : *binding.layout;
        if (auto computed = add_index_expressions(*binding.layout, query.facts.back()))
            query.index_expressions.push_back(std::move(computed));
        if (table->id < schema::first_user_id) binding.produce = producer_of(session, *table);
        else query.facts.back().values = &estimators.emplace_back(planning, sampled);
        if (!binding.produce) query.facts.back().distance = distance_of(table->id, view);
        else binding.key_columns = add_system_keys(*table, query.facts.back());
        query.tables.push_back(std::move(binding));
    }
    mark_reservations(session.catalog(), query);
    query::query_builder as_written = query.bound.query;
    query.runs_backwards = runs_backwards(as_written.view(), as_written.root);
    constexpr double cursor_share = 0.001;  // who declares a cursor waits for its first rows
    std::string const skipped = session.settings.raw("phantomdb.skip_rewrites");
    join_sampler sampler(planning, query.tables);
    query.plan =
        plan::optimize(query.bound.query, query.facts, {skipped, query.is_cursor ? cursor_share : 1, &sampler});
    for (plan::table_facts& table : query.facts) table.values = nullptr;
    for (auto const& request : query.bound.document_requests)
        query.assumptions.uses_parameters |= request.depends_on_parameters();
    if (query.assumptions.depend_on_execution() || starts_slowly(query)) query.as_written = std::move(as_written);
    list_written_tables(query);
    query.executable.emplace(query.bound.query.view(), query.plan.view(), query.tables);
}

std::shared_ptr<compiled_query const> plan_again(session_core& session, compiled_query const& model,
                                                 parameter_values parameters, bool for_cursor = false) {
    auto query = std::make_shared<compiled_query>();
    query->bound = model.bound;
    query->bound.query = model.as_written;
    query->literals = model.literals;
    query->is_cursor = model.is_cursor || for_cursor;
    query->settings_version = model.settings_version;
    query->statistics_version = model.statistics_version;
    add_plan(session, *query, parameters);
    return query;
}

/// The largest factor by which a share that the plan relies on is off.
double deviation_of(compiled_query const& query, parameter_values parameters) {
    double largest = 1;
    for (assumed_share const& share : query.assumptions.shares)
        largest = std::max(largest, share.deviation(parameters));
    for (assumed_prefix const& prefix : query.assumptions.prefixes)
        largest = std::max(largest, prefix.deviation(parameters));
    return largest;
}

}  // namespace

std::optional<exec::sql_view> committed_rows(session_context const& session, schema::object_id table) {
    if (session.context().defined.objects.contains({schema::record_kind::table, table})) return std::nullopt;
    bool const may_be_stale = allows_stale_groups(session);                // A sample must then need no leader either.
    if (may_be_stale && skips_other_groups(session)) return std::nullopt;  // All sessions share the samples.
    if (session.transaction() && !may_be_stale)
        return exec::sql_view(session.transaction()->view().base(), {}, nullptr);
    std::optional<exec::sql_view> rows;
    auto const take = [&] { rows = session.shared.shard->view(); };
    if (!session.shared.catalog.is_still(session.committed_catalog().version(), take)) rows.reset();
    if (rows && may_be_stale) allow_stale_rows(session, *rows);
    return rows;
}

void prepared_statement::promise(compiled_query const& made) {
    given_types = made.bound.parameters;
    parameter_domains = made.bound.parameter_domains;
    infer_parameters = false;
    promised = made.bound.columns;
}

namespace {

bind_context binding_to_run(session_core& session, prepared_statement const& prepared) {
    bind_context context = session.binding();
    if (!prepared.reads_all_rows) context.policy_role = session.role;
    context.refuses_policies = !session.settings.active().row_security;
    context.files = &session_files::of(session);
    return context;
}

/// Puts a LIMIT on a SELECT with side effects, so that it locks and computes no more rows than its caller reads.
void limit_side_effects(bound_statement& bound, std::int64_t rows) {
    query::query_builder& q = bound.query;
    if (bound.tag != "SELECT" || !plan::has_side_effects(q.view()) ||
        std::ranges::any_of(q.relations, plan::changes_rows))
        return;
    sql_type const type{type_id::int8};
    query::node const count = q.add(
        query::expression{.nullable = false, .type = type, .detail = q.add(query::literal_of(type, datum{rows}))});
    q.root = q.add(query::relation{.kind = query::relation_kind::limit, .left = q.root, .limit = count});
}

std::shared_ptr<compiled_query const> compile_anew(session_core& session, prepared_statement const& prepared,
                                                   parameter_values parameters) {
    auto made = std::make_shared<compiled_query>();
    bind_context context = binding_to_run(session, prepared);
    context.parameters = prepared.given_types;
    context.parameter_values = parameters;
    context.takes_literals = prepared.literals_apart;
    context.infer_parameters = prepared.infer_parameters;
    context.assigned_to = prepared.assigned_to;
    if (prepared.has_row_keys) context.keyed_select = prepared.node();
    context.cursor_key = [&](auto name, auto const& table) { return key_under_cursor(session, name, table); };
    context.variables = prepared.variables;
    context.is_definition = prepared.is_definition;
    if (prepared.is_definition) context.names.role = 0;
    made->settings_version = session.settings.binding_version();
    made->statistics_version = session.shared.statistics->version(session.shared.shard->changes());
    made->bound = sql::bind(prepared.node(), prepared.text(), context);
    bm25_binder(made->bound).run();
    mark_read_file_columns(made->bound);
    made->bound.catalog_version = session.catalog().version();
    if (session.routines.innermost != nullptr &&
        std::ranges::count(made->bound.columns, 0, &result_column::table_column) > 0) {
        note_computed_domains(*context.names.catalog, made->bound.columns,
                              exact_domains_of_result(made->bound, prepared.node(), prepared.text(), context));
    }
    if (prepared.promised && !std::ranges::equal(*prepared.promised, made->bound.columns, same_for_clients)) {
        throw error(errc::feature_not_supported, std::string(stale_plan_message));
    }
    arena memory;
    std::vector<nullable_datum> constants;
    if (prepared.literals_apart && made->bound.cacheable) {
        std::vector<exec::partition_tree const*> trees;
        for (auto const& table : made->bound.tables) {
            if (table->is_partitioned()) trees.push_back(session.partitions_of(table->id).get());
        }
        keep_index_constants(made->bound, trees);
        made->literals = take_literals(made->bound, session.running.text);
        for (auto& request : made->bound.document_requests) request.read_arguments(made->bound.query.view());
        if (!made->literals.fill(session.running.text, memory, session.settings.active().formats, constants))
            constants.clear();
    }
    made->is_cursor = prepared.is_cursor;
    if (prepared.rows_read != 0) limit_side_effects(made->bound, prepared.rows_read);
    add_plan(session, *made, prepared.literals_apart ? constants : parameters);
    prepared.compiled = made;
    return made;
}

}  // namespace

std::shared_ptr<compiled_query const> compile(session_core& session, prepared_statement const& prepared) {
    if (auto const& known = prepared.compiled) {
        if (still_serves(session, *known)) return known;
        if (prepared.literals_apart) return nullptr;
    }
    return compile_anew(session, prepared, {});
}

std::shared_ptr<compiled_query const> compile_for_values(session_core& session, prepared_statement const& prepared,
                                                         compiled_query const& model, parameter_values parameters) {
    auto query = std::make_shared<compiled_query>();
    bind_context context = binding_to_run(session, prepared);
    context.parameters = model.bound.parameters;
    context.values = context.parameter_values = parameters;
    query->bound = sql::bind(prepared.node(), prepared.text(), context);
    bm25_binder(query->bound).run();
    mark_read_file_columns(query->bound);
    add_plan(session, *query, parameters);
    return query;
}

std::shared_ptr<compiled_query const> fit_plan(session_core& session, prepared_statement const& prepared,
                                               std::shared_ptr<compiled_query const> query,
                                               parameter_values parameters) {
    constexpr std::size_t most_plans = 4;
    if (!query->assumptions.depend_on_execution() || parameters.size() < query->bound.parameters.size()) return query;
    if (!prepared.literals_apart && !has_shape_of(*query, parameters)) {
        query = exchange_shape(prepared, query, parameters);
        if (!query || !still_serves(session, *query)) return compile_anew(session, prepared, parameters);
        prepared.compiled = query;
    }
    bool const is_replaced = query->assumptions.is_provisional || !session.settings.active().caches_statements;
    if (!is_replaced && deviation_of(*query, parameters) < stale_factor) return query;
    if (query->assumptions.uses_parameters && session.settings.raw("plan_cache_mode") == "force_generic_plan")
        return query;
    if (is_replaced) return prepared.compiled = plan_again(session, *query, parameters);

    auto& others = query->other_plans;
    auto const deviation = [&](auto const& other) { return deviation_of(*other, parameters); };
    auto nearest = std::ranges::min_element(others, {}, deviation);
    if (others.size() + 1 < most_plans && (others.empty() || deviation(*nearest) >= stale_factor)) {
        nearest = others.insert(others.end(), plan_again(session, *query, parameters));
    } else if (deviation(*nearest) >= deviation(query)) {
        return query;
    }
    prepared.compiled = std::exchange(*nearest, query);
    prepared.compiled->other_plans.swap(others);
    return prepared.compiled;
}

std::shared_ptr<compiled_query const> plan_for_portal(session_core& session,
                                                      std::shared_ptr<compiled_query const> query,
                                                      parameter_values parameters) {
    if (!starts_slowly(*query)) return query;
    if (!query->portal_plan) query->portal_plan = plan_again(session, *query, parameters, true);
    return query->portal_plan;
}

void require_rights(session_core const& session, compiled_query const& query) {
    if (query.allowed_to == session.role) return;
    for (relation_use const& use : query.bound.uses) require_use(session.catalog(), session.role, use);
    for (auto const& table : query.bound.tables) ddl::refuse_other_sessions_table(session, *table);
    if (query.bound.refusal) throw error(*query.bound.refusal);
    for (auto const& table : query.bound.tables) {
        if (table) schema::require_populated(*table);
    }
    query.allowed_to = session.role;
}

}  // namespace phantomdb::sql
