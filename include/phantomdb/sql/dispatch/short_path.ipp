/// @file Decides which statements take a short path, and checks what they have read.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/groups/attempt_errors.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/dispatch/short_path.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/reader_barriers.hpp>
#include <phantomdb/table/feed/tallies.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace phantomdb::sql {
namespace {

/// Returns null for a plan without a scan.
plan::plan_node const* first_scan(compiled_query const& query) {
    auto const nodes = query.plan.view().nodes;
    auto const scan = std::ranges::find(nodes, plan::operator_kind::table_scan, &plan::plan_node::kind);
    return scan != nodes.end() ? &*scan : nullptr;
}

/// Returns the table of the first scan, or the one in which ON CONFLICT looks for a row. Returns 0 for other inserts.
schema::object_id scanned_table(compiled_query const& query) {
    auto const relations = query.bound.query.view().relations;
    if (plan::plan_node const* const scan = first_scan(query))
        return query.tables[relations[scan->relation].table].layout->table->id;
    auto const only_inserts = [](query::relation const& relation) {
        return relation.kind != query::relation_kind::insert || relation.conflict == query::conflict_action::fail;
    };
    return std::ranges::all_of(relations, only_inserts) ? 0 : query.changed_tables.front();
}

bool calls_function(compiled_query const& query, function_ref<bool(function_signature const&)> test) {
    return std::ranges::any_of(query.bound.query.view().expressions, [&](query::expression const& part) {
        return part.kind == query::expression_kind::call && test(signature_of(part.function));
    });
}

/// Returns whether a second run could do something twice, or read outside the plan's one scan.
bool has_other_effects(compiled_query const& query) {
    return !query.bound.calls.empty() || query.has_triggers || query.bound.changes_descriptions ||
           !query.bound.cacheable || !query.bound.document_requests.empty() ||
           calls_function(query, [](function_signature const& function) {
               constexpr std::array<std::string_view, 4> harmless{"nextval", "random", "gen_random_uuid",
                                                                  "clock_timestamp"};
               return function.changes() == volatility::volatile_ && std::ranges::count(harmless, function.name) == 0;
           });
}

bool has_only_stored_tables(compiled_query const& query) {
    return !query.tables.empty() && std::ranges::all_of(query.tables, [](exec::table_binding const& table) {
        return table.layout != nullptr && !table.produce && !table.partitions && !table.layout->table->is_partitioned();
    });
}

/// Returns whether the plan joins single rows by their primary keys. It has then read all of them before it has a result.
bool joins_by_keys(compiled_query const& query) {
    using enum plan::operator_kind;
    plan::plan_view const chosen = query.plan.view();
    std::size_t length = 0, joins = 0;
    for (query::node next = query.plan.root; next != query::none; next = chosen.nodes[next].left) ++length;
    for (plan::plan_node const& step : chosen.nodes) {
        joins += step.kind == lookup_join ? 1 : 0;
        bool const reads_key =
            step.kind == table_scan && step.access == plan::access::primary_equal && step.any_of == query::none;
        if (!reads_key && step.kind != lookup_join && step.kind != project && step.kind != filter) return false;
    }
    return joins > 0 && length + joins == chosen.nodes.size() && query.bound.read_only && has_only_stored_tables(query);
}

/// Such an update needs the strongest row lock. Taking a weaker one first could cause a deadlock.
bool may_change_unique_key(compiled_query const& query, query::relation const& update) {
    schema::table_descriptor const& table = *query.tables[static_cast<std::size_t>(update.table)].layout->table;
    auto const assigned = query.bound.query.view().list(update.assigned);
    auto const may_change = [&](schema::index_key const& key) {
        return key.column < 0 || std::ranges::count(assigned, key.column) > 0 ||
               table.columns[static_cast<std::size_t>(key.column)].generated == schema::generation::always_stored;
    };
    return std::ranges::any_of(table.indexes, [&](schema::index_descriptor const& index) {
        return index.unique && std::ranges::any_of(index.keys, may_change);
    });
}

/// Returns the mode in which the statement locks the row with a given primary key, whatever its other values are.
std::optional<mvcc::lock_mode> certain_row_lock(compiled_query const& query) {
    using enum plan::operator_kind;
    std::optional<mvcc::lock_mode> mode;
    for (plan::plan_node const& step : query.plan.view().nodes) {
        if (step.filter.count != 0) return std::nullopt;
        if (step.kind == project || (step.kind == table_scan && step.access == plan::access::primary_equal)) continue;
        if (step.kind != update && step.kind != erase && step.kind != lock_rows) return std::nullopt;
        query::relation const& relation = query.bound.query.view().relations[step.relation];
        if (step.kind == update && may_change_unique_key(query, relation)) return std::nullopt;
        query::lock_strength const strength = relation.lock;
        if (step.kind == lock_rows && strength < query::lock_strength::no_key_update) return std::nullopt;
        bool const keeps_key =
            step.kind == update || (step.kind == lock_rows && strength != query::lock_strength::update);
        mode = keeps_key ? mvcc::lock_mode::no_key_update : mvcc::lock_mode::update;
    }
    return mode;
}

/// Returns whether all tables of a join are placed and colocated, so that its rows may be in one group.
bool has_one_family(cluster::group_map const& map, compiled_query const& query) {
    cluster::object_rule const* const first = map.rule_of(query.tables.front().layout->table->id);
    return first != nullptr && std::ranges::all_of(query.tables, [&](exec::table_binding const& table) {
               cluster::object_rule const* const rule = map.rule_of(table.layout->table->id);
               return rule != nullptr && rule->family == first->family;
           });
}

/// A statement whose short path keeps failing skips it for more and more runs.
void note_failed_path(compiled_query const& query) {
    constexpr std::uint8_t most_failures = 8;
    query.failed_attempts = std::min<std::uint8_t>(query.failed_attempts + 1, most_failures);
    query.skipped_attempts = static_cast<std::uint16_t>((1U << query.failed_attempts) - 2);
}

/// Returns whether the plan is one chain of operators over at most one scan, which runs once.
bool has_one_scan(compiled_query const& query) {
    plan::plan_view const chosen = query.plan.view();
    std::size_t length = 0;
    for (query::node next = query.plan.root; next != query::none; next = chosen.nodes[next].left) ++length;
    if (length != chosen.nodes.size() || !has_only_stored_tables(query)) return false;
    plan::plan_node const* const scan = first_scan(query);
    return scan == nullptr ? !query.changed_tables.empty()
                           : scan->any_of == query::none && scan->access <= plan::access::index_range;
}

/// Returns whether the statement writes a few rows, and finds them and all that it must check by whole keys.
bool writes_by_key(compiled_query const& query) {
    constexpr std::size_t most_rows = 4;
    if (query.changed_tables.size() != 1) return false;
    plan::plan_node const* const scan = first_scan(query);
    if (scan != nullptr && scan->access != plan::access::primary_equal && scan->access != plan::access::index_equal)
        return false;
    query::query_view const view = query.bound.query.view();
    auto const has_many_rows = [&](query::relation const& relation) {
        return relation.kind == query::relation_kind::function_scan ||
               (relation.kind == query::relation_kind::values &&
                view.list(relation.expressions).size() > most_rows * relation.width);
    };
    auto const checks_by_scans = [](exec::table_binding const& table) {
        return exec::keeps_tallies(*table.layout->table) ||
               std::ranges::any_of(table.layout->indexes,
                                   [](auto const& index) { return index.checked_apart || index.has_method(); });
    };
    return std::ranges::none_of(view.relations, has_many_rows) && std::ranges::none_of(query.tables, checks_by_scans);
}

/// Returns whether the statement may write other tables through foreign keys, and so fire their triggers.
bool may_cascade(schema::catalog const& catalog, compiled_query const& query) {
    return std::ranges::any_of(query.bound.query.view().relations, [&](query::relation const& relation) {
        bool const erases = relation.kind == query::relation_kind::erase;
        bool const updates =
            relation.kind == query::relation_kind::update ||
            (relation.kind == query::relation_kind::insert && relation.conflict == query::conflict_action::update);
        if (!erases && !updates) return false;
        schema::table_layout const& layout = *query.tables[static_cast<std::size_t>(relation.table)].layout;
        auto const acts = [&](schema::foreign_key_descriptor const& key) {
            return key.referenced_table == layout.table->id &&
                   (erases ? key.on_delete : key.on_update) > schema::referential_action::restrict_;
        };
        return layout.in_partition_tree || std::ranges::any_of(layout.table->referenced_by, [&](schema::object_id id) {
                   auto const child = catalog.table(id);
                   return child && std::ranges::any_of(child->foreign_keys, acts);
               });
    });
}

/// Returns whether nothing else will be written before the transaction commits.
bool commits_at_once(session_core const& session) {
    return session.running.is_before_commit && session.current.block == block_state::implicit &&
           session.current.outcome_id.empty() && session.claims.origin.id == 0 && session.notifications->mark() == 0 &&
           session.temporary.schema_id() == 0;
}

}  // namespace

