/// @file Defines `log_lookup`, which reads records from the middle of a WAL without loading a whole segment.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/storage/log_segment.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <algorithm>
#include <map>
#include <mutex>

namespace phantomdb::storage {

/// The log owns it, and any thread may call it. It remembers an offset for every 64 KiB that it has passed.
template <env::environment Environment>
class log_lookup {
public:
    using visitor = function_ref<bool(lsn_type, std::string_view)>;

    log_lookup(Environment& environment, segment_files<Environment>& files)
        : environment_(environment), files_(files) {}

    /// Calls `visit` with the records from `first` on until it returns false, which it must do at the last written record
    /// or earlier. Throws `data_corrupted` or `io_error`.
    void read(lsn_type first, visitor visit) {
        std::lock_guard const hold(mutex_);
        std::vector<detail::segment> const segments = files_.segments();
        offsets_.erase(offsets_.begin(), offsets_.upper_bound(segments.front().previous));
        for (std::size_t i = 0; i < segments.size(); ++i) {
            lsn_type const last = i + 1 < segments.size() ? segments[i + 1].previous : ~lsn_type{0};
            if (last >= first && !read_segment(segments[i], first, last, visit)) return;
        }
    }

private:
    static constexpr std::uint64_t window_bytes = std::uint64_t{64} << 10;

    bool read_segment(detail::segment const& segment, lsn_type first, lsn_type last, visitor visit) {
        std::string const path = files_.path_of(segment.number);
        auto const file = environment_.open(path, env::open_mode::read);
        std::uint64_t offset = detail::segment_header_bytes, window_offset = 0;
        if (auto const above = offsets_.upper_bound(first);
            above != offsets_.begin() && std::prev(above)->first > segment.previous)
            offset = std::prev(above)->second;
        auto const damage = [&] {
            return error(errc::data_corrupted,
                         "WAL file \"" + path + "\" is damaged at offset " + std::to_string(offset));
        };
        std::string window, buffer;
        auto const bytes_here = [&](std::uint64_t size) {
            if (offset + size > window_offset + window.size()) {
                if (offset + size > file.size()) throw damage();
                window_offset = offset;
                window.resize(std::max(size, window_bytes));
                window.resize(file.read_at(offset, window));
            }
            return std::string_view(window).substr(offset - window_offset);
        };
        for (lsn_type lsn = segment.previous; lsn < last;) {
            char const* const header = &bytes_here(detail::record_header_bytes).front();
            if (detail::load_identity(header) != segment.identity) throw damage();
            std::uint64_t const size = detail::record_header_bytes + codec::load_fixed<std::uint32_t>(header);
            std::uint64_t const next_offset = offset + detail::padded(size);
            lsn = codec::load_fixed<std::uint64_t>(header + 8);
            if (offset / window_bytes != next_offset / window_bytes) offsets_.emplace(lsn, offset);
            if (lsn >= first) {
                auto record = detail::parse_record(bytes_here(size), segment.identity);
                if (!record) throw damage();
                record->offset = offset;
                if (!visit(lsn, files_.sealing().open(segment, *record, buffer))) return false;
            }
            offset = next_offset;
        }
        return true;
    }

    Environment& environment_;
    segment_files<Environment>& files_;
    std::mutex mutex_;
    std::map<lsn_type, std::uint64_t> offsets_;
};

}  // namespace phantomdb::storage
