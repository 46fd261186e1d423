/// @file Defines `progress_line`, which shows long work on a terminal.
#pragma once

#include "platform.hpp"
#include "text_width.hpp"

#include <phantomdb/formats/reading.hpp>

#include <unistd.h>

#include <chrono>
#include <iostream>
#include <string>
#include <string_view>

namespace phantomsql {

/// One line of the standard error that is rewritten in place. Nothing appears during the first quarter of a second.
class progress_line {
public:
    explicit progress_line(bool is_quiet) : is_enabled_(!is_quiet && platform::is_terminal(STDERR_FILENO)) {}
    progress_line(progress_line const&) = delete;
    progress_line& operator=(progress_line const&) = delete;
    ~progress_line() { clear(); }

    bool is_enabled() const { return is_enabled_; }

    /// `share` is negative if it is unknown.
    void show(std::string_view step, std::string_view subject, double share) {
        if (!is_enabled_ || clock::now() < next_update_) return;
        next_update_ = clock::now() + std::chrono::milliseconds(100);
        auto const seconds = std::chrono::duration_cast<std::chrono::seconds>(clock::now() - start_).count();
        std::string const state =
            share < 0 ? std::to_string(seconds) + " s" : std::to_string(static_cast<int>(share * 100)) + "%";
        std::string name = phantomdb::formats::printable(subject);
        std::size_t columns = platform::screen_of(STDERR_FILENO).columns;
        if (columns == 0) columns = 80;
        // A line that wraps cannot be rewritten, so a long name loses its start.
        while (!name.empty() && step.size() + display_width(name) + state.size() + 3 >= columns)
            name.erase(0, phantomdb::character_size(name[0]));
        clear();
        std::string const line = std::string(step) + " " + name + ": " + state;
        shown_width_ = display_width(line);
        std::cerr << line << std::flush;
    }

    /// Must be called before anything else is printed.
    void clear() {
        if (shown_width_ > 0) std::cerr << "\r" + std::string(shown_width_, ' ') + "\r" << std::flush;
        shown_width_ = 0;
    }

private:
    using clock = std::chrono::steady_clock;

    bool is_enabled_;
    clock::time_point start_ = clock::now(), next_update_ = start_ + std::chrono::milliseconds(250);
    std::size_t shown_width_ = 0;
};

}  // namespace phantomsql
