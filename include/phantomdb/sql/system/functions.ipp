/// @file Defines the functions about a session's own state and about other sessions. instance/system/ has the rest.
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/sql/debug/commands.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/salvage.hpp>
#include <phantomdb/sql/define/standard_body.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/large_objects/functions.hpp>
#include <phantomdb/sql/maintenance.hpp>
#include <phantomdb/sql/models/functions.hpp>
#include <phantomdb/sql/monitor/activity.hpp>
#include <phantomdb/sql/replication/functions.hpp>
#include <phantomdb/sql/replication/origins.hpp>
#include <phantomdb/sql/routine/invoke.hpp>
#include <phantomdb/sql/sagas/service.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/session_advisory_locks.hpp>
#include <phantomdb/sql/session/transaction_outcome.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>
#include <phantomdb/sql/shards/cluster_starter.hpp>
#include <phantomdb/sql/shards/commands.hpp>
#include <phantomdb/sql/shards/group_rebuild.hpp>
#include <phantomdb/sql/system/password_hashes.hpp>
#include <phantomdb/sql/system/security_functions.hpp>
#include <phantomdb/sql/system/session_information.hpp>
#include <phantomdb/sql/usage_statistics.hpp>

namespace phantomdb::sql {

namespace {

class session_caller final : public system_caller {
public:
    explicit session_caller(session_core& session) : session_(session) {}

    data_directory::engine& directory() const override { return session_.shared.engine; }
    exec::sql_transaction& transaction() const override { return *session_.transaction(); }
    schema::catalog const& catalog() const override { return session_.catalog(); }
    object_lookup objects() const override { return lookup_of(session_, session_.names()); }
    schema::object_id role() const override { return session_.role; }
    bool is_superuser() const override { return session_.is_superuser(); }
    session_settings const& settings() const override { return session_.settings; }
    std::string setting(std::string_view name) const override { return shown_setting(session_, name); }
    exec::taken_numbers& numbers() const override { return session_.numbers_taken; }
    std::mutex& backup_mutex() const override { return session_.shared.backup_mutex; }
    void require_writing(char const* refusal) const override {
        if (session_.modes.read_only) throw session_.refuse_writing(refusal);
    }
    void check_interrupts() const override { session_.cancel.check(); }

private:
    session_core& session_;
};

class session_functions final : system_call, advisory_caller {
public:
    session_functions(session_core& session, system_call const& call) : system_call(call), session_(session) {}

