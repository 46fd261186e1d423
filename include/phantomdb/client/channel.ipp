/// @file Implements `channel` over Asio. Each channel has its own `io_context`, which the calling thread runs.
#pragma once

#include <phantomdb/client/channel.hpp>
#include <phantomdb/client/errors.hpp>
#include <phantomdb/env/keepalive.hpp>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>

#include <cstring>
#include <optional>
#include <vector>

namespace phantomdb::client {

namespace asio = boost::asio;

struct channel::state {
    using error_code = boost::system::error_code;
    using protocol = asio::generic::stream_protocol;
    using socket_type = asio::basic_stream_socket<protocol, asio::io_context::executor_type>;
    static constexpr std::size_t read_bytes = 16'384, kept_bytes = 1 << 20;

    std::vector<char> incoming;
    std::size_t first = 0, last = 0;  // They enclose the unread input.
    std::string sending, waiting;
    bool is_reading = false;
    error_code read_failure;
    std::optional<error_code> step_result;  // It is that of connecting, or of the handshake.
    host peer;
    int acknowledgement_ms = 0;

    asio::io_context context{BOOST_ASIO_CONCURRENCY_HINT_UNSAFE};
    asio::executor_work_guard<asio::io_context::executor_type> keeps_running{context.get_executor()};
    socket_type socket{context};
    std::optional<asio::ssl::stream<socket_type&>> tls;

    auto end_of_step() {
        step_result.reset();
        return [this](error_code const& result) { step_result = result; };
    }
    error_code await_step(instant until) {
        while (!step_result && !has_passed(until)) context.run_one_until(next_wakeup(until));
        if (step_result) return *step_result;
        socket.close();
        while (!step_result) context.run_one();
        return asio::error::timed_out;
    }

    error_code connect_to(protocol::endpoint const& endpoint, instant until) {
        socket.close();
        socket.async_connect(endpoint, end_of_step());
        return await_step(until);
    }

    error_code connect(host const& target, instant until) {
        peer = target;
        std::string const port = std::to_string(target.port);
        if (target.is_local_socket())
            return connect_to(asio::local::stream_protocol::endpoint(target.name + "/.s.PGSQL." + port), until);
        error_code failure;
        auto const entries = asio::ip::tcp::resolver(context).resolve(target.name, port, failure);
        auto untried = static_cast<int>(entries.size());
        for (auto const& entry : entries) {
            instant const now = current_time();
            failure = connect_to(entry.endpoint(), now + (until - now) / untried--);
            if (failure) continue;
            peer.name = entry.endpoint().address().to_string();
            tune_tcp();
            break;
        }
        return failure;
    }

    /// A server whose machine has failed sends nothing, so the kernel has to notice it: after about 25 seconds.
    void tune_tcp() {
        socket.set_option(asio::ip::tcp::no_delay(true));
        socket.set_option(asio::socket_base::keep_alive(true));
        env::shorten_keepalive(socket.native_handle());
    }

    /// Keepalive does not cover unacknowledged bytes, so they have their own limit. That would also expire while a healthy
    /// server waits for a lock and leaves a long pipeline unread, so such a pipeline has none.
    void limit_acknowledgement(std::size_t size) {
        int const limit_ms = size < 32'768 ? 25'000 : 0;
        if (peer.is_local_socket() || std::exchange(acknowledgement_ms, limit_ms) == limit_ms) return;
        env::limit_acknowledgement(socket.native_handle(), limit_ms);
    }

    static asio::ssl::context tls_context(address const& settings) {
        asio::ssl::context rules(asio::ssl::context::tls_client);
        SSL_CTX* const native = rules.native_handle();
        SSL_CTX_set_min_proto_version(native, TLS1_2_VERSION);
        SSL_CTX_set_default_passwd_cb(native, [](char*, int, int, void*) { return 0; });  // OpenSSL would prompt.
        auto const require_file = [](int result, std::string const& parameter, std::string const& path) {
            if (result != 1)
                throw error(errc::config_file_error, "could not load the " + parameter + " file \"" + path + "\"");
        };
        std::string const& roots = settings.root_certificates;
        if (!roots.empty())
            require_file(SSL_CTX_load_verify_locations(native, roots.c_str(), nullptr), "sslrootcert", roots);
        else if (settings.tls == protection::verify_full) rules.set_default_verify_paths();
        if (!roots.empty() || settings.tls == protection::verify_full) rules.set_verify_mode(asio::ssl::verify_peer);
        if (settings.certificate.empty()) return rules;
        require_file(SSL_CTX_use_certificate_chain_file(native, settings.certificate.c_str()), "sslcert",
                     settings.certificate);
        require_file(SSL_CTX_use_PrivateKey_file(native, settings.key.c_str(), SSL_FILETYPE_PEM), "sslkey",
                     settings.key);
        return rules;
    }

