/// @file Defines the compressed blocks of postings. All numbers are varints.
///
///     count · form [· frontier] · rows · payloads
///
///     form       shift << 3 | has_tails << 2 | payload form
///     rows       They run backwards from the last one, which is in the block's key. Each is (next head - head) >> shift. With
///                tails, each continues with its size, how many bytes its tail shares with the next one's, and the other bytes.
///     payloads   0: all are zero. 1: one number serves all. 2: each has a number. 3: each has a count and a length.
///     frontier   Form 3 lists the (count, length) pairs that no other pair beats in both, after their number. One of them
///                has the block's highest BM25 score, whatever the statistics of the corpus are.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/table/postings/key_format.hpp>

#include <span>
#include <vector>

namespace phantomdb::postings {

inline constexpr std::size_t block_capacity = 128;

using entry_sink = function_ref<void(std::string_view key, std::string_view value)>;

/// Writes sorted postings as blocks of at most `capacity`. `prefix` is the blocks' key up to the row ID.
void write_blocks(std::string_view prefix, std::span<posting const> sorted, bool is_scored, entry_sink put,
                  std::size_t capacity = block_capacity);

void find_frontier(std::span<posting const> scored, std::vector<term_frequency>& frontier);

// The readers throw `index_corrupted`.

std::size_t block_count(std::string_view block);
void read_frontier(std::string_view block, std::vector<term_frequency>& frontier);
/// Replaces the contents of `out`. The tails of its rows are in `memory`.
void read_block(std::string_view block, row_id last, std::vector<posting>& out, arena& memory);

struct delta {
    posting entry;
    bool is_tombstone = false;

    static delta of(std::string_view row, std::string_view value, arena& memory) {
        bool const is_empty = value.empty();
        return {{row_id::of(row).copied_to(memory), is_empty ? 0 : take_number(value)}, is_empty};
    }
};

/// Appends the postings of `stored` as `changes` leave them. Both are sorted.
void apply_deltas(std::span<posting const> stored, std::span<delta const> changes, std::vector<posting>& out);

}  // namespace phantomdb::postings
