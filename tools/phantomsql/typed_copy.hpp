/// @file Defines `typed_copy`, which directs Ctrl-C to text that is being typed instead of to a statement.
#pragma once

#include "platform.hpp"

#include <atomic>
#include <string>

namespace phantomsql {

/// The process has one terminal, so the state is static.
class typed_copy {
public:
    using outcome = platform::typed_input;

    static void begin() {
        platform::begin_typed_input();
        is_reading_ = true;
    }
    static outcome read_line(std::string& line) { return platform::read_typed_line(line); }
    static void end() { is_reading_ = false; }

    /// The handler of Ctrl-C calls this. Returns whether input was being read, which then ends.
    static bool interrupt() {
        if (!is_reading_) return false;
        platform::interrupt_typed_input();
        return true;
    }

private:
    static inline std::atomic<bool> is_reading_ = false;
};

}  // namespace phantomsql
