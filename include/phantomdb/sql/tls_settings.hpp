/// @file Reads the settings about TLS.
#pragma once

#include <phantomdb/env/environment.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/net/tls_policy.hpp>

#include <string>

namespace phantomdb::sql {

/// Returns the path in a setting, which is relative to the data directory, or an empty string.
inline std::string path_setting(configuration const& settings, std::string_view name) {
    std::string const path = settings.value(name);
    return path.empty() || env::is_absolute(path) ? path : env::join(env::parent(settings.file()), path);
}

/// Returns the key exchanges, which apply to all connections.
inline net::tls_policy tls_policy_of(configuration const& settings) {
    return {settings.value("ssl_groups"), settings.value("phantomdb.require_post_quantum") == "on"};
}

inline net::tls_policy client_tls_policy(configuration const& settings) {
    net::tls_policy policy = tls_policy_of(settings);
    policy.authority_file = path_setting(settings, "ssl_ca_file");
    policy.revocation_file = path_setting(settings, "ssl_crl_file");
    return policy;
}

inline net::tls_policy node_tls_policy(configuration const& settings) {
    net::tls_policy policy = tls_policy_of(settings);
    policy.revocation_file = path_setting(settings, "phantomdb.node_crl_file");
    return policy;
}

}  // namespace phantomdb::sql
