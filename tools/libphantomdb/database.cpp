// Opens databases, and serves them to PostgreSQL clients.

#include "database.hpp"

#include <phantomdb/server/listener.hpp>
#include <phantomdb/server/serve.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <sys/stat.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <thread>

namespace phantomdb::c_api {

std::uint64_t catalog_version(sql::instance const& data) { return data.shared().catalog.version(); }

/// A listener on a Unix socket that asks for no password. The permissions of its folder keep other users out.
class private_server {
public:
    private_server(sql::instance data, std::string const& folder)
        : data_(std::move(data)),
          context_{.store = data_,
                   .log = log_,
                   .who_must_authenticate = server::authentication::trust,
                   .sessions = server::session_registry(max_connections()),
                   .counters = {},
                   .mock_secret = sql::random_bytes(32),
                   .access = server::make_access_control(data_, log_, false)},
          listener_(context_, {.addresses = {},
                               .socket_folder = checked(folder),
                               .max_connections = max_connections(),
                               .heeds_signals = false}),
          thread_([this] { has_ended_ = listener_.run(); }) {}

    int port() const { return listener_.port(); }

    /// Returns false if a statement would not end. Its thread still uses this object then.
    bool stop() {
        listener_.stop();
        thread_.join();
        return has_ended_;
    }

private:
    std::size_t max_connections() const { return std::stoull(data_.setting("max_connections")); }

    static std::string checked(std::string const& folder) {
        struct stat status{};
        if (::stat(folder.c_str(), &status) != 0 || !S_ISDIR(status.st_mode))
            throw error(errc::undefined_file, "folder \"" + folder + "\" does not exist");
        if (status.st_uid == ::geteuid() && (status.st_mode & (S_IRWXG | S_IRWXO)) == 0) return folder;
        throw error(errc::insufficient_privilege, "other users have access to the folder \"" + folder + "\"")
            .with_hint("Create it with mkdtemp.");
    }

    sql::instance data_;
    server::event_log log_{server::log_format::text, server::log_level::error};
    server::server_context context_;
    server::listener listener_;
    bool has_ended_ = false;
    std::thread thread_;
};

namespace {

sql::instance open_instance(char const* directory, char const* const* settings) {
    sql::instance_options options;
    for (; settings != nullptr && settings[0] != nullptr; settings += 2)
        options.settings[settings[0]] = &required(settings[1], "the value of a setting");
    if (directory == nullptr) {
        if (options.settings.empty()) return sql::instance::in_memory();
        throw error(errc::feature_not_supported, "a database in memory cannot be opened with settings")
            .with_hint("Use SET in its sessions.");
    }
    if (*directory == '\0') throw error(errc::invalid_parameter_value, "the name of the directory is empty");
    return sql::instance::open(directory, std::move(options));
}

}  // namespace
}  // namespace phantomdb::c_api

/// Has one of the two kinds of server.
struct phantomdb_server {
    phantomdb::c_api::engine_user user;
    std::optional<phantomdb::running_server> on_tcp;
    std::unique_ptr<phantomdb::c_api::private_server> on_socket;

    ~phantomdb_server() {
        if (on_socket && !on_socket->stop()) [[maybe_unused]]
            auto* const still_in_use = on_socket.release();
    }
};

using namespace phantomdb::c_api;

phantomdb_error* phantomdb_open(char const* directory, char const* const* settings, phantomdb_database** database) {
    return catching([&] {
        required(database, "database") = nullptr;
        with_stack([&] { *database = new phantomdb_database{{}, open_instance(directory, settings)}; });
    });
}

void phantomdb_close(phantomdb_database* database) {
    if (!engine_user::is_forked()) destroy(database);
}

phantomdb_error* phantomdb_serve(phantomdb_database* database, char const* address, char const* console,
                                 phantomdb_server** server) {
    return catching([&] {
        required(server, "server") = nullptr;
        phantomdb::serve_options options;
        if (address != nullptr) options.addresses = {address};
        if (console != nullptr) options.http = console;
        auto handle = std::make_unique<phantomdb_server>();
        with_stack([&] { handle->on_tcp.emplace(required(database, "database").data, options); });
        *server = handle.release();
    });
}

phantomdb_error* phantomdb_serve_private(phantomdb_database* database, char const* folder, phantomdb_server** server) {
    return catching([&] {
        required(server, "server") = nullptr;
        auto handle = std::make_unique<phantomdb_server>();
        with_stack([&] {
            handle->on_socket =
                std::make_unique<private_server>(required(database, "database").data, &required(folder, "folder"));
        });
        *server = handle.release();
    });
}

int phantomdb_server_port(phantomdb_server const* server) {
    if (server == nullptr) return 0;
    return server->on_tcp ? server->on_tcp->port() : server->on_socket->port();
}

char const* phantomdb_server_console(phantomdb_server const* server) {
    if (server == nullptr || !server->on_tcp || server->on_tcp->console_url().empty()) return nullptr;
    return server->on_tcp->console_url().c_str();
}

void phantomdb_server_stop(phantomdb_server* server) {
    if (!engine_user::is_forked()) destroy(server);
}
