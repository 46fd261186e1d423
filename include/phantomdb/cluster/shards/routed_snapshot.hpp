/// @file Defines `routed_snapshot`, the model of `storage::routed_rows`: the spans that this node holds come from its store, the others
/// from their holders.
#pragma once

#include <phantomdb/cluster/shards/placed_rows.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

enum class shown_keys : std::uint8_t {
    all,
    common,  ///< cursors skip all shards, as an image does
};

template <class Snapshot>
class routed_snapshot final : public placed_rows {
public:
    routed_snapshot(Snapshot local, std::shared_ptr<shard_map const> map, std::shared_ptr<shard_access> access,
                    std::shared_ptr<shard_caller> caller, shown_keys shown = shown_keys::all)
        : placed_rows(local.lsn(), std::move(map), std::move(access), std::move(caller)),
          local_(std::move(local)),
          shown_(shown) {}

    std::optional<storage::stored_value> get(std::string_view key) const override {
        if (is_here(key)) return local_.get(key);
        std::optional<storage::stored_value> found;
        fetch_keys({&key, 1}, {0}, {&found, 1});
        return found;
    }
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        local_.get_many(keys, out);
        std::vector<std::size_t> elsewhere;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!is_here(keys[i])) elsewhere.push_back(i);
        }
        if (!elsewhere.empty()) fetch_keys(keys, std::move(elsewhere), out);
    }
    std::uint64_t count(std::string_view from, std::string_view to) const override {
        std::uint64_t total = fetch_count(from, to);
        for (map_span const& span : map().spans_in(from, to)) {
            if (span.is_complete_on(self()))
                total += local_.count(std::max<std::string_view>(from, span.from), nearer_end(to, span.to));
        }
        return total;
    }
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override {
        return std::make_unique<walk>(*this, from, to);
    }

private:
    /// The keys of [from, to), with a position among them: of one object in the store, or a page from a holder.
    struct part {
        std::string from, to;
        std::optional<typename Snapshot::cursor_type> local{};
        std::shared_ptr<fetched_page const> page{};
        std::size_t at = 0;  // in `page`; before its first row it wraps around

        bool has_entry() const {
            if (!local) return page != nullptr && at < page->rows.size();
            return local->valid() && local->key() >= from && (to.empty() || local->key() < to);
        }
        std::string_view key() const { return local ? local->key() : page->rows[at].key; }
    };

    /// Goes from part to part, and enters the next one only when it is asked for an entry there.
    class walk final : public storage::routed_cursor {
    public:
        walk(routed_snapshot const& rows, std::string_view from, std::string_view to)
            : rows_(rows), from_(from), to_(to) {}

        std::unique_ptr<routed_cursor> copy() const override {
            auto made = std::make_unique<walk>(rows_, from_, to_);
            if (part_ != nullptr) made->part_ = std::make_unique<part>(*part_);
            made->edge_ = edge_, made->is_forward_ = is_forward_, made->is_over_ = is_over_;
            made->page_bytes_ = page_bytes_;
            return made;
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
            page_bytes_ = rows_.limits().first_page_bytes;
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
                    part_ = enter();
                }
            }
            return !is_over_;
        }
        /// The part that begins at `edge_`, or ends there.
        std::unique_ptr<part> enter() const {
            shard_map const& map = rows_.map();
            map_span const& span = is_forward_ ? map.span_of(edge_) : map.spans_in({}, edge_).back();
            auto made = is_forward_ ? std::make_unique<part>(part{edge_, std::string(nearer_end(span.to, to_))})
                                    : std::make_unique<part>(part{std::max(span.from, from_), edge_});
            if (span.shard != nullptr && rows_.shown_ == shown_keys::common) return made;
            if (span.is_complete_on(rows_.self())) enter_store(*made);
            else enter_page(*made, *span.shard);
            return made;
        }
        /// The store's cursor may take itself for invalid at the end of an object, so a part ends there.
        void enter_store(part& made) const {
            auto& cursor = made.local.emplace(rows_.local_.cursor());
            is_forward_ ? cursor.seek(made.from) : cursor.seek_before(made.to);
            if (!made.has_entry() || cursor.key().size() < schema::id_bytes) return;
            std::uint32_t const object = storage::object_of(cursor.key());
            made.from = std::max(made.from, storage::object_prefix(object));
            made.to = std::string(nearer_end(made.to, storage::object_end(object)));
        }
        /// Pages grow: a LIMIT needs little, and a long scan few calls.
        void enter_page(part& made, placed_shard const& shard) const {
            made.page = rows_.fetch_page(shard, {made.from, made.to}, !is_forward_, page_bytes_);
            page_bytes_ = std::min(4 * page_bytes_, rows_.limits().page_bytes);
            made.from = made.page->from, made.to = made.page->to;
            made.at = is_forward_ ? 0 : made.page->rows.size() - 1;
        }

        routed_snapshot const& rows_;
        std::string const from_, to_;
        bool is_forward_ = true;
        // Calls that are const move on, too.
        mutable std::unique_ptr<part> part_;
        mutable std::unique_ptr<part> left_;  // keeps what the last move has lent
        mutable std::string edge_;            // where the next part begins, or ends
        mutable bool is_over_ = true;
        mutable std::size_t page_bytes_ = 0;
    };

    Snapshot const local_;
    shown_keys const shown_;
};

}  // namespace phantomdb::cluster
