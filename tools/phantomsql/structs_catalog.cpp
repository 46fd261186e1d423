#include "structs_catalog.hpp"

#include "queries.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

namespace phantomsql::structs {
namespace {

/// Reads the cells of a borrowed row from left to right. NULL is empty, zero or false.
class cell_reader {
public:
    explicit cell_reader(std::vector<cell> const& cells) : cells_(cells) {}

    std::string text() { return cells_.at(next_++).value_or(""); }
    char letter() { return text()[0]; }
    bool flag() { return letter() == 't'; }
    oid id() { return static_cast<oid>(std::strtoull(text().c_str(), nullptr, 10)); }
    int number() { return static_cast<int>(std::strtoll(text().c_str(), nullptr, 10)); }
    /// Reads an array or an int2vector.
    column_numbers numbers() {
        std::string list = text();
        std::ranges::replace_if(list, [](char c) { return c == '{' || c == ','; }, ' ');
        std::istringstream stream(list);
        column_numbers values;
        for (int value = 0; stream >> value;) values.push_back(value);
        return values;
    }

private:
    std::vector<cell> const& cells_;
    std::size_t next_ = 0;
};

class catalog_reader {
public:
    explicit catalog_reader(target& from) : from_(from) {}

    catalog_entries read() && {
        read_types();
        read_relations();
        read_columns();
        read_indexes();
        read_constraints();
        return std::move(catalog_);
    }

private:
    /// A domain or an array.
    struct derived_type {
        oid base;
        int modifier;
        bool is_array, not_null;
        std::string default_expression;
    };

    void each_row(std::string const& sql, std::function<void(cell_reader&)> const& visit) {
        query(from_, sql, [&](std::vector<cell> const& cells) {
            cell_reader row(cells);
            visit(row);
        });
    }

    /// The first column of the query is the oid of a table. Rows about other relations are skipped.
    void each_table_row(std::string const& sql, std::function<void(table_entry&, cell_reader&)> const& visit) {
        each_row(sql, [&](cell_reader& row) {
            if (auto const table = catalog_.tables.find(row.id()); table != catalog_.tables.end())
                visit(table->second, row);
        });
    }

    void read_types() {
        each_row(R"(SELECT oid, typbasetype, typtypmod, false, typnotnull, typdefault FROM pg_type WHERE typtype = 'd'
                    UNION ALL SELECT typarray, oid, -1, true, false, NULL FROM pg_type WHERE typarray <> 0)",
                 [&](cell_reader& row) {
                     oid const id = row.id();
                     derived_types_[id] = {row.id(), row.number(), row.flag(), row.flag(), row.text()};
                 });
        each_row(R"(SELECT t.oid, nspname, typname, e.oid IS NOT NULL, enumlabel
                    FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace LEFT JOIN pg_enum e ON enumtypid = t.oid
                    WHERE typtype = 'e' AND)" +
                     std::string(users_schema) + "ORDER BY enumsortorder",
                 [&](cell_reader& row) {
                     enum_entry& type = catalog_.enums[row.id()];
                     type.schema = row.text();
                     type.name = row.text();
                     if (row.flag()) type.labels.push_back(row.text());
                 });
    }

