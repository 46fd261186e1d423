/// @file Declares the functions of the operator classes. The file that defines them describes their keys.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>

namespace phantomdb::search {

// scalar_keys.ipp
void scalar_keys(type_id type, datum value, key_sink sink);
key_query scalar_query(key_predicate const& predicate);
void verbatim_keys(type_id type, datum value, key_sink sink);
key_query text_query(key_predicate const& predicate);
void array_keys(type_id type, datum value, key_sink sink);
key_query array_query(key_predicate const& predicate);

// document_keys.ipp
void document_keys(type_id type, datum value, key_sink sink);
key_query document_query(key_predicate const& predicate);
void compact_document_keys(type_id type, datum value, key_sink sink);
key_query compact_document_query(key_predicate const& predicate);

// trigram_keys.ipp
void trigram_keys(type_id type, datum value, key_sink sink);
key_query trigram_query(key_predicate const& predicate);

// range_keys.ipp
void range_keys(type_id type, datum value, key_sink sink);
key_query range_query(key_predicate const& predicate);

// hierarchy_keys.ipp
void network_keys(type_id type, datum value, key_sink sink);
key_query network_query(key_predicate const& predicate);
void ltree_array_keys(type_id type, datum value, key_sink sink);
key_query ltree_query(key_predicate const& predicate);

// shape_keys.ipp
void shape_keys(type_id type, datum value, key_sink sink);
key_query shape_query(key_predicate const& predicate);
double least_shape_distance(key_predicate const& predicate, std::string_view first, std::string_view last);

}  // namespace phantomdb::search
