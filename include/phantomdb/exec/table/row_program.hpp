/// @file Defines `row_program`: an `expression_code` that can be run over a row.
#pragma once

#include <phantomdb/exec/functions/scalar_calls.hpp>
#include <phantomdb/schema/expression_code.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// Immutable: any number of threads may run one. Text in a result lies in the memory of `call`, in the row, or in the program.
class row_program {
public:
    /// Nothing where a step or a function of it is not there.
    static std::optional<row_program> of(schema::expression_code const& code);

    /// Whether it may give something else at another time, or to another session.
    bool is_settled() const { return settled_; }
    /// Throws what its functions throw.
    nullable_datum run(call_context& call, schema::row_reference row) const {
        return run(parts_.size() - 1, call, row);
    }

private:
    struct part {
        schema::expression_code::part said;
        function_id function{};
        scalar_call call = nullptr;
        bool strict = false;
    };

    nullable_datum run(std::size_t at, call_context& call, schema::row_reference row) const;
    nullable_datum run_logical(part const& one, call_context& call, schema::row_reference row) const;
    nullable_datum run_case(part const& one, call_context& call, schema::row_reference row) const;
    nullable_datum run_extreme(part const& one, call_context& call, schema::row_reference row) const;
    nullable_datum run_in_list(part const& one, call_context& call, schema::row_reference row) const;
    nullable_datum run_array_test(part const& one, call_context& call, schema::row_reference row) const;
    /// Calls the function of `one` with these, which have the types of its operands.
    nullable_datum ask(part const& one, call_context& call, std::span<nullable_datum const> values) const;
    nullable_datum ask(part const& one, call_context& call, nullable_datum const& left, sql_type left_type,
                       nullable_datum const& right, sql_type right_type) const;
    sql_type type_of(part const& one, std::size_t operand) const {
        return parts_[one.said.operands[operand]].said.type;
    }

    std::vector<part> parts_;
    bool settled_ = true;
};

}  // namespace phantomdb::exec
