/// @file Defines `text_progress`, which turns positions in the passes over a file into reports of progress.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>

namespace phantomdb::sql::importing {

/// It lives while one file is examined, on one thread. The reported share of the work never falls.
class text_progress {
public:
    /// `report` may throw to stop the work.
    explicit text_progress(std::function<void(double)> report) : report_(std::move(report)) {}

    /// Starts a pass over `size` bytes, which is the share `part` of the remaining work.
    void begin_pass(std::size_t size, double part) {
        first_ = done_;
        share_per_byte_ = (1 - done_) * part / static_cast<double>(std::max<std::size_t>(size, 1));
        next_report_ = bytes_between_reports;
    }

    /// Returns an object for an extra pass, which can be cancelled but does not advance the share.
    text_progress side_pass() const {
        text_progress side(report_);
        side.first_ = done_;
        return side;
    }

    void reach(std::size_t offset) {
        if (offset < next_report_) [[likely]]
            return;
        next_report_ = offset + bytes_between_reports;
        done_ = std::min(1.0, first_ + share_per_byte_ * static_cast<double>(offset));
        report_(done_);
    }

private:
    static constexpr std::size_t bytes_between_reports = std::size_t{1} << 20;

    std::function<void(double)> report_;
    double first_ = 0, share_per_byte_ = 0, done_ = 0;
    std::size_t next_report_ = bytes_between_reports;
};

}  // namespace phantomdb::sql::importing