short_path limit_short_path(compiled_query const& query, short_path most) {
    if (query.short_path == 0) {
        short_path best = short_path::ordinary;
        if (!has_other_effects(query) && has_one_scan(query))
            best = writes_by_key(query) ? short_path::attempt : short_path::one_group;
        else if (joins_by_keys(query) && !has_other_effects(query)) best = short_path::one_group;
        query.short_path = static_cast<std::uint8_t>(best) + 1;
    }
    return std::min(most, static_cast<short_path>(query.short_path - 1));
}

short_path choose_short_path(session_core const& session, compiled_query const& query) {
    constexpr std::uint64_t first_runs = 3;
    bool const has_groups = session.shared.shard->router() != nullptr;
    if (!has_groups && (!session.routing().serves || session.shared.replica->takes_writes()))
        return short_path::ordinary;
    short_path const best = limit_short_path(query, short_path::attempt);
    if (best == short_path::ordinary || session.modes.level != mvcc::isolation::read_committed ||
        session.is_attached() || session.debugging.is_debugged || session.routines.innermost != nullptr ||
        session.routines.fixed_view != nullptr || session.context().defined || session.shared.barriers->may_exist() ||
        session.transaction()->has_collector() ||
        (!query.bound.read_only && (session.modes.read_only || may_cascade(session.catalog(), query))))
        return short_path::ordinary;
    // A node often lacks DDL that another has just committed. The second run would then leave a gap in a sequence.
    if (query.uses <= first_runs &&
        calls_function(query, [](auto const& function) { return function.name == "nextval"; }))
        return short_path::ordinary;

    if (has_groups && query.bound.read_only && joins_by_keys(query)) {
        if (!has_one_family(*session.shared.replicated->groups().map(), query)) return short_path::ordinary;
        if (query.skipped_attempts == 0) return short_path::one_group;
        --query.skipped_attempts;
        return short_path::ordinary;
    }

    bool const is_alone =
        !session.current.statement_ran && session.transaction()->locks() == 0 && !session.transaction()->has_writes();
    bool attempts = best == short_path::attempt && is_alone && commits_at_once(session) &&
                    (has_groups || session.shared.replica->leader_takes_group_calls());
    if (attempts && !has_groups) {
        // Row numbers then come from the leader's counters, and writers trim feeds. An attempt can do neither.
        attempts = std::ranges::all_of(query.tables, [](auto const& table) {
            return table.layout->table->primary_key() != nullptr && !table.layout->table->feed.is_on();
        });
    }
    if (attempts && query.skipped_attempts > 0) {
        --query.skipped_attempts;
        attempts = false;
    }
    if (attempts) return short_path::attempt;
    return has_groups ? short_path::one_group : short_path::ordinary;
}

