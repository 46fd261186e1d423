/// @file Defines `morsel_exchange`, which hands out morsels and returns their results in the order of the morsels.
///
/// The *head* is the first morsel whose results the leader has not yet taken completely. While too many bytes are queued,
/// only the head's thread continues. So the memory is bounded, and some thread always makes progress.
#pragma once

#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/exec/vector/join/column_store.hpp>

#include <atomic>
#include <condition_variable>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// A part of the results of a morsel.
struct morsel_batch {
    std::unique_ptr<column_store> rows;  ///< It may be null.
    bool is_last = false;
    std::exception_ptr failure{};               ///< It follows the rows.
    std::vector<operator_counters> counters{};  ///< Only the last batch has them.
};

/// Lives for one parallel run. Workers call `wait_and_claim` and `add_and_wait`. The leader never blocks in those, since
/// it is the thread that makes room.
class morsel_exchange {
public:
    morsel_exchange(std::size_t morsels, std::size_t most_bytes) : queues_(morsels), most_bytes_(most_bytes) {}

    /// These two return the next morsel, or nothing if there is none.
    std::optional<std::size_t> claim();
    std::optional<std::size_t> wait_and_claim();

    /// The last batch of a morsel is added without an allocation, so it can report that memory has run out.
    void add(std::size_t morsel, morsel_batch batch);
    void add_and_wait(std::size_t morsel, morsel_batch batch);

    /// Returns the head's next batch. If there is none yet and it `may_wait`, it waits for some milliseconds.
    std::optional<morsel_batch> take(bool may_wait);
    /// Only the leader may call it.
    std::size_t head() const { return head_; }
    bool is_full() const { return queued_bytes_ > most_bytes_; }

    /// Ends all waits. The flag also cancels the workers.
    void stop();
    std::atomic<bool> const& stop_flag() const { return is_stopped_; }

private:
    struct queue {
        std::vector<morsel_batch> batches;
        std::optional<morsel_batch> last;
        std::size_t bytes = 0;
    };
    static std::size_t bytes_of(morsel_batch const& batch) { return batch.rows ? batch.rows->peak_bytes() : 0; }

    std::mutex mutex_;
    std::condition_variable has_batch_, has_room_;
    std::vector<queue> queues_;
    std::size_t const most_bytes_;
    std::size_t head_ = 0;
    std::atomic<std::size_t> claimed_{0}, queued_bytes_{0};
    std::atomic<bool> is_stopped_{false};
};

}  // namespace phantomdb::exec
