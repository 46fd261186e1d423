#include "result_output.hpp"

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
      printer_([&owner](std::string_view text) { owner.results.write(text); }, options) {
    if (!owner.results.file) options.screen_width = screen().columns;
    if (!options.width && owner.results.is_watched && !owner.results.may_page()) options.width = options.screen_width;
}

result_output::~result_output() { typed_copy::end(); }

void result_output::begin(std::vector<result_column> const& columns) {
    open_ = true;
    if (options.format == output_format::spreadsheet) owner_.results.write_byte_order_mark();
    printer_.begin(columns);
}

void result_output::complete(std::string_view tag) {
    bool const has_rows = std::exchange(open_, false);
    try {
        if (has_rows) printer_.end();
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
    else owner_.results.write(std::string(tag) + "\n");
}

void result_output::copy_out(std::string_view bytes) {
    has_copied_out_ = true;
    if (copy_to != nullptr) copy_to->write(bytes);
    else owner_.results.write_through(bytes);
}

bool result_output::copy_in(std::string& bytes) {
    std::istream& from = copy_from != nullptr                ? *copy_from
                         : owner_.input.copy_rows != nullptr ? *owner_.input.copy_rows
                                                             : std::cin;
    bool script = copy_from == nullptr || copy_from_script;
    bool const terminal = &from == &std::cin && isatty(0) != 0;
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
