/// @file Defines all members of the templates `shard` and `transaction`, for code that instantiates them.
///
/// The libraries do so in mvcc/local_shard.ipp, and simulations with their own stores and logs. Other code includes
/// mvcc/local_shard.hpp or mvcc/local_transaction.hpp, so that an edit of these members does not recompile it.
#pragma once

#include <phantomdb/mvcc/shard.hpp>
#include <phantomdb/mvcc/shard_commit.hpp>
#include <phantomdb/mvcc/shard_maintenance.hpp>
#include <phantomdb/mvcc/shard_recovery.hpp>
#include <phantomdb/mvcc/shard_replication.hpp>
#include <phantomdb/mvcc/transaction_commit.hpp>
#include <phantomdb/mvcc/transaction_locks.hpp>
#include <phantomdb/mvcc/transaction_versions.hpp>
