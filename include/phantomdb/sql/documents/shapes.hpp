/// @file Defines how a prepared statement keeps a plan for each shape of its JSON parameters (sql/bind/document_request.hpp).
#pragma once

#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// Whether the statement was bound for parameters of this shape. Throws where they are wrong.
inline bool has_shape_of(compiled_query const& query, parameter_values parameters) {
    return std::ranges::all_of(query.bound.document_requests, [&](document_request const& request) {
        return !request.depends_on_parameters() || request.translate(parameters) == request.text;
    });
}

/// Puts `current` among the statement's other plans, and takes out the one for these parameters. Null if there is none.
inline std::shared_ptr<compiled_query const> exchange_shape(prepared_statement const& prepared,
                                                            std::shared_ptr<compiled_query const> current,
                                                            parameter_values parameters) {
    constexpr std::size_t most_shapes = 32;
    std::vector<std::string> texts;
    for (document_request const& request : current->bound.document_requests)
        texts.push_back(request.translate(parameters));
    auto& others = prepared.other_shapes;
    auto const place = std::ranges::find_if(others, [&](auto const& other) {
        return std::ranges::equal(other->bound.document_requests, texts, {}, &document_request::text);
    });
    std::shared_ptr<compiled_query const> wanted = place == others.end() ? nullptr : *place;
    if (wanted) others.erase(place);
    else if (others.size() == most_shapes) others.erase(others.begin());
    others.push_back(std::move(current));
    return wanted;
}

}  // namespace phantomdb::sql
