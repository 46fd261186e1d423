/// @file Defines `workbook`, which reads the cells of an xlsx file (ECMA-376, SpreadsheetML).
#pragma once

#include <phantomdb/formats/xlsx/cell_text.hpp>
#include <phantomdb/formats/zip_archive.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats::xlsx {

struct sheet {
    std::string name;
    std::string part;  ///< It is empty for a sheet without cells, such as a chart.
    bool is_hidden = false;
};

enum class cell_kind : std::uint8_t {
    text,
    number,
    other,       ///< The cell has a date, a time, a truth value or an error such as `#N/A`.
    uncomputed,  ///< The cell has a formula whose result the file does not store. Its text is empty.
};

struct cell {
    std::uint32_t row = 0;     ///< It counts from 1.
    std::uint32_t column = 0;  ///< It counts from 0.
    cell_kind kind = cell_kind::text;
    std::string_view text;
};

inline constexpr std::uint32_t most_columns = 16384, most_rows = 1U << 24;

/// Returns a reference such as `B7`.
std::string cell_name(cell const& place);

/// Returns false for an ordinary archive. Throws `bad_copy_file_format` for other documents that are ZIP files.
bool is_workbook(zip_archive const& archive);

/// One thread at a time may use a workbook. All functions throw `bad_copy_file_format` if it is damaged.
class workbook {
public:
    /// The archive must outlive the workbook.
    workbook(zip_archive& archive, progress_callback progress);
    workbook(workbook const&) = delete;
    workbook& operator=(workbook const&) = delete;
    ~workbook() = default;

    std::vector<sheet> const& sheets() const { return sheets_; }

    /// Calls `take` with each cell that is not empty. The numbers of the rows never decrease.
    void read(sheet const& source, progress_callback progress, function_ref<void(cell const&)> take);

private:
    class sheet_parser;

    void read_styles(zip_member const& part, progress_callback progress);
    void read_strings(zip_member const& part, progress_callback progress);
    std::string_view shared_string(std::uint64_t index) const;

    zip_archive* archive_;
    std::vector<sheet> sheets_;
    bool counts_from_1904_ = false;
    std::vector<number_format> formats_;  ///< There is one for each cell style.
    spool string_spool_, string_end_spool_;
    std::string_view strings_, string_ends_;  ///< The second has the end of each shared string, in eight bytes.
};

}  // namespace phantomdb::formats::xlsx
