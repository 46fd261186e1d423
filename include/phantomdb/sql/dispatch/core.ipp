#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/define/stored_settings.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/table_places.hpp>

#include <phantomdb/env/posix.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>
#include <random>

namespace phantomdb::sql {

namespace {

std::uint64_t random_seed() {
    std::uint64_t seed = 0;
    env::posix().fill_random(std::span<char>(reinterpret_cast<char*>(&seed), sizeof seed));
    return seed;
}

}  // namespace

session_core::session_core(instance::shared_state& where, session_options wanted)
    : shared(where),
      options(std::move(wanted)),
      random(random_seed(), random_seed(), random_seed(), random_seed()),
      clock(where.engine.clock) {
    current_catalog = shared.catalog.current();
    settings.active().formats.names = &objects;
    auto const* described = catalog().find_role(options.user);
    if (!described) throw error(errc::invalid_authorization, "role \"" + options.user + "\" does not exist");
    auto const* found = catalog().find_database(options.database);
    if (!found) throw error(errc::invalid_catalog_name, "database \"" + options.database + "\" does not exist");
    if (!found->allows_connections) {
        throw error(errc::object_not_in_prerequisite_state,
                    "database \"" + options.database + "\" is not currently accepting connections");
    }
    database = found->id;
    role = session_role = login_role = described->id;
    roles_set_.emplace(options.user, role);
    if (guarded_object const entered = guarded_object_of(catalog(), *found);
        (rights_on(catalog(), role, entered) & schema::rights::connect) == 0) {
        throw error(errc::insufficient_privilege, "permission denied for database \"" + options.database + "\"")
            .with_detail("User does not have CONNECT privilege.");
    }
    configured = shared.configuration.now();
    settings.configure(configured->values);
    settings.set_internal("config_file", shared.configuration.file());
    settings.set_internal("data_directory", shared.shard->directory());
    settings.set_internal("session_authorization", options.user);
    settings.set_internal("is_superuser", described->superuser ? "on" : "off");
    ddl::apply_stored_settings(*this);
    settings.is_superuser = [this] { return is_superuser(); };
    for (auto const& [name, text] : options.settings) settings.set_initial(name, text);
    if (!options.application_name.empty()) settings.set_initial("application_name", options.application_name);
    outlives_leadership = settings.active().writes_anywhere;
    look_at_group();
    facts.user = facts.session_user = options.user;
    facts.database = options.database;
    settings.on_role_change = [this] { settle_roles(); };
    ddl::apply_stored_role(*this);
    settings.on_reported_change = [this](std::string_view name, std::string const& now) {
        if (sink) sink->parameter_changed(name, now);
        if (name == "application_name") {
            std::lock_guard hold(shared.sessions_mutex);
            shared.sessions[number].application_name = now;
        }
    };
    std::lock_guard hold(shared.sessions_mutex);
    bool const has_limits = !described->superuser && !options.is_worker;
    if (described->connection_limit >= 0 && has_limits) {
        auto const there = std::ranges::count_if(shared.sessions, [&](auto const& one) {
            return one.second.role == described->id && !one.second.is_worker;
        });
        if (there >= described->connection_limit)
            throw error(errc::too_many_connections, "too many connections for role \"" + described->name + "\"");
    }
    auto const is_here = [&](auto const& one) {
        return one.second.database == options.database && !one.second.is_worker;
    };
    if (found->connection_limit >= 0 && has_limits &&
        std::ranges::count_if(shared.sessions, is_here) >= found->connection_limit)
        throw error(errc::too_many_connections, "too many connections for database \"" + options.database + "\"");
    shared.usage.session_began(database);
    number = shared.next_session++;
    facts.process_id = number;
    ++shared.sessions_begun;
    session_activity& activity = shared.sessions[number];
    activity.core = this;
    activity.role = described->id;
    activity.database = options.database;
    activity.user = options.user;
    activity.application_name = settings.show("application_name");
    activity.client_address = options.client_address;
    activity.started = clock();
    activity.is_worker = options.is_worker;
}

session_core::~session_core() {
    sink = nullptr;
    debugger.reset();
    rollback();
    notifications.end_session();
    temporary.end_session();
    release_advisory();
    watch.hand_in_runs();
    std::lock_guard hold(shared.sessions_mutex);
    shared.cache_hits += cache_hits;
    shared.cache_misses += cache_misses;
    shared.sessions.erase(number);
}

// ---- names ----

name_space session_core::names() const { return names_in(edit_ ? edit_->now() : *current_catalog); }

name_space session_core::names_in(schema::catalog const& catalog) const {
    name_space made;
    made.catalog = &catalog;
    made.warn = &warn_of_types;
    made.database = database;
    made.role = is_superuser() ? 0 : role;
    if (temporary.schema_id() != 0 && catalog.schema(temporary.schema_id())) made.temporary = temporary.schema_id();
    bool named = false;
    for (std::string const& name : settings.active().search_path) {
        auto const* found = made.find_schema(name == "$user" ? facts.user : name);
        if (!found || !may_use(catalog, *found)) continue;
        named |= found->id == schema::pg_catalog_id;
        if (std::find(made.search_path.begin(), made.search_path.end(), found->id) == made.search_path.end())
            made.search_path.push_back(found->id);
    }
    if (!named) made.search_path.insert(made.search_path.begin(), schema::pg_catalog_id);
    if (made.temporary != 0 && std::ranges::count(made.search_path, made.temporary) == 0)
        made.search_path.insert(made.search_path.begin(), made.temporary);
    return made;
}

bind_context session_core::binding() const {
    bind_context made;
    made.names = names();
    made.formats = &settings.active().formats;
    made.database_name = options.database;
    return made;
}

schema::schema_descriptor const& session_core::creation_schema(std::string_view explicit_name) const {
    schema::catalog const& now = edit_ ? edit_->now() : *current_catalog;
    if (!explicit_name.empty()) {
        auto const* found = now.find_schema(database, explicit_name);
        if (!found)
            throw error(errc::invalid_schema_name, "schema \"" + std::string(explicit_name) + "\" does not exist");
        return *found;
    }
    if (auto const* found = current_schema(now)) return *found;
    throw error(errc::invalid_schema_name, "no schema has been selected to create in");
}

schema::schema_descriptor const* session_core::current_schema(schema::catalog const& now) const {
    for (std::string const& name : settings.active().search_path) {
        if (name == schema::temporary_alias && now.schema(temporary.schema_id()))
            return now.schema(temporary.schema_id()).get();
        auto const* const found = now.find_schema(database, name == "$user" ? facts.user : name);
        if (found && may_use(now, *found)) return found;
    }
    return nullptr;
}

bool session_core::may_use(schema::catalog const& now, schema::schema_descriptor const& place) const {
    if (place.id == temporary.schema_id()) return true;
    return is_superuser() || (rights_on(now, role, guarded_object_of(now, place)) & schema::rights::usage) != 0;
}

// ---- roles ----

void session_core::set_role(std::string_view setting, std::string_view name, session_settings::scope where) {
    if (routines.acts_as_definer)
        throw error(errc::insufficient_privilege,
                    "cannot set parameter \"" + std::string(setting) + "\" within security-definer function");
    bool const is_session = setting == "session_authorization";
    std::string const wanted(!name.empty() ? name : is_session ? std::string_view(options.user) : start_role);
    if (is_session || wanted != "none") {
        auto const* const found = catalog().find_role(wanted);
        if (!found && !(is_session && name.empty()))
            throw error(errc::invalid_parameter_value, "role \"" + wanted + "\" does not exist");
        schema::object_id const id = found ? found->id : login_role;
        if (is_session && id != login_role && !sql::is_superuser(catalog(), login_role))
            throw error(errc::insufficient_privilege,
                        "permission denied to set session authorization \"" + wanted + "\"");
        if (!is_session && !sql::is_superuser(catalog(), session_role) && !belongs_to(catalog(), session_role, id))
            throw error(errc::insufficient_privilege, "permission denied to set role \"" + wanted + "\"");
        roles_set_[wanted] = id;
    }
    if (is_session) settings.set_role("role", "none", where);
    settings.set_role(setting, wanted, where);
}

/// After a change of the settings, or its end with the transaction.
void session_core::settle_roles() {
    facts.session_user = settings.raw("session_authorization");
    std::string const acting = settings.raw("role");
    facts.user = acting == "none" ? facts.session_user : acting;
    session_role = roles_set_.at(facts.session_user);
    role = roles_set_.at(facts.user);
    settings.set_internal("is_superuser", is_superuser() ? "on" : "off");
}

// ---- definitions ----

schema::catalog_edit& session_core::edit() {
    if (edit_) return *edit_;
    if (read_only) throw refuse_writing("cannot change the schema in a read-only transaction");
    if (auto const node = shared.replica ? shared.replica->outdated_node() : raft::nobody; node != raft::nobody) {
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot change the schema while the cluster is being upgraded")
            .with_detail("Node " + std::to_string(node) + " is of an older version, which could not read the change.")
            .with_hint("Upgrade that node, or stop it until it is upgraded.");
    }
    return edit_.emplace(*current_catalog);
}

schema::object_id session_core::new_id(schema::object_id count) {
    edit();
    return shared.catalog.new_id(*transaction, count);
}

void session_core::finish_edit() {
    if (!edit_) return;
    ddl::check_temporary_objects(*current_catalog, *edit_);
    for (auto const& [kind, id] : schema::changed_objects(edit_->changes())) {
        auto const table = kind == schema::record_kind::table ? edit_->now().table(id) : nullptr;
        if (!table) continue;
        if (auto coded = with_codes(*this, *table)) edit_->put(*std::move(coded));
        ddl::check_reservable(*edit_->now().table(id));
        ddl::check_place_options(*edit_->now().table(id));
    }
    auto changes = edit_->take_changes();
    if (!changes.empty()) {
        exec::definition_locks(*transaction, committed_catalog(), edit_->now()).take(changes, shared.catalog);
        shared.catalog.write(*transaction, *current_catalog, edit_->now(), changes);
        ddl::update_places(*this, *current_catalog, edit_->now(), changes);
        if (!defined) defined.base = current_catalog;
        defined.objects.merge(changes);
        current_catalog = std::move(*edit_).finish(shared.catalog.new_version());
    }
    edit_.reset();
}

void session_core::lock_for_definition(schema::object_id table) {
    // Definitions work on the rows as they are written, so the own reservations have to be in them.
    auto const settle = [&] { transaction->settle(storage::object_prefix(table)); };
    if (!exclusive.insert(table).second) return settle();
    try {
        transaction->lock(exec::table_lock_key(table));
        settle();
        if (edit_) transaction->lock(exec::object_lock_key(table));
    } catch (...) {
        exclusive.erase(table);
        throw;
    }
    // Those we waited for have committed rows we must see, and may have defined what this statement has looked up already.
    auto const refresh = [&] { transaction->refresh_snapshot(); };
    if (!edit_) return refresh();
    if (shared.catalog.pair_with_snapshot(nullptr, refresh)->version() != committed_catalog().version())
        throw exec::definitions_moved();
}

void session_core::restart_sequence(schema::sequence_descriptor const& sequence, std::int64_t value) {
    sequences().restart(sequence, value);
    new_sequences.push_back(sequence.id);
}

void session_core::lock_for_writing(schema::object_id table) {
    if (exclusive.contains(table) || !written.insert(table).second) return;
    try {
        transaction->lock(exec::table_lock_key(table), mvcc::lock_mode::key_share);
    } catch (...) {
        written.erase(table);
        throw;
    }
}

bool session_core::lock_at_once(schema::object_id table, bool for_definition) {
    return transaction->lock(exec::table_lock_key(table),
                             for_definition ? mvcc::lock_mode::update : mvcc::lock_mode::key_share,
                             mvcc::lock_wait::skip);
}

exec::writer_surroundings session_core::writing(exec::sql_transaction& in) {
    exec::writer_surroundings around{
        in,
        edit_ ? edit_->now() : *current_catalog,
        layouts,
        shared.numbers,
        *checks,
        settings.active().formats,
        &exclusive,
        [this](schema::table_descriptor const& table, std::size_t column) { return default_of(table, column); },
        &usage,
        [this](schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
               arena& memory) { apply_rules(layout, values, nulls, memory); }};
    around.as_replica = settings.active().as_replica;
    // A writer that takes no row locks does not report new rows under truncated keys, and WHERE CURRENT OF needs that.
    if (!exclusive.empty() && !edit_) {
        for (auto const& named : portals) {
            for (row_key const& key : named.second->row_keys) {
                if (exclusive.contains(key.table->id)) around.exclusive = nullptr;
            }
        }
    }
    around.lock_table = [this](schema::table_descriptor const& table) {
        if (exclusive.contains(table.id)) return;
        lock_for_writing(table.id);
        if (shared.catalog.settled_version() == committed_catalog().version()) return;
        auto const known = committed_catalog().table(table.id);
        if (!known || shared.catalog.current()->table(table.id) == known) return;
        if (level == mvcc::isolation::read_committed) throw mvcc::statement_restart();
        catch_up_with_definitions({known});
    };
    return around;
}

// ---- running ----

void session_core::merge_usage() {
    if (usage.empty()) return;
    usage.take([this](exec::usage_counters::by_relation const& counted) {
        for (auto const& [id, one] : counted) {
            watch.count_blocks(one.hits, one.reads);
            auto const known = changed.find(id);
            bool const truncated = known != changed.end() && known->second.truncated;
            if (one.updated + one.deleted == 0 && !(truncated && one.inserted > 0)) continue;
            table_changes& here = changed[id];
            here.inserted += one.inserted;
            here.replaced += one.updated + one.deleted;
        }
        shared.usage.add(database, counted, [this](schema::object_id id) { return !catalog().table(id); });
    });
}

void session_core::note(severity how, sqlstate code, std::string message, std::string detail, std::string hint) {
    note({how, code, std::move(message), std::move(detail), std::move(hint)});
}

void session_core::note(notice said) {
    static constexpr int levels[] = {1, 2, 6, 3, 4};  // by `severity`; info always passes
    if (!sink || levels[static_cast<int>(said.level)] < settings.active().client_min_level) return;
    if (kept_notices != nullptr) kept_notices->push_back(std::move(said));
    else sink->on_notice(said);
}

exec::call_context session_core::call(arena& memory) {
    std::pair const seen(catalog().version(), settings.binding_version());
    if (seen != schema_seen) {
        auto const* const here = current_schema(catalog());
        facts.schema = here ? here->name : std::string();
        schema_seen = seen;
    }
    facts.client_encoding = settings.active().client_encoding.name;
    return {memory, settings.active().formats, facts, random, clock, transaction_time, statement_time, &cancelled,
            this};
}

void session_core::interrupt(mvcc::interrupt_reason why) {
    if (why == mvcc::interrupt_reason::shutdown) {
        terminated = true;
        if (options.on_terminate) options.on_terminate();
    } else if (cancel.is_raised()) return;
    cancel.raise(why);
    cancelled = true;
}

void session_core::clear_interrupt() {
    cancel.clear();
    cancelled = false;
    if (terminated) interrupt(mvcc::interrupt_reason::shutdown);
}

std::optional<statement_timer::alarm> session_core::limit_time() {
    auto const limit = settings.active().statement_timeout_ms;
    if (limit <= 0) return std::nullopt;
    return shared.timer.set(std::chrono::milliseconds(limit),
                            [this] { interrupt(mvcc::interrupt_reason::statement_timeout); });
}

void session_core::forget_timeout() {
    if (cancel.is_timeout()) clear_interrupt();
}

}  // namespace phantomdb::sql
