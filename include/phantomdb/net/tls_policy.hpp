/// @file Defines `tls_policy`, what the settings require of every TLS connection.
#pragma once

#include <string>
#include <string_view>

struct ssl_ctx_st;
struct ssl_st;

namespace phantomdb::net {

struct tls_policy {
    std::string groups{};  ///< It lists key exchanges as OpenSSL does. Empty means its default.
    bool requires_post_quantum = false;
    std::string authority_file{}, revocation_file{};  ///< They verify the other side's certificate, and may be empty.

    /// Returns the list for OpenSSL. Throws `config_file_error` if a group contradicts `requires_post_quantum`.
    std::string offered_groups() const;
    /// Throws `config_file_error` if a file is unusable, or if OpenSSL lacks a group.
    void apply_to(ssl_ctx_st* context) const;
    /// Throws as `apply_to` does.
    void check() const;
};

bool is_post_quantum(std::string_view group);
/// Returns the name of a connection's key exchange, or an empty string. `connection` may be null.
std::string negotiated_group(ssl_st* connection);

}  // namespace phantomdb::net
