/// @file Defines `index_build`: how the entries of an index get into the store. Private to the library.
///
/// 1. Those of a small index are writes of the transaction that makes it.
/// 2. Those of a large one would not fit into memory. Nobody looks at them before the catalog names the index, so they are committed
///    ahead, some megabytes at a time, by transactions of their own.
/// 3. A record says meanwhile that the index is unfinished. The transaction that makes the index locks it, and erases it with
///    its commit. Where there is none, whoever finds the record unlocked erases the entries: the session, the next one to build a
///    large index, or opening the database.
/// 4. The entries of a large B-tree or hash index are sorted first, so each page is written once and is full.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/codec/column_shape.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/sql/index/abandoned_builds.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/session/worker_quotas.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

class index_build {
public:
    /// `rows`: about how many entries there will be. `is_new`: this transaction has written nothing under the index's id.
    index_build(session_context& session, schema::index_descriptor const& index, std::uint64_t rows, bool is_new)
        : index_build(session, index.id, index.method, is_new && rows >= many) {
        if (rows >= least_sorted_rows) sorted_.emplace(session.facts.spill, -1, maintenance_workers(session));
    }
    /// For the keys of any new object, those of a table too.
    index_build(session_context& session, schema::object_id object, schema::engine method, bool commits_ahead)
        : session_(session) {
        // At the higher levels the transaction itself would not see what was committed since its snapshot.
        if (!commits_ahead || session.modes.level != mvcc::isolation::read_committed) {
            writer_.emplace(session.writing(*session.transaction()));
            return;
        }
        if (session.current.unfinished.empty()) erase_unfinished(session.begin_apart());
        session.current.unfinished.push_back(object);
        session.transaction()->lock(exec::unfinished_index_key(object));
        session.transaction()->erase(exec::unfinished_index_key(object));
        // The entries go to the root group, because no other transaction knows a rule that is not committed.
        if (std::string const rule = cluster::object_rule_key(object); session.transaction()->has_written(rule))
            session.transaction()->erase(rule);
        begin_part();
        part_->put(exec::unfinished_index_key(object), {});
        cluster::keep_off_legacy_shards(*part_, object);
        if (method != schema::engine::btree)
            part_->put(codec::engine_record_key(object), codec::engine_record_value(codec::stored_in(method)));
        if (auto const shape = session.transaction()->latest(codec::shape_record_key(object)))
            part_->put(codec::shape_record_key(object), *shape);
    }

    void add(schema::table_layout const& layout, std::size_t index, std::string_view row_key,
             schema::row_reference row) {
        schema::table_layout::index const& target = layout.indexes[index];
        bool const has_null_key = layout.table->indexes[index].stands_for_primary && schema::needs_row_key(target, row);
        if (!sorted_ || target.has_method() || target.checked_apart || has_null_key)
            return count(writer_->add_index_entry(layout, index, row_key, row));
        if (!session_.layouts.indexed.admit(layout, target, row)) return;
        schema::make_entry_key(key_, target, row, row_key);
        if (target.stores_columns()) sorted_->add(key_, schema::encode_entry_value(target, row, row_key));
        else sorted_->add(key_, row_key.substr(schema::id_bytes));
    }

    /// Writes the entries that `add` has kept for sorting, and reports their count. Throws `unique_violation`.
    void write_sorted(schema::table_layout const& layout, std::size_t index, function_ref<void(std::uint64_t)> report) {
        key_.clear();
        std::uint64_t written = 0;
        for (storage::slice entry; sorted_ && sorted_->next(entry); key_ = entry.key) {
            if (written++ % 1024 == 0) report(written);
            if (entry.key == key_) add_duplicate(layout, index, entry.value);
            else put(entry.key, entry.value);
        }
        sorted_.reset();
    }

    /// Undoes `add`, after `write_sorted`.
    void remove(schema::table_layout const& layout, std::size_t index, exec::keyed_row const& row) {
        writer_->remove_index_entry(layout, index, row);
        count(256);  // A removal may read a page, so it counts for more than its size.
    }

    /// Commits the entries so far, if the build commits ahead.
    void flush() {
        if (!part_) return;
        end_part();
        begin_part();
    }
    /// Adds a row, if the object is a table without indexes, constraints and change feed.
    void insert(schema::table_layout const& layout, schema::row_reference row) {
        std::size_t const key_bytes = writer_->insert(layout, row).size();
        count(key_bytes + writer_->written_row().size());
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
    static constexpr std::uint64_t many = 100'000, least_sorted_rows = 2'000;
    static constexpr std::size_t bytes_at_once = std::size_t{512} << 10;  // a commit cannot be cancelled

    /// The writer finds the equal entry, and reports the values of the row.
    void add_duplicate(schema::table_layout const& layout, std::size_t index, std::string_view entry) {
        std::string const row_key =
            storage::object_prefix(layout.table->id).append(schema::row_key_in(layout.indexes[index], entry));
        std::string const row(*session_.transaction()->get(row_key));
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        layout.decode(row, values, nulls);
        writer_->add_index_entry(layout, index, row_key, {values.data(), nulls.data()});
    }

    void count(std::size_t bytes) {
        bytes_ += bytes;
        if (bytes_ >= bytes_at_once) flush();
    }
    void begin_part() {
        mvcc::transaction_options how;
        // Unsynced parts would pile up, and delay the next commit of another session.
        how.synchronous = session_.settings.active().synchronous_commit;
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
    std::optional<storage::record_sorter> sorted_;
    std::string key_;
    std::size_t bytes_ = 0;
    bool is_first_ = true;
};

}  // namespace phantomdb::sql
