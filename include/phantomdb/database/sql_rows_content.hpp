/// @file Defines `sql_rows::content`, which sessions and the client fill. Private to the library.
#pragma once

#include <phantomdb/database/sql_rows.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb {

struct sql_rows::content {
    std::vector<sql::result_column> columns;
    std::vector<std::vector<datum>> values;
    std::vector<std::vector<std::uint8_t>> nulls;
    std::size_t rows = 0;
    arena text;
    format_settings formats;
    std::string tag;
    detail::row_columns view;

    void begin(std::vector<sql::result_column> const& now) {
        columns = now;
        values.assign(now.size(), {});
        nulls.assign(now.size(), {});
        view.spelled.clear();
        rows = 0;
    }
    /// Copies one value of a row. The caller counts the rows.
    void append(std::size_t column, nullable_datum cell, format_settings const& session) {
        values[column].push_back(cell.null ? datum{} : kept_in(text, columns[column].type.id, cell.value));
        nulls[column].push_back(cell.null);
        sql_type const type = columns[column].type;
        if (!is_catalog_type(type.id) && !is_object_reference(is_array(type.id) ? element_of(type.id) : type.id))
            return;
        view.spelled.resize(columns.size());
        view.spelled[column].push_back(cell.null ? std::string_view() : text.copy(to_text(type, cell.value, session)));
    }
    /// To be called once everything is there.
    void finish(format_settings const& as) {
        formats = as;
        formats.names = nullptr;  // belongs to the session
        view.columns = &columns;
        view.formats = &formats;
        for (auto const& column : values) view.values.push_back(column.data());
        for (auto const& column : nulls) view.nulls.push_back(column.data());
    }
};

}  // namespace phantomdb
