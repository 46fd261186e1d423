/// @file Defines `transition_table`: the rows that a statement has changed, as an array of the table's row type.
#pragma once

#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/value/record.hpp>

#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql::pl {

class transition_table {
public:
    void add(schema::table_descriptor const& table, schema::row_reference row) {
        record_builder record(record_type{schema::row_type_id(table.id), {}});
        for (std::size_t c = 0; c < table.columns.size(); ++c) {
            if (!table.columns[c].dropped) record.add(table.columns[c].type, row.at(c));
        }
        added_.add(datum{record.bytes()});
    }

    /// NULL without rows. Rows that are added after this call begin a new table, as in PostgreSQL.
    nullable_datum rows() {
        if (added_.size() > 0) shown_ = std::exchange(added_, array_builder(type_id::record)).take();
        return shown_.empty() ? nullable_datum{} : nullable_datum{datum{std::string_view(shown_)}};
    }
    /// Forgets the rows that triggers have seen.
    void begin_again() { shown_.clear(); }

private:
    array_builder added_{type_id::record};
    std::string shown_;
};

struct transition_tables {
    transition_table before, after;
};

}  // namespace phantomdb::sql::pl
