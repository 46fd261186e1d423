#pragma once

#include <phantomdb/server/http/console_files.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <span>

namespace phantomdb::server::http {

namespace {

struct embedded_file {
    std::string_view path;
    std::span<unsigned char const> bytes;  ///< gzipped, except for the page
};

// Defines `embedded_files`; written by cmake/embed_console.cmake.
#include <phantomdb_console.inc>

std::string_view media_type_of(std::string_view path) {
    if (path.ends_with(".js")) return "text/javascript; charset=utf-8";
    if (path.ends_with(".css")) return "text/css; charset=utf-8";
    return path.ends_with(".svg") ? "image/svg+xml" : "text/plain; charset=utf-8";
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

void serve_console_file(channel& talk, std::string_view path) {
    for (embedded_file const& file : embedded_files) {
        if (file.path != path) continue;
        std::string_view const bytes(reinterpret_cast<char const*>(file.bytes.data()), file.bytes.size());
        if (path == "/") return serve_console_page(talk, std::string(bytes));
        // The name of an asset holds a hash of its content.
        return talk.respond(status::ok, media_type_of(path), bytes,
                            {{"Content-Encoding", "gzip"}, {"Cache-Control", "max-age=31536000, immutable"}});
    }
    throw refusal(status::not_found, "there is nothing at this address");
}

}  // namespace phantomdb::server::http
