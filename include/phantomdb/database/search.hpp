/// @file Includes the typed forms of search indexes without libstemmer. Embedded text search then has only "simple".
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // See phantomdb.hpp.

#include <phantomdb/query/search_functions.hpp>
#include <phantomdb/query/vector_functions.hpp>
#include <phantomdb/schema/search_columns.hpp>
#include <phantomdb/schema/search_options.hpp>

#pragma GCC diagnostic pop
