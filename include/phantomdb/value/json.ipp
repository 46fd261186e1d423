/// @file Checks and parses JSON text.
#pragma once

#include <phantomdb/value/json.hpp>

namespace phantomdb {

void check_json(std::string_view text) {
    detail::json_listener nobody;
    detail::json_reader<detail::json_listener, false>(text, nobody).read();
}

void check_json_escapes(std::string_view text) {
    if (text.find("\\u") == std::string_view::npos) return;
    detail::json_listener nobody;
    detail::json_reader<detail::json_listener, true>(text, nobody).read();
}

std::string parse_document(std::string_view text) {
    document_builder builder;
    detail::json_reader<document_builder, true>(text, builder).read();
    return builder.take();
}

}  // namespace phantomdb
