/// @file Calls models with SQL values.
#pragma once

#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/sql/models/stored_models.hpp>

namespace phantomdb::sql {

/// Runs the model on all rows of `work`. The first input names the model or the routine, and is ignored. Throws
/// `datatype_mismatch` if the types do not fit the model.
void predict(shared_model const& model, bool is_strict, arena& memory, exec::kernel_arguments const& work);

/// Throws `datatype_mismatch` unless a function with these types can call the model. It tries the model if they fit.
void check_model_signature(models::model const& model, std::span<sql_type const> inputs, sql_type result);

}  // namespace phantomdb::sql
