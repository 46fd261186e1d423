/// @file Defines `simulated_threads`: threads, waits and programs of simulated nodes, as sagas need them. Private to the library.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/instance/data_directory.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace phantomdb {

/// What runs on every node: after each start of the node, until it goes down.
struct node_program {
    /// Runs on a thread of the node, whose transactions all begin on that node. `await_end` returns once `main` is to return.
    /// It is called again where it throws what faults cause.
    std::function<void(function_ref<void()> await_end)> main;
    /// Describes work that is stored and not finished; empty where there is none. A run lasts until then.
    std::function<std::string(data_directory::engine&)> unfinished_work;
};

/// The threads take turns within one real thread: at `wait_until`, and at each call of `simulation_hooks`. Those calls throw on
/// a node that is down, so its threads do no more than unwind.
class simulated_threads {
public:
    virtual ~simulated_threads() = default;

    /// The program runs for as long as the result is kept. Releasing that waits for the program's threads.
    virtual std::shared_ptr<void> run_on_every_node(node_program program) = 0;
    /// Starts a thread on a node that runs a program, and returns the function that joins it.
    virtual std::function<void()> start_thread(data_directory::engine& node, std::function<void()> work) = 0;
    /// Returns once `done()`, or after `longest`. `done` may be empty.
    virtual void wait_until(std::function<bool()> done, std::chrono::microseconds longest) = 0;
    /// No fault moves this clock.
    virtual std::chrono::microseconds steady_time() = 0;
    /// The calling thread is about to call a step of a saga, or an undo. Its next commit is the step's, unless `step_throws`.
    virtual void before_step(std::string const& step, std::string const& key) = 0;
    virtual void step_throws() = 0;
};

}  // namespace phantomdb
