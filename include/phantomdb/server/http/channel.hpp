/// @file Defines `http::channel`: requests and responses of HTTP/1.1 on one transport. Only its .ipp sees Boost.Beast.
#pragma once

#include <phantomdb/server/transport.hpp>

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::server::http {

enum class status {
    ok = 200,
    bad_request = 400,
    unauthorized = 401,
    forbidden = 403,
    not_found = 404,
    method_not_allowed = 405,
    conflict = 409,
    content_too_large = 413,
    unsupported_media_type = 415,
    misdirected = 421,
    headers_too_large = 431,
    internal_error = 500,
    not_implemented = 501,
    unavailable = 503,
};

/// An error that names the status it is answered with.
struct refusal : error {
    status answer;
    refusal(status with, error cause) : error(std::move(cause)), answer(with) {}
    refusal(status with, std::string text) : error(errc::protocol_violation, std::move(text)), answer(with) {}
};

using name_values = std::vector<std::pair<std::string, std::string>>;

/// All of a request but its body.
struct request {
    std::string method, path;
    name_values query;                     ///< decoded
    std::string host, origin, media_type;  ///< in lower case; empty where not sent
    std::string token;                     ///< of `Authorization: Bearer`
    bool is_forwarded = false;             ///< it has a header that proxies add
    bool accepts_gzip = false;             ///< `Accept-Encoding` allows it

    std::optional<std::string> parameter(std::string_view name) const;
};

/// For one thread, except `waiting_time`. Reads throw `refusal`; reads and writes throw 08006 where the client is gone.
class channel {
public:
    explicit channel(transport& stream);
    ~channel();

    /// Nothing once the connection is over, as it is after a request whose body was not read.
    std::optional<request> next();
    /// The body of that request; 413 if it is longer than `limit_bytes`.
    std::string body(std::size_t limit_bytes);

    /// The response is not cached unless `headers` have a Cache-Control.
    void respond(status code, std::string_view type, std::string_view content, name_values const& headers = {});
    /// Sends a piece of a response with status 200; the first call sends its head, too.
    void stream(std::string_view type, std::string_view piece, bool is_last);
    bool has_responded() const { return has_responded_; }

    /// How long the client has been awaited: for a head, or for the next megabyte of a body. Zero while a request is worked on.
    std::chrono::steady_clock::duration waiting_time() const;
    transport& wire() { return wire_; }

private:
    struct parser;
    using moment = std::chrono::steady_clock::time_point;

    /// False at the end of the stream.
    bool parse_some();
    std::string head(status code, std::string_view type, name_values const& headers);

    transport& wire_;
    std::unique_ptr<parser> parser_;
    std::string input_;
    bool stays_open_ = true, has_responded_ = false;
    std::atomic<moment> waits_since_{std::chrono::steady_clock::now()};
};

}  // namespace phantomdb::server::http
