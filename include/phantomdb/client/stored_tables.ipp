/// @file Reads the program's tables from `pg_catalog`, with queries that phantomd and PostgreSQL both run.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/client/stored_tables.hpp>
#include <phantomdb/client/text_statement.hpp>

namespace phantomdb::client {

std::string identifier(std::string_view name) {
    std::string text = "\"";
    for (char const c : name) text.append(c == '"' ? 2 : 1, c);
    return text + '"';
}

std::string column_list(table_shape const& table, array_view<std::int16_t> members) {
    std::string list;
    for (std::int16_t const member : members)
        append_item(list, identifier(table.column_name(static_cast<std::size_t>(member))));
    return list;
}

namespace {

class catalog_reader {
public:
    catalog_reader(server_connection& connection, std::string const& schema)
        : connection_(connection), schema_(schema) {}

    stored_schema read(array_view<table_shape const*> shapes) && {
        if (query_rows(connection_, "select from pg_namespace where nspname = $1", {schema_}).empty())
            throw error(errc::invalid_schema_name, "schema \"" + schema_ + "\" does not exist");
        if (!query_rows(connection_, "select has_schema_privilege($1::text, 'usage')", {schema_})[0][0].as<bool>())
            throw error(errc::insufficient_privilege, "permission denied for schema " + schema_);
        stored_.name = schema_;
        for (table_shape const* shape : shapes)
            stored_.tables[names_.emplace_back(shape->name)].qualified_name =
                identifier(schema_) + "." + identifier(shape->name);
        read_types();
        read_tables();
        read_columns();
        read_indexes();
        read_constraints();
        return std::move(stored_);
    }

private:
    /// Returns rows about the program's tables, which are `t`. The first column is the table's name.
    sql_rows about_tables(std::string const& columns, std::string const& joins) {
        return query_rows(connection_,
                          "select t.relname, " + columns +
                              " from pg_class t join pg_namespace n on n.oid = t.relnamespace " + joins +
                              " where n.nspname = $1 and t.relname::text = any ($2::text[])",
                          {schema_, names_});
    }
    stored_table& table_of(sql_row const& row) { return stored_.tables[row[0].text()]; }
    std::string columns_named(sql_cell const& table, sql_cell const& numbers) {
        std::string list;
        for (int const number : numbers.as<std::vector<int>>()) append_item(list, columns_[{table.text(), number}]);
        return list;
    }

    void read_types() {
        for (sql_row const row : query_rows(connection_,
                                            "select t.oid::int8, t.typbasetype::int8, n.nspname, t.typname, "
                                            "t.typnotnull, e.enumlabel from pg_type t "
                                            "join pg_namespace n on n.oid = t.typnamespace left join pg_enum e on "
                                            "e.enumtypid = t.oid where t.typtype in ('d', 'e')")) {
            user_type& type = types_[row[0].as<std::uint32_t>()];
            type = {row[1].as<std::uint32_t>(), identifier(row[2].text()) + "." + identifier(row[3].text()),
                    row[4].as<bool>()};
            if (type.base == 0) stored_.labels[type.name].push_back(row[5].text());
        }
    }

    void read_tables() {
        for (sql_row const row : about_tables("t.relkind::text, m.amname, array_to_string(t.reloptions, ';'), "
                                              "t.relkind = 'r' and t.oid in (select inhparent from pg_inherits)",
                                              "left join pg_am m on m.oid = t.relam")) {
            stored_table& table = table_of(row);
            table.kind = row[1].text()[0];
            table.method = row[2].text() == "heap" ? "btree" : row[2].text();
            table.options = row[3].text();
            table.has_children = row[4].as<bool>();
        }
    }

