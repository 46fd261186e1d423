/// @file Defines subqueries as expressions: scalar, EXISTS, and ANY/ALL.
///
/// A correlated subquery runs once per row, after the columns it uses were put into their slots; one that uses nothing from
/// outside runs once per statement and keeps its answer. One that reads only queries further out keeps its answer
/// until one of those moves to another row, as in PostgreSQL.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/datum_key.hpp>
#include <phantomdb/exec/vector/dynamic_expressions.hpp>
#include <phantomdb/exec/vector/spill/row_buffer.hpp>
#include <phantomdb/exec/vector/spill/row_set.hpp>

#include <optional>

namespace phantomdb::exec {

/// A column of the row at hand that the subquery reads through an outer slot.
struct outer_binding {
    std::size_t slot;
    std::size_t position;
};

/// All of them, and the CTEs of the subquery that use them: those are computed anew for each row.
struct outer_bindings {
    std::vector<outer_binding> columns;
    std::vector<query::node> renewed;
    std::vector<std::size_t> inherited;  ///< These are the slots that the subquery reads and queries further out fill.

    void bind(statement_state& shared, chunk const& rows, std::size_t row) const {
        shared.outer_versions.resize(shared.outer.size());
        for (auto const& b : columns) {
            shared.outer[b.slot] = rows.at(b.position, row);
            ++shared.outer_versions[b.slot];
        }
        for (query::node table : renewed) shared.common.erase(table);
    }
};

/// What the three kinds share: the plan, its memory, its bindings.
class subquery_expression : public computed_expression {
protected:
    subquery_expression(any_operator plan, outer_bindings bindings, bool independent, sql_type type)
        : computed_expression(type),
          plan_(std::move(plan)),
          bindings_(std::move(bindings)),
          independent_(independent) {}

    void bind(dynamic_context& context, chunk const& rows, std::size_t row) {
        bindings_.bind(context.shared, rows, row);
    }
    template <class Sink>
    void run(dynamic_context& context, Sink&& sink) {
        context.call.check_cancelled();
        memory_.reset();
        dynamic_context inner = context.with_memory(memory_);
        plan_.run(inner, sink);
    }
    /// Whether an answer kept from before still holds.
    bool remembered(dynamic_context& context) const {
        return independent_ && known_for_ == version_of_inputs(context.shared);
    }
    /// To be said once there is an answer: a subquery that fails is asked again where its row is looked at by itself.
    void remember(dynamic_context& context) { known_for_ = version_of_inputs(context.shared); }
    std::pair<std::uint64_t, std::uint64_t> version_of_inputs(statement_state const& shared) const {
        std::uint64_t rows = 0;
        for (std::size_t const slot : bindings_.inherited)
            rows += slot < shared.outer_versions.size() ? shared.outer_versions[slot] : 0;
        return {shared.execution, rows};
    }

    any_operator plan_;
    outer_bindings bindings_;
    bool independent_;
    std::pair<std::uint64_t, std::uint64_t> known_for_;
    arena memory_;
};

class scalar_subquery final : public subquery_expression {
public:
    scalar_subquery(any_operator plan, outer_bindings bindings, bool independent, sql_type type)
        : subquery_expression(std::move(plan), std::move(bindings), independent, type) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        if (independent_) {
            if (rows.count != 0 && !remembered(context)) {
                kept_.reset();
                answer_ = ask(context, kept_);
                remember(context);
            }
            null_ = answer_.null;
            return {&answer_.value, &null_, 0, type_};
        }
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            bind(context, rows, row);
            put(row, ask(context, context.call.memory));
        }
        return out_.view(type_);
    }

private:
    nullable_datum ask(dynamic_context& context, arena& keep) {
        nullable_datum found;
        std::size_t count = 0;
        run(context, [&](chunk& unit) {
            count += unit.count;
            if (count > 1) {
                throw error(errc::cardinality_violation,
                            "more than one row returned by a subquery used as an expression");
            }
            if (unit.count == 0) return flow_signal::more;
            found = unit.at(0, unit.row(0));
            if (!found.null) found.value = kept_in(keep, type_.id, found.value);
            return flow_signal::more;
        });
        return found;
    }
    nullable_datum answer_;
    std::uint8_t null_ = 0;
    arena kept_;
};

