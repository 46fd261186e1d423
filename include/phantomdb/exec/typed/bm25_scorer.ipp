#pragma once

#include <phantomdb/exec/typed/bm25_scorer.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/search/bm25.hpp>
#include <phantomdb/table/statement_view.hpp>

namespace phantomdb::exec {

nullable_datum bm25_scorer::distance(statement_view const& view, schema::table_layout const& layout, std::size_t key,
                                     nullable_datum text, nullable_datum words) {
    if (text.null || words.null) return {};
    if (query_ == nullptr || words_ != words.value.t) {
        schema::index_descriptor const& index = layout.table->indexes[key];
        postings::posting_source const source(static_cast<sql_view const&>(view), index.id);
        query_ = std::make_shared<bm25_query const>(source, index, words.value.t);
        words_ = words.value.t;
    }
    return datum{query_->distance(text.value.t)};
}

}  // namespace phantomdb::exec
