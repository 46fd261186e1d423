/// @file Rewrites blocks with their deltas.
#pragma once

#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/postings/block_format.hpp>
#include <phantomdb/table/postings/packer.hpp>
#include <phantomdb/table/postings/seekable_scan.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <chrono>
#include <thread>

namespace phantomdb::postings {

namespace {

/// Folds the deltas of one term at a time. `view` has none of the transaction's writes.
class term_packer {
public:
    term_packer(exec::sql_transaction& transaction, exec::sql_view const& view, schema::object_id index, bool is_scored)
        : transaction_(transaction), view_(view), index_(index), is_scored_(is_scored) {}

    void pack(std::string_view term, std::span<delta const> changes) {
        memory_.reset();
        prefix_ = store_key(index_, section::blocks, term);
        counts_documents_ = is_scored_ && term == document_term;
        std::string const end = after_fields(prefix_);
        auto backward = view_.scan_backward(prefix_, end);
        storage::slice last;
        if (!backward.next(last)) {
            apply_deltas({}, changes, pending_);
            return flush(block_capacity);
        }
        if (!(last_row(last.key) < changes.front().entry.row)) pack_inner_blocks(changes, last.key);
        if (changes.empty() && pending_.empty()) return;
        absorb(last.key, last.value, changes);
        // Most tables grow at their end, so these blocks are filled completely.
        flush(block_capacity);
    }

private:
    row_id last_row(std::string_view key) const { return row_id::of(key.substr(prefix_.size())); }
    std::string key_of(delta const& change) const {
        std::string key = prefix_;
        change.entry.row.append_to(key);
        return key;
    }

    /// Takes the changes that belong before the last block. A block that becomes small joins its successor.
    void pack_inner_blocks(std::span<delta const>& changes, std::string_view last_key) {
        seekable_scan blocks(view_, key_of(changes.front()), std::string(last_key));
        while (blocks.is_valid()) {
            row_id const last = last_row(blocks.key());
            std::size_t count = 0;
            while (count < changes.size() && !(last < changes[count].entry.row)) ++count;
            absorb(blocks.key(), blocks.value(), changes.first(count));
            changes = changes.subspan(count);
            blocks.next();
            if (pending_.size() < block_capacity / 4) continue;
            std::size_t const parts = (pending_.size() + block_capacity - 1) / block_capacity;
            flush((pending_.size() + parts - 1) / parts);
            if (changes.empty()) return;
            blocks.seek(key_of(changes.front()));
        }
    }

    void absorb(std::string_view key, std::string_view block, std::span<delta const> changes) {
        read_block(block, last_row(key), stored_, memory_);
        apply_deltas(stored_, changes, pending_);
        transaction_.erase(key);
        update_totals(stored_, {});
    }
    void flush(std::size_t capacity) {
        auto const put = [&](std::string_view key, std::string_view value) { transaction_.put(key, value); };
        write_blocks(prefix_, pending_, is_scored_, put, capacity);
        update_totals({}, pending_);
        pending_.clear();
    }
    void update_totals(std::span<posting const> removed, std::span<posting const> added) {
        if (!counts_documents_) return;
        std::string const key = store_key(index_, section::totals);
        corpus_totals totals;
        if (auto const stored = transaction_.get(key)) totals = corpus_totals::of(*stored);
        totals.replace(removed, added);
        transaction_.put(key, totals.bytes());
    }

    exec::sql_transaction& transaction_;
    exec::sql_view const& view_;
    schema::object_id index_;
    bool is_scored_, counts_documents_ = false;
    std::string prefix_;
    arena memory_;
    std::vector<posting> stored_, pending_;
};

}  // namespace

void throttle(exec::sql_transaction const& transaction, schema::object_id index, std::string_view key,
              std::size_t deltas, std::uint64_t weight) {
    constexpr std::uint64_t deltas_per_look = 4096, max_pause_ms = 50;
    if ((codec::hash64(key) + transaction.id()) % deltas_per_look >= deltas * weight) return;
    exec::sql_view const view = transaction.latest_view();
    if (!view.is_reachable(storage::object_prefix(index), storage::object_end(index))) return;
    std::uint64_t const excess = backlog_of(view, index) * weight / backlog_limit;
    if (excess > 0) std::this_thread::sleep_for(std::chrono::milliseconds(std::min(10 * excess, max_pause_ms)));
}

std::size_t packer::fold(exec::sql_transaction& transaction, exec::sql_view const& view, seekable_scan& deltas,
                         std::size_t limit) {
    term_packer terms(transaction, view, index_, is_scored_);
    std::size_t count = 0;
    std::vector<delta> changes;
    for (arena memory; deltas.is_valid() && count < limit; memory.reset()) {
        std::string const term(term_of(deltas.key()));
        changes.clear();
        for (; deltas.is_valid() && count < limit && deltas.key().substr(section_bytes).starts_with(term);
             deltas.next()) {
            changes.push_back(delta::of(deltas.key().substr(section_bytes + term.size()), deltas.value(), memory));
            transaction.record_read(deltas.key());
            transaction.erase(deltas.key());
            ++count;
        }
        terms.pack(term, changes);
    }
    return count;
}

packer::outcome packer::step(exec::sql_transaction transaction, function_ref<bool()> is_current) {
    if (!transaction.lock(exec::table_lock_key(table_), mvcc::lock_mode::key_share, mvcc::lock_wait::skip) ||
        !transaction.lock(store_key(index_, section::totals), mvcc::lock_mode::update, mvcc::lock_wait::skip))
        return outcome::busy;
    transaction.take_first_snapshot(mvcc::isolation::serializable);
    if (!is_current()) return outcome::busy;
    exec::sql_view const view = transaction.untracked_view();
    seekable_scan deltas(view, position_, store_key(index_, section::blocks));
    std::size_t const count = fold(transaction, view, deltas, batch_);
    if (count > 0) transaction.erase(mvcc::notice_prefix(mvcc::notice_kind::packing));
    try {
        transaction.commit();
        packed_ += count;
        batch_ = std::min(batch_ * 2, max_batch);
    } catch (error const& failure) {
        if (failure.code != errc::serialization_failure) throw;
        // Smaller batches isolate a row that changes all the time. Its delta is left for a later pass.
        batch_ = std::max<std::size_t>(count / 4, 1);
        if (count > 1) return outcome::more;
    }
    if (!deltas.is_valid()) return outcome::done;
    position_ = deltas.key();
    return outcome::more;
}

}  // namespace phantomdb::postings
