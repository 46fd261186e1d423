/// @file Defines `check_queue`, the checks that wait for the end of a statement. A long queue spills.
#pragma once

#include <phantomdb/storage/spill/record_buffer.hpp>
#include <phantomdb/table/constraints/constraint_checks.hpp>

#include <list>
#include <memory>

namespace phantomdb::exec {

/// A `table_writer` owns it. Errors are those of `storage::spill_file`.
class check_queue {
public:
    bool empty() const { return first_.empty() && rest_ == nullptr; }
    std::size_t size() const { return first_.size() + (rest_ != nullptr ? rest_->size() - taken_ : 0); }

    void push(pending_check check, storage::spill_account* account);
    pending_check pop();

private:
    std::list<pending_check> first_;
    std::unique_ptr<storage::record_buffer> rest_;
    std::size_t taken_ = 0;
};

}  // namespace phantomdb::exec
