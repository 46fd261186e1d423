#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/descriptions.hpp>
#include <phantomdb/sql/dispatch/short_path.hpp>
#include <phantomdb/sql/documents/shapes.hpp>
#include <phantomdb/sql/large_objects/functions.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/kept_rows.hpp>
#include <phantomdb/sql/session/nested_query.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/sql/session/reader_barriers.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>
#include <phantomdb/sql/session/temporary_writes.hpp>
#include <phantomdb/sql/session/worker_quotas.hpp>

#include <algorithm>

namespace phantomdb::sql {

std::uint64_t compiled_query::run(exec::statement_state& state, exec::call_context const& call,
                                  exec::chunk_sink sink) const {
    if (is_running) return exec::executable(bound.query.view(), plan.view(), tables).run(state, call, sink);
    struct running {
        bool& flag;
        ~running() { flag = false; }
    } const until_the_end{is_running = true};
    return executable->run(state, call, sink);
}

cluster::placed_rows const* holders_of(name_context const& session, exec::sql_view const& view) {
    cluster::placed_rows const* const holders = cluster::placed_rows_of(view.base());
    if (holders == nullptr || holders->has_all_here()) return nullptr;
    return session.settings.active().spreads_queries && !view.is_tracked() ? holders : nullptr;
}

void row_forwarder::begin() {
    if (!begun_) sink_.begin_rows(columns_);
    begun_ = true;
}

bool row_forwarder::take(exec::chunk const& unit) {
    static constexpr std::uint8_t no_nulls[chunk_capacity]{};
    begin();
    rows_ += unit.count;
    block_.rows = unit.count;
    std::size_t width = columns_.size();
    block_.columns.resize(width);
    block_.nulls.resize(width);
    for (std::size_t c = 0; c < width; ++c) {
        exec::column_vector const& in = unit.columns[c];
        if (!unit.selection && in.stride == 1 && in.form == exec::vector_form::wide) {
            block_.columns[c] = in.values;
            block_.nulls[c] = in.nulls ? in.nulls : no_nulls;
            continue;
        }
        if (values_.size() < width) values_.resize(width), nulls_.resize(width);
        if (values_[c].size() < unit.count) values_[c].resize(unit.count), nulls_[c].resize(unit.count);
        datum* const values = values_[c].data();
        if (in.is_narrow() && in.scale < 0) {
            for (std::size_t i = 0; i < unit.count; ++i) values[i] = in.words[unit.row(i)];
        } else {
            for (std::size_t i = 0; i < unit.count; ++i) values[i] = exec::value_at(in, unit.row(i));
        }
        for (std::size_t i = 0; in.nulls != nullptr && i < unit.count; ++i)
            nulls_[c][i] = exec::is_null_at(in, unit.row(i)) ? 1 : 0;
        block_.columns[c] = values_[c].data();
        block_.nulls[c] = in.nulls != nullptr ? nulls_[c].data() : no_nulls;
    }
    return sink_.rows(block_);
}

namespace {

struct keeping_sink final : result_sink {
    kept_rows rows_kept;
    std::vector<result_column> const& columns;
    keeping_sink(std::vector<result_column> const& of, storage::spill_account* account)
        : rows_kept(account), columns(of) {}
    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const& block) override { return rows_kept.append(block, columns), true; }
};

/// `watched` points to `query` where that may be the query of a client's statement. Gives how many rows were changed.
std::uint64_t run_once(session_core& session, compiled_query const& query, std::span<nullable_datum const> parameters,
                       row_forwarder& rows, std::vector<exec::operator_counters>* counters,
                       std::shared_ptr<compiled_query const> const& watched = nullptr) {
    arena memory;
    pl::running_statement triggers(session, query.changed_tables);
    exec::writer_surroundings around = triggers.writing();
    around.several_changes = query.changed_tables.size() > 1;
    exec::table_writer writer(std::move(around));
    exec::sql_view const* const fixed = session.routines.fixed_view;
    exec::statement_state state{
        *session.transaction(), fixed ? *fixed : session.transaction()->view(), writer, parameters, {}, {}, {}};
    state.counters = counters;
    state.usage = &session.running.usage;
    state.reservations = session.shared.reservations.get();
    auto sink = [&](exec::chunk& unit) {
        session.cancel.check();
        return unit.count == 0 || rows.take(unit) ? exec::flow_signal::more : exec::flow_signal::stop;
    };
    std::optional<exec::sql_view> for_routines;  // which may read any column
    if (query.ignores_amounts && !fixed)
        for_routines = std::exchange(state.view, session.transaction()->view_beside_additions());
    state.holders = holders_of(session, state.view);
    state.cancel = &session.cancel;
    constexpr std::int64_t least_parallel_cost_ns = 10'000'000;
    state.forces_workers = session.settings.active().forces_workers;
    if (state.forces_workers || query.plan.nodes[query.plan.root].cost >= least_parallel_cost_ns)
        state.workers = query_workers(session);
    session.routines.caller_view = for_routines ? &*for_routines : &state.view;
    triggers.begin_query(query);
    exec::call_context const call = session.call(memory);
    std::uint64_t const changed =
        watched ? session.watch.run_plan(watched, state, call, sink) : query.run(state, call, sink);
    triggers.end_query(writer.turn());
    writer.finish();
    return changed;
}

}  // namespace

