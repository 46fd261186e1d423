/// @file Defines `row_fetcher`, which reads the rows that a search has found.
#pragma once

#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/search/search_predicates.hpp>
#include <phantomdb/table/top_k_feedback.hpp>

namespace phantomdb::exec {

/// Fetches rows in growing batches, rechecks them, and passes them on in the order in which they were added.
/// Its functions return false once the sink has asked to stop.
class row_fetcher {
public:
    row_fetcher(search_predicates& predicates, stored_row_sink sink, bool needs_rows = true)
        : predicates_(predicates), sink_(sink), table_(storage::object_prefix(predicates.target.layout.table->id)) {
        if (needs_rows) return;
        codec::row_layout const& layout = predicates.target.layout.rows;
        layout.encode(null_row_, std::vector<datum>(layout.size()).data(),
                      std::vector<std::uint8_t>(layout.size(), 1).data());
    }

    void recheck(plan::search_step const* conjunct) { rechecks_.push_back(conjunct); }
    /// The filter is borrowed.
    void filter_early(early_filter const& filter) { early_ = filter.accepts ? &filter : nullptr; }
    void recheck_all() { rechecks_ = predicates_.conjuncts(); }

    bool add(postings::row_id const& row) {
        char* const key = memory_.allocate(schema::id_bytes + std::max(row.size, postings::row_id::head_bytes));
        std::uint64_t const head = codec::to_big(row.head);
        std::copy_n(table_.begin(), schema::id_bytes, key);
        std::memcpy(key + schema::id_bytes, &head, sizeof head);
        std::ranges::copy(row.tail(), key + schema::id_bytes + sizeof head);
        keys_.emplace_back(key, schema::id_bytes + row.size);
        return keys_.size() < batch_ || flush();
    }

    bool flush() {
        if (keys_.empty()) return true;
        bool const fetches = null_row_.empty() || !rechecks_.empty();
        rows_.clear();
        if (fetches) fetch();
        for (std::size_t i = 0; !fetches && i < keys_.size(); ++i) rows_.push_back({keys_[i], null_row_});
        bool const goes_on = pass();
        keys_.clear();
        stored_.clear();
        memory_.reset();
        batch_ = std::min<std::size_t>(batch_ * 3, fetches ? 128 : 1024);
        return goes_on;
    }

    /// Passes on the rows of the whole table that `is_wanted` and the rechecks accept.
    bool scan_table(function_ref<bool(storage::slice const&)> is_wanted) {
        auto scan = predicates_.source.view.scan(table_, storage::object_end(predicates_.target.layout.table->id));
        for (;; batch_ = std::min<std::size_t>(batch_ * 3, 1024)) {
            check_cancelled();
            rows_.resize(batch_);
            rows_.resize(scan.next_chunk(rows_));
            if (rows_.empty()) return true;
            std::erase_if(rows_, [&](storage::slice const& row) { return !is_wanted(row); });
            if (!pass()) return false;
        }
    }

private:
    void fetch() {
        stored_.resize(keys_.size());
        predicates_.source.view.get_many(keys_, stored_,
                                         early_ != nullptr ? codec::wanted_values::raw() : codec::wanted_values());
        for (std::size_t i = 0; i < keys_.size(); ++i) {
            if (!stored_[i]) {
                throw error(errc::index_corrupted,
                            "index \"" + predicates_.index.descriptor.name + "\" has an entry without a row")
                    .with_hint("Rebuild it with REINDEX.");
            }
            if (early_ != nullptr && codec::looks_split(stored_[i]->value)) {
                storage::stored_value narrow{stored_[i]->value};
                predicates_.source.view.join(keys_[i], narrow, {early_->columns});
                if (!early_->accepts({keys_[i], narrow.value})) continue;
                predicates_.source.view.join(keys_[i], *stored_[i], {});
            }
            rows_.push_back({keys_[i], stored_[i]->value});
        }
    }

    bool pass() {
        auto const holds = [&](plan::search_step const* conjunct) { return predicates_.holds(*conjunct); };
        auto const fails = [&](storage::slice const& row) {
            return !predicates_.load(row.value) || !std::ranges::all_of(rechecks_, holds);
        };
        if (!rechecks_.empty()) std::erase_if(rows_, fails);
        return rows_.empty() || sink_(rows_) == flow_signal::more;
    }

    search_predicates& predicates_;
    stored_row_sink sink_;
    early_filter const* early_ = nullptr;
    std::string table_, null_row_;
    std::vector<plan::search_step const*> rechecks_;
    std::size_t batch_ = 10;
    arena memory_;
    std::vector<std::string_view> keys_;
    std::vector<std::optional<storage::stored_value>> stored_;
    std::vector<storage::slice> rows_;
};

}  // namespace phantomdb::exec
