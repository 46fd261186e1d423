/// @file Defines `address`, the content of a `postgresql://` URL. Private to the client.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::client {

struct host {
    std::string name;  ///< A name, an IP address, or the folder of a Unix socket.
    std::uint16_t port = 5432;

    bool is_local_socket() const { return name.starts_with('/'); }
    std::string text() const {
        return (name.find(':') == name.npos ? name : "[" + name + "]") + ":" + std::to_string(port);
    }
};

/// The values of libpq's `sslmode` in rising strength. `channel_binding` has the first three.
enum class protection : std::uint8_t { disable, prefer, require, verify_ca, verify_full };

struct address {
    std::vector<host> hosts;
    std::string password;
    std::map<std::string, std::string> startup;  ///< The user, the database and the settings of each session.
    protection tls = protection::prefer, channel_binding = protection::prefer;
    std::string root_certificates, certificate, key;  ///< These are paths of PEM files.
    std::chrono::seconds connect_timeout{5};          ///< It applies to each host. Zero means no limit.
    bool needs_writes = true, shuffles_hosts = false;
};

/// Throws `invalid_parameter_value`. The message never repeats a value, because that may be a part of the password.
address parse_address(std::string_view url);

}  // namespace phantomdb::client
