/// @file Reads and writes the small files that connect nodes with their cluster's WAL archive.
#pragma once

#include <phantomdb/cluster/resting_log.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/archive/groups/folder.hpp>
#include <phantomdb/instance/archive/groups/format.hpp>
#include <phantomdb/instance/archive/groups/group_reader.hpp>
#include <phantomdb/instance/archive/groups/segment_writer.hpp>
#include <phantomdb/mvcc/directory_lock.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <array>
#include <string>

namespace phantomdb::log_archive {

namespace {

constexpr std::string_view node_note_name = "phantomdb.cluster-archive", format_note_name = "cluster",
                           identity_note_name = "cluster-id";

std::string format_note() { return "PhantomDB cluster archive " + std::to_string(group_archive_format) + '\n'; }

std::string read_small_file(std::string const& folder, std::string_view name) {
    env::native environment;
    std::string const path = env::join(folder, name);
    return environment.exists(path) ? storage::detail::read_whole(environment, path) : std::string();
}

/// Several nodes may write the same file at once, so each uses a temporary name of its own.
void write_small_file(std::string const& folder, std::string_view name, std::string_view content) {
    env::native environment;
    std::array<char, sizeof(std::uint64_t)> random{};
    environment.fill_random(random);
    std::string const path = env::join(folder, name);
    std::string const temporary =
        path + '.' + std::to_string(codec::load_fixed<std::uint64_t>(random.data())) + ".unfinished";
    try {
        auto file = environment.open(temporary, env::open_mode::create);
        file.write_at(0, content);
        file.sync();
    } catch (error const&) {
        env::remove_tree(temporary);
        throw;
    }
    environment.rename(temporary, path);
    environment.sync_directory(folder);
}

void create_cluster_archive(std::string const& folder) {
    env::native environment;
    env::create_own_directory(environment, folder);
    auto names = environment.list(folder);
    if (is_cluster_archive(folder)) return;
    std::erase_if(names, [](std::string const& name) { return name == "lost+found" || name.ends_with(".unfinished"); });
    if (!names.empty()) {
        throw error(errc::duplicate_file, "folder \"" + folder + "\" is not empty, and not the archive of a cluster")
            .with_hint(
                "Name an empty folder that all nodes share. A cluster cannot continue a single server's archive.");
    }
    write_small_file(folder, format_note_name, format_note());
}

class folder_archive final : public group_archive {
public:
    explicit folder_archive(std::string folder) : folder_(std::move(folder)) {}

    std::string const& location() const override { return folder_; }
    std::string identity() override { return identity_of_archive(folder_); }
    void claim(std::string const& identity, std::uint64_t) override { claim_archive(folder_, identity); }
    std::optional<archive_end> end(group_id group) override { return read_archive_end(group_folder(folder_, group)); }
    std::string file_name(group_id group, archive_end const& end) const override {
        return env::join(group_folder({}, group), group_segment_name(end.position.segment, end.node));
    }
    std::unique_ptr<entry_writer> append(group_id group, std::uint64_t node, archive_position const& start) override {
        return std::make_unique<segment_writer>(group_folder(folder_, group), node, start);
    }
    std::unique_ptr<entry_reader> read(group_id group, position_test const& is_early_enough) override {
        return std::make_unique<group_reader>(group_folder(folder_, group), is_early_enough);
    }

private:
    std::string const folder_;
};

}  // namespace

std::unique_ptr<group_archive> open_folder_archive(std::string folder) {
    return std::make_unique<folder_archive>(std::move(folder));
}

void choose_for_server(std::string const& directory, std::string const& folder, bool becomes_node) {
    env::native environment;
    bool const is_for_cluster = !folder.empty() && (becomes_node || cluster::is_node(environment, directory));
    if (is_for_cluster && !is_url(folder)) create_cluster_archive(folder);
    choose(directory, is_for_cluster ? std::string() : folder);
    auto const alone = mvcc::lock_directory(environment, directory, true);
    if (is_for_cluster)
        return write_small_file(directory, node_note_name, is_url(folder) ? folder : env::real_path(folder));
    environment.remove(env::join(directory, node_note_name));
    environment.sync_directory(directory);
}

std::string folder_of_node(std::string const& directory) { return read_small_file(directory, node_note_name); }

bool is_cluster_archive(std::string const& folder) {
    std::string const note = read_small_file(folder, format_note_name);
    if (!note.starts_with("PhantomDB cluster archive ")) return false;
    if (note == format_note()) return true;
    throw error(errc::feature_not_supported,
                "archive \"" + folder + "\" has a format that this version of PhantomDB does not support");
}

std::string identity_of_archive(std::string const& folder) { return read_small_file(folder, identity_note_name); }

void claim_archive(std::string const& folder, std::string const& identity) {
    if (!is_cluster_archive(folder)) {
        throw error(errc::object_not_in_prerequisite_state, "archive \"" + folder + "\" is missing")
            .with_hint("Mount it, or start the nodes with --archive and another folder, or with --no-archive.");
    }
    if (identity_of_archive(folder).empty()) write_small_file(folder, identity_note_name, identity);
    if (identity_of_archive(folder) == identity) return;
    throw error(errc::object_not_in_prerequisite_state, "archive \"" + folder + "\" belongs to another cluster")
        .with_hint(
            "Start the nodes with --archive and an empty folder. A restored cluster needs an archive of its own.");
}

}  // namespace phantomdb::log_archive
