/// @file Defines `segment_writer`, which appends to one group's part of a cluster's WAL archive. Private to the library.
#pragma once

#include <phantomdb/instance/archive/files.hpp>
#include <phantomdb/instance/archive/groups/group_archive.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::log_archive {

class segment_writer final : public entry_writer {
public:
    segment_writer(std::string folder_of_group, std::uint64_t node, archive_position start)
        : folder_(std::move(folder_of_group)), node_(node), position_(start) {
        env::create_own_directory(environment_, folder_);
        env::create_own_directory(environment_, env::join(folder_, "positions"));
    }

    archive_position const& position() const override { return position_; }

    void add(std::string_view batch) override {
        constexpr std::size_t buffer_bytes = std::size_t{1} << 20;
        if (!file_ || size_ + pending_.size() >= segment_bytes) begin_segment();
        position_.advance(batch);
        codec::append_fixed(pending_, static_cast<std::uint32_t>(batch.size()));
        codec::append_fixed(pending_, position_.checksum);
        pending_.append(batch);
        is_synced_ = false;
        if (pending_.size() >= buffer_bytes) write_pending();
    }

    /// Makes the entries durable, and then tells the other nodes.
    void sync() override {
        if (is_synced_) return;
        write_pending();
        file_->sync();
        if (!environment_.exists(path_)) throw error(errc::undefined_file, "archive file \"" + path_ + "\" is gone");
        std::string const positions = env::join(folder_, "positions");
        auto file = environment_.open(env::join(positions, std::to_string(node_)), env::open_mode::write);
        bool const is_new = file.size() == 0;
        file.write_at(0, position_.bytes());
        file.sync();
        if (is_new) environment_.sync_directory(positions);
        is_synced_ = true;
    }

private:
    /// A file with this name can only be left from an attempt that failed, because the archive ends before it.
    void begin_segment() {
        sync();
        position_.segment = position_.lsn + 1;
        path_ = env::join(folder_, group_segment_name(position_.segment, node_));
        file_ = environment_.open(path_, env::open_mode::create);
        environment_.sync_directory(folder_);
        size_ = 0;
        pending_ = position_.bytes();
    }
    void write_pending() {
        file_->write_at(size_, pending_);
        size_ += std::exchange(pending_, {}).size();
    }

    env::native environment_;
    std::string const folder_;
    std::uint64_t const node_;
    archive_position position_;
    std::string path_, pending_;
    std::optional<env::native::file_type> file_;
    std::uint64_t size_ = 0;
    bool is_synced_ = true;
};

}  // namespace phantomdb::log_archive