    void read_columns() {
        for (sql_row const row :
             about_tables("a.attnum, a.attname, a.atttypid::int8, a.attnotnull, a.attidentity::text, "
                          "a.attgenerated::text, pg_get_expr(d.adbin, d.adrelid), a.atttypmod",
                          "join pg_attribute a on a.attrelid = t.oid and a.attnum > 0 and not a.attisdropped "
                          "left join pg_attrdef d on d.adrelid = t.oid and d.adnum = a.attnum")) {
            schema::column_descriptor& column = table_of(row).descriptor.columns.emplace_back();
            column.name = row[2].text();
            column.not_null = row[4].as<bool>();
            columns_[{row[0].text(), row[1].as<int>()}] = identifier(column.name);
            auto type = row[3].as<std::uint32_t>();
            for (; types_.contains(type) && types_[type].base != 0; type = types_[type].base)
                column.not_null |= types_[type].not_null;
            column.type.id = types_.contains(type) ? type_id::enumeration : type_by_oid(type).id;
            if (types_.contains(type)) table_of(row).enum_types[column.name] = types_[type].name;
            column.default_expression = row[7].text();
            if (is_vector(column.type.id)) column.type.modifier = row[8].as<int>();
            if (!row[6].text().empty()) column.generated = schema::generation::always_stored;
            if (row[5].text().empty()) continue;
            column.generated = row[5].text() == "a" ? schema::generation::always_as_identity
                                                    : schema::generation::by_default_as_identity;
            column.default_expression = "nextval(pg_get_serial_sequence(" +
                                        sql::quote_text(table_of(row).qualified_name) + ", " +
                                        sql::quote_text(column.name) + "))";
        }
    }

    void read_indexes() {
        for (sql_row const row : about_tables(
                 "c.relname, m.amname, (string_to_array(i.indkey::text, ' ')::int[])[1:i.indnkeyatts], "
                 "pg_get_expr(i.indexprs, t.oid), pg_get_expr(i.indpred, t.oid), i.indisunique, i.indisprimary, "
                 "pg_get_indexdef(c.oid), array_to_string(c.reloptions, ';'), pg_get_constraintdef(x.oid), "
                 "(string_to_array(i.indkey::text, ' ')::int[])[i.indnkeyatts + 1:]",
                 "join pg_index i on i.indrelid = t.oid and i.indisvalid and i.indimmediate and "
                 "trim(i.indoption::text, '0 ') = '' "
                 "join pg_class c on c.oid = i.indexrelid join pg_am m on m.oid = c.relam "
                 "left join pg_constraint x on x.conindid = c.oid and x.contype = 'x'")) {
            table_of(row).indexes.push_back({row[1].text(), row[2].text(), columns_named(row[0], row[3]), row[4].text(),
                                             row[5].text(), row[6].as<bool>(), row[7].as<bool>(), row[8].text(),
                                             row[9].text(), row[10].text(), columns_named(row[0], row[11])});
        }
    }

    void read_constraints() {
        for (sql_row const row : about_tables("k.conname, pg_get_expr(k.conbin, t.oid), k.conkey, p.relname, k.confkey",
                                              "join pg_constraint k on k.conrelid = t.oid and k.contype in ('c', 'f') "
                                              "left join pg_class p on p.oid = k.confrelid")) {
            if (row[4].is_null()) table_of(row).checks[row[1].text()] = row[2].text();
            else
                table_of(row).foreign_keys.push_back("(" + columns_named(row[0], row[3]) + ") references " +
                                                     identifier(row[4].text()) + " (" + columns_named(row[4], row[5]) +
                                                     ")");
        }
    }

    struct user_type {
        std::uint32_t base = 0;  // It is 0 for an enum.
        std::string name;
        bool not_null = false;
    };

    server_connection& connection_;
    std::string const& schema_;
    std::vector<std::string> names_;
    std::map<std::uint32_t, user_type> types_;
    std::map<std::pair<std::string, int>, std::string> columns_;
    stored_schema stored_;
};

}  // namespace

stored_schema read_stored_schema(server_connection& connection, std::string const& schema,
                                 array_view<table_shape const*> shapes) {
    return catalog_reader(connection, schema).read(shapes);
}

}  // namespace phantomdb::client
