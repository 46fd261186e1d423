/// @file Defines how phantomd configures the node that `phantom.start_cluster` makes, then and after a restart.
#pragma once

#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/server/node_setup.hpp>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>

namespace phantomdb::server {

/// This file has the node's ID and address in the syntax of phantomdb.conf. It counts only in a node's directory.
inline constexpr std::string_view started_cluster_file = "phantomdb.cluster.conf";

/// Completes `words` from the directory's configuration files, and then from `started_cluster_file`.
inline cluster::cluster_words with_started_cluster(cluster::cluster_words words,
                                                   std::filesystem::path const& directory) {
    words = with_configured_words(std::move(words), directory);
    std::filesystem::path const path = directory / started_cluster_file;
    env::native environment;
    if (!environment.exists(path.string()) || !cluster::is_node(environment, directory.string())) return words;
    if (words.find("join")) return words;
    std::ifstream file(path);
    std::string const text(std::istreambuf_iterator<char>(file), {});
    for (sql::configuration_line const& line : sql::parse_configuration(text, path.string()))
        words.in_file(line.name, line.value);
    return words;
}

/// Returns the options of a first node at `address`, and stores them for a restart. All but the address come from the
/// configuration files as they are now. Throws `invalid_parameter_value`, and the errors of listening at the address.
inline cluster::cluster_options configure_first_node(std::filesystem::path const& directory, std::string_view address) {
    cluster::cluster_words words = with_configured_words({}, directory);
    for (char const* const name : {"peers", "join"}) {
        if (!words.find(name)) continue;
        throw error(errc::invalid_parameter_value, words.called(name) + " is set in the configuration")
            .with_hint("Remove it, or restart the server to use it.");
    }
    auto const parsed = cluster::detail::read_node_address(std::string(address), "phantom.start_cluster", false);
    if (address.find_first_of(",='\\\n") != std::string_view::npos)
        throw error(errc::invalid_parameter_value, "phantom.start_cluster takes one address, as host:port");
    std::string const node = words.find("node-id").value_or("1"), peers = node + '=' + env::text_of(parsed);
    words.in_file("phantomdb.node_id", node);
    words.in_file("phantomdb.peers", peers);
    cluster::cluster_options options;
    try {
        options = cluster::read_cluster_options(words).value();
    } catch (error& failure) {
        if (failure.hint.find("--cluster-tls-ca") != std::string::npos) {
            failure.hint =
                "Set phantomdb.cluster_tls_ca, phantomdb.cluster_tls_cert and phantomdb.cluster_tls_key in "
                "phantomdb.conf.";
        }
        throw;
    }
    cluster::try_listening(options);

    auto file = env::native().open((directory / started_cluster_file).string(), env::open_mode::create);
    file.write_at(0,
                  "# Written by phantom.start_cluster. Flags and phantomdb.conf override these settings.\n"
                  "phantomdb.node_id = " +
                      node + "\nphantomdb.peers = '" + peers + "'\n");
    file.sync();
    return options;
}

}  // namespace phantomdb::server
