/// @file Defines `row_stream`, the lazy view that `database::stream` returns.
///
/// Operators push their rows, so the query needs a stack of its own to pause on. It runs on a thread that takes turns with
/// the reader: it fills one batch, and waits until the reader has passed the last row. Batches double from 1 to 1,024 rows.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/owned_arguments.hpp>

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <exception>
#include <iterator>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

/// Lets a producer thread and its reader run in turns. The reader owns it, and never runs while the producer does.
class producer_thread {
public:
    producer_thread() = default;
    producer_thread(producer_thread const&) = delete;
    producer_thread& operator=(producer_thread const&) = delete;
    ~producer_thread() {
        if (!thread_.joinable()) return;
        {
            std::lock_guard const hold(mutex_);
            is_abandoned_ = true;
        }
        changed_.notify_one();
        thread_.join();
    }

    /// The reader calls these three. `start` and `resume` return when the producer pauses or ends.
    template <class Produce>
    void start(Produce produce) {
        thread_ = std::thread([this, produce = std::move(produce)] {
            try {
                produce();
            } catch (...) {
                failure_ = std::current_exception();
            }
            std::lock_guard const hold(mutex_);
            has_ended_ = true;
            changed_.notify_one();
        });
        await_producer();
    }
    void resume() {
        {
            std::lock_guard const hold(mutex_);
            is_paused_ = false;
        }
        changed_.notify_one();
        await_producer();
    }
    /// Throws, once, what has ended the producer.
    void rethrow() {
        if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
    }

    /// The producer calls it. Returns false if the reader wants no more.
    bool pause() {
        std::unique_lock hold(mutex_);
        is_paused_ = true;
        changed_.notify_one();
        changed_.wait(hold, [&] { return !is_paused_ || is_abandoned_; });
        return !is_abandoned_;
    }

private:
    void await_producer() {
        std::unique_lock hold(mutex_);
        changed_.wait(hold, [&] { return is_paused_ || has_ended_; });
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    bool is_paused_ = false, has_ended_ = false, is_abandoned_ = false;
    std::exception_ptr failure_;
    std::thread thread_;
};

template <class Row>
struct stream_state {
    static constexpr std::size_t largest_batch = 1024;

    std::vector<Row> batch;
    std::size_t position = 0, wanted = 1;
    producer_thread producer;  // It is destroyed first, while the producer can still use the batch.

    /// The producer calls it. Returns false if it is to stop.
    bool add(Row&& row) {
        batch.push_back(std::move(row));
        return batch.size() < wanted || producer.pause();
    }
    /// Returns whether there is a current row. The next batch is read only now, as a view such as `take` steps past its last row.
    bool fill() {
        if (position < batch.size() || batch.empty()) return !batch.empty();
        batch.clear();
        position = 0;
        wanted = std::min(2 * wanted, largest_batch);
        producer.resume();
        if (batch.empty()) producer.rethrow();
        return !batch.empty();
    }
};

}  // namespace detail

/// The rows of a query, read on demand from the snapshot that `stream` took. It is an input view: copies share one
/// position, and one thread uses them at a time. An error of the query is thrown after the rows that came before it.
template <class Row>
class row_stream {
public:
    class iterator {
    public:
        using value_type = Row;
        using difference_type = std::ptrdiff_t;
        using iterator_category = std::input_iterator_tag;
        using pointer = Row*;
        using reference = Row&;

        iterator() = default;
        explicit iterator(detail::stream_state<Row>* state) : state_(state) {}

        Row& operator*() const { return state_->fill(), state_->batch[state_->position]; }
        Row* operator->() const { return &**this; }
        iterator& operator++() { return state_->fill(), ++state_->position, *this; }
        void operator++(int) { ++*this; }
        friend bool operator==(iterator const& at, std::default_sentinel_t) {
            return at.state_ == nullptr || !at.state_->fill();
        }

    private:
        detail::stream_state<Row>* state_ = nullptr;
    };

    row_stream() = default;
    explicit row_stream(std::shared_ptr<detail::stream_state<Row>> state) : state_(std::move(state)) {}

    iterator begin() const { return iterator(state_.get()); }
    std::default_sentinel_t end() const { return {}; }

private:
    std::shared_ptr<detail::stream_state<Row>> state_;
};

namespace detail {

template <class Schema>
struct query_streams<Schema, true> {
    template <auto const& Query, class... Arguments>
    static auto open(untyped_database const& db, Arguments const&... arguments) {
        return open<Query>(db, into_view<void>{}, arguments...);
    }
    template <auto const& Query, class View, class... Arguments>
    static auto open(untyped_database const& db, into_view<View>, Arguments const&... arguments) {
        static_assert(require_arguments<Arguments...>());
        static_assert(!query::compiled<Query>::changes, "phantomdb: a query that changes rows is run by `run`");
        using row = typename row_reader<Query, row_of<Query, Schema>, View>::row;
        auto const state = std::make_shared<stream_state<row>>();
        state->producer.start([db, &rows = *state, ... owned = owned_argument(arguments)] {
            auto const visit = [&] < auto const & Part, class... Given > (Given const&... given) {
                using reader = row_reader<Part, row_of<Query, Schema>, View>;
                if constexpr (require_query<Schema, Part, Given...>() && reader::is_sound) {
                    auto const add = [&](auto& found) {
                        return rows.add(reader::read(found)) ? exec::flow_signal::more : exec::flow_signal::stop;
                    };
                    visit_rows<Part>(db, add, given...);
                }
            };
            query::with_given<Query>(visit, owned...);
        });
        if (state->batch.empty()) state->producer.rethrow();
        return row_stream<row>(state);
    }
};

}  // namespace detail

}  // namespace phantomdb

template <class Row>
inline constexpr bool std::ranges::enable_view<phantomdb::row_stream<Row>> = true;
