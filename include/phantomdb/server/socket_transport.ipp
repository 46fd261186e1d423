#pragma once

#include <phantomdb/server/socket_transport.hpp>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <climits>
#include <system_error>

namespace phantomdb::server {

namespace {

std::string tls_problem() {
    auto const code = ERR_get_error();
    ERR_clear_error();
    if (ERR_GET_LIB(code) == ERR_LIB_SYS) return std::generic_category().message(ERR_GET_REASON(code));
    char const* reason = ERR_reason_error_string(code);
    return reason ? reason : "unknown reason";
}

[[noreturn]] void client_gone() { throw error(errc::connection_failure, "connection to client lost"); }

}  // namespace

tls_identity::tls_identity(std::filesystem::path const& certificate, std::filesystem::path const& key)
    : certificate_(certificate), key_(key) {
    reload({});
}

void tls_identity::reload(net::tls_policy const& policy) const {
    std::shared_ptr<SSL_CTX> const loaded(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    SSL_CTX* const native = loaded.get();
    auto const check = [&](int result, std::string const& what) {
        if (result != 1) throw error(errc::invalid_parameter_value, "could not " + what + ": " + tls_problem());
    };
    check(native != nullptr, "start TLS");
    check(SSL_CTX_set_min_proto_version(native, TLS1_2_VERSION), "ask for TLS 1.2");
    // Only the start may ask for the passphrase of a key. Such a key stays in use afterwards.
    auto const earlier = context();
    if (earlier) SSL_CTX_set_default_passwd_cb(native, [](char*, int, int, void*) { return 0; });
    check(SSL_CTX_use_certificate_chain_file(native, certificate_.string().c_str()),
          "load the TLS certificate " + certificate_.string());
    int has_key = SSL_CTX_use_PrivateKey_file(native, key_.string().c_str(), SSL_FILETYPE_PEM);
    if (has_key != 1 && earlier) has_key = SSL_CTX_use_PrivateKey(native, SSL_CTX_get0_privatekey(earlier.get()));
    check(has_key, "load the TLS key " + key_.string());
    ERR_clear_error();
    check(SSL_CTX_check_private_key(native), "use the TLS key " + key_.string() + " with the certificate");
    // A resumed session would skip the check of the client's certificate.
    SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_options(native, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_num_tickets(native, 0);
    policy.apply_to(native);
    std::lock_guard const hold(mutex_);
    context_ = loaded;
}

std::shared_ptr<ssl_ctx_st> tls_identity::context() const {
    std::lock_guard const hold(mutex_);
    return context_;
}

socket_transport::~socket_transport() { SSL_free(encrypted_); }

std::size_t socket_transport::read(char* into, std::size_t capacity) {
    if (encrypted_) {
        int const got = SSL_read(encrypted_, into, static_cast<int>(std::min<std::size_t>(capacity, INT_MAX)));
        if (got <= 0) ERR_clear_error();
        return static_cast<std::size_t>(std::max(got, 0));
    }
    return socket_.receive({into, capacity}).bytes;
}

void socket_transport::write(std::string_view bytes) {
    while (!bytes.empty()) {
        std::size_t const sent = try_write(bytes).bytes;
        if (sent == 0) client_gone();
        bytes.remove_prefix(sent);
    }
}

/// What TLS reads through. The end that `stop_reading` makes is no end of the client's: TLS hears that nothing has come yet, and
/// can still say goodbye.
int socket_transport::read_for_tls(bio_st* stream, char* into, int capacity) {
    auto const& self = *static_cast<socket_transport const*>(BIO_get_data(stream));
    BIO_clear_retry_flags(stream);
    auto const received = self.socket_.receive({into, static_cast<std::size_t>(capacity)});
    if (received.bytes > 0) return static_cast<int>(received.bytes);
    if (received.would_block || self.socket_.has_stopped_receiving()) BIO_set_retry_read(stream);
    return -1;
}

int socket_transport::write_for_tls(bio_st* stream, char const* bytes, int size) {
    auto const& self = *static_cast<socket_transport const*>(BIO_get_data(stream));
    BIO_clear_retry_flags(stream);
    auto const sent = self.socket_.send({bytes, static_cast<std::size_t>(size)});
    if (sent.would_block) BIO_set_retry_write(stream);
    return sent.bytes > 0 ? static_cast<int>(sent.bytes) : -1;
}

bool socket_transport::begin_tls(ssl_ctx_st* context) {
    static BIO_METHOD* const method = [] {
        BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "client");
        if (made == nullptr) return made;
        BIO_meth_set_read(made, &socket_transport::read_for_tls);
        BIO_meth_set_write(made, &socket_transport::write_for_tls);
        BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) -> long { return command == BIO_CTRL_FLUSH; });
        return made;
    }();
    encrypted_ = context ? SSL_new(context) : nullptr;
    BIO* const stream = encrypted_ && method ? BIO_new(method) : nullptr;
    if (stream == nullptr) return false;
    BIO_set_data(stream, this);
    BIO_set_init(stream, 1);
    SSL_set_bio(encrypted_, stream, stream);
    return true;
}

