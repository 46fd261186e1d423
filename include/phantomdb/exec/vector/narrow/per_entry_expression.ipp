#pragma once

#include <phantomdb/exec/vector/narrow/per_entry_expression.hpp>

#include <algorithm>

namespace phantomdb::exec {

bool per_entry_expression::applies(dynamic_context const& context, chunk const& rows) const {
    return rows.count > 1 && rows.columns[position_].is_dictionary() &&
           abandoned_execution_ != context.shared.execution;
}

std::uint16_t const* per_entry_expression::prepare(dynamic_context& context, chunk const& rows) {
    column_vector const& input = rows.columns[position_];
    auto const null_code = static_cast<std::uint16_t>(input.last_code + 1);
    if (input.dictionary_id != input_id_ || context.shared.execution != execution_) {
        input_id_ = 0;
        outcomes_.assign(std::size_t{null_code} + 1, unknown);
        results_.resize(outcomes_.size());
        result_bytes_ = arena();
        has_null_results_ = false;
        result_id_ = new_dictionary_id();
        execution_ = context.shared.execution;
        input_id_ = input.dictionary_id;
    }
    std::uint16_t const* codes = input.codes;
    if (input.nulls != nullptr) {
        detail::each_row(rows.selection, rows.count, [&, own = output_.codes()](std::size_t row) {
            own[row] = input.nulls[row] != 0 ? null_code : input.codes[row];
        });
        codes = output_.codes();
    }
    return codes;
}

bool per_entry_expression::compute(dynamic_context& context, chunk const& rows, std::uint16_t const* codes) {
    constexpr std::size_t most_result_bytes = std::size_t{1} << 20;
    column_vector const& input = rows.columns[position_];
    missing_.clear();
    missing_.reserve(rows.count);
    detail::each_row(rows.selection, rows.count, [&, outcomes = outcomes_.data()](std::size_t row) {
        if (outcomes[codes[row]] != unknown) return;
        outcomes[codes[row]] = pending;
        missing_.push_back(codes[row]);
    });
    if (missing_.empty()) return true;
    for (std::uint16_t const code : missing_) outcomes_[code] = unknown;  // They stay so if `inner_` fails.
    for (std::size_t i = 0; i < missing_.size(); ++i) {
        bool const is_null = missing_[i] > input.last_code;
        entries_.nulls()[i] = is_null ? 1 : 0;
        entries_.values()[i] = is_null ? datum() : input.values[missing_[i]];
    }
    chunk entries{std::vector<column_vector>(position_ + 1), nullptr, missing_.size()};
    entries.columns.back() = entries_.view(input.type);
    column_vector const computed = inner_->evaluate(context, entries);
    for (std::size_t i = 0; i < missing_.size(); ++i) {
        nullable_datum const cell = cell_at(computed, i);
        if (!cell.null) results_[missing_[i]] = kept_in(result_bytes_, type_.id, cell.value);
        has_null_results_ = has_null_results_ || cell.null;
        bool const is_true = !cell.null && type_.id == type_id::boolean && cell.value.i != 0;
        outcomes_[missing_[i]] = cell.null ? null : is_true ? truth : value;
        if (result_bytes_.reserved() > most_result_bytes) {
            result_bytes_ = arena();
            abandoned_execution_ = execution_;
            return false;
        }
    }
    return true;
}

column_vector per_entry_expression::evaluate(dynamic_context& context, chunk const& rows) {
    if (!applies(context, rows) || rows.columns[position_].last_code + 2 >= UINT16_MAX)
        return inner_->evaluate(context, rows);
    std::uint16_t const* const codes = prepare(context, rows);
    if (!compute(context, rows, codes)) return inner_->evaluate(context, rows);
    std::uint8_t* const nulls = has_null_results_ ? output_.nulls() : nullptr;
    if (nulls != nullptr) {
        detail::each_row(rows.selection, rows.count, [=, outcomes = outcomes_.data()](std::size_t row) {
            nulls[row] = outcomes[codes[row]] == null ? 1 : 0;
        });
    }
    return dictionary_vector(type_, results_.data(), results_.size(), result_id_, codes, nulls);
}

std::size_t per_entry_expression::select(dynamic_context& context, chunk const& rows, std::uint16_t* out) {
    if (!applies(context, rows)) return inner_->select(context, rows, out);
    std::uint16_t const* const codes = prepare(context, rows);
    // Most chunks bring no new entry, so one pass selects the rows and finds that out. It must not write to `out` yet.
    std::uint16_t* const chosen = entries_.codes();
    outcome least = truth;
    auto const is_true = [&least, codes, outcomes = outcomes_.data()](std::size_t row) {
        least = std::min(least, outcomes[codes[row]]);
        return outcomes[codes[row]] == truth;
    };
    std::size_t const count = select_if(rows, chosen, is_true);
    if (least != unknown) return static_cast<std::size_t>(std::copy_n(chosen, count, out) - out);
    return compute(context, rows, codes) ? select_if(rows, out, is_true) : inner_->select(context, rows, out);
}

}  // namespace phantomdb::exec
