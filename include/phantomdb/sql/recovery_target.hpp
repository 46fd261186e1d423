/// @file Defines `recovery_target`: how far a restore goes beyond its backup.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>

namespace phantomdb {

class key_source;

struct recovery_target {
    std::filesystem::path archive{};  ///< of the log; empty: the backup alone
    /// Commits after this time are left out. Nothing: all that the archive has.
    std::optional<std::chrono::sys_time<std::chrono::microseconds>> until{};
    std::shared_ptr<key_source const> key{};  ///< It opens an encrypted backup, and encrypts the new directory.
};

}  // namespace phantomdb
