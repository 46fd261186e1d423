/// @file Defines the groups of settings that are treated apart from the others. All names are those of setting_table.hpp.
#pragma once

#include <string_view>

namespace phantomdb::sql {

/// Whether the setting is a property of the running transaction. `transaction_timeout` is none.
constexpr bool is_transaction_mode(std::string_view name) {
    return name == "transaction_isolation" || name == "transaction_read_only" || name == "transaction_deferrable";
}

/// Whether reading the setting takes the privileges of pg_read_all_settings, because it shows the server's files.
constexpr bool is_restricted_setting(std::string_view name) {
    return name == "config_file" || name == "hba_file" || name == "ident_file" || name == "data_directory" ||
           name == "shared_preload_libraries" || name == "unix_socket_directories";
}

}  // namespace phantomdb::sql