    nullable_datum answer(function_id which) {
        switch (which) {
            case function_id::nextval:
            case function_id::nextval_oid: {
                nullable_datum const next = common_answer(which);
                session_.current.took_number = true;
                return next;
            }
            case function_id::set_config: return set_config();

            case function_id::load_model:
                return require_right_to_call(which), load_model(session_, text(0), text(1)), made("");
            case function_id::drop_model: return require_right_to_call(which), drop_model(session_, text(0)), made("");
            case function_id::keep_filled:
                return keep_filled(session_, arguments_[0].null ? 0 : oid(0), text_or_empty(1), arguments_[2]),
                       made("");

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_SECURITY_FUNCTIONS(X)
#undef X
                if (which != function_id::claims) require_right_to_call(which);
                return call_security_function(session_, which, arguments_, context_.memory);

            case function_id::pg_notify:
                return session_.notifications->notify(text_or_empty(0), text_or_empty(1)), made("");
            case function_id::pg_notification_queue_usage: return datum{session_.notifications->queue_usage()};
            case function_id::format_type:
            case function_id::pg_get_partkeydef:
            case function_id::pg_get_partition_constraintdef:
            case function_id::pg_get_indexdef:
            case function_id::pg_get_indexdef_column:
            case function_id::pg_get_expr:
            case function_id::pg_get_expr_pretty:
            case function_id::pg_get_constraintdef:
            case function_id::pg_get_constraintdef_pretty:
            case function_id::pg_get_viewdef:
            case function_id::pg_get_viewdef_pretty:
            case function_id::pg_get_viewdef_name:
            case function_id::pg_get_viewdef_name_pretty: {
                nullable_datum const stored = common_answer(which);
                return stored.null ? stored
                                   : made(shown_definition(session_, which, arguments_, std::string(stored.value.t)));
            }
            case function_id::pg_get_function_sqlbody: {
                auto const entry = catalog_.get<schema::routine_descriptor>(oid(0));
                return entry && !entry->body_path.empty() ? made(standard_body(session_.names(), *entry).text())
                                                          : nullable_datum{};
            }
            case function_id::password_hash:
                caller_.check_interrupts();
                return made(hashed_password(std::string(text(0)), std::string(text(1))));
            case function_id::password_salt: return made(new_password_salt(text(0), 0));
            case function_id::password_salt_rounds: return made(new_password_salt(text(0), integer(1)));

            case function_id::pg_backend_pid: return number(session_.number());
            case function_id::pg_cancel_backend: return interrupt(mvcc::interrupt_reason::user_request);
            case function_id::pg_terminate_backend: return terminate_backend(arguments_.size() > 1 ? integer(1) : 0);

            case function_id::pg_is_in_recovery: return boolean(session_.routing().shows_standby);

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_ADVISORY_FUNCTIONS(X)
#undef X
                return session_.advisory().locks.call(which, arguments_,
                                                      {*this, caller_.transaction(), lock_timeout(), &session_.cancel});

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_LARGE_OBJECT_FUNCTIONS(X)
#undef X
                return call_large_object_function(session_, which, arguments_, context_.memory);

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X)
#undef X
                if (which == function_id::pg_rotate_logfile) require_right_to_call(which);
                return call_information_function(session_, which, arguments_, context_.memory);
            case function_id::txid_current: return number(session_.show_transaction_id());
            case function_id::pg_postmaster_start_time: return number(session_.shared.opened_at);
            case function_id::pg_stat_reset:
            case function_id::pg_stat_reset_table:
                require_right_to_call(which);
                if (which == function_id::pg_stat_reset) reset_statistics();
                else session_.shared.usage->forget(oid(0));
                return made("");
            case function_id::reset_statements:
            case function_id::reset_statements_role:
            case function_id::reset_statements_database:
            case function_id::reset_statement:
                require_right_to_call(which);
                monitor::reset_statements(session_.shared, arguments_.size() > 0 ? oid(0) : 0,
                                          arguments_.size() > 1 ? oid(1) : 0, arguments_.size() > 2 ? integer(2) : 0);
                return made("");
            case function_id::pg_sleep: {
                monitor::session_watch::waiting const shown(session_.watch, monitor::wait_kind::sleep);
                return common_answer(which);
            }
            case function_id::pg_reload_conf:
                require_right_to_call(which);
                return (session_.shared.reload(), boolean(true));  // as a signal: said is said
#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_SAGA_FUNCTIONS(X)
#undef X
                return call_saga_function(session_, which, context_, arguments_);
            case function_id::transaction_id: return made(transaction_id_of(session_));
            case function_id::transaction_status: {
                auto const known = transaction_status_of(session_, text(0));
                return known ? made(*known) : nullable_datum{};
            }
            case function_id::read_time: return read_time();
            case function_id::change_position: return made(replication::change_position(session_));
            case function_id::await_changes: return boolean(replication::await_changes(session_, arguments_));
            case function_id::send_changes: return made(replication::send_changes(session_, text(0)));
            case function_id::export_snapshot:
            case function_id::drop_slot:
            case function_id::emit_text_message:
            case function_id::emit_binary_message:
            case function_id::replication_lsn:
                return replication::call_slot_function(session_, which, context_, arguments_);
#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_ORIGIN_FUNCTIONS(X)
#undef X
                require_right_to_call(which);
                return replication::call_origin_function(session_, which, arguments_, context_.memory);
            case function_id::forget_rejected_changes:
                return number(replication::forget_rejected_changes(session_, text(0)));
            case function_id::give_up_range:
                require_right_to_call(which);
                return number(ddl::give_up_damaged_rows(session_, static_cast<schema::object_id>(integer(0))));
            case function_id::debug_start:
            case function_id::debug_step:
            case function_id::debug_next:
            case function_id::debug_run_to:
            case function_id::debug_run_to_row:
            case function_id::debug_finish:
            case function_id::debug_abort: return made(debug::answer(session_, which, arguments_));
            case function_id::remove_node:
            case function_id::remove_lost_node:
                return change_members([&](auto& group) {
                    require_removable(session_, node(0), arguments_.size() > 1 && integer(1) != 0);
                    group.remove_member(node(0));
                });
            case function_id::transfer_leadership:
                return change_members([&](auto& group) { group.transfer_leadership(node(0)); });
            case function_id::start_cluster: return start_cluster(session_, text(0)), made("");
            case function_id::set_goal:
                return change_members([&](auto&) {
                    set_goal(session_, text_or_empty(0), arguments_[1].null ? std::nullopt : std::optional(text(1)));
                });
            case function_id::drain_node: return change_members([&](auto&) { drain_node(session_, node(0)); });
            case function_id::undrain_node: return change_members([&](auto&) { undrain_node(session_, node(0)); });
            case function_id::split_at_start:
            case function_id::split_at_key:
                require_cluster("split shards");
                return number(static_cast<std::int64_t>(split_shard(session_, key())));
            case function_id::shard_of_key: {
                require_cluster();
                auto const found = shard_of_key(session_, key());
                return found ? number(static_cast<std::int64_t>(*found)) : nullable_datum{};
            }
            case function_id::move_shard:
                return require_cluster("move shards"), move_shard(session_, shard(0), node(1), node(2)), made("");
            case function_id::unpin_shard:
                return require_cluster("move shards"), unpin_shard(session_, shard(0)), made("");
            case function_id::rebuild_plan:
                return require_cluster("rebuild Raft groups"), made(describe_rebuild(session_));
            case function_id::rebuild_groups:
            case function_id::rebuild_groups_without:
                return require_cluster("rebuild Raft groups"), made(rebuild_groups(session_, all_nodes()));
            case function_id::reset_lost_shard:
                return require_cluster("reset shards"), reset_lost_shard(session_, shard(0)), made("");
            default: return common_answer(which);
        }
    }

private:
    // ---- settings and statistics ----