namespace {

/// How it is made sure of that a statement on a node of a group sees everything that was acknowledged before.
enum class assurance {
    given,  ///< or not asked for
    by_commit,  ///< a node that leads has all of it. That it still led will show when what is written commits, or has to be asked
    // These two are the short paths of sql/dispatch/short_path.hpp.
    by_one_group,
    by_attempt,
};

bool reads_group(compiled_query const& query) {
    if (!query.bound.calls.empty()) return true;
    auto const reads_object = [](query::expression const& part) {
        return part.kind == query::expression_kind::call && uses_large_objects(part.function);
    };
    auto const& tables = query.bound.tables;
    return std::any_of(tables.begin(), tables.end(),
                       [](auto const& table) { return table != nullptr && table->schema != schema::phantom_id; }) ||
           reads_feeds(query) || std::ranges::any_of(query.bound.query.view().expressions, reads_object);
}

/// Such a query names no table, and yet writes by names that it looks up as it runs.
bool writes_by_functions(compiled_query const& query) {
    return std::ranges::any_of(query.bound.query.view().expressions, [](query::expression const& part) {
        using enum function_id;
        constexpr function_id users[] = {nextval, nextval_oid, setval, setval_called, setval_oid, setval_oid_called};
        return part.kind == query::expression_kind::call &&
               (std::ranges::count(users, part.function) > 0 || writes_large_objects(part.function));
    });
}

/// Whether there is more to a query than constants, of which PostgreSQL finds the errors before it announces any rows.
bool reads_rows(compiled_query const& query) {
    auto const relations = query.bound.query.view().relations;
    return std::any_of(relations.begin(), relations.end(), [](query::relation const& one) {
        return one.kind == query::relation_kind::table || one.kind == query::relation_kind::values ||
               one.kind == query::relation_kind::function_scan;
    });
}

/// Returns null if the query needs its snapshot in the ordinary way.
[[gnu::noinline]] std::shared_ptr<compiled_query const> compile_for_stale_read(session_core& session,
                                                                               prepared_statement const& prepared,
                                                                               assurance& how, bool may_be_short) {
    std::shared_ptr<compiled_query const> query;
    try {
        query = compile(session, prepared);
    } catch (error const&) {
        return nullptr;  // The ordinary way reports it.
    }
    if (!query || !query->bound.read_only || writes_by_functions(*query)) return nullptr;
    if (session.modes.level == mvcc::isolation::read_committed && !reads_group(*query)) return query;
    if (take_stale_snapshot(session, *query)) return compile(session, prepared);
    query = may_be_short && session.settings.active().reads_locally ? compile(session, prepared) : nullptr;
    if (!query || choose_short_path(session, *query) != short_path::one_group) return nullptr;
    how = assurance::by_one_group;
    return query;
}

/// `compile`, with the catalog and the snapshot that the session may see.
std::shared_ptr<compiled_query const> compile_for_group(session_core& session, prepared_statement const& prepared,
                                                        assurance& how, bool may_be_short) {
    how = assurance::given;
    if (!session.shared.replica || session.routines.is_in_index) return compile(session, prepared);
    if (allows_stale_groups(session)) {
        if (auto query = compile_for_stale_read(session, prepared, how, may_be_short)) return query;
    }
    if (!session.routing().serves && session.settings.active().reads_locally) return compile(session, prepared);
    // One row of a COPY, which has asked the group when it began.
    if (session.transaction()->locks_by_calls() && session.transaction()->has_collector())
        return compile(session, prepared);
    std::shared_ptr<compiled_query const> query;
    try {
        query = compile(session, prepared);
    } catch (error const&) {  // this node may not have heard yet of what is named
        session.see_group();
        query = compile(session, prepared);
    }
    // Higher levels keep the snapshot of their first statement, whatever that reads: the group is asked for it, and never again.
    bool const keeps_snapshot = session.modes.level != mvcc::isolation::read_committed;
    if (!query || (keeps_snapshot && session.current.statement_ran)) return query;
    if (short_path const path = may_be_short ? choose_short_path(session, *query) : short_path::ordinary;
        path != short_path::ordinary) {
        how = path == short_path::attempt ? assurance::by_attempt : assurance::by_one_group;
        return query;
    }
    bool const writes = !query->bound.read_only || writes_by_functions(*query);
    if (session.shared.shard->router() != nullptr) {
        if (!keeps_snapshot && !writes && !reads_group(*query)) return query;
        std::uint64_t const version = session.catalog().version();
        session.see_group(writes);
        return session.catalog().version() == version ? query : compile(session, prepared);
    }
    std::uint64_t const epoch = session.transaction()->epoch();  // one that begins later is newer than the snapshot
    bool const writes_remotely =
        session.routing().serves && writes && session.transaction()->choose_leader() != nullptr;
    if (!keeps_snapshot && !writes_remotely && !reads_group(*query)) return query;
    if (!keeps_snapshot && epoch != 0 && epoch == session.transaction()->epoch() &&
        (!query->bound.read_only || session.transaction()->has_writes())) {
        how = assurance::by_commit;
        return query;
    }
    std::uint64_t const version = session.catalog().version();
    session.see_group(writes_remotely);
    return session.catalog().version() == version ? query : compile(session, prepared);
}

/// Asks the group, and whether what a statement has read is still all there is. Who has led until then is not enough: another node may
/// lead since, or may have applied sooner, and shown, what is agreed on.
/// A statement that has advanced the transaction's snapshot from `snapshot` has waited for newer rows itself, as one that writes does.
bool has_read_everything(session_core& session, storage::lsn_type snapshot) {
    session.await_group();
    if (session.transaction()->snapshot_lsn() != snapshot)
        return session.shared.shard->epoch() == session.transaction()->epoch();
    return session.shared.shard->newest().lsn() == session.transaction()->snapshot_lsn();
}

/// Takes a new snapshot under READ COMMITTED, for a statement that has just got a table lock. Returns true if the catalog has changed.
bool renew_snapshot(session_core& session) {
    if (session.modes.level != mvcc::isolation::read_committed || session.routines.fixed_view != nullptr) return false;
    std::uint64_t const version = session.catalog().version();
    auto const started = session.running.time;
    session.shared.shard->router() != nullptr ? session.see_group(true) : session.start_statement();
    session.running.time = started;
    return session.catalog().version() != version;
}

/// Takes the locks of the tables that `query` writes. Returns true if the catalog has changed meanwhile.
bool lock_written_tables(session_core& session, compiled_query const& query) {
    std::size_t const held = session.context().written().size();
    for (schema::object_id table : query.changed_tables) session.lock_for_writing(table);
    for (schema::object_id table : query.locked_tables) session.lock_for_writing(table);
    // The snapshot must not be older than a lock, or it would miss what the lock's previous holder has written.
    bool const is_outdated =
        session.context().written().size() != held && !session.transaction()->has_newest_snapshot();
    return (is_outdated && renew_snapshot(session)) || session.catch_up_with_definitions(query.bound.tables);
}

std::string run_compiled(session_core& session, prepared_statement const& prepared,
                         std::span<nullable_datum const> parameters, result_sink& sink,
                         std::vector<exec::operator_counters>* counters, std::shared_ptr<compiled_query const> query,
                         assurance how);

}  // namespace

