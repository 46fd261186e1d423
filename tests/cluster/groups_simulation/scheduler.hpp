/// @file Defines `scheduler`, which runs the events and the fibers of a simulation on one thread, in simulated time.
#pragma once

#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::test::groups {

/// Times are milliseconds. One scheduler serves many runs, because new fibers are expensive.
class scheduler {
    struct worker;

public:
    /// The tasks of one process. Only an event of the same domain can end their waits early.
    struct domain {
        std::vector<worker*> waiting;
        std::uint64_t paused_until = 0;
    };

    scheduler() = default;
    scheduler(scheduler const&) = delete;
    scheduler& operator=(scheduler const&) = delete;
    /// All tasks must have ended.
    ~scheduler() {
        for (worker* const idle : idle_) idle->fiber.resume();
    }

    /// Drops all events. A task starts or wakes up to `jitter_ms` late, so that others can overtake it.
    void reset(std::uint64_t seed, std::uint64_t jitter_ms) {
        events_.clear();
        now_ = last_order_ = 0;
        random_ = sim::random_source(seed);
        jitter_ms_ = jitter_ms;
    }

    std::uint64_t now() const { return now_; }
    std::size_t tasks() const { return workers_.size() - idle_.size(); }
    /// Returns how many events this run has had.
    std::uint64_t events() const { return last_order_; }

    /// `action` must not wait. `owner` is null for an event that belongs to no process.
    void after(domain* owner, std::uint64_t delay_ms, std::function<void()> action) {
        events_.push_back({now_ + delay_ms, ++last_order_, owner, std::move(action)});
        std::ranges::push_heap(events_, is_later);
    }

    void spawn(domain& owner, std::function<void()> task) {
        if (idle_.empty()) idle_.push_back(workers_.emplace_back(std::make_unique<worker>(*this)).get());
        worker* const chosen = idle_.back();
        idle_.pop_back();
        chosen->owner = &owner;
        chosen->task = std::move(task);
        after(&owner, jitter(), [this, chosen] { resume(*chosen); });
    }

    /// A task calls this. It returns once `done()`, or after `limit_ms`.
    void wait(std::function<bool()> const& done, std::uint64_t limit_ms) {
        worker* const self = running_;
        PHANTOMDB_ASSERT(self != nullptr);
        for (std::uint64_t const until = now_ + limit_ms; !done() && now_ < until;) {
            self->done = &done;
            self->owner->waiting.push_back(self);
            after(self->owner, until - now_, [self, wait = ++self->waits] {
                if (self->waits == wait) self->done = &always;
            });
            sim::fiber::pause();
        }
    }

    void sleep(std::uint64_t duration_ms) {
        wait([] { return false; }, duration_ms);
    }

    /// Runs the next event, and throws what that throws. Returns false if there is none.
    bool step() {
        if (events_.empty()) return false;
        std::ranges::pop_heap(events_, is_later);
        event next = std::move(events_.back());
        events_.pop_back();
        now_ = next.time;
        if (next.owner != nullptr && next.owner->paused_until > now_) {
            after(next.owner, next.owner->paused_until - now_, std::move(next.action));
            return true;
        }
        next.action();
        if (next.owner != nullptr) wake(*next.owner);
        return true;
    }

    /// Tests the conditions of a domain's tasks. An event calls it after changing another domain than its own.
    void wake(domain& owner) {
        std::erase_if(owner.waiting, [&](worker* const waiter) {
            if (!(*waiter->done)()) return false;
            ++waiter->waits;
            after(&owner, jitter(), [this, waiter] { resume(*waiter); });
            return true;
        });
    }

private:
    struct event {
        std::uint64_t time = 0, order = 0;
        domain* owner = nullptr;
        std::function<void()> action;
    };

    struct worker {
        explicit worker(scheduler& host) : fiber([this, &host] { host.serve(*this); }) {}

        sim::fiber fiber;
        domain* owner = nullptr;
        std::function<void()> task;
        std::function<bool()> const* done = nullptr;
        std::uint64_t waits = 0;  // The timer of an earlier wait finds that this has changed.
    };

    static constexpr auto is_later = [](event const& a, event const& b) {
        return a.time != b.time ? a.time > b.time : a.order > b.order;
    };
    static inline std::function<bool()> const always = [] { return true; };

    void serve(worker& self) {
        while (self.task) {
            std::exchange(self.task, nullptr)();
            idle_.push_back(&self);
            sim::fiber::pause();
        }
    }

    void resume(worker& next) {
        running_ = &next;
        next.fiber.resume();
        running_ = nullptr;
    }

    std::uint64_t jitter() { return jitter_ms_ != 0 && random_.chance(1, 8) ? random_.below(jitter_ms_ + 1) : 0; }

    std::vector<event> events_;
    std::vector<std::unique_ptr<worker>> workers_;
    std::vector<worker*> idle_;
    worker* running_ = nullptr;
    std::uint64_t now_ = 0, last_order_ = 0, jitter_ms_ = 0;
    sim::random_source random_;
};

}  // namespace phantomdb::test::groups
