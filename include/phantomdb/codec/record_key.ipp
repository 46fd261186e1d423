/// @file Defines the keys of records, which codec/key.hpp declares.
///
/// Each field is 1 and its key, or 2 for NULL. NULLs at the end are left out, so that keys stay valid when the type gets another
/// attribute; the closing 3 sorts as any number of them would.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/record.hpp>

namespace phantomdb::codec::detail {

void append_record_key(std::string& out, std::string_view record) {
    std::size_t end = out.size();
    for (record_value fields(record); !fields.at_end();) {
        record_field const field = fields.next();
        out += field.cell.null ? '\x02' : '\x01';
        if (field.cell.null) continue;
        if (!is_comparable(field.type.id)) throw_not_comparable(field.type.id);
        append_key(out, field.type.id, field.cell, {.never_null = true});
        end = out.size();
    }
    out.resize(end);
    out += '\x03';
}

}  // namespace phantomdb::codec::detail
