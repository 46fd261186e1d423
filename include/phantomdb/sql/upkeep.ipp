#include <phantomdb/instance/archive/groups/folder.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/maintenance.hpp>
#include <phantomdb/sql/tls_settings.hpp>
#include <phantomdb/sql/upkeep.hpp>

namespace phantomdb {

void backup(sql::instance const& data, std::filesystem::path const& file, upkeep_progress const& progress) {
    sql::write_backup(*data.shared().shard, file.string(), progress);
}

void restore(std::filesystem::path const& file, std::filesystem::path const& directory,
             upkeep_progress const& progress) {
    sql::restore_directory(file.string(), directory, progress);
}

void backup_changes(sql::instance const& data, std::filesystem::path const& file, std::filesystem::path const& since,
                    upkeep_progress const& progress) {
    sql::write_backup(*data.shared().shard, file.string(), progress, since.string());
}

void archive_log(std::filesystem::path const& directory, std::filesystem::path const& folder) {
    archive_log(directory, folder.string(), nullptr);
}

void archive_log(std::filesystem::path const& directory, std::string const& url,
                 std::shared_ptr<key_source const> const& key) {
    auto const keys = encryption::unlock(directory.string(), key.get());
    auto const policy =
        log_archive::is_url(url) ? sql::tls_policy_of(sql::configuration(directory.string(), {})) : net::tls_policy();
    sql::backups::choose_archive(directory.string(), url, policy);
}

void recover(std::filesystem::path const& file, std::filesystem::path const& directory, recovery_target const& target,
             upkeep_progress const& progress) {
    sql::restore_directory(file.string(), directory, progress, target);
}

std::vector<damage> check(sql::instance const& data, upkeep_progress const& progress) {
    std::vector<damage> found;
    sql::check_report report;
    report.on_problem = [&](std::string const& object, std::string const& problem) {
        found.push_back({object, problem});
    };
    report.progress = progress;
    sql::check_database(*data.shared().shard, data.shared().catalog, report);
    return found;
}

}  // namespace phantomdb
