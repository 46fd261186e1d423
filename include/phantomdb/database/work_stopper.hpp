/// @file Defines `work_stopper`, by which another thread ends what a typed transaction waits for. Private to the library.
#pragma once

#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <mutex>

namespace phantomdb {

/// Thread-safe. Serves one transaction at a time, and once it has stopped, stops all later ones, too.
class work_stopper {
public:
    /// Waits for locks and statements of SQL fail with 57P01.
    void stop() noexcept {
        std::lock_guard const hold(mutex_);
        flag_.raise(mvcc::interrupt_reason::shutdown);
        if (borrower_) borrower_->terminate();
    }
    /// For the transaction's own waits.
    mvcc::interrupt* flag() { return &flag_; }
    /// Who has the transaction now, and heeds a flag of its own. Null: the program has it.
    void set_borrower(transaction_companion* borrower) {
        std::lock_guard const hold(mutex_);
        borrower_ = borrower;
        if (borrower && flag_.is_raised()) borrower->terminate();
    }

private:
    std::mutex mutex_;
    mvcc::interrupt flag_;
    transaction_companion* borrower_ = nullptr;
};

}  // namespace phantomdb
