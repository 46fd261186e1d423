/// @file Defines `file_set`, the files of one call of `read_csv` or a related function as one table.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/readable_file.hpp>
#include <phantomdb/sql/bind/file_scan.hpp>
#include <phantomdb/sql/import/file_import.hpp>

#include <atomic>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// A file, with what shows that it has changed.
struct file_version {
    std::string path;
    std::optional<env::file_stamp> stamp;

    friend bool operator==(file_version const&, file_version const&) = default;
};

/// Returns the files of all patterns. Throws `undefined_file` for a pattern without a match.
std::vector<file_version> find_files(std::span<std::string const> patterns, function_ref<void()> check_cancelled);

/// The columns and their types are those of an import of the same files. The scans of one session may share a set.
class file_set {
public:
    /// Reads the files as far as it must to find their columns.
    file_set(file_request request, std::vector<file_version> files, function_ref<void()> check_cancelled);

    bool is_of(file_request const& request, std::vector<file_version> const& files) const {
        return request == request_ && files == files_;
    }
    /// Returns whether a statement has read the rows.
    bool was_scanned() const { return was_scanned_; }
    std::vector<formats::file_column> const& columns() const { return columns_; }
    std::uint64_t row_count() const;
    /// Returns each guess and each changed value, as an import reports them. Several files share an equal note.
    /// Later calls return nothing.
    std::vector<std::string> take_notes() const;

    /// Calls `on_row` with each row until it returns false. Only the `wanted` columns need to have their values.
    /// Calls `note` once with each note that shows only while rows are read.
    void scan(std::vector<bool> const& wanted, time_zone const& zone,
              function_ref<bool(std::span<nullable_datum const>)> on_row, function_ref<void(std::string)> note) const;

private:
    bool scan_file(std::size_t file, std::vector<bool> const& wanted, time_zone const& zone,
                   function_ref<bool(std::span<nullable_datum const>)> on_row,
                   function_ref<void(std::string)> note) const;

    file_request request_;
    std::vector<file_version> files_;
    std::vector<std::string> names_;  ///< There is one for each import. An archive may give several.
    mutable std::set<std::string> reported_notes_;
    std::vector<file_import> imports_;
    std::vector<formats::file_column> columns_;
    mutable std::atomic<bool> was_scanned_{false}, are_notes_taken_{false};
};

}  // namespace phantomdb::sql
