/// @file Defines `serve_console_file`: the files of console/dist, which the build puts into the library.
#pragma once

#include <phantomdb/server/http/channel.hpp>

namespace phantomdb::server::http {

/// Answers for `/` and `/assets/…`. Throws 404 for any other path.
void serve_console_file(channel& talk, request const& head);

}  // namespace phantomdb::server::http
