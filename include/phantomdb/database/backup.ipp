/// @file Defines what database/backup.hpp declares.
#pragma once

#include <phantomdb/database/backup.hpp>
#include <phantomdb/database/backup_steps.hpp>

namespace phantomdb::sql {

backup_facts write_backup(mvcc::local_shard& shard, std::string const& file, step_progress const& progress) {
    auto& environment = shard.environment();
    refuse_existing(environment, file);
    storage::image_facts written;
    {
        auto const view = shard.view();
        written = storage::write_image(environment, file, view.base(), progress_of_step(progress, "writing"));
    }
    try {
        auto const again = storage::verify_image(environment, file, progress_of_step(progress, "reading again"));
        if (!same_content(written, again)) {
            throw error(errc::data_corrupted, "file \"" + file + "\" is not what was written to it");
        }
    } catch (...) {
        environment.remove(file);
        throw;
    }
    return {written.lsn, written.entries, written.bytes};
}

}  // namespace phantomdb::sql
