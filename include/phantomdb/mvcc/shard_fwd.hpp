/// @file Declares `shard` and `local_shard`, for code that only passes them on. Callers of their members include
/// mvcc/local_shard.hpp.
#pragma once

#include <phantomdb/env/environment.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/ordered_store.hpp>

namespace phantomdb::storage {
class any_log;
}  // namespace phantomdb::storage

namespace phantomdb::mvcc {

template <storage::ordered_store Store, class Log, env::environment Environment = env::native>
class shard;

using local_shard = shard<storage::database_store, storage::any_log>;

}  // namespace phantomdb::mvcc
