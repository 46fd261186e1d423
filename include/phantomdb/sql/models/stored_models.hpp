/// @file Reads models from their tables, and keeps the last few open.
#pragma once

#include <phantomdb/catalog/model_tables.hpp>
#include <phantomdb/models/model.hpp>
#include <phantomdb/table/sql_transaction.hpp>

namespace phantomdb::sql {

using shared_model = std::shared_ptr<models::model const>;

/// Returns the SHA-256 of the names and the hashes of the files.
std::string digest_of(models::model_files const& files);

/// Opens the model unless the process has one with this digest open. It is thread-safe.
shared_model cached_model(std::string const& digest, function_ref<std::unique_ptr<models::model>()> open);

/// Throws `undefined_object`, `data_corrupted` if the rows do not match their digest, and what `open_model` throws.
shared_model find_model(exec::model_tables const& tables, exec::sql_view const& view, std::string_view name);

}  // namespace phantomdb::sql
