#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/partition_rules.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/sql/shards/schema_changes.hpp>
#include <phantomdb/sql/shards/table_places.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <utility>

namespace phantomdb::sql {

session_context::session_context(session_core& core, instance::shared_state& where, session_options wanted)
    : name_context(
          core, where, std::move(wanted),
          [this](std::string const& message) { note(severity::warning, errc::invalid_parameter_value, message); }),
      clock(where.engine.clock),
      core_(core) {}

// ---- the transaction ----

error session_context::stopped_leading() {
    return error(errc::serialization_failure, "this node stopped leading its cluster and writes nothing any more")
        .with_hint("Connect again, and run the transaction again.");
}

error session_context::refuse_writing(std::string message) const {
    if (routing_.follows && routing_.has_led) return stopped_leading();
    error made(errc::read_only_sql_transaction, std::move(message));
    if (routing_.follows) made.hint = shared.replica->not_the_leader().hint;
    return made;
}

exec::sql_transaction session_context::begin_apart(mvcc::transaction_options how) const {
    // A hand-over waits for a transaction that writes here, so that one must not wait for the hand-over.
    bool const writes_here =
        transaction() && transaction()->is_active() && !transaction()->is_remote() && transaction()->root_locks() > 0;
    if (writes_here) transaction()->require_own_epoch();
    how.may_be_remote = routing_.serves && !writes_here;
    how.leader_timeout_ms = static_cast<std::uint32_t>(settings.active().cluster_timeout_ms);
    return shared.shard->begin(how);
}

exec::sequence_access session_context::sequences() const { return {shared.sequences, *transaction()}; }

// ---- schema changes ----

schema::catalog_edit& session_context::edit() {
    if (context_->edit) return *context_->edit;
    if (modes.read_only) throw refuse_writing("cannot change the schema in a read-only transaction");
    if (shared.replica) ddl::require_upgraded_nodes(*shared.replica);
    return context_->edit.emplace(*context_->catalog);
}

schema::object_id session_context::new_id(schema::object_id count) {
    edit();
    return shared.catalog.new_id(*transaction(), count);
}

void session_context::finish_edit() {
    if (!context_->edit) return;
    ddl::check_temporary_objects(*context_->catalog, *context_->edit);
    for (auto const& [kind, id] : schema::changed_objects(context_->edit->changes())) {
        auto const table = kind == schema::record_kind::table ? context_->edit->now().table(id) : nullptr;
        if (!table) continue;
        if (auto coded = with_codes(*this, *table)) context_->edit->put(*std::move(coded));
        start_partition_feed(*context_->edit, id);
        ddl::check_partition_rules(*table);
        ddl::check_reservable(*context_->edit->now().table(id));
        ddl::check_place_options(*context_->edit->now().table(id));
    }
    auto changes = context_->edit->take_changes();
    if (!changes.empty()) {
        exec::definition_locks(*transaction(), committed_catalog(), context_->edit->now())
            .take(changes, shared.catalog);
        shared.catalog.write(*transaction(), *context_->catalog, context_->edit->now(), changes);
        ddl::update_places(*this, *context_->catalog, context_->edit->now(), changes);
        if (!context_->defined) context_->defined.base = context_->catalog;
        context_->defined.objects.merge(changes);
        context_->catalog = std::move(*context_->edit).finish(shared.catalog.new_version());
    }
    context_->edit.reset();
}

void session_context::restart_sequence(schema::sequence_descriptor const& sequence, std::int64_t value) {
    sequences().restart(sequence, value);
    context_->new_sequences.push_back(sequence.id);
}

exec::writer_surroundings session_context::writing(exec::sql_transaction& in) {
    exec::writer_surroundings around{
        in,
        context_->edited_catalog(),
        layouts,
        shared.numbers,
        *context_->checks,
        settings.active().formats,
        &context_->exclusive,
        [this](schema::table_descriptor const& table, std::size_t column) { return core_.default_of(table, column); },
        &running.usage,
        [this](schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
               arena& memory) { core_.apply_rules(layout, values, nulls, memory); }};
    around.as_replica = settings.active().as_replica;
    // Rows may have changed between the snapshot and the table lock, and only a row lock notices that.
    if (in.level() != mvcc::isolation::read_committed && !context_->exclusive.empty() && !in.has_newest_snapshot())
        around.exclusive = nullptr;
    // A writer that takes no row locks does not report new rows under truncated keys, and WHERE CURRENT OF needs that.
    if (!context_->exclusive.empty() && !context_->edit) {
        for (auto const& named : core_.client.portals) {
            for (row_key const& key : named.second->row_keys) {
                if (context_->exclusive.contains(key.table->id)) around.exclusive = nullptr;
            }
        }
    }
    around.lock_table = [this](schema::table_descriptor const& table) {
        if (context_->exclusive.contains(table.id)) return;
        lock_for_writing(table.id);
        if (!context_->has_outdated_catalog()) return;
        auto const known = committed_catalog().table(table.id);
        if (!known || shared.catalog.current()->table(table.id) == known) return;
        if (modes.level == mvcc::isolation::read_committed) throw mvcc::statement_restart();
        catch_up_with_definitions({known});
    };
    return around;
}

std::shared_ptr<exec::partition_tree const> session_context::partitions_of(schema::object_id table) const {
    return exec::partition_tree::of(context_->edited_catalog(), core_.layouts, table);
}

bool session_context::catch_up_with_definitions(
    std::vector<std::shared_ptr<schema::table_descriptor const>> const& used) {
    if (!context_->has_outdated_catalog()) return false;
    if (modes.level == mvcc::isolation::read_committed) {
        core_.start_statement();
        return true;
    }
    for (auto const& table : used) {
        if (table->id >= schema::first_user_id && !table->is_view) context_->require_unchanged(*table);
    }
    return false;
}

// ---- notices ----

void session_context::note(severity how, sqlstate code, std::string message, std::string detail, std::string hint) {
    note({how, code, std::move(message), std::move(detail), std::move(hint)});
}

void session_context::note(notice said) {
    static constexpr int levels[] = {1, 2, 6, 3, 4};  // by `severity`; info always passes
    if (!output.sink || levels[static_cast<int>(said.level)] < settings.active().client_min_level) return;
    if (output.kept_notices != nullptr) output.kept_notices->push_back(std::move(said));
    else output.sink->on_notice(said);
}

}  // namespace phantomdb::sql
