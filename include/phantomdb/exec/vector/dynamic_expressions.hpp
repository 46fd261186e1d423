/// @file Defines the kinds of `dynamic_expression`: one class per kind of expression in the query IR.
///
/// Subqueries have a file of their own (exec/vector/subquery_expression.hpp).
#pragma once

#include <phantomdb/exec/vector/datum_key.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/exec/vector/narrow/operations.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/value.hpp>

#include <algorithm>
#include <functional>
#include <optional>

namespace phantomdb::exec {

/// One value for all rows: a literal, held here.
class constant_expression final : public dynamic_expression {
public:
    explicit constant_expression(value held) : held_(std::move(held)), null_(held_.is_null()) {
        if (!null_) cell_ = held_.raw();
    }
    column_vector evaluate(dynamic_context&, chunk const&) override {
        return {&cell_, null_ ? &null_ : nullptr, 0, held_.type()};
    }

private:
    value held_;
    datum cell_;
    std::uint8_t null_;
};

/// One value for all rows: a parameter, or a column of an outer row.
class slot_expression final : public dynamic_expression {
public:
    enum class where : std::uint8_t { parameters, outer };
    slot_expression(where place, std::size_t slot, sql_type type) : place_(place), slot_(slot), type_(type) {}
    column_vector evaluate(dynamic_context& context, chunk const&) override {
        if (place_ == where::parameters) {
            if (slot_ >= context.shared.parameters.size())
                throw error(errc::internal_error, "no value for parameter " + std::to_string(slot_ + 1));
            cell_ = context.shared.parameters[slot_];
        } else {
            cell_ = context.shared.outer[slot_];
        }
        null_ = cell_.null;
        return {&cell_.value, null_ ? &null_ : nullptr, 0, type_};
    }

private:
    where place_;
    std::size_t slot_;
    sql_type type_;
    nullable_datum cell_;
    std::uint8_t null_ = 0;
};

class column_expression final : public dynamic_expression {
public:
    column_expression(std::size_t position, sql_type type) : position_(position), type_(type) {}
    column_vector evaluate(dynamic_context&, chunk const& rows) override {
        column_vector column = rows.columns[position_];
        column.type = type_;
        return column;
    }

private:
    std::size_t position_;
    sql_type type_;
};

/// Base of what computes into a buffer of its own.
class computed_expression : public dynamic_expression {
protected:
    explicit computed_expression(sql_type type) : type_(type) {}
    void put(std::size_t row, nullable_datum cell) {
        out_.values()[row] = cell.value;
        out_.nulls()[row] = cell.null;
    }
    void put_bool(std::size_t row, bool held) { put(row, datum{std::int64_t{held}}); }

    sql_type type_;
    column_buffer out_;
};

class call_expression final : public computed_expression {
public:
    /// `deciding`: constant arguments of a strict function. Where one is null, the others are not computed and cannot fail.
    /// `same`: equal arguments give equal results while the statement runs.
    call_expression(function_id function, std::vector<any_expression> arguments, sql_type type,
                    std::vector<std::size_t> deciding, bool same)
        : computed_expression(type),
          run_(kernel_of(function)),
          operation_(vector_operation_of(function)),
          same_(same),
          arguments_(std::move(arguments)),
          deciding_(std::move(deciding)),
          inputs_(arguments_.size()) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        if (prepare(context, rows)) return compute(context, rows);
        for (std::size_t r = 0; r < rows.count; ++r) put(rows.row(r), {});
        return out_.view(type_);
    }
    std::size_t select(dynamic_context& context, chunk const& rows, std::uint16_t* out) override {
        if (!prepare(context, rows)) return 0;
        if (operation_ != vector_operation::other && rows.count > 1) {
            if (auto const kept = select_by(operation_, inputs_[0], inputs_[1], rows, out, out_)) return *kept;
        }
        return select_true(compute(context, rows), rows, out);
    }

private:
    /// Computes the arguments. Returns false if a deciding one is null.
    bool prepare(dynamic_context& context, chunk const& rows) {
        for (std::size_t i : deciding_) {
            if (rows.count != 0 && is_null_at(arguments_[i]->evaluate(context, rows), rows.row(0))) return false;
        }
        for (std::size_t i = 0; i < arguments_.size(); ++i) inputs_[i] = arguments_[i]->evaluate(context, rows);
        return true;
    }
    column_vector compute(dynamic_context& context, chunk const& rows) {
        if (is_arithmetic(operation_) && (inputs_[0].is_narrow() || inputs_[1].is_narrow())) {
            if (auto const result = compute_narrow(operation_, inputs_[0], inputs_[1], rows, type_, out_))
                return *result;
        }
        std::span<kernel_input const> const inputs = wide_.of(inputs_, rows);
        if (same_ && rows.count > 0 &&
            std::ranges::all_of(inputs_, [](column_vector const& in) { return in.stride == 0; })) {
            run_(context.call, {inputs, nullptr, 1, out_.values(), out_.nulls(), type_});
            column_vector once = out_.view(type_);
            once.stride = 0;
            if (once.nulls[0] == 0) once.nulls = nullptr;
            return once;
        }
        run_(context.call, {inputs, rows.selection, rows.count, out_.values(), out_.nulls(), type_});
        return out_.view(type_);
    }

