/// @file Defines what instance/prepared_transactions.hpp declares.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/prepared_transactions.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

inline storage::write_batch held_writes(exec::sql_view const& view, std::string_view name) {
    return storage::write_batch::from_bytes(mvcc::held_content_of(view, name).writes);
}

/// What writes do to the things that are kept in memory beside the store.
struct held_effects {
    bool defines = false, rewrites = false;
    std::set<schema::object_id> sequences;

    void note(std::string_view key) {
        schema::object_id const object = storage::object_of(key);
        defines |= object == schema::catalog_records_id;
        if (object == schema::sequence_states_id) sequences.insert(storage::object_of(key.substr(schema::id_bytes)));
    }
};

inline held_effects write_again(storage::write_batch const& writes, exec::sql_transaction& into) {
    held_effects effects;
    writes.for_each(
        [&](std::string_view key, std::string_view value) { effects.note(key), into.put(key, value); },
        [&](std::string_view key) { effects.note(key), into.erase(key); },
        [&](std::string_view from, std::string_view to) { effects.rewrites = true, into.erase_span(from, to); });
    return effects;
}

}  // namespace detail

void heed_prepared_transactions(data_directory::engine& parts) {
    exec::sql_transaction const reader = parts.begin({.read_only = true});
    exec::sql_view const view = reader.view();
    auto const catalog = parts.catalog->current();
    for (mvcc::held_label const& label : mvcc::held_labels(view)) {
        parts.let_definitions_change();
        // A table that is written anew is locked whole, and may get other keys. Spans come first in a batch.
        std::vector<std::pair<std::string_view, std::string_view>> rewritten;
        auto const note_span = [&](std::string_view from, std::string_view to) { rewritten.emplace_back(from, to); };
        // Erased keys count, too: a row that was inserted and deleted again would take its successor along.
        auto const skip_number = [&](std::string_view key, auto...) {
            auto const has_key = [&](auto span) {
                return span.first <= key && (span.second.empty() || key < span.second);
            };
            if (std::ranges::none_of(rewritten, has_key)) parts.numbers.skip(*catalog, key);
        };
        detail::held_writes(view, label.name).for_each(skip_number, skip_number, note_span);
    }
}

namespace {

error prepared_refusal(sqlstate code, std::string_view name, char const* reason) {
    return {code, "prepared transaction with identifier \"" + std::string(name) + "\" " + reason};
}

}  // namespace

void finish_prepared_transaction(data_directory::engine& parts, std::string_view name, bool commits,
                                 function_ref<void(mvcc::held_label const&)> permit) {
    // The limits of the settings must not refuse a transaction that is already prepared.
    storage::spill_account const* const limited = parts.shard->spill_account();
    auto const account = limited != nullptr ? std::make_shared<storage::spill_account>(limited->space) : nullptr;
    // Before the claim: if another node leads in between, this commit is refused.
    exec::sql_transaction outcome = parts.begin({.spill = account.get()});
    // With several Raft groups, their leaders publish the catalog and release the locks (cluster/groups/prepared.hpp).
    bool const has_groups = outcome.leaves_catalog_to_leader();
    if (!outcome.lock(mvcc::held_content_key(name), mvcc::lock_mode::update, mvcc::lock_wait::skip))
        throw prepared_refusal(errc::object_not_in_prerequisite_state, name, "is busy");
    detail::held_effects effects;
    auto const write_outcome = [&](mvcc::held_label const& label) {
        permit(label);
        outcome.refresh_snapshot();
        if (commits) effects = detail::write_again(detail::held_writes(outcome.view(), name), outcome);
        outcome.erase(mvcc::held_label_key(name));
        outcome.erase(mvcc::held_content_key(name));
        return outcome.stage();
    };
    auto const forget_sequences = [&] {
        for (schema::object_id const sequence : effects.sequences) parts.sequences->forget(sequence);
    };
    std::shared_ptr<void> staged;
    if (has_groups) {
        auto const label = outcome.latest(mvcc::held_label_key(name));
        if (!label) throw prepared_refusal(errc::undefined_object, name, "does not exist");
        write_outcome(codec::unpack<mvcc::held_label>(*label));
        outcome.commit();
        forget_sequences();
    } else {
        auto claim = parts.shard->held().take(name);
        staged = write_outcome(claim.label());
        auto const commit = [&] {
            outcome.commit();
            claim.remove();
            forget_sequences();
        };
        if (effects.defines) parts.catalog->commit_records(outcome, commit);
        else commit();
    }
    parts.saga_board->wake();
    if (effects.rewrites) parts.numbers.catch_up();
}

}  // namespace phantomdb
