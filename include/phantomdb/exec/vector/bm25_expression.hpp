/// @file Defines `bm25_expression`, which computes `<@>` with the statistics of the statement's snapshot.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/table/search/bm25.hpp>

namespace phantomdb::exec {

class bm25_expression final : public dynamic_expression {
public:
    /// The operands are the document and the query. The descriptor is borrowed.
    bm25_expression(schema::index_descriptor const& index, expression_row operands)
        : index_(index), operands_(std::move(operands)) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        if (std::exchange(execution_, context.shared.execution) != context.shared.execution) queries_.clear();
        operands_.prepare(context, rows);
        detail::each_row(rows.selection, rows.count, [&](std::size_t row) {
            context.call.check_cancelled();
            auto const cells = operands_.get(row);
            results_.nulls()[row] = has_null(cells);
            if (!has_null(cells))
                results_.values()[row] = datum{query_of(context, cells[1].value.t).distance(cells[0].value.t)};
        });
        return results_.view({type_id::float8});
    }

private:
    bm25_query const& query_of(dynamic_context const& context, std::string_view text) {
        constexpr std::size_t max_queries = 1024;
        if (auto const known = queries_.find(text); known != queries_.end()) return known->second;
        if (queries_.size() == max_queries) queries_.clear();
        return queries_.emplace(text, bm25_query({context.shared.view, index_.id}, index_, text)).first->second;
    }

    schema::index_descriptor const& index_;
    expression_row operands_;
    column_buffer results_;
    std::uint64_t execution_ = 0;
    std::map<std::string, bm25_query, std::less<>> queries_;
};

}  // namespace phantomdb::exec
