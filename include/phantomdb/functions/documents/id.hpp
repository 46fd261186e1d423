/// @file Defines the `_id` of documents: new ones, and what a JSON value is in the column.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/document_view.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::documents {

/// A uuid of version 7 (RFC 9562, with 12 bits for parts of the millisecond). Within a process each is greater than the one before. Thread-safe.
uuid time_ordered_uuid(std::int64_t unix_microseconds, std::uint64_t random);
/// The same as text, by the machine's clock and entropy.
std::string new_id();

/// The value in a column of text, int8 or uuid. NULL if no row can show this `_id`. Text is borrowed.
nullable_datum id_in_column(document_view id, type_id column);

}  // namespace phantomdb::documents
