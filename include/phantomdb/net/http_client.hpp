/// @file Defines `http_client`, which sends requests with libcurl. That library is loaded on first use.
#pragma once

#include <phantomdb/net/tls_policy.hpp>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::net {

struct http_request {
    std::string url;
    std::string method = "GET";
    std::string_view body{};
    std::vector<std::string> headers{};
    std::string s3_region{}, access_key{}, secret_key{};  ///< With a region, the request gets an AWS signature.
    std::size_t most_response_bytes = std::size_t{1} << 20;
};

struct http_response {
    int status = 0;
    std::string body;
};

/// It keeps its connections open, and follows no redirects. One thread at a time may use it.
class http_client {
public:
    /// Throws `feature_not_supported` without libcurl.
    explicit http_client(tls_policy policy);
    /// Throws `connection_failure`, also if a transfer stalls for ten seconds.
    http_response send(http_request const& request);

private:
    tls_policy policy_;
    std::unique_ptr<void, void (*)(void*)> handle_;
};

/// Percent-encodes all but the unreserved characters and those in `kept`.
std::string url_encoded(std::string_view text, std::string_view kept = {});
/// Returns whether the URL uses HTTPS, or HTTP on this machine.
bool is_protected_url(std::string_view url);

}  // namespace phantomdb::net
