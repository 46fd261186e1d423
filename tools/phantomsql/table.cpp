// Results as aligned text.

#include "colors.hpp"
#include "printer.hpp"

#include <algorithm>
#include <numeric>

namespace phantomsql {
namespace {

std::string in_style(print_options const& options, std::string_view text, std::string_view chosen) {
    return styled(text, options.has_color ? chosen : style::plain);
}

std::string_view style_of_value(result_column const& column, cell const& value) {
    return !value ? style::faint : column.right_aligned ? style::number : style::plain;
}

void print_expanded(whole_result const& result, print_options const& options, text_sink const& write) {
    std::size_t names = 0, values = 0;
    for (auto const& c : result.columns) names = std::max(names, display_width(on_one_line(c.name)));
    for (auto const& row : result.rows) {
        for (auto const& value : row) {
            for (auto const& line : lines_of(value ? std::string_view(*value) : options.null_text)) {
                values = std::max(values, display_width(line));
            }
        }
    }
    if (result.rows.empty() && !options.tuples_only) write("(0 rows)\n");
    std::size_t number = 0;
    for (auto const& row : result.rows) {
        if (!options.tuples_only) {
            std::string head = "-[ RECORD " + std::to_string(++number) + " ]";
            std::size_t whole = names + 3 + values;
            if (head.size() <= names + 1) head += std::string(names + 1 - head.size(), '-') + "+";
            if (options.room() > 0) whole = std::min(whole, options.room());
            if (head.size() < whole) head += std::string(whole - head.size(), '-');
            write(in_style(options, head, style::faint) + "\n");
        }
        for (std::size_t c = 0; c < row.size(); ++c) {
            bool first = true;
            for (auto const& line : lines_of(row[c] ? std::string_view(*row[c]) : options.null_text)) {
                std::string const name = padded(first ? on_one_line(result.columns[c].name) : "", names, false);
                write(in_style(options, name, style::strong) + in_style(options, " | ", style::faint) +
                      in_style(options, line, style_of_value(result.columns[c], row[c])) + "\n");
                first = false;
            }
        }
    }
    write("\n");
}

class aligned_table {
public:
    aligned_table(whole_result const& result, print_options const& options) : result_(result), options_(options) {
        for (auto const& column : result.columns) widths_.push_back(display_width(on_one_line(column.name)));
        for (auto const& row : result.rows) {
            for (std::size_t c = 0; c < row.size(); ++c) {
                for (auto const& line : lines_in(row[c])) widths_[c] = std::max(widths_[c], display_width(line));
            }
        }
    }

    std::size_t width() const {
        if (widths_.empty()) return 0;
        std::size_t const texts = std::accumulate(widths_.begin(), widths_.end(), std::size_t{0});
        return options_.border == 0 ? texts + widths_.size() : texts + 3 * widths_.size() + 2 * options_.border - 3;
    }

    /// The widest texts give way first. Numbers stay whole, and so does a single column, which a terminal wraps readably.
    void fit(std::size_t room) {
        constexpr std::size_t narrowest = 10;  // a date
        for (std::size_t limit = std::max(room, narrowest); limit >= narrowest && width() > room && widths_.size() > 1;
             --limit) {
            for (std::size_t c = 0; c < widths_.size(); ++c) {
                if (!result_.columns[c].right_aligned) widths_[c] = std::min(widths_[c], limit);
            }
            is_cut_ = true;
        }
    }

    void print(text_sink const& write) const {
        bool const has_frame = options_.border == 2;
        if (!options_.tuples_only) {
            std::string const title = on_one_line(options_.title);
            if (!title.empty()) write(padded(title, (width() + display_width(title)) / 2, true) + "\n");
            write((has_frame ? rule() : "") + names() + rule());
        }
        for (auto const& row : result_.rows) write(lines_of_row(row));
        if (has_frame) write(rule());
        if (!options_.tuples_only && options_.count) write(row_count_line(result_.rows.size()) + "\n");
    }

private:
    std::vector<std::string> lines_in(cell const& value) const { return lines_of(value ? *value : options_.null_text); }
    std::string before(std::size_t column) const {
        return options_.border == 0 ? "" : column == 0 && options_.border == 1 ? " " : bar_ + " ";
    }
    std::string line_end() const { return options_.border == 2 ? bar_ + "\n" : "\n"; }

    std::string rule() const {
        std::string line;
        for (std::size_t c = 0; c < widths_.size(); ++c) {
            if (c > 0) line += options_.border == 0 ? ' ' : '+';
            line.append(widths_[c] + (options_.border == 0 ? 0 : 2), '-');
        }
        return in_style(options_, options_.border == 2 ? "+" + line + "+" : line, style::faint) + "\n";
    }

    std::string names() const {
        std::string line;
        for (std::size_t c = 0; c < widths_.size(); ++c) {
            std::string const name = cut_to(on_one_line(result_.columns[c].name), widths_[c]);
            std::string const centered = padded(name, (widths_[c] + display_width(name)) / 2, true);
            line += before(c) + in_style(options_, padded(centered, widths_[c] + 1, false), style::strong);
        }
        return line + line_end();
    }

    std::string lines_of_row(std::vector<cell> const& row) const {
        std::vector<std::vector<std::string>> cells;
        std::size_t height = 1;
        for (auto const& value : row) height = std::max(height, cells.emplace_back(lines_in(value)).size());
        std::string lines;
        for (std::size_t h = 0; h < height; ++h) {
            for (std::size_t c = 0; c < cells.size(); ++c) {
                bool const continues = h + 1 < cells[c].size(), right = result_.columns[c].right_aligned;
                bool const ends_line = c + 1 == cells.size() && options_.border < 2 && !continues;
                std::string text = h < cells[c].size() ? std::move(cells[c][h]) : std::string();
                if (is_cut_) text = cut_to(text, widths_[c]);
                if (!ends_line || right) text = padded(text, widths_[c], right);
                lines.append(before(c)).append(in_style(options_, text, style_of_value(result_.columns[c], row[c])));
                if (!ends_line) lines += continues ? '+' : ' ';
            }
            lines += line_end();
        }
        return lines;
    }

    whole_result const& result_;
    print_options const& options_;
    std::string bar_ = in_style(options_, "|", style::faint);
    std::vector<std::size_t> widths_;
    bool is_cut_ = false;
};

}  // namespace

void print_table(whole_result const& result, print_options const& options, text_sink const& write) {
    if (options.expanded) return print_expanded(result, options, write);
    aligned_table table(result, options);
    bool const cuts = options.width.value_or(0) > 0 && !options.expands_wide;
    if (cuts) table.fit(*options.width);
    bool const is_too_wide =
        options.room() > 0 && table.width() > options.room() && result.columns.size() > 1 && !result.rows.empty();
    if (is_too_wide && (cuts || options.expands_wide)) print_expanded(result, options, write);
    else table.print(write);
}

}  // namespace phantomsql
