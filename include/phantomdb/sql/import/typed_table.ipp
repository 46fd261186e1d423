#pragma once

#include <phantomdb/sql/import/typed_table.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// Gives the rows of a file the names and types of the import.
class widening_reader final : public formats::table_reader {
public:
    widening_reader(typed_file const& file, std::vector<column_fit> const& fits,
                    time_zone const& zone = utc_time_zone())
        : file_(&file), zone_(&zone) {
        for (std::size_t c = 0; c < file.types.size(); ++c) {
            columns_.push_back({file.layout.columns[c].name, fits[c].sent});
            if (file.types[c].id != fits[c].sent.id) widened_.push_back(c);
        }
    }

    std::vector<formats::file_column> const& columns() const override { return columns_; }
    std::uint64_t row_count() const override { return file_->layout.rows; }
    std::vector<std::string> notes() const override { return source_ ? source_->notes() : std::vector<std::string>(); }
    void rewind(std::vector<bool> const& wanted) override { source().rewind(wanted); }

    std::span<nullable_datum const> next_row() override {
        auto const row = source().next_row();
        if (row.empty() || widened_.empty()) return row;
        memory_.reset();
        values_.assign(row.begin(), row.end());
        for (std::size_t const c : widened_) {
            if (!row[c].null)
                values_[c] = widen_value(row[c].value, file_->types[c], columns_[c].type, *zone_, memory_);
        }
        return values_;
    }

private:
    formats::table_reader& source() {
        if (source_) return *source_;
        auto source = file_->open_reader();
        if (!std::ranges::equal(source->columns(), file_->types, {}, &formats::file_column::type))
            throw error(errc::io_error, "the columns of the file changed while it was read");
        source_ = std::move(source);
        return *source_;
    }

    typed_file const* file_;
    time_zone const* zone_;
    std::unique_ptr<formats::table_reader> source_;
    std::vector<formats::file_column> columns_;
    std::vector<std::size_t> widened_;
    std::vector<nullable_datum> values_;
    arena memory_;
};

class typed_table final : public file_table {
public:
    typed_table(typed_file file, bool needs_first_rows) : file_(std::move(file)), copy_fits_(file_.fits) {
        // COPY knows the session's time zone, so it gets local times as they are.
        for (std::size_t c = 0; c < copy_fits_.size(); ++c) {
            if (needs_time_zone(file_.types[c], copy_fits_[c].sent)) copy_fits_[c].sent = file_.types[c];
        }
        file_.layout.first_rows.clear();
        if (needs_first_rows) read_first_rows();
    }

    import_layout const& layout() const override { return file_.layout; }
    std::unique_ptr<formats::table_reader> reader(time_zone const& zone) const override {
        return std::make_unique<widening_reader>(file_, file_.fits, zone);
    }
    std::size_t line_of_row(std::size_t row) const override { return row <= file_.layout.rows ? row : 0; }

    bool next_rows(std::string& piece) override {
        piece.clear();
        if (!has_begun_) unsent_ = std::make_unique<widening_reader>(file_, copy_fits_);
        has_begun_ = true;
        while (unsent_ && piece.size() < 65536) {
            auto const row = unsent_->next_row();
            if (row.empty()) {
                add_notes(*unsent_);
                unsent_.reset();
                break;
            }
            for (std::size_t c = 0; c < row.size(); ++c) {
                if (row[c].null) piece += "\\N";
                else append_escaped(piece, text_of(row[c].value, c));
                piece += '\t';
            }
            piece.back() = '\n';
        }
        return !piece.empty();
    }

private:
    static void append_escaped(std::string& piece, std::string_view text) {
        std::size_t start = 0;
        for (std::size_t at = 0; at < text.size(); ++at) {
            char const c = text[at];
            if (c != '\\' && c != '\t' && c != '\n' && c != '\r') continue;
            piece.append(text.substr(start, at - start))
                .append(c == '\\'   ? "\\\\"
                        : c == '\t' ? "\\t"
                        : c == '\n' ? "\\n"
                                    : "\\r");
            start = at + 1;
        }
        piece += text.substr(start);
    }

    /// The result is valid until the next call.
    std::string_view text_of(datum value, std::size_t column) {
        column_fit const& fit = copy_fits_[column];
        if (fit.sent.id == type_id::text) return value.t;
        text_.clear();
        append_text(text_, fit.sent, value, settings_);
        if (fit.is_integer) {
            std::size_t const point = text_.find('.');
            if (point != text_.npos && text_.find_first_not_of('0', point + 1) == text_.npos) text_.resize(point);
        }
        return text_;
    }

    void read_first_rows() {
        widening_reader rows(file_, copy_fits_);
        while (file_.layout.first_rows.size() < 5) {
            auto const row = rows.next_row();
            if (row.empty()) break;
            auto& texts = file_.layout.first_rows.emplace_back(row.size());
            for (std::size_t c = 0; c < row.size(); ++c) {
                if (!row[c].null) texts[c] = text_of(row[c].value, c);
            }
        }
        add_notes(rows);
    }

    void add_notes(formats::table_reader const& rows) {
        for (std::string& note : rows.notes()) {
            if (std::ranges::count(file_.layout.notes, note) == 0) file_.layout.notes.push_back(std::move(note));
        }
    }

    typed_file file_;
    std::vector<column_fit> copy_fits_;
    std::unique_ptr<formats::table_reader> unsent_;
    bool has_begun_ = false;
    format_settings settings_;
    std::string text_;
};

class empty_reader final : public formats::table_reader {
public:
    explicit empty_reader(std::vector<formats::file_column> columns) : columns_(std::move(columns)) {}

    std::vector<formats::file_column> const& columns() const override { return columns_; }
    std::uint64_t row_count() const override { return 0; }
    void rewind(std::vector<bool> const& /*wanted*/) override {}
    std::span<nullable_datum const> next_row() override { return {}; }

private:
    std::vector<formats::file_column> columns_;
};

}  // namespace

std::unique_ptr<file_table> make_empty_table(file_table const& model, bool is_new_table) {
    typed_file file;
    file.layout = {"empty", model.layout().columns, 0, {}, {empty_file_note}};
    // Only the import of a new table has a reader. Otherwise the types do not matter.
    std::vector<formats::file_column> columns(file.layout.columns.size(), {{}, {type_id::text}});
    if (is_new_table) columns = model.reader(utc_time_zone())->columns();
    for (formats::file_column const& column : columns) {
        file.types.push_back(column.type);
        file.fits.push_back({column.type, false, {}});
    }
    file.open_reader = [columns] { return std::make_unique<empty_reader>(columns); };
    return make_typed_table(std::move(file), false);
}

std::unique_ptr<file_table> make_typed_table(typed_file file, bool needs_first_rows) {
    return std::make_unique<typed_table>(std::move(file), needs_first_rows);
}

}  // namespace phantomdb::sql::importing
