/// @file Defines `result_file`: the destination of `-o`, `\o`, `\g` or `\copy`.
#pragma once

#include "output_file.hpp"
#include "table_writer.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace phantomsql {

/// A file of results, which never keeps a part of one.
///
/// After a failure, plain text keeps the results of the statements before it. Compressed and binary files cannot be cut
/// back, so they are not written at all if a result broke off, or if a script had any failure.
class result_file {
public:
    /// Without `format`, the name's ending decides between text and a binary format. Throws `command_error`.
    explicit result_file(std::string const& name, std::optional<binary_format> format = {});

    output_file& bytes() { return file_; }
    /// Returns whether results go to the next three functions. Otherwise they are written to `bytes()` as text.
    bool takes_values() const { return format_.has_value(); }

    /// These functions throw `report`. `end` returns notes for the user.
    void begin(table_heading const& heading);
    void row(std::span<phantomdb::nullable_datum const> values);
    std::vector<std::string> end();

    /// Records that a statement or command has failed.
    void fail(bool is_in_script);
    /// Throws `command_error` or `report` if the file is not written.
    void close();

private:
    template <class Work>
    void use_writer(Work const& work);

    std::optional<binary_format> format_;
    output_file file_;
    std::unique_ptr<table_writer> writer_;
    bool is_within_result_ = false, has_result_ = false;
    bool has_failure_ = false, is_incomplete_ = false;
};

}  // namespace phantomsql
