/// @file Defines `column_scan`, which reads the column groups of a snapshot and applies newer changes to them.
///
/// 1. All sources are placed at the next key. The run whose next key is the least among those in groups is the *base*.
/// 2. Keys below that one are read as rows, by an ordinary cursor.
/// 3. The base is read a vector at a time, up to the end of its group. It ends earlier at a key of an older run, and at
///    a range tombstone of a newer source.
/// 4. An entry of a newer source removes the base's row with its key, and is passed on as a row.
#pragma once

#include <phantomdb/storage/column_cursor.hpp>
#include <phantomdb/storage/lsm/cursor.hpp>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::storage::lsm {

template <env::environment Environment>
class column_scan final : public column_cursor {
public:
    column_scan(std::shared_ptr<store_state<Environment> const> state, lsn_type upto, column_request request)
        : state_(std::move(state)), request_(std::move(request)), from_(request_.from), rows_(*state_, upto) {
        if (state_->active.table->has_spans()) active_spans_ = state_->active.table->spans(upto);
        sources_.emplace_back(*state_->active.table, upto);
        spans_.push_back(&active_spans_);
        for (memtable_reference const& frozen : state_->frozen) {
            sources_.emplace_back(*frozen.table, upto);
            spans_.push_back(&frozen.table->frozen_spans());
        }
        for (auto const& run : state_->runs) {
            sources_.emplace_back(*run);
            spans_.push_back(&run->spans());
        }
    }

    bool next(column_batch& batch) override {
        for (;;) {
            if (take_changed_rows(batch)) return true;
            if (batch_count_ != 0) {
                batch = {{}, std::exchange(batch_count_, 0), removed_, groups_read_};
                return true;
            }
            if (has_vector_left()) {
                cut_batch();
                continue;
            }
            if (changed_rows_.empty()) lent_.clear();
            if (is_reading_rows_) {
                if (take_rows(batch)) return true;
            } else if (has_base_) {
                read_vector();
            } else if (from_ < request_.to) {
                choose_base();
            } else {
                return false;
            }
        }
    }

    std::size_t columns() const override { return group_->shape.size(); }
    vector_summary const& summary(std::size_t column) const override {
        return group_->pieces[group_->piece_number(column, vector_)].summary;
    }
    stored_vector read(std::size_t column) override {
        return view(group_->piece_number(column, vector_), vectors_[column], batch_first_);
    }
    stored_dictionary dictionary(std::size_t column) override {
        std::size_t const number = group_->dictionary_number(column);
        return {view(number, dictionaries_[column], 0), group_->pieces[number].count};
    }
    std::string_view key(std::size_t row) override { return entry_at(batch_first_ + row).key; }

private:
    using source = merge_source<Environment>;
    static constexpr std::size_t vector_blocks = columnar::vector_rows / columnar::block_rows;
    static constexpr std::size_t most_lent_blocks = 64;

    /// A difference from the base's vector, at or before its row `position`.
    struct change {
        std::size_t position;
        bool replaces;
        std::optional<slice> row;
    };

    static std::string key_after(std::string_view key) { return std::string(key) + '\0'; }

    // ---- choosing the base ----

    void choose_base() {
        std::string start = request_.to;
        std::optional<std::size_t> base;
        for (std::size_t i = sources_.size(); i-- > 0;) {
            source& candidate = sources_[i];
            // The row cursor knows whether a damaged block matters to this scan.
            if (!avoids_damage([&] { seek_live(candidate); })) return read_rows_until(request_.to);
            if (!candidate.valid() || !candidate.is_run()) continue;
            if (candidate.group() != nullptr) {
                if (candidate.at().key >= start) continue;
                start = candidate.at().key;
                base = i;
            } else if (auto const bound = candidate.next_group_bound(); bound && *bound < start) {
                start = *bound;
                base.reset();
            }
        }
        auto const precedes = [&](source const& other) { return other.valid() && other.at().key < start; };
        if (std::ranges::any_of(sources_, precedes)) read_rows_until(start);
        else if (base) begin_group(*base);
        else from_ = start;
    }

    /// Also skips what a range tombstone has erased of the whole source, as TRUNCATE does.
    void seek_live(source& target) {
        target.seek_key(from_, &lent_);
        for (std::size_t i = 0; i < spans_.size() && target.valid() && target.at().key < request_.to;) {
            erased_span const* const span = spans_[i++]->find(target.at().key);
            if (span == nullptr || span->lsn <= target.highest()) continue;
            if (span->to.empty()) return target.finish(&lent_);
            target.seek_key(span->to, &lent_);
            i = 0;
        }
    }

