/// @file Defines `document_selection`, a SELECT over documents that is written clause by clause. Private to this folder.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/sql/bind/document_request.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// A part of a JSON argument: its value now, and the way to it for each later run. Borrows the part that it was taken from.
struct given_json {
    document_view value;
    std::string_view name{};  ///< of an argument its SQL, or empty to write values as constants; of a member its key
    given_json const* whole = nullptr;
    std::size_t place = 0;

    /// A member or element.
    given_json operator[](std::size_t i) const {
        return value.is_object() ? given_json{value.member(i), value.key(i), this, i}
                                 : given_json{value.element(i), {}, this, i};
    }
    /// Returns whether `sql` writes the value itself.
    bool is_inlined() const { return whole ? whole->is_inlined() : name.empty(); }
    std::string sql() const;
};

/// Its rows are called `c`. The members that take JSON check it (22023).
struct document_selection {
    explicit document_selection(document_request const& request)
        : collection(&request), from(request.table_name), id_type(request.id_type) {}

    document_request const* collection;
    std::string from, where, order, limit, offset;
    type_id id_type;
    bool is_stored = true;  ///< the rows are the table's, with `_id` in a column
    bool fixes_id = false;

    void add_filter(given_json const& filter);
    void add_condition(std::string_view condition);
    void set_sort(document_view keys);
    void set_limit(document_view count);
    void set_skip(given_json const& count);

    /// The whole document.
    std::string_view document() const { return is_stored ? "phantom.with_id(c.doc, c._id)" : "c.doc"; }
    /// Enough of it for the paths in `reader`.
    std::string_view document_for(document_view reader) const;
    /// A call of `phantom.as_id` or `phantom.as_ids`.
    std::string as_id(std::string const& json, bool is_list = false) const;
    std::string select(std::string_view columns) const;
    /// Returns a query whose only column is the whole document, `doc`.
    std::string select_documents() const { return select(std::string(document()) + " AS doc"); }
};

/// Returns a request for the collection that `$lookup` names in `from`, or throws.
using collection_finder = std::function<document_request(std::string_view name)>;

/// Returns the SQL for the steps of `phantom.aggregate`.
///
/// The best SQL for `$lookup` depends on the other collection, but the catalog is at hand only while a statement is bound. Without
/// `find_collection`, the text has a stand-in for that collection. It then identifies the shape of the steps, but cannot be bound.
std::string translate_steps(document_request const& request, given_json const& steps,
                            collection_finder const& find_collection);

/// Works like `document_request::translate`, and returns the text to bind.
std::string translate_for_binding(document_request const& request, std::span<nullable_datum const> parameters,
                                  collection_finder const& find_collection);

}  // namespace phantomdb::sql
