/// @file Defines the functions of SQL about sagas.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/instance/sagas/control.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/sagas/json_forms.hpp>
#include <phantomdb/sql/sagas/rights.hpp>
#include <phantomdb/sql/sagas/service.hpp>

#include <chrono>
#include <mutex>
#include <utility>

namespace phantomdb::sql {

namespace {

constexpr char const* unfinished_sagas_hint = "Wait until all are over, or cancel them; phantom.sagas lists them.";

class saga_function_call {
public:
    saga_function_call(session_core& session, function_id which, exec::call_context& context,
                       std::span<nullable_datum const> arguments)
        : session_(session), which_(which), context_(context), arguments_(arguments) {}

    nullable_datum answer() {
        switch (which_) {
            case function_id::saga_step:
            case function_id::saga_step_undo: return step();
            case function_id::define_saga:
            case function_id::define_saga_options: return define(), result("");
            case function_id::drop_saga: return drop(), result("");
            case function_id::grant_saga: return grant(true), result("");
            case function_id::revoke_saga: return grant(false), result("");
            case function_id::start_saga:
            case function_id::start_saga_key:
            case function_id::start_saga_within: return start();
            case function_id::wait_saga:
            case function_id::wait_saga_timeout: return wait();
            case function_id::saga_progress: return progress();
            case function_id::cancel_saga: return steer(sagas::order::cancel);
            case function_id::retry_saga: return steer(sagas::order::retry);
            case function_id::skip_undo: return steer(sagas::order::skip_undo);
            default:
                return steer(has(2) && arguments_[2].value.i ? sagas::order::forget_by_force : sagas::order::forget);
        }
    }

private:
    bool has(std::size_t i) const { return i < arguments_.size() && !arguments_[i].null; }
    /// A NULL must not pass for a saga that was started or defined.
    std::string_view text(std::size_t i) const {
        if (has(i)) return arguments_[i].value.t;
        throw error(errc::null_value_not_allowed,
                    "argument " + std::to_string(i + 1) + " of " + function_name() + " must not be null");
    }
    std::string function_name() const { return std::string(signature_of(which_).name); }
    nullable_datum result(std::string_view bytes) const { return datum{context_.memory.copy(bytes)}; }

    exec::sql_transaction& writing() const {
        if (session_.modes.read_only)
            throw session_.refuse_writing("cannot execute " + function_name() + "() in a read-only transaction");
        session_.context().changed_sagas = true;
        see_newest_records();
        return *session_.transaction();
    }
    /// Records are read before they are locked, so a node that lags would act on old ones.
    void see_newest_records() const {
        if (session_.transaction()->choose_leader() != nullptr) session_.await_group(true);
    }
    sagas::definition named() const {
        see_newest_records();
        return sagas::find_definition(session_.transaction()->latest_view(), session_.database, text(0));
    }
    void require_owner(sagas::definition const& saga) const {
        if (!owns_saga(session_, saga)) throw error(errc::insufficient_privilege, "must be owner of saga " + saga.name);
    }
    /// Rights are looked at before the lock, too, so that strangers cannot hold sagas up.
    sagas::definition lock_own() const {
        require_owner(named());
        sagas::lock_definition(writing(), session_.database, text(0));
        sagas::definition saga = named();
        require_owner(saga);
        return saga;
    }

    // ---- definitions ----

    nullable_datum step() const {
        document_builder out;
        write_saga_step(out, {std::string(text(0)), std::string(text(1)), has(2) ? std::string(text(2)) : "", has(2)},
                        false);
        return result(out.take());
    }

    void define() const {
        exec::sql_transaction& transaction = writing();
        auto const database = session_.catalog().database(session_.database);
        if ((rights_on(session_.catalog(), session_.role, guarded_object_of(session_.catalog(), *database)) &
             schema::rights::create) == 0) {
            throw error(errc::insufficient_privilege, "permission denied for database " + database->name)
                .with_hint("Defining a saga needs the CREATE privilege on the database.");
        }
        sagas::definition saga;
        saga.database = session_.database;
        saga.name = text(0);
        saga.owner = session_.role;
        saga.search_path = session_.settings.raw("search_path");
        saga.steps = read_saga_steps(document_view(text(1)));
        if (has(2)) saga.policy = read_saga_policy(document_view(text(2)));
        sagas::require_sound(saga);
        for (sagas::step_definition const& step : saga.steps) {
            check_statements(step.work, "step \"" + step.name + '"');
            check_statements(step.undo, "undo of step \"" + step.name + '"');
        }
        // Programs define their sagas at every start: without a change, those that run are not held up.
        std::string const key = sagas::definition_key(saga.database, saga.name);
        auto const seen = sagas::read_definition(transaction.latest_view(), key);
        if (replacing(seen, saga) == seen) return;
        saga = replacing(sagas::lock_definition(transaction, saga.database, saga.name), saga);
        sagas::require_continuable(transaction.latest_view(), saga, [](sagas::record const&) { return std::string(); });
        sagas::write_definition(transaction, saga);
    }

