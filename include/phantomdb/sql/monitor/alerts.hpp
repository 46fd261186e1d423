/// @file Defines `alert_board`: which of the conditions hold that an operator should hear of. Private to the library.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::monitor {

class records;
struct readings;

struct alert {
    std::string_view name, severity, advice;
    std::string summary{};  ///< names no role and no statement: everybody may read it
    std::int64_t since = 0;

    bool holds() const { return !summary.empty(); }
};

/// Thread-safe.
class alert_board {
public:
    /// Returns all alerts, also those that do not hold, and logs those that have begun or ended.
    std::vector<alert> update(records& kept, readings const& now);

private:
    std::mutex mutex_;
    std::vector<alert> alerts_;
    std::int64_t updated_at_ = 0;
};

}  // namespace phantomdb::sql::monitor
