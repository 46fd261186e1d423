/// @file Defines `published_catalog`: the newest committed catalog of a database, kept in step with its store.
///
/// A commit of DDL becomes visible in the store some time before its session is done with it. Any thread that finds the store
/// ahead publishes the catalog itself (`catch_up`), so no thread depends on the progress of the committing one.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/catalog_records.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::exec {

/// Owned by a `stored_catalog`. Thread-safe. No mutex is held during a commit: the longest wait is for the catalog's records to
/// be read.
class published_catalog {
public:
    using shared = std::shared_ptr<schema::catalog const>;
    using system_objects = std::function<void(schema::catalog_edit&)>;

    /// `newest` returns what is committed now. `add_system` adds objects that are not stored, and may be empty. There is no
    /// catalog until the first `reload`.
    published_catalog(std::function<sql_view()> newest, system_objects add_system)
        : newest_(std::move(newest)), add_system_(std::move(add_system)) {}

    /// The key that every change of the catalog writes.
    static std::string header_key() { return schema::record_key(schema::record_kind::header, 0); }

    shared current() const {
        std::lock_guard const hold(current_mutex_);
        return current_;
    }
    std::uint64_t version() const { return version_.load(std::memory_order_acquire); }

    /// Publishes what the store holds, unless that version is published. Returns the stored header, or nothing for an empty store.
    std::optional<schema::catalog_header> reload() {
        std::lock_guard const hold(publishing_mutex_);
        return publish_stored(newest_());
    }

    /// Returns the catalog that belongs to the store's newest state at some moment during the call.
    shared catch_up() {
        std::lock_guard const hold(publishing_mutex_);
        sql_view const view = newest_();
        if (view.base().get(header_key())->lsn > published_lsn_) publish_stored(view);
        return current();
    }

    /// Names the catalog of a commit that is under way; null withdraws it. Once the store has its version, this object is
    /// published in place of a copy read from the store, because transactions compare descriptors by address.
    void stage(shared next) {
        std::lock_guard const hold(publishing_mutex_);
        staged_ = std::move(next);
    }
    /// Publishes the staged catalog, which was committed at `lsn`.
    void publish_staged(storage::lsn_type lsn) {
        std::lock_guard const hold(publishing_mutex_);
        publish(std::exchange(staged_, nullptr));
        if (lsn > published_lsn_) published_lsn_ = lsn;
    }

    /// Adds objects that are not stored, now as `next_version` and whenever the catalog is read again.
    void add_system(system_objects add, std::uint64_t next_version) {
        std::lock_guard const hold(publishing_mutex_);
        add_system_ = std::move(add);
        schema::catalog_edit edit(*current());
        add_system_(edit);
        publish(std::move(edit).finish(next_version));
    }

    /// Calls `observer` with the current catalog and each later one, in place of any earlier observer. It must not throw or block.
    void observe(std::function<void(schema::catalog const&)> observer) {
        std::lock_guard const hold(publishing_mutex_);
        observer_ = std::move(observer);
        observer_(*current());
    }

private:
    std::optional<schema::catalog_header> publish_stored(sql_view const& view);

    shared load(sql_view const& view, std::uint64_t stored_version) const;

    /// Puts the descriptor of `known` into `edit` if its record has not been written since. Transactions tell by the address of a
    /// descriptor whether it has changed, and must not fail because another node has changed another object.
    bool keep_unchanged(sql_view const& view, storage::slice const& record, schema::catalog const& known,
                        schema::catalog_edit& edit) const;

    void publish(shared next) {
        std::uint64_t const next_version = next->version();
        if (observer_) observer_(*next);
        std::lock_guard const hold(current_mutex_);
        current_ = std::move(next);
        version_.store(next_version, std::memory_order_release);
    }

    std::function<sql_view()> const newest_;

    std::mutex publishing_mutex_;  // guards the next four members; taken before `current_mutex_`
    system_objects add_system_;
    std::function<void(schema::catalog const&)> observer_;
    shared staged_;
    storage::lsn_type published_lsn_ = 0;  // `current_` has every record up to here

    mutable std::mutex current_mutex_;
    shared current_;
    std::atomic<std::uint64_t> version_{0};
};

}  // namespace phantomdb::exec
