/// @file Defines what the binder knows about a call of `read_csv`, `read_json` or `read_parquet`.
#pragma once

#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/query/ir.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// The arguments of a call.
struct file_request {
    std::string format;                 ///< It is `csv`, `json` or `parquet`.
    std::vector<std::string> patterns;  ///< Each is a path, and may have wildcards.
    std::vector<std::string> options;   ///< Each is a `name=value` for `import_options::set`.
    std::string name_column;  ///< This column holds the path of each row's file. It is empty if there is none.

    friend bool operator==(file_request const&, file_request const&) = default;
};

class file_set;  // sql/files/file_set.hpp

/// One call in a bound statement, which owns it.
struct file_scan {
    std::int64_t number = 0;  ///< It is the first argument of `function_id::file_rows`, and unique in the session.
    std::shared_ptr<file_set const> files;
    std::vector<formats::file_column> columns;
    std::uint64_t row_count = 0;
    query::node source = query::none;
    std::vector<bool> wanted;  ///< It has a flag for each column that the statement reads.
};

/// The session implements this for the binder.
class file_opener {
public:
    file_opener() = default;
    file_opener(file_opener const&) = delete;
    file_opener& operator=(file_opener const&) = delete;
    file_opener(file_opener&&) = delete;
    file_opener& operator=(file_opener&&) = delete;
    virtual ~file_opener() = default;

    /// Finds the files and their columns. Throws `insufficient_privilege` before it touches any file.
    virtual std::shared_ptr<file_scan> open(file_request const& request) = 0;
};

}  // namespace phantomdb::sql
