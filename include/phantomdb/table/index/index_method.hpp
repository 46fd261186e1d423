/// @file Defines `index_method`, the interface of every index that is not one ordered or hashed entry for each row.
///
/// The table writer, index builds, scans and the integrity check reach such an index only through this interface. They handle
/// ordered and hash indexes inline.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/table/flow_signal.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/scan_bounds.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <memory>
#include <optional>
#include <span>
#include <string>

namespace phantomdb::postings {
class packer;  // table/postings/packer.hpp
}

namespace phantomdb::exec {

struct key_span;  // table/table_access.hpp

struct index_reference {
    schema::table_layout const& layout;
    schema::table_layout::index const& index;  ///< It is an element of `layout.indexes`.
    index_routines* routines = nullptr;        ///< Builds and checks compute rows with it.
    storage::spill_account* spill = nullptr;   ///< Builds sort with it.

    schema::index_descriptor const& descriptor() const {
        return layout.table->indexes[static_cast<std::size_t>(&index - layout.indexes.data())];
    }
};

struct keyed_row {
    std::string_view key;
    schema::row_reference cells;
};

struct index_write {
    sql_transaction& transaction;
    index_rows& rows;
    bool locks;  ///< It is false if no other transaction can write the table.
    /// Throws `unique_violation` for the admitted row, whose value is taken by the entry.
    function_ref<void(schema::row_reference admitted, std::string_view entry)> refuse_duplicate;
};

using stored_row_sink = function_ref<flow_signal(std::span<storage::slice const>)>;

struct index_scan {
    sql_view const& view;
    plan::access access;
    bool reverse;
    scan_bounds const& bounds;
    /// Reads the rows of entries whose values are row keys.
    function_ref<flow_signal(key_span const&, stored_row_sink)> follow_entries;
};

/// Makes the entries of a new index from all rows of its table, which must come in key order.
class index_builder {
public:
    using entry_sink = function_ref<void(std::string_view key, std::string_view value)>;

    virtual ~index_builder() = default;
    virtual void add(keyed_row const& row, entry_sink put) = 0;
    virtual void finish(entry_sink put) = 0;
};

struct index_check {
    sql_view const& view;
    function_ref<std::string(storage::slice row)> describe;
    function_ref<void(std::string problem)> report;
    function_ref<void()> step;  ///< The check calls it for each row and segment. It may throw to end the check.
};

/// Methods have no state, and are thread-safe.
class index_method {
public:
    /// Updates the entries of a row. `before` is null for an insert, and `after` for a delete. Returns the bytes
    /// that it has added.
    virtual std::size_t change(index_reference, index_write const&, keyed_row const* before,
                               keyed_row const* after) const = 0;
    /// Returns the key of a row with which `row` would violate the index, and locks what keeps that answer true.
    virtual std::optional<std::string> find_conflict(index_reference, index_write const&, schema::row_reference) const {
        return std::nullopt;
    }
    /// Returns null if a new index is filled through `change`.
    virtual std::unique_ptr<index_builder> make_builder(index_reference) const { return nullptr; }
    /// Returns null unless the index has a backlog to pack.
    virtual std::shared_ptr<postings::packer> make_packer(index_reference) const { return nullptr; }

    /// Passes each row that the plan's access path asks for to the sink, once.
    virtual flow_signal read(index_reference, index_scan const&, stored_row_sink) const = 0;

    // A method overrides one of these for the integrity check.

    /// Visits the entries of a row, if their values are row keys as in an ordered index. The check then looks them up.
    virtual void each_entry(index_reference, index_rows&, keyed_row const&, index_rows::entry_visitor) const {}
    /// Compares the index with its table, and returns true.
    virtual bool verify(index_reference, index_check const&) const { return false; }

protected:
    ~index_method() = default;
};

index_method const& path_method();      // table/index/path_method.ipp
index_method const& search_method();    // table/search/search_method.ipp
index_method const& columnar_method();  // table/index/columnar_method.ipp
index_method const& vector_method();    // table/vectors/vector_method.ipp

/// Requires `index.has_method()`.
inline index_method const& method_of(schema::table_layout::index const& index) {
    if (index.kind == schema::index_kind::columnar) return columnar_method();
    if (index.kind == schema::index_kind::vector) return vector_method();
    return index.kind == schema::index_kind::paths ? path_method() : search_method();
}

}  // namespace phantomdb::exec
