/// @file Defines `log_objects`, the WAL in a repository. A single server's is that of group 0.
///
///     log/GROUP/PREVIOUS         the entries behind the LSN PREVIOUS
///     log/GROUP/PREVIOUS-LAST    several such objects, merged
///
///     object   sealed (the `archive_position` before it and at its end) · packed entries
///     entry    varint LSN · varint length · write batch
///
/// An object is written only if its name is free, so two writers cannot both continue the log.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/archive/groups/group_archive.hpp>
#include <phantomdb/sql/backups/repository.hpp>

#include <chrono>
#include <map>

namespace phantomdb::sql::backups {

using log_archive::archive_position, log_archive::group_id;

/// One thread at a time may use it.
class log_objects final : public log_archive::group_archive {
public:
    /// Only a writer needs the `ring`.
    explicit log_objects(repository_address address, std::shared_ptr<env::key_ring> ring = nullptr)
        : repository_(std::move(address)), ring_(std::move(ring)) {}
    repository& home() { return repository_; }

    std::string const& location() const override { return repository_.url(); }
    std::string identity() override { return repository_.owner() ? repository_.owner()->identity : ""; }
    void claim(std::string const& identity, std::uint64_t node) override {
        repository_.claim({true, identity}, ring_.get(), node);
    }
    std::optional<log_archive::archive_end> end(group_id group) override;
    std::string file_name(group_id group, log_archive::archive_end const& end) const override;
    std::unique_ptr<log_archive::entry_writer> append(group_id group, std::uint64_t,
                                                      archive_position const& start) override;
    std::unique_ptr<log_archive::entry_reader> read(group_id group,
                                                    log_archive::position_test const& is_early_enough) override;

    /// Claims the repository for a single server, and appends to its log.
    static std::unique_ptr<log_archive::record_appender> open_appender(repository_address address,
                                                                       std::shared_ptr<env::key_ring> ring,
                                                                       std::string const& identity);

    std::vector<group_id> groups();
    /// Merges small objects, except the newest `kept`, whose names still keep a second writer out. `step` may throw.
    void merge(group_id group, std::size_t kept, function_ref<void()> step);
    /// Removes the objects before the one at which `read` would start.
    void remove_before(group_id group, log_archive::position_test const& is_early_enough, function_ref<void()> step);

private:
    class reader;
    class writer;
    class appender;
    struct object_name {
        std::string name;
        storage::lsn_type previous = 0, merged_last = 0;
        std::uint64_t bytes = 0;
    };
    struct object {
        archive_position start, end;
        std::string entries{};
    };
    struct known_end {
        archive_position position;
        std::chrono::steady_clock::time_point listed_at{};
    };

    std::vector<object_name> list(group_id group, std::string const& after = {},
                                  std::vector<object_name>* covered = nullptr);
    std::optional<object> load(std::string const& name, bool with_entries);
    std::optional<object> load_if_intact(std::string const& name, bool with_entries);
    bool put(std::string const& name, object const& content);
    std::size_t find_start(std::vector<object_name> const& names, log_archive::position_test const& is_early_enough);

    repository repository_;
    std::shared_ptr<env::key_ring> const ring_;
    std::map<group_id, known_end> ends_;
};

}  // namespace phantomdb::sql::backups