bool await_locked_tables(session_core& session, compiled_query const& query) {
    if (!session.shared.barriers->may_exist() || session.transaction()->has_collector()) return false;
    auto const& replica = session.shared.replica;
    bool const cannot_ask_leader = replica && !replica->takes_writes() &&
                                   (session.settings.active().reads_locally || !replica->leader_takes_calls());
    // A new snapshot may wait for undecided DDL, and the system tables must then still show why.
    auto const is_stored = [](auto const& table) { return table != nullptr && table->id >= schema::first_user_id; };
    if (cannot_ask_leader || std::ranges::none_of(query.bound.tables, is_stored)) return false;
    session.shared.barriers->await(session, query.bound.tables);
    return renew_snapshot(session);
}

std::string run_query(session_core& session, prepared_statement const& prepared,
                      std::span<nullable_datum const> parameters, result_sink& sink,
                      std::vector<exec::operator_counters>* counters) {
    assurance how = assurance::given;
    ++prepared.runs;
    auto query = compile_for_group(session, prepared, how, counters == nullptr);
    session.current.statement_ran = true;
    while (query && await_locked_tables(session, *query)) query = compile(session, prepared);
    return run_compiled(session, prepared, parameters, sink, counters, std::move(query), how);
}

namespace {

/// Counters are laid out for the plan that their owner has chosen.
[[gnu::always_inline]] inline void fit_to_parameters(session_core& session, prepared_statement const& prepared,
                                                     std::shared_ptr<compiled_query const>& query,
                                                     std::span<nullable_datum const> parameters, bool has_counters) {
    if (query->bound.needs_values && has_counters)
        throw error(errc::feature_not_supported,
                    "EXPLAIN ANALYZE does not take parameters in the target of ON CONFLICT");
    if (query->bound.needs_values) query = compile_for_values(session, prepared, *query, parameters);
    else if (!has_counters && query->assumptions.depend_on_execution())
        query = fit_plan(session, prepared, query, parameters);
}

/// Does what `group_write` does, for a database with one log.
struct one_log_write {
    session_core& session;
    assurance how;
    storage::lsn_type snapshot = 0;

