/// @file Defines `scheduler`: the time, the randomness and the fibers of one simulated run, and `run_report`, what came of it.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/sim/random.hpp>

#include <array>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <iterator>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::test::subscriptions {

/// What has to happen in some run, or the runs prove little.
#define PHANTOMDB_EVENTS(X) \
    X(ring, "three regions follow each other in a ring") \
    X(mesh, "three regions follow each other in a mesh") \
    X(commit, "a client's transaction is acknowledged") \
    X(unknown_done, "a client's commit of unknown outcome was done") \
    X(unknown_not_done, "a client's commit of unknown outcome was not done") \
    X(subscriber_unknown, "a subscriber's commit has an unknown outcome") \
    X(subscriber_deposed, "a subscriber finds that its node leads no more") \
    X(leader_killed, "a leader is killed or loses power") \
    X(region_cut_off, "a region is cut off") \
    X(region_down, "a region is down") \
    X(region_restored, "a region is restored from a backup, and loses transactions") \
    X(wrong_clock, "a clock is set wrong") \
    X(change_from_future, "a change from the future holds a subscription up") \
    X(no_reply, "a request gets no reply in time") \
    X(stale_reply, "a reply comes late or twice") \
    X(follower_publishes, "a node that does not lead answers a subscriber") \
    X(copy_in_pieces, "a table is copied in pieces") \
    X(second_copy, "a table is copied again, as its changes are gone") \
    X(cut_transaction, "a transaction comes in several replies") \
    X(wholeness_checked, "transactions are found whole on a subscriber") \
    X(conflict, "two regions replace the same version of a row") \
    X(merge, "a merged row is sent") \
    X(merge_of_merges, "a merged row has been merged again") \
    X(key_change, "a primary key changes") \
    X(truncation, "a table is truncated") \
    X(rejection, "a row is rejected")

enum class event : std::uint8_t {
#define X(name, text) name,
    PHANTOMDB_EVENTS(X)
#undef X
};
inline constexpr std::string_view event_texts[]{
#define X(name, text) text,
    PHANTOMDB_EVENTS(X)
#undef X
};
#undef PHANTOMDB_EVENTS

/// The promises that a run can find broken.
enum class promise : std::uint8_t {
    no_errors,
    equality,
    newest,
    amounts,
    unions,
    durability,
    wholeness,
    rejections,
    silence
};

struct run_report {
    std::map<promise, std::string> broken;  ///< the first finding of each
    std::array<std::uint64_t, std::size(event_texts)> events{};
    std::uint64_t digest = 0;  ///< of all that was sent and committed
};

/// Time is in milliseconds. All waits end at once after `finish`, so every fiber has to look at `is_over` in its loops.
class scheduler {
public:
    static constexpr std::uint64_t step_ms = 2, for_ever = std::uint64_t{1} << 40;

    scheduler(std::uint64_t seed, bool tells) : random(sim::mix(seed, 7)), tells_(tells) {}

    std::uint64_t now() const { return now_; }
    bool is_over() const { return is_over_; }

    void spawn(std::function<void()> work) {
        tasks_.emplace_back([this, work = std::move(work)] {
            try {
                work();
            } catch (error const& e) {
                if (!is_over_) fail(promise::no_errors, std::string(e.code.view()) + ": " + e.message);
            } catch (std::exception const& e) {
                fail(promise::no_errors, e.what());
            }
        });
    }
    /// On a fiber: lets the others run until `is_done()` or for `limit`. `is_done` is called off the fiber.
    void wait(std::function<bool()> is_done, std::uint64_t limit = for_ever) {
        if (is_over_) return;
        running_->is_ready = std::move(is_done);
        running_->wakes_at = now_ + limit;
        cancellable const none(nullptr);  // the flag belongs to the thread, so it must not stay while others run
        sim::fiber::pause();
    }
    void sleep(std::uint64_t time) { wait({}, time); }
    std::uint64_t between(std::uint64_t least, std::uint64_t most) { return least + random.below(most - least + 1); }

    /// The time that the running fiber's last commit was stamped with, whatever became of it.
    std::uint64_t& last_stamp() { return running_->last_stamp; }

    void step() {
        now_ += step_ms;
        for (auto at = tasks_.begin(); at != tasks_.end();) {
            running_ = &*at;
            if (is_over_ || at->wakes_at <= now_ || (at->is_ready && at->is_ready())) at->fiber.resume();
            at = at->fiber.is_done() ? tasks_.erase(at) : std::next(at);
        }
    }
    void finish() {
        is_over_ = true;
        while (!tasks_.empty()) step();
    }

    void count(event what) { ++report.events[static_cast<std::size_t>(what)]; }
    void note(std::uint64_t fact) { report.digest = sim::mix(report.digest ^ fact, now_); }
    void fail(promise which, std::string const& finding) {
        if (report.broken.try_emplace(which, finding).second) tell("BROKEN: " + finding);
    }
    bool tells() const { return tells_; }
    void tell(std::string const& line) const {
        if (tells_) std::printf("%6s  %s\n", std::to_string(now_).c_str(), line.c_str());
    }

    sim::random_source random;
    run_report report;

private:
    struct task {
        explicit task(std::function<void()> work) : fiber(std::move(work)) {}

        sim::fiber fiber;
        std::function<bool()> is_ready;
        std::uint64_t wakes_at = 0, last_stamp = 0;
    };

    std::list<task> tasks_;
    task* running_ = nullptr;
    std::uint64_t now_ = 0;
    bool tells_, is_over_ = false;
};

}  // namespace phantomdb::test::subscriptions