    kernel run_;
    vector_operation operation_;
    bool same_;
    std::vector<any_expression> arguments_;
    std::vector<std::size_t> deciding_;
    std::vector<column_vector> inputs_;
    wide_inputs wide_;
};

class cast_expression final : public computed_expression {
public:
    cast_expression(any_expression operand, sql_type from, sql_type to, bool is_explicit)
        : computed_expression(to), operand_(std::move(operand)), from_(from), explicit_(is_explicit) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector in = operand_->evaluate(context, rows);
        if (in.is_narrow()) {
            if (auto const same_words = cast_narrow(in, from_, type_)) return *same_words;
        }
        bool const is_one_value = in.stride == 0 && rows.count > 0;
        for (std::size_t i = 0; i < (is_one_value ? 1 : rows.count); ++i) {
            std::size_t row = is_one_value ? 0 : rows.row(i);
            if (is_null_at(in, row)) put(row, {});
            else
                put(row, cast(value_at(in, row), from_, type_, context.call.memory, context.call.settings,
                              explicit_ ? cast_context::explicit_only : cast_context::assignment));
        }
        column_vector result = out_.view(type_);
        if (is_one_value) result.stride = 0;
        return result;
    }

private:
    any_expression operand_;
    sql_type from_;
    bool explicit_;
};

/// AND, OR: left to right, each operand only for the rows that are still open.
class logical_expression final : public computed_expression {
public:
    /// With `may_skip`, `select` does not compute the operands of an AND that follow a null.
    logical_expression(std::vector<any_expression> operands, bool any, bool may_skip)
        : computed_expression({type_id::boolean, -1}), operands_(std::move(operands)), any_(any), may_skip_(may_skip) {}

    std::size_t select(dynamic_context& context, chunk const& rows, std::uint16_t* out) override {
        if (!may_skip_ || rows.count < least_vector_rows) return dynamic_expression::select(context, rows, out);
        selection_.resize(chunk_capacity);
        std::uint8_t* const is_true = out_.nulls();
        if (any_) std::fill_n(is_true, rows.extent(), 0);
        chunk open = rows;
        for (std::size_t i = 0; i < operands_.size() && open.count != 0; ++i) {
            std::uint16_t* const chosen = any_ ? out_.codes() : selection_.data();
            std::size_t count = operands_[i]->select(context, open, chosen);
            if (any_) {
                for (std::uint16_t const row : std::span(chosen, count)) is_true[row] = 1;
                count = select_if(open, selection_.data(), [=](std::size_t row) { return is_true[row] == 0; });
            }
            if (count != open.count) open.selection = selection_.data();
            open.count = count;
        }
        if (any_) return select_if(rows, out, [=](std::size_t row) { return is_true[row] != 0; });
        return select_if(open, out, [](std::size_t) { return true; });
    }
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        for (std::size_t i = 0; i < rows.count; ++i) put_bool(rows.row(i), !any_);
        chunk open = rows;
        for (auto& operand : operands_) {
            if (open.count == 0) break;
            column_vector v = operand->evaluate(context, open);
            std::size_t kept = 0;
            if (selection_.empty()) selection_.resize(chunk_capacity);
            for (std::size_t i = 0; i < open.count; ++i) {
                std::size_t row = open.row(i);
                if (is_null_at(v, row)) {
                    put(row, {});
                } else if ((value_at(v, row).i != 0) == any_) {
                    put_bool(row, any_);
                    continue;  // decided
                }
                selection_[kept++] = static_cast<std::uint16_t>(row);
            }
            open.selection = selection_.data();
            open.count = kept;
        }
        return out_.view(type_);
    }

private:
    std::vector<any_expression> operands_;
    bool any_, may_skip_;
    std::vector<std::uint16_t> selection_;
};

