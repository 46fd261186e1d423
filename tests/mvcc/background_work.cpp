#include "support/catch.hpp"

#include <phantomdb/mvcc/background_work.hpp>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::mvcc;

TEST_CASE("what had failed is told to work again by its own name") {
    std::mutex mutex;
    std::condition_variable told;
    std::vector<background_event> events;
    bool sync_fails = true, checkpoint_fails = true;
    background_work::duties duties;
    auto const unless = [&](bool const& fails) {
        std::lock_guard const hold(mutex);
        if (fails) throw error(errc::io_error, "the disk does not answer");
    };
    duties.sync = [&] { unless(sync_fails); };
    duties.checkpoint = [&](bool, bool) {
        unless(checkpoint_fails);
        return true;
    };
    duties.put_off_checkpoint = [] {};
    duties.is_refusing = [] { return false; };
    background_work work(
        duties,
        [&](background_event const& event) {
            std::lock_guard const hold(mutex);
            events.push_back(event);
            told.notify_all();
        },
        std::chrono::milliseconds(1));
    work.owe_sync();
    work.start();

    std::unique_lock hold(mutex);
    auto const saw = [&](background_task task, bool failure) {
        return told.wait_for(hold, std::chrono::seconds(60), [&] {
            return std::any_of(events.begin(), events.end(), [&](background_event const& event) {
                return event.task == task && event.failure.has_value() == failure;
            });
        });
    };
    REQUIRE(saw(background_task::log_sync, true));
    REQUIRE(saw(background_task::checkpoint, true));  // tried in place of the sync
    REQUIRE(std::all_of(events.begin(), events.end(), [](auto const& event) { return event.failure.has_value(); }));
    checkpoint_fails = false;
    REQUIRE(saw(background_task::log_sync, false));
    REQUIRE(saw(background_task::checkpoint, false));
    hold.unlock();
    work.stop();
}
