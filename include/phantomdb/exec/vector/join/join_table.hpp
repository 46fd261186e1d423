/// @file Defines `join_table`, the right side of a hash join of chunks.
///
/// Rows are first collected, and then listed once as *entries*, ordered by their place in a directory. The rows of one
/// key are therefore neighbors, in the order in which they came. The directory has one of two forms:
///
///     ranked   for one integer key whose values are close together: a bit for each value. The number of set bits
///              below a key's is its place, so nothing is hashed or compared, and ascending keys read ascending memory.
///     hashed   a word for each place, with the end of its entries in 48 bits and a Bloom filter of their hashes in 16.
///
/// Source of the second: A. Birler, T. Schmidt, P. Fent, T. Neumann, "Simple, Efficient, and Robust Hash Tables for Join
/// Processing", DaMoN 2024.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/vector/join/column_store.hpp>
#include <phantomdb/exec/vector/spill/deferred_rows.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// The left rows that may have partners, each with the entries [begin, end) among which these are.
struct probe_hits {
    std::vector<std::uint16_t> rows;
    std::vector<std::uint32_t> begin, end;
    std::size_t count = 0;

    // The table keeps the state of a probe here, so that several threads can share it.
    std::span<column_vector const> keys;
    std::uint64_t const* words = nullptr;
    std::vector<std::uint64_t> computed_words;
    std::vector<std::uint16_t> selection;
};

/// Lives for one run of a join.
class join_table {
public:
    /// Rows with a null in their key match nothing. They are kept only with `keeps_null_keys`.
    join_table(keyed_layout const& layout, bool keeps_null_keys);

    /// `positions` says where the layout's columns are in the chunk.
    void add(chunk const& rows, std::span<column_vector const> keys, std::span<std::size_t const> positions);
    /// Returns the memory that the table may need until it is sealed, or for its next step of growth.
    std::size_t peak_bytes() const;
    /// Passes all rows to `take`, in their order, for a join that has to spill.
    void replay(function_ref<void(keyed_chunk const&)> take) const;

    /// Builds the directory. Only the following members may be called afterwards, by any thread.
    void seal();

    column_store const& rows() const { return rows_; }
    column_store const& keys() const { return keys_; }
    bool is_ranked() const { return !bits_.empty(); }
    /// Returns whether each hit has exactly one entry, which matches.
    bool is_unique() const { return is_ranked() && starts_.empty(); }

    /// Looks for the selected rows. Their keys must stay valid as long as `matches` is called.
    void probe(std::span<column_vector const> keys, chunk const& rows, probe_hits& hits) const;

    /// Returns whether an entry has the key of a row of the last probe.
    bool matches(probe_hits const& hits, std::uint32_t entry, std::size_t row) const {
        return is_ranked() || (entry_words_[entry] == hits.words[row] &&
                               (has_integer_key_ || has_key_of(entry_rows_[entry], hits.keys, row)));
    }
    std::uint32_t row_of(std::uint32_t entry) const { return entry_rows_[entry]; }

private:
    template <class Visit>
    void each_keyed_row(Visit const& visit) const;
    bool seal_ranked();
    void seal_hashed();
    void probe_ranked(chunk const& rows, probe_hits& hits) const;
    void probe_hashed(chunk const& rows, probe_hits& hits) const;
    std::uint32_t rank_of(std::uint64_t bit) const;
    std::uint64_t hash_of_word(std::uint64_t word) const;
    bool has_key_of(std::uint32_t stored, std::span<column_vector const> keys, std::size_t row) const;

    std::vector<sql_type> const* key_types_;
    bool keeps_null_keys_, has_integer_key_;
    column_store keys_, rows_;
    std::vector<std::uint32_t> entry_rows_;

    std::uint64_t origin_ = 0, outside_ = 0;  // The bit `outside_` is the last one, and is never set.
    std::vector<std::uint64_t> bits_;
    std::vector<std::uint32_t> ranks_, starts_;  // There is a rank for each word of bits. Unique keys need no starts.

    int shift_ = 0;
    std::vector<std::uint64_t> directory_;
    std::vector<std::uint64_t> entry_words_;  // A word is the key if that is one integer, and otherwise its hash.

    std::vector<std::uint16_t> selection_;
};

}  // namespace phantomdb::exec
