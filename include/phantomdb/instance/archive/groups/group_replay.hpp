/// @file Defines how the backup of a cluster is brought up to a later time. Private to the library.
#pragma once

#include <phantomdb/instance/archive/groups/merged_log.hpp>
#include <phantomdb/instance/archive/replay.hpp>
#include <phantomdb/instance/backup_content.hpp>

#include <memory>
#include <optional>
#include <string>

namespace phantomdb::log_archive {

backup_origin read_backup_origin(sql::backup_content const& content);

/// Checks the archive, and throws as `choose_restore_point` does.
std::unique_ptr<archive_replay> open_group_replay(std::shared_ptr<group_archive> archive,
                                                  sql::backup_content const& content, std::optional<instant> until,
                                                  storage::image_progress const& progress);

}  // namespace phantomdb::log_archive
