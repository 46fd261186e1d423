#include "result_file.hpp"

#include "report_text.hpp"
#include "words.hpp"

namespace phantomsql {

template <class Work>
void result_file::use_writer(Work const& work) {
    try {
        work();
    } catch (phantomdb::error const& failure) {
        throw report_of(failure);
    }
    file_.check();
}

result_file::result_file(std::string const& name, std::optional<binary_format> format)
    : format_(format ? format : find_binary_format(file_ending(name))), file_(name, format_) {
    if (!format_) return;
    text_sink const write = [this](std::string_view bytes) { file_.write(bytes); };
    writer_ = format_ == binary_format::parquet ? make_parquet_writer(write) : make_workbook_writer(write);
}

void result_file::begin(table_heading const& heading) {
    if (is_incomplete_) {
        throw report{"ERROR",
                     "55000",
                     "'" + file_.name() + "' cannot be completed after an earlier error",
                     {},
                     "Close it with \\o, and start again.",
                     {}};
    }
    use_writer([&] { writer_->begin(heading); });
    is_within_result_ = true;
}

void result_file::row(std::span<phantomdb::nullable_datum const> values) {
    use_writer([&] { writer_->row(values); });
}

std::vector<std::string> result_file::end() {
    std::vector<std::string> notes;
    use_writer([&] { notes = writer_->end(); });
    is_within_result_ = false;
    has_result_ = true;
    return notes;
}

void result_file::fail(bool is_in_script) {
    has_failure_ = true;
    bool const is_restored = file_.roll_back() && !is_within_result_;
    // A command or a device has already received the text.
    if (file_.is_plain_text() ? file_.is_regular() && !is_restored : is_in_script || !is_restored)
        is_incomplete_ = true;
}

void result_file::close() {
    std::string const refusal = "'" + file_.name() + "' was not written, because ";
    bool const is_empty = writer_ ? !has_result_ : file_.is_regular() && file_.is_empty();
    if (is_incomplete_ || (has_failure_ && is_empty)) throw command_error(refusal + "of an earlier error");
    if (writer_ && is_empty) throw command_error(refusal + "no statement returned a result");
    if (writer_) use_writer([&] { writer_->finish(); });
    file_.close();
}

}  // namespace phantomsql
