/// @file Defines `recovery_target`: how far a restore goes beyond its backup.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>

namespace phantomdb {

struct recovery_target {
    std::filesystem::path archive{};  ///< of the log; empty: the backup alone
    /// Commits after this time are left out. Nothing: all that the archive has.
    std::optional<std::chrono::sys_time<std::chrono::microseconds>> until{};
};

}  // namespace phantomdb
