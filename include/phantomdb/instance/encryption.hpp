/// @file Defines how an encrypted directory is unlocked, and how its data keys are rotated.
#pragma once

#include <phantomdb/env/key_ring.hpp>
#include <phantomdb/instance/data_directory.hpp>

#include <memory>
#include <string>

namespace phantomdb::encryption {

bool is_encrypted(std::string const& directory);

/// Lets this process read and write the directory's files while the result, or one of the files, is open. A new
/// directory becomes encrypted. Throws `invalid_password` for a wrong or missing key, and
/// `object_not_in_prerequisite_state` for a key with a plain database. An unlocked directory needs no key.
std::shared_ptr<env::key_ring> unlock(std::string const& directory, key_source const* key);

/// Throws `object_not_in_prerequisite_state` unless the directory is encrypted.
std::shared_ptr<env::key_ring> ring_of(data_directory::engine const& parts);

/// Rewrites all files and destroys the earlier keys. If it throws, as `step` may, all keys stay. SQL calls the first form.
void rotate_data_keys(data_directory::engine& parts, function_ref<void()> step);
void rotate_data_keys(data_directory::engine& parts);

}  // namespace phantomdb::encryption