    bool lock_tables(compiled_query const& query) {
        if (lock_written_tables(session, query)) return true;
        snapshot = session.transaction()->snapshot_lsn();
        return false;
    }
    bool is_outdated(compiled_query const&, exec::sql_transaction::savepoint_type, bool has_defined) {
        return how == assurance::by_commit && !session.transaction()->has_writes() && !has_defined &&
               has_missed_commits();
    }
    /// A constraint may have failed because of a row that another leader has changed.
    bool is_outdated(error const& failure) { return failure.code.view().starts_with("23") && has_missed_commits(); }
    void restart(compiled_query const&) { session.start_statement(); }

    bool has_missed_commits() {
        return std::exchange(how, assurance::given) == assurance::by_commit && !has_read_everything(session, snapshot);
    }
};

/// Runs a statement that writes or locks rows, as often as `checks` and the rows that others change require.
template <class Checks>
[[gnu::always_inline]] inline std::string run_write(session_core& session, prepared_statement const& prepared,
                                                    std::span<nullable_datum const> parameters, result_sink& sink,
                                                    std::vector<exec::operator_counters>* counters,
                                                    std::shared_ptr<compiled_query const>&& query, Checks& checks) {
    temporary_writes const permit(session);
    for (;;) {
        // Tables first: a definition that others commit while we wait makes this statement begin again.
        if (checks.lock_tables(*query)) {
            query = compile(session, prepared);
            if (!query) return run_query(session, *session.parse_again(prepared, true), {}, sink, counters);
            fit_to_parameters(session, prepared, query, parameters, counters != nullptr);
            require_rights(session, *query);
            continue;
        }
        auto mark = session.transaction()->savepoint();
        std::uint64_t const trigger_clock = session.routines.trigger_clock;
        std::size_t const notified = session.notifications->mark();
        open_large_objects const descriptors = session.current.large_objects;
        std::uint64_t const definitions_before = session.routines.nested_definitions;
        // Rows are kept until nothing can make the statement run again.
        keeping_sink kept(query->bound.columns, session.facts.spill);
        row_forwarder rows(kept, query->bound.columns, session.running.spare_block);
        std::uint64_t changed = 0;
        bool again = false;
        try {
            changed = run_once(session, *query, parameters, rows, counters, query);
            again = checks.is_outdated(*query, mark, session.routines.nested_definitions != definitions_before) ||
                    (!query->bound.cacheable && has_missed_cursor_row(session, prepared, changed != 0));
        } catch (mvcc::statement_restart const&) {
            again = true;
        } catch (error const& wrong) {
            if (!checks.is_outdated(wrong)) throw;
            again = true;
        }
        if (again) {
            if (session.routines.nested_definitions != definitions_before)  // the mark takes back rows alone
                throw error(errc::serialization_failure, "could not serialize access due to concurrent update");
            session.routines.undo_triggers(trigger_clock);
            session.notifications->rollback_to(notified);
            session.current.large_objects = descriptors;
            session.transaction()->rollback_to(mark);
            session.transaction()->release(mark);
            checks.restart(*query);
            query = compile(session, prepared);
            if (!query) return run_query(session, *session.parse_again(prepared, true), {}, sink, counters);
            fit_to_parameters(session, prepared, query, parameters, counters != nullptr);
            require_rights(session, *query);
            continue;
        }
        session.transaction()->release(mark);
        if (query->returns_rows()) {
            sink.begin_rows(query->bound.columns);
            kept.rows_kept.hand_over(0, kept.rows_kept.rows(), sink);
        }
        std::string_view const command = query->bound.tag;
        std::string tag(command);
        tag += command == "INSERT" ? " 0 " : " ";
        tag += std::to_string(command == "SELECT" ? rows.count() : changed);
        return tag;
    }
}

/// Makes sure of the catalog before the client hears anything of a statement's result.
struct confirming_sink final : result_sink {
    result_sink& sink;
    short_read const& read;
    bool has_begun = false;