    void read_relations() {
        each_row(R"(SELECT c.oid, nspname, relname, format('%I.%I', nspname, relname), amname,
                        obj_description(c.oid, 'pg_class'),
                        (SELECT substr(o, 10) FROM unnest(reloptions) o WHERE starts_with(o, 'shard_by=')),
                        (SELECT substr(o, 7) FROM unnest(reloptions) o WHERE starts_with(o, 'place=')), relkind,
                        has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
                    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN pg_am m ON m.oid = relam
                    WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND)" +
                     std::string(users_schema),
                 [&](cell_reader& row) {
                     oid const id = row.id();
                     catalog_.tables[id] = {.id = id,
                                            .schema = row.text(),
                                            .name = row.text(),
                                            .sql_name = row.text(),
                                            .method = row.text(),
                                            .comment = row.text(),
                                            .shard_key = row.text(),
                                            .place = row.text(),
                                            .kind = row.letter(),
                                            .is_readable = row.flag()};
                 });
        mark_tables("pg_inherits", "inhparent", &table_entry::has_children);
        mark_tables("phantomdb_insertion_ordered_tables", "relid", &table_entry::has_insertion_order);
    }

    /// Sets a flag of the tables that a system table lists, if the server has that system table.
    void mark_tables(std::string const& system_table, std::string const& column, bool table_entry::* flag) {
        if (fetch(from_, "SELECT 1 FROM pg_class WHERE oid < 16384 AND relname = '" + system_table + "'").empty())
            return;
        each_table_row("SELECT " + column + " FROM " + system_table,
                       [&](table_entry& table, cell_reader&) { table.*flag = true; });
    }

    void read_columns() {
        constexpr char const* sql = R"(
            SELECT attrelid, attnum, attname, format_type(atttypid, atttypmod), pg_get_expr(adbin, adrelid),
                col_description(attrelid, attnum), atttypid, atttypmod, attnotnull, attidentity <> '',
                attgenerated <> '', coalesce(collisdeterministic, true)
            FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
                LEFT JOIN pg_collation o ON o.oid = attcollation
            WHERE attrelid >= 16384 AND attnum > 0 AND NOT attisdropped)";
        each_table_row(sql, [&](table_entry& table, cell_reader& row) {
            column_entry& column = table.columns[row.number()];
            column = {.name = row.text(),
                      .declared_type = row.text(),
                      .default_expression = row.text(),
                      .comment = row.text(),
                      .type = row.id(),
                      .type_modifier = row.number(),
                      .not_null = row.flag(),
                      .is_identity = row.flag(),
                      .is_computed = row.flag(),
                      .is_deterministic = row.flag()};
            resolve_type(column);
        });
    }

    void resolve_type(column_entry& column) const {
        if (column.default_expression.empty() && derived_types_.contains(column.type))
            column.default_expression = derived_types_.at(column.type).default_expression;
        while (derived_types_.contains(column.type)) {
            derived_type const& type = derived_types_.at(column.type);
            column.type = type.base;
            if (column.type_modifier < 0) column.type_modifier = type.modifier;
            if (type.not_null && column.array_depth == 0) column.not_null = true;
            if (type.is_array) ++column.array_depth;
        }
    }

    void read_indexes() {
        constexpr char const* sql = R"(
            SELECT indrelid, relname, amname, pg_get_indexdef(indexrelid), pg_get_expr(indpred, indrelid),
                pg_get_indexdef(indexrelid, 1, true), pg_get_expr(indexprs, indrelid),
                   (SELECT pg_get_constraintdef(x.oid) FROM pg_constraint x
                    WHERE x.conindid = indexrelid AND x.contype = 'x'),
                   indkey, indisunique, indisprimary, k.oid IS NOT NULL,
                NOT indimmediate, indisvalid, indoption, indnkeyatts
            FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am m ON m.oid = relam
                LEFT JOIN pg_constraint k ON conindid = indexrelid AND contype IN ('p', 'u')
            WHERE indrelid >= 16384 ORDER BY indisprimary DESC, relname)";
        each_table_row(sql, [](table_entry& table, cell_reader& row) {
            index_entry index{.name = row.text(),
                              .method = row.text(),
                              .definition = row.text(),
                              .predicate = row.text(),
                              .first_key = row.text(),
                              .expressions = row.text(),
                              .exclusion = row.text(),
                              .columns = row.numbers(),
                              .is_unique = row.flag(),
                              .is_primary = row.flag(),
                              .is_constraint = row.flag(),
                              .is_deferrable = row.flag(),
                              .is_valid = row.flag()};
            index.has_default_order = std::ranges::all_of(row.numbers(), [](int option) { return option == 0; });
            index.included.assign(index.columns.begin() + row.number(), index.columns.end());
            index.columns.resize(index.columns.size() - index.included.size());
            table.indexes.push_back(std::move(index));
        });
    }

    void read_constraints() {
        constexpr char const* sql = R"(
            SELECT conrelid, conname, pg_get_constraintdef(oid), conkey, confkey, confrelid, confdeltype,
                confupdtype <> 'a' OR confmatchtype <> 's' OR condeferrable, convalidated
            FROM pg_constraint WHERE contype = 'f' ORDER BY conname)";
        each_table_row(sql, [](table_entry& table, cell_reader& row) {
            table.foreign_keys.push_back({.name = row.text(),
                                          .definition = row.text(),
                                          .columns = row.numbers(),
                                          .referenced_columns = row.numbers(),
                                          .referenced_table = row.id(),
                                          .on_delete = row.letter(),
                                          .has_other_clauses = row.flag(),
                                          .is_valid = row.flag()});
        });
        each_table_row(
            "SELECT conrelid, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'c' ORDER BY conname",
            [](table_entry& table, cell_reader& row) { table.checks.push_back(row.text()); });
    }

    target& from_;
    catalog_entries catalog_;
    std::map<oid, derived_type> derived_types_;
};

}  // namespace

catalog_entries read_catalog(target& from) { return catalog_reader(from).read(); }

}  // namespace phantomsql::structs
