/// @file Includes the embedding API with encryption at rest. Link phantomdb::crypto or phantomdb::sql.
#pragma once

#include <phantomdb/crypto/sources.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/phantomdb.hpp>

namespace phantomdb {

/// Wraps the data keys of a typed database or an `instance` with the master key that its source now supplies. An empty
/// name keeps the key's name. Throws 55000 if that is still the current key, or if the directory is not encrypted.
template <class Database>
void rotate_master_key(Database const& db, std::string const& name = {}) {
    encryption::ring_of(db.shared_directory()->parts())->rotate_master_key(name);
}

/// Lets a second key open the directory and its later backups. `rotate_master_key` removes it again.
template <class Database>
void set_recovery_key(Database const& db, std::shared_ptr<key_source const> const& key) {
    encryption::ring_of(db.shared_directory()->parts())->set_recovery_key(*key);
}

/// Rewrites all files with a new data key while transactions go on, and then destroys the earlier keys.
template <class Database>
void rotate_data_keys(Database const& db) {
    encryption::rotate_data_keys(db.shared_directory()->parts());
}

}  // namespace phantomdb
