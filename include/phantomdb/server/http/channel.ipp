#pragma once

#include <phantomdb/server/http/channel.hpp>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <algorithm>
#include <charconv>
#include <limits>

namespace phantomdb::server::http {

namespace beast_http = boost::beast::http;

namespace {

constexpr std::size_t head_limit_bytes = std::size_t{16} << 10;

std::string lower_ascii(std::string text) {
    for (char& c : text) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return text;
}

std::string percent_decoded(std::string_view text) {
    std::string decoded;
    for (std::size_t i = 0; i < text.size(); ++i) {
        auto byte = static_cast<unsigned char>(text[i] == '+' ? ' ' : text[i]);
        if (byte == '%') {
            char const* const digits = text.data() + i + 1;
            if (i + 2 >= text.size() || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
                throw refusal(status::bad_request, "a % in the address is not followed by two hexadecimal digits");
            i += 2;
        }
        decoded += static_cast<char>(byte);
    }
    return decoded;
}

/// Removes the text up to and with the first `separator`, or all, and returns it without the separator.
std::string_view take_until(std::string_view& text, char separator) {
    auto const front = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(front.size() + 1, text.size()));
    return front;
}

request request_of(beast_http::request_header<> const& head) {
    using beast_http::field;
    if (head.count(field::host) > 1 || head.count(field::origin) > 1)
        throw refusal(status::bad_request, "Host or Origin is sent twice");
    request result;
    result.method = std::string(head.method_string());
    std::string_view target(head.target().data(), head.target().size());
    result.path = take_until(target, '?');
    while (!target.empty()) {
        auto assignment = take_until(target, '&');
        auto const name = take_until(assignment, '=');
        result.query.emplace_back(percent_decoded(name), percent_decoded(assignment));
    }
    result.host = lower_ascii(std::string(head[field::host]));
    result.origin = lower_ascii(std::string(head[field::origin]));
    std::string const type(head[field::content_type]), credentials(head[field::authorization]);
    result.media_type = lower_ascii(type.substr(0, type.find_first_of("; ")));
    constexpr std::string_view scheme = "bearer ";
    if (lower_ascii(credentials).starts_with(scheme)) result.token = credentials.substr(scheme.size());
    for (char const* const name : {"Forwarded", "Via", "X-Forwarded-For", "X-Real-IP"}) {
        if (head.count(name) != 0) result.is_forwarded = true;
    }
    return result;
}

}  // namespace

std::optional<std::string> request::parameter(std::string_view name) const {
    for (auto const& [key, text] : query) {
        if (key == name) return text;
    }
    return std::nullopt;
}

struct channel::parser final : beast_http::request_parser<beast_http::string_body> {};

channel::channel(transport& stream) : wire_(stream) {}
channel::~channel() = default;

bool channel::parse_some() {
    if (!input_.empty()) {
        boost::system::error_code failed;
        input_.erase(0, parser_->put(boost::asio::buffer(input_), failed));
        if (!failed) return true;
        bool const is_unfinished = failed == beast_http::error::need_more;
        if (failed == beast_http::error::header_limit || (is_unfinished && input_.size() > head_limit_bytes))
            throw refusal(status::headers_too_large, "the headers are longer than 16 KB");
        if (!is_unfinished) throw refusal(status::bad_request, "malformed request: " + failed.message());
    }
    char piece[head_limit_bytes];
    std::size_t const size = wire_.read(piece, sizeof piece);
    input_.append(piece, size);
    return size != 0;
}

std::optional<request> channel::next() {
    waits_since_ = std::chrono::steady_clock::now();
    if (!stays_open_) return std::nullopt;
    has_responded_ = false;
    parser_ = std::make_unique<parser>();
    parser_->header_limit(head_limit_bytes);
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());  // `body` has the limit, which depends on the route
    while (!parser_->is_header_done()) {
        if (!parse_some()) return std::nullopt;
    }
    waits_since_ = moment::max();
    return request_of(parser_->get());
}

std::string channel::body(std::size_t limit_bytes) {
    auto const require_fit = [&](std::uint64_t size) {
        if (size > limit_bytes)
            throw refusal(status::content_too_large,
                          "the request is longer than " + std::to_string(limit_bytes >> 20) + " MB");
    };
    require_fit(parser_->content_length().value_or(0));
    if (parser_->get().count(beast_http::field::expect) != 0) wire_.write("HTTP/1.1 100 Continue\r\n\r\n");
    std::string& content = parser_->get().body();
    for (std::size_t milestone = 0; !parser_->is_done(); require_fit(content.size())) {
        if (content.size() >= milestone) {
            waits_since_ = std::chrono::steady_clock::now();
            milestone += std::size_t{1} << 20;
        }
        if (!parse_some()) throw error(errc::connection_failure, "the client left within its request");
    }
    waits_since_ = moment::max();
    return std::move(content);
}

std::string channel::head(status code, std::string_view type, name_values const& headers) {
    has_responded_ = true;
    stays_open_ = parser_->is_done() && parser_->keep_alive() && parser_->get().version() >= 11;
    std::string text = "HTTP/1.1 " + std::to_string(static_cast<int>(code)) + ' ' +
                       std::string(beast_http::obsolete_reason(static_cast<beast_http::status>(code))) + "\r\n";
    auto const add = [&](std::string_view name, std::string_view content) {
        text.append(name).append(": ").append(content).append("\r\n");
    };
    auto const add_default = [&](std::string_view name, std::string_view content) {
        if (std::ranges::none_of(headers, [&](auto const& header) { return header.first == name; })) add(name, content);
    };
    add("Content-Type", type);
    add("X-Content-Type-Options", "nosniff");
    add("Cross-Origin-Resource-Policy", "same-origin");
    add_default("Cache-Control", "no-store");
    add_default("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
    if (!stays_open_) add("Connection", "close");
    for (auto const& [name, content] : headers) add(name, content);
    return text;
}

void channel::respond(status code, std::string_view type, std::string_view content, name_values const& headers) {
    std::string text = head(code, type, headers) + "Content-Length: " + std::to_string(content.size()) + "\r\n\r\n";
    if (parser_->get().method() != beast_http::verb::head) text += content;
    wire_.write(text);
}

void channel::stream(std::string_view type, std::string_view piece, bool is_last) {
    bool const has_chunks = parser_->get().version() >= 11;  // else the end of the connection ends the response
    std::string text;
    if (!has_responded_)
        text = head(status::ok, type, {}) + (has_chunks ? "Transfer-Encoding: chunked\r\n\r\n" : "\r\n");
    if (!has_chunks) return wire_.write(text.append(piece));
    if (!piece.empty()) {
        char digits[16];
        text.append(digits, std::to_chars(digits, digits + sizeof digits, piece.size(), 16).ptr);
        text.append("\r\n").append(piece).append("\r\n");
    }
    if (is_last) text += "0\r\n\r\n";
    wire_.write(text);
}

std::chrono::steady_clock::duration channel::waiting_time() const {
    auto const now = std::chrono::steady_clock::now();
    return now - std::min(now, waits_since_.load());
}

}  // namespace phantomdb::server::http
