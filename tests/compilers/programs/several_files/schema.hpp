/// @file Defines a schema in a header. Its predicates are not `inline`, so each source file has its own copies of them.
#pragma once

#include <phantomdb/phantomdb.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace packing_list {

namespace pdb = phantomdb;

struct line {
    int id;
    int quantity;
    std::string item;
    std::optional<std::string> packer;
};

constexpr auto is_valid = pdb::col<&line::quantity> > 0 && pdb::col<&line::item> != "nothing";
constexpr auto is_waiting = pdb::is_null(pdb::col<&line::packer>);

using lines = pdb::table<"lines", line, pdb::primary_key<&line::id>, pdb::check_constraint<"valid", is_valid>,
                         pdb::partial<pdb::unique_index<"one_waiting", &line::item>, is_waiting>>;
using database = pdb::database<pdb::schema_of<lines>>;

/// Returns the name of the column with which the table's first constraint begins.
inline std::string_view first_checked_column(pdb::table_shape const& table) {
    pdb::query::term const& column = table.checks[0].predicate[0];
    return column.record->members[static_cast<std::size_t>(column.ordinal)].name;
}

/// Returns the SQLSTATE with which the insert fails, or an empty string.
std::string try_insert(database& db, line const& row);

/// Returns whether the constraint of a table that is private to stock.cpp refers to that file's struct.
bool stock_has_its_own_constraint();

}  // namespace packing_list
