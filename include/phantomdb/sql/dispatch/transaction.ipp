#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/cluster_node.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/instance/system/outcome_records.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/replication/origins.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/sql/session/session_advisory_locks.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/sql/session/slot_registry.hpp>
#include <phantomdb/sql/session/transaction_outcome.hpp>
#include <phantomdb/sql/system/tables.hpp>
#include <phantomdb/sql/usage_statistics.hpp>
#include <phantomdb/table/definition_locks.hpp>

#include <algorithm>

namespace phantomdb::sql {

void session_core::refuse_failed() const {
    if (current.block != block_state::failed) return;
    throw error(errc::in_failed_sql_transaction,
                "current transaction is aborted, commands ignored until end of transaction block");
}

namespace {

/// The names of the isolation levels, as literals that outlive the settings.
std::string_view known_level(std::string_view name) {
    static constexpr std::string_view usual = "read committed";
    if (name == usual) return usual;
    for (std::string_view one : {"serializable", "repeatable read", "read uncommitted"}) {
        if (one == name) return one;
    }
    return usual;
}

mvcc::isolation level_of(std::string_view name) {
    return name == "serializable"      ? mvcc::isolation::serializable
           : name == "repeatable read" ? mvcc::isolation::repeatable_read
                                       : mvcc::isolation::read_committed;
}

/// Returns whether recovery might still replay a commit that has failed with this error.
bool leaves_commit_in_doubt(error const& failure) {
    std::string_view const code = failure.code.view();
    return code.starts_with("53") || code.starts_with("58") || code.starts_with("08") || code.starts_with("XX");
}

}  // namespace

void session_core::begin(block_state as) {
    current.block = as;
    current.statement_ran = false;
    current.start_time = clock();
    watch.show_transaction(current.start_time, 0);
    if (configured_->version != shared.configuration.version()) {
        configured_ = shared.configuration.now();
        settings.configure(configured_->values);
    }
    modes.level_name = known_level(settings.active().default_isolation);
    modes.level = level_of(modes.level_name);
    modes.deferrable = settings.active().default_deferrable;
    modes.read_only = settings.active().default_read_only;
    look_at_group();
    modes.read_only = modes.read_only || routing_.follows;
}

void session_core::see_group(bool to_write) {
    if (!shared.replica || (settings.active().reads_locally && !to_write)) return;
    bool const is_read_committed = modes.level == mvcc::isolation::read_committed;
    if (!is_read_committed && (current.statement_ran || transaction()->has_writes())) return await_group(to_write);
    if (shared.shard->router() == nullptr) await_group(to_write);
    // With several Raft groups the snapshot needs a time, and it is taken again if DDL has come before that time.
    constexpr int most_snapshots = 100;
    for (int snapshots = 1;; ++snapshots) {
        is_read_committed ? start_statement() : take_first_snapshot();
        cluster::group_snapshot const* const snapshot = cluster::group_snapshot::of(transaction()->snapshot());
        if (snapshot == nullptr) return;
        monitor::session_watch::waiting const shown(watch, monitor::wait_kind::cluster);
        routing_.staleness = {};
        if (snapshot->fix_time() || snapshots == most_snapshots) return;
    }
}

void session_core::take_first_snapshot() {
    if (current.statement_ran || transaction()->has_writes()) return;  // the snapshot is that of the first statement
    adopt(
        shared.catalog.pair_with_snapshot(context_->catalog, [&] { transaction()->take_first_snapshot(modes.level); }));
    for (savepoint& one : current.savepoints) one.catalog = context_->catalog;
}

void session_core::adopt(std::shared_ptr<schema::catalog const> newer) {
    if (shared.replica && !newer->database(database)) {
        interrupt(mvcc::interrupt_reason::shutdown);
        throw error(errc::admin_shutdown, "terminating connection because its database was dropped");
    }
    context_->catalog = std::move(newer);
}

void session_core::look_at_group() {
    if (!shared.replica) return;
    bool const leads = shared.replica->takes_writes();
    bool const wants_to = settings.active().writes_anywhere || (leads && routing_.outlives_leadership) ||
                          (is_attached() && typed_writes_anywhere(shared.engine));
    // Workers run on the node that leads, and the debugger looks for waits in this node's lock table.
    routing_.serves =
        wants_to && !options.is_worker && !debugging.is_debugged && (leads || shared.replica->leader_takes_calls());
    routing_.follows = !leads && !routing_.serves;
    routing_.has_led |= leads && !wants_to;
    // Nothing watches a lock that was taken before the server became a node.
    if (routing_.outlives_leadership && advisory_ && advisory_->locks.has_lock_outside(shared.shard->epoch())) {
        advisory_->link_lost();
        cancel.check();
    }
    // Clients that look for the leader must find it, unless the user has chosen `serve`.
    routing_.serves_by_default =
        !leads && routing_.serves && settings.describe("phantomdb.on_follower").source == setting_source::built_in;
    bool const is_standby = routing_.follows || routing_.serves_by_default;
    if (std::exchange(routing_.shows_standby, is_standby) != is_standby)
        settings.set_internal("in_hot_standby", is_standby ? "on" : "off");
}

void session_core::await_group(bool to_write) const {
    if (!shared.replica || (settings.active().reads_locally && !to_write)) return;
    monitor::session_watch::waiting const shown(watch, monitor::wait_kind::cluster);
    auto const age =
        shared.replica->wait_for_reads(std::chrono::milliseconds(settings.active().cluster_timeout_ms),
                                       std::chrono::milliseconds(to_write ? 0 : settings.active().max_staleness_ms));
    if (modes.level == mvcc::isolation::read_committed || !current.statement_ran) routing_.staleness = age;
}

void session_core::ensure_transaction() {
    if (transaction()) return;
    mvcc::transaction_options how;
    how.level = modes.level;
    how.read_only = modes.read_only;
    how.synchronous = settings.active().synchronous_commit;
    how.lock_timeout = std::chrono::milliseconds(settings.active().lock_timeout_ms);
    how.cancel = &cancel;
    how.spill = facts.spill;
    how.may_be_remote = routing_.serves;
    how.leader_timeout_ms = static_cast<std::uint32_t>(settings.active().cluster_timeout_ms);
    auto const begin = [&] { transaction().emplace(shared.shard->begin(how)); };
    context_->ensure_checks();
    // Copies of the pointer are counted in memory that all processors share.
    if (!shared.catalog.is_still(context_->catalog->version(), begin))
        adopt(shared.catalog.pair_with_snapshot(context_->catalog, begin));
    watch.show_transaction(current.start_time, transaction()->id());
}

std::int64_t session_core::show_transaction_id() {
    std::int64_t const id = shared.engine.shown_id_of(*transaction());
    // A typed transaction can end without its session.
    if (current.shown_id == 0 && !is_attached() && !shared.replica) shared.engine.shown_ids.track(transaction()->id());
    current.shown_id = transaction()->id();
    return id;
}

void session_core::start_statement(bool reads) {
    if (routines.innermost == nullptr) {
        running.time = clock();
        if (current.block == block_state::implicit && !current.statement_ran) current.start_time = running.time;
    }
    settings.active().formats.now = current.start_time;
    apply_spill_settings();
    if (!transaction()) return ensure_transaction();
    if (!is_attached()) transaction()->set_lock_timeout(std::chrono::milliseconds(settings.active().lock_timeout_ms));
    if (modes.level != mvcc::isolation::read_committed) {
        if (reads) take_first_snapshot();
        return;
    }
    if (auto newer = context_->refresh_snapshot()) adopt(std::move(newer));
}

/// A cursor that outlives its transaction needs all of its rows before the commit.
void session_core::complete_held_cursors() {
    if (client.portals.empty()) return;
    for (auto const& [name, one] :
         decltype(client.portals)(client.portals)) {  // a copy: their routines may open and close cursors
        if (!one->hold || one->committed) continue;
        one->hold = !one->rows->has_failed();
        if (!one->hold) continue;
        auto const alarm = limit_time();
        one->rows->complete();
        if (!routines.deferred.empty()) pl::fire_deferred(*this, true);
    }
}

/// Also those of portals without a name, which their callers own.
void session_core::close_lazy_queries() noexcept {
    while (!running.lazy_queries.empty()) (*running.lazy_queries.begin())->close();
}

void session_core::complete_work() {
    if (!routines.deferred.empty()) pl::fire_deferred(*this, true);
    complete_held_cursors();
    close_lazy_queries();
    merge_usage();
    if (!transaction() || !context_->checks->has_waiting()) return;
    if (transaction()->is_remote())
        await_group(true);  // a target that is not there is not locked, so nothing else would
    exec::table_writer writer(writing());
    writer.run_deferred();
}

void session_core::write_last_records() {
    // READ ONLY may have been set after the definitions, whose last records are written now.
    if (context_->defined) transaction()->set_read_only(false);
    context_->write_sequences();
    record_outcome(*this);
    if (claims.origin.id != 0) replication::record_origin_progress(*this);
}

void session_core::report_state(transaction_state state) {
    if (state == transaction_state::in_doubt) ++current.committed_writes;  // A retry could apply the writes twice.
    if (current.shown_id != 0) shared.engine.shown_ids.finish(current.shown_id, state);
}

void session_core::fail_to_end(error const& wrong) {
    audit->commit_failed(wrong);
    bool const has_tried = !transaction() || !transaction()->is_active();
    if (has_tried && leaves_commit_in_doubt(wrong)) report_state(transaction_state::in_doubt);
    rollback();
    // Leadership moved after BEGIN had looked.
    if (routing_.has_led && wrong.code == errc::read_only_sql_transaction) throw stopped_leading();
    throw;
}

bool session_core::commit() {
    if (current.block == block_state::failed) {
        rollback();
        return false;
    }
    std::shared_ptr<void> staged;  // A large commit is merged last, after other sessions have been told of it.
    try {
        complete_work();
        if (transaction()) {
            temporary.before_commit();
            cancellable const to_its_end(nullptr);
            if (!is_attached()) transaction()->set_synchronous(settings.active().synchronous_commit);
            write_last_records();
            staged = transaction()->stage();
            notifications->before_commit();
            bool const tells_numbers =
                current.took_number && !transaction()->has_writes() && settings.active().synchronous_commit;
            bool const has_writes = transaction()->has_writes() || context_->defined;
            watch.begin_commit();
            context_->commit();
            current.committed_writes += has_writes ? 1 : 0;
            report_state(transaction_state::committed);
            watch.end_commit(nullptr);
            audit->committed();
            if (tells_numbers) shared.shard->sync(shared.sequences.stored());
        }
    } catch (error const& wrong) {
        watch.end_commit(&wrong);
        fail_to_end(wrong);
    } catch (...) {
        report_state(transaction_state::in_doubt);
        rollback();
        throw;
    }
    context_->publish_sequences();
    settings.commit();
    shared.usage->committed(database);
    for (auto& [table, here] : current.changed) {
        if (here.truncated) here.buried = shared.shard->view().base().buried(table).value_or(0);
    }
    if (!current.changed.empty()) shared.usage->changed(current.changed, shared.shard->checkpoints());
    std::erase_if(client.portals, [](auto const& named) { return !named.second->hold; });
    notifications->after_commit();
    end_transaction();
    return true;
}

void session_core::rollback() {
    report_state(transaction_state::aborted);
    close_lazy_queries();
    context_->rollback();
    settings.rollback();
    notifications->rollback();
    audit->rollback_to(0);
    if (current.block != block_state::idle) shared.usage->rolled_back(database);
    std::erase_if(client.portals, [](auto const& named) { return !named.second->hold || !named.second->committed; });
    end_transaction();
}

void session_core::end_transaction() {
    if (!is_attached()) transaction().reset();  // A typed transaction keeps its object.
    if (!current.large_objects.empty()) current.large_objects.clear();
    watch.show_transaction(0, 0);
    context_->finish();
    current.outcome_id.clear();
    current.outcome_locks = 0;
    current.shown_id = 0;
    current.exported.clear();
    routines.end_transaction();
    current.took_number = false;
    current.changed.clear();
    current.savepoints.clear();
    current.statement_ran = running.is_before_commit = false;
    current.block = block_state::idle;
    for (auto& [name, one] : client.portals) one->committed = true;
    temporary.after_transaction();
    if (!current.unfinished.empty()) forget_indexes();
}

/// Those that did not come to be: of the others the record is gone.
void session_core::forget_indexes() {
    try {
        erase_unfinished(begin_apart(), &current.unfinished);
    } catch (error const&) {  // the records stay, and others heed them
    }
    current.unfinished.clear();
}

void session_core::attach(transaction_context& typed) {
    context_ = &typed;
    if (current.block == block_state::idle) begin(block_state::block);
    if (own_context_.transaction) {  // The program has used the session directly since it was last attached.
        own_context_.rollback();
        own_context_.transaction.reset();
        own_context_.finish();
    }
    typed.ensure_checks();
    modes.level = transaction()->level();
    modes.level_name = modes.level == mvcc::isolation::serializable      ? "serializable"
                       : modes.level == mvcc::isolation::repeatable_read ? "repeatable read"
                                                                         : "read committed";
    if (!typed_writes_anywhere(shared.engine) && std::exchange(routing_.serves, false))
        routing_.follows = transaction()->epoch() == 0;
    modes.read_only = modes.read_only || routing_.follows || transaction()->is_read_only();
    for (auto const& [sequence, taken] : typed.numbers.by_sequence) numbers_taken.by_sequence[sequence] = taken;
    if (typed.numbers.last != 0) numbers_taken.last = typed.numbers.last;
    if (!context_->catalog->schema(schema::pg_catalog_id)) {  // the transaction is older than all sessions
        schema::catalog_edit with_system(*context_->catalog);
        add_system_tables(with_system);
        context_->catalog = std::move(with_system).finish(context_->catalog->version());
    }
    current.statement_ran = true;  // the program may have read: the snapshot stays, and what was read from it counts
    transaction()->set_cancel(&cancel);
    watch.show_transaction(current.start_time, transaction()->id());
}

void session_core::detach() noexcept {
    if (!is_attached()) return;
    context_->edit.reset();
    transaction()->set_cancel(nullptr);
    own_context_.catalog = context_->catalog;
    context_ = &own_context_;
}

void session_core::fail() {
    if (std::exchange(claims.has_temporary_slots, false)) shared.replication_slots->release_temporary(number_);
    if (current.savepoints.empty() && !is_attached()) current.exported.clear();
    context_->edit.reset();
    if (is_attached()) return;  // the statement has undone itself, and the program decides what comes next
    if (current.block == block_state::block) {
        current.block = block_state::failed;
        if (current.savepoints.empty()) report_state(transaction_state::aborted);
        // Nothing but a rollback can follow, at least to that savepoint.
        if (!transaction() || !transaction()->is_active()) return;
        if (current.savepoints.empty()) transaction()->set_late(nullptr);  // reservations end before their locks
        else if (transaction()->late()) transaction()->rollback_to(current.savepoints.back().mark);
        context_->undo_sequences(current.savepoints.empty() ? 0 : current.savepoints.back().sequences_mark);
        transaction()->release_locks_since(
            current.savepoints.empty() ? 0 : std::max(current.savepoints.back().locks, current.outcome_locks));
    } else if (current.block == block_state::implicit) rollback();
}

savepoint session_core::now(std::string name) {
    return {context_->make_savepoint(), std::move(name),       settings.mark(),        current.changed, modes.read_only,
            modes.deferrable,           notifications->mark(), routines.trigger_clock, audit->mark()};
}

void session_core::restore_modes(savepoint const& of) {
    if (modes.read_only != of.read_only) transaction()->set_read_only(of.read_only);  // else `temporary_writes` goes on
    modes.read_only = of.read_only;
    modes.deferrable = of.deferrable;
}

void session_core::rollback_to(savepoint const& where) {
    undo_to(where);
    context_->release_locks_since(where, current.outcome_locks);
    if (!current.outcome_id.empty()) lock_outcome(*transaction(), current.outcome_id);
}

void session_core::undo_to(savepoint const& where) {
    context_->undo_to(where);
    routines.undo_triggers(where.trigger_clock);
    std::erase_if(current.large_objects,
                  [&](auto const& entry) { return entry.second.opened_at > where.trigger_clock; });
    settings.rollback_to(where.settings_mark);
    notifications->rollback_to(where.notifications_mark);
    audit->rollback_to(where.audit_mark);
    current.changed = where.changed;
    restore_modes(where);
}

namespace {

savepoint* find_savepoint(session_context& session, std::string_view name) {
    for (auto at = session.current.savepoints.rbegin(); at != session.current.savepoints.rend(); ++at) {
        if (at->name == name) return &*at;
    }
    throw error(errc::invalid_savepoint, "savepoint \"" + std::string(name) + "\" does not exist");
}

void set_isolation(session_core& session, std::string_view name) {
    if (name == session.modes.level_name) return;
    if (session.current.statement_ran) {
        throw error(errc::active_sql_transaction, "SET TRANSACTION ISOLATION LEVEL must be called before any query");
    }
    if (!session.current.savepoints.empty()) {
        throw error(errc::active_sql_transaction,
                    "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    }
    session.modes.level_name = name;
    session.modes.level = level_of(name);
    if (session.transaction()) session.take_first_snapshot();
}

void set_read_only(session_context& session, bool read_only) {
    if (!read_only && session.modes.read_only) {
        if (!session.current.savepoints.empty() && session.current.savepoints.back().read_only) {
            throw error(errc::active_sql_transaction,
                        "cannot set transaction read-write mode inside a read-only transaction");
        }
        if (session.current.statement_ran) {
            throw error(errc::active_sql_transaction, "transaction read-write mode must be set before any query");
        }
        if (session.routing().follows) {
            throw error(errc::feature_not_supported,
                        "cannot set transaction read-write mode on a node that is not the leader")
                .with_hint(session.shared.replica->not_the_leader().hint);
        }
    }
    session.modes.read_only = read_only;
    if (session.transaction()) session.transaction()->set_read_only(read_only);
}

void set_deferrable(session_context& session, bool deferrable) {
    if (!session.current.savepoints.empty()) {
        throw error(errc::active_sql_transaction,
                    "SET TRANSACTION [NOT] DEFERRABLE cannot be called within a subtransaction");
    }
    if (session.current.statement_ran) {
        throw error(errc::active_sql_transaction, "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
    }
    session.modes.deferrable = deferrable;
}

}  // namespace

void apply_transaction_modes(session_core& session, ast_list options, std::string_view text) {
    for (ast option : options) {
        std::string_view const name = option.text("defname");
        ast const value = option["arg"];
        if (name == "transaction_isolation") {
            set_transaction_mode(session, name, value["sval"] ? value["sval"].text("sval") : value.text("sval"));
        } else {
            set_transaction_mode(session, name, integer_constant(value, text) != 0 ? "on" : "off");
        }
    }
}

bool set_transaction_mode(session_core& session, std::string_view name, std::string_view text) {
    auto const* const definition = find_setting(name);
    if (!definition || !is_transaction_mode(definition->name)) return false;
    std::string const value = canonical_setting(*definition, text, {});
    if (definition->name == "transaction_isolation") set_isolation(session, known_level(value));
    else if (definition->name == "transaction_read_only") set_read_only(session, value == "on");
    else set_deferrable(session, value == "on");
    return true;
}

std::string shown_setting(session_context const& session, std::string_view name) {
    auto const* const definition = find_setting(name);
    if (definition && definition->name == "transaction_isolation") return std::string(session.modes.level_name);
    if (definition && definition->name == "transaction_read_only") {
        // Some drivers find the leader by a SHOW that is a transaction of its own.
        bool const is_probe = session.current.block != block_state::block && !session.current.statement_ran;
        return session.modes.read_only || (session.routing().serves_by_default && is_probe) ? "on" : "off";
    }
    if (definition && definition->name == "transaction_deferrable") return session.modes.deferrable ? "on" : "off";
    if (definition && is_restricted_setting(definition->name) && !reads_all_settings(session.catalog(), session.role)) {
        throw error(
            errc::insufficient_privilege,
            "must be superuser or have privileges of pg_read_all_settings to examine \"" + std::string(name) + '"');
    }
    return session.settings.show(name);
}

std::string run_transaction_statement(session_core& session, ast node, std::string_view text) {
    std::string_view kind = node.text("kind");
    std::string name(node.text("savepoint_name"));
    auto no_block = [&](std::string_view what) {
        return error(errc::no_active_sql_transaction, std::string(what) + " can only be used in transaction blocks");
    };
    bool in_block = session.current.block == block_state::block || session.current.block == block_state::failed;

    if (kind == "TRANS_STMT_BEGIN" || kind == "TRANS_STMT_START") {
        session.refuse_failed();
        if (session.current.block == block_state::block) {
            session.note(severity::warning, errc::active_sql_transaction, "there is already a transaction in progress");
        } else if (session.current.block == block_state::implicit) {
            session.current.block = block_state::block;
        } else {
            session.begin(block_state::block);
        }
        apply_transaction_modes(session, node.list("options"), text);
        return kind == "TRANS_STMT_BEGIN" ? "BEGIN" : "START TRANSACTION";
    }
    auto const require_own = [&] {
        if (!session.is_attached()) return;
        throw error(sqlstate{"2D000"}, "invalid transaction termination")
            .with_hint("The transaction belongs to the program, which commits it or rolls it back.");
    };
    if (kind == "TRANS_STMT_COMMIT" || kind == "TRANS_STMT_ROLLBACK") {
        require_own();
        bool committing = kind == "TRANS_STMT_COMMIT";
        if (!in_block) {
            if (node.flag("chain")) throw no_block(committing ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN");
            session.note(severity::warning, errc::no_active_sql_transaction, "there is no transaction in progress");
        }
        bool committed = false;
        if (committing) committed = session.commit();
        else session.rollback();
        if (node.flag("chain")) {
            auto const level = session.modes.level;
            auto const level_name = session.modes.level_name;
            bool const read_only = session.modes.read_only, deferrable = session.modes.deferrable;
            session.begin(block_state::block);
            session.modes.level = level;
            session.modes.level_name = level_name;
            session.modes.read_only = read_only;
            session.modes.deferrable = deferrable;
        }
        return committed ? "COMMIT" : "ROLLBACK";
    }
    if (kind == "TRANS_STMT_SAVEPOINT") {
        session.refuse_failed();
        if (!in_block) throw no_block("SAVEPOINT");
        session.ensure_transaction();
        session.current.savepoints.push_back(session.now(name));
        return "SAVEPOINT";
    }
    if (kind == "TRANS_STMT_RELEASE") {
        session.refuse_failed();
        if (!in_block) throw no_block("RELEASE SAVEPOINT");
        auto* found = find_savepoint(session, name);
        session.transaction()->release(found->mark);
        session.restore_modes(*found);
        session.current.savepoints.resize(static_cast<std::size_t>(found - session.current.savepoints.data()));
        for (auto& [cursor, one] : session.client.portals)
            one->depth = std::min(one->depth, session.current.savepoints.size());
        return "RELEASE";
    }
    if (kind == "TRANS_STMT_ROLLBACK_TO") {
        if (!in_block) throw no_block("ROLLBACK TO SAVEPOINT");
        auto* found = find_savepoint(session, name);
        session.rollback_to(*found);
        session.current.savepoints.resize(static_cast<std::size_t>(found - session.current.savepoints.data()) + 1);
        std::erase_if(session.client.portals,
                      [&](auto const& named) { return named.second->depth >= session.current.savepoints.size(); });
        session.current.block = block_state::block;
        return "ROLLBACK";
    }
    name = node.text("gid");
    if (kind != "TRANS_STMT_PREPARE") return run_finish_prepared(session, name, kind == "TRANS_STMT_COMMIT_PREPARED");
    require_own();
    return run_prepare_transaction(session, name);
}

}  // namespace phantomdb::sql