    void begin_group(std::size_t base) {
        source const& origin = sources_[base];
        columnar::group_info const& group = *origin.group();
        run_index const& index = origin.file().index();
        std::size_t const common = std::min(group.shape.size(), request_.shape.size());
        if (group.shape.compare(0, common, request_.shape, 0, common) != 0)
            return read_rows_until(key_after(index.last(group.first_block + group.blocks() - 1)));

        limit_ = request_.to;
        bool ends_at_group = true;
        auto const end_at = [&](std::string_view key, bool is_group) {
            if (key > limit_) return;
            ends_at_group = is_group && (ends_at_group || key < limit_);
            limit_ = key;
        };
        for (std::size_t i = base + 1; i < sources_.size(); ++i) {
            if (sources_[i].valid()) end_at(sources_[i].at().key, sources_[i].group() != nullptr);
        }
        for (std::size_t i = 0; i < base; ++i) {
            auto const& spans = spans_[i]->spans();
            auto const next = std::ranges::partition_point(
                spans, [&](erased_span const& span) { return !span.to.empty() && span.to <= origin.at().key; });
            if (next != spans.end()) end_at(next->from, false);
        }
        // So few rows are not worth choosing a base again, unless the next base is better.
        if (limit_ <= origin.current_block().key(origin.current_block().count() - 1)) {
            bool const stops = ends_at_group && limit_ > origin.at().key;
            return read_rows_until(stops ? limit_ : key_after(index.last(origin.block_number())));
        }

        base_ = base;
        has_base_ = true;
        file_ = &origin.file();
        position_ = (origin.block_number() - group.first_block) * columnar::block_rows + origin.place();
        if (std::exchange(group_, &group) == &group) return;
        dictionaries_.assign(group.shape.size() + 1, {});
        ++groups_read_;
    }

    // ---- rows ----

    void read_rows_until(std::string const& end) {
        rows_.seek(from_);
        from_ = std::min(end, request_.to);
        is_reading_rows_ = true;
    }

    bool take_rows(column_batch& batch) {
        slices_.resize(std::clamp<std::size_t>(4 * slices_.size(), 16, columnar::vector_rows));
        std::size_t const count = rows_.next_chunk(slices_, from_);
        batch = {std::span(slices_).first(count), 0, {}, 0};
        is_reading_rows_ = count != 0;
        return is_reading_rows_;
    }

    /// Without an order to keep, changed rows are collected until they fill a batch.
    bool take_changed_rows(column_batch& batch) {
        if (changed_rows_taken_ == changed_rows_.size()) {
            changed_rows_.clear();
            changed_rows_taken_ = 0;
            return false;
        }
        bool const may_wait = !request_.keeps_order && changed_rows_.size() < columnar::vector_rows / 2 &&
                              lent_.size() < most_lent_blocks / 2 && from_ < request_.to;
        if (may_wait) return false;
        std::size_t const count = std::min(columnar::vector_rows, changed_rows_.size() - changed_rows_taken_);
        batch = {std::span(changed_rows_).subspan(changed_rows_taken_, count), 0, {}, 0};
        changed_rows_taken_ += count;
        return true;
    }

    // ---- vectors ----

    std::size_t first_block() const { return group_->first_block + vector_ * vector_blocks; }
    bool has_vector_left() const { return row_ < end_ || next_change_ < changes_.size(); }

    stored_vector view(std::size_t number, pinned_block& held, std::size_t first) {
        if (held.content == nullptr) held = file_->piece(*group_, number);
        return columnar::view_of_piece(group_->pieces[number], held.content ? held.content->bytes() : nullptr, first);
    }

    pinned_block const& key_block(std::size_t number) {
        pinned_block& held = key_blocks_[number];
        if (held.content == nullptr) held = file_->key_block(first_block() + number);
        return held;
    }
    entry entry_at(std::size_t row) {
        return key_block(row / columnar::block_rows).content->at(row % columnar::block_rows);
    }

    /// Returns the first row of the vector that is not below `key`, and whether it has that key.
    std::pair<std::size_t, bool> locate(std::string_view key) {
        std::size_t const number = std::max(file_->index().find(key), first_block()) - first_block();
        block const& keys = *key_block(number).content;
        std::uint32_t const place = keys.lower_bound(key);
        return {number * columnar::block_rows + place, place < keys.count() && keys.key(place) == key};
    }

