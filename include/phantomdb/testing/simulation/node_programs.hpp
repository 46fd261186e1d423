/// @file Defines `node_programs`: the programs that run on every simulated node, and their threads. Private to the library.
///
/// 1. A node that is up and has the catalog gets a main thread for each program. Threads may start others.
/// 2. While a node stands still, so do its threads.
/// 3. When a node goes down, its main threads are told to return, and every call of the database throws. So its threads unwind, and
///    change nothing more.
#pragma once

#include <phantomdb/instance/simulated_threads.hpp>
#include <phantomdb/testing/simulation/actor.hpp>
#include <phantomdb/testing/simulation/group.hpp>
#include <phantomdb/testing/simulation/referee.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::testing {

class node_programs {
public:
    struct program {
        node_program code;
        bool is_stopping = false;
        int main_threads = 0;
        std::map<raft::node_id, std::weak_ptr<data_directory>> started_in{};
    };
    /// Runs an actor until it pauses.
    using resume_function = function_ref<void(actor&)>;

    node_programs(simulated_threads& waits, referee& judge) : waits_(waits), referee_(judge) {}

    bool empty() const { return programs_.empty(); }
    std::shared_ptr<program> add(node_program code) {
        return programs_.emplace_back(std::make_shared<program>(program{std::move(code)}));
    }
    /// Its main threads return soon.
    void stop(std::shared_ptr<program> const& one) {
        one->is_stopping = true;
        std::erase(programs_, one);
    }
    std::string unfinished_work(typed_node& node) const {
        for (auto const& each : programs_) {
            if (std::string work = each->code.unfinished_work(node.directory()->parts()); !work.empty()) return work;
        }
        return {};
    }

    /// For a node that has the catalog.
    void start_on(typed_node& node) {
        for (auto const& each : programs_) {
            node_life const life{&node, node.directory()};
            if (std::exchange(each->started_in[node.id()], life.directory).lock() == life.directory) continue;
            ++each->main_threads;
            start_thread(life, [this, each, life] { run_main(*each, life), --each->main_threads; });
        }
    }
    /// `parts` is the directory of another thread.
    void start_thread(data_directory::engine const& parts, std::function<void()> work) {
        auto const sibling =
            std::ranges::find(threads_, &parts, [](auto const& each) { return &each->life->directory->parts(); });
        PHANTOMDB_ASSERT(sibling != threads_.end());
        start_thread(*(*sibling)->life, std::move(work));
    }

    /// Resumes the threads that are due, beginning with one by chance. Not on a fiber.
    void take_turns(node_surroundings& around, resume_function resume) {
        if (threads_.empty()) return;
        std::size_t const count = threads_.size(), first = around.random.below(count);
        for (std::size_t i = 0; i < count; ++i) {
            actor& one = *threads_[(first + i) % count];
            bool const stands_still = one.life->node->is_paused() && !one.life->has_ended();
            if (!stands_still && one.is_due(around.now)) resume(one);
        }
        forget_ended_threads();
    }
    /// Once all nodes are down. A thread that does not end is left where it is, with its stack.
    void unwind(resume_function resume) {
        constexpr int most_rounds = 100;
        programs_.clear();
        for (int round = 0; round < most_rounds && !threads_.empty(); ++round) {
            for (std::size_t i = 0; i < threads_.size(); ++i) resume(*threads_[i]);
            forget_ended_threads();
        }
        for (auto const& each : threads_) static_cast<void>(each->fiber.release());
        threads_.clear();
    }

private:
    void start_thread(node_life life, std::function<void()> work) {
        auto self = std::make_unique<actor>();
        self->name = "node " + std::to_string(life.node->id()) + ", thread " + std::to_string(++threads_started_);
        self->life = std::move(life);
        self->fiber = std::make_unique<sim::fiber>(std::move(work));
        threads_.push_back(std::move(self));
    }
    void forget_ended_threads() {
        std::erase_if(threads_, [](auto const& each) { return each->fiber->is_done(); });
    }

    void run_main(program const& one, node_life const& life) {
        using namespace std::chrono_literals;
        auto const is_to_end = [&] { return one.is_stopping || life.has_ended(); };
        for (; !is_to_end(); waits_.wait_until(is_to_end, 100ms)) {
            try {
                return one.code.main([&] {
                    while (!is_to_end()) waits_.wait_until(is_to_end, 1h);
                });
            } catch (error const& e) {
                if (!referee::comes_of_faults(e)) return referee_.fail_by_exception("the program of a node");
            } catch (node_ended const&) {
                return;
            }
        }
    }

    simulated_threads& waits_;
    referee& referee_;
    std::vector<std::shared_ptr<program>> programs_;
    std::vector<std::unique_ptr<actor>> threads_;
    std::uint64_t threads_started_ = 0;
};

}  // namespace phantomdb::testing
