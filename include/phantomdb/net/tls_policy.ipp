/// @file Configures OpenSSL's contexts.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/net/tls_policy.hpp>

#include <boost/algorithm/string/predicate.hpp>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <memory>

namespace phantomdb::net {

bool is_post_quantum(std::string_view group) {
    return boost::algorithm::icontains(group, "MLKEM", std::locale::classic());
}

std::string negotiated_group(ssl_st* connection) {
    if (connection == nullptr) return {};
    char const* const name = SSL_group_to_name(connection, static_cast<int>(SSL_get_negotiated_group(connection)));
    return name != nullptr ? name : "";
}

std::string tls_policy::offered_groups() const {
    if (!requires_post_quantum) return groups;
    if (groups.empty()) return "X25519MLKEM768:SecP256r1MLKEM768:SecP384r1MLKEM1024";
    for (std::size_t at = 0, end = 0; at < groups.size(); at = end + 1) {
        end = std::min(groups.find_first_of(":/", at), groups.size());
        if (std::string const group = groups.substr(at, end - at); !is_post_quantum(group))
            throw error(errc::config_file_error,
                        "phantomdb.require_post_quantum is on, but ssl_groups has \"" + group + '"');
    }
    return groups;
}

void tls_policy::apply_to(ssl_ctx_st* context) const {
    auto const failure = [](std::string message) {
        return ERR_clear_error(), error(errc::config_file_error, std::move(message));
    };
    if (requires_post_quantum) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    if (std::string list = offered_groups(); !list.empty() && SSL_CTX_set1_groups_list(context, list.data()) != 1) {
        throw failure(std::string("OpenSSL ") + OpenSSL_version(OPENSSL_VERSION_STRING) +
                      " does not offer the key exchanges \"" + list + '"')
            .with_hint("Check ssl_groups. Post-quantum key exchange needs OpenSSL 3.5 or newer.");
    }
    if (!authority_file.empty()) {
        auto* const names = SSL_load_client_CA_file(authority_file.c_str());
        SSL_CTX_set_client_CA_list(context, names);
        if (names == nullptr || SSL_CTX_load_verify_file(context, authority_file.c_str()) != 1)
            throw failure("could not load root certificate file \"" + authority_file + '"');
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
    }
    if (!revocation_file.empty()) {
        X509_STORE* const store = SSL_CTX_get_cert_store(context);
        X509_LOOKUP* const lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
        if (lookup == nullptr || X509_load_crl_file(lookup, revocation_file.c_str(), X509_FILETYPE_PEM) < 1)
            throw failure("could not load certificate revocation list \"" + revocation_file + '"');
        X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
    }
}

void tls_policy::check() const {
    std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> const context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
    if (!context) throw std::bad_alloc();
    apply_to(context.get());
}

}  // namespace phantomdb::net
