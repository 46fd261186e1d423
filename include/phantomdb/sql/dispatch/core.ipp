#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/define/stored_settings.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replication/origins.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/session_advisory_locks.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/sql/session/slot_registry.hpp>
#include <phantomdb/sql/usage_statistics.hpp>

#include <phantomdb/env/native.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <random>

namespace phantomdb::sql {

namespace {

std::uint64_t random_seed() {
    std::uint64_t seed = 0;
    env::native().fill_random(std::span<char>(reinterpret_cast<char*>(&seed), sizeof seed));
    return seed;
}

std::shared_ptr<storage::spill_account> open_spill_account(name_context const& session) {
    storage::spill_account const* const of_shard = session.shared.shard->spill_account();
    if (of_shard == nullptr) return nullptr;
    auto account = std::make_shared<storage::spill_account>(of_shard->space);
    account->on_removal = [&usage = *session.shared.usage, &logged_bytes = account->logged_file_bytes,
                           database = session.database,
                           log = session.options.on_temporary_file](std::string const& path, std::uint64_t bytes) {
        usage.spilled(database, bytes);
        if (log && bytes >= logged_bytes) log(path, bytes);
    };
    return account;
}

}  // namespace

error out_of_memory_error(name_context const& session) {
    env::memory_gauge::exemption const for_the_message;
    return error(errc::out_of_memory, "out of memory")
        .with_detail(fmt::format("The limit is {} MB. Without this statement, the process uses {} MB, including {} MB "
                                 "for the cache and {} MB for sorts, hash tables and write sets.",
                                 env::memory_gauge::limit() >> 20, env::memory_gauge::total() >> 20,
                                 session.shared.shard->store_statistics().memory_bytes >> 20,
                                 storage::memory_budget::granted_bytes() >> 20))
        .with_hint(
            "Some data cannot spill to disk, such as one large value or the state of array_agg. Do less in one "
            "statement, or raise phantomdb.query_memory.");
}

session_core::session_core(instance::shared_state& where, session_options wanted)
    : session_context(*this, where, std::move(wanted)),
      random(random_seed(), random_seed(), random_seed(), random_seed()),
      audit(std::make_unique<monitor::session_audit>(*this)),
      notifications(std::make_unique<session_notifications>(*this)) {
    settings.active().formats.names = &objects;
    layouts.indexed.routines = this;
    auto const* described = catalog().find_role(options.user);
    if (!described) throw error(errc::invalid_authorization, "role \"" + options.user + "\" does not exist");
    if (options.is_replication && !described->superuser && !described->replicates)
        throw error(errc::insufficient_privilege, "must be superuser or replication role to start walsender");
    auto const* found = catalog().find_database(options.database);
    if (!found) throw error(errc::invalid_catalog_name, "database \"" + options.database + "\" does not exist");
    if (!found->allows_connections) {
        throw error(errc::object_not_in_prerequisite_state,
                    "database \"" + options.database + "\" is not currently accepting connections");
    }
    database = found->id;
    role = authorization.session_role = authorization.login_role = described->id;
    roles_set_.emplace(options.user, role);
    if (guarded_object const entered = guarded_object_of(catalog(), *found);
        (rights_on(catalog(), role, entered) & schema::rights::connect) == 0) {
        throw error(errc::insufficient_privilege, "permission denied for database \"" + options.database + "\"")
            .with_detail("User does not have CONNECT privilege.");
    }
    configured_ = shared.configuration.now();
    settings.configure(configured_->values);
    settings.set_internal("config_file", shared.configuration.file());
    settings.set_internal("data_directory", shared.shard->directory());
    std::error_code unreadable;
    if (auto const status = std::filesystem::status(shared.shard->directory(), unreadable); !unreadable)
        settings.set_internal("data_directory_mode",
                              fmt::format("{:04o}", static_cast<unsigned>(status.permissions())));
    settings.set_internal("session_authorization", options.user);
    settings.set_internal("is_superuser", described->superuser ? "on" : "off");
    ddl::apply_stored_settings(*this);
    settings.is_superuser = [this] { return is_superuser(); };
    for (auto const& [name, text] : options.settings) settings.set_initial(name, text);
    if (!options.application_name.empty()) settings.set_initial("application_name", options.application_name);
    // A single server may become the first node of a cluster, where `serve` is the default.
    routing_.outlives_leadership =
        settings.active().writes_anywhere ||
        (!shared.replica && settings.describe("phantomdb.on_follower").source == setting_source::built_in);
    look_at_group();
    facts.user = facts.session_user = options.user;
    facts.database = options.database;
    spill_ = open_spill_account(*this);
    facts.spill = spill_.get();
    settings.on_role_change = [this] { settle_roles(); };
    ddl::apply_stored_role(*this);
    settings.on_reported_change = [this](std::string_view name, std::string const& now) {
        if (output.sink) output.sink->parameter_changed(name, now);
        if (name == "application_name") {
            std::lock_guard hold(shared.sessions_mutex);
            shared.sessions[number_].application_name = now;
        }
    };
    std::int64_t const max_senders = options.is_replication ? shared.configuration.number("max_wal_senders") : 0;
    std::lock_guard hold(shared.sessions_mutex);
    auto const is_sender = [](auto const& entry) {
        return entry.second.core && entry.second.core->options.is_replication;
    };
    if (options.is_replication && std::ranges::count_if(shared.sessions, is_sender) >= max_senders) {
        throw error(errc::too_many_connections,
                    "number of requested standby connections exceeds max_wal_senders (currently " +
                        std::to_string(max_senders) + ")");
    }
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
    shared.usage->session_began(database);
    number_ = shared.next_session++;
    facts.process_id = number_;
    ++shared.sessions_begun;
    session_activity& activity = shared.sessions[number_];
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
    output.sink = nullptr;
    debugging.debugger.reset();
    rollback();
    if (claims.origin.id != 0) replication::release_origin(*this);
    notifications->end_session();
    temporary.end_session();
    release_advisory_locks();
    if (claims.has_temporary_slots) shared.replication_slots->release_temporary(number_);
    watch.hand_in_runs();
    std::lock_guard hold(shared.sessions_mutex);
    shared.cache_hits += client.cache_hits;
    shared.cache_misses += client.cache_misses;
    shared.sessions.erase(number_);
}

// ---- running ----

void session_core::merge_usage() {
    if (running.usage.empty()) return;
    running.usage.take([this](exec::usage_counters::by_relation const& counted) {
        for (auto const& [id, one] : counted) {
            watch.count_blocks(one.hits, one.reads);
            auto const known = current.changed.find(id);
            bool const truncated = known != current.changed.end() && known->second.truncated;
            if (one.updated + one.deleted == 0 && !(truncated && one.inserted > 0)) continue;
            table_changes& here = current.changed[id];
            here.inserted += one.inserted;
            here.replaced += one.updated + one.deleted;
        }
        shared.usage->add(database, counted, [this](schema::object_id id) { return !catalog().table(id); });
    });
}

exec::call_context session_core::call(arena& memory) {
    std::pair const seen(catalog().version(), settings.binding_version());
    if (seen != schema_seen_) {
        auto const* const here = current_schema(catalog());
        facts.schema = here ? here->name : std::string();
        schema_seen_ = seen;
    }
    facts.client_encoding = settings.active().client_encoding.name;
    return {memory, settings.active().formats, facts, random, clock, current.start_time, running.time, &cancelled_,
            this};
}

void session_core::interrupt(mvcc::interrupt_reason why) {
    if (why == mvcc::interrupt_reason::shutdown) {
        terminated_ = true;
        if (options.on_terminate) options.on_terminate();
    } else if (cancel.is_raised()) return;
    cancel.raise(why);
    cancelled_ = true;
}

void session_core::clear_interrupt() {
    cancel.clear();
    cancelled_ = false;
    if (terminated_) interrupt(mvcc::interrupt_reason::shutdown);
}

std::optional<statement_timer::alarm> session_core::limit_time() {
    auto const limit = settings.active().statement_timeout_ms;
    if (limit <= 0) return std::nullopt;
    return shared.timer->set(std::chrono::milliseconds(limit),
                             [this] { interrupt(mvcc::interrupt_reason::statement_timeout); });
}

void session_core::forget_timeout() {
    if (cancel.is_timeout()) clear_interrupt();
}

std::span<std::string const> session_core::listening_channels() const { return notifications->channels(); }

// ---- advisory locks ----

session_advisory_locks& session_core::advisory() {
    if (!advisory_) advisory_ = std::make_unique<session_advisory_locks>(*this);
    return *advisory_;
}

bool session_core::holds_advisory_locks() const { return advisory_ && !advisory_->locks.empty(); }

void session_core::release_advisory_locks() {
    if (advisory_) advisory_->locks.clear();
}

}  // namespace phantomdb::sql
