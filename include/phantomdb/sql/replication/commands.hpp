/// @file Parses the commands of a replication connection and the options of pgoutput. Private to the library.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::replication {

struct command_option {
    std::string name;
    std::optional<std::string> value;
};

enum class command_kind : std::uint8_t { identify_system, create_slot, drop_slot, start_replication };
enum class snapshot_action : std::uint8_t { exported, used, nothing };

struct command {
    command_kind kind = command_kind::identify_system;
    std::string tag, slot, plugin;
    bool is_temporary = false, waits = false;
    snapshot_action snapshot = snapshot_action::exported;
    std::uint64_t start_lsn = 0;
    std::vector<command_option> plugin_options;
};

/// Returns false for SQL.
bool is_replication_command(std::string_view text);
/// Throws `syntax_error`, or `feature_not_supported` for physical replication.
command parse_command(std::string_view text);

struct pgoutput_options {
    std::vector<std::string> publications;
    bool is_binary = false, sends_messages = false;
};

/// Throws PostgreSQL's errors for missing and invalid options.
pgoutput_options parse_pgoutput_options(std::vector<command_option> const& options);

}  // namespace phantomdb::sql::replication
