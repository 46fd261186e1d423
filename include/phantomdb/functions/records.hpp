/// @file Declares the functions of records (records.ipp, json_records.ipp), and those that finish ordered-set aggregates (ordered_sets.ipp).
#pragma once

#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/functions/row_function.hpp>
#include <phantomdb/value/record_forms.hpp>

#include <array>

namespace phantomdb::exec::functions {

inline bool record_eq(std::string_view a, std::string_view b) { return compare_records(a, b) == 0; }
inline bool record_ne(std::string_view a, std::string_view b) { return compare_records(a, b) != 0; }
inline bool record_lt(std::string_view a, std::string_view b) { return compare_records(a, b) < 0; }
inline bool record_le(std::string_view a, std::string_view b) { return compare_records(a, b) <= 0; }
inline bool record_gt(std::string_view a, std::string_view b) { return compare_records(a, b) > 0; }
inline bool record_ge(std::string_view a, std::string_view b) { return compare_records(a, b) >= 0; }

/// (a record that gives type and names, fields…)
std::string_view record_of_fields(call_context& context, call_arguments const& in);
/// (record, ordinal from 0, a NULL of the expected type). Throws 42804 where the field has another type.
nullable_datum record_field_at(call_context& context, call_arguments const& in);
/// Those that take VARIADIC "any". Stored rules hold places in this list: add to its end.
inline constexpr std::array spreading_functions{function_id::concat,
                                                function_id::concat_ws,
                                                function_id::format,
                                                function_id::num_nulls,
                                                function_id::num_nonnulls,
                                                function_id::json_build_array,
                                                function_id::json_build_object,
                                                function_id::jsonb_build_array,
                                                function_id::jsonb_build_object};
/// f(a, VARIADIC array) of a built-in function: (a NULL of its result type, its place in that list, a, …, array).
nullable_datum call_with_spread(call_context& context, call_arguments const& in);
/// Whether all fields are NULL, and whether none is.
bool record_is_null(nullable_datum record);
bool record_is_not_null(call_context& context, nullable_datum record);

std::string_view row_to_json(call_context& context, call_arguments const& in);
inline constexpr auto row_to_json_pretty = &row_to_json;
nullable_datum json_populate_record(call_context& context, call_arguments const& in);
inline constexpr auto jsonb_populate_record = &json_populate_record;

/// (the values of a group in any order, whether they sort descending, a fraction or an array of them)
nullable_datum ordered_mode(call_context& context, call_arguments const& in);
nullable_datum percentile_disc(call_context& context, call_arguments const& in);
nullable_datum percentile_cont(call_context& context, call_arguments const& in);
inline constexpr auto percentiles_disc = &percentile_disc, percentiles_cont = &percentile_cont;

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec::rows {

/// (a record of NULLs with the columns' names and types, a `function_id`, its arguments…): each row of that function as one record.
void records_of_call(call_context& context, call_arguments const& in, row_emitter const& on_row);
void json_populate_recordset(call_context& context, call_arguments const& in, row_emitter const& on_row);
inline constexpr row_function jsonb_populate_recordset = &json_populate_recordset;

}  // namespace phantomdb::exec::rows

namespace phantomdb::exec {
PHANTOMDB_RECORD_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
