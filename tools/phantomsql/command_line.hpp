/// @file Defines `invocation`: what the command line asks for.
#pragma once

#include <phantomdb/env/key_ring.hpp>

#include "address.hpp"
#include "file_endings.hpp"
#include "printer.hpp"

#include <optional>
#include <string>
#include <vector>

namespace phantomsql {

struct invocation {
    arguments given;
    std::optional<address> database;  ///< nothing: one in memory, for files
    print_options printing;
    std::optional<binary_format> binary_output;
    std::vector<std::string> data_files, import_options, administration, variables;
    std::string table, output, header_namespace = "production";
    std::shared_ptr<phantomdb::key_source const> key;
    double watch_seconds = 0;
    bool quiet = false, stop_on_error = false, dump = false, with_privileges = false, facts = false, structs = false;

    bool writes_header() const { return facts || structs; }
    bool has_script() const { return !given.commands.empty() || !given.files.empty(); }
};

/// Gives an exit status where nothing is left to do: after --help, or a complaint on the standard error.
std::optional<int> read_command_line(int argc, char** argv, invocation& asked);

}  // namespace phantomsql