    /// `next` with the owner and the starters of `before`. 42501, 42710.
    sagas::definition replacing(std::optional<sagas::definition> const& before, sagas::definition next) const {
        if (!before) return next;
        require_owner(*before);
        if (before->is_typed) {
            throw error(errc::duplicate_object, "saga \"" + next.name + "\" is defined by a program")
                .with_hint("Use another name, or remove it with phantom.drop_saga.");
        }
        if (session_.catalog().role(before->owner)) next.owner = before->owner;
        next.starters = before->starters;
        return next;
    }

    /// A mistake is cheaper now than in an undo that is needed.
    void check_statements(std::string const& statements, std::string const& where) const {
        try {
            for (prepared_statement const& one : statements_of_step(statements)) compile(session_, one);
        } catch (error& failure) {
            failure.position = 0;  // it is not in the text that the client sent
            failure.context = where;
            throw;
        }
    }

    void drop() const {
        exec::sql_transaction& transaction = writing();
        require_owner(named());
        sagas::require_all_over(transaction.latest_view(), named(), unfinished_sagas_hint);
        sagas::erase_saga(transaction, lock_own(), false, unfinished_sagas_hint);
    }

    void grant(bool gives) const {
        auto const* const role = session_.catalog().find_role(text(1));
        if (!role && text(1) != "public")
            throw error(errc::undefined_object, "role \"" + std::string(text(1)) + "\" does not exist");
        schema::object_id const id = role ? role->id : 0;
        sagas::definition saga = lock_own();
        if (gives) saga.starters.insert(id);
        else saga.starters.erase(id);
        sagas::write_definition(writing(), saga);
    }

    // ---- single sagas ----

    nullable_datum start() const {
        exec::sql_transaction& transaction = writing();
        sagas::definition const saga = named();
        if (!may_start_saga(session_, saga)) {
            throw error(errc::insufficient_privilege, "permission denied for saga " + saga.name)
                .with_hint("Its owner can allow it with phantom.grant_saga.");
        }
        sagas::start_request request{{}, std::string(text(1)), {}, session_.role};
        if (has(2)) request.key = text(2);
        if (has(3)) request.within = saga_span(arguments_[3].value.v);
        sagas::record const one = sagas::start(transaction, saga, std::move(request), session_.clock());
        if (may_see_saga(session_, saga, one)) return result(one.key);
        throw error(errc::unique_violation, "another role has started saga \"" + saga.name + "\" with this key")
            .with_hint("Use another key.");
    }

    nullable_datum steer(sagas::order what) const {
        exec::sql_transaction& transaction = writing();
        sagas::definition const saga = named();
        if (what == sagas::order::skip_undo || what == sagas::order::forget_by_force) require_owner(saga);
        auto const may_see = [&](sagas::record const& one) { return may_see_saga(session_, saga, one); };
        return datum{std::int64_t{sagas::steer(transaction, saga, text(1), what, may_see, session_.clock())}};
    }

    /// As it is committed now, or as this transaction has left it.
    std::optional<sagas::record> visible_record(sagas::definition const& saga) const {
        auto one = sagas::read_record(session_.transaction()->latest_view(), sagas::record_key(saga, text(1)));
        return one && may_see_saga(session_, saga, *one) ? one : std::nullopt;
    }

