/// @file Defines `parsed_lines`, a batch of the lines of a COPY FROM whose values several threads can parse.
///
/// A line that does not parse is only marked. The session reads it again when its turn comes, so errors arrive in the same
/// order and words as without workers.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/env/worker_pool.hpp>
#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <span>
#include <string_view>
#include <vector>

namespace phantomdb::sql::copying {

/// The request must outlive it.
class parsed_lines {
public:
    explicit parsed_lines(copy_request const& request) : request_(&request) {}

    /// Returns whether the values of all columns can be parsed without the catalog.
    static bool can_parse(copy_request const& request) {
        return !request.columns.empty() && std::ranges::none_of(request.columns, [](result_column const& column) {
            type_id const type = column.type.id;
            return is_catalog_type(type) || is_object_reference(type) || is_object_reference(element_of(type));
        });
    }

    std::size_t size() const { return lines_.size(); }
    bool is_full() const { return text_.size() >= std::size_t{1} << 19 || size() * width() >= std::size_t{1} << 16; }
    void add(std::string_view text, std::size_t number) {
        lines_.push_back({text_.size(), text.size(), number});
        text_.insert(text_.end(), text.begin(), text.end());
    }
    void clear() {
        lines_.clear();
        text_.clear();
    }

    /// Parses all lines. This thread runs `meanwhile` first, which may change the session's formats.
    void parse(env::worker_quota workers, format_settings formats, function_ref<void()> meanwhile) {
        formats.names = nullptr;
        cells_.resize(size() * width());
        memory_.resize(std::max(memory_.size(), (size() + lines_per_task - 1) / lines_per_task));
        env::for_each_in_parallel(
            workers, (size() + lines_per_task - 1) / lines_per_task,
            [&](std::size_t task) { parse_part(task, formats); }, meanwhile);
    }

    std::string_view text(std::size_t i) const { return {text_.data() + lines_[i].offset, lines_[i].bytes}; }
    std::size_t number(std::size_t i) const { return lines_[i].number; }
    /// Returns nothing for a line that the session has to read itself.
    std::span<nullable_datum const> values(std::size_t i) const {
        return std::span(cells_).subspan(i * width(), lines_[i].is_parsed ? width() : 0);
    }

private:
    static constexpr std::size_t lines_per_task = 256;

    struct line {
        std::size_t offset, bytes, number;
        bool is_parsed = false;
    };

    std::size_t width() const { return request_->columns.size(); }

    void parse_part(std::size_t task, format_settings const& formats) {
        arena& memory = memory_[task];
        memory.reset();
        field_splitter splitter(*request_);
        std::vector<copy_field> fields;
        for (std::size_t i = task * lines_per_task; i < std::min(size(), (task + 1) * lines_per_task); ++i) {
            splitter.split(text(i), fields);
            // `copy_advice` counts the rows that begin with a null.
            if (fields.size() != width() || fields.front().null) continue;
            try {
                for (std::size_t c = 0; c < fields.size(); ++c) {
                    nullable_datum& cell = cells_[i * width() + c] = {};
                    if (fields[c].null) continue;
                    std::string_view const field =
                        splitter.owns(fields[c]) ? memory.copy(fields[c].text) : fields[c].text;
                    cell = parse_text(request_->columns[c].type, field, memory, formats);
                }
            } catch (error const&) {
                return;  // The statement will fail here, so the later lines are not needed.
            }
            lines_[i].is_parsed = true;
        }
    }

    copy_request const* request_;
    std::vector<char> text_;  // Values borrow from it, so it must not move with the batch as a short string would.
    std::vector<line> lines_;
    std::vector<nullable_datum> cells_;
    std::vector<arena> memory_;  // Each task has its own.
};

}  // namespace phantomdb::sql::copying
