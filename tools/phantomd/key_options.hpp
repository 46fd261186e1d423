/// @file Defines the options that name a master key, which phantomd and phantomsql share.
#pragma once

#include <phantomdb/crypto/sources.hpp>

#include <CLI/CLI.hpp>

inline void add_key_options(CLI::App& app, std::shared_ptr<phantomdb::key_source const>& key) {
    auto const add = [&](char const* name, auto make, char const* help) {
        return app
            .add_option_function<std::string>(
                name, [&key, make](std::string const& text) { key = make(text); }, help)
            ->group("Encryption");
    };
    auto* const file =
        add("--key-file", phantomdb::key_file, "file with the master key; a new directory becomes encrypted");
    auto* const command =
        add("--key-command", phantomdb::key_command, "shell command that prints the master key named %n");
    add("--passphrase-file", phantomdb::passphrase_file, "file with a passphrase from which the master key is derived")
        ->excludes(file, command);
    file->excludes(command);
}
