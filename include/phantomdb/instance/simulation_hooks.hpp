/// @file Defines `simulation_hooks`: where the typed API hands control to a simulation (testing/world.hpp). Private to the library.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/value/datum.hpp>

#include <cstdint>
#include <memory>

namespace phantomdb {

class data_directory;
class simulated_threads;  // instance/simulated_threads.hpp
struct table_shape;

/// A program's handle is over a directory without a store, and each node has a directory of its own; all of them name the same hooks.
/// Any call may let other clients run, so none is made under a mutex.
class simulation_hooks {
public:
    enum class purpose : std::uint8_t { opening, transaction, single_read };

    virtual ~simulation_hooks() = default;

    /// The directory of a node that has all that was acknowledged so far.
    virtual std::shared_ptr<data_directory> choose_node(purpose) = 0;
    /// Before a statement. `key` is empty but for a read by primary key.
    virtual void before_read(array_view<table_shape const*> tables, array_view<nullable_datum> key) = 0;
    virtual void before_change(table_shape const& table) = 0;
    /// Calls one of the two. Throws what the program is told.
    virtual void end_transaction(bool has_writes, function_ref<void()> commit, function_ref<void()> roll_back) = 0;
    /// Stands in for the pause of `transact` between two attempts.
    virtual void pause_before(int attempt) = 0;
    /// Stands in for the system's randomness.
    virtual std::uint64_t random_seed() = 0;
    virtual simulated_threads& threads() = 0;
};

}  // namespace phantomdb
