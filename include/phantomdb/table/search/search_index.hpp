/// @file Defines `search_index`, the columns of a GIN, GiST or BM25 index, and `row_terms`, what a row contributes to one.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/postings/key_format.hpp>

#include <vector>

namespace phantomdb::exec {

struct search_column {
    search::key_class const* keys;  ///< It is null in a BM25 index.
    type_id type;
    std::size_t place;  ///< The position of its value in an admitted row.
    /// It is `scalar` only for a prefix of other columns' entries. Other scalars have postings or entries of their own.
    search::key_storage storage;
};

/// Borrows the descriptor. Throws `feature_not_supported` for an operator class of a newer version.
struct search_index {
    search_index(schema::table_descriptor const& table, schema::index_descriptor const& index);
    explicit search_index(index_reference target) : search_index(*target.layout.table, target.descriptor()) {}

    bool is_scored() const { return columns[0].keys == nullptr; }

    schema::index_descriptor const& descriptor;
    std::vector<search_column> columns;
};

/// Computes the store keys of a row's deltas and entries, and reuses its buffers for the next row.
class row_terms {
public:
    struct term {
        std::string_view key;  ///< The store key lacks the row ID at its end.
        std::uint64_t payload;

        bool is_entry() const { return key[schema::id_bytes] == static_cast<char>(postings::section::entries); }
    };

    explicit row_terms(index_reference target) : index_(target) {}

    /// Returns distinct terms in key order, which are valid until the next call. A null row has none.
    std::span<term const> of(index_reference target, index_rows& rows, keyed_row const* row);
    /// The same in any order, and with repetitions, whose payloads the caller must `combine`.
    std::span<term const> occurrences(index_reference target, index_rows& rows, keyed_row const& row);
    void combine(std::uint64_t& payload, term const& repeated) const {
        payload = index_.is_scored() ? payload + 1 : payload | repeated.payload;
    }

private:
    void add(std::string_view key, std::uint64_t payload);
    void add_columns(schema::row_reference cells);
    void add_document(std::string_view text);

    search_index index_;
    std::string prefix_, scalars_;
    arena memory_;
    std::vector<term> terms_;
};

}  // namespace phantomdb::exec
