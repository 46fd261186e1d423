/// @file Declares and calls the few parts of libcurl's stable ABI that are needed, so that building needs no libcurl.
#pragma once

#include <phantomdb/env/shared_library.hpp>
#include <phantomdb/net/http_client.hpp>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <exception>

namespace phantomdb::net {

namespace {

using curl_number = long;  // The ABI has this type.

enum class curl_option {
    low_speed_limit = 19,
    low_speed_time = 20,
    tls_version = 32,
    connect_timeout = 78,
    no_signal = 99,
    write_data = 10001,
    url = 10002,
    error_buffer = 10010,
    body = 10015,
    headers = 10023,
    method = 10036,
    authority_file = 10065,
    user = 10173,
    password = 10174,
    tls_groups = 10298,
    aws_signature = 10305,
    write_function = 20011,
    body_size = 30120,
};

struct curl_library {
    env::shared_library library{"curl", "PHANTOMDB_CURL_LIBRARY", "4"};
    int init_result = library.function<int(curl_number)>("curl_global_init")(3);
    void* (*open)() = library.function<void*()>("curl_easy_init");
    void (*close)(void*) = library.function<void(void*)>("curl_easy_cleanup");
    void (*reset)(void*) = library.function<void(void*)>("curl_easy_reset");
    int (*set)(void*, int, ...) = library.function<int(void*, int, ...)>("curl_easy_setopt");
    int (*get)(void*, int, ...) = library.function<int(void*, int, ...)>("curl_easy_getinfo");
    int (*perform)(void*) = library.function<int(void*)>("curl_easy_perform");
    void* (*append)(void*, char const*) = library.function<void*(void*, char const*)>("curl_slist_append");
    void (*free_list)(void*) = library.function<void(void*)>("curl_slist_free_all");
};

curl_library const& curl() {
    static curl_library const& loaded = *new curl_library;  // It outlives databases that are static.
    return loaded;
}

struct response_sink {
    std::size_t most_bytes;
    std::string body{};

    static std::size_t write(char* bytes, std::size_t, std::size_t size, void* self) noexcept {
        auto& sink = *static_cast<response_sink*>(self);
        try {
            return sink.body.append(bytes, size).size() <= sink.most_bytes ? size : 0;
        } catch (std::exception const&) {
            return 0;
        }
    }
};

}  // namespace

http_client::http_client(tls_policy policy) : policy_(std::move(policy)), handle_(curl().open(), curl().close) {
    if (curl().init_result != 0 || !handle_) curl().library.refuse("it could not start");
}

http_response http_client::send(http_request const& request) {
    std::string const server = request.url.substr(0, request.url.find('/', std::string_view("https://").size()));
    if (!server.starts_with("https://") &&
        (!server.starts_with("http://") || (policy_.requires_post_quantum && !is_protected_url(server))))
        throw error(errc::invalid_parameter_value, "the address \"" + server + "\" must begin with https://");
    std::unique_ptr<void, void (*)(void*)> headers(curl().append(nullptr, "Accept: */*"), curl().free_list);
    for (std::string const& header : request.headers) {
        if (header.find_first_of("\r\n") != header.npos)
            throw error(errc::invalid_parameter_value, "an HTTP header contains a line break");
        if (!headers || curl().append(headers.get(), header.c_str()) == nullptr) throw std::bad_alloc();
    }
    response_sink sink{request.most_response_bytes};
    std::array<char, 256> problem{};
    std::unique_ptr<void, void (*)(void*)> const options(handle_.get(), curl().reset);
    auto const set = [&](curl_option option, auto value) {
        if (curl().set(options.get(), static_cast<int>(option), value) != 0)
            curl().library.refuse("it lacks option " + std::to_string(static_cast<int>(option)));
    };
    set(curl_option::url, request.url.c_str());
    set(curl_option::method, request.method.c_str());
    set(curl_option::headers, headers.get());
    set(curl_option::write_function, &response_sink::write);
    set(curl_option::write_data, &sink);
    set(curl_option::error_buffer, problem.data());
    set(curl_option::no_signal, curl_number{1});
    set(curl_option::connect_timeout, curl_number{5});
    set(curl_option::low_speed_limit, curl_number{100});
    set(curl_option::low_speed_time, curl_number{10});
    if (!request.body.empty()) {
        set(curl_option::body_size, static_cast<std::int64_t>(request.body.size()));
        set(curl_option::body, &request.body.front());
    }
    if (!request.s3_region.empty()) {
        set(curl_option::aws_signature, ("aws:amz:" + request.s3_region + ":s3").c_str());
        set(curl_option::user, request.access_key.c_str());
        set(curl_option::password, request.secret_key.c_str());
    }
    if (char const* const file = std::getenv("SSL_CERT_FILE")) set(curl_option::authority_file, file);
    if (std::string const groups = policy_.offered_groups(); !groups.empty())
        set(curl_option::tls_groups, groups.c_str());
    if (constexpr curl_number tls_1_3 = 7; policy_.requires_post_quantum) set(curl_option::tls_version, tls_1_3);

    constexpr int response_code = 0x200002;
    curl_number status = 0;
    if (curl().perform(handle_.get()) != 0 || curl().get(handle_.get(), response_code, &status) != 0)
        throw error(errc::connection_failure, "a request to " + server + " failed: " + problem.data());
    return {static_cast<int>(status), std::move(sink.body)};
}

std::string url_encoded(std::string_view text, std::string_view kept) {
    constexpr std::string_view plain = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-._~";
    std::string result;
    for (char const byte : text) {
        if (plain.find(byte) != plain.npos || kept.find(byte) != kept.npos) result += byte;
        else result.append({'%', plain[byte >> 4 & 15], plain[byte & 15]});
    }
    return result;
}

bool is_protected_url(std::string_view url) {
    for (std::string_view const host : {"http://127.0.0.1", "http://localhost", "http://[::1]"}) {
        if (!url.starts_with(host)) continue;
        std::string_view const port = url.substr(0, url.find('/', host.size())).substr(host.size());
        return port.empty() || (port.starts_with(':') && port.find_first_not_of("0123456789", 1) == port.npos);
    }
    return url.starts_with("https://");
}

}  // namespace phantomdb::net
