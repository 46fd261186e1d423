/// @file Implements `object_store` over the S3 protocol. Older versions of libcurl sign a URL as it is, so every URL here
/// is canonical: its parameters are sorted and encoded.
#pragma once

#include <phantomdb/codec/digest.hpp>
#include <phantomdb/sql/backups/object_store.hpp>
#include <phantomdb/sql/backups/s3_credentials.hpp>

#include <boost/algorithm/hex.hpp>

#include <algorithm>
#include <chrono>
#include <thread>

namespace phantomdb::sql::backups {

namespace {

class s3_store final : public object_store {
public:
    s3_store(std::string bucket_url, std::string prefix, std::string region, net::tls_policy const& policy)
        : bucket_url_(std::move(bucket_url)), prefix_(std::move(prefix)), region_(std::move(region)), client_(policy) {}

    bool put_if_absent(std::string const& name, std::string_view bytes) override {
        auto const response =
            send({url_of(name), "PUT", bytes, {"Content-Type: application/octet-stream", "If-None-Match: *"}});
        if (response.status == 412)
            return get(name, 0) == bytes;  // The reply to an earlier attempt may have been lost.
        require_success(response, "write", name);
        return true;
    }

    std::optional<std::string> get(std::string const& name, std::size_t first_bytes) override {
        net::http_request request{.url = url_of(name), .most_response_bytes = std::size_t{5} << 30};
        if (first_bytes != 0) request.headers.push_back("Range: bytes=0-" + std::to_string(first_bytes - 1));
        auto response = send(std::move(request));
        if (response.status == 404 && xml_fields(response.body)["Code"] == "NoSuchKey") return std::nullopt;
        require_success(response, "read", name);
        return std::move(response.body);
    }

    std::vector<listed_object> list(std::string const& folder, std::string const& after) override {
        std::string const start = prefix_ + folder;
        std::vector<listed_object> objects;
        std::string token;
        do {
            std::string url = bucket_url_ + '?';
            if (!token.empty()) url.append("continuation-token=").append(net::url_encoded(token)).append("&");
            url.append("delimiter=%2F&list-type=2&prefix=").append(net::url_encoded(start));
            if (!after.empty() && token.empty()) url.append("&start-after=").append(net::url_encoded(start + after));
            auto const response = send({.url = url, .most_response_bytes = std::size_t{64} << 20});
            require_success(response, "list", folder);
            xml_fields const page(response.body);
            listed_object object;
            for (auto const& [name, text] : page.fields) {
                if (name == "Key" || name == "Prefix")
                    object.name = text.starts_with(start) ? text.substr(start.size()) : "";
                if (name == "Size") object.bytes = std::strtoull(text.c_str(), nullptr, 10);
                if ((name == "Contents" || name == "CommonPrefixes") && object.name > after) objects.push_back(object);
            }
            bool const is_complete = page["IsTruncated"] == "false";
            std::string const earlier = std::exchange(token, is_complete ? "" : page["NextContinuationToken"]);
            if (!is_complete && (token.empty() || token == earlier))
                throw error(errc::io_error, bucket_url_ + " sent an invalid list of objects");
        } while (!token.empty());
        std::ranges::sort(objects, {}, &listed_object::name);
        return objects;
    }

    void remove(std::string const& name) override {
        if (auto const response = send({url_of(name), "DELETE"}); response.status != 404)
            require_success(response, "delete", name);
    }

private:
    using clock = std::chrono::steady_clock;

    std::string url_of(std::string const& name) const { return bucket_url_ + prefix_ + net::url_encoded(name, "/"); }

    net::http_response send(net::http_request request) {
        if (clock::now() >= refresh_at_) {
            credentials_ = find_credentials(client_, region_);
            refresh_at_ = clock::now() + std::chrono::minutes(5);
        }
        request.s3_region = region_;
        request.access_key = credentials_.access_key;
        request.secret_key = credentials_.secret_key;
        request.headers.push_back("x-amz-content-sha256: " + boost::algorithm::hex_lower(std::string(
                                                                 codec::bytes_of(codec::sha256(request.body)))));
        if (!credentials_.session_token.empty())
            request.headers.push_back("x-amz-security-token: " + credentials_.session_token);
        constexpr int most_attempts = 9;
        auto const deadline = clock::now() + std::chrono::seconds(8);
        for (int attempt = 1;; std::this_thread::sleep_for(std::chrono::milliseconds(10 << attempt++))) {
            auto const is_last = [&] { return attempt == most_attempts || (attempt > 1 && clock::now() > deadline); };
            try {
                auto response = client_.send(request);
                bool const is_transient =
                    response.status >= 500 || response.status == 409 || response.status == 429 ||
                    (response.status == 400 && xml_fields(response.body)["Code"] == "RequestTimeout");
                if (!is_transient || is_last()) return response;
            } catch (error const& failure) {
                if (failure.code != errc::connection_failure || is_last()) throw;
            }
        }
    }

    void require_success(net::http_response const& response, std::string const& action, std::string const& name) {
        if (response.status / 100 == 2) return;
        refresh_at_ = {};
        xml_fields const reply(response.body);
        throw error(errc::io_error, "could not " + action + " " + url_of(name) + ": HTTP " +
                                        std::to_string(response.status) + ' ' + reply["Code"])
            .with_detail(reply["Message"]);
    }

    std::string const bucket_url_, prefix_, region_;
    net::http_client client_;
    s3_credentials credentials_;
    clock::time_point refresh_at_{};
};

}  // namespace

std::unique_ptr<object_store> open_s3_store(std::string_view location, net::tls_policy const& policy) {
    auto const require = [](bool is_valid, std::string const& part) {
        if (is_valid) return;
        throw error(errc::invalid_parameter_value, "the S3 URL has an invalid " + part)
            .with_hint(
                R"(Write s3://bucket/prefix?endpoint=https://host&region=name, without credentials. Names have letters, digits, "-", "_" and ".".)");
    };
    auto const take = [](std::string_view& rest, char separator) {
        std::string_view const part = rest.substr(0, rest.find(separator));
        rest.remove_prefix(std::min(rest.size(), part.size() + 1));
        return part;
    };
    auto const is_name = [](std::string_view name) {
        return name.find_first_not_of('.') != name.npos && net::url_encoded(name) == name;
    };
    std::string_view path = take(location, '?');
    std::string const bucket(take(path, '/'));
    require(is_name(bucket), "bucket");
    std::string prefix, region = variable_or("AWS_REGION", "us-east-1");
    std::string endpoint = variable_or("AWS_ENDPOINT_URL_S3", variable_or("AWS_ENDPOINT_URL"));
    while (!path.empty()) {
        std::string_view const folder = take(path, '/');
        require(is_name(folder), "prefix");
        prefix.append(folder).append("/");
    }
    while (!location.empty()) {
        std::string_view value = take(location, '&');
        std::string_view const name = take(value, '=');
        require((name == "endpoint" || name == "region") && !value.empty(), "parameter");
        (name == "endpoint" ? endpoint : region) = value;
    }
    require(is_name(region), "region");
    require(net::url_encoded(endpoint, ":/[]") == endpoint, "endpoint");
    // A dot in a host name would not match the certificate's wildcard.
    if (endpoint.empty() && bucket.find('.') != bucket.npos) endpoint = "https://s3." + region + ".amazonaws.com";
    std::string url = endpoint.empty() ? "https://" + bucket + ".s3." + region + ".amazonaws.com/"
                                       : env::join(endpoint, bucket) + '/';
    return std::make_unique<s3_store>(std::move(url), std::move(prefix), std::move(region), policy);
}

}  // namespace phantomdb::sql::backups
