// Results as the sheets of an Excel workbook. libxlsxwriter keeps one row in memory and the others in temporary files.

#include "platform.hpp"
#include "staged_file.hpp"
#include "table_writer.hpp"
#include "text_width.hpp"
#include "words.hpp"
#include "workbook_cells.hpp"

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <expat.h>
#include <fcntl.h>
#include <unistd.h>
#include <xlsxwriter.h>
#include <zip.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <utility>

namespace phantomsql {
namespace {

constexpr std::size_t max_cell_length = 32'767, max_column_width = 60;

phantomdb::error workbook_failure(std::string const& cause) {
    return phantomdb::error(phantomdb::errc::io_error, "cannot write the workbook: " + cause)
        .with_hint("Workbooks are assembled in " + temporary_directory() + ". Set TMPDIR to use another directory.");
}

phantomdb::error beyond_excel(std::string const& message) {
    return phantomdb::error(phantomdb::errc::program_limit_exceeded, message)
        .with_hint("Parquet, CSV and JSON files have no such limit.");
}

void check_call(lxw_error status) {
    if (status != LXW_NO_ERROR) throw workbook_failure(lxw_strerror(status));
}

bool is_well_formed(zip_t* archive, zip_uint64_t index) {
    std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> const part(zip_fopen_index(archive, index, 0), zip_fclose);
    std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> const parser(XML_ParserCreate(nullptr), XML_ParserFree);
    if (!part || !parser) return false;
    for (char block[65536];;) {
        auto const count = static_cast<int>(zip_fread(part.get(), block, sizeof block));
        if (count < 0 || XML_Parse(parser.get(), block, count, count == 0 ? 1 : 0) != XML_STATUS_OK) return false;
        if (count == 0) return true;
    }
}

/// libxlsxwriter ignores failed writes to its temporary files, so a full disk would go unnoticed without this check.
bool is_intact_workbook(std::string const& path) {
    std::unique_ptr<zip_t, void (*)(zip_t*)> const archive(zip_open(path.c_str(), ZIP_RDONLY, nullptr), zip_discard);
    if (!archive) return false;
    for (zip_int64_t index = zip_get_num_entries(archive.get(), 0); index-- > 0;) {
        if (!is_well_formed(archive.get(), static_cast<zip_uint64_t>(index))) return false;
    }
    return true;
}

class workbook_export final : public table_writer {
public:
    explicit workbook_export(text_sink write) : write_(std::move(write)) {
        lxw_workbook_options options{};
        options.constant_memory = LXW_TRUE;
        options.tmpdir = directory_.data();
        workbook_ = workbook_new_opt(path_.c_str(), &options);
        if (workbook_ == nullptr) throw std::bad_alloc();
        header_format_ = new_format("@");
        format_set_bold(header_format_);
    }
    ~workbook_export() override {
        if (has_file_) ::unlink(path_.c_str());
        if (workbook_ == nullptr) return;
        // The library closes these files only when it writes the workbook.
        for (lxw_worksheet* const sheet : sheets_) std::fclose(sheet->optimize_tmpfile);
        lxw_workbook_free(workbook_);
    }
    workbook_export(workbook_export const&) = delete;
    workbook_export& operator=(workbook_export const&) = delete;

    void begin(table_heading const& heading) override {
        if (heading.columns.size() > LXW_COL_MAX) throw beyond_excel("a sheet holds at most 16384 columns");
        lxw_worksheet* const sheet = workbook_add_worksheet(workbook_, sheet_name(heading.title).c_str());
        if (sheet == nullptr) throw workbook_failure("cannot create a temporary file");
        sheets_.push_back(sheet);
        zone_ = phantomdb::find_named_time_zone(heading.time_zone);
        if (zone_ == nullptr) zone_ = &phantomdb::utc_time_zone();
        columns_.clear();
        for (result_column const& column : heading.columns) columns_.push_back({column.name, column.type});
        next_row_ = 0;
        if (!heading.has_header) return;
        for (std::size_t c = 0; c < columns_.size(); ++c) write_text(c, columns_[c].name, header_format_);
        worksheet_freeze_panes(sheet, 1, 0);
        ++next_row_;
    }

    void row(std::span<phantomdb::nullable_datum const> values) override {
        if (next_row_ == LXW_ROW_MAX) throw beyond_excel("a sheet holds at most 1048576 rows, including its header");
        // A row without any cell would not be stored.
        if (std::ranges::all_of(values, &phantomdb::nullable_datum::null))
            check_call(worksheet_write_blank(sheets_.back(), next_row_, 0, format_of("@")));
        for (std::size_t c = 0; c < values.size(); ++c) {
            if (!values[c].null) write_cell(c, cell_of(columns_[c].type, values[c].value, *zone_));
        }
        ++next_row_;
        check_temporary_file();
    }

    std::vector<std::string> end() override {
        std::vector<std::string> notes;
        for (std::size_t c = 0; c < columns_.size(); ++c) {
            sheet_column const& column = columns_[c];
            auto const place = static_cast<lxw_col_t>(c);
            auto const width = static_cast<double>(std::clamp<std::size_t>(column.width + 2, 9, max_column_width));
            check_call(worksheet_set_column(sheets_.back(), place, place, width, nullptr));
            std::string const subject = "column \"" + on_one_line(column.name) + "\"";
            if (column.type.id == phantomdb::type_id::timestamptz)
                notes.push_back(subject + " has the local times of " + std::string(zone_->name()) +
                                ", because Excel has no time zones");
            for (std::size_t change = 1; change < cell_change_count; ++change) {
                std::size_t const count = column.changes[change];
                if (count == 0) continue;
                notes.push_back(subject + ": " + std::to_string(count) + (count == 1 ? " value is " : " values are "));
                notes.back() += explanation_of(static_cast<cell_change>(change));
            }
        }
        std::fflush(sheets_.back()->optimize_tmpfile);
        check_temporary_file();
        return notes;
    }

