/// @file Defines `work_stopper`, by which another thread ends what a typed transaction waits for. Private to the library.
#pragma once

#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <atomic>
#include <mutex>

namespace phantomdb {

/// Thread-safe. Serves one transaction at a time, and once it has stopped, stops all later ones, too.
class work_stopper {
public:
    /// Waits for locks and statements of SQL fail with 57P01.
    void stop() noexcept {
        std::lock_guard const hold(mutex_);
        interrupt(mvcc::interrupt_reason::shutdown);
    }
    /// Makes statements and the commit throw `query_canceled`. Once a commit has begun, it applies only if that fails.
    void cancel() noexcept {
        std::lock_guard const hold(mutex_);
        is_cancelled_ = true;
        if (!is_committing_) interrupt(mvcc::interrupt_reason::user_request);
    }
    /// Throws `query_canceled` if `cancel` has taken effect.
    void check_cancelled() const {
        if (is_cancelled_) flag_.check();
    }

    /// Throws `query_canceled`, or else protects the commit from `cancel`.
    void begin_commit() {
        std::lock_guard const hold(mutex_);
        check_cancelled();
        is_committing_ = true;
    }
    void fail_commit() {
        std::lock_guard const hold(mutex_);
        is_committing_ = false;
        if (is_cancelled_) interrupt(mvcc::interrupt_reason::user_request);
    }

    /// For the transaction's own waits.
    mvcc::interrupt* flag() { return &flag_; }
    /// Who has the transaction now, and heeds a flag of its own. Null: the program has it.
    void set_borrower(transaction_companion* borrower) {
        std::lock_guard const hold(mutex_);
        borrower_ = borrower;
        if (borrower && flag_.is_raised()) borrower->terminate();
    }

    /// The flag that stops the typed statements of this thread. It is null outside of an asynchronous call.
    static inline thread_local constinit std::atomic<bool> const* statement_flag = nullptr;

private:
    void interrupt(mvcc::interrupt_reason reason) {
        flag_.raise(reason);
        if (borrower_) borrower_->terminate();
    }

    std::mutex mutex_;
    mvcc::interrupt flag_;
    transaction_companion* borrower_ = nullptr;
    std::atomic<bool> is_cancelled_{false};
    bool is_committing_ = false;
};

}  // namespace phantomdb