// ---- reads ----

short_read::short_read(session_core& session, compiled_query const& query) : session_(session), query_(query) {
    exec::sql_transaction& transaction = *session.transaction();
    cluster::distributed_transaction::of(transaction)->read_one_group(transaction, scanned_table(query), false);
    if (joins_by_keys(query)) cluster::group_snapshot::of(transaction.snapshot())->keep_plans_here();
    if (session.settings.active().reads_locally && transaction.locks() == 0 && !transaction.has_writes())
        cluster::group_snapshot::of(transaction.snapshot())->prefer_own_replica();
}

// NOLINTNEXTLINE(bugprone-exception-escape): Without memory for a snapshot, the session cannot go on.
short_read::~short_read() {
    env::memory_gauge::exemption const uncounted;
    if (!is_confirmed_) note_failed_path(query_);
    else if (query_.failed_attempts > 0) --query_.failed_attempts;
    cluster::distributed_transaction::of(*session_.transaction())->end_statement();
    session_.transaction()->refresh_snapshot();
}

bool short_read::has_current_catalog() const {
    exec::sql_transaction& transaction = *session_.transaction();
    cluster::group_snapshot const& snapshot = *cluster::group_snapshot::of(transaction.snapshot());
    // A statement that has found its rows among the transaction's own writes has reached no group.
    bool const is_current =
        snapshot.is_bound() ? snapshot.time() == 0
                            : cluster::distributed_transaction::of(transaction)->has_newest_definitions(transaction);
    is_confirmed_ = is_current || snapshot.fix_time();
    return is_confirmed_;
}

// ---- writes ----

