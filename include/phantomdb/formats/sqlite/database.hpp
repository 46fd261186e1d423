/// @file Defines `database`, which reads the tables of an SQLite file.
#pragma once

#include <phantomdb/formats/sqlite/connection.hpp>
#include <phantomdb/formats/table_reader.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::formats::sqlite {

/// A table whose values have all been looked at. It keeps its database open.
struct table {
    std::shared_ptr<connection const> snapshot;
    std::string select;
    std::vector<file_column> columns;
    std::uint64_t row_count = 0;
    std::vector<std::size_t> primary_key, not_null;  ///< These are positions in `columns`.
    std::vector<std::string> notes;
};

std::unique_ptr<table_reader> open_table(std::shared_ptr<table const> source);

/// One thread at a time may use a database with its tables and readers. Errors are those of `connection`.
class database {
public:
    database(input_file const& input, progress_callback progress);

    /// Returns the ordinary tables in the order of their creation.
    std::vector<std::string> const& table_names() const { return table_names_; }
    /// Returns the size of the snapshot, which includes the WAL.
    std::uint64_t size() const { return snapshot_->size(); }
    /// Reads all rows of a table. `limit` counts their bytes, because defaults and damaged pages can repeat values.
    table survey(std::string const& name, unpacking_limit& limit, progress_callback progress) const;
    /// Returns sentences on what an import of these tables leaves behind.
    std::vector<std::string> omissions(std::vector<std::string> const& tables) const;

private:
    struct schema_entry {
        std::string type, name, table, sql;
    };

    std::shared_ptr<connection const> snapshot_;
    std::vector<schema_entry> schema_;
    std::vector<std::string> table_names_;
};

}  // namespace phantomdb::formats::sqlite
