/// @file Defines `stored_catalog`: the catalog of an open database, kept in its store and shared by its sessions.
///
/// 1. The newest committed catalog is published as an immutable value; who only reads takes it and is done.
/// 2. A transaction that changes the catalog works on catalogs of its own, one a statement, whose records are ordinary writes of the
///    transaction (`write`). It locks what it changes (exec/table/definition_locks.hpp); others may change other objects meanwhile,
///    so that it has to know which are its own (`own_definitions`).
/// 3. Its commit makes the data visible and then publishes the newest catalog with these objects. `pair_with_snapshot` sees to it that nobody
///    takes a snapshot from one side of this step and a catalog from the other.
/// 4. Where other processes write as well (a group of nodes), what they have changed comes in by `follow`, in the same way. So do
///    the definitions of a remote transaction: the leader gives it ids, and commits it as one of its own (`commit_for_another_node`).
#pragma once

#include <phantomdb/exec/table/change_feed.hpp>
#include <phantomdb/exec/table/leader_questions.hpp>
#include <phantomdb/exec/table/row_numbers.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/schema/engine_records.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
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
    /// schema `public`. `begin` begins transactions; `add_system` may add objects that are not stored.
    template <class Begin>
    explicit stored_catalog(Begin const& begin, std::function<void(schema::catalog_edit&)> add_system = {})
        : add_system_(std::move(add_system)) {
        schema::catalog const nothing;
        schema::catalog_edit edit(nothing);
        std::optional<schema::catalog_header> header;
        {
            sql_transaction transaction = begin();
            header = load(transaction, edit);
            published_lsn_ = transaction.snapshot_lsn();
        }
        std::uint64_t const version = header ? header->version : 1;
        next_version_ = version + 1;
        if (header) {
            next_id_ = header->next_id;
        } else {
            found_empty(edit);
            sql_transaction transaction = begin();
            write(transaction, nothing, edit.now(), edit.take_changes());
            write_header(transaction, version);
            transaction.commit();
        }
        if (add_system_) add_system_(edit);
        publish(std::move(edit).finish(version));
    }

    /// Adds objects that are not stored, now and whenever the catalog is read again. As of `add_system` above, for who comes later.
    void add_system(std::function<void(schema::catalog_edit&)> add) {
        std::lock_guard hold(commit_mutex_);
        commits_.fetch_add(1, std::memory_order_acq_rel);
        add_system_ = std::move(add);
        schema::catalog_edit edit(*current());
        add_system_(edit);
        publish(std::move(edit).finish(new_public_version()));
        commits_.fetch_add(1, std::memory_order_acq_rel);
    }

    /// The key that every change of the catalog writes.
    static std::string change_key() { return schema::record_key(schema::record_kind::header, 0); }

    /// Calls `apply`, which makes visible what another process has done to the catalog among other things, and publishes what the
    /// store then says.
    template <class Begin, class Apply>
    void follow(Begin const& begin, Apply const& apply) {
        std::lock_guard hold(commit_mutex_);
        commits_.fetch_add(1, std::memory_order_acq_rel);
        try {
            apply();
            sql_transaction transaction = begin();
            schema::catalog const nothing;
            schema::catalog_edit edit(nothing);
            auto const header = load(transaction, edit);
            if (header) {
                raise(next_id_, header->next_id);
                raise(next_version_, header->version + 1);
            }
            if (header && header->version != version()) {
                if (add_system_) add_system_(edit);
                publish(std::move(edit).finish(header->version));
                published_lsn_ = transaction.snapshot_lsn();
            }
        } catch (...) {
            commits_.fetch_add(1, std::memory_order_acq_rel);
            throw;
        }
        commits_.fetch_add(1, std::memory_order_acq_rel);
    }

    /// The newest committed catalog.
    shared current() const {
        std::lock_guard hold(mutex_);
        return current_;
    }
    std::uint64_t version() const { return version_.load(std::memory_order_acquire); }
    /// The version once nothing is being committed. Who has just got a lock from somebody who commits a change of the catalog sees
    /// that change: locks are free a moment before the catalog is published.
    std::uint64_t settled_version() const {
        if (commits_.load(std::memory_order_acquire) % 2 != 0) std::shared_lock const wait(commit_mutex_);
        return version();
    }

    /// The newest catalog, once nothing is being committed.
    shared settled() const {
        settled_version();
        return current();
    }

    /// Calls `take_snapshot` and gives the catalog that was the newest at that moment. `known`, if still the newest, is given
    /// back without a lock.
    template <class TakeSnapshot>
    shared pair_with_snapshot(shared const& known, TakeSnapshot&& take_snapshot) const {
        for (;;) {
            std::uint64_t before = commits_.load(std::memory_order_acquire);
            if (before % 2 == 0) {
                shared now = known && known->version() == version() ? known : current();
                take_snapshot();
                if (commits_.load(std::memory_order_acquire) == before) return now;
            } else {
                std::shared_lock wait(commit_mutex_);  // until the one who commits is done
            }
        }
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
    /// `take_snapshot` and answers whether it was at that moment. Lock-free.
    template <class TakeSnapshot>
    bool is_still(std::uint64_t known_version, TakeSnapshot&& take_snapshot) const {
        std::uint64_t const before = commits_.load(std::memory_order_acquire);
        if (before % 2 != 0 || version() != known_version) return false;
        take_snapshot();
        return commits_.load(std::memory_order_acquire) == before;
    }

    // --- for those who change it

    /// The first of `count` ids in a row.
    schema::object_id new_id(schema::object_id count = 1) { return next_id_.fetch_add(count); }
    /// The same for `transaction`, which may be remote.
    schema::object_id new_id(sql_transaction& transaction, schema::object_id count) {
        if (transaction.choose_leader() == nullptr) return new_id(count);
        // A new leader does not know which ids the last one gave to transactions that are still open here.
        auto const first =
            codec::unpack<schema::object_id>(ask_leader(*transaction.link(), take_object_ids{count, next_id_.load()}));
        raise(next_id_, first + count);
        return first;
    }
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
                      schema::changed_objects const& changes) {
        for (auto [kind, id] : changes) {
            std::string key = schema::record_key(kind, id);
            if (auto record = schema::record_of(next, kind, id)) transaction.put(key, *record);
            else transaction.erase(key);
            if (kind == schema::record_kind::table) {
                schema::change_engine_records(transaction, before.table(id).get(), next.table(id).get());
                change_feed_records(transaction, before.table(id).get(), next.table(id).get());
            }
        }
    }

    /// Commits `ahead`, which writes for another transaction, with a word on which ids are taken: they are not given out again, neither after
    /// a crash nor by who leads next.
    void commit_ahead(sql_transaction& ahead) {
        std::unique_lock hold(commit_mutex_, std::defer_lock);
        if (ahead.choose_leader() == nullptr) hold.lock();  // else the leader writes the header anew
        write_header(ahead, version());
        ahead.commit();
    }

    /// For a transaction that has records of the catalog among its writes, and no catalog of its own: calls `commit`, which commits it,
    /// and publishes what the store then says.
    template <class Begin, class Commit>
    void commit_records(sql_transaction& transaction, Begin const& begin, Commit const& commit) {
        follow(begin, [&] {
            write_header(transaction, new_public_version());
            commit();
        });
    }

    /// On the leader, for the batch of a remote transaction: adds the header, and calls `commit`. If it `defines` something, publishes
    /// what the store then says; else it only claims ids, as `commit_ahead` does.
    template <class Begin, class Commit>
    void commit_for_another_node(storage::write_batch& batch, bool defines, Begin const& begin, Commit const& commit) {
        auto const commit_as = [&](std::uint64_t version) {
            write_header(batch, version);
            commit();
        };
        if (defines) return follow(begin, [&] { commit_as(new_public_version()); });
        std::lock_guard hold(commit_mutex_);
        commit_as(version());
    }

    /// Commits a transaction that changed the catalog, and publishes what it made of it: `next`, with what others have defined since.
    /// Throws what `commit` throws; then nothing is published.
    void commit(sql_transaction& transaction, shared next, own_definitions const& own) {
        if (transaction.choose_leader() != nullptr) return void(transaction.commit());
        std::lock_guard hold(commit_mutex_);
        commits_.fetch_add(1, std::memory_order_acq_rel);
        try {
            if (shared const newest = current(); newest->version() != own.base->version() || private_versions_ != 0)
                next = joined(*newest, *next, own.objects, new_public_version());
            write_header(transaction, next->version());
            published_lsn_ = transaction.commit();
            publish(std::move(next));
        } catch (...) {
            commits_.fetch_add(1, std::memory_order_acq_rel);
            throw;
        }
        commits_.fetch_add(1, std::memory_order_acq_rel);
    }

