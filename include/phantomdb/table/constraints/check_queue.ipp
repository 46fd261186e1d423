#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/table/constraints/check_queue.hpp>

namespace phantomdb::exec {

void check_queue::push(pending_check check, storage::spill_account* account) {
    if (rest_ == nullptr && first_.size() < 64) return first_.push_back(std::move(check));
    if (rest_ == nullptr) rest_ = std::make_unique<storage::record_buffer>(account, 1);
    std::string record{static_cast<char>(check.what), static_cast<char>(check.removed)};
    codec::append_fixed(record, check.table);
    for (std::string const* const text : {&check.foreign_key, &check.bytes, &check.next})
        codec::append_bytes(record, *text);
    rest_->append(record);
}

pending_check check_queue::pop() {
    pending_check check;
    if (!first_.empty()) {
        check = std::move(first_.front());
        first_.pop_front();
        return check;
    }
    std::string_view record = rest_->at(taken_++);
    check.what = static_cast<pending_check::kind>(record[0]);
    check.removed = record[1] != 0;
    check.table = codec::load_fixed<schema::object_id>(&record[2]);
    record.remove_prefix(2 + sizeof check.table);
    for (std::string* const text : {&check.foreign_key, &check.bytes, &check.next}) {
        std::string_view bytes;
        codec::take_bytes(record, bytes);
        *text = bytes;
    }
    if (taken_ == rest_->size()) {
        rest_.reset();
        taken_ = 0;
    }
    return check;
}

}  // namespace phantomdb::exec
