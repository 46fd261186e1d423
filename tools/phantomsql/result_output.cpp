#include "result_output.hpp"

#include "platform.hpp"
#include "result_values.hpp"
#include "typed_copy.hpp"

#include <unistd.h>

#include <iostream>

namespace phantomsql {
namespace {

/// A file goes to COPY as it is: only COPY knows how its lines end.
bool read_block(std::istream& from, std::string& bytes) {
    bytes.resize(65536);
    from.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    bytes.resize(static_cast<std::size_t>(from.gcount()));
    return !bytes.empty();
}

}  // namespace

result_output::result_output(shell& owner)
    : options(owner.options),
      owner_(owner),
      printer_(
          [this, &owner](std::string_view text) {
              if (options.has_color && options.format == output_format::table) owner.results.write_colored(text);
              else owner.results.write(text);
          },
          options) {
    options.has_color = !owner.results.file && has_color(STDOUT_FILENO);
    if (!owner.results.file) options.screen_width = screen().columns;
    if (!options.width && owner.results.is_watched && !owner.results.may_page()) options.width = options.screen_width;
}

result_output::~result_output() {
    typed_copy::end();
    owner_.results.progress.reset();
}

row_form result_output::form() const {
    if (options.format != output_format::chart && owner_.results.file && owner_.results.file->takes_values())
        return row_form::values;
    bool const is_json = options.format == output_format::json || options.format == output_format::jsonl;
    return is_json ? row_form::typed_text : row_form::text;
}

void result_output::begin(std::vector<result_column> const& columns) {
    open_ = true;
    if (form() == row_form::values) {
        heading_ = table_heading{columns, options.title, owner_.connection().time_zone(), !options.tuples_only};
        return;
    }
    if (options.format == output_format::spreadsheet) owner_.results.write_byte_order_mark();
    printer_.begin(columns);
}

void result_output::begin_in_file(bool has_values) {
    if (!heading_) return;
    table_heading heading = *std::exchange(heading_, std::nullopt);
    for (result_column& column : heading.columns)
        column.type = has_values ? exported_type(column.type) : phantomdb::sql_type{phantomdb::type_id::text};
    owner_.results.file->begin(heading);
}

void result_output::row(std::vector<cell> const& cells) {
    if (form() != row_form::values) {
        printer_.row(cells);
        if (owner_.results.file) count_row(owner_.results.file->bytes());
        return;
    }
    // The shell's own tables, such as a profile, have only text.
    begin_in_file(false);
    std::vector<phantomdb::nullable_datum> texts(cells.size());
    for (std::size_t c = 0; c < cells.size(); ++c) {
        if (cells[c]) texts[c] = phantomdb::datum(std::string_view(*cells[c]));
    }
    values(texts);
}

void result_output::values(std::span<phantomdb::nullable_datum const> row) {
    begin_in_file(true);
    owner_.results.file->row(row);
    count_row(owner_.results.file->bytes());
}

void result_output::count_row(output_file const& file) {
    file.check();
    if (++written_rows_ % 1024 != 0 || !file.is_regular()) return;
    std::optional<progress_line>& progress = owner_.results.progress;
    if (!progress) progress.emplace(owner_.quiet);
    progress->show("Writing row " + std::to_string(written_rows_) + " of", file.name(), -1);
}

void result_output::end_rows() {
    if (form() != row_form::values) return printer_.end();
    begin_in_file(true);
    for (std::string const& note : owner_.results.file->end()) owner_.note(note);
}

void result_output::complete_copy(std::string_view tag) {
    has_copied_out_ = true;
    complete(tag);
}

void result_output::complete(std::string_view tag) {
    bool const has_rows = std::exchange(open_, false);
    owner_.results.progress.reset();
    try {
        if (has_rows) end_rows();
    } catch (command_error const& failure) {
        owner_.complain(failure.what());
    }
    std::string_view const count = tag.substr(tag.find_last_not_of("0123456789") + 1);
    owner_.variables.values["ROW_COUNT"] = count.empty() ? "0" : count;
    bool const is_table = options.format == output_format::table;
    if (tag.empty() || owner_.quiet || (has_rows && (tag.starts_with("SELECT") || !is_table)) ||
        (!is_table && options.format != output_format::unaligned))
        return;
    // A file of rows is to hold nothing else.
    if (has_copied_out_) std::puts(std::string(tag).c_str());
    else if (form() != row_form::values) owner_.results.write(std::string(tag) + "\n");
}

void result_output::copy_out(std::string_view bytes) {
    has_copied_out_ = true;
    if (copy_to == nullptr && form() == row_form::values) {
        throw report{"ERROR",
                     "0A000",
                     "COPY cannot write into '" + owner_.results.file->bytes().name() + "'",
                     {},
                     "Use a query, such as TABLE NAME, in the place of COPY.",
                     {}};
    }
    if (copy_to != nullptr) copy_to->write(bytes);
    else owner_.results.write_through(bytes);
    if (copy_to != nullptr || owner_.results.file)
        count_row(copy_to != nullptr ? *copy_to : owner_.results.file->bytes());
}

bool result_output::copy_in(std::string& bytes) {
    std::istream& from = copy_from != nullptr                ? *copy_from
                         : owner_.input.copy_rows != nullptr ? *owner_.input.copy_rows
                                                             : std::cin;
    bool script = copy_from == nullptr || copy_from_script;
    bool const terminal = &from == &std::cin && platform::is_terminal(0);
    if (terminal && !copy_begun_) typed_copy::begin();
    if (terminal && !copy_begun_ && !owner_.quiet) {
        std::puts(
            "Enter data to be copied followed by a newline.\nEnd with a backslash and a period on a line by "
            "itself, or an EOF signal.");
        std::fflush(stdout);
    }
    copy_begun_ = true;
    if (!script) return read_block(from, bytes);
    bytes.clear();
    std::string line;
    while (!copy_ended_ && bytes.size() < (terminal ? 1 : 65536)) {
        if (terminal) {
            auto const how = typed_copy::read_line(line);
            if (how == typed_copy::outcome::interrupted) {
                copy_ended_ = true;
                throw report{"ERROR", "57014", "canceling statement due to user request", {}, {}, {}};
            }
            copy_ended_ = how == typed_copy::outcome::end || line == "\\.\n";
            if (line.empty() || line == "\\.\n") break;
            ++owner_.input.line_number;
            bytes += line;
            continue;
        }
        if (!std::getline(from, line)) break;
        if (copy_from == nullptr) ++owner_.input.line_number;
        copy_ended_ = line == "\\." || line == "\\.\r";
        if (copy_ended_) break;
        bytes += line;
        if (!from.eof()) bytes += '\n';
    }
    return !bytes.empty();
}

}  // namespace phantomsql
