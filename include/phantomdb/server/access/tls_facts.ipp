/// @file Reads from OpenSSL what a connection proves about its other end.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/server/socket_transport.hpp>

#include <openssl/ssl.h>

#include <memory>

namespace phantomdb::server {

namespace {

std::string fingerprint_of(X509 const* certificate) {
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    return certificate != nullptr && X509_digest(certificate, EVP_sha256(), hash, &size) == 1
               ? std::string(hash, hash + size)
               : "";
}

std::string take_openssl_text(char* text) {
    std::unique_ptr<char, void (*)(char*)> const owner(text, [](char* memory) { OPENSSL_free(memory); });
    return text != nullptr ? text : "";
}

std::string printed_by(function_ref<int(BIO*)> print) {
    std::unique_ptr<BIO, decltype(&BIO_free)> const stream(BIO_new(BIO_s_mem()), BIO_free);
    if (!stream || print(stream.get()) <= 0) return {};
    char* text = nullptr;
    auto const size = static_cast<std::size_t>(BIO_get_mem_data(stream.get(), &text));
    return {text, size};
}

std::string common_name_in(X509_NAME const* name) {
    int const index = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
    unsigned char* text = nullptr;
    int const size =
        index < 0 ? 0 : ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, index)));
    std::string const result = take_openssl_text(reinterpret_cast<char*>(text));
    return static_cast<int>(result.size()) == size ? result : "";  // A zero byte would cut the name short.
}

}  // namespace

std::string tls_identity::fingerprint() const { return fingerprint_of(SSL_CTX_get0_certificate(context().get())); }

std::string socket_transport::peer_fingerprint() const {
    return encrypted_ ? fingerprint_of(SSL_get0_peer_certificate(encrypted_)) : "";
}

sql::client_identity socket_transport::peer_identity() const {
    sql::client_identity peer;
    if (!encrypted_) return peer;
    peer.tls_version = SSL_get_version(encrypted_);
    peer.cipher = SSL_get_cipher_name(encrypted_);
    peer.cipher_bits = SSL_get_cipher_bits(encrypted_, nullptr);
    peer.group = net::negotiated_group(encrypted_);
    X509 const* const certificate = SSL_get0_peer_certificate(encrypted_);
    if (certificate == nullptr || SSL_get_verify_result(encrypted_) != X509_V_OK) return peer;

    X509_NAME const* const subject = X509_get_subject_name(certificate);
    std::unique_ptr<BIGNUM, decltype(&BN_free)> const serial(
        ASN1_INTEGER_to_BN(X509_get0_serialNumber(certificate), nullptr), BN_free);
    peer.serial = serial ? take_openssl_text(BN_bn2dec(serial.get())) : "";
    peer.common_name = common_name_in(subject);
    peer.subject = printed_by([&](BIO* stream) { return X509_NAME_print_ex(stream, subject, 0, XN_FLAG_RFC2253); });
    peer.shown_subject = take_openssl_text(X509_NAME_oneline(subject, nullptr, 0));
    peer.shown_issuer = take_openssl_text(X509_NAME_oneline(X509_get_issuer_name(certificate), nullptr, 0));
    return peer;
}

sql::client_identity identity_of(transport const& wire) {
    auto const* const socket = dynamic_cast<socket_transport const*>(&wire);
    return socket != nullptr ? socket->peer_identity() : sql::client_identity();
}

}  // namespace phantomdb::server
