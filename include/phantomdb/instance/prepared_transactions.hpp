/// @file Defines what held transactions (mvcc/held_records.hpp) mean for the catalog and the counters of an open directory. Private to the library.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/mvcc/held_records.hpp>

#include <string_view>

namespace phantomdb {

/// Keeps new writes clear of the held transactions: their rows keep their numbers, and their locks on tables count for typed writes.
/// For who has read the catalog, or begins to lead, and takes no writes yet.
void heed_prepared_transactions(data_directory::engine& parts);

/// Commits the held transaction `name`, or rolls it back; durably, when it returns. `permit` sees it first, and may throw.
/// Throws as `mvcc::held_transactions::take` and as a commit does; the transaction stays held unless that commit was made.
void finish_prepared_transaction(data_directory::engine& parts, std::string_view name, bool commits,
                                 function_ref<void(mvcc::held_label const&)> permit);

}  // namespace phantomdb
