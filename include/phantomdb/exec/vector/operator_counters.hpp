/// @file Defines `operator_counters`, the rows and the time that are measured for one operator of a plan.
#pragma once

#include <cstdint>
#include <type_traits>

namespace phantomdb::exec {

/// Rows and time of one operator, for EXPLAIN ANALYZE. One thread writes them. Others may call `progress` meanwhile, so the members that
/// it reads are written by `publish`.
struct operator_counters {
    /// `producing`: it or an operator below it works. `passing`: one above works on its rows.
    enum activity : std::uint8_t { idle, producing, passing };

    std::uint64_t rows = 0, loops = 0;
    std::uint64_t unfiltered = 0;  ///< rows that its filter looked at
    std::int64_t nanoseconds = 0;
    std::int64_t startup_nanoseconds = 0;  ///< of these, before the first row
    /// Of the root of a fragment (exec/spread/gather.hpp): shards whose rows were computed on this node and on others, and what those sent.
    std::uint64_t shards_here = 0, shards_there = 0, answers = 0, rows_received = 0;
    std::uint32_t workers = 0;  ///< The root of a pipeline had so many in its last parallel run.
    std::uint8_t phase = idle;

    /// A plain store on every processor; no instruction that locks.
    template <class Number>
    static void publish(Number& member, std::type_identity_t<Number> value) {
        __atomic_store_n(&member, value, __ATOMIC_RELAXED);
    }
    /// A copy without the times.
    operator_counters progress() const {
        auto const read = [](auto const& member) { return __atomic_load_n(&member, __ATOMIC_RELAXED); };
        return {.rows = read(rows), .loops = read(loops), .unfiltered = read(unfiltered), .phase = read(phase)};
    }
};

}  // namespace phantomdb::exec