    void finish() override {
        int const descriptor = platform::open_descriptor(path_, O_CREAT | O_EXCL | O_WRONLY, 0600);
        if (descriptor < 0) throw workbook_failure(std::strerror(errno));
        ::close(descriptor);
        has_file_ = true;
        // Some programs cannot read ZIP64, so only workbooks that may need it get it.
        off_t bytes = 0;
        for (lxw_worksheet const* const sheet : sheets_) bytes += ftello(sheet->optimize_tmpfile);
        workbook_->options.use_zip64 = bytes > off_t{1} << 31 ? LXW_TRUE : LXW_FALSE;
        check_call(workbook_close(std::exchange(workbook_, nullptr)));
        if (!is_intact_workbook(path_)) throw workbook_failure("a temporary file is incomplete; the disk may be full");
        std::ifstream file(path_, std::ios::binary);
        for (char block[65536]; file.read(block, sizeof block).gcount() > 0;)
            write_({block, static_cast<std::size_t>(file.gcount())});
        if (!file.eof()) throw workbook_failure("cannot read a temporary file");
    }

private:
    struct sheet_column {
        std::string name;
        phantomdb::sql_type type;
        std::size_t width = 0;
        std::array<std::size_t, cell_change_count> changes{};
    };

    /// Returns the title if Excel allows it as the name of a new sheet, and otherwise a name such as "Sheet2".
    std::string sheet_name(std::string const& title) const {
        std::string name = on_one_line(title);
        auto const is_allowed = [&] {
            return !name.empty() && workbook_length(name) <= LXW_SHEETNAME_MAX && lowered(name) != "history" &&
                   with_workbook_escapes(name) == name &&
                   workbook_validate_sheet_name(workbook_, name.c_str()) == LXW_NO_ERROR;
        };
        for (std::size_t number = sheets_.size() + 1; !is_allowed(); ++number) name = "Sheet" + std::to_string(number);
        return name;
    }

    lxw_format* new_format(std::string const& number_format) {
        lxw_format* const format = workbook_add_format(workbook_);
        if (format == nullptr) throw std::bad_alloc();
        format_set_num_format(format, number_format.c_str());
        return format;
    }

    lxw_format* format_of(std::string const& number_format) {
        if (number_format.empty()) return nullptr;
        lxw_format*& format = formats_[number_format];
        if (format == nullptr) format = new_format(number_format);
        return format;
    }

    void write_text(std::size_t column, std::string const& text, lxw_format* format) {
        std::string const escaped = with_workbook_escapes(text);
        if (workbook_length(escaped) > max_cell_length)
            throw beyond_excel("a cell holds at most 32767 characters, but column \"" +
                               on_one_line(columns_[column].name) + "\" has " +
                               std::to_string(workbook_length(escaped)) + " in row " + std::to_string(next_row_ + 1));
        std::size_t& width = columns_[column].width;
        if (width < max_column_width && text.size() > width) width = std::max(width, display_width(text));
        check_call(
            worksheet_write_string(sheets_.back(), next_row_, static_cast<lxw_col_t>(column), escaped.c_str(), format));
    }

    void write_cell(std::size_t column, workbook_cell const& content) {
        ++columns_[column].changes[static_cast<std::size_t>(content.change)];
        // With the text format, a cell stays text when it is edited. Older versions of Excel cannot show long text in it.
        if (content.form == workbook_cell::kind::text)
            return write_text(column, content.text, content.text.size() < 256 ? format_of("@") : nullptr);
        columns_[column].width = std::max(columns_[column].width, content.text.size());
        auto const place = static_cast<lxw_col_t>(column);
        check_call(content.form == workbook_cell::kind::boolean
                       ? worksheet_write_boolean(sheets_.back(), next_row_, place, content.number != 0 ? 1 : 0, nullptr)
                       : worksheet_write_number(sheets_.back(), next_row_, place, content.number,
                                                format_of(content.number_format)));
    }

    void check_temporary_file() const {
        if (std::ferror(sheets_.back()->optimize_tmpfile) != 0) throw workbook_failure(std::strerror(errno));
    }

    text_sink write_;
    std::string directory_ = temporary_directory();
    /// Only `finish` creates the file, so a process that is killed earlier leaves none.
    std::string path_ = unused_name_in(directory_, "phantomsql.", "");
    bool has_file_ = false;
    lxw_workbook* workbook_ = nullptr;  ///< It owns the sheets and the formats.
    std::vector<lxw_worksheet*> sheets_;
    std::map<std::string, lxw_format*> formats_;
    lxw_format* header_format_ = nullptr;
    std::vector<sheet_column> columns_;
    phantomdb::time_zone const* zone_ = nullptr;
    lxw_row_t next_row_ = 0;
};

}  // namespace

std::unique_ptr<table_writer> make_workbook_writer(text_sink write) {
    return std::make_unique<workbook_export>(std::move(write));
}

}  // namespace phantomsql
