#pragma once

#include <phantomdb/sql/import/typed_columns.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::sql::importing {
namespace {

enum class column_filling { nulls, empty_arrays, values };

bool has_array_elements(sql_type type, datum array) {
    std::string text = to_text(type, array);
    std::ranges::replace_if(text, [](char c) { return c == '{' || c == '}'; }, ',');
    for (std::size_t at = 0; (at = text.find_first_not_of(',', at)) != std::string::npos; at += 4) {
        if (text.compare(at, 5, "NULL,") != 0) return true;
    }
    return false;
}

column_filling find_filling(typed_source const& typed, std::size_t column, import_control const& control) {
    sql_type const type = typed.file.types[column];
    auto const reader = typed.file.open_reader();
    if (!std::ranges::equal(reader->columns(), typed.file.types, {}, &formats::file_column::type))
        throw error(errc::io_error, "the columns of the file changed while it was read");
    std::vector<bool> wanted(typed.file.types.size());
    wanted[column] = true;
    reader->rewind(wanted);
    column_filling filling = column_filling::nulls;
    for (std::size_t count = 0;; ++count) {
        if (count % 65536 == 0) control.progress({typed.source->name, "Examining", -1});
        auto const row = reader->next_row();
        if (row.empty()) return filling;
        if (row[column].null) continue;
        if (!is_array(type.id) || has_array_elements(type, row[column].value)) return column_filling::values;
        filling = column_filling::empty_arrays;
    }
}

struct typed_field {
    typed_source* owner;
    std::size_t column;

    bool is_made_text() const { return !owner->file.layout.columns[column].type.empty(); }
    sql_type type() const { return is_made_text() ? sql_type{type_id::text} : owner->file.types[column]; }
};

typed_column join_typed_fields(std::vector<typed_field> const& fields, import_control const& control) {
    typed_column result{{type_id::text}, {}, false};
    std::optional<sql_type> declared, empty_array;
    std::vector<sql_type> proven;
    auto const add_values = [&](sql_type type) {
        result.type = result.has_values ? common_file_type(result.type, type) : type;
        result.has_values = true;
    };
    for (typed_field const& field : fields) {
        sql_type const type = field.type();
        if (!field.is_made_text() && std::ranges::count(proven, type) != 0) continue;
        std::string const& name = field.owner->source->name;
        column_filling const filling = field.is_made_text() ? column_filling::values : naming_errors(name, [&] {
            return find_filling(*field.owner, field.column, control);
        });
        if (filling != column_filling::values) field.owner->without_values.insert(field.column);
        if (filling == column_filling::nulls) {
            if (!declared || declared->id == type_id::text) declared = type;
            continue;
        }
        if (result.file_name.empty() || type.id == type_id::text) result.file_name = name;
        if (filling == column_filling::empty_arrays) {
            empty_array = type;
        } else {
            proven.push_back(type);
            add_values(type);
        }
    }
    if (empty_array && !is_array(result.type.id)) add_values(*empty_array);
    if (!result.has_values && declared) result.type = *declared;
    return result;
}

}  // namespace

std::map<std::string, typed_column> join_typed_columns(std::vector<typed_source>& files,
                                                       std::set<std::string> const& text_columns,
                                                       import_control const& control) {
    std::map<std::string, std::vector<typed_field>> fields_by_name;
    for (typed_source& typed : files) {
        for (std::size_t c = 0; c < typed.file.types.size(); ++c)
            fields_by_name[typed.file.layout.columns[c].name].push_back({&typed, c});
    }
    std::map<std::string, typed_column> columns;
    for (auto const& [name, fields] : fields_by_name) {
        sql_type const first = fields[0].type();
        bool const is_settled =
            !text_columns.contains(name) &&
            std::ranges::all_of(fields, [first](typed_field const& field) { return field.type() == first; });
        columns.emplace(name, is_settled ? typed_column{first, fields[0].owner->source->name, true}
                                         : join_typed_fields(fields, control));
    }
    return columns;
}

}  // namespace phantomdb::sql::importing
