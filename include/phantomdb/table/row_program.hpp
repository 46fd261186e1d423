/// @file Defines `row_program`: an `expression_code` that can be run over a row.
#pragma once

#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/schema/expression_code.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <memory>
#include <optional>

namespace phantomdb::exec {

namespace detail {
struct program_part;
}

/// Immutable: any number of threads may run one, and its functions may run it again. Copies share their parts.
/// Text in a result lies in the memory of `call`, in the row, or in the program.
class row_program {
public:
    /// Nothing where a step or a function of it is not there. With `ahead`, what depends on constants alone is computed now;
    /// where that fails, the error is left to the run that gets there.
    static std::optional<row_program> of(schema::expression_code const& code, call_context const* ahead = nullptr);

    /// Whether it gives the same at any time, and to any session.
    bool is_settled() const { return settled_; }
    /// Throws what its functions throw.
    nullable_datum run(call_context& call, schema::row_reference row) const;

private:
    std::shared_ptr<detail::program_part const> result_;  ///< owns all parts
    bool settled_ = true;
};

}  // namespace phantomdb::exec
