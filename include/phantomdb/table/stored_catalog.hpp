/// @file Defines `stored_catalog`: the catalog of an open database, kept in its store and shared by its sessions.
///
/// 1. The newest committed catalog is published as an immutable value (table/published_catalog.hpp); readers just take it.
/// 2. A transaction that changes the catalog works on catalogs of its own, one a statement, whose records are ordinary writes of the
///    transaction (`write`). It locks what it changes (table/definition_locks.hpp); others may change other objects meanwhile,
///    so that it has to know which are its own (`own_definitions`).
/// 3. Its commit makes the data visible and then publishes the newest catalog with these objects. `pair_with_snapshot` returns a
///    snapshot and a catalog from the same side of this step, and does not wait for the commit.
/// 4. Where other processes write as well (a group of nodes), what they have changed comes in by `follow`, in the same way. So do
///    the definitions of a remote transaction: the leader gives it ids, and commits it as one of its own (`commit_for_another_node`).
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/catalog_records.hpp>
#include <phantomdb/table/published_catalog.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// What a transaction has defined so far.
struct own_definitions {
    std::shared_ptr<schema::catalog const>
        base;  ///< committed by others; the transaction's catalog is this, but for `objects`
    schema::changed_objects objects;

    explicit operator bool() const { return !objects.empty(); }
};

/// Thread-safe.
class stored_catalog {
public:
    using shared = std::shared_ptr<schema::catalog const>;

    /// Reads the catalog; an empty store gets the role `postgres` and the databases `postgres` and `template1`, each with a
    /// schema `public`. `begin` begins transactions, and is kept; `add_system` may add objects that are not stored.
    explicit stored_catalog(std::function<sql_transaction()> const& begin,
                            published_catalog::system_objects add_system = {});

    /// Adds objects that are not stored, now and whenever the catalog is read again. As of `add_system` above, for who comes later.
    void add_system(published_catalog::system_objects add);

    /// The key that every change of the catalog writes.
    static std::string change_key() { return published_catalog::header_key(); }

    /// Calls `apply`, which makes visible what another process has done to the catalog among other things, and publishes what the
    /// store then says.
    template <class Apply>
    void follow(Apply const& apply) {
        change_in_progress const changing(*this);
        apply();
        reload();
    }

    /// See `published_catalog::observe`.
    void observe(std::function<void(schema::catalog const&)> observer) { published_->observe(std::move(observer)); }

    /// The newest committed catalog.
    shared current() const { return published_->current(); }
    std::uint64_t version() const { return published_->version(); }
    /// The version of the catalog that is visible in the store. A transaction that has just got a lock from a commit of DDL needs
    /// this one, because locks are released before the committing session publishes its catalog.
    std::uint64_t settled_version() const { return is_changing() ? published_->catch_up()->version() : version(); }
    /// The catalog of that version.
    shared settled() const { return is_changing() ? published_->catch_up() : current(); }

    /// Calls `take_snapshot`, possibly several times, and returns the catalog that belongs to the last snapshot. `known`, if still
    /// the newest, is given back without a lock.
    template <class TakeSnapshot>
    shared pair_with_snapshot(shared const& known, TakeSnapshot&& take_snapshot) const {
        if (std::uint64_t const before = commits_.load(std::memory_order_acquire); before % 2 == 0) {
            shared now = known && known->version() == version() ? known : current();
            take_snapshot();
            if (commits_.load(std::memory_order_acquire) == before) return now;
        }
        return pair_during_change(take_snapshot);
    }

    /// The same for a transaction that may have definitions of its own: gives `known`, its catalog, or the next one, where others have
    /// defined something since.
    template <class TakeSnapshot>
    shared pair_with_snapshot(shared const& known, own_definitions& own, TakeSnapshot&& take_snapshot) {
        if (!own) return pair_with_snapshot(known, take_snapshot);
        shared newest = pair_with_snapshot(own.base, take_snapshot);
        if (newest == own.base) return known;
        own.base = std::move(newest);
        return joined(*own.base, *known, own.objects, new_version());
    }

    /// The same for those who only need to know whether the catalog is still the one of `known_version`: calls
    /// `take_snapshot` and answers whether it was at that moment. Lock-free unless DDL is being committed.
    template <class TakeSnapshot>
    bool is_still(std::uint64_t known_version, TakeSnapshot&& take_snapshot) const {
        std::uint64_t const before = commits_.load(std::memory_order_acquire);
        if (version() != known_version) return false;
        if (before % 2 == 0) {
            take_snapshot();
            if (commits_.load(std::memory_order_acquire) == before) return true;
        }
        return pair_during_change(take_snapshot)->version() == known_version;
    }

