/// @file Defines `index_rows`, which computes the predicates, expressions and sort keys of indexes for whoever writes or checks entries.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/index_routines.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// Keeps the programs of the indexes that it has met. Not thread-safe.
class index_rows {
public:
    index_rows() = default;
    explicit index_rows(index_routines* session) : routines(session) {}

    /// It is borrowed. Without it, an index that `needs_session` throws `feature_not_supported`.
    index_routines* routines = nullptr;

    /// Whether the index has an entry for `row`. If so `row` becomes the row that the index's parts refer to, valid until the next call.
    /// Throws what expressions throw; 55000 for sort keys of another version of ICU, 0A000 without ICU.
    bool admit(schema::table_layout const& layout, schema::table_layout::index const& index,
               schema::row_reference& row) {
        return (index.is_plain() || extend(layout, index, row)) && schema::has_entry(index, row);
    }

    /// Calls `visit(key, admitted row)` for each entry of a row; see `index_method::each_entry`.
    using entry_visitor = function_ref<void(std::string_view, schema::row_reference)>;
    void each_entry(schema::table_layout const& layout, schema::table_layout::index const& index,
                    schema::row_reference row, std::string_view row_key, entry_visitor visit);

    /// Returns an object that an index method keeps here between rows, such as buffers. It is made again when the table changes.
    template <class State, class... Arguments>
    State& state_of(schema::table_layout const& layout, schema::object_id index, Arguments const&... arguments) {
        auto& [table, state] = states_[index];
        if (table != layout.table) {
            state = std::make_shared<State>(arguments...);
            table = layout.table;
        }
        return *static_cast<State*>(state.get());
    }
    /// Replaces a computed key of the row that was admitted last.
    void set_computed(std::size_t place, nullable_datum cell) {
        values_[place] = cell.value;
        nulls_[place] = cell.null;
    }

private:
    struct programs;
    class routine_caller;
    bool extend(schema::table_layout const& layout, schema::table_layout::index const& index,
                schema::row_reference& row);

    std::map<schema::object_id, std::shared_ptr<programs const>> programs_;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    arena memory_;
    std::map<schema::object_id, std::pair<std::shared_ptr<schema::table_descriptor const>, std::shared_ptr<void>>>
        states_;
    std::string key_;
    bool is_in_routine_ = false;
};

inline bool can_compute(schema::table_descriptor const& table, schema::index_descriptor const& index,
                        index_routines const* routines) {
    return !index.needs_session() || (routines != nullptr && routines->runs_routines_of(table));
}

/// Whether this program makes the same sort keys and stems as those in the index; true if it has none.
bool has_current_keys(schema::index_descriptor const& index);
/// Throws otherwise: 55000, or 0A000 without the library.
void require_current_keys(schema::index_descriptor const& index);

/// Appends text to a key as an index over `column` holds it, whose collation is nondeterministic.
void append_sort_key(std::string& key, schema::column_descriptor const& column, std::string_view text,
                     codec::key_order order);

/// Whether an immutable condition that reads no column is true.
bool is_true_constant(schema::expression_code const& condition);

}  // namespace phantomdb::exec
