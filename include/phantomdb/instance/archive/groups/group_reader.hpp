/// @file Defines `group_reader`, which reads one group's log from a cluster's WAL archive. Private to the library.
#pragma once

#include <phantomdb/instance/archive/groups/group_archive.hpp>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::log_archive {

/// Reads the entries of one segment, and keeps one of them and a small buffer in memory.
class segment_cursor {
public:
    /// Returns null if the header is damaged.
    static std::unique_ptr<segment_cursor> open(std::string const& path) {
        auto file = env::native().open(path, env::open_mode::read);
        auto const header = archive_position::read(file);
        return header ? std::make_unique<segment_cursor>(std::move(file), *header) : nullptr;
    }
    segment_cursor(env::native::file_type file, archive_position header)
        : file_(std::move(file)), size_(file_.size()), position_(header) {}

    archive_position const& position() const { return position_; }
    std::string_view batch() const { return batch_; }
    std::optional<instant> mark() const { return mark_; }

    /// Returns false unless a sound entry follows.
    bool next() {
        std::string_view const header = bytes_at(offset_, entry_header_bytes);
        if (header.size() != entry_header_bytes) return false;
        std::size_t const length = codec::load_fixed<std::uint32_t>(&header.front());
        auto const checksum = codec::load_fixed<std::uint32_t>(header.data() + sizeof(std::uint32_t));
        batch_ = bytes_at(offset_ + entry_header_bytes, length);
        if (batch_.size() != length || entry_checksum(position_.lsn + 1, batch_) != checksum) return false;
        mark_ = position_.advance(batch_);
        offset_ += entry_header_bytes + length;
        return true;
    }

private:
    std::string_view bytes_at(std::uint64_t offset, std::size_t length) {
        constexpr std::size_t buffer_bytes = std::size_t{128} << 10;
        if (offset + length > size_) return {};
        if (offset < buffer_offset_ || offset + length > buffer_offset_ + buffer_.size()) {
            buffer_ = std::string(std::max(length, buffer_bytes), '\0');
            buffer_.resize(file_.read_at(offset, buffer_));
            buffer_offset_ = offset;
        }
        return std::string_view(buffer_).substr(offset - buffer_offset_, length);
    }

    env::native::file_type file_;
    std::uint64_t size_;
    archive_position position_;
    std::uint64_t offset_ = archive_position::stored_bytes, buffer_offset_ = 0;
    std::string buffer_;
    std::string_view batch_;
    std::optional<instant> mark_;
};

/// Joins the segments of all nodes, up to where the archive ended when it was made. Throws `io_error`.
class group_reader final : public entry_reader {
public:
    /// Starts at the last segment whose header `is_early_enough`, or else at the first one.
    group_reader(std::string folder_of_group, std::function<bool(archive_position const&)> const& is_early_enough)
        : folder_(std::move(folder_of_group)) {
        auto const end = read_archive_end(folder_);
        if (!end) return;
        end_ = end->position.lsn;
        std::size_t const number_end = storage::detail::segment_name(0).size();
        for (std::string& name : env::native().list(folder_)) {
            std::string const head = name.substr(0, number_end);
            if (!storage::detail::is_numbered(head, storage::detail::segment_prefix)) continue;
            if (storage::lsn_type const first = storage::detail::number_of(head); first <= end_)
                segments_.emplace_back(first, std::move(name));
        }
        std::ranges::sort(segments_);
        for (auto const& [first, name] : segments_ | std::views::reverse) {
            auto cursor = segment_cursor::open(env::join(folder_, name));
            if (cursor == nullptr) continue;
            position_ = cursor->position();
            cursor_ = std::move(cursor);
            if (is_early_enough(position_)) break;
        }
    }

    archive_position const& position() const override { return position_; }
    std::string_view batch() const override { return cursor_->batch(); }
    std::optional<instant> mark() const override { return cursor_->mark(); }
    storage::lsn_type last_lsn() const override { return end_; }
    std::string const& folder() const override { return folder_; }

    bool next() override {
        if (is_at_end() || cursor_ == nullptr || (!cursor_->next() && !change_segment())) return false;
        position_ = cursor_->position();
        return true;
    }

private:
    /// Finds another segment that has the next entry, and the same entry before it.
    bool change_segment() {
        constexpr int most_candidates = 16;  // Only segments that were written at the same time overlap.
        auto const is_candidate = [&](auto const& segment) { return segment.first <= position_.lsn + 1; };
        auto candidate = std::ranges::partition_point(segments_, is_candidate);
        for (int tried = 0; candidate != segments_.begin() && tried < most_candidates; ++tried) {
            auto cursor = segment_cursor::open(env::join(folder_, (--candidate)->second));
            while (cursor != nullptr && cursor->position().lsn < position_.lsn && cursor->next()) {
            }
            if (cursor == nullptr || cursor->position().lsn != position_.lsn) continue;
            std::uint32_t const checksum = cursor->position().checksum;
            if ((checksum != position_.checksum && checksum != 0 && position_.checksum != 0) || !cursor->next())
                continue;
            cursor_ = std::move(cursor);
            return true;
        }
        return false;
    }

    std::string folder_;
    storage::lsn_type end_ = 0;
    std::vector<std::pair<storage::lsn_type, std::string>> segments_;
    std::unique_ptr<segment_cursor> cursor_;
    archive_position position_;
};

}  // namespace phantomdb::log_archive