class exists_subquery final : public subquery_expression {
public:
    exists_subquery(any_operator plan, outer_bindings bindings, bool independent, bool negated)
        : subquery_expression(std::move(plan), std::move(bindings), independent, {type_id::boolean, -1}),
          negated_(negated) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            if (!remembered(context)) {
                bind(context, rows, row);
                found_ = false;
                run(context, [&](chunk& unit) {
                    found_ = found_ || unit.count != 0;
                    return found_ ? flow_signal::stop : flow_signal::more;
                });
                remember(context);
            }
            put_bool(row, found_ != negated_);
        }
        return out_.view(type_);
    }

private:
    bool negated_, found_ = false;
};

/// operand op ANY (subquery), operand op ALL (subquery).
class quantified_subquery final : public subquery_expression {
public:
    /// `hashed`: the operator is "=" with ANY over equal types, so that an independent list can be looked up.
    quantified_subquery(any_expression operand, any_operator plan, outer_bindings bindings, bool independent,
                        kernel compare, bool all, sql_type element, bool hashed)
        : subquery_expression(std::move(plan), std::move(bindings), independent, {type_id::boolean, -1}),
          operand_(std::move(operand)),
          compare_(compare),
          all_(all),
          element_(element),
          hashed_(hashed && independent) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector in = operand_->evaluate(context, rows);
        if (lifetime_.expired()) {
            auto fresh = std::make_shared<result>(element_, context.spill());
            lifetime_ = context.shared.subquery_results.emplace_back(fresh);
            result_ = fresh.get();
            known_for_ = {UINT64_MAX, 0};
        }
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t row = rows.row(i);
            if (!remembered(context)) {
                bind(context, rows, row);
                fetch(context);
                remember(context);
            }
            put(row, hashed_ ? look_up(cell_at(in, row)) : judge(context, in, row));
        }
        return out_.view(type_);
    }

private:
    struct result {
        result(sql_type element, storage::spill_account* account) : rows({element}, account) {}

        row_buffer rows;
        std::optional<row_set> set;
    };

    void fetch(dynamic_context& context) {
        result_->rows.clear();
        null_element_ = false;
        if (hashed_) result_->set.emplace(std::vector{element_}, context.spill());
        run(context, [&](chunk& unit) {
            bool const skips_repeats = hashed_ && physical_of(element_.id) == physical::integer;
            nullable_datum previous;
            for (std::size_t i = 0; i < unit.count; ++i) {
                nullable_datum cell = unit.at(0, unit.row(i));
                null_element_ = null_element_ || cell.null;
                if (skips_repeats && !previous.null && !cell.null && cell.value.i == previous.value.i) continue;
                previous = cell;
                if (!hashed_) result_->rows.push(chunk_row{&unit, unit.row(i)});
                else if (!cell.null) result_->set->insert({&cell, 1});
            }
            return flow_signal::more;
        });
    }
    nullable_datum look_up(nullable_datum cell) const {
        if (result_->set->empty() && !null_element_) return datum{std::int64_t{0}};
        if (cell.null) return {};
        if (result_->set->contains({&cell, 1})) return datum{std::int64_t{1}};
        return null_element_ ? nullable_datum{} : nullable_datum{datum{std::int64_t{0}}};
    }
    nullable_datum judge(dynamic_context& context, column_vector const& in, std::size_t row) {
        nullable_datum left = cell_at(in, row);
        bool unknown = false;
        long_loop pace;
        for (std::size_t n = 0; n < result_->rows.size(); ++n, pace.step(16)) {
            nullable_datum right = row_decoder(result_->rows.at(n)).next();
            std::uint8_t left_null = left.null, right_null = right.null, null = 0;
            kernel_input inputs[2] = {{&left.value, &left_null, 0, in.type}, {&right.value, &right_null, 0, element_}};
            datum held;
            compare_(context.call, {inputs, nullptr, 1, &held, &null, type_});
            if (null != 0) unknown = true;
            else if ((held.i != 0) != all_) return datum{std::int64_t{!all_}};
        }
        return unknown ? nullable_datum{} : nullable_datum{datum{std::int64_t{all_}}};
    }

    any_expression operand_;
    kernel compare_;
    bool all_;
    sql_type element_;
    bool hashed_;
    std::weak_ptr<void> lifetime_;
    result* result_ = nullptr;
    bool null_element_ = false;
};

}  // namespace phantomdb::exec
