/// @file Defines `sql_transaction`, the transactions that plans and writers work in, and what they see.
#pragma once

#include <phantomdb/mvcc/local_transaction.hpp>

namespace phantomdb::exec {

using sql_transaction = mvcc::local_transaction;
using sql_view = sql_transaction::view_type;

}  // namespace phantomdb::exec
