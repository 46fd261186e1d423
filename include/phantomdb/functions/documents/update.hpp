/// @file Defines changes that depend on their statement: on its filter, its array filters, its time, and whether it inserts.
#pragma once

#include <phantomdb/functions/documents/change.hpp>

#include <cstdint>
#include <optional>

namespace phantomdb::documents {

/// What a change may need besides the document. `phantom.changed` has none of it.
struct update_context {
    maybe_value filter;               ///< The checked filter that selected the document. `$` needs it.
    document_view array_filters;      ///< It is checked, or JSON null. `$[name]` needs it.
    std::optional<std::int64_t> now;  ///< Microseconds since 2000-01-01 UTC. `$currentDate` needs it.
    bool inserts = false;             ///< An upsert inserts the document, so `$setOnInsert` applies.
};

/// Returns the document after a checked change. Throws as `changed` does. O(depth × size).
std::string updated(document_view document, document_view change, update_context const& context);

}  // namespace phantomdb::documents