    void start_tls(address const& settings, std::string name, instant until) {
        asio::ssl::context rules = tls_context(settings);
        SSL* const session = tls.emplace(socket, rules).native_handle();
        error_code is_name;
        static_cast<void>(asio::ip::make_address(name, is_name));
        if (is_name) SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
        if (settings.tls == protection::verify_full) {
            int const is_set = is_name ? SSL_set1_host(session, name.c_str())
                                       : X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), name.c_str());
            if (is_set != 1) throw error(unable_to_connect, "the host name cannot be compared with a certificate");
        }
        tls->async_handshake(asio::ssl::stream_base::client, end_of_step());
        error_code const failure = await_step(until);
        if (!failure) return;
        auto const verification = SSL_get_verify_result(session);
        bool const is_rejected = verification != X509_V_OK && SSL_get_verify_mode(session) != SSL_VERIFY_NONE;
        throw error(unable_to_connect, is_rejected ? "the server's certificate is not accepted: " +
                                                         std::string(X509_verify_cert_error_string(verification))
                                                   : "the TLS handshake failed: " + failure.message());
    }

    /// A failed write is not reported. The read fails too, after it has returned the server's last message.
    void write_waiting() {
        if (!sending.empty() || waiting.empty()) return;
        sending = std::exchange(waiting, {});
        auto const done = [this](error_code const&, std::size_t) {
            std::string().swap(sending);
            write_waiting();
        };
        if (tls) asio::async_write(*tls, asio::buffer(sending), done);
        else asio::async_write(socket, asio::buffer(sending), done);
    }

    /// The buffer grows with the bytes that have arrived, and never by a length that the server has only stated.
    void start_read() {
        if (first > 0) std::memmove(incoming.data(), incoming.data() + first, last - first);
        last -= std::exchange(first, 0);
        if (last == 0 && incoming.size() > kept_bytes) incoming = std::vector<char>();
        if (incoming.size() - last < read_bytes) incoming.resize(2 * last + read_bytes);
        is_reading = true;
        auto const done = [this](error_code const& failure, std::size_t size) {
            is_reading = false;
            read_failure = failure;
            last += size;
        };
        if (tls) tls->async_read_some(asio::buffer(incoming) + last, done);
        else socket.async_read_some(asio::buffer(incoming) + last, done);
    }
};

channel::channel(address const& settings, host const& target, instant until) try : state_(std::make_unique<state>()) {
    if (auto const failure = state_->connect(target, until)) throw error(unable_to_connect, failure.message());
    state_->socket.non_blocking(true);
    if (settings.tls == protection::disable || target.is_local_socket()) return;
    std::string request("\0\0\0\x08\x04\xd2\x16\x2f", 8);
    send(request);
    while (!receive(next_wakeup(until))) {
        if (has_passed(until)) throw error(unable_to_connect, "the server did not reply in time");
    }
    // Further bytes must not pass for encrypted ones.
    bool const has_tls = input() == "S";
    if (!has_tls && input() != "N") throw error(unable_to_connect, "the server's reply is not PostgreSQL's protocol");
    consume(1);
    if (has_tls) state_->start_tls(settings, target.name, until);
    else if (settings.tls != protection::prefer)
        throw error(unable_to_connect, "the server does not support TLS, which sslmode requires");
} catch (boost::system::system_error const& failure) {
    throw error(unable_to_connect, failure.code().message());
}

channel::~channel() = default;

void channel::send(std::string& bytes) {
    state_->limit_acknowledgement(bytes.size());
    if (!state_->tls && state_->sending.empty()) {
        state::error_code ignored;
        bytes.erase(0, state_->socket.write_some(asio::buffer(bytes), ignored));
        if (bytes.empty()) return;
    }
    if (state_->waiting.empty()) state_->waiting.swap(bytes);
    else state_->waiting += std::exchange(bytes, {});
    state_->write_waiting();
}

bool channel::receive(instant until) {
    if (!state_->is_reading) state_->start_read();
    while (state_->is_reading) {
        if ((until == never ? state_->context.run_one() : state_->context.run_one_until(until)) == 0) return false;
    }
    if (!state_->read_failure) return true;
    throw error(errc::connection_failure,
                "the connection to " + state_->peer.text() + " was lost: " + state_->read_failure.message());
}

std::string_view channel::input() const {
    return {state_->incoming.data() + state_->first, state_->last - state_->first};
}
void channel::consume(std::size_t size) { state_->first += size; }
host const& channel::peer() const { return state_->peer; }

std::string channel::certificate_hash() const {
    auto* const chain = state_->tls ? SSL_get_peer_cert_chain(state_->tls->native_handle()) : nullptr;
    X509* const certificate = chain == nullptr ? nullptr : sk_X509_value(chain, 0);
    int algorithm = NID_undef;
    if (certificate == nullptr || X509_get_signature_info(certificate, &algorithm, nullptr, nullptr, nullptr) != 1)
        return {};
    EVP_MD const* const digest =
        algorithm == NID_md5 || algorithm == NID_sha1 ? EVP_sha256() : EVP_get_digestbynid(algorithm);
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    if (digest == nullptr || X509_digest(certificate, digest, hash, &size) != 1) return {};
    return {hash, hash + size};
}

}  // namespace phantomdb::client
