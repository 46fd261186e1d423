/// @file Defines `index_build`: how the entries of an index get into the store. Private to the library.
///
/// 1. Those of a small index are writes of the transaction that makes it.
/// 2. Those of a large one would not fit into memory. Nobody looks at them before the catalog names the index, so they are committed
///    ahead, some megabytes at a time, by transactions of their own.
/// 3. A record says meanwhile that the index is unfinished. The transaction that makes the index locks it, and erases it with
///    its commit. Where there is none, whoever finds the record unlocked erases the entries: the session, the next one to build a
///    large index, or opening the database.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// Erases by `transaction`, a new one, what there is of indexes that did not come to be: of all with a record that nobody is building, or
/// only of `some`. Throws as a commit does.
inline void erase_unfinished(exec::sql_transaction transaction, std::vector<schema::object_id> const* some = nullptr) {
    for (schema::object_id index : exec::unfinished_indexes(transaction.view())) {
        if (some != nullptr && std::ranges::find(*some, index) == some->end()) continue;
        std::string const record = exec::unfinished_index_key(index);
        if (!transaction.lock(record, mvcc::lock_mode::update, mvcc::lock_wait::skip) || !transaction.latest(record))
            continue;
        transaction.erase_span(storage::object_prefix(index), storage::object_end(index));
        transaction.erase(codec::engine_record_key(index));
        if (transaction.latest(cluster::place_key(index))) transaction.erase(cluster::place_key(index));
        transaction.erase(record);
    }
    transaction.commit();
}

class index_build {
public:
    /// `rows`: about how many entries there will be. `is_new`: this transaction has written nothing under the index's id.
    index_build(session_context& session, schema::index_descriptor const& index, std::uint64_t rows, bool is_new)
        : index_build(session, index.id, index.method, is_new && rows >= many) {}
    /// For the keys of any new object, those of a table too.
    index_build(session_context& session, schema::object_id object, schema::engine method, bool commits_ahead)
        : session_(session) {
        // At the higher levels the transaction itself would not see what was committed since its snapshot.
        if (!commits_ahead || session.level != mvcc::isolation::read_committed) {
            writer_.emplace(session.writing(*session.transaction()));
            return;
        }
        if (session.unfinished.empty()) erase_unfinished(session.begin_apart());
        session.unfinished.push_back(object);
        session.transaction()->lock(exec::unfinished_index_key(object));
        session.transaction()->erase(exec::unfinished_index_key(object));
        begin_part();
        part_->put(exec::unfinished_index_key(object), {});
        // Nodes keep or drop the entries as they are committed, so the map has to say now where they belong.
        if (auto const root = session.transaction()->latest(cluster::place_key(object)))
            part_->put(cluster::place_key(object), *root);
        if (method != schema::engine::btree)
            part_->put(codec::engine_record_key(object), codec::engine_record_value(method));
    }

    void add(schema::table_layout const& layout, std::size_t index, std::string_view row_key,
             schema::row_reference row) {
        count(writer_->add_index_entry(layout, index, row_key, row));
    }
    /// Adds an entry as it is, without a check for duplicates.
    void put(std::string_view key, std::string_view bytes) {
        (part_ ? *part_ : *session_.transaction()).put(key, bytes);
        count(key.size() + bytes.size());
    }
    void finish() {
        if (!part_) return;
        end_part();
        session_.transaction()->refresh_snapshot();
    }

private:
    static constexpr std::uint64_t many = 100'000;
    static constexpr std::size_t bytes_at_once = std::size_t{2} << 20;  // a commit cannot be cancelled

    void count(std::size_t bytes) {
        bytes_ += bytes;
        if (!part_ || bytes_ < bytes_at_once) return;
        end_part();
        begin_part();
    }
    void begin_part() {
        mvcc::transaction_options how;
        how.synchronous = false;  // the log is in order: the commit that names the index makes all of it durable
        part_.emplace(session_.begin_apart(how));
        if (part_->leader_epoch() != session_.transaction()->leader_epoch())
            throw error(errc::serialization_failure, "leadership of the cluster has moved while the index was built")
                .with_hint("Run the transaction again on the new leader.");
        writer_.emplace(session_.writing(*part_));
        bytes_ = 0;
    }
    void end_part() {
        writer_.reset();
        if (std::exchange(is_first_, false)) session_.shared.catalog.commit_ahead(*part_);
        else part_->commit();
    }

    session_context& session_;
    std::optional<exec::sql_transaction> part_;
    std::optional<exec::table_writer> writer_;
    std::size_t bytes_ = 0;
    bool is_first_ = true;
};

}  // namespace phantomdb::sql