private:
    std::uint64_t new_public_version() { return next_version_.fetch_add(1); }
    template <class Writes>
    void write_header(Writes& into, std::uint64_t version) const {
        into.put(change_key(), codec::pack(schema::catalog_header{version, next_id_.load()}));
    }
    /// What is committed, with what a transaction has made of some objects.
    static shared joined(schema::catalog const& committed, schema::catalog const& own,
                         schema::changed_objects const& objects, std::uint64_t version) {
        schema::catalog_edit edit(committed);
        edit.take_over(objects, own);
        return std::move(edit).finish(version);
    }

    /// Reads what is stored into `edit`; nothing where the store is empty.
    std::optional<schema::catalog_header> load(sql_transaction& transaction, schema::catalog_edit& edit) const {
        shared const known = current();
        std::optional<schema::catalog_header> header;
        std::string from, to;
        schema::append_id(from, schema::catalog_records_id);
        schema::append_id(to, schema::catalog_records_id + 1);
        auto scan = transaction.view().scan(from, to);
        storage::slice records[64];
        while (std::size_t n = scan.next_chunk(records)) {
            for (std::size_t i = 0; i < n; ++i) {
                if (records[i].key == change_key()) header = codec::unpack<schema::catalog_header>(records[i].value);
                else if (!known || !keep_unchanged(transaction, records[i], *known, edit))
                    schema::load_record(edit, records[i].key, records[i].value);
            }
        }
        return header;
    }
    /// Puts the descriptor of `known` into `edit` if nobody has written its record since. Transactions tell by the address of a descriptor
    /// whether it has changed, and must not fail because another node has defined something else.
    bool keep_unchanged(sql_transaction const& transaction, storage::slice const& record, schema::catalog const& known,
                        schema::catalog_edit& edit) const {
        if (record.key.size() != change_key().size() || transaction.view().base().get(record.key)->lsn > published_lsn_)
            return false;
        auto const kind = static_cast<schema::record_kind>(record.key[schema::id_bytes]);
        schema::object_id const id = storage::object_of(record.key.substr(schema::id_bytes + 1));
        if (schema::record_of(known, kind, id) != record.value) return false;
        edit.take_over({{kind, id}}, known);
        return true;
    }
    template <class T>
    static void raise(std::atomic<T>& number, T least) {
        for (T now = number.load(); now < least && !number.compare_exchange_weak(now, least);) {
        }
    }

    void publish(shared next) {
        std::uint64_t version = next->version();
        std::lock_guard hold(mutex_);
        current_ = std::move(next);
        version_.store(version, std::memory_order_release);
    }

    // Object ids as PostgreSQL has them, where it has fixed ones.
    static void found_empty(schema::catalog_edit& edit) {
        schema::role_descriptor role;
        role.id = 10;
        role.name = "postgres";
        role.superuser = role.creates_roles = role.creates_databases = true;
        role.replicates = role.bypasses_row_security = true;
        edit.put(role);
        struct {
            char const* name;
            schema::object_id id, schema;
        } const databases[] = {{"template1", 1, 2201}, {"postgres", 5, 2200}};
        for (auto const& one : databases) {
            schema::database_descriptor database;
            database.id = one.id;
            database.name = one.name;
            database.is_template = database.name == "template1";
            edit.put(database);
            schema::schema_descriptor home;
            home.id = one.schema;
            home.database = one.id;
            home.name = "public";
            home.access = schema::access_of_public_schema();
            home.comment = schema::comment_of_public_schema;
            edit.put(home);
        }
    }

    std::function<void(schema::catalog_edit&)> add_system_;
    mutable std::mutex mutex_;
    shared current_;
    std::atomic<std::uint64_t> version_{0};
    std::atomic<std::uint64_t> next_version_{1}, private_versions_{0};
    std::atomic<schema::object_id> next_id_{schema::first_user_id};
    mutable std::shared_mutex commit_mutex_;
    storage::lsn_type published_lsn_ = 0;    // `current_` has every record up to here; guarded by `commit_mutex_`
    std::atomic<std::uint64_t> commits_{0};  // odd while a change is being committed
};

}  // namespace phantomdb::exec
