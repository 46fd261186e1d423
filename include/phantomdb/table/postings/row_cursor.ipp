/// @file Implements the intersection, union and difference of sorted rows.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/table/postings/row_cursor.hpp>

namespace phantomdb::postings {

namespace {

class term_cursor final : public row_cursor {
public:
    term_cursor(posting_source const& source, std::string_view term, std::uint64_t mask)
        : segments_(source, term), mask_(mask) {}

private:
    std::span<posting const> next_batch(row_id const* target) override {
        while (target != nullptr ? segments_.seek(*target) : segments_.next()) {
            std::span<posting const> batch = segments_.postings();
            if (mask_ != 0) {
                matching_.assign(batch.begin(), batch.end());
                std::erase_if(matching_, [&](posting const& entry) { return (entry.payload & mask_) == 0; });
                batch = matching_;
            }
            if (!batch.empty()) return batch;
        }
        return {};
    }

    segment_reader segments_;
    std::uint64_t mask_;
    std::vector<posting> matching_;
};

/// Computes batches from other cursors. Batches start small, and again after a seek, so that little work is wasted.
class combining_cursor : public row_cursor {
public:
    explicit combining_cursor(std::vector<any_cursor> inputs) : inputs_(std::move(inputs)) {}

protected:
    bool is_full() const { return rows_.size() >= capacity_; }

    std::vector<any_cursor> inputs_;
    std::vector<posting> rows_;
    arena memory_;

private:
    virtual void fill(row_id const* target) = 0;

    std::span<posting const> next_batch(row_id const* target) final {
        capacity_ = target != nullptr ? 2 : std::min(capacity_ * 2, block_capacity);
        rows_.clear();
        memory_.reset();
        fill(target);
        return rows_;
    }

    std::size_t capacity_ = 2;
};

/// The first input proposes rows, and the others seek to them.
class intersection_cursor final : public combining_cursor {
public:
    using combining_cursor::combining_cursor;

private:
    void fill(row_id const* target) override {
        row_cursor& leader = *inputs_[0];
        if (target != nullptr) leader.seek(*target);
        while (leader.is_valid() && !is_full()) {
            std::size_t i = 1;
            for (; i < inputs_.size(); ++i) {
                inputs_[i]->seek(leader.row());
                if (!inputs_[i]->is_valid()) return;
                if (inputs_[i]->row() != leader.row()) break;
            }
            if (i < inputs_.size()) {
                leader.seek(inputs_[i]->row());
            } else {
                rows_.push_back({leader.row().copied_to(memory_)});
                leader.next();
            }
        }
    }
};

/// A row that is in `count` inputs is in one of any n - count + 1. Those rarest inputs form a heap, and the others are probed.
class threshold_cursor final : public combining_cursor {
public:
    threshold_cursor(std::size_t count, std::vector<any_cursor> inputs)
        : combining_cursor(std::move(inputs)), count_(count) {
        for (std::size_t i = 0; i < inputs_.size(); ++i)
            (i + count <= inputs_.size() ? heap_ : probed_).push_back(inputs_[i].get());
        std::ranges::sort(heap_, [](row_cursor const* a, row_cursor const* b) { return a->row() < b->row(); });
    }

private:
    void fill(row_id const* target) override {
        for (; target != nullptr && !heap_.empty() && heap_[0]->row() < *target; sift_top()) heap_[0]->seek(*target);
        while (!heap_.empty() && !is_full()) {
            if (rows_.empty()) memory_.reset();
            posting entry{heap_[0]->row().copied_to(memory_)};
            for (; !heap_.empty() && heap_[0]->row() == entry.row; sift_top()) {
                ++entry.payload;
                heap_[0]->next();
            }
            for (std::size_t i = 0; i < probed_.size() && entry.payload + probed_.size() - i >= count_; ++i) {
                probed_[i]->seek(entry.row);
                if (probed_[i]->is_valid() && probed_[i]->row() == entry.row) ++entry.payload;
            }
            if (entry.payload >= count_) rows_.push_back(entry);
        }
    }

