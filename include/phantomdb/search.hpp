/// @file Includes the embedding API with search indexes, ranges, points and text search. Link phantomdb::search.
#pragma once

#include <phantomdb/database/search.hpp>
#include <phantomdb/functions/text_search/snowball.hpp>
#include <phantomdb/phantomdb.hpp>
