#pragma once

#include <phantomdb/server/http/console_files.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <boost/beast/zlib/inflate_stream.hpp>

#include <iterator>
#include <span>

namespace phantomdb::server::http {

namespace {

struct embedded_file {
    std::string_view path;
    std::span<unsigned char const> bytes;  ///< gzipped, except for the page
};

// cmake/embed_console.cmake writes the file that defines `embedded_files`. A build without CMake may lack it.
#if __has_include(<phantomdb_console.inc>)
#include <phantomdb_console.inc>
#else
constexpr std::span<embedded_file const> embedded_files;
#endif

std::string_view media_type_of(std::string_view path) {
    if (path.ends_with(".js")) return "text/javascript; charset=utf-8";
    if (path.ends_with(".css")) return "text/css; charset=utf-8";
    return path.ends_with(".svg") ? "image/svg+xml" : "text/plain; charset=utf-8";
}

/// Decompresses a gzip file of the build (RFC 1952), whose header has no optional field but a name.
std::string unzipped_asset(std::string_view gzip) {
    namespace zlib = boost::beast::zlib;
    constexpr std::size_t header_bytes = 10;
    constexpr char has_name = 8;
    std::size_t const begin = (gzip[3] & has_name) != 0 ? gzip.find('\0', header_bytes) + 1 : header_bytes;
    std::size_t size = 0;  // The last four bytes hold the size, in little-endian order.
    for (std::size_t i = 1; i <= 4; ++i) size = size << 8 | static_cast<unsigned char>(gzip[gzip.size() - i]);
    std::string content(size, '\0');
    zlib::z_params buffers{};
    buffers.next_in = gzip.data() + begin;
    buffers.avail_in = gzip.size() - begin;
    buffers.next_out = content.data();
    buffers.avail_out = size;
    boost::system::error_code status_of_stream;
    zlib::inflate_stream().write(buffers, zlib::Flush::sync, status_of_stream);
    if (buffers.total_out != size)
        throw error(errc::internal_error, "a file of the console cannot be read: " + status_of_stream.message());
    return content;
}

/// The editor makes a style element, for which each response has a nonce of its own.
void serve_console_page(channel& talk, std::string page) {
    constexpr std::string_view mark = "{nonce}";
    std::string const nonce = sql::base64(sql::random_bytes(18));
    page.replace(page.find(mark), mark.size(), nonce);
    std::string const policy =
        "default-src 'none'; script-src 'self'; connect-src 'self'; img-src 'self'; style-src 'self' 'nonce-" + nonce +
        "'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";
    talk.respond(status::ok, "text/html; charset=utf-8", page,
                 {{"Content-Security-Policy", policy},
                  {"Cross-Origin-Opener-Policy", "same-origin"},
                  {"Referrer-Policy", "same-origin"}});
}

}  // namespace

void serve_console_file(channel& talk, request const& head) {
    if (std::empty(embedded_files)) throw refusal(status::not_found, "this server was built without the console");
    std::string_view const path = head.path;
    for (embedded_file const& file : embedded_files) {
        if (file.path != path) continue;
        std::string_view const bytes(reinterpret_cast<char const*>(file.bytes.data()), file.bytes.size());
        if (path == "/") return serve_console_page(talk, std::string(bytes));
        // The name of an asset holds a hash of its content.
        name_values headers{{"Cache-Control", "max-age=31536000, immutable"}, {"Vary", "Accept-Encoding"}};
        if (!head.accepts_gzip) return talk.respond(status::ok, media_type_of(path), unzipped_asset(bytes), headers);
        headers.emplace_back("Content-Encoding", "gzip");
        return talk.respond(status::ok, media_type_of(path), bytes, headers);
    }
    throw refusal(status::not_found, "there is nothing at this address");
}

}  // namespace phantomdb::server::http
