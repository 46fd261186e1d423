/// @file Defines what EXPLAIN (PROFILE) adds to the lines of a plan. Private to the library.
#pragma once

#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/plan/explain.hpp>
#include <phantomdb/sql/monitor/moments.hpp>

#include <boost/json/object.hpp>

#include <algorithm>
#include <cstdio>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql::debug {

struct profiled_times : exec::operator_times {
    std::int64_t node_wait_ns = 0;  ///< This part of `other_wait_ns` was spent waiting for other nodes.

    profiled_times& operator+=(profiled_times const& more) {
        exec::operator_times::operator+=(more);
        node_wait_ns += more.node_wait_ns;
        return *this;
    }
};

using own_times = std::map<plan::explained_node const*, profiled_times>;

/// Gives each line the time of its operator; where a subplan is shown twice, only its first line. The totals in `actuals` become the sums
/// of these, so that viewers, which subtract, come to the same own times.
inline own_times distribute_times(plan::explained_node const& root, std::vector<profiled_times> by_node,
                                  std::vector<plan::node_actuals>& actuals) {
    own_times lines;
    by_node.resize(actuals.size());
    std::vector<bool> is_done(actuals.size());
    auto const total_ns = [&](auto const& self, plan::explained_node const& line) -> std::int64_t {
        auto const place = static_cast<std::size_t>(line.plan_node);
        std::int64_t sum = (lines[&line] = std::exchange(by_node[place], {})).total_ns();
        for (plan::explained_node const& child : line.children) sum += self(self, child);
        if (is_done[place]) return sum;
        is_done[place] = true;
        actuals[place].milliseconds = monitor::as_ms(sum);
        actuals[place].startup_milliseconds = std::min(actuals[place].startup_milliseconds, monitor::as_ms(sum));
        return sum;
    };
    total_ns(total_ns, root);
    return lines;
}

/// Milliseconds of all loops together.
inline void write_times(boost::json::object& node, profiled_times const& own) {
    node["Own Time"] = monitor::as_ms(own.total_ns());
    node["Own Processor Time"] = monitor::as_ms(own.processor_ns);
    node["Own Lock Wait Time"] = monitor::as_ms(own.lock_ns);
    node["Own Read Time"] = monitor::as_ms(own.read_ns);
    node["Own Other Wait Time"] = monitor::as_ms(own.other_wait_ns);
    if (own.node_wait_ns > 0) node["Own Node Wait Time"] = monitor::as_ms(own.node_wait_ns);
    node["Own File Reads"] = own.file_reads;
}

/// "12.345 ms (processor=2.345 locks=10.000)"
inline std::string times_text(profiled_times const& own) {
    auto const ms = [](std::int64_t ns) {
        char digits[40];
        std::snprintf(digits, sizeof digits, "%.3f", monitor::as_ms(ns));
        return std::string(digits);
    };
    std::string text = ms(own.total_ns()) + " ms (processor=" + ms(own.processor_ns);
    if (own.lock_ns > 0) text += " locks=" + ms(own.lock_ns);
    if (own.file_reads > 0) text += " reads=" + ms(own.read_ns) + " blocks=" + std::to_string(own.file_reads);
    if (own.node_wait_ns > 0) text += " nodes=" + ms(own.node_wait_ns);
    if (auto const other_ns = own.other_wait_ns - own.node_wait_ns; other_ns >= 1000) text += " other=" + ms(other_ns);
    return text + ")";
}

inline void add_time_lines(plan::explained_node& line, own_times const& times) {
    line.details.emplace_back("Own Time", times_text(times.at(&line)));
    for (plan::explained_node& child : line.children) add_time_lines(child, times);
}

}  // namespace phantomdb::sql::debug
