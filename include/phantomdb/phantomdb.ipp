/// @file Defines what the embedding API only declares: the store, the log, transactions, migration.
///
/// One translation unit of a program includes this file; CMake's target phantomdb::phantomdb links a library that is made of it.
///
///     g++ -std=c++20 -O2 -I include program.cpp -x c++ include/phantomdb/phantomdb.ipp
#ifndef PHANTOMDB_PHANTOMDB_IPP  // not #pragma once: a compiler may be given this file as its main one
#define PHANTOMDB_PHANTOMDB_IPP

#include <phantomdb/base/error.ipp>
#include <phantomdb/base/object_list.ipp>
#include <phantomdb/codec/array_key.ipp>
#include <phantomdb/codec/document_key.ipp>
#include <phantomdb/codec/numeric_key.ipp>
#include <phantomdb/codec/record_key.ipp>
#include <phantomdb/database/archive/archive.ipp>
#include <phantomdb/database/backup.ipp>
#include <phantomdb/database/catalog/name_space.ipp>
#include <phantomdb/database/catalog/object_lookup.ipp>
#include <phantomdb/database/catalog/object_rights.ipp>
#include <phantomdb/database/catalog/privilege_list.ipp>
#include <phantomdb/database/catalog/quoting.ipp>
#include <phantomdb/database/catalog/routine_text.ipp>
#include <phantomdb/database/catalog/system_tables.ipp>
#include <phantomdb/database/catalog/system_view.ipp>
#include <phantomdb/database/catalog/token_reader.ipp>
#include <phantomdb/database/catalog/written_type.ipp>
#include <phantomdb/database/configuration.ipp>
#include <phantomdb/database/data_directory.ipp>
#include <phantomdb/database/explain.ipp>
#include <phantomdb/database/rule_services.ipp>
#include <phantomdb/database/rule_surroundings.ipp>
#include <phantomdb/database/settings.ipp>
#include <phantomdb/database/system/call.ipp>
#include <phantomdb/database/system/outcome_records.ipp>
#include <phantomdb/database/text.ipp>
#include <phantomdb/database/untyped_database.ipp>
#include <phantomdb/database/untyped_work.ipp>
#include <phantomdb/exec/functions/compiled.ipp>
#include <phantomdb/exec/functions/json_records.ipp>
#include <phantomdb/exec/functions/ordered_sets.ipp>
#include <phantomdb/exec/functions/records.ipp>
#include <phantomdb/exec/functions/regex_cache.ipp>
#include <phantomdb/exec/functions/scalar_calls.ipp>
#include <phantomdb/exec/functions/similar_pattern.ipp>
#include <phantomdb/exec/group_slots.ipp>
#include <phantomdb/exec/packed/bits.ipp>
#include <phantomdb/exec/packed/citext.ipp>
#include <phantomdb/exec/packed/functions.ipp>
#include <phantomdb/exec/packed/hstore.ipp>
#include <phantomdb/exec/packed/json_path.ipp>
#include <phantomdb/exec/packed/ltree.ipp>
#include <phantomdb/exec/packed/network.ipp>
#include <phantomdb/exec/packed/operator_names.ipp>
#include <phantomdb/exec/packed/ordinary.ipp>
#include <phantomdb/exec/packed/points.ipp>
#include <phantomdb/exec/packed/quantities.ipp>
#include <phantomdb/exec/packed/ranges.ipp>
#include <phantomdb/exec/packed/row_version.ipp>
#include <phantomdb/exec/packed/text_search.ipp>
#include <phantomdb/exec/packed/trigrams.ipp>
#include <phantomdb/exec/regex/alphabet.ipp>
#include <phantomdb/exec/regex/automaton.ipp>
#include <phantomdb/exec/regex/character_set.ipp>
#include <phantomdb/exec/regex/lexer.ipp>
#include <phantomdb/exec/regex/lexer_bracket.ipp>
#include <phantomdb/exec/regex/matcher.ipp>
#include <phantomdb/exec/regex/matcher_groups.ipp>
#include <phantomdb/exec/regex/matcher_references.ipp>
#include <phantomdb/exec/regex/matcher_turns.ipp>
#include <phantomdb/exec/regex/parser.ipp>
#include <phantomdb/exec/regex/part.ipp>
#include <phantomdb/exec/regex/program.ipp>
#include <phantomdb/exec/row_chains.ipp>
#include <phantomdb/exec/sorted_keys.ipp>
#include <phantomdb/exec/table/index_rows.ipp>
#include <phantomdb/exec/table/row_program.ipp>
#include <phantomdb/exec/table/table_rules.ipp>
#include <phantomdb/exec/typed/stored_reader.ipp>
#include <phantomdb/query/function_resolution.ipp>
#include <phantomdb/query/to_sql.ipp>
#include <phantomdb/query/value_list.ipp>
#include <phantomdb/schema/implied_types.ipp>
#include <phantomdb/value/array_forms.ipp>
#include <phantomdb/value/document_builder.ipp>
#include <phantomdb/value/exact_arithmetic.ipp>
#include <phantomdb/value/exact_digits.ipp>
#include <phantomdb/value/exact_powers.ipp>
#include <phantomdb/value/named_time_zone.ipp>
#include <phantomdb/value/numeric.ipp>
#include <phantomdb/value/packed.ipp>
#include <phantomdb/value/record.ipp>
#include <phantomdb/value/record_forms.ipp>
#include <phantomdb/value/temporal_styles.ipp>
#include <phantomdb/value/text_encoding.ipp>

#endif