    confirming_sink(result_sink& next, short_read const& checks) : sink(next), read(checks) {}
    void begin_rows(std::vector<result_column> const& columns) override {
        if (!read.has_current_catalog()) throw mvcc::statement_restart();
        has_begun = true;
        sink.begin_rows(columns);
    }
    bool rows(row_block const& block) override { return sink.rows(block); }
};

/// Returns nothing if the statement must run again.
std::optional<std::string> run_short_read(session_core& session, std::shared_ptr<compiled_query const> const& query,
                                          std::span<nullable_datum const> parameters, result_sink& sink) {
    short_read const read(session, *query);
    confirming_sink confirming(sink, read);
    row_forwarder rows(confirming, query->bound.columns, session.running.spare_block);
    try {
        try {
            run_once(session, *query, parameters, rows, nullptr, query);
        } catch (error const& failure) {
            if (!failure.code.view().starts_with("57")) rows.begin();
            throw;
        }
        rows.begin();
    } catch (mvcc::statement_restart const&) {
        if (!confirming.has_begun) return std::nullopt;
        throw error(errc::serialization_failure,
                    "could not serialize access, because a shard moved during the statement")
            .with_hint("Run the transaction again.");
    }
    return "SELECT " + std::to_string(rows.count());
}

[[gnu::noinline]] std::string run_on_short_path(session_core& session, prepared_statement const& prepared,
                                                std::span<nullable_datum const> parameters, result_sink& sink,
                                                std::shared_ptr<compiled_query const> query, assurance how) {
    short_path path =
        limit_short_path(*query, how == assurance::by_attempt ? short_path::attempt : short_path::one_group);
    if (path == short_path::one_group && cluster::group_snapshot::of(session.transaction()->snapshot()) == nullptr)
        path = short_path::ordinary;
    try {
        require_rights(session, *query);
    } catch (error const&) {  // This node may not have heard of a grant yet.
        path = short_path::ordinary;
    }
    if (path != short_path::ordinary && !query->bound.read_only) {
        group_write checks(session, path);
        return run_write(session, prepared, parameters, sink, nullptr, std::move(query), checks);
    }
    if (path != short_path::ordinary) {
        if (auto tag = run_short_read(session, query, parameters, sink)) return *std::move(tag);
    }
    session.see_group(!query->bound.read_only);
    query = compile(session, prepared);
    while (query && await_locked_tables(session, *query)) query = compile(session, prepared);
    return run_compiled(session, prepared, parameters, sink, nullptr, std::move(query), assurance::given);
}

std::string run_compiled(session_core& session, prepared_statement const& prepared,
                         std::span<nullable_datum const> parameters, result_sink& sink,
                         std::vector<exec::operator_counters>* counters, std::shared_ptr<compiled_query const> query,
                         assurance how) {
    std::vector<nullable_datum> constants;
    if (prepared.literals_apart) {
        if (!query) return run_query(session, *session.parse_again(prepared, true), {}, sink, counters);
        auto const& formats = session.settings.active().formats;
        session.running.literal_memory.reset();
        if (!query->literals.fill(session.running.text, session.running.literal_memory, formats, constants)) {
            return run_query(session, *session.parse_again(prepared, false), {}, sink, counters);
        }
        if (!has_shape_of(*query, constants))
            return run_query(session, *session.parse_again(prepared, true), {}, sink, counters);
        parameters = constants;
    }
    fit_to_parameters(session, prepared, query, parameters, counters != nullptr);
    if (how >= assurance::by_one_group) [[unlikely]]
        return run_on_short_path(session, prepared, parameters, sink, std::move(query), how);
    auto const is_own = [&](schema::object_id table) { return temporary_writes::are_allowed(session, table); };
    if (session.modes.read_only && !query->bound.read_only &&
        !(std::ranges::all_of(query->changed_tables, is_own) && std::ranges::all_of(query->locked_tables, is_own))) {
        throw session.refuse_writing(
            "cannot execute " +
            (query->locks_rows() && query->changed_tables.empty() ? "SELECT FOR UPDATE" : query->bound.tag) +
            " in a read-only transaction");
    }
    require_rights(session, *query);
    if (query->bound.changes_descriptions) {
        return ddl::change_descriptions(
            session, query->bound, [&](row_forwarder& rows) { run_once(session, *query, parameters, rows, counters); });
    }
    if (query->bound.read_only) {
        row_forwarder rows(sink, query->bound.columns, session.running.spare_block);
        try {
            run_once(session, *query, parameters, rows, counters, query);
        } catch (error const&) {
            if (reads_rows(*query)) rows.begin();  // as when the first row had come before the error
            throw;
        }
        rows.begin();
        return "SELECT " + std::to_string(rows.count());
    }
    if (session.shared.shard->router() != nullptr) [[unlikely]] {
        group_write checks(session, short_path::ordinary);
        return run_write(session, prepared, parameters, sink, counters, std::move(query), checks);
    }
    one_log_write checks{session, how};
    return run_write(session, prepared, parameters, sink, counters, std::move(query), checks);
}

}  // namespace

