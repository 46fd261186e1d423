/// @file Defines what database/untyped_database.hpp declares.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/migration.hpp>
#include <phantomdb/database/node_opener.hpp>
#include <phantomdb/database/node_transactions.hpp>
#include <phantomdb/database/remote.hpp>
#include <phantomdb/database/schema_binding.hpp>
#include <phantomdb/database/typed_reads.hpp>
#include <phantomdb/database/untyped_database.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/instance/encryption.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <optional>
#include <random>
#include <thread>
#include <utility>

namespace phantomdb {

bool node_options::is_requested() const {
    auto const texts = {&peers, &join,   &listen,   &advertise, &clients, &name,
                        &place, &tls_ca, &tls_cert, &tls_key,   &settings};
    return node != 0 || shard_copies != 0 ||
           std::ranges::any_of(texts, [](auto const* text) { return !text->empty(); });
}

struct untyped_database::state {
    std::shared_ptr<data_directory> directory;
    std::shared_ptr<remote_database> remote;  // It is set instead of `directory`.
    open_options options;
    std::shared_ptr<schema_binding> binding;
    std::uint64_t number = next_number.fetch_add(1);  // tells databases apart, also those that are gone
    std::mutex async_mutex;
    std::shared_ptr<void> async_pool;

    state(std::shared_ptr<data_directory> opened, open_options chosen, array_view<table_shape const*> tables)
        : directory(std::move(opened)),
          options(std::move(chosen)),
          binding(std::make_shared<schema_binding>(database_place{options.database, options.schema}, tables)) {}

    static inline std::atomic<std::uint64_t> next_number{1};

    /// `directory`; in a simulation that of a node, which `node` keeps.
    std::shared_ptr<data_directory> const& serving(simulation_hooks::purpose why,
                                                   std::shared_ptr<data_directory>& node) const {
        if (auto const& simulation = directory->parts().simulation) [[unlikely]]
            return node = simulation->choose_node(why);
        return directory;
    }

    /// Calls `use(view, bound)` with what is committed now. `bound` is this thread's: it stays until the thread reads again.
    template <class Use>
    void reading(data_directory::engine& parts, Use&& use) {
        struct seen {
            std::uint64_t database = 0;
            std::shared_ptr<bound_schema const> bound;
        };
        seen& last = per_thread<seen>();
        if (parts.group.await_reads) {
            // With several Raft groups, the longer way below gets a time, which makes the snapshot current.
            if (parts.host->router() != nullptr) last.database = 0;
            else parts.group.await_reads();
        }
        exec::stored_catalog const& stored = *parts.catalog;
        std::optional<exec::sql_view> view;
        auto const take = [&] { view.emplace(parts.host->newest(), mvcc::own_writes(), nullptr); };
        if (last.database != number || !stored.is_still(last.bound->version, take)) {
            last = {number, take_with_schema(parts, view.emplace())};
        }
        use(*std::move(view), last.bound);
    }

