/// @file Defines what only SQL needs of the functions of records: their kernels, and rows of a function as records.
#pragma once

#include <phantomdb/functions/kernel_tables.hpp>
#include <phantomdb/functions/records.hpp>
#include <phantomdb/value/record.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::records[] = {PHANTOMDB_RECORD_FUNCTIONS(X)};
#undef X

void rows::records_of_call(call_context& context, call_arguments const& in, row_emitter const& on_row) {
    row_function const function = row_function_of(static_cast<function_id>(in[1].value.i));
    function(context, {in.values + 2, in.inputs + 2, in.count - 2}, [&](std::span<nullable_datum const> columns) {
        record_builder record(in[0].value.t);
        record_value model(in[0].value.t);
        for (nullable_datum const& column : columns) record.add(model.next().type, column);
        nullable_datum const cell{datum{record.bytes()}};
        return on_row({&cell, 1});
    });
}

}  // namespace phantomdb::exec