    nullable_datum set_config() {
        if (arguments_[0].null) throw error(errc::null_value_not_allowed, "SET requires parameter name");
        bool local = !arguments_[2].null && integer(2) != 0;
        if (arguments_[1].null) {
            session_.settings.reset(text(0));
        } else {
            change_setting(session_, text(0), text(1),
                           local ? session_settings::scope::transaction : session_settings::scope::session);
        }
        return made(caller_.setting(text(0)));
    }

    void reset_statistics() {
        session_.shared.usage->reset(session_.database, session_.clock(), [&](schema::object_id id) {
            for (auto const& [table_id, table] : catalog_.tables()) {
                auto home = catalog_.schema(table->schema);
                if (!home || home->database != session_.database) continue;
                if (table_id == id) return true;
                for (auto const& index : table->indexes) {
                    if (index.id == id) return true;
                }
            }
            return false;
        });
    }

    // ---- other sessions ----

    nullable_datum interrupt(mvcc::interrupt_reason why) {
        auto wanted = static_cast<std::int32_t>(integer(0));
        std::unique_lock hold(session_.shared.sessions_mutex);
        auto found = session_.shared.sessions.find(wanted);
        if (found == session_.shared.sessions.end()) {
            hold.unlock();
            session_.note(severity::warning, errc::warning,
                          "PID " + std::to_string(wanted) + " is not a PostgreSQL backend process");
            return boolean(false);
        }
        require_right_to_interrupt(found->second.role, why == mvcc::interrupt_reason::shutdown);
        found->second.core->interrupt(why);
        return boolean(true);
    }

    /// With a timeout, it returns whether the session has ended within that time.
    nullable_datum terminate_backend(std::int64_t timeout_ms) {
        if (timeout_ms < 0) throw error(errc::numeric_value_out_of_range, "\"timeout\" must not be negative");
        nullable_datum const is_signaled = interrupt(mvcc::interrupt_reason::shutdown);
        if (timeout_ms == 0 || is_signaled.value.i == 0) return is_signaled;
        auto const is_running = [&] {
            std::lock_guard const hold(session_.shared.sessions_mutex);
            return session_.shared.sessions.contains(static_cast<std::int32_t>(integer(0)));
        };
        auto const start = std::chrono::steady_clock::now();
        for (; is_running(); std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
            caller_.check_interrupts();
            if ((std::chrono::steady_clock::now() - start) / std::chrono::milliseconds(1) < timeout_ms) continue;
            session_.note(severity::warning, errc::warning,
                          "backend with PID " + std::to_string(integer(0)) + " did not terminate within " +
                              std::to_string(timeout_ms) + (timeout_ms == 1 ? " millisecond" : " milliseconds"));
            return boolean(false);
        }
        return is_signaled;
    }