    [[gnu::noinline]] std::shared_ptr<bound_schema const> take_with_schema(data_directory::engine& parts,
                                                                           exec::sql_view& view) const {
        exec::stored_catalog::shared catalog;
        mvcc::take_consistent_snapshot([&] {
            catalog = parts.catalog->pair_with_snapshot(nullptr, [&] { view = parts.view(); });
            return view.base();
        });
        return binding->over(*catalog);
    }
};

namespace detail {

/// Waits a little longer each time, and not equally long for everybody.
inline void pause_before(int attempt) {
    thread_local std::minstd_rand random(std::random_device{}());
    int most = 50 << std::min(attempt, 10);  // µs, up to 51 ms
    std::this_thread::sleep_for(std::chrono::microseconds(std::uniform_int_distribution<int>(0, most)(random)));
}

inline bool needs_migration(error const& failure) {
    return failure.code == errc::undefined_table || failure.code == errc::undefined_column ||
           failure.code == errc::undefined_object;
}

[[noreturn]] inline void refuse_cluster_options() {
    throw error(errc::invalid_parameter_value, "cluster options need the path of a directory")
        .with_hint("Pass them to the first `open` of the node's directory.");
}

open_options const& default_open_options() {
    static auto const* const options = new open_options;  // Static destructors may still open databases.
    return *options;
}

void refuse_on_server() {
    throw error(errc::feature_not_supported, "this call is not supported for a database that was opened by a URL")
        .with_hint("Sagas in C++, analyze, step, backup, check and serve need a directory.");
}

void refuse_embedded_plan() {
    throw error(errc::feature_not_supported, "this query was compiled without the client, and cannot run on a server")
        .with_hint(
            "Link phantomdb::client to every target that runs queries, or compile them with -DPHANTOMDB_HAS_CLIENT.");
}

}  // namespace detail

untyped_database::untyped_database(std::shared_ptr<data_directory> directory, open_options const& options,
                                   array_view<table_shape const*> shapes)
    : shared_(std::make_shared<state>(std::move(directory), options, shapes)) {
    std::shared_ptr<data_directory> node;
    auto& parts = shared_->serving(simulation_hooks::purpose::opening, node)->parts();
    open_options const& chosen = shared_->options;
    if (chosen.cluster.is_requested() && !typed_writes_anywhere(parts)) detail::refuse_cluster_options();
    if (parts.typed_databases.fetch_add(1) > 0) parts.let_definitions_change();
    auto const prepare_tables = [&](time_limit lock_timeout) {
        if (chosen.migrate) {
            auto work = detail::begin_routed(parts);
            work.set_lock_timeout(lock_timeout);
            migrate(*parts.catalog, work, place(), shapes, {chosen.change_engines, parts.node.get()});
        }
        // This reports what differs now, not at the first query.
        detail::require_placement(begin(mvcc::isolation::read_committed).parts().tables());
    };
    if (!typed_writes_anywhere(parts)) {
        prepare_tables({});
        return;
    }
    bool const awaits_migration = !chosen.migrate && chosen.cluster.is_requested();
    detail::cluster_deadline const deadline(chosen.cluster.timeout);
    deadline.retry(
        [&] {
            parts.group.await_reads();
            prepare_tables(deadline.remaining());
        },
        [&](error const& failure) {
            return detail::is_transient(failure) || (awaits_migration && detail::needs_migration(failure));
        });
}

untyped_database untyped_database::open(std::string const& location, open_options const& options,
                                        array_view<table_shape const*> shapes) {
    bool const is_url = location.starts_with("postgresql:/") || location.starts_with("postgres:/");
    if (is_url && options.key)
        throw error(errc::invalid_parameter_value, "the option `key` is for a directory, and a server has its own key");
    auto const keys = options.key ? encryption::unlock(location, options.key.get()) : nullptr;
    if (options.cluster.is_requested()) {
        if (is_url) detail::refuse_cluster_options();
        if (detail::open_cluster_node == nullptr) {
            throw error(errc::feature_not_supported,
                        "this program cannot be a node of a cluster without the SQL library")
                .with_hint("Include <phantomdb/sql.hpp> and link phantomdb::sql.");
        }
        auto node = detail::open_cluster_node(location, options.cluster);
        return {std::move(node), options, shapes};
    }
    if (remote_database::connect != nullptr && is_url) {
        open_options resolved = options;
        auto remote = remote_database::connect(location, resolved, shapes);
        untyped_database db;
        db.shared_ = std::make_shared<state>(nullptr, std::move(resolved), shapes);
        db.shared_->remote = std::move(remote);
        return db;
    }
    return {data_directory::open(location), options, shapes};
}

void untyped_database::require_open() const {
    if (!shared_) raise(errc::object_not_in_prerequisite_state, "the database object has been moved from");
}

untyped_work untyped_database::begin(mvcc::isolation level) const {
    if (auto* const server = remote()) return server->begin(level);
    mvcc::transaction_options how;
    how.level = level;
    how.synchronous = shared_->options.synchronous_commit;
    how.lock_timeout = shared_->options.lock_timeout;
    std::shared_ptr<data_directory> node;
    auto const& directory = shared_->serving(simulation_hooks::purpose::transaction, node);
    auto& parts = directory->parts();
    std::optional<exec::sql_transaction> begun;
    auto catalog =
        detail::catch_up_for_transaction(parts, level)
            ? parts.catalog->pair_with_snapshot(nullptr, [&] { begun.emplace(detail::begin_routed(parts, how)); })
            : detail::begin_at_fixed_time(parts, how, begun);
    auto bound = shared_->binding->over(*catalog);
    return untyped_work(std::make_unique<untyped_work::engine>(directory, shared_->binding, std::move(bound),
                                                               std::move(catalog), std::move(*begun)));
}

void untyped_database::transact(mvcc::isolation level, function_ref<void(untyped_work&&)> attempt) const {
    if (auto* const server = remote()) return server->transact(level, attempt);
    constexpr int most_retries = 100;
    for (int retries = 0;; ++retries) {
        try {
            attempt(begin(level));
            return;
        } catch (error const& e) {
            bool again = e.code == errc::serialization_failure || e.code == errc::deadlock_detected;
            if (!again || retries == most_retries) throw;
        }
        if (auto const& simulation = shared_->directory->parts().simulation) simulation->pause_before(retries);
        else detail::pause_before(retries);
    }
}

void untyped_database::find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) const {
    require_open();
    if (shared_->remote) return shared_->remote->find(table, key, use);
    std::shared_ptr<data_directory> node;
    auto& parts = shared_->serving(simulation_hooks::purpose::single_read, node)->parts();
    if (node) detail::before_find(parts, table, key);
    shared_->reading(parts, [&](exec::sql_view const& view, std::shared_ptr<bound_schema const> const& bound) {
        detail::find_row(bound->of(table), view, key, use);
    });
}

void untyped_database::read(array_view<table_shape const*> tables, std::span<schema::table_layout const*> layouts,
                            statement_sink use, array_view<query::text_uses> uses) const {
    require_open();
    if (shared_->remote) detail::refuse_embedded_plan();
    std::shared_ptr<data_directory> node;
    auto& parts = shared_->serving(simulation_hooks::purpose::single_read, node)->parts();
    if (node) parts.simulation->before_read(tables, {});
    // By value: `use` may come back here through a function of the caller, and see a newer catalog.
    shared_->reading(parts, [&](exec::sql_view view, std::shared_ptr<bound_schema const> bound) {
        detail::put_layouts(*bound, tables, uses, layouts);
        exec::statement_view const statement(std::move(view));
        auto random = detail::fresh_random(parts);
        detail::use_statement(statement, *bound, parts, random, parts.clock(), use);
    });
}

void untyped_database::checkpoint() const {
    if (auto* const server = remote()) server->checkpoint();
    else directory()->checkpoint();
}

std::shared_ptr<void> const& untyped_database::async_pool(std::shared_ptr<void> (*make)(open_options const&)) const {
    require_open();
    std::lock_guard const hold(shared_->async_mutex);
    if (!shared_->async_pool) shared_->async_pool = make(shared_->options);
    return shared_->async_pool;
}

remote_database* untyped_database::remote() const {
    require_open();
    return shared_->remote.get();
}
std::shared_ptr<data_directory> const& untyped_database::directory() const {
    if (remote() != nullptr) detail::refuse_on_server();
    return shared_->directory;
}
database_place const& untyped_database::place() const {
    require_open();
    return shared_->binding->place();
}

}  // namespace phantomdb
