/// @file Defines `meter`: counts the steps of a search, and looks now and then whether it should go on.
#pragma once

#include <phantomdb/base/function_ref.hpp>

#include <cstdint>

namespace phantomdb::exec::regex {

/// A step is a character read by an automaton, or a state looked at while one is built.
class meter {
public:
    /// `look` throws to end the search. It is called every few thousand steps.
    explicit meter(function_ref<void()> look) : look_(look) {}

    void spend(std::uint64_t steps) {
        steps_ += steps;
        if (steps_ - looked_at_ < between_looks) return;
        looked_at_ = steps_;
        look_();
    }
    std::uint64_t steps() const { return steps_; }

    /// How many steps may be taken before `spend` is told.
    static constexpr std::uint32_t between_looks = 4096;

private:
    function_ref<void()> look_;
    std::uint64_t steps_ = 0, looked_at_ = 0;
};

}  // namespace phantomdb::exec::regex
