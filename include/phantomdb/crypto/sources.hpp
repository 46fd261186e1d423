/// @file Defines the sources of master keys. See docs/operations/encryption.md.
///
/// A source supplies one key or passphrase on each line. The first line encrypts, and all lines are tried to decrypt.
/// A key is 32 bytes, in hex or base64. The source is read whenever a key is needed, and fails then with F0000.
#pragma once

#include <phantomdb/env/key_ring.hpp>

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb {

/// Reads keys from a file.
std::shared_ptr<key_source const> key_file(std::string path);

/// Runs a shell command that prints keys. `%n` in it stands for the key's name, which is "default" until a rotation.
std::shared_ptr<key_source const> key_command(std::string command);

/// Calls a function with the key's name. Any thread may do so while the database is open.
std::shared_ptr<key_source const> key_callback(std::function<std::string(std::string const& name)> fetch);

/// Derives the key from a passphrase of at least 8 bytes, with scrypt.
std::shared_ptr<key_source const> passphrase(std::string_view text);

/// Reads passphrases from a file.
std::shared_ptr<key_source const> passphrase_file(std::string path);

}  // namespace phantomdb
