/// @file Defines `format_uses`, which finds the format settings that the expressions of a cursor's query read.
///
/// PostgreSQL computes each row with the settings of its FETCH. A cursor here computes rows ahead, so it has to know which
/// changes of settings would make them wrong.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/type.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// It judges by the types of casts and of functions that are not immutable, so it may name a setting that has no effect.
class format_uses {
public:
    explicit format_uses(query::query_view const& q) : is_sorted_(ends_in_sort(q)) {
        for (query::expression const& e : q.expressions) add_expression(q, e);
    }

    bool has_any() const { return zone_ || dates_ || intervals_ || floats_ || bytes_; }

    /// A sort computes all of its rows for the first FETCH, in PostgreSQL too, so later settings have no effect.
    bool is_sorted() const { return is_sorted_; }

    /// Throws `feature_not_supported` if a setting that the query reads differs between `computed` and `current`.
    void require_same(format_settings const& computed, format_settings const& current) const {
        std::string_view const setting = changed_setting(computed, current);
        if (setting.empty()) return;
        throw error(errc::feature_not_supported, "cannot read from a cursor that depends on " + std::string(setting) +
                                                     " after that setting has changed")
            .with_hint("Change the setting before the cursor is opened, or after it is closed.");
    }

private:
    std::string_view changed_setting(format_settings const& a, format_settings const& b) const {
        if (zone_ && a.zone != b.zone) return "TimeZone";
        if (dates_ && (a.dates != b.dates || a.order != b.order)) return "DateStyle";
        if (intervals_ && a.intervals != b.intervals) return "IntervalStyle";
        if (floats_ && std::min(a.extra_float_digits, 1) != std::min(b.extra_float_digits, 1))
            return "extra_float_digits";
        if (bytes_ && a.bytea_output != b.bytea_output) return "bytea_output";
        return {};
    }

    static bool ends_in_sort(query::query_view const& q) {
        using enum query::relation_kind;
        query::relation const* top = &q.relations[q.root];
        while (top->kind == project || top->kind == limit || top->kind == lock_rows) top = &q.relations[top->left];
        return top->kind == sort;
    }

    static type_id scalar_of(type_id type) { return is_array(type) ? element_of(type) : type; }
    static bool is_textual(type_id type) {
        type_id const scalar = scalar_of(type);
        return is_string(scalar) || scalar == type_id::json || scalar == type_id::jsonb;
    }

    void add_expression(query::query_view const& q, query::expression const& e) {
        if (e.kind != query::expression_kind::cast && e.kind != query::expression_kind::call) return;
        auto const operands = q.list(e.arguments);
        auto const type_of = [&](query::node operand) { return q.expressions[operand].type.id; };
        if (e.kind == query::expression_kind::cast) {
            if (type_of(operands[0]) == e.type.id) return;
        } else if (calls_routine(e.function) || signature_of(e.function).changes() == volatility::immutable) {
            return;
        } else if (operands.empty()) {
            using enum type_id;
            zone_ |= e.type.id == date || e.type.id == type_id::time || e.type.id == timetz || e.type.id == timestamp;
            return;
        }
        bool const reads_text = std::ranges::any_of(operands, is_textual, type_of);
        for (query::node const operand : operands) add_type(type_of(operand), is_textual(e.type.id));
        add_type(e.type.id, reads_text && e.kind == query::expression_kind::cast && input_reads_settings(e.type.id));
    }

    /// The input of floats and of `bytea` reads no setting.
    static bool input_reads_settings(type_id type) {
        using enum type_id;
        type_id const scalar = scalar_of(type);
        return scalar != float4 && scalar != float8 && scalar != bytea;
    }

    /// `as_text` is set if values of the type are converted to or from text.
    void add_type(type_id type, bool as_text) {
        using enum type_id;
        type_id const scalar = scalar_of(type);
        bool const is_record = as_text && scalar == record;
        bool const has_zone = scalar == timestamptz || scalar == tstzrange;
        zone_ |= is_record || has_zone || scalar == timetz;
        if (!as_text) return;
        dates_ |=
            is_record || has_zone || scalar == date || scalar == timestamp || scalar == daterange || scalar == tsrange;
        intervals_ |= is_record || scalar == type_id::interval;
        floats_ |= is_record || scalar == float4 || scalar == float8;
        bytes_ |= is_record || scalar == bytea;
    }

    bool is_sorted_;
    bool zone_ = false, dates_ = false, intervals_ = false, floats_ = false, bytes_ = false;
};

}  // namespace phantomdb::sql
