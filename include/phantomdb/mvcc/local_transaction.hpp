/// @file Defines `local_transaction`, a transaction on a `database_store`. Its members are compiled once, in
/// local_shard.ipp; other units only inline the short ones.
#pragma once

#include <phantomdb/mvcc/transaction.hpp>
#include <phantomdb/storage/database_store.hpp>

namespace phantomdb::mvcc {

using local_transaction = transaction<storage::database_store>;

extern template class stored_scan<storage::database_store, true>;
extern template class stored_scan<storage::database_store, false>;
extern template class view_scan<storage::database_store, true>;
extern template class view_scan<storage::database_store, false>;
extern template class read_view<storage::database_store>;
extern template class transaction<storage::database_store>;

}  // namespace phantomdb::mvcc