cluster::distributed_transaction* group_write::groups() const {
    return cluster::distributed_transaction::of(*session_.transaction());
}

// NOLINTNEXTLINE(bugprone-exception-escape): Without memory for a snapshot, the session cannot go on.
void group_write::leave_path() noexcept {
    if (!session_.transaction() || !session_.transaction()->is_active()) return;
    env::memory_gauge::exemption const uncounted;
    if (groups() != nullptr) groups()->end_statement();
    if (std::exchange(has_joined_, false)) session_.transaction()->join_groups(nullptr);
    if (std::exchange(path_, short_path::ordinary) != short_path::ordinary) session_.transaction()->refresh_snapshot();
}

bool group_write::lock_tables(compiled_query const& query) {
    exec::sql_transaction& transaction = *session_.transaction();
    if (path_ == short_path::attempt) {
        has_joined_ = groups() == nullptr;
        if (has_joined_) transaction.join_groups(session_.shared.replicated->groups().join());
        groups()->begin_attempt(transaction, exec::stored_catalog::change_key());
    }
    // A routine can set a savepoint before the first row lock, and a rollback to it would release the table locks.
    if (groups() != nullptr) groups()->defer_table_locks(query.bound.calls.empty() && !query.has_triggers);
    std::size_t const held = transaction.locks();
    for (auto const* const tables : {&query.changed_tables, &query.locked_tables}) {
        for (schema::object_id const table : *tables) {
            session_.lock_for_writing(table);
            transaction.lock(exec::table_lock_key(table),
                             mvcc::lock_mode::key_share);  // An attempt may have given it up.
        }
    }
    if (groups() != nullptr) groups()->defer_table_locks(false);

    if (path_ == short_path::attempt) return false;
    if (transaction.locks() != held && session_.modes.level == mvcc::isolation::read_committed &&
        session_.routines.fixed_view == nullptr) {
        // The snapshot must not be older than a lock, or it would miss what the lock's previous holder has written.
        std::uint64_t const version = session_.catalog().version();
        auto const started = session_.running.time;
        path_ = short_path::ordinary;
        session_.see_group(true);
        session_.running.time = started;
        if (session_.catalog().version() != version) return true;
    }
    if (path_ == short_path::ordinary) return session_.catch_up_with_definitions(query.bound.tables);
    groups()->read_one_group(transaction, scanned_table(query), true);
    if (auto const mode = certain_row_lock(query)) groups()->lock_with_read(transaction, *mode);
    return false;
}

bool group_write::is_outdated(compiled_query const& query, exec::sql_transaction::savepoint_type mark,
                              bool /*has_defined*/) {
    exec::sql_transaction& transaction = *session_.transaction();
    if (groups() == nullptr) return false;
    if (path_ == short_path::attempt) {
        // Sending rows can fail only if they must be converted.
        bool const commits = transaction.has_writes() && !session_.context().checks->has_waiting() &&
                             (!query.returns_rows() || session_.settings.show("client_encoding") == "UTF8");
        session_.cancel.check();
        cancellable const to_its_end(nullptr);
        bool const has_committed = groups()->finish_attempt(transaction, commits);
        if (query.failed_attempts > 0) --query.failed_attempts;
        if (has_committed) return transaction.rollback_to(mark), false;
    }
    groups()->take_table_locks(transaction);
    return path_ != short_path::ordinary && !groups()->confirm_reads(transaction, transaction.has_writes());
}

bool group_write::is_outdated(error const& failure) {
    if (groups() == nullptr) return false;
    if (groups()->defers_locks() && cluster::restarts_unchecked_attempt(failure)) return true;
    if (!cluster::depends_on_rows(failure) || (path_ == short_path::ordinary && !failure.code.view().starts_with("23")))
        return false;
    exec::sql_transaction& transaction = *session_.transaction();
    try {
        if (groups()->defers_locks()) groups()->finish_attempt(transaction, false);
        groups()->take_table_locks(transaction);
    } catch (mvcc::statement_restart const&) {
        return true;
    }
    return !groups()->confirm_reads(transaction, false);
}

void group_write::restart(compiled_query const& query) {
    if (path_ == short_path::attempt) {
        note_failed_path(query);
        // The attempt was the transaction's first statement, and may not have sent the locks of its tables.
        transaction_context::savepoint without_tables;
        without_tables.locks = session_.transaction()->locks();
        session_.context().release_locks_since(without_tables);
    }
    leave_path();
    session_.see_group(true);
}

}  // namespace phantomdb::sql
