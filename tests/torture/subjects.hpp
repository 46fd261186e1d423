/// @file Lists the databases that are tortured. A new store is one more line.
#pragma once

#include "columnar_database.hpp"
#include "database.hpp"
#include "encrypted_database.hpp"

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/storage/engines.hpp>
#include <phantomdb/storage/memory_store.hpp>

#include <string_view>
#include <vector>

namespace phantomdb::torture {

inline std::vector<subject> const& subjects() {
    using sim::environment;
    static std::vector<subject> const all{
        subject_of<shard_database<mvcc::shard<storage::memory_store, storage::local_log<environment>, environment>>>(
            "memory"),
        subject_of<shard_database<
            mvcc::shard<storage::engines_of<environment>, storage::local_log<environment>, environment>>>("database"),
        subject_of<shard_database<
            mvcc::shard<storage::engines_of<environment>, storage::local_log<environment>, environment>, 2>>(
            "spilling"),
        subject_of<store_database<storage::btree_store<environment>>>("btree"),
        subject_of<store_database<storage::lsm_store<environment>>>("lsm"),
        subject_of<columnar_database>("columnar"),
        subject_of<log_database<>>("log"),
        subject_of<encrypted_database>("encrypted"),
    };
    return all;
}

/// Returns the subjects of the short form. Rotating keys is slow, so "encrypted" gets only about a fifth of the workloads.
inline std::vector<subject> subjects_for(std::string_view workload_name) {
    std::vector<subject> chosen = subjects();
    if (codec::crc32c(workload_name) % 5 != 0)
        std::erase_if(chosen, [](subject const& what) { return what.name == "encrypted"; });
    return chosen;
}

inline subject const* find_subject(std::string_view name) {
    for (subject const& one : subjects()) {
        if (one.name == name) return &one;
    }
    return nullptr;
}

}  // namespace phantomdb::torture
