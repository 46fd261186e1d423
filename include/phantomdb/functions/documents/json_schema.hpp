/// @file Defines validation by JSON Schema, with references inside the schema only.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// The drafts that differ in what they accept, from the oldest to the newest.
enum class schema_draft { draft3, draft4, draft6, draft7, draft2019, draft2020 };

/// Returns the draft that `$schema` names, or else 2020-12. Throws `feature_not_supported` for drafts before the third.
schema_draft draft_of(document_view root);

/// Throws 22023 where a keyword has a wrong value, 0A000 for remote and dynamic references. Unknown keywords are annotations.
void check_schema(document_view schema);

/// What `$ref` means in a schema. Throws as `check_schema`.
document_view referenced_schema(document_view root, std::string_view reference);

/// The first thing that is wrong by a checked schema, as in `/address/zip: "x" is no integer`; empty if the document is valid.
/// Throws 54001 for references that go round in a circle.
std::string violation(document_view schema, document_view document);

}  // namespace phantomdb::documents
