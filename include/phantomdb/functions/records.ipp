/// @file Defines the functions that make records and take them apart.
#pragma once

#include <phantomdb/functions/records.hpp>
#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/value/record.hpp>

namespace phantomdb::exec::functions {

std::string_view record_of_fields(call_context& context, call_arguments const& in) {
    record_builder record(in[0].value.t);
    for (std::size_t i = 1; i < in.size(); ++i) record.add(in.type(i), in[i]);
    return context.memory.copy(record.bytes());
}

nullable_datum call_with_spread(call_context& context, call_arguments const& in) {
    std::size_t const last = in.size() - 1;
    function_id const id = spreading_functions.at(static_cast<std::size_t>(in[1].value.i));
    if (in[last].null && id != function_id::format) return {};
    std::vector<nullable_datum> values(in.values + 2, in.values + last);
    std::vector<kernel_input> inputs(in.inputs + 2, in.inputs + last);
    if (!in[last].null) {
        array_value const elements(in[last].value.t);
        for (std::size_t i = 0; i < elements.size(); ++i) {
            values.push_back(elements[i]);
            inputs.emplace_back().type = element_of(in.type(last));
        }
    }
    return scalar_call_of(id)(context, {values.data(), inputs.data(), values.size()});
}

nullable_datum record_field_at(call_context&, call_arguments const& in) {
    if (in[0].null) return {};
    record_value fields(in[0].value.t);
    for (std::int64_t i = 0; i < in[1].value.i; ++i) fields.next();
    record_field const field = fields.next();
    if (field.cell.null || field.type.id == in.type(2).id) return field.cell;
    throw error(errc::datatype_mismatch, "attribute " + std::to_string(in[1].value.i + 1) + " has wrong type")
        .with_detail("The record has type " + std::string(facts(field.type.id).name) + ", but query expects " +
                     std::string(facts(in.type(2).id).name) + ".");
}

bool record_is_null(nullable_datum record) {
    if (record.null) return true;
    for (record_value fields(record.value.t); !fields.at_end();) {
        if (!fields.next().cell.null) return false;
    }
    return true;
}

bool record_is_not_null(call_context& context, nullable_datum record) {
    if (record.null) return false;
    record_value fields(record.value.t);
    for (std::size_t left = fields.describe(context.settings)->fields.size(); left > 0; --left) {
        if (fields.next().cell.null) return false;
    }
    return true;
}

}  // namespace phantomdb::exec::functions
