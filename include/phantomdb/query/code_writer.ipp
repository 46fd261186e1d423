/// @file Translates expressions of the query IR into `schema::expression_code`.
#pragma once

#include <phantomdb/query/code_writer.hpp>

#include <algorithm>

namespace phantomdb::query {

namespace {

using code = schema::expression_code;

/// Writes one bound expression over the columns of a table.
class code_writer {
public:
    explicit code_writer(query_view const& bound) : q_(bound) {}

    code run() {
        auto const& root = q_.relations[static_cast<std::size_t>(q_.root)];
        if (root.kind != relation_kind::project) return beyond();
        write(q_.list(root.expressions)[0]);
        return can_say_all_ ? std::move(made_) : beyond();
    }
    code over(node expression, node source) {
        only_source_ = source;
        write(expression);
        return std::move(made_);
    }
    static code beyond() {
        code made;
        made.parts.emplace_back();
        return made;
    }

private:
    bool is_beyond_source(expression const& e) const {
        constexpr std::size_t most_parts = 4096;
        if (e.kind == expression_kind::column) return e.source != only_source_ || q_.is_row_key(e);
        return e.kind == expression_kind::parameter || made_.parts.size() > most_parts;
    }

    std::uint32_t write(node number) {
        using kind = expression_kind;
        expression const& e = q_.expressions[static_cast<std::size_t>(number)];
        if (only_source_ != none && is_beyond_source(e)) {
            made_.parts.emplace_back();
            return static_cast<std::uint32_t>(made_.parts.size() - 1);
        }
        if (e.kind == kind::column && only_source_ == none) {
            node const defined_by = q_.sources[static_cast<std::size_t>(e.source)].relation;
            auto const& below = q_.relations[static_cast<std::size_t>(defined_by)];
            if (below.kind == relation_kind::project)  // what is assigned to a column is converted above the rest
                return write(q_.list(below.expressions)[static_cast<std::size_t>(e.column)]);
            can_say_all_ = can_say_all_ && below.kind == relation_kind::table && !q_.is_row_key(e);
        }
        code::part one;
        for (node const operand : q_.list(e.arguments)) one.operands.push_back(write(operand));
        one.type = e.type;
        one.flag = e.flag;
        switch (e.kind) {
            case kind::column:
                one.what = code::step::column;
                one.number = e.column;
                break;
            case kind::parameter:  // the value of a domain
                one.what = code::step::column;
                one.number = e.detail;
                break;
            case kind::literal: {
                one.what = code::step::literal;
                auto const& held = q_.literals[static_cast<std::size_t>(e.detail)];
                if (!held.null) one.constant = value(held.type, datum_of(q_, held));
                break;
            }
            case kind::call: one.what = code::step::call, name_function(one, e.function); break;
            case kind::cast: one.what = code::step::cast; break;
            case kind::logical_and: one.what = code::step::logical_and; break;
            case kind::logical_or: one.what = code::step::logical_or; break;
            case kind::logical_not: one.what = code::step::logical_not; break;
            case kind::is_null: one.what = code::step::is_null; break;
            case kind::is_not_null: one.what = code::step::is_not_null; break;
            case kind::is_truth: one.what = code::step::is_truth, one.number = e.detail; break;
            case kind::is_distinct: one.what = code::step::is_distinct, name_function(one, e.function); break;
            case kind::case_when: one.what = code::step::case_when; break;
            case kind::coalesce: one.what = code::step::coalesce; break;
            case kind::nullif: one.what = code::step::nullif, name_function(one, e.function); break;
            case kind::greatest: one.what = code::step::greatest; break;
            case kind::least: one.what = code::step::least; break;
            case kind::in_list: one.what = code::step::in_list, name_function(one, e.function); break;
            case kind::array_test: one.what = code::step::array_test, name_function(one, e.function); break;
            default: can_say_all_ = false;
        }
        made_.parts.push_back(std::move(one));
        return static_cast<std::uint32_t>(made_.parts.size() - 1);
    }

    static void name_function(code::part& one, function_id id) {
        function_signature const& known = signature_of(id);
        one.function = (known.is_operator() ? " " : "") + std::string(known.name);
        one.signature.assign(known.arguments, known.arguments + known.argument_count);
        for (type_id& type : one.signature) type = as_in_stored_signature(type);
    }

    query_view q_;
    code made_;
    node only_source_ = none;
    bool can_say_all_ = true;
};

}  // namespace

schema::expression_code code_over_source(query_view const& q, node expression, node source) {
    return code_writer(q).over(expression, source);
}

schema::expression_code code_over_parameters(query_view const& bound) { return code_writer(bound).run(); }

schema::expression_code untranslatable_code() { return code_writer::beyond(); }

}  // namespace phantomdb::query
