/// @file Defines `search_predicates`, the steps of a plan with their operands, for one scan of a search index.
#pragma once

#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/plan/search_steps.hpp>
#include <phantomdb/table/postings/segment_reader.hpp>
#include <phantomdb/table/search/search_index.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/borrowed.hpp>

namespace phantomdb::exec {

/// Turns steps into key queries, and evaluates them on rows. It borrows the view and the layout. It copies the operands, because
/// the consumer of a scan reuses their memory.
class search_predicates {
public:
    using step = plan::search_step;

    search_predicates(index_reference scanned, sql_view const& view, scan_bounds const& bounds)
        : target(scanned),
          index(scanned),
          source(view, scanned.index.id),
          context_(bounds.search->context->with_memory(memory_)) {
        operands_.assign(bounds.equal.begin(), bounds.equal.end());
        for (std::size_t i = 0; i < plan::step_count(bounds.search->steps); ++i) {
            step const& test = steps_.emplace_back(plan::step_at(bounds.search->steps, i));
            nullable_datum& cell = operands_[static_cast<std::size_t>(test.operand)];
            if (is_test(test) && !cell.null)
                cell.value = kept_in(memory_, static_cast<type_id>(test.operand_type), cell.value);
        }
    }

    static bool is_test(step const& part) { return part.what == step::test || part.what == step::test_any; }
    std::vector<step const*> conjuncts() const { return trees(steps_.data(), steps_.data() + steps_.size()); }
    static std::vector<step const*> children(step const& parent) { return trees(&parent + 1, &parent + parent.size); }
    search_column const& column_of(step const& test) const { return index.columns[static_cast<std::size_t>(test.key)]; }
    nullable_datum operand_of(step const& test) const { return operands_[static_cast<std::size_t>(test.operand)]; }

    search::key_predicate predicate_of(step const& test, datum operand) {
        return {plan::search_operator(static_cast<function_id>(test.function), test.is_commuted != 0),
                column_of(test).type, operand_type(test).id, operand, context_};
    }
    search::key_query query_of(step const& test) {
        auto query = search::key_query::nothing();
        any_operand(test, [&](datum operand) {
            query.children.push_back(column_of(test).keys->query_of(predicate_of(test, operand)));
            return false;
        });
        if (query.children.size() == 1) return std::move(query.children[0]);
        return query;
    }

    /// Makes a stored row the one that the next calls look at. Returns false if the index does not cover it.
    bool load(std::string_view row) {
        context_.check_cancelled();
        row_memory_.reset();
        row_ = row;
        if (!target.index.computed && index.descriptor.predicate.empty()) return true;
        target.layout.decode(row, values_, nulls_);
        cells_ = {values_.data(), nulls_.data()};
        return admitted_.admit(target.layout, target.index, cells_);
    }
    nullable_datum key_of(step const& test) const {
        std::size_t const place = column_of(test).place;
        return target.index.computed ? cells_.at(place) : target.layout.read(row_, place);
    }
    nullable_datum call(step const& test, datum operand) {
        nullable_datum values[] = {key_of(test), operand};
        if (values[0].null) return {};
        kernel_input types[] = {{.type = {static_cast<type_id>(test.key_type), test.key_modifier}},
                                {.type = operand_type(test)}};
        if (test.is_commuted != 0) {
            std::swap(values[0], values[1]);
            std::swap(types[0], types[1]);
        }
        call_context context = context_.with_memory(row_memory_);
        return scalar_call_of(static_cast<function_id>(test.function))(context, {values, types, 2});
    }
    bool holds(step const& part) {
        if (is_test(part)) {
            return any_operand(part, [&](datum operand) {
                nullable_datum const result = call(part, operand);
                return !result.null && result.value.i != 0;
            });
        }
        bool const is_or = part.what == step::any_of;
        for (step const* child = &part + 1; child != &part + part.size; child += child->size) {
            if (holds(*child) == is_or) return is_or;
        }
        return !is_or;
    }

    index_reference const target;
    search_index const index;
    postings::posting_source const source;

private:
    static std::vector<step const*> trees(step const* first, step const* end) {
        std::vector<step const*> roots;
        for (; first != end; first += first->size) roots.push_back(first);
        return roots;
    }
    static sql_type operand_type(step const& test) {
        sql_type const type{static_cast<type_id>(test.operand_type), test.operand_modifier};
        return test.what == step::test_any ? element_of(type) : type;
    }
    /// Tests the operand, or each element for ANY. Nulls match nothing.
    bool any_operand(step const& test, function_ref<bool(datum)> matches) const {
        nullable_datum const operand = operand_of(test);
        if (operand.null) return false;
        if (test.what == step::test) return matches(operand.value);
        array_value const elements(operand.value.t);
        for (std::size_t i = 0; i < elements.size(); ++i) {
            context_.check_cancelled();
            if (!elements[i].null && matches(elements[i].value)) return true;
        }
        return false;
    }

    arena memory_, row_memory_;
    call_context context_;
    std::vector<step> steps_;
    std::vector<nullable_datum> operands_;
    std::string_view row_;
    index_rows admitted_{target.routines != nullptr ? target.routines : context_.services};
    schema::row_reference cells_;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
};

}  // namespace phantomdb::exec
