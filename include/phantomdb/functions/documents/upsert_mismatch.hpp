/// @file Defines `upsert_mismatch`, the error of a document upsert whose key belongs to a document outside its filter.
#pragma once

#include <phantomdb/base/error.hpp>

#include <string>

namespace phantomdb::documents {

/// An upsert throws this from ON CONFLICT DO UPDATE. If another transaction wrote the conflicting document after the
/// statement's snapshot, the filter has not seen that document, so the insert operator restarts the statement instead.
class upsert_mismatch : public error {
public:
    explicit upsert_mismatch(std::string const& index)
        : error(errc::unique_violation, "duplicate key value violates unique constraint \"" + index + "\"") {
        detail = "A document has this key, but does not match the rest of the filter.";
        constraint_name = index;
    }
};

}  // namespace phantomdb::documents
