/// @file Defines how records become JSON objects, and JSON objects records.
#pragma once

#include <phantomdb/functions/json_build.hpp>
#include <phantomdb/functions/json_slice.hpp>
#include <phantomdb/functions/records.hpp>
#include <phantomdb/value/record.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::exec::functions {

void detail::append_record_json(std::string& out, call_context& context, std::string_view record, bool pretty) {
    record_value fields(record);
    auto const shape = fields.describe(context.settings);
    out += '{';
    for (auto const& declared : shape->fields) {
        if (&declared != shape->fields.data()) out += pretty ? ",\n " : ",";
        append_json_string(out, declared.name);
        out += ':';
        record_field const field = fields.next();
        append_json(out, context, field.type, field.cell);
    }
    out += '}';
}

void detail::build_record_json(document_builder& out, call_context& context, std::string_view record) {
    record_value fields(record);
    auto const shape = fields.describe(context.settings);
    out.begin_object();
    for (auto const& declared : shape->fields) {
        out.key(declared.name);
        record_field const field = fields.next();
        build_json(out, context, field.type, field.cell);
    }
    out.end_object();
}

std::string_view row_to_json(call_context& context, call_arguments const& in) {
    std::string out;
    detail::append_record_json(out, context, in[0].value.t, in.size() > 1 && in[1].value.i != 0);
    return context.memory.copy(out);
}

namespace detail {

/// One call of json_populate_record or its kin: the arguments are a record, which gives the fields that an object lacks, and JSON.
/// jsonb is read from its text, as the fields' input functions need text anyway.
class json_record_reader {
public:
    json_record_reader(call_context& context, call_arguments const& in, std::string_view suffix)
        : settings_(context.settings),
          base_(in[0]),
          type_(in.type(0)),
          is_binary_(in.type(1).id == type_id::jsonb),
          function_(std::string(facts(in.type(1).id).name).append(suffix)) {
        if (type_.id != type_id::record)
            throw error(errc::datatype_mismatch, "first argument of " + function_ + " must be a row type");
        if (type_.modifier < 0 && base_.null) {
            throw error(errc::feature_not_supported, "could not determine row type for result of " + function_)
                .with_hint(
                    "Provide a non-null record argument, or call the function in the FROM clause using a column "
                    "definition list.");
        }
        if (in[1].null) return;
        text_ = to_text(in.type(1), in[1].value);
        if (!is_binary_) check_json_escapes(text_);
    }

    /// Borrowed from the reader.
    std::string_view read_one() { return record(json_slice(text_), type_, base_); }

    void read_each(row_emitter const& on_row) {
        json_slice const list(text_);
        if (!list.is_array()) {
            throw error(errc::invalid_parameter_value, "cannot call " + function_ + " on " +
                                                           (is_binary_         ? "a non-array"
                                                            : list.is_object() ? "an object"
                                                                               : "a scalar"));
        }
        list.each_element([&](json_slice object) {
            if (!object.is_object())
                throw error(errc::invalid_parameter_value, "argument of " + function_ + " must be an array of objects");
            memory_.reset();
            nullable_datum const cell{datum{record(object, type_, base_)}};
            return on_row({&cell, 1});
        });
    }

private:
    std::string_view record(json_slice object, sql_type type, nullable_datum const& base) {
        if (!object.is_object()) {
            throw error(errc::invalid_parameter_value, std::string("cannot call populate_composite on ") +
                                                           (object.is_array() ? "an array" : "a scalar"));
        }
        auto const shape =
            base.null ? require_record_type(type, settings_) : record_value(base.value.t).describe(settings_);
        record_builder builder(*shape);
        record_value defaults(base.null ? memory_.copy(builder.bytes()) : base.value.t);
        for (auto const& field : shape->fields) {
            record_field const before = defaults.next();
            nullable_datum cell = before.type.id == field.type.id ? before.cell : nullable_datum{};
            if (auto const member = object.find(field.name)) cell = convert(*member, field.type, cell);
            builder.add_checked(field, cell, settings_);
        }
        return memory_.copy(builder.bytes());
    }

    nullable_datum convert(json_slice json, sql_type type, nullable_datum const& base) {
        if (json.is_null()) return {};
        if (json.is_string() && type.id != type_id::json && type.id != type_id::jsonb)
            return parse_text(type, memory_.copy(json.decoded()), memory_, settings_);
        if (type.id == type_id::record) return datum{record(json, type, base)};
        if (is_array(type.id) && !is_catalog_vector(type.id)) return datum{array(json, element_of(type))};
        return parse_text(type, json.text(), memory_, settings_);
    }

    std::string_view array(json_slice json, sql_type element) {
        std::vector<array_dimension> shape;  // as the first elements nest
        for (std::optional first = json; first && first->is_array(); first = first->at(0)) {
            if (shape.size() == max_array_dimensions)
                throw error(errc::program_limit_exceeded,
                            "number of array dimensions (7) exceeds the maximum allowed (6)");
            shape.push_back({static_cast<std::int32_t>(first->size()), 1});
        }
        array_builder elements(element.id);
        add_elements(elements, json, element, shape);
        return memory_.copy(elements.take(shape));
    }

    void add_elements(array_builder& elements, json_slice list, sql_type type, std::span<array_dimension const> shape) {
        if (!list.is_array()) throw error(errc::invalid_text_representation, "expected JSON array");
        list.each_element([&](json_slice item) {
            if (shape.size() == 1) elements.add(convert(item, type, {}));
            else add_elements(elements, item, type, shape.subspan(1));
            return true;
        });
        if (list.size() == shape.front().length) return;
        throw error(errc::invalid_text_representation, "malformed JSON array")
            .with_detail("Multidimensional arrays must have sub-arrays with matching dimensions.");
    }

    format_settings const& settings_;
    nullable_datum base_;
    sql_type type_;
    bool is_binary_;
    std::string function_, text_;
    arena memory_;
};

}  // namespace detail

nullable_datum json_populate_record(call_context& context, call_arguments const& in) {
    detail::json_record_reader reader(context, in, "_populate_record");
    return in[1].null ? in[0] : nullable_datum{datum{context.memory.copy(reader.read_one())}};
}

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec::rows {

void json_populate_recordset(call_context& context, call_arguments const& in, row_emitter const& on_row) {
    functions::detail::json_record_reader reader(context, in, "_populate_recordset");
    if (!in[1].null) reader.read_each(on_row);
}

}  // namespace phantomdb::exec::rows