    nullable_datum wait() const {
        session_.await_group();
        sagas::definition const saga = named();
        auto one = visible_record(saga);
        if (one && !one->is_over()) {
            std::string const key = sagas::record_key(saga, text(1));
            if (session_.transaction()->holds(key, mvcc::lock_mode::update) ||
                session_.transaction()->holds(sagas::definition_key_of(key), mvcc::lock_mode::update)) {
                throw error(errc::active_sql_transaction,
                            "the saga cannot continue before this transaction has committed")
                    .with_hint("Commit first, and wait then.");
            }
            monitor::session_watch::waiting const shown(session_.watch, monitor::wait_kind::sleep);
            one = sagas::await_end(session_.shared.engine, key,
                                   has(2) ? std::optional(saga_span(arguments_[2].value.v)) : std::nullopt,
                                   [&] { session_.cancel.check(); });
        }
        return one && may_see_saga(session_, saga, *one) ? result(name_of(one->status)) : nullable_datum();
    }

    nullable_datum progress() const {
        session_.await_group();
        auto const one = visible_record(named());
        if (!one) return {};
        document_builder out;
        auto const add = [&](std::string_view name, std::string_view text) {
            if (!text.empty()) out.key(name), out.string(text);
        };
        out.begin_object();
        add("status", name_of(one->status));
        add("step", one->is_over() ? std::string_view() : one->path.back());
        add("sqlstate", one->sqlstate);
        add("error", one->error);
        add("reason", one->reason);
        out.key("attempts"), out.number(one->attempts);
        out.key("state"), out.value(document_view(one->state));
        out.end_object();
        return result(out.take());
    }

    session_core& session_;
    function_id which_;
    exec::call_context& context_;
    std::span<nullable_datum const> arguments_;
};

}  // namespace

nullable_datum call_saga_function(session_core& session, function_id which, exec::call_context& context,
                                  std::span<nullable_datum const> arguments) {
    return saga_function_call(session, which, context, arguments).answer();
}

void drop_sagas_of_database(session_context& session, schema::object_id database, bool force) {
    exec::sql_transaction& transaction = *session.transaction();
    char const* const hint = "Wait until all are over, or use DROP DATABASE … WITH (FORCE); then nothing is undone.";
    auto const stop_workers = [&shared = session.shared, database] {
        std::lock_guard const hold(shared.sessions_mutex);
        for (auto const& [number, activity] : shared.sessions) {
            if (activity.is_worker && activity.core->database == database)
                activity.core->interrupt(mvcc::interrupt_reason::shutdown);
        }
    };
    for (sagas::definition const& seen : sagas::definitions_in(transaction.latest_view(), database)) {
        if (!force) sagas::require_all_over(transaction.latest_view(), seen, hint);
        // A little later: no more steps begin once the lock is waited for.
        auto const alarm =
            !force ? statement_timer::alarm() : session.shared.timer->set(std::chrono::milliseconds(100), stop_workers);
        if (auto const saga = sagas::lock_definition(transaction, database, seen.name))
            sagas::erase_saga(transaction, *saga, force, hint);
    }
}

std::vector<std::pair<schema::object_id, std::string>> sagas_owned_by(session_context& session,
                                                                      schema::object_id role) {
    std::vector<std::pair<schema::object_id, std::string>> owned;
    for (sagas::definition const& saga : sagas::definitions_in(session.transaction()->latest_view(), std::nullopt)) {
        if (saga.owner == role && session.catalog().database(saga.database))
            owned.emplace_back(saga.database, saga.name);
    }
    return owned;
}

void disown_sagas(session_context& session, schema::object_id role, std::optional<schema::object_id> heir) {
    exec::sql_transaction& transaction = *session.transaction();
    for (sagas::definition const& seen : sagas::definitions_in(transaction.latest_view(), session.database)) {
        if (heir && seen.is_typed) continue;  // it goes with its database
        bool const is_owned = owner_of_saga(session, seen) == role;
        if (!is_owned && (heir || !seen.starters.contains(role))) continue;
        if (is_owned && !heir) sagas::require_all_over(transaction.latest_view(), seen, unfinished_sagas_hint);
        auto saga = sagas::lock_definition(transaction, session.database, seen.name);
        if (!saga) continue;
        session.context().changed_sagas = true;
        if (owner_of_saga(session, *saga) == role && !heir) {
            sagas::erase_saga(transaction, *saga, false, unfinished_sagas_hint);
            continue;
        }
        if (saga->owner == role) saga->owner = *heir;
        if (!heir) saga->starters.erase(role);
        sagas::write_definition(transaction, *saga);
    }
}

}  // namespace phantomdb::sql
