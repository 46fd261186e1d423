/// @file Defines `sql_rows::content`, which sessions and the client fill. Private to the library.
#pragma once

#include <phantomdb/database/sql_rows.hpp>
#include <phantomdb/value/format_settings.hpp>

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
        rows = 0;
    }
    /// Copies one value of a row. The caller counts the rows.
    void append(std::size_t column, nullable_datum cell) {
        values[column].push_back(cell.null ? datum{} : kept_in(text, columns[column].type.id, cell.value));
        nulls[column].push_back(cell.null);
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
