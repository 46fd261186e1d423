/// @file Defines `result_output`: prints results, writes the rows of COPY, feeds COPY from a file or from the script.
#pragma once

#include "shell.hpp"

#include <iosfwd>
#include <optional>
#include <string>

namespace phantomsql {

/// For one statement, with the options that the shell has when this is made.
class result_output : public receiver {
public:
    explicit result_output(shell& owner);
    ~result_output() override;
    result_output(result_output const&) = delete;
    result_output& operator=(result_output const&) = delete;

    print_options options;
    output_file* copy_to = nullptr;  ///< null: where results go
    std::istream* copy_from = nullptr;
    bool copy_from_script = false;  ///< the data ends with a line "\."

    row_form form() const override;
    void begin(std::vector<result_column> const& columns) override;
    void row(std::vector<cell> const& cells) override;
    void values(std::span<phantomdb::nullable_datum const> row) override;
    void complete(std::string_view tag) override;
    /// Reports the end of an export to a file of its own.
    void complete_copy(std::string_view tag);
    void notice(report const& said) override { owner_.tell(said); }
    void copy_out(std::string_view bytes) override;
    bool copy_in(std::string& bytes) override;

private:
    /// Starts the result in a binary file. This waits for the first row, so that an early error leaves no empty sheet.
    void begin_in_file(bool has_values);
    void end_rows();
    /// Counts a row that went to the file. Throws `report` if the file cannot be written.
    void count_row(output_file const& file);

    shell& owner_;
    printer printer_;
    std::optional<table_heading> heading_;  ///< It is set until `begin_in_file`.
    std::size_t written_rows_ = 0;
    bool open_ = false, has_copied_out_ = false;
    bool copy_begun_ = false, copy_ended_ = false;
};

/// Keeps the rows of the last result in the place of printing them.
struct kept_rows final : result_output, whole_result {
    explicit kept_rows(shell& owner) : result_output(owner) {
        options.format = output_format::csv;
    }  // which has no tags
    row_form form() const override { return row_form::text; }
    void begin(std::vector<result_column> const& described) override {
        columns = described;
        rows.clear();
    }
    void row(std::vector<cell> const& cells) override { rows.push_back(cells); }
};

}  // namespace phantomsql
