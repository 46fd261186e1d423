/// @file Defines the steps that phantomd and programs share to configure a cluster node.
#pragma once

#include <phantomdb/cluster/options.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/server/cluster_log.hpp>

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace phantomdb::server {

/// Completes `words` from the directory's configuration files.
inline cluster::cluster_words with_configured_words(cluster::cluster_words words,
                                                    std::filesystem::path const& directory) {
    if (std::filesystem::exists(directory)) {
        auto const settings = sql::configuration(directory.string(), {}).now();
        for (auto const& [name, value] : settings->values) words.in_file(name, value.text);
    }
    return words;
}

/// Completes `words` from the directory's configuration files, and validates them as `read_cluster_options` does.
inline std::optional<cluster::cluster_options> read_node_options(cluster::cluster_words words,
                                                                 std::filesystem::path const& directory) {
    return cluster::read_cluster_options(with_configured_words(std::move(words), directory));
}

/// Returns the options of a replica that writes its events to `log`, which must outlive it. The replica calls
/// `on_failure` on one of its threads when it can no longer take part in its cluster.
inline std::shared_ptr<cluster::replica_options const> logged_replica(cluster::cluster_options member, event_log& log,
                                                                      std::function<void()> on_failure = {}) {
    log.write(log_level::info, "cluster node",
              {{"node", member.node}, {"cluster", member.name}, {"listen", member.listen}});
    auto replica = std::make_shared<cluster::replica_options>();
    replica->cluster = std::move(member);
    replica->on_event = [&log, report = std::move(on_failure)](cluster::replica_event const& event) {
        cluster_log(log).write(event);
        if (report && event.what == cluster::replica_event::kind::failed) report();
    };
    replica->on_transport_event = [&log](cluster::transport_event const& event) { cluster_log(log).write(event); };
    return replica;
}

}  // namespace phantomdb::server
