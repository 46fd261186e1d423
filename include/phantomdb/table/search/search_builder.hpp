/// @file Defines `search_builder`, which writes the blocks of a new search index directly.
///
/// It collects the rows of each term in memory. Rows come in key order, so when memory is full it can write what it has and
/// start again: the later blocks of a term follow the earlier ones.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>
#include <phantomdb/table/postings/block_format.hpp>
#include <phantomdb/table/search/search_index.hpp>

#include <boost/unordered/unordered_flat_map.hpp>

namespace phantomdb::exec {

class search_builder final : public index_builder {
public:
    explicit search_builder(index_reference target)
        : target_(target), terms_(target), is_scored_(search_index(target).is_scored()) {}

    void add(keyed_row const& row, entry_sink put) override {
        long_loop pace;
        for (row_terms::term const& term : terms_.occurrences(target_, admitted_, row)) {
            pace.step();
            add_posting(term);
        }
        rows_.push_back(postings::row_id::of(row.key.substr(schema::id_bytes)).copied_to(memory_));
        if (list_bytes_ + memory_.reserved() + (lists_.size() + rows_.size()) * bytes_per_item > max_bytes_) flush(put);
    }

    void finish(entry_sink put) override {
        flush(put);
        if (is_scored_) put(store_key(target_.index.id, postings::section::totals), totals_.bytes());
    }

private:
    static constexpr std::size_t bytes_per_item = 80;
    std::size_t const max_bytes_ = std::min(std::uint64_t{64} << 20, storage::memory_budget::bytes() / 2);

    struct term_list {
        std::string bytes;  ///< Each posting is the gap between positions in `rows_`, and its payload.
        std::size_t last_row = 0;
        std::uint64_t last_payload = 0;  ///< It is not in `bytes` yet, because the row may repeat the term.
    };

    void add_posting(row_terms::term const& term) {
        auto position = lists_.find(term.key);
        if (position == lists_.end()) position = lists_.emplace(memory_.copy(term.key), term_list()).first;
        term_list& list = position->second;
        std::size_t const size = list.bytes.size();
        if (size > 0 && list.last_row == rows_.size()) return terms_.combine(list.last_payload, term);
        if (size > 0) codec::append_varint(list.bytes, list.last_payload);
        codec::append_varint(list.bytes, rows_.size() - std::exchange(list.last_row, rows_.size()));
        list.last_payload = term.payload;
        list_bytes_ += list.bytes.size() - size;
    }

    void flush(entry_sink put) {
        std::vector<std::pair<std::string_view, std::string_view>> sorted;
        sorted.reserve(lists_.size());
        for (auto& [key, list] : lists_) {
            codec::append_varint(list.bytes, list.last_payload);
            sorted.emplace_back(key, list.bytes);
        }
        long_loop pace;
        std::ranges::sort(sorted, [&](auto const& a, auto const& b) { return pace.step(), a.first < b.first; });
        std::vector<postings::posting> list;
        for (auto [key, bytes] : sorted) {
            check_cancelled();
            list.clear();
            for (std::size_t row = 0; !bytes.empty();) {
                row += postings::take_number(bytes);
                list.push_back({rows_[row], postings::take_number(bytes)});
            }
            write(key, list, put);
        }
        lists_.clear();
        rows_.clear();
        memory_.reset();
        list_bytes_ = 0;
    }

    void write(std::string_view term, std::span<postings::posting const> list, entry_sink put) {
        if (row_terms::term{term, 0}.is_entry()) {
            for (postings::posting const& entry : list) {
                entry.row.append_to(key_.assign(term));
                put(key_, {});
            }
            return;
        }
        key_.assign(term)[schema::id_bytes] = static_cast<char>(postings::section::blocks);
        write_blocks(key_, list, is_scored_, put);
        if (is_scored_ && term.substr(postings::section_bytes) == postings::document_term) totals_.replace({}, list);
    }

    index_reference target_;
    index_rows admitted_{target_.routines};
    row_terms terms_;
    bool is_scored_;
    arena memory_;
    std::vector<postings::row_id> rows_;
    boost::unordered_flat_map<std::string_view, term_list, std::hash<std::string_view>> lists_;
    std::size_t list_bytes_ = 0;
    postings::corpus_totals totals_;
    std::string key_;
};

}  // namespace phantomdb::exec
