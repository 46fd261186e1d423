/// @file Defines `result_stream`: where results go, to the screen, a pager or a file.
#pragma once

#include "colors.hpp"
#include "outside.hpp"
#include "printer.hpp"
#include "progress_line.hpp"
#include "result_file.hpp"

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace phantomsql {

enum class pager_use { off, when_needed, always };

class result_stream {
public:
    std::unique_ptr<result_file> file;      ///< of \o; null for the standard output
    std::optional<progress_line> progress;  ///< It is set while a result goes to a file, and ends before any message.
    pager_use pager = pager_use::when_needed;
    bool is_watched = false;  ///< a person reads it at the prompt

    bool may_page() const { return is_watched && !file && pager != pager_use::off && !pager_command().empty(); }

    /// Writes a colored table. The control characters of its values must have been escaped.
    void write_colored(std::string_view text) {
        is_colored_ = true;
        write(text);
    }
    /// What may go to the pager is held until `flush`, so that no statement keeps its locks while somebody reads.
    void write(std::string_view text) {
        if (may_page()) held_ += text;
        else write_through(text);
    }
    void write_through(std::string_view text) {
        if (file && file->takes_values()) std::fwrite(text.data(), 1, text.size(), stderr);
        else if (file) file->bytes().write(text);
        else std::fwrite(text.data(), 1, text.size(), stdout);
        has_printed_ = has_printed_ || (!file && !text.empty());
    }
    /// Writes the mark by which spreadsheets recognize UTF-8, if nothing has been written yet and the output is not the prompt's screen.
    void write_byte_order_mark() {
        if (file ? file->bytes().is_empty() : !has_printed_ && !is_watched) write_through("\xef\xbb\xbf");
    }

    void flush() {
        std::string const text = std::exchange(held_, {});
        bool const is_colored = std::exchange(is_colored_, false);
        if (text.empty() || (pager != pager_use::always && fits(text, is_colored, screen()))) write_through(text);
        else if (!is_colored) output_file("|" + pager_command()).write(text);
        else if (pager_command() == default_pager) output_file("|" + pager_command() + " -R").write(text);
        else output_file("|" + pager_command()).write(without_styles(text));
        if (file) file->bytes().checkpoint();
        std::fflush(stdout);
    }

private:
    static bool fits(std::string_view text, bool is_colored, screen_size size) {
        for (std::size_t at = 0, rows = 1; at < text.size() && size.rows > 0; ++rows) {
            std::string_view const line = text.substr(at, text.find('\n', at) - at);
            if (rows >= size.rows ||
                display_width(is_colored ? without_styles(line) : std::string(line)) > size.columns)
                return false;
            at += line.size() + 1;
        }
        return true;
    }

    std::string held_;
    bool has_printed_ = false, is_colored_ = false;
};

}  // namespace phantomsql
