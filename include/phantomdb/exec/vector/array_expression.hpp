/// @file Defines `array_test_expression`: a comparison with any or all elements of an array.
#pragma once

#include <phantomdb/exec/vector/datum_key.hpp>
#include <phantomdb/exec/vector/dynamic_expressions.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/value/array.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// x op ANY (array), x op ALL (array). The kernel runs once a row, over all elements. An array that is the same for all rows is
/// hashed if `hashed` says that the comparison means equality.
class array_test_expression final : public computed_expression {
public:
    array_test_expression(any_expression operand, any_expression array, kernel compare, bool all, bool hashed)
        : computed_expression({type_id::boolean, -1}),
          operand_(std::move(operand)),
          array_(std::move(array)),
          compare_(compare),
          all_(all),
          hashed_(hashed) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector const in = operand_->evaluate(context, rows), arrays = array_->evaluate(context, rows);
        element_type_ = element_of(arrays.type);
        bool const same = arrays.stride == 0 && rows.count > 0;
        if (same && !is_null_at(arrays, rows.row(0))) {
            take(value_at(arrays, rows.row(0)).t);
            if (hashed_ && elements_.size() > std::size_t{longest_list_not_hashed}) return probe(in, rows);
        }
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t const row = rows.row(i);
            if (is_null_at(arrays, row)) {
                put(row, {});
                continue;
            }
            if (!same) take(value_at(arrays, row).t);
            put(row, test(context, in, row));
        }
        return out_.view(type_);
    }

private:
    /// Unpacks the elements, unless they are those of the last time.
    void take(std::string_view array) {
        if (array == bytes_) return;
        bytes_ = array;
        array_value const all(bytes_);
        elements_.resize(all.size());
        nulls_.resize(all.size());
        has_nulls_ = false;
        for (std::size_t i = 0; i < all.size(); ++i) {
            nullable_datum const one = all[i];
            elements_[i] = one.value;
            nulls_[i] = one.null;
            has_nulls_ = has_nulls_ || one.null;
        }
        results_.resize(all.size());
        result_nulls_.resize(all.size());
        set_.reset();
    }

    nullable_datum test(dynamic_context& context, column_vector const& in, std::size_t row) {
        datum const value = is_null_at(in, row) ? datum{} : value_at(in, row);
        auto const null = static_cast<std::uint8_t>(is_null_at(in, row));
        kernel_input const inputs[2] = {{&value, &null, 0, in.type},
                                        {elements_.data(), nulls_.data(), 1, element_type_}};
        compare_(context.call, {inputs, nullptr, elements_.size(), results_.data(), result_nulls_.data(), type_});
        bool unknown = false;
        for (std::size_t i = 0; i < elements_.size(); ++i) {
            if (result_nulls_[i] != 0) unknown = true;
            else if ((results_[i].i != 0) != all_) return datum{std::int64_t{!all_}};
        }
        return unknown ? nullable_datum{} : nullable_datum{datum{std::int64_t{all_}}};
    }

    column_vector probe(column_vector const& in, chunk const& rows) {
        if (!set_) {
            set_.emplace(datum_keys({element_type_}));
            for (std::size_t i = 0; i < elements_.size(); ++i) {
                nullable_datum const one = elements_[i];
                if (nulls_[i] == 0) set_->insert(std::span<nullable_datum const>(&one, 1));
            }
        }
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t const row = rows.row(i);
            nullable_datum const cell = cell_at(in, row);
            bool const found = !cell.null && set_->find(std::span<nullable_datum const>(&cell, 1)) != set_->none;
            if (cell.null || (!found && has_nulls_)) put(row, {});
            else put_bool(row, found != all_);  // = ANY, <> ALL
        }
        return out_.view(type_);
    }

    any_expression operand_, array_;
    kernel compare_;
    bool all_, hashed_;
    sql_type element_type_;
    std::string bytes_;
    std::vector<datum> elements_, results_;
    std::vector<std::uint8_t> nulls_, result_nulls_;
    bool has_nulls_ = false;
    std::optional<group_table<datum_keys>> set_;
};

}  // namespace phantomdb::exec
