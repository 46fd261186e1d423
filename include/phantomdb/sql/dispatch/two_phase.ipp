/// @file Defines PREPARE TRANSACTION, COMMIT PREPARED and ROLLBACK PREPARED. docs/internals/transactions.md has the reasons.
#pragma once

#include <phantomdb/instance/prepared_transactions.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/sql/usage_statistics.hpp>
#include <phantomdb/table/leader_questions.hpp>

#include <algorithm>
#include <type_traits>

namespace phantomdb::sql {

namespace {

constexpr std::size_t longest_transaction_name = 199;

/// Whether the transaction has written or defined something that ends with its session.
bool has_changed_temporary_objects(name_context const& session) {
    schema::object_id const home = session.temporary.schema_id();
    if (home == 0) return false;
    auto const is_temporary_table = [&](schema::object_id id) {
        auto const table = session.catalog().table(id);
        return table && table->schema == home;
    };
    auto const is_temporary = [&](auto const& changed) {
        bool found = changed.second == home;
        schema::with_descriptor(changed.first, [&]<class Descriptor>(std::type_identity<Descriptor>) {
            if constexpr (requires(Descriptor const& one) { one.schema; }) {
                for (schema::catalog const* const catalog : {&session.catalog(), &session.committed_catalog()}) {
                    auto const object = catalog->get<Descriptor>(changed.second);
                    found |= object && object->schema == home;
                }
            }
        });
        return found;
    };
    return std::ranges::any_of(session.context().written(), is_temporary_table) ||
           std::ranges::any_of(session.context().exclusive, is_temporary_table) ||
           std::ranges::any_of(session.context().defined.objects, is_temporary);
}

/// 0A000 for work that only its own session could finish.
void require_detachable_work(session_core const& session) {
    auto const refusal = [](char const* what) {
        return error(errc::feature_not_supported, std::string("cannot PREPARE a transaction that has ") + what);
    };
    auto const is_new_held_cursor = [](auto const& named) { return named.second->hold && !named.second->committed; };
    if (std::ranges::any_of(session.client.portals, is_new_held_cursor)) throw refusal("created a cursor WITH HOLD");
    if (has_changed_temporary_objects(session)) throw refusal("operated on temporary objects");
    if (session.notifications->mark() != 0) throw refusal("executed LISTEN, UNLISTEN, or NOTIFY");
    if (session.claims.origin.id != 0) throw refusal("a replication origin");
    // nextval takes no lock, so others would count on, and the commit would set them back.
    auto const is_old = [&](schema::object_id id) { return session.committed_catalog().sequence(id) != nullptr; };
    if (std::ranges::any_of(session.context().new_sequences, is_old))
        throw refusal("restarted a sequence").with_hint("Restart it in a transaction of its own.");
    if (!session.current.unfinished.empty())
        throw refusal("built a large index").with_hint("Create the index in a transaction of its own.");
}

void finish_at_leader(session_core& session, std::string const& name, bool commits,
                      function_ref<void(mvcc::held_label const&)> permit) {
    session.see_group(true);
    auto const record = session.transaction()->latest(mvcc::held_label_key(name));
    if (!record)
        throw error(errc::undefined_object, "prepared transaction with identifier \"" + name + "\" does not exist");
    auto const label = codec::unpack<mvcc::held_label>(*record);
    permit(label);
    session.transaction()->link()->decide(codec::pack(exec::leader_question(exec::finish_prepared{label, commits})));
}

}  // namespace

void session_core::prepare(std::string const& name) {
    try {
        ensure_transaction();
        complete_work();
        require_detachable_work(*this);
        if (routing_.follows)
            throw refuse_writing("cannot execute PREPARE TRANSACTION on a node that is not the leader");
        if (name.size() > longest_transaction_name)
            throw error(errc::invalid_parameter_value, "transaction identifier \"" + name + "\" is too long");
        auto const most = static_cast<std::size_t>(shared.configuration.number("max_prepared_transactions"));
        if (most == 0) {
            throw error(errc::object_not_in_prerequisite_state, "prepared transactions are disabled")
                .with_hint("Set max_prepared_transactions to a nonzero value.");
        }
        cancellable const to_its_end(nullptr);
        write_last_records();
        if (context_->defined) {  // the ids of its new objects must not be given out again after a restart
            exec::sql_transaction ahead = begin_apart();
            shared.catalog.commit_ahead(ahead);
        }
        mvcc::held_label const label{name, transaction()->id(), database, role, clock()};
        monitor::session_watch::waiting const shown(watch, monitor::wait_kind::io);
        transaction()->hold(label, most);
    } catch (error const& wrong) {
        fail_to_end(wrong);
    } catch (...) {
        report_state(transaction_state::in_doubt);
        rollback();
        throw;
    }
    audit->held();
    context_->rollback();  // Only memory is affected: the DDL and the sequences return with COMMIT PREPARED.
    settings.commit();
    if (!current.changed.empty()) shared.usage->changed(current.changed, shared.shard->checkpoints());
    std::erase_if(client.portals, [](auto const& named) { return !named.second->hold; });
    end_transaction();
}

std::string run_prepare_transaction(session_core& session, std::string const& name) {
    if (session.current.block == block_state::failed) {
        session.rollback();
        return "ROLLBACK";
    }
    if (session.current.block != block_state::block) {
        session.note(severity::warning, errc::no_active_sql_transaction, "there is no transaction in progress");
        if (!session.running.in_script) return "ROLLBACK";
    }
    session.prepare(name);
    return "PREPARE TRANSACTION";
}

std::string run_finish_prepared(session_core& session, std::string const& name, bool commits) {
    std::string const tag = commits ? "COMMIT PREPARED" : "ROLLBACK PREPARED";
    session.refuse_failed();
    if (session.in_block()) throw error(errc::active_sql_transaction, tag + " cannot run inside a transaction block");
    if (session.current.statement_ran)
        throw error(errc::active_sql_transaction, tag + " cannot be executed within a pipeline");
    if (session.claims.origin.id != 0)
        throw error(errc::feature_not_supported, tag + " is not supported while a replication origin is set up");
    if (session.routing().follows)
        throw session.refuse_writing("cannot execute " + tag + " on a node that is not the leader");
    session.start_statement();
    session.transaction()->choose_leader();
    std::uint64_t const epoch = session.transaction()->epoch();
    std::uint64_t prepared_number = 0;
    auto const permit = [&](mvcc::held_label const& label) {
        prepared_number = label.transaction;
        if (label.owner != session.role && !session.is_superuser()) {
            throw error(errc::insufficient_privilege, "permission denied to finish prepared transaction")
                .with_hint("Must be superuser or the user that prepared the transaction.");
        }
        if (label.database != session.database && session.catalog().database(label.database)) {
            throw error(errc::feature_not_supported, "prepared transaction belongs to another database")
                .with_hint("Connect to the database where the transaction was prepared to finish it.");
        }
    };
    if (session.transaction()->is_remote()) return finish_at_leader(session, name, commits, permit), tag;
    try {
        cancellable const to_its_end(nullptr);
        monitor::session_watch::waiting const shown(session.watch, monitor::wait_kind::io);
        finish_prepared_transaction(session.shared.engine, name, commits, permit);
        session.shared.engine.shown_ids.finish(prepared_number,
                                               commits ? transaction_state::committed : transaction_state::aborted);
    } catch (error const& wrong) {
        if (!session.shared.replica || wrong.code != errc::undefined_object) throw;
        // A coordinator takes "does not exist" as final, so only a node that still leads may say it.
        session.shared.replica->wait_for_reads(std::chrono::milliseconds(session.settings.active().cluster_timeout_ms));
        if (epoch != 0 && session.shared.shard->epoch() == epoch) throw;
        session.look_at_group();
        if (session.routing().serves) {
            throw error(errc::serialization_failure, "leadership of the cluster has moved during " + tag)
                .with_hint("Send it again.");
        }
        throw session.refuse_writing("cannot execute " + tag + " on a node that is not the leader");
    }
    return tag;
}

}  // namespace phantomdb::sql
