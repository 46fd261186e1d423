/// @file Defines what sql/leader_duties.hpp declares.
#pragma once

#include <phantomdb/cluster/coordinator.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/prepared_transactions.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/system/outcome_records.hpp>
#include <phantomdb/sql/leader_duties.hpp>
#include <phantomdb/sql/replicated_instance.hpp>

#include <map>
#include <variant>

namespace phantomdb::sql {

std::string leader_duties::answer(std::string_view question, std::uint64_t epoch) {
    try {
        return std::visit([&](auto const& one) { return answer_to(one, epoch); },
                          codec::unpack<exec::leader_question>(question));
    } catch (error const& wrong) {
        // The client is not on this node, so "connect to the leader" would be wrong advice.
        if (wrong.code == errc::read_only_sql_transaction) throw cluster::coordinator::lost_error();
        throw;
    }
}

std::string leader_duties::answer_to(exec::take_numbers const& question, std::uint64_t) {
    if (shared_.replicated->groups().is_active())
        return codec::pack(shared_.sequences.lease(question.of.sequence, question.most));
    return codec::pack(shared_.sequences.take(question.of.sequence, question.most));
}

std::string leader_duties::answer_to(exec::return_numbers const& question, std::uint64_t) {
    shared_.sequences.take_back(question.sequence, question.unused);
    return {};
}

std::string leader_duties::answer_to(exec::set_sequence const& question, std::uint64_t) {
    shared_.sequences.set(question.of.sequence, question.value, question.is_called);
    return {};
}

std::string leader_duties::answer_to(exec::read_sequence const& question, std::uint64_t) {
    return codec::pack(shared_.sequences.now(question.of.sequence));
}

std::string leader_duties::answer_to(exec::take_row_numbers const& question, std::uint64_t) {
    exec::sql_transaction reader = shared_.shard->begin({.read_only = true});
    std::uint64_t const first =
        shared_.numbers.take(reader, *shared_.catalog.current(), question.table, question.count, question.least);
    reader.commit();
    return codec::pack(first);
}

std::string leader_duties::answer_to(exec::take_object_ids const& question, std::uint64_t) {
    return codec::pack(shared_.catalog.new_id_from(question.least, question.count));
}

void leader_duties::confirm(std::uint64_t epoch) const {
    shared_.replica->wait_for_reads(
        std::chrono::milliseconds(shared_.configuration.number("phantomdb.cluster_timeout")));
    if (shared_.shard->epoch() != epoch) throw cluster::coordinator::lost_error();
}

std::string leader_duties::answer_to(exec::read_transaction_status const& question, std::uint64_t epoch) {
    confirm(epoch);
    auto const outcome = read_outcome(*shared_.shard, question.id, shared_.advisory_owner.fetch_add(1));
    if (outcome != "committed" && shared_.shard->epoch() != epoch) throw cluster::coordinator::lost_error();
    return codec::pack(outcome);
}

std::string leader_duties::answer_to(exec::finish_prepared const& question, std::uint64_t epoch) {
    mvcc::held_label const& meant = question.label;
    try {
        finish_prepared_transaction(shared_.engine, meant.name, question.commits, [&](mvcc::held_label const& label) {
            if (label.owner == meant.owner && label.database == meant.database) return;
            throw error(errc::undefined_object,
                        "prepared transaction with identifier \"" + meant.name + "\" does not exist");
        });
    } catch (error const& wrong) {
        if (wrong.code == errc::undefined_object) confirm(epoch);  // a coordinator takes "does not exist" as final
        throw;
    }
    return {};
}

void leader_duties::around_commit(storage::write_batch& batch, std::function<void()> const& commit) {
    std::string const header = exec::stored_catalog::change_key();
    bool defines = false, claims_ids = false, changes_sagas = false;
    std::map<schema::object_id, exec::sequence_state> sequences;
    auto const note = [&](std::string_view key) {
        schema::object_id const object = storage::object_of(key);
        if (object == schema::catalog_records_id) (key == header ? claims_ids : defines) = true;
        changes_sagas |= object == schema::sagas_id;
    };
    auto const note_put = [&](std::string_view key, std::string_view value) {
        note(key);
        if (storage::object_of(key) == schema::sequence_states_id)
            sequences[storage::object_of(key.substr(schema::id_bytes))] = codec::unpack<exec::sequence_state>(value);
    };
    batch.for_each(note_put, note, [](std::string_view, std::string_view) {});
    shared_.sequences.replace(sequences, [&] {
        if (!defines && !claims_ids) return commit();
        shared_.catalog.commit_for_another_node(batch, defines, commit);
    });
    if (changes_sagas) shared_.engine.saga_board->wake();
}

}  // namespace phantomdb::sql