    // --- for those who change it

    /// The first of `count` ids in a row.
    schema::object_id new_id(schema::object_id count = 1);
    /// The same for `transaction`, which may be remote.
    schema::object_id new_id(sql_transaction& transaction, schema::object_id count);
    /// The same, none of them below `least`.
    schema::object_id new_id_from(schema::object_id least, schema::object_id count) {
        raise(next_id_, least);
        return new_id(count);
    }

    /// For a catalog that is not committed yet. What is compiled is kept by version, so no two catalogs of a process may share one.
    std::uint64_t new_version() { return new_public_version() | private_versions_.load(std::memory_order_relaxed); }
    /// Other nodes publish versions, too: from now on those of `new_version` are of a range of their own.
    void share_with_other_nodes() { private_versions_ = std::uint64_t{1} << 62; }

    /// Writes the records of the objects that changed since `before` into the transaction, with those that tell the store
    /// which engine keeps them, and the starts and ends of their feeds.
    static void write(sql_transaction& transaction, schema::catalog const& before, schema::catalog const& next,
                      schema::changed_objects const& changes);

    /// Commits `ahead`, which writes for another transaction, with a word on which ids are taken: they are not given out again, neither after
    /// a crash nor by who leads next.
    void commit_ahead(sql_transaction& ahead);

    /// For a transaction that has records of the catalog among its writes, and no catalog of its own: calls `commit`, which commits it,
    /// and publishes what the store then says.
    template <class Commit>
    void commit_records(sql_transaction& transaction, Commit const& commit) {
        follow([&] {
            write_header(transaction, new_public_version());
            commit();
        });
    }

    /// On the leader, for the batch of a remote transaction: adds the header, and calls `commit`. If it `defines` something, publishes
    /// what the store then says; else it only claims ids, as `commit_ahead` does.
    template <class Commit>
    void commit_for_another_node(storage::write_batch& batch, bool defines, Commit const& commit) {
        auto const commit_as = [&](std::uint64_t version) {
            write_header(batch, version);
            commit();
        };
        if (defines) return follow([&] { commit_as(new_public_version()); });
        std::lock_guard hold(commit_mutex_);
        commit_as(version());
    }

    /// Commits a transaction that changed the catalog, and publishes what it made of it: `next`, with what others have defined since.
    /// Throws what `commit` throws; then nothing is published.
    void commit(sql_transaction& transaction, shared next, own_definitions const& own);

private:
    /// Keeps other changes of the catalog out, and tells readers that the store may be ahead of the published catalog.
    class change_in_progress {
    public:
        explicit change_in_progress(stored_catalog& owner) : hold_(owner.commit_mutex_), counter_(owner.commits_) {
            counter_.fetch_add(1, std::memory_order_acq_rel);
        }
        ~change_in_progress() { counter_.fetch_add(1, std::memory_order_acq_rel); }

    private:
        std::lock_guard<std::mutex> const hold_;
        std::atomic<std::uint64_t>& counter_;
    };

    bool is_changing() const { return commits_.load(std::memory_order_acquire) % 2 != 0; }

    /// The store only moves forward, so a snapshot between two states with the same catalog has that catalog, too.
    [[gnu::cold]] shared pair_during_change(function_ref<void()> take_snapshot) const;

    static sql_view committed_view(sql_transaction transaction);

    /// Returns false for an empty store.
    bool reload();

    std::uint64_t new_public_version() { return next_version_.fetch_add(1); }
    template <class Writes>
    void write_header(Writes& into, std::uint64_t version) const {
        into.put(change_key(), codec::pack(schema::catalog_header{version, next_id_.load()}));
    }
    /// What is committed, with what a transaction has made of some objects.
    static shared joined(schema::catalog const& committed, schema::catalog const& own,
                         schema::changed_objects const& objects, std::uint64_t version);

    template <class T>
    static void raise(std::atomic<T>& number, T least) {
        for (T now = number.load(); now < least && !number.compare_exchange_weak(now, least);) {
        }
    }

    // Object ids as PostgreSQL has them, where it has fixed ones.
    static void found_empty(schema::catalog_edit& edit);

    std::unique_ptr<published_catalog> const published_;
    std::atomic<std::uint64_t> next_version_{1}, private_versions_{0};
    std::atomic<schema::object_id> next_id_{schema::first_user_id};
    std::mutex commit_mutex_;                // held by writers of the catalog only
    std::atomic<std::uint64_t> commits_{0};  // odd while a change is being committed
};

}  // namespace phantomdb::exec
