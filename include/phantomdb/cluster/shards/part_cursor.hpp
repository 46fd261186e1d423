/// @file Defines `part_cursor`, which reads a range of keys that lie partly in a local store and partly in fetched pages.
#pragma once

#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/routed_rows.hpp>
#include <phantomdb/value/value.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// Has the keys of [from, to), and a position among them. They are of one object in a store, or a fetched page.
template <class Snapshot>
struct cursor_part {
    std::string from, to;
    std::shared_ptr<Snapshot const> owner{};  ///< It keeps the snapshot of `local` alive, unless the source does.
    std::optional<typename Snapshot::cursor_type> local{};
    std::shared_ptr<fetched_page const> page{};
    std::size_t at = 0;  ///< This is a row of `page`. Before the first row it wraps around.

    bool has_entry() const {
        if (!local) return page != nullptr && at < page->rows.size();
        return local->valid() && local->key() >= from && (to.empty() || local->key() < to);
    }
    std::string_view key() const { return local ? local->key() : page->rows[at].key; }

    /// Makes the part end where the span [first, end) does. The span contains the edge at which the cursor enters.
    void limit_to(std::string const& first, std::string_view end) {
        from = std::max(from, first);
        to = std::string(nearer_end(to, end));
    }
    /// A store's cursor may become invalid at the end of an object, so the part ends there.
    void enter_store(Snapshot const& snapshot, bool is_forward) {
        auto& cursor = local.emplace(snapshot.cursor(from, to));
        is_forward ? cursor.seek(from) : cursor.seek_before(to);
        if (!has_entry() || cursor.key().size() < schema::id_bytes) return;
        std::uint32_t const object = storage::object_of(cursor.key());
        limit_to(storage::object_prefix(object), storage::object_end(object));
    }
    void enter_page(std::shared_ptr<fetched_page const> rows, bool is_forward) {
        page = std::move(rows);
        from = page->from;
        to = page->to;
        at = is_forward ? 0 : page->rows.size() - 1;
    }
};

template <class Snapshot>
class part_source {
public:
    /// `part` has the keys that remain to be read. This narrows it to the first of them, or to the last, and fills it.
    virtual void enter(cursor_part<Snapshot>& part, bool is_forward, std::size_t page_bytes) const = 0;

protected:
    ~part_source() = default;
};

/// Goes from part to part, and enters the next one only when it is asked for an entry there.
template <class Snapshot>
class part_cursor final : public storage::routed_cursor {
public:
    /// `source` and `limits` outlive the cursor.
    part_cursor(part_source<Snapshot> const& source, shard_limits const& limits, std::string_view from,
                std::string_view to)
        : source_(source), limits_(limits), from_(from), to_(to) {}

    std::unique_ptr<routed_cursor> copy() const override {
        auto twin = std::make_unique<part_cursor>(source_, limits_, from_, to_);
        if (part_ != nullptr) twin->part_ = std::make_unique<part>(*part_);
        twin->edge_ = edge_, twin->is_forward_ = is_forward_, twin->is_over_ = is_over_;
        twin->page_bytes_ = page_bytes_;
        return twin;
    }

    bool valid() const override { return settle(); }
    std::string_view key() const override { return settle(), part_->key(); }
    std::string_view value() const override {
        return settle(), part_->local ? part_->local->value() : part_->page->rows[part_->at].value;
    }
    storage::lsn_type lsn() const override {
        return settle(), part_->local ? part_->local->lsn() : part_->page->lsns[part_->at];
    }

    void seek(std::string_view key) override {
        begin_at(std::max<std::string_view>(key, from_), true);
        is_over_ = !to_.empty() && edge_ >= to_;
    }
    void seek_before(std::string_view key) override {
        begin_at(nearer_end(key, to_), false);
        is_over_ = !edge_.empty() && edge_ <= from_;
    }
    void next() override {
        if (turn(true)) part_->local ? part_->local->next() : void(++part_->at);
    }
    void prev() override {
        if (turn(false)) part_->local ? part_->local->prev() : void(--part_->at);
    }

    storage::entry_run next_run(std::string_view to, unsigned most) override {
        if (!has_entry_below(to)) return {};
        return part_->local ? part_->local->next_run(nearer_end(to, part_->to), most) : take_rows(to, most);
    }
    std::size_t next_chunk(std::span<storage::slice> out, std::string_view to) override {
        if (!has_entry_below(to)) return 0;
        if (part_->local) return part_->local->next_chunk(out, nearer_end(to, part_->to));
        auto const rows = take_rows(to, out.size());
        std::ranges::copy(rows, out.begin());
        return rows.size();
    }
    std::size_t prev_chunk(std::span<storage::slice> out, std::string_view from) override {
        if (!turn(false)) return 0;
        if (part_->local) return part_->local->prev_chunk(out, std::max<std::string_view>(from, part_->from));
        std::size_t count = 0;
        while (count < out.size() && part_->has_entry() && part_->key() >= from)
            out[count++] = part_->page->rows[part_->at--];
        return count;
    }

private:
    void begin_at(std::string_view edge, bool is_forward) {
        edge_ = std::string(edge);  // first: it may be borrowed from a part
        is_forward_ = is_forward;
        part_.reset(), left_.reset();
        page_bytes_ = limits_.first_page_bytes;
    }
    /// Before a move: returns true if there is an entry to move from. What earlier calls have lent is no longer needed.
    bool turn(bool is_forward) {
        bool const has_entry = settle();
        left_.reset();
        is_forward_ = is_forward;
        return has_entry;
    }
    bool has_entry_below(std::string_view to) { return turn(true) && (to.empty() || part_->key() < to); }
    std::span<storage::slice const> take_rows(std::string_view to, std::size_t most) {
        auto rows = std::span(part_->page->rows).subspan(part_->at);
        rows = rows.first(std::min(most, rows.size()));
        if (!to.empty()) rows = {rows.begin(), std::ranges::lower_bound(rows, to, {}, &storage::slice::key)};
        part_->at += rows.size();
        return rows;
    }

    /// Returns true if it is on an entry afterwards.
    bool settle() const {
        while (!is_over_ && (part_ == nullptr || !part_->has_entry())) {
            if (part_ != nullptr) {
                edge_ = is_forward_ ? part_->to : part_->from;
                is_over_ = edge_ == (is_forward_ ? to_ : from_);
                if (left_ == nullptr) left_ = std::move(part_);
                part_.reset();
            } else {
                enter();
            }
        }
        return !is_over_;
    }
    /// Enters the part that begins at `edge_`, or ends there. Pages grow: a LIMIT needs little, and a long scan few calls.
    void enter() const {
        auto next = std::make_unique<part>(is_forward_ ? part{edge_, to_} : part{from_, edge_});
        source_.enter(*next, is_forward_, page_bytes_);
        if (next->page != nullptr) page_bytes_ = std::min(4 * page_bytes_, limits_.page_bytes);
        part_ = std::move(next);
    }

    using part = cursor_part<Snapshot>;

    part_source<Snapshot> const& source_;
    shard_limits const& limits_;
    std::string const from_, to_;
    bool is_forward_ = true;
    // Calls that are const move on, too.
    mutable std::unique_ptr<part> part_;
    mutable std::unique_ptr<part> left_;  // keeps what the last move has lent
    mutable std::string edge_;            // where the next part begins, or ends
    mutable bool is_over_ = true;
    mutable std::size_t page_bytes_ = 0;
};

}  // namespace phantomdb::cluster
