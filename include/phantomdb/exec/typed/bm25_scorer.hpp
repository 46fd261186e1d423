/// @file Defines `bm25_scorer`, through which a typed plan computes BM25 scores.
#pragma once

#include <phantomdb/value/datum.hpp>

#include <memory>
#include <string>

namespace phantomdb::schema {
struct table_layout;  // schema/table_layout.hpp
}

namespace phantomdb::exec {

class bm25_query;      // table/search/bm25.hpp
class statement_view;  // table/statement_view.hpp

/// Keeps the statistics of the last words that it saw. It serves one expression during one run of a query.
class bm25_scorer {
public:
    /// `key` is the position of the index in the layout. Returns the value of `text <@> words`.
    nullable_datum distance(statement_view const& view, schema::table_layout const& layout, std::size_t key,
                            nullable_datum text, nullable_datum words);

private:
    std::string words_;
    std::shared_ptr<bm25_query const> query_;
};

}  // namespace phantomdb::exec
