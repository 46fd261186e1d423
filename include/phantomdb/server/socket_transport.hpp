/// @file Defines `socket_transport`, a client on a stream socket, in clear or under TLS.
#pragma once

#include <phantomdb/env/sockets.hpp>
#include <phantomdb/net/tls_policy.hpp>
#include <phantomdb/server/transport.hpp>
#include <phantomdb/sql/access/client_identity.hpp>

#include <chrono>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

struct bio_st;
struct ssl_ctx_st;
struct ssl_st;

namespace phantomdb::server {

/// The server's certificate and key. Shared by connections; thread-safe once made.
class tls_identity {
public:
    /// PEM files; the certificate may be a chain. 22023 naming the file and the reason if they can't be used.
    tls_identity(std::filesystem::path const& certificate, std::filesystem::path const& key);
    tls_identity(tls_identity const&) = delete;
    tls_identity& operator=(tls_identity const&) = delete;

    /// Reads the files again, for later connections. If it throws, the earlier ones stay in use.
    void reload(net::tls_policy const& policy) const;
    std::shared_ptr<ssl_ctx_st> context() const;
    std::string fingerprint() const;

private:
    std::filesystem::path const certificate_, key_;
    mutable std::mutex mutex_;
    mutable std::shared_ptr<ssl_ctx_st> context_;
};

/// Blocking calls on a connected socket: one system call a read and a write. The process must ignore SIGPIPE.
class socket_transport final : public transport {
public:
    /// Owns `descriptor`. `identity` may be null: no TLS then.
    socket_transport(int descriptor, tls_identity const* identity) : socket_(descriptor), identity_(identity) {}
    ~socket_transport() override;

    std::size_t read(char* into, std::size_t capacity) override;
    void write(std::string_view bytes) override;
    bool can_encrypt() const override { return identity_ && !encrypted_; }
    void encrypt() override;
    bool wait(std::chrono::milliseconds limit) override;
    bool wait_or_wake(std::chrono::milliseconds limit, int bell) override;
    void finish() noexcept override;
    bool is_closed_by_peer() const override;
    void stop_reading() override;
    void cut() override;

    /// Goes on under TLS as the side that called; whom it talks to is not proved. 08006 if the handshake fails.
    void encrypt_as_client(std::string groups = {});
    /// Reads and writes fail after this time.
    void limit_waiting(std::chrono::milliseconds limit);

    /// From here on reads and writes are for `try_read` and `try_write`.
    void unblock();
    struct attempt {
        std::size_t bytes = 0;  ///< none: not yet, or `ended`
        bool ended = false;
        bool waits_to_read = false, waits_to_write = false;  ///< what TLS needs first
    };
    attempt try_read(char* into, std::size_t capacity);
    attempt try_write(std::string_view bytes);
    env::stream_socket& socket() { return socket_; }
    env::stream_socket const& socket() const { return socket_; }
    bool encrypted() const { return encrypted_ != nullptr; }
    /// The hash of the server's certificate (RFC 5929, tls-server-end-point); empty in clear, and where its signature names no hash.
    std::string certificate_hash() const;
    sql::client_identity peer_identity() const;
    /// Returns the SHA-256 of the certificate that the other side has shown, or an empty string.
    std::string peer_fingerprint() const;

private:
    attempt after_tls(int result);
    bool begin_tls(ssl_ctx_st* context);
    static int read_for_tls(bio_st* stream, char* into, int capacity);
    static int write_for_tls(bio_st* stream, char const* bytes, int size);

    env::stream_socket socket_;
    tls_identity const* identity_;
    ssl_st* encrypted_ = nullptr;
};

/// Returns the address and port of the server's end of a TCP connection; empty for any other transport.
std::string local_address_of(transport const& wire);
sql::client_identity identity_of(transport const& wire);

}  // namespace phantomdb::server
