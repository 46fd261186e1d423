/// @file Defines `search_check`, which verifies a search index against its table.
///
/// 1. It sums a hash of every posting and entry that the rows call for, and of every one that the index has. Each row's hashes
///    go into one of some thousand buckets.
/// 2. If a bucket's sums differ, it reads both again, and compares the rows of that bucket one by one.
#pragma once

#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/postings/segment_reader.hpp>
#include <phantomdb/table/search/search_index.hpp>

#include <map>

namespace phantomdb::exec {

class search_check {
public:
    search_check(index_reference target, index_check const& check)
        : target_(target), index_(target), check_(check), source_(check.view, target.index.id) {}

    void run() {
        std::vector<std::uint64_t> buckets(bucket_count);
        compare([&](std::string_view row, std::uint64_t hash) { buckets[codec::hash64(row) % bucket_count] += hash; });
        if (index_.is_scored() && totals_ != read_totals(source_))
            check_.report("its totals do not match its documents");
        std::size_t wrong = 0;
        for (std::uint64_t& sum : buckets) {
            if (sum != 0 && ++wrong > max_compared_buckets) sum = 0;
        }
        if (wrong == 0) return;
        if (wrong > max_compared_buckets)
            check_.report("the entries of at least " + std::to_string(wrong) + " rows are wrong");
        std::map<std::string, std::uint64_t> rows;
        compare([&](std::string_view row, std::uint64_t hash) {
            if (buckets[codec::hash64(row) % bucket_count] != 0) rows[std::string(row)] += hash;
        });
        for (auto const& [row, sum] : rows) {
            if (sum != 0) report_row(storage::object_prefix(target_.layout.table->id) + row);
        }
    }

private:
    static constexpr std::size_t bucket_count = 4096, max_compared_buckets = 16;
    using hash_sink = function_ref<void(std::string_view row, std::uint64_t hash)>;

    std::uint64_t hash_of(std::string_view term, std::string_view row, std::uint64_t payload) {
        codec::append_varint(buffer_.assign(term).append(row), payload);
        return codec::hash64(buffer_);
    }

    /// The hashes of a row add up to 0 if its entries are right.
    void compare(hash_sink add) {
        hash_rows([&](std::string_view row, std::uint64_t hash) { add(row, 0 - hash); });
        hash_postings(add);
        hash_entries(add);
    }

    void hash_rows(hash_sink add) {
        schema::table_layout const& layout = target_.layout;
        index_rows admitted(target_.routines);
        row_terms terms(target_);
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        postings::seekable_scan rows(check_.view, storage::object_prefix(layout.table->id),
                                     storage::object_end(layout.table->id));
        for (; rows.is_valid(); rows.next()) {
            check_.step();
            if (!layout.rows.is_sound(rows.value())) continue;
            layout.decode(rows.value(), values, nulls);
            keyed_row const row{rows.key(), {values.data(), nulls.data()}};
            std::string_view const id = row.key.substr(schema::id_bytes);
            for (auto const& term : terms.of(target_, admitted, &row))
                add(id, hash_of(term.key.substr(postings::section_bytes), id, term.payload));
        }
    }

    /// Throws `index_corrupted` for blocks that would make a scan skip rows.
    void hash_postings(hash_sink add) {
        totals_ = {};
        std::string term, row, previous;
        std::vector<postings::term_frequency> frontier;
        for (postings::segment_reader segments(source_, {}, postings::end_of_terms); segments.next();) {
            check_.step();
            if (segments.term() != term) previous.clear();
            term = segments.term();
            for (postings::posting const& entry : segments.postings()) {
                entry.row.append_to(row.erase());
                if (row <= previous) postings::throw_damaged();
                add(row, hash_of(term, row, entry.payload));
                previous.swap(row);
            }
            if (!index_.is_scored()) continue;
            if (term == postings::document_term) totals_.replace({}, segments.postings());
            find_frontier(segments.postings(), frontier);
            auto const payload = &postings::term_frequency::payload;
            if (!std::ranges::equal(frontier, segments.frontier(), {}, payload, payload)) postings::throw_damaged();
        }
    }

    void hash_entries(hash_sink add) {
        auto const fields =
            1 + std::ranges::count(index_.columns, search::key_storage::scalar, &search_column::storage);
        postings::seekable_scan entries(check_.view, store_key(source_.index, postings::section::entries),
                                        store_key(source_.index, postings::section::totals));
        for (; entries.is_valid(); entries.next()) {
            check_.step();
            std::string_view const key = entries.key().substr(postings::section_bytes);
            std::size_t end = 1;
            for (auto left = fields; left > 0; --left) end = postings::skip_field(key, end);
            add(key.substr(end), hash_of(key.substr(0, end), key.substr(end), 0));
        }
    }

    void report_row(std::string const& key) {
        auto const row = check_.view.get(key);
        if (!row) check_.report("an entry points to a row that does not exist");
        else if (target_.layout.rows.is_sound(*row))
            check_.report("the entries of " + check_.describe({key, *row}) + " do not match its values");
    }

    index_reference target_;
    search_index index_;
    index_check const& check_;
    postings::posting_source source_;
    postings::corpus_totals totals_;
    std::string buffer_;
};

}  // namespace phantomdb::exec
