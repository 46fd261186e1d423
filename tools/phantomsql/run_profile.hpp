/// @file Defines `run_profile`: what EXPLAIN (PROFILE, FORMAT JSON) said of one run, and what can be made of it.
#pragma once

#include "printer.hpp"

#include <array>
#include <string>
#include <vector>

namespace phantomsql {

/// Kinds of time, in the order of `profiled_operator::parts_ms`.
inline constexpr std::array<char const*, 4> time_kinds = {"processor", "locks", "reads", "other waits"};

struct profiled_operator {
    std::string name;
    std::size_t depth = 0;
    double rows = 0;                   ///< of all loops
    std::array<double, 4> parts_ms{};  ///< of its own time

    double own_ms() const { return parts_ms[0] + parts_ms[1] + parts_ms[2] + parts_ms[3]; }
};

struct run_profile {
    /// Takes the JSON of a plain EXPLAIN ANALYZE, too, whose time all counts as the processor's. Throws `command_error` for anything else.
    run_profile(std::string statement, std::string json);

    std::string statement, json;
    std::vector<profiled_operator> operators;  ///< as EXPLAIN lists them; then the time outside of them, if it is known
    double total_ms = 0;
};

/// A row with a bar for each operator. Bars are `bar_width` characters at most.
whole_result profile_table(run_profile const& profile, std::size_t bar_width);
/// What the characters of the bars stand for, with their sums.
std::string profile_legend(run_profile const& profile);
/// Operators that both plans have, in the same order, share a row.
whole_result comparison_table(run_profile const& before, run_profile const& after);
/// In the format of https://www.speedscope.app: an operator is a frame, and each kind of wait one more below it.
std::string speedscope_file(run_profile const& profile);

std::string milliseconds_text(double ms);

}  // namespace phantomsql
