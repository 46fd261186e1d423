/// @file Defines the JSON in which SQL gives and is shown the steps and options of sagas. Private to the library.
///
///     [{"name": "seat", "do": "update …", "undo": "update …"}, {"name": "mail", "do": "insert …"}]
///     {"first_pause": "1s", "longest_pause": "5min", "attempts": 10, "within": "1h", "keep": "7 days", "undo_on": ["23"]}
#pragma once

#include <phantomdb/instance/sagas/records.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Both throw 22023 for members that are unknown or of the wrong kind.
std::vector<sagas::step_definition> read_saga_steps(document_view steps);
sagas::retry_policy read_saga_policy(document_view options);

void write_saga_step(document_builder& out, sagas::step_definition const& step, bool is_typed);
std::string saga_policy_document(sagas::retry_policy const& policy);

/// In microseconds, with months of 30 days. What is out of the range of sagas stays out of it.
std::int64_t saga_span(interval span);

}  // namespace phantomdb::sql
