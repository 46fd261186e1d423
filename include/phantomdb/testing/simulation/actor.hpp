/// @file Defines `actor`: a fiber of a simulated world, either a client or a thread of a node. Private to the library.
#pragma once

#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/testing/fault.hpp>
#include <phantomdb/testing/simulation/typed_node.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace phantomdb::testing {

/// One life of a node, from a start until it goes down.
struct node_life {
    typed_node* node = nullptr;
    std::shared_ptr<data_directory> directory;

    bool has_ended() const { return !node->is_up() || !node->has_open(*directory); }
};

/// Unwinds a thread whose node is down. No `std::exception`, so that a program's handlers let it pass.
struct node_ended {};

struct actor {
    struct planned_kill {
        std::string step;
        step_moment moment = step_moment::before;
    };

    std::string name;
    std::unique_ptr<sim::fiber> fiber{};
    std::uint64_t wakes_at = 0;
    std::function<bool()> until{};  ///< looked at beside the time
    std::int64_t clock_error_ms = 0;
    bool is_committing = false, waits_for_lock = false;
    int refusals = 0;  ///< calls since the run or its node has ended

    // Of a thread.
    std::optional<node_life> life{};
    std::optional<planned_kill> kill{};  ///< of its node, in the step that it runs

    bool is_due(std::uint64_t now) const { return wakes_at <= now || (until && until()); }
};

}  // namespace phantomdb::testing
