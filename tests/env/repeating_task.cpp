#include <phantomdb/env/repeating_task.hpp>

#include "support/catch.hpp"

#include <future>
#include <memory>
#include <thread>
#include <vector>

using namespace phantomdb;
using namespace std::chrono_literals;

TEST_CASE("repeating_task: each round chooses the next pause, and a stop ends that pause") {
    std::promise<void> third_round;
    int rounds = 0;
    env::repeating_task task;
    task.start(1ms, [&]() -> std::chrono::milliseconds {
        if (++rounds < 3) return 1ms;
        third_round.set_value();
        return 24h;
    });
    third_round.get_future().wait();
    task.stop();
    CHECK(rounds == 3);
}

TEST_CASE("repeating_task: only a task without a first pause runs a round before its last one") {
    bool const has_first_pause = GENERATE(false, true);
    std::vector<bool> rounds;
    {
        env::repeating_task task;
        task.start_with_last_round(has_first_pause ? 24h : 0h, [&](bool is_last) {
            rounds.push_back(is_last);
            return 24h;
        });
    }
    CHECK(rounds == (has_first_pause ? std::vector{true} : std::vector{false, true}));
}

TEST_CASE("repeating_task: it starts once, and never after a stop") {
    env::repeating_task task;
    CHECK(task.can_start());
    SECTION("started") {
        task.start(24h, [] { return 24h; });
    }
    SECTION("stopped") { task.request_stop(); }
    CHECK_FALSE(task.can_start());
    bool has_run = false;
    task.start(0ms, [&] {
        has_run = true;
        return 24h;
    });
    task.stop();
    CHECK_FALSE(has_run);
}

TEST_CASE("repeating_task: a round sees the stop, and the thread destroys the work before the stop returns") {
    std::thread::id worker, destroyer;
    auto const note_thread = [](std::thread::id* id) { *id = std::this_thread::get_id(); };
    std::unique_ptr<std::thread::id, decltype(note_thread)> state(&destroyer, note_thread);
    env::repeating_task task;
    task.start(0ms, [&, state = std::move(state)] {
        note_thread(&worker);
        while (!task.is_stopping()) std::this_thread::sleep_for(1ms);
        return 0ms;
    });
    task.stop();
    CHECK(worker != std::this_thread::get_id());
    CHECK(destroyer == worker);
}
