/// @file Defines `shared_expression`, by which an operator computes a repeated expression only once for each chunk.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// One occurrence of a repeated expression. Within a round, it is evaluated for the rows of an earlier occurrence, or
/// for a part of them.
///
/// The statement cache turns each literal into a parameter of its own. Occurrences may therefore differ in their
/// parameters, and share a result only while these have the same values.
class shared_expression final : public dynamic_expression {
public:
    struct parameter {
        std::size_t slot;
        type_id type;
    };
    /// The last result of any occurrence.
    struct result {
        std::shared_ptr<evaluation_round const> current_round;
        evaluation_round round = 0;
        shared_expression const* producer = nullptr;
        column_vector values{};
    };

    shared_expression(any_expression inner, std::vector<parameter> parameters, std::shared_ptr<result> shared)
        : inner_(std::move(inner)), parameters_(std::move(parameters)), shared_(std::move(shared)) {}

    /// Equal values are not enough, because 1.0 and 1.00 give different results.
    static bool is_identical(type_id type, datum const& a, datum const& b) {
        switch (physical_of(type)) {
            case physical::text: return a.t == b.t;
            case physical::integer:
            case physical::floating: return a.i == b.i;
            default: return a.u == b.u;
        }
    }

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        result& last = *shared_;
        if (last.producer != nullptr && last.round == *last.current_round && has_parameters_of(*last.producer, context))
            return last.values;
        last.values = inner_->evaluate(context, rows);
        last.round = *last.current_round;
        last.producer = this;
        return last.values;
    }

private:
    bool has_parameters_of(shared_expression const& other, dynamic_context const& context) const {
        auto const is_same = [values = context.shared.parameters](parameter mine, parameter theirs) {
            if (std::max(mine.slot, theirs.slot) >= values.size()) return false;
            nullable_datum const &a = values[mine.slot], &b = values[theirs.slot];
            if (a.null || b.null) return a.null == b.null;
            return is_identical(mine.type, a.value, b.value);
        };
        return std::ranges::equal(parameters_, other.parameters_, is_same);
    }

    any_expression inner_;
    std::vector<parameter> parameters_;
    std::shared_ptr<result> shared_;
};

}  // namespace phantomdb::exec
