/// @file Defines `server_columns`, which maps a server's types to those of the shell and decodes its values.
#pragma once

#include "target.hpp"

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <libpq-fe.h>

#include <map>
#include <span>
#include <vector>

namespace phantomsql {

/// The columns of the results of one statement. Its functions throw `report`.
///
/// Values for binary file formats are transferred in the protocol's binary format, which no setting affects. If a column
/// has no binary form that the shell can read, the result is transferred as text, provided that the text is exact.
class server_columns {
public:
    /// Reads the catalog and the settings that matter for a described statement, before that statement runs.
    void prepare(target& server, PGresult const* description, row_form form);
    bool needs_binary_transfer() const { return is_binary_; }

    std::vector<result_column> begin(PGresult const* rows, row_form form);
    /// Returns the values of a row, in their exported types. They are valid until the next call.
    std::span<phantomdb::nullable_datum const> values(PGresult const* rows, int row);

private:
    struct server_type {
        phantomdb::sql_type type{phantomdb::type_id::text};
        bool has_binary_form = false;
    };

    server_type type_of(PGresult const* rows, int column) const;
    void look_up(target& server, Oid type);
    phantomdb::datum decode(phantomdb::sql_type type, std::string_view bytes, bool is_binary);

    std::map<Oid, server_type> user_types_;
    bool is_prepared_ = false, is_binary_ = false;
    phantomdb::format_settings settings_;
    std::vector<phantomdb::sql_type> types_;
    std::vector<phantomdb::nullable_datum> values_;
    phantomdb::arena memory_;
};

}  // namespace phantomsql