    void require_right_to_interrupt(schema::object_id whose, bool ends) const {
        if (session_.is_superuser()) return;
        if (is_superuser(catalog_, whose)) {
            throw error(errc::insufficient_privilege, ends ? "must be a superuser to terminate superuser process"
                                                           : "must be a superuser to cancel superuser query");
        }
        if (acts_for(catalog_, session_.role, whose) || acts_for(catalog_, session_.role, signal_backend_role)) return;
        throw error(errc::insufficient_privilege,
                    std::string("must be a member of the role whose ") +
                        (ends ? "process is being terminated" : "query is being canceled") +
                        " or member of pg_signal_backend");
    }

    /// The snapshot shows all that was acknowledged before this time.
    nullable_datum read_time() const {
        if (session_.shared.replica && session_.settings.active().reads_locally) return {};
        bool const keeps_snapshot = session_.modes.level != mvcc::isolation::read_committed;
        return number((keeps_snapshot ? session_.current.start_time : session_.running.time) -
                      session_.routing().staleness.count());
    }

    raft::node_id node(std::size_t i) const {
        if (integer(i) > 0) return static_cast<raft::node_id>(integer(i));
        throw error(errc::invalid_parameter_value, std::to_string(integer(i)) + " is not the number of a node");
    }
    std::set<raft::node_id> all_nodes() const {
        std::set<raft::node_id> nodes;
        for (std::size_t i = 0; i < arguments_.size(); ++i) nodes.insert(node(i));
        return nodes;
    }
    std::uint64_t shard(std::size_t i) const {
        return static_cast<std::uint64_t>(std::max<std::int64_t>(integer(i), 0));
    }
    written_key key() const { return {oid(0), arguments_.subspan(1), context_}; }
    /// `change`: what only a superuser may do.
    void require_cluster(std::string_view change = {}) const {
        if (!change.empty()) session_.require_superuser(change);
        if (session_.shared.replica) return;
        throw error(errc::object_not_in_prerequisite_state, "this server is not a node of a cluster")
            .with_hint("Call phantom.start_cluster, or start phantomd with --node-id and --peers.");
    }
    template <class Change>
    nullable_datum change_members(Change const& change) {
        require_cluster("change the members of the cluster");
        change(*session_.shared.replica);
        return made("");
    }

    // ---- advisory locks ----

    mvcc::lock_table& lock_table() const override { return session_.shared.shard->locks(); }
    std::uint64_t new_lock_owner() const override {
        auto const serial = static_cast<std::uint32_t>(session_.shared.advisory_owner.fetch_add(1));
        return monitor::session_lock_owner(session_.number(), serial);
    }
    /// The leader uses a link too, because only a link tells the session when the lock is lost.
    std::unique_ptr<mvcc::leader_link> new_link(std::uint64_t owner) const override {
        if (!session_.routing().serves) return nullptr;
        auto link = session_.shared.shard->link_to_leader();
        link->patience = std::chrono::milliseconds(session_.settings.active().cluster_timeout_ms);
        link->watch(session_.advisory(), owner);
        return link;
    }
    std::uint64_t lock_epoch() const override { return session_.shared.shard->epoch(); }
    bool can_share_through_link() const override {
        return session_.shared.replica->takes_writes() || session_.shared.replica->leader_takes_group_calls();
    }
    void warn(std::string const& message) const override { session_.note(severity::warning, errc::warning, message); }

    session_core& session_;
};

}  // namespace

nullable_datum session_core::ask(function_id which, exec::call_context& context,
                                 std::span<nullable_datum const> arguments) {
    if (calls_routine(which)) return pl::call_function(*this, arguments, context.memory);
    if (which == function_id::pg_trigger_depth) return datum{std::int64_t{routines.trigger_depth}};
    session_caller const caller(*this);
    return session_functions(*this, {caller, context, arguments}).answer(which);
}

void session_core::check_database(exec::call_context&,
                                  std::function<bool(std::span<nullable_datum const>)> const& on_row) {
    require_superuser("check the database");
    bool wanted = true;
    check_report report;
    report.on_problem = [&](std::string const& object, std::string const& problem) {
        nullable_datum const row[] = {datum{std::string_view(object)}, datum{std::string_view(problem)}};
        wanted = wanted && on_row(row);
    };
    report.progress = [&](std::string_view, std::uint64_t, std::uint64_t) { cancel.check(); };
    report.on_remark = [&](std::string const& object, std::string const& remark) {
        note(severity::notice, sqlstate{"00000"}, object + ": " + remark);
    };
    // The check reads the newest commit, whose functions may differ from those that this transaction sees.
    if (catalog().version() == shared.catalog.current()->version()) report.routines = this;
    sql::check_database(*shared.shard, shared.catalog, report);
}

}  // namespace phantomdb::sql