std::shared_ptr<prepared_statement const> session_core::parse_again(prepared_statement const& outdated, bool keep) {
    auto made = std::make_shared<prepared_statement>();
    made->script = parse(running.text.text());
    made->parsed = made->script.statements().front();
    if (keep) {
        made->literals_apart = true;
        client.statements.forget(running.text, outdated);
        client.statements.add(running.text, made);
    }
    client.cache_misses.fetch_add(1, std::memory_order_relaxed);
    return made;
}

void session_core::query(std::string const& text, row_visitor const& row) {
    prepared_statement own;
    own.script = parse(text);
    own.parsed = own.script.statements().front();
    query(own, {}, row);
}

void session_context::query_all_rows(std::string const& text, row_visitor const& row, std::vector<sql_type> assigned_to,
                                     bool is_definition) {
    prepared_statement own;
    own.reads_all_rows = true;
    own.is_definition = is_definition;
    own.script = parse(text);
    own.parsed = own.script.statements().front();
    own.assigned_to = std::move(assigned_to);
    core_.query(own, {}, row);
}

void session_core::query(prepared_statement const& own, std::span<nullable_datum const> parameters,
                         row_visitor const& row) {
    struct visiting_sink final : result_sink {
        row_visitor const& visit;
        explicit visiting_sink(row_visitor const& how) : visit(how) {}
        void begin_rows(std::vector<result_column> const&) override {}
        bool rows(row_block const& given) override {
            std::vector<nullable_datum> cells(given.columns.size());
            for (std::size_t i = 0; i < given.rows; ++i) {
                for (std::size_t c = 0; c < cells.size(); ++c) {
                    cells[c].null = given.nulls[c][i] != 0;
                    cells[c].value = given.columns[c][i];
                }
                visit(cells);
            }
            return true;
        }
    } visiting(row);
    auto compiled = compile(*this, own);
    if (!compiled->bound.document_requests.empty()) compiled = fit_plan(*this, own, compiled, parameters);
    row_forwarder rows(visiting, compiled->bound.columns, running.spare_block);
    run_once(*this, *compiled, parameters, rows, nullptr);
}

bool gives_rows(session_core& session, compiled_query const& query, parameter_values parameters) {
    struct ignoring_sink final : result_sink {
        void begin_rows(std::vector<result_column> const&) override {}
        bool rows(row_block const&) override { return true; }
    } nowhere;
    row_forwarder rows(nowhere, query.bound.columns, session.running.spare_block);
    run_once(session, query, parameters, rows, nullptr);
    return rows.count() > 0;
}

}  // namespace phantomdb::sql
