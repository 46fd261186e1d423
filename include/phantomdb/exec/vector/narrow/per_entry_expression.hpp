/// @file Defines `per_entry_expression`, which computes a function of a dictionary column once for each entry.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>

#include <cstdint>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// It computes only the entries that selected rows have, in the order of these rows, so it fails where they would.
class per_entry_expression final : public dynamic_expression {
public:
    /// `inner` reads only the column at `position`, and gives equal results for equal values while a statement runs.
    per_entry_expression(any_expression inner, std::size_t position, sql_type type)
        : inner_(std::move(inner)), position_(position), type_(type) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override;
    std::size_t select(dynamic_context& context, chunk const& rows, std::uint16_t* out) override;

private:
    enum outcome : std::uint8_t { unknown, pending, null, value, truth };

    bool applies(dynamic_context const& context, chunk const& rows) const;
    /// Returns the number of each row's result. That of a null follows those of the entries.
    std::uint16_t const* prepare(dynamic_context& context, chunk const& rows);
    /// Returns false if the results are too large to keep. The rest of the execution then computes each row.
    bool compute(dynamic_context& context, chunk const& rows, std::uint16_t const* codes);

    any_expression inner_;
    std::size_t position_;
    sql_type type_;

    std::uint64_t input_id_ = 0, execution_ = 0, result_id_ = 0;
    std::optional<std::uint64_t> abandoned_execution_;
    std::vector<outcome> outcomes_;
    std::vector<datum> results_;
    arena result_bytes_;
    bool has_null_results_ = false;

    std::vector<std::uint16_t> missing_;
    column_buffer entries_, output_;
};

}  // namespace phantomdb::exec
