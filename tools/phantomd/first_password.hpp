/// @file Defines how a new database gets its first password without a client, so that it can listen on a network from the start.
#pragma once

#include <phantomdb/server/event_log.hpp>
#include <phantomdb/sql/instance.hpp>

#include <filesystem>
#include <optional>
#include <string>

/// The first line of `file`; without a file the variable PHANTOMDB_FIRST_PASSWORD, if it is set. 58030 where the file cannot be
/// read, 22023 for an empty password.
std::optional<std::string> read_first_password(std::filesystem::path const& file);

/// Gives `password` to the role postgres unless a superuser has one. In a cluster the leader does it, and the others wait for that.
void set_first_password(phantomdb::sql::instance& store, std::string const& password,
                        phantomdb::server::event_log& log);
