/// @file Defines how the C API's parameters and their types become those of the engine.
#pragma once

#include <phantomdb.h>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/value.hpp>

#include <cstddef>
#include <cstdint>

namespace phantomdb::c_api {

/// Returns `unknown` for 0. Throws `feature_not_supported` if no type has the OID.
sql_type parameter_type(std::uint32_t oid, format_settings const& formats);

/// Converts the parameter with this `index`, from 0. Throws what the input function of `type` throws.
value parameter_value(phantomdb_parameter const& parameter, std::size_t index, sql_type type,
                      format_settings const& formats);

}  // namespace phantomdb::c_api