void socket_transport::encrypt() {
    if (!begin_tls(identity_->context().get()) || SSL_accept(encrypted_) != 1) {
        throw error(errc::connection_failure, "could not accept TLS connection: " + tls_problem());
    }
}

std::string socket_transport::certificate_hash() const {
    X509* const certificate = encrypted_ ? SSL_get_certificate(encrypted_) : nullptr;
    int algorithm = NID_undef;
    if (!certificate || !X509_get_signature_info(certificate, &algorithm, nullptr, nullptr, nullptr)) return {};
    if (algorithm == NID_md5 || algorithm == NID_sha1) algorithm = NID_sha256;
    EVP_MD const* const method = EVP_get_digestbynid(algorithm);
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    if (!method || !X509_digest(certificate, method, hash, &size)) return {};
    return std::string(hash, hash + size);
}

void socket_transport::encrypt_as_client(std::string groups) {
    static std::unique_ptr<ssl_ctx_st, decltype(&SSL_CTX_free)> const context(SSL_CTX_new(TLS_client_method()),
                                                                              &SSL_CTX_free);
    if (!begin_tls(context.get()) || (!groups.empty() && SSL_set1_groups_list(encrypted_, groups.data()) != 1) ||
        SSL_connect(encrypted_) != 1) {
        throw error(errc::connection_failure, "could not start TLS: " + tls_problem());
    }
}

void socket_transport::limit_waiting(std::chrono::milliseconds limit) { socket_.set_timeout(limit); }

void socket_transport::unblock() {
    socket_.set_nonblocking();
    if (encrypted_) SSL_set_mode(encrypted_, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
}

socket_transport::attempt socket_transport::after_tls(int result) {
    if (result > 0) return {static_cast<std::size_t>(result), false, false, false};
    int const why = SSL_get_error(encrypted_, result);
    ERR_clear_error();
    if (why == SSL_ERROR_WANT_READ && !socket_.has_stopped_receiving()) return {0, false, true, false};
    if (why == SSL_ERROR_WANT_WRITE) return {0, false, false, true};
    return {0, true, false, false};
}

socket_transport::attempt socket_transport::try_read(char* into, std::size_t capacity) {
    if (encrypted_)
        return after_tls(SSL_read(encrypted_, into, static_cast<int>(std::min<std::size_t>(capacity, INT_MAX))));
    auto const received = socket_.receive({into, capacity});
    return {received.bytes, received.bytes == 0 && !received.would_block, false, false};
}

socket_transport::attempt socket_transport::try_write(std::string_view bytes) {
    if (encrypted_)
        return after_tls(
            SSL_write(encrypted_, bytes.data(), static_cast<int>(std::min<std::size_t>(bytes.size(), INT_MAX))));
    auto const sent = socket_.send(bytes);
    return {sent.bytes, sent.bytes == 0 && !sent.would_block && !bytes.empty(), false, false};
}

bool socket_transport::wait(std::chrono::milliseconds limit) { return wait_or_wake(limit, -1); }

bool socket_transport::wait_or_wake(std::chrono::milliseconds limit, int bell) {
    if (encrypted_ && SSL_pending(encrypted_) > 0) return true;
    return socket_.wait_to_receive(limit, bell);
}

bool socket_transport::is_closed_by_peer() const { return socket_.is_closed_by_peer(); }

void socket_transport::finish() noexcept {
    if (!encrypted_ || !SSL_is_init_finished(encrypted_)) return;
    SSL_shutdown(encrypted_);
    ERR_clear_error();
}

void socket_transport::stop_reading() { socket_.stop_receiving(); }

void socket_transport::cut() {
    socket_.stop_sending();
    socket_.stop_receiving();
}

std::string local_address_of(transport const& wire) {
    auto const* const socket = dynamic_cast<socket_transport const*>(&wire);
    return socket != nullptr ? socket->socket().local_address() : std::string();
}

}  // namespace phantomdb::server
