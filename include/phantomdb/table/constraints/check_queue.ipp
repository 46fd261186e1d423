#pragma once

#include <phantomdb/table/constraints/check_queue.hpp>

namespace phantomdb::exec {

void check_queue::push(pending_check check, storage::spill_account* account) {
    if (rest_ == nullptr && first_.size() < 64) return first_.push_back(std::move(check));
    if (rest_ == nullptr) rest_ = std::make_unique<storage::record_buffer>(account, 1);
    rest_->append(check.packed());
}

pending_check check_queue::pop() {
    pending_check check;
    if (!first_.empty()) {
        check = std::move(first_.front());
        first_.pop_front();
        return check;
    }
    check = pending_check::unpack(rest_->at(taken_++));
    if (taken_ == rest_->size()) {
        rest_.reset();
        taken_ = 0;
    }
    return check;
}

}  // namespace phantomdb::exec
