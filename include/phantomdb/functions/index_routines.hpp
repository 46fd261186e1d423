/// @file Defines `index_routines`, through which an index calls the user functions that need a SQL session.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>

#include <span>

namespace phantomdb::schema {
struct index_descriptor;
struct table_descriptor;
}  // namespace phantomdb::schema

namespace phantomdb::exec {

struct index_call {
    schema::table_descriptor const& table;
    schema::index_descriptor const& index;
    std::span<nullable_datum const> arguments;  ///< The call site precedes the inputs.
    arena& memory;                              ///< It receives the text of the result.
};

/// Only the thread that runs the statement calls it.
class index_routines {
public:
    /// Returns whether the functions of the table are visible here.
    virtual bool runs_routines_of(schema::table_descriptor const&) const { return false; }
    /// Requires `runs_routines_of(call.table)`. Throws what the function throws.
    virtual nullable_datum call_for_index(index_call const&) { return {}; }

protected:
    ~index_routines() = default;
};

}  // namespace phantomdb::exec