    /// Restores the heap after its top has moved.
    void sift_top() {
        if (!heap_[0]->is_valid()) {
            heap_[0] = heap_.back();
            heap_.pop_back();
        }
        for (std::size_t parent = 0, child = 1; child < heap_.size(); parent = child, child = 2 * child + 1) {
            if (child + 1 < heap_.size() && heap_[child + 1]->row() < heap_[child]->row()) ++child;
            if (!(heap_[child]->row() < heap_[parent]->row())) return;
            std::swap(heap_[parent], heap_[child]);
        }
    }

    std::size_t count_;
    std::vector<row_cursor*> heap_, probed_;
};

class difference_cursor final : public combining_cursor {
public:
    using combining_cursor::combining_cursor;

private:
    void fill(row_id const* target) override {
        row_cursor &included = *inputs_[0], &excluded = *inputs_[1];
        if (target != nullptr) included.seek(*target);
        for (; included.is_valid() && !is_full(); included.next()) {
            excluded.seek(included.row());
            if (!excluded.is_valid() || excluded.row() != included.row())
                rows_.push_back({included.row().copied_to(memory_)});
        }
    }
};

class collected_cursor final : public row_cursor {
public:
    collected_cursor(function_ref<void(function_ref<void(row_id const&)>)> produce, std::size_t count) {
        std::size_t threshold = std::size_t{1} << 20;
        produce([&](row_id const& row) {
            rows_.push_back({row.copied_to(memory_), 1});
            if (rows_.size() < threshold) return;
            merge_duplicates();
            threshold = std::max(threshold, 2 * rows_.size());
        });
        merge_duplicates();
        std::erase_if(rows_, [&](posting const& entry) { return entry.payload < count; });
    }

private:
    void merge_duplicates() {
        long_loop pace;
        std::ranges::sort(rows_, [&](posting const& a, posting const& b) { return pace.step(), a.row < b.row; });
        std::size_t size = 0;
        for (posting const& entry : rows_) {
            if (size > 0 && rows_[size - 1].row == entry.row) rows_[size - 1].payload += entry.payload;
            else rows_[size++] = entry;
        }
        rows_.resize(size);
    }
    std::span<posting const> next_batch(row_id const*) override {
        return std::exchange(is_read_, true) ? std::span<posting const>() : rows_;
    }

    arena memory_;
    std::vector<posting> rows_;
    bool is_read_ = false;
};

void put_rarest_first(std::vector<any_cursor>& inputs) {
    std::ranges::sort(inputs,
                      [](any_cursor const& a, any_cursor const& b) { return a->sparseness() > b->sparseness(); });
}

}  // namespace

any_cursor rows_of_term(posting_source const& source, std::string_view term, std::uint64_t payload_mask) {
    return row_cursor::make<term_cursor>(source, term, payload_mask);
}

any_cursor rows_in_all(std::vector<any_cursor> inputs) {
    if (inputs.size() == 1) return std::move(inputs[0]);
    put_rarest_first(inputs);
    return row_cursor::make<intersection_cursor>(std::move(inputs));
}

any_cursor rows_in_at_least(std::size_t count, std::vector<any_cursor> inputs) {
    std::erase_if(inputs, [](any_cursor const& input) { return !input->is_valid(); });
    put_rarest_first(inputs);
    return row_cursor::make<threshold_cursor>(count, std::move(inputs));
}

any_cursor rows_except(any_cursor included, any_cursor excluded) {
    std::vector<any_cursor> inputs;
    inputs.push_back(std::move(included));
    inputs.push_back(std::move(excluded));
    return row_cursor::make<difference_cursor>(std::move(inputs));
}

any_cursor collected_rows(function_ref<void(function_ref<void(row_id const&)>)> produce, std::size_t count) {
    return row_cursor::make<collected_cursor>(produce, count);
}

}  // namespace phantomdb::postings
