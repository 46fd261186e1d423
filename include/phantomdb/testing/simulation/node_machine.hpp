/// @file Defines `node_machine`: the disk and the power of a simulated node, which outlive its processes. Private to the library and its tests.
#pragma once

#include <phantomdb/sim/environment.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>

#include <cerrno>
#include <cstdint>
#include <optional>

namespace phantomdb::testing {

/// How a node's process ends.
enum class process_ending { stopped, killed, power };

class node_machine {
public:
    node_machine(node_surroundings& around, std::uint64_t seed)
        : around_(around), world_(sim::machine_options{.seed = seed}) {
        watch_the_power();
    }
    node_machine(node_machine const&) = delete;
    node_machine& operator=(node_machine const&) = delete;

    sim::environment& world() { return world_; }
    /// False once the power is gone. The process may still run for a moment, but reaches no disk.
    bool is_lit() const { return !after_power_; }

    void step() {
        if (room_comes_at_ == 0 || room_comes_at_ > around_.now) return;
        room_comes_at_ = 0;
        world_.machine().set_capacity(~std::uint64_t{0});
    }

    /// Calls `close`, which ends the process. What that writes reaches the disk only if the process is `stopped`.
    template <class Close>
    void end_process(process_ending how, Close&& close) {
        using enum process_ending;
        sim::environment next = world_;
        if (how == power) next = after_power_ ? *after_power_ : world_.power_cut(around_.random());
        if (how == killed) next = world_.restarted();
        if (how != stopped) world_.machine().on_change = nullptr;
        close();
        world_ = how == stopped && after_power_ ? *after_power_ : next;  // the power may go at the very end
        watch_the_power();
    }

    /// The power goes right after the call that changes the disk for the nth time from now.
    void lose_power_after(std::uint64_t changes) { changes_left_ = changes; }
    void fail_calls(sim::call_kind kind, std::uint64_t before) {
        world_.machine().add_fault(sim::fault::in(kind, before));
    }
    void fill_disk(std::uint64_t room, std::uint64_t time) {
        world_.machine().set_capacity(world_.machine().used() + room);
        room_comes_at_ = around_.now + time;
    }
    void calm_down() {
        changes_left_ = room_comes_at_ = 0;
        world_.machine().clear_faults();
        world_.machine().set_capacity(~std::uint64_t{0});
    }

private:
    void watch_the_power() {
        after_power_.reset();
        changes_left_ = 0;
        world_.machine().on_change = [this](sim::call const&) {
            if (changes_left_ == 0 || --changes_left_ > 0) return;
            after_power_ = world_.power_cut(around_.random());
            world_.machine().add_fault({{}, 0, sim::fault::for_ever, EIO});
        };
    }

    node_surroundings& around_;
    sim::environment world_;
    std::optional<sim::environment> after_power_;  // once the power is gone: what the disk has kept
    std::uint64_t changes_left_ = 0, room_comes_at_ = 0;
};

}  // namespace phantomdb::testing
