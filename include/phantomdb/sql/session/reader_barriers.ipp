#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/reader_barriers.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql {

namespace {

/// Table 0 stands for all tables.
std::string barrier_lock_key(schema::object_id table) {
    std::string key;
    schema::append_id(key, schema::lock_names_id);
    schema::append_id(key += "readers", table);
    return key;
}

/// A transaction for tests of locks, so that the session's own transaction is not tied to the current leader.
exec::sql_transaction begin_barrier_test(session_context& session) {
    mvcc::transaction_options options;
    options.may_be_remote = session.shared.replica != nullptr;
    options.leader_timeout_ms = static_cast<std::uint32_t>(session.settings.active().cluster_timeout_ms);
    options.lock_timeout = std::chrono::milliseconds(session.settings.active().lock_timeout_ms);
    options.cancel = &session.cancel;
    return session.shared.shard->begin(options);
}

/// Takes a lock and releases it at once. Returns false if `wait` is `skip` and another transaction has the lock.
bool passes_lock(exec::sql_transaction& transaction, std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait) {
    std::size_t const mark = transaction.locks();
    bool const is_granted = transaction.lock(key, mode, wait);
    transaction.release_locks_since(mark);
    return is_granted;
}

}  // namespace

void reader_barriers::raise(session_core& session, schema::object_id table) {
    if (session.transaction()->holds(barrier_lock_key(table), mvcc::lock_mode::update)) return;
    session.transaction()->lock(barrier_lock_key(0), mvcc::lock_mode::key_share);
    session.transaction()->lock(barrier_lock_key(table));
    ++raised_here_;
    if (!session.shared.replica) return;
    exec::sql_transaction notice = session.begin_apart({});
    notice.erase(mvcc::change_counts::notice_key(schema::lock_names_id));
    notice.commit();
}

void reader_barriers::await(session_core& session,
                            std::span<std::shared_ptr<schema::table_descriptor const> const> tables) {
    using enum mvcc::lock_mode;
    std::vector<schema::object_id> stored;
    for (auto const& table : tables) {
        if (table != nullptr && table->id >= schema::first_user_id && !session.context().exclusive.contains(table->id))
            stored.push_back(table->id);
    }
    if (stored.empty()) return;
    std::uint64_t const tested = version();
    exec::sql_transaction test = begin_barrier_test(session);
    if (passes_lock(test, barrier_lock_key(0), update, mvcc::lock_wait::skip)) {
        clear_version_.store(tested, std::memory_order_release);
        stored.clear();
    }
    for (schema::object_id table : stored) {
        if (passes_lock(test, barrier_lock_key(table), key_share, mvcc::lock_wait::skip)) continue;
        // Deadlock detection and pg_locks know the session by its own transaction.
        passes_lock(session.routing().follows ? test : *session.transaction(), exec::table_lock_key(table), key_share,
                    mvcc::lock_wait::block);
    }
    test.commit();
}

}  // namespace phantomdb::sql
