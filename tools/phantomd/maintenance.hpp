/// @file Defines what phantomd does instead of serving: backup, restore, check. Progress goes to standard error.
#pragma once

#include <phantomdb/cluster/options.hpp>
#include <phantomdb/env/key_ring.hpp>

#include <filesystem>
#include <string>

using master_key = std::shared_ptr<phantomdb::key_source const>;

/// Exit statuses: 0 done, 1 not done, as said on standard error.
int backup(std::filesystem::path const& data, std::string const& file, std::string const& since, master_key const& key);
/// With cluster options in `node`, the directory becomes that of a new cluster's first node.
int restore(std::string const& file, std::filesystem::path const& data, std::string const& archive,
            std::string const& until, phantomdb::cluster::cluster_words const& node, master_key const& key,
            phantomdb::function_ref<phantomdb::net::tls_policy()> policy);
int encrypt_copy(std::string const& source, std::filesystem::path const& data, master_key const& key);

/// Exit statuses: 0 all is well; 1 problems were found, one a line on standard output; 2 it could not be checked.
int check(std::filesystem::path const& data, master_key const& key);
