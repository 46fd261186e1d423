/// @file Chooses between the archive in a folder and a repository.
#pragma once

#include <phantomdb/cluster/resting_log.hpp>
#include <phantomdb/instance/archive/groups/folder.hpp>
#include <phantomdb/instance/archive/groups/group_replay.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/backups/log_objects.hpp>

namespace phantomdb::sql::backups {

std::string archive_of(std::string const& directory) {
    std::string const location = log_archive::folder_of(directory);
    return location.empty() ? log_archive::folder_of_node(directory) : location;
}

repository_address address_of(std::string const& directory, net::tls_policy const& policy) {
    return {archive_of(directory), policy, storage::key_source_of(directory)};
}

void choose_archive(std::string const& directory, std::string const& location, net::tls_policy const& policy,
                    bool becomes_node) {
    bool const has_scheme = location.starts_with("file:/") || location.starts_with("s3:");
    if (has_scheme && !log_archive::is_url(location))
        throw error(errc::invalid_parameter_value, "the URL of an archive must begin with s3:// or file://");
    log_archive::refuse_plain_archive(directory, location);
    env::native environment;
    bool const is_node = becomes_node || cluster::is_node(environment, directory);
    // A server must start while its usual bucket is unreachable.
    if (log_archive::is_url(location) &&
        location != (is_node ? log_archive::folder_of_node(directory) : log_archive::folder_of(directory))) {
        repository home({location, policy, storage::key_source_of(directory)});
        if (auto const& owner = home.owner();
            owner &&
            (owner->is_cluster != is_node || (!is_node && owner->identity != log_archive::identity_of(directory))))
            throw home.has_other_owner();
        home.prepare();
    }
    log_archive::choose_for_server(directory, location, becomes_node);
}

mvcc::shard_options with_archiving(std::string const& directory, net::tls_policy const& policy,
                                   mvcc::shard_options options) {
    auto open = [address = address_of(directory, policy), ring = env::keys_of(directory)](std::string const& identity) {
        return log_objects::open_appender(address, ring, identity);
    };
    return log_archive::as_chosen(directory, std::move(options), std::move(open));
}

std::unique_ptr<log_archive::group_archive> open_node_archive(std::string const& directory,
                                                              net::tls_policy const& policy) {
    std::string const location = log_archive::folder_of_node(directory);
    if (log_archive::is_url(location))
        return std::make_unique<log_objects>(address_of(directory, policy), env::keys_of(directory));
    log_archive::refuse_plain_archive(directory, location);
    return location.empty() ? nullptr : log_archive::open_folder_archive(location);
}

std::unique_ptr<log_archive::archive_replay> open_replay(repository_address const& address,
                                                         backup_content const& backup,
                                                         std::optional<log_archive::instant> until,
                                                         storage::image_progress const& progress) {
    using namespace log_archive;
    if (!is_url(address.url)) {
        if (address.key)
            throw error(errc::object_not_in_prerequisite_state,
                        "a key was given, but archive \"" + address.url + "\" is named as a plain folder")
                .with_hint("Name an encrypted archive by its file:// URL.");
        if (is_cluster_archive(address.url))
            return open_group_replay(open_folder_archive(address.url), backup, until, progress);
        return std::make_unique<replay>(address.url, records_in_folder(address.url), backup.facts, until, progress);
    }
    auto log = std::make_shared<log_objects>(address);
    if (!log->home().owner()) throw error(errc::undefined_file, "archive \"" + address.url + "\" is empty");
    if (log->home().owner()->is_cluster) return open_group_replay(std::move(log), backup, until, progress);
    auto records = [log](storage::lsn_type after, storage::image_progress const& report, record_visitor visit) {
        auto const reader = log->read(cluster::root_group, [&](archive_position const& at) { return at.lsn <= after; });
        if (reader->position().lsn > after) return;
        while (reader->next()) {
            storage::lsn_type const lsn = reader->position().lsn;
            if (lsn <= after) continue;
            if (report) report(lsn - after, reader->last_lsn() - after);
            if (!visit(lsn, reader->batch())) return;
        }
        if (!reader->is_at_end())
            throw log->home().damaged(storage::detail::numbered(reader->folder(), reader->position().lsn));
    };
    return std::make_unique<replay>(address.url, std::move(records), backup.facts, until, progress);
}

}  // namespace phantomdb::sql::backups
