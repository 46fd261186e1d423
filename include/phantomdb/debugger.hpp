/// @file Includes what `analyze` and `step` of typed queries need. Programs that call neither leave it out, and compile none of it.
///
///     std::cout << db.analyze<big_spenders>("min_age"_arg = 18).text();
///     db.step<big_spenders>([](pdb::operator_row const& row) { std::cout << row.from.name << ": " << row.text() << '\n'; },
///                           "min_age"_arg = 18);
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // as in phantomdb.hpp

#include <phantomdb/database/query_inspection.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/value/text_forms.hpp>

#pragma GCC diagnostic pop
