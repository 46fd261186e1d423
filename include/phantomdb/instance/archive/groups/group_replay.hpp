/// @file Defines `open_replay`, which chooses how a backup is brought up to a later time. Private to the library.
#pragma once

#include <phantomdb/instance/archive/replay.hpp>

#include <memory>
#include <optional>
#include <string>

namespace phantomdb::log_archive {

/// Returns the replay of a single server's archive or of a cluster's, whichever `folder` holds. `facts` are those of the
/// backup in `file`. It checks the archive, and throws as `replay` and `choose_restore_point` do.
std::unique_ptr<archive_replay> open_replay(std::string const& folder, std::string const& file,
                                            storage::image_facts const& facts, std::optional<instant> until,
                                            storage::image_progress const& progress);

}  // namespace phantomdb::log_archive