    void read_vector() {
        vector_ = position_ / columnar::vector_rows;
        vectors_.assign(group_->shape.size() + 1, {});
        key_blocks_.assign(vector_blocks, {});
        std::size_t const vector_start = vector_ * columnar::vector_rows;
        row_ = position_ - vector_start;
        end_ = std::min(columnar::vector_rows, group_->rows - vector_start);
        from_ = file_->index().last(first_block() + (end_ - 1) / columnar::block_rows);
        from_.push_back('\0');
        if (from_ > limit_) {
            from_ = limit_;
            end_ = locate(limit_).first;
        }
        changes_.clear();
        next_change_ = 0;
        collect_changes();
        if (summary(columns()).greatest == group_->exception_width()) collect_exceptions();
        position_ = vector_start + end_;
        has_base_ = from_ < limit_ && position_ < group_->rows;
    }

    /// Ends the vector early if there are too many.
    void collect_changes() {
        auto const newer = std::span(sources_).first(base_);
        for (;;) {
            source* least = nullptr;
            for (source& other : newer) {
                if (other.valid() && (least == nullptr || other.at().key < least->at().key)) least = &other;
            }
            if (least == nullptr || least->at().key >= from_) return;
            least->load_values(&lent_);
            entry const newest = least->at();
            auto const [position, replaces] = locate(newest.key);
            if (changes_.size() == columnar::vector_rows || lent_.size() > most_lent_blocks) {
                from_ = newest.key;
                end_ = position;
                return;
            }
            if (replaces || !newest.erased) changes_.push_back({position, replaces, row_of(newest)});
            for (source& other : newer) {
                if (other.valid() && other.at().key == newest.key) other.next(&lent_);
            }
        }
    }

    void collect_exceptions() {
        std::vector<change> exceptions;
        stored_vector const widths = view(group_->piece_number(columns(), vector_), vectors_[columns()], 0);
        columnar::with_integers(summary(columns()), widths, [&](auto const width_of) {
            for (std::size_t row = row_; row < end_; ++row) {
                if (width_of(row) == group_->exception_width())
                    exceptions.push_back({row, true, row_of(entry_at(row))});
            }
        });
        for (pinned_block const& keys : key_blocks_) {
            if (keys.content != nullptr) lent_.push_back(keys.pin);
        }
        // A newer source may have replaced an exception.
        std::vector<change> const newer = std::exchange(changes_, {});
        std::ranges::set_union(newer, exceptions, std::back_inserter(changes_), [](change const& a, change const& b) {
            return std::pair(a.position, a.replaces) < std::pair(b.position, b.replaces);
        });
    }

    static std::optional<slice> row_of(entry const& stored) {
        return stored.erased ? std::nullopt : std::optional(slice{stored.key, stored.value});
    }

    /// Makes the next batch of the vector. To keep the order, it ends before a changed row.
    void cut_batch() {
        removed_.clear();
        std::size_t stop = end_;
        for (; next_change_ < changes_.size(); ++next_change_) {
            change const& next = changes_[next_change_];
            if (next.row && request_.keeps_order && next.position > row_) {
                stop = next.position;
                break;
            }
            if (next.row) changed_rows_.push_back(*next.row);
            if (!next.replaces) continue;
            if (next.position == row_) ++row_;
            else removed_.push_back(static_cast<std::uint16_t>(next.position - row_));
        }
        batch_first_ = std::exchange(row_, stop);
        batch_count_ = stop - batch_first_;
    }

    std::shared_ptr<store_state<Environment> const> const state_;
    column_request const request_;
    std::string from_;  // All lower keys have been passed on, or are about to be.
    span_set active_spans_;
    std::vector<source> sources_;  // The newest is first.
    std::vector<span_set const*> spans_;
    std::vector<byte_pin> lent_;  // These blocks hold changed rows.

    lsm_cursor<Environment> rows_;
    bool is_reading_rows_ = false;
    std::vector<slice> slices_, changed_rows_;
    std::size_t changed_rows_taken_ = 0;

    bool has_base_ = false;
    std::size_t base_ = 0, position_ = 0;  // The position is a row of the group.
    std::string limit_;
    run_file<Environment> const* file_ = nullptr;
    columnar::group_info const* group_ = nullptr;
    std::uint64_t groups_read_ = 0;
    std::vector<pinned_block> dictionaries_;

    std::size_t vector_ = 0, row_ = 0, end_ = 0, next_change_ = 0, batch_first_ = 0, batch_count_ = 0;
    std::vector<pinned_block> vectors_, key_blocks_;
    std::vector<change> changes_;
    std::vector<std::uint16_t> removed_;
};

}  // namespace phantomdb::storage::lsm
