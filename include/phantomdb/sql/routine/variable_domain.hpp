/// @file Declares how a routine finds the domains of the fields of a row. A `row_shape` has only their base types.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <cstddef>

namespace phantomdb::sql::pl {

/// Returns the domain of a field, or 0. The answer is exact for the shape of a variable or of a statement of `code`.
/// In the rows of EXECUTE and FETCH, only a field that comes straight from a table or view has its domain.
schema::object_id field_domain(schema::catalog const& catalog, program const& code, row_shape const& shape,
                               std::size_t ordinal);

}  // namespace phantomdb::sql::pl