/// NOT, IS [NOT] NULL, IS [NOT] TRUE/FALSE/UNKNOWN.
class test_expression final : public computed_expression {
public:
    enum class test : std::uint8_t { negate, null, not_null, truth };
    test_expression(any_expression operand, test which, query::truth_test truth = {})
        : computed_expression({type_id::boolean, -1}), operand_(std::move(operand)), which_(which), truth_(truth) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector in = operand_->evaluate(context, rows);
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            bool null = is_null_at(in, row);
            switch (which_) {
                case test::negate:
                    if (null) put(row, {});
                    else put_bool(row, value_at(in, row).i == 0);
                    break;
                case test::null: put_bool(row, null); break;
                case test::not_null: put_bool(row, !null); break;
                case test::truth: put_bool(row, holds(null, !null && value_at(in, row).i != 0)); break;
            }
        }
        return out_.view(type_);
    }

private:
    bool holds(bool null, bool value) const {
        switch (truth_) {
            case query::truth_test::is_true: return value;
            case query::truth_test::is_not_true: return !value;
            case query::truth_test::is_false: return !null && !value;
            case query::truth_test::is_not_false: return null || value;
            case query::truth_test::is_unknown: return null;
            case query::truth_test::is_not_unknown: return !null;
        }
        return false;
    }
    any_expression operand_;
    test which_;
    query::truth_test truth_;
};

/// IS [NOT] DISTINCT FROM, NULLIF: an "=" with nulls handled around it.
class equality_expression final : public computed_expression {
public:
    enum class form : std::uint8_t { distinct, not_distinct, nullif };
    equality_expression(any_expression left, any_expression right, kernel equal, form which, sql_type type)
        : computed_expression(type), left_(std::move(left)), right_(std::move(right)), equal_(equal), which_(which) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector inputs[2] = {left_->evaluate(context, rows), right_->evaluate(context, rows)};
        equal_(context.call, {wide_.of(inputs, rows),
                              rows.selection,
                              rows.count,
                              held_.values(),
                              held_.nulls(),
                              {type_id::boolean, -1}});
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            bool a = is_null_at(inputs[0], row), b = is_null_at(inputs[1], row);
            bool same = a || b ? a && b : held_.nulls()[row] == 0 && held_.values()[row].i != 0;
            if (which_ == form::nullif) put(row, same && !a ? nullable_datum{} : cell_at(inputs[0], row));
            else put_bool(row, same == (which_ == form::not_distinct));
        }
        return out_.view(type_);
    }

private:
    any_expression left_, right_;
    kernel equal_;
    form which_;
    wide_inputs wide_;
    column_buffer held_;
};

/// CASE WHEN: each result only for the rows it is for.
class case_expression final : public computed_expression {
public:
    case_expression(std::vector<any_expression> parts, sql_type type)
        : computed_expression(type), parts_(std::move(parts)) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        std::vector<std::uint16_t> open(rows.count);
        for (std::size_t i = 0; i < rows.count; ++i) open[i] = static_cast<std::uint16_t>(rows.row(i));
        chunk part = rows;
        std::size_t i = 0;
        for (; i + 1 < parts_.size() && !open.empty(); i += 2) {
            part.selection = open.data();
            part.count = open.size();
            std::span<std::uint16_t const> const chosen(chosen_.codes(),
                                                        parts_[i]->select(context, part, chosen_.codes()));
            std::size_t kept = 0, next = 0;
            for (std::uint16_t const row : open) {
                bool const is_chosen = next < chosen.size() && chosen[next] == row;
                next += is_chosen;
                open[kept] = row;
                kept += !is_chosen;
            }
            open.resize(kept);
            copy(context, *parts_[i + 1], part, chosen);
        }
        copy(context, *parts_.back(), part, open);
        return out_.view(type_);
    }

private:
    void copy(dynamic_context& context, dynamic_expression& from, chunk part, std::span<std::uint16_t const> rows) {
        if (rows.empty()) return;
        part.selection = rows.data();
        part.count = rows.size();
        column_vector v = from.evaluate(context, part);
        for (std::uint16_t row : rows) put(row, cell_at(v, row));
    }

    std::vector<any_expression> parts_;
    column_buffer chosen_;
};

class coalesce_expression final : public computed_expression {
public:
    coalesce_expression(std::vector<any_expression> parts, sql_type type)
        : computed_expression(type), parts_(std::move(parts)) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        std::vector<std::uint16_t> open(rows.count);
        for (std::size_t i = 0; i < rows.count; ++i) open[i] = static_cast<std::uint16_t>(rows.row(i));
        chunk part = rows;
        for (auto& expression : parts_) {
            if (open.empty()) break;
            part.selection = open.data();
            part.count = open.size();
            column_vector v = expression->evaluate(context, part);
            std::size_t kept = 0;
            for (std::uint16_t row : open) {
                put(row, cell_at(v, row));
                if (is_null_at(v, row)) open[kept++] = row;
            }
            open.resize(kept);
        }
        return out_.view(type_);
    }

