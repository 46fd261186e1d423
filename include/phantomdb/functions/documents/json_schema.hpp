/// @file Defines validation by JSON Schema 2020-12, with references inside the schema only.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Throws 22023 where a keyword has a wrong value, 0A000 for remote and dynamic references. Unknown keywords are annotations.
void check_schema(document_view schema);

/// What `$ref` means in a schema. Throws as `check_schema`.
document_view referenced_schema(document_view root, std::string_view reference);

/// The first thing that is wrong by a checked schema, as in `/address/zip: "x" is no integer`; empty if the document is valid.
/// Throws 54001 for references that go round in a circle.
std::string violation(document_view schema, document_view document);

}  // namespace phantomdb::documents
