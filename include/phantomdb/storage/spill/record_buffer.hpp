/// @file Defines `record_buffer`, a numbered list of byte strings that continues in a spill file when memory runs out.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>
#include <phantomdb/storage/spill/record_pages.hpp>

namespace phantomdb::storage {

/// One thread at a time may use it. The account must outlive it. Errors are those of `spill_file`.
class record_buffer {
public:
    /// `readers` is the number of positions that are read in turns.
    explicit record_buffer(spill_account* account, std::size_t readers = 4)
        : account_(account), readers_(readers), grant_(account) {}

    std::size_t size() const { return resident_.size() + (spilled_ != nullptr ? spilled_->size() : 0); }

    void append(std::string_view record) {
        // The list has up to three times its size while it grows.
        std::size_t const bytes = resident_bytes_ + record.size() + 8 + 3 * sizeof(std::string_view);
        if (spilled_ != nullptr || !grant_.covers(bytes)) return spill(record);
        resident_.push_back(memory_.copy(record));
        resident_bytes_ = bytes;
    }

    /// A resident record is valid until `clear`. Any other is valid for as many further calls as there are readers.
    std::string_view at(std::size_t number) {
        return is_resident(number) ? resident_[number] : spilled_->at(number - resident_.size()).value;
    }
    bool is_resident(std::size_t number) const { return number < resident_.size(); }

    void clear() {
        resident_.clear();
        memory_.reset();
        resident_bytes_ = 0;
        spilled_.reset();
    }

private:
    [[gnu::noinline]] void spill(std::string_view record) {
        if (file_ == nullptr) file_ = std::make_shared<spill_file>(*account_);
        if (spilled_ == nullptr) spilled_ = std::make_unique<record_pages>(file_, readers_ + 1);
        spilled_->append({{}, record});
    }

    spill_account* account_;
    std::size_t readers_, resident_bytes_ = 0;
    memory_grant grant_;
    arena memory_;
    std::vector<std::string_view> resident_;
    std::shared_ptr<spill_file> file_;
    std::unique_ptr<record_pages> spilled_;
};

}  // namespace phantomdb::storage