private:
    std::vector<any_expression> parts_;
};

/// GREATEST and LEAST: nulls count only if there is nothing else.
class extreme_expression final : public computed_expression {
public:
    extreme_expression(std::vector<any_expression> parts, sql_type type, bool greatest)
        : computed_expression(type), parts_(std::move(parts)), greatest_(greatest) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        for (std::size_t i = 0; i < rows.count; ++i) put(rows.row(i), {});
        for (auto& expression : parts_) {
            column_vector v = expression->evaluate(context, rows);
            for (std::size_t i = 0; i < rows.count; ++i) {
                std::size_t row = rows.row(i);
                if (is_null_at(v, row)) continue;
                bool better = out_.nulls()[row] != 0;
                if (!better) {
                    auto order = compare(type_.id, value_at(v, row), out_.values()[row]);
                    better = greatest_ ? order > 0 : order < 0;
                }
                if (better) put(row, value_at(v, row));
            }
        }
        return out_.view(type_);
    }

private:
    std::vector<any_expression> parts_;
    bool greatest_;
};

/// x [NOT] IN (a, b, c). Long lists of constants of one type are hashed.
class in_list_expression final : public computed_expression {
public:
    in_list_expression(any_expression operand, std::vector<any_expression> items, kernel equal, bool negated,
                       std::optional<sql_type> hashed_as)
        : computed_expression({type_id::boolean, -1}),
          operand_(std::move(operand)),
          items_(std::move(items)),
          equal_(equal),
          negated_(negated),
          hashed_as_(hashed_as) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector const operand = operand_->evaluate(context, rows);
        if (hashed_as_) return probe(context, operand, rows);
        kernel_input inputs[2] = {widened(operand, rows, wide_operand_), {}};
        datum *const found = out_.values(), *const equal = held_.values();
        std::uint8_t *const is_unknown = out_.nulls(), *const is_null = held_.nulls();
        detail::each_row(rows.selection, rows.count,
                         [=](std::size_t row) { found[row] = datum(), is_unknown[row] = 0; });
        for (auto& item : items_) {
            inputs[1] = widened(item->evaluate(context, rows), rows, wide_item_);
            equal_(context.call, {inputs, rows.selection, rows.count, equal, is_null, type_});
            detail::each_row(rows.selection, rows.count, [=](std::size_t row) {
                if (is_null[row] != 0) is_unknown[row] = 1;
                else found[row].i |= equal[row].i;
            });
        }
        detail::each_row(rows.selection, rows.count, [=](std::size_t row) { is_unknown[row] &= found[row].i == 0; });
        return negated(rows);
    }

private:
    column_vector probe(dynamic_context& context, column_vector const& in, chunk const& rows) {
        if (!set_ || made_for_ != context.shared.execution) {  // items may be parameters
            null_item_ = false;
            set_.emplace(datum_keys({*hashed_as_}));
            chunk one;
            one.count = 1;
            for (auto& item : items_) {
                nullable_datum cell = cell_at(item->evaluate(context, one), 0);
                if (cell.null) null_item_ = true;
                else set_->insert(std::span<nullable_datum const>(&cell, 1));
            }
            made_for_ = context.shared.execution;
        }
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            nullable_datum cell = cell_at(in, row);
            bool found = !cell.null && set_->find(std::span<nullable_datum const>(&cell, 1)) != set_->none;
            if (cell.null || (!found && null_item_)) put(row, {});
            else put_bool(row, found);
        }
        return negated(rows);
    }
    column_vector negated(chunk const& rows) {
        if (negated_) {
            for (std::size_t i = 0; i < rows.count; ++i) {
                std::size_t row = rows.row(i);
                if (out_.nulls()[row] == 0) out_.values()[row].i = out_.values()[row].i == 0;
            }
        }
        return out_.view(type_);
    }

    any_expression operand_;
    std::vector<any_expression> items_;
    kernel equal_;
    bool negated_;
    std::optional<sql_type> hashed_as_;
    std::optional<group_table<datum_keys>> set_;
    std::uint64_t made_for_ = 0;
    bool null_item_ = false;
    column_buffer held_, wide_operand_, wide_item_;
};

}  // namespace phantomdb::exec
