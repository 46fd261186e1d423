#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/formats/spool.hpp>

#include <atomic>
#include <utility>

namespace phantomdb::formats {
namespace {

/// Holds the bytes of a small spool in memory, and counts them against the budget of the process.
class spool_in_memory {
public:
    explicit spool_in_memory(std::string_view bytes) : bytes_(bytes) { total_bytes() += bytes_.size(); }
    ~spool_in_memory() { total_bytes() -= bytes_.size(); }
    spool_in_memory(spool_in_memory const&) = delete;
    spool_in_memory& operator=(spool_in_memory const&) = delete;

    static bool has_room_for(std::size_t size) { return size == 0 || total_bytes() + size <= budget_bytes; }
    std::string_view bytes() const { return bytes_; }

private:
    static constexpr std::size_t budget_bytes = std::size_t{8} << 20;

    static std::atomic<std::size_t>& total_bytes() {
        static std::atomic<std::size_t> total{0};
        return total;
    }

    std::string bytes_;
};

/// Holds many small spools in one file with one mapping, and vanishes with the last of them.
/// Only the thread that has created it appends to it.
class shared_spool_file {
public:
    explicit shared_spool_file(env::temporary_file file) : mapping_(file.map(capacity_bytes)), file_(std::move(file)) {}

    /// Returns null if no file can be created.
    static std::shared_ptr<shared_spool_file> with_room_for(std::size_t size) {
        auto& latest = per_thread<std::weak_ptr<shared_spool_file>>();
        auto shared = latest.lock();
        if (shared && shared->file_ && shared->file_->is_of_this_process() &&
            shared->file_->size() + alignment + size <= capacity_bytes)
            return shared;
        if (shared) shared->file_.reset();
        auto file = env::temporary_file::create();
        if (!file) return nullptr;
        shared = std::make_shared<shared_spool_file>(std::move(*file));
        latest = shared;
        return shared;
    }

    std::string_view append(std::string_view bytes) {
        env::temporary_file& file = file_.value();
        // SQLite reads its pages in place, and expects them to be aligned.
        file.append(std::string((alignment - file.size() % alignment) % alignment, '\0'));
        file.append(bytes);
        return mapping_.bytes().substr(file.size() - bytes.size(), bytes.size());
    }

private:
    static constexpr std::size_t capacity_bytes = std::size_t{16} << 20, alignment = 16;

    env::file_mapping mapping_;
    std::optional<env::temporary_file> file_;  ///< It is closed when it is full.
};

}  // namespace

std::string_view spool::finish() {
    if (owner_) return finished_;
    if (file_) {
        file_->append(buffer_);
        auto const mapping = std::make_shared<env::file_mapping>(file_->map(size_));
        finished_ = mapping->bytes();
        owner_ = mapping;
        file_.reset();
    } else if (size_ > buffer_bytes) {
        auto const bytes = std::make_shared<std::string>(std::move(buffer_));
        finished_ = *bytes;
        owner_ = bytes;
    } else if (auto const shared =
                   spool_in_memory::has_room_for(size_) ? nullptr : shared_spool_file::with_room_for(size_)) {
        finished_ = shared->append(buffer_);
        owner_ = shared;
    } else {
        auto const memory = std::make_shared<spool_in_memory>(buffer_);
        finished_ = memory->bytes();
        owner_ = memory;
    }
    std::string().swap(buffer_);
    return finished_;
}

}  // namespace phantomdb::formats
