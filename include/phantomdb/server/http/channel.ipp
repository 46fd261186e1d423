#pragma once

#include <phantomdb/env/clocks.hpp>
#include <phantomdb/server/http/channel.hpp>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <ctime>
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

/// Returns the elements of all header fields of this name, in lower case and without white space.
std::vector<std::string> header_elements(beast_http::request_header<> const& head, beast_http::field name) {
    std::vector<std::string> elements;
    for (auto [line, end] = head.equal_range(name); line != end; ++line) {
        std::string list = lower_ascii(std::string(line->value()));
        std::erase_if(list, [](char c) { return c == ' ' || c == '\t'; });
        for (std::string_view rest = list; !rest.empty();) {
            if (auto const element = take_until(rest, ','); !element.empty()) elements.emplace_back(element);
        }
    }
    return elements;
}

/// Throws unless the end of the body is unambiguous (RFC 9112, 6.1 and 6.3). `is_chunked` is how Beast will read it.
void require_known_framing(beast_http::request_header<> const& head, bool is_chunked) {
    using beast_http::field;
    if (head.count(field::transfer_encoding) == 0) return;
    if (head.version() < 11 || head.count(field::content_length) != 0)
        throw refusal(status::bad_request, "Transfer-Encoding needs HTTP/1.1, and excludes Content-Length");
    auto const codings = header_elements(head, field::transfer_encoding);
    if (!is_chunked || codings.empty() || codings.back() != "chunked")
        throw refusal(status::bad_request, "Transfer-Encoding does not end in chunked");
    if (codings.size() > 1) throw refusal(status::not_implemented, "the only supported Transfer-Encoding is chunked");
}

/// An entry for gzip overrides one for `*`, and a weight of zero excludes (RFC 9110, 12.5.3).
bool allows_gzip(beast_http::request_header<> const& head) {
    bool allows_any = false;
    for (std::string_view element : header_elements(head, beast_http::field::accept_encoding)) {
        auto const coding = take_until(element, ';');
        bool const is_excluded = element.starts_with("q=") && element.find_first_not_of("0.", 2) == element.npos;
        if (coding == "gzip" || coding == "x-gzip") return !is_excluded;
        if (coding == "*") allows_any = !is_excluded;
    }
    return allows_any;
}

/// Removes scheme and authority from a target in absolute form, and returns the authority. Returns nothing for any other form.
std::optional<std::string> take_authority(std::string_view& target) {
    std::string const start = lower_ascii(std::string(target.substr(0, 8)));
    if (!start.starts_with("http://") && start != "https://") return std::nullopt;
    target.remove_prefix(start.find("//") + 2);
    auto const authority = target.substr(0, target.find_first_of("/?"));
    if (authority.empty() || authority.find('@') != authority.npos)
        throw refusal(status::bad_request, "the address lacks a host, or names a user");
    target.remove_prefix(authority.size());
    return lower_ascii(std::string(authority));
}

/// Returns the time as in "Sun, 06 Nov 1994 08:49:37 GMT", whatever the locale of the program.
std::string http_date_now() {
    static constexpr char const* days[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    static constexpr char const* months[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                             "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    std::tm const utc = env::utc_calendar_time(std::time(nullptr));
    char text[96];
    std::snprintf(text, sizeof text, "%s, %02d %s %d %02d:%02d:%02d GMT", days[utc.tm_wday], utc.tm_mday,
                  months[utc.tm_mon], utc.tm_year + 1900, utc.tm_hour, utc.tm_min, utc.tm_sec);
    return text;
}

request request_of(beast_http::request_header<> const& head) {
    using beast_http::field;
    if (head.count(field::host) > 1 || head.count(field::origin) > 1)
        throw refusal(status::bad_request, "Host or Origin is sent twice");
    if (head.count(field::host) == 0 && head.version() >= 11)
        throw refusal(status::bad_request, "a request of HTTP/1.1 needs a Host");
    request result;
    result.method = std::string(head.method_string());
    std::string_view target(head.target().data(), head.target().size());
    auto const authority = take_authority(target);
    result.path = take_until(target, '?');
    if (authority && result.path.empty()) result.path = "/";
    while (!target.empty()) {
        auto assignment = take_until(target, '&');
        auto const name = take_until(assignment, '=');
        result.query.emplace_back(percent_decoded(name), percent_decoded(assignment));
    }
    result.host = lower_ascii(std::string(head[field::host]));
    if (authority && *authority != result.host) {
        // The target decides (RFC 9112, 3.2.2). A proxy may have routed by Host, so the request does not count as local.
        result.is_forwarded = !result.host.empty();
        result.host = *authority;
    }
    result.accepts_gzip = allows_gzip(head);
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
    stays_open_ = false;  // After a malformed request it is not known where the next one begins.
    parser_ = std::make_unique<parser>();
    parser_->header_limit(head_limit_bytes);
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());  // `body` has the limit, which depends on the route
    while (!parser_->is_header_done()) {
        if (!parse_some()) return std::nullopt;
    }
    waits_since_ = moment::max();
    require_known_framing(parser_->get(), parser_->chunked());
    request result = request_of(parser_->get());
    stays_open_ = true;
    return result;
}

std::string channel::body(std::size_t limit_bytes) {
    auto const require_fit = [&](std::uint64_t size) {
        if (size > limit_bytes)
            throw refusal(status::content_too_large,
                          "the request is longer than " + std::to_string(limit_bytes >> 20) + " MB");
    };
    require_fit(parser_->content_length().value_or(0));
    if (parser_->get().version() >= 11 &&
        std::ranges::count(header_elements(parser_->get(), beast_http::field::expect), "100-continue") != 0)
        wire_.write("HTTP/1.1 100 Continue\r\n\r\n");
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
    stays_open_ = stays_open_ && parser_->is_done() && parser_->keep_alive() && parser_->get().version() >= 11;
    std::string text = "HTTP/1.1 " + std::to_string(static_cast<int>(code)) + ' ' +
                       std::string(beast_http::obsolete_reason(static_cast<beast_http::status>(code))) + "\r\n";
    auto const add = [&](std::string_view name, std::string_view content) {
        text.append(name).append(": ").append(content).append("\r\n");
    };
    auto const add_default = [&](std::string_view name, std::string_view content) {
        if (std::ranges::none_of(headers, [&](auto const& header) { return header.first == name; })) add(name, content);
    };
    add("Date", http_date_now());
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
