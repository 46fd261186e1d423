/// @file Defines `engines_of`, all storage engines as one store over any environment.
///
/// The simulator and the tests use it directly. The libraries use `database_store`, which hides it.
#pragma once

#include <phantomdb/storage/btree/btree_store.hpp>
#include <phantomdb/storage/hash_store.hpp>
#include <phantomdb/storage/hybrid/hybrid_store.hpp>
#include <phantomdb/storage/lsm/lsm_store.hpp>

namespace phantomdb::storage {

/// Without a directory, the store is in memory.
template <env::environment Environment>
using engines_of = hybrid_store<btree_store<Environment>, lsm_store<Environment>, hash_store<Environment>>;

}  // namespace phantomdb::storage
