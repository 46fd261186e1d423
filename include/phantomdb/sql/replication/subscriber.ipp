/// @file Defines what sql/replication/subscriber.hpp declares.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replication/change_applier.hpp>
#include <phantomdb/sql/replication/subscriber.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <algorithm>
#include <deque>

namespace phantomdb::sql {

std::vector<subscription> enabled_subscriptions(instance const& data) {
    std::vector<subscription> all;
    auto const catalog = data.shared().catalog.current();
    for (auto const& [id, database] : catalog->all<schema::database_descriptor>()) {
        for (auto const& definition : database->replication.subscriptions) {
            auto const owner = catalog->role(definition.owner);
            if (definition.enabled) all.push_back({database->name, owner ? owner->name : "", definition});
        }
    }
    if (!all.empty() && data.replica() != nullptr && !data.replica()->takes_writes()) all.clear();
    return all;
}

struct subscriber::state {
    state(instance opened, subscription wanted)
        : data(std::move(opened)), definition(std::move(wanted.definition)), session(data, options_for(wanted)) {}

    session_options options_for(subscription const& wanted) const {
        session_options options;
        options.database = wanted.database;
        options.user = wanted.owner;
        options.application_name = "subscription " + definition.name;
        options.settings = {{"default_transaction_isolation", "read committed"},
                            {"default_transaction_read_only", "off"},
                            {"phantomdb.on_follower", "redirect"},
                            {"search_path", "pg_catalog"},
                            {"lock_timeout", "0"}};
        return options;
    }

    /// Begins a transaction that alone writes the subscription's records, and reads them. False where the subscription has changed.
    bool begin() {
        session.clear_interrupt();
        session.begin(block_state::block);
        session.start_statement();
        session.transaction()->lock(replication::subscription_key(definition.id));
        session.shared.catalog.settled_version();
        session.start_statement();
        auto const database = session.catalog().database(session.database);
        stored = replication::state_of(session.transaction()->view(), definition.id);
        return database && std::ranges::count(database->replication.subscriptions, definition) > 0;
    }
    void commit() {
        session.transaction()->put(replication::subscription_key(definition.id), codec::pack(stored));
        session.commit();
    }
    bool is_within_transaction() const { return session.transaction().has_value(); }

    instance data;
    schema::subscription_descriptor const definition;
    exec::restore_history const restores = exec::restore_history::of(data.shared().engine.view());
    session_core session;
    replication::subscription_state stored;  ///< within a transaction: as it will be stored
};

subscriber::subscriber(instance data, subscription wanted)
    : state_(std::make_unique<state>(std::move(data), std::move(wanted))) {}
subscriber::~subscriber() = default;

std::string subscriber::request(std::optional<std::uint32_t> reply_bytes) {
    state& own = *state_;
    if (own.session.is_terminated()) own.session.cancel.stop();
    if (!own.is_within_transaction())
        own.stored = replication::state_of(own.data.shared().engine.view(), own.definition.id);
    auto const database = own.data.shared().catalog.current()->database(own.session.database);
    std::uint64_t const origin = database ? own.restores.name_at(database->replication.origin) : 0;
    // After a problem, an answer at once shows that it is over.
    std::int64_t const wait_ms = own.stored.problem.empty() && own.stored.publisher != 0 ? 1000 : 0;
    return codec::pack(replication::change_request{
        origin, own.stored.publisher, own.definition.publications, own.stored.progress, own.definition.copies,
        own.is_within_transaction(), wait_ms, reply_bytes.value_or(replication::usual_reply_bytes)});
}

void subscriber::apply(std::string_view packed) {
    state& own = *state_;
    session_core& session = own.session;
    cancellable const here(session.cancel_flag());
    auto reply = codec::unpack<replication::change_reply>(packed);
    if (!own.is_within_transaction()) {
        replication::subscription_state const asked = own.stored;
        if (reply.progress == asked.progress && reply.origin == asked.publisher && asked.problem.empty()) return;
        if (!own.begin() || own.stored.progress != asked.progress) return session.rollback();
        session.require_superuser("own a subscription");
    }
    std::uint64_t const publisher = reply.first_origin != 0 ? reply.first_origin : reply.origin;
    std::deque<std::optional<replication::change_applier>> tables(reply.tables.size());
    for (replication::sent_change const& change : reply.changes) {
        session.cancel.check();
        if (change.table >= tables.size()) throw error(errc::protocol_violation, "the publisher's answer is damaged");
        auto& table = tables[change.table];
        if (!table) table.emplace(session, own.definition, reply.tables[change.table], publisher);
        table->apply(change);
        own.stored.last_commit = std::max(own.stored.last_commit, change.version.time);
    }
    tables.clear();
    own.stored.publisher = reply.origin;
    own.stored.progress = std::move(reply.progress);
    own.stored.problem.clear();
    if (!reply.is_within_transaction) own.commit();
}

void subscriber::report(std::string const& problem) {
    state& own = *state_;
    own.session.rollback();
    std::string const shown = monitor::valid_text(problem);
    try {
        if (!own.begin() || own.stored.problem == shown) return own.session.rollback();
        own.stored.problem = shown;
        own.commit();
    } catch (error const&) {  // on a full disk, say: the caller has logged it
        own.session.rollback();
    }
}

void subscriber::stop() { state_->session.interrupt(mvcc::interrupt_reason::shutdown); }

}  // namespace phantomdb::sql
