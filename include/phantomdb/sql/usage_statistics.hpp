/// @file Defines `usage_statistics`: what all sessions have counted since the instance was opened. Behind pg_stat_*.
#pragma once

#include <phantomdb/sql/table_changes.hpp>
#include <phantomdb/table/relation_usage.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

namespace phantomdb::sql {

/// Of one table or index.
struct relation_statistics : exec::relation_usage {
    std::uint64_t modified_since_analyze = 0, inserted_since_vacuum = 0;
    std::int64_t last_vacuum = 0, last_analyze = 0;  ///< µs since 2000-01-01 UTC; 0: never
    std::uint64_t vacuums = 0, analyzes = 0;
    std::int64_t last_sample = 0;  ///< that a plan asked for
    std::uint64_t samples = 0;
    std::uint64_t replaced = 0;  ///< rows updated or deleted by commits since the last checkpoint, VACUUM or TRUNCATE
    std::uint64_t checkpoints = 0;  ///< that there had been when the last of them was counted
    std::uint64_t truncated = 0;    ///< of what the engine counts as buried, so much a TRUNCATE has erased
};

/// Of one database.
struct database_statistics {
    std::uint64_t commits = 0, rollbacks = 0, sessions = 0, temp_files = 0, temp_bytes = 0;
    std::uint64_t rows_read = 0, rows_fetched = 0, hits = 0, reads = 0, inserted = 0, updated = 0, deleted = 0;
    std::int64_t reset_at = 0;
};

/// Thread-safe. Counts are in memory; opening begins at zero.
class usage_statistics {
public:
    /// Adds what a session counted. `is_index(id)` tells indexes from tables.
    template <class IsIndex>
    void add(schema::object_id database, exec::usage_counters::by_relation const& counted, IsIndex const& is_index) {
        std::lock_guard hold(mutex_);
        database_statistics& all = databases_[database];
        for (auto const& [id, more] : counted) {
            relation_statistics& one = relations_[id];
            one += more;
            one.modified_since_analyze += more.inserted + more.updated + more.deleted;
            one.inserted_since_vacuum += more.inserted;
            (is_index(id) ? all.rows_fetched : all.rows_read) += more.rows_read;
            all.hits += more.hits;
            all.reads += more.reads;
            all.inserted += more.inserted;
            all.updated += more.updated;
            all.deleted += more.deleted;
        }
    }
    void session_began(schema::object_id database) {
        std::lock_guard hold(mutex_);
        ++databases_[database].sessions;
    }
    void spilled(schema::object_id database, std::uint64_t file_bytes) {
        std::lock_guard hold(mutex_);
        ++databases_[database].temp_files;
        databases_[database].temp_bytes += file_bytes;
    }
    void committed(schema::object_id database) {
        std::lock_guard hold(mutex_);
        ++databases_[database].commits;
    }
    void rolled_back(schema::object_id database) {
        std::lock_guard hold(mutex_);
        ++databases_[database].rollbacks;
    }
    /// A commit has done this to tables; there have been so many checkpoints. As in PostgreSQL a table that was truncated has no dead
    /// rows, nor any inserted since its VACUUM, but those of the same transaction that came after.
    void changed(std::map<schema::object_id, table_changes> const& tables, std::uint64_t checkpoints) {
        std::lock_guard hold(mutex_);
        for (auto const& [table, more] : tables) {
            relation_statistics& one = relations_[table];
            if (one.checkpoints != checkpoints || more.truncated) one.replaced = 0;
            one.checkpoints = checkpoints;
            one.replaced += more.replaced;
            if (!more.truncated) continue;
            one.inserted_since_vacuum = more.inserted;
            one.truncated = more.buried - std::min(more.buried, more.replaced);
        }
    }
    /// Old versions of a table's rows. An engine that keeps them among the others until it merges them away has counted them
    /// (`buried`); elsewhere they lie aside until the next checkpoint (or as long as a snapshot sees them, which nobody counts by
    /// table), and commits count them.
    std::uint64_t dead_rows(schema::object_id table, std::optional<std::uint64_t> buried, std::uint64_t checkpoints) {
        std::lock_guard hold(mutex_);
        auto const found = relations_.find(table);
        if (found == relations_.end()) return buried.value_or(0);
        relation_statistics& one = found->second;
        if (!buried) return one.checkpoints == checkpoints ? one.replaced : 0;
        one.truncated = std::min(one.truncated, *buried);  // merged away since
        return *buried - one.truncated;
    }
    void vacuumed(schema::object_id table, std::int64_t now) {
        std::lock_guard hold(mutex_);
        relation_statistics& one = relations_[table];
        one.replaced = 0;
        one.last_vacuum = now;
        ++one.vacuums;
        one.inserted_since_vacuum = 0;
    }
    void analyzed(schema::object_id table, std::int64_t now) {
        std::lock_guard hold(mutex_);
        relation_statistics& one = relations_[table];
        one.last_analyze = now;
        ++one.analyzes;
        one.modified_since_analyze = 0;
    }
    void sampled(schema::object_id table, std::int64_t now) {
        std::lock_guard hold(mutex_);
        relation_statistics& one = relations_[table];
        one.last_sample = now;
        ++one.samples;
        one.modified_since_analyze = 0;
    }
    /// Back to zero: a database with all that `is_its(relation)` says is in it.
    template <class IsIts>
    void reset(schema::object_id database, std::int64_t now, IsIts const& is_its) {
        std::lock_guard hold(mutex_);
        databases_[database] = {};
        databases_[database].reset_at = now;
        std::erase_if(relations_, [&](auto const& one) { return is_its(one.first); });
    }
    void forget(schema::object_id relation) {
        std::lock_guard hold(mutex_);
        relations_.erase(relation);
    }

    /// Rows inserted, updated and deleted so far.
    std::uint64_t changes(schema::object_id table) const {
        std::lock_guard hold(mutex_);
        auto const found = relations_.find(table);
        if (found == relations_.end()) return 0;
        return found->second.inserted + found->second.updated + found->second.deleted;
    }
    relation_statistics relation(schema::object_id id) const {
        std::lock_guard hold(mutex_);
        auto found = relations_.find(id);
        return found == relations_.end() ? relation_statistics{} : found->second;
    }
    database_statistics database(schema::object_id id) const {
        std::lock_guard hold(mutex_);
        auto found = databases_.find(id);
        return found == databases_.end() ? database_statistics{} : found->second;
    }

private:
    mutable std::mutex mutex_;
    std::map<schema::object_id, relation_statistics> relations_;
    std::map<schema::object_id, database_statistics> databases_;
};

}  // namespace phantomdb::sql
