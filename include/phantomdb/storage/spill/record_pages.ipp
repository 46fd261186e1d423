#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/spill/record_pages.hpp>

#include <algorithm>

namespace phantomdb::storage {

void record_pages::append(slice record) {
    if (unwritten_.size() + record.key.size() + record.value.size() + 8 > page_bytes) write_page();
    std::size_t const before = unwritten_.size();
    try {
        codec::append_bytes(unwritten_, record.key);
        codec::append_bytes(unwritten_, record.value);
    } catch (...) {
        unwritten_.resize(before);
        throw;
    }
    ++size_;
}

void record_pages::write_page() {
    if (unwritten_.empty()) return;
    pages_.push_back({size_, codec::crc32c(unwritten_), file_->write(unwritten_)});
    unwritten_.clear();
}

void record_pages::seal() {
    write_page();
    unwritten_.shrink_to_fit();
}

slice record_pages::at(std::size_t number) {
    cached_page& source = page_of(number);
    source.last_use = ++uses_;
    std::size_t const wanted = number - source.first;
    slice record;
    for (std::size_t i = std::min(wanted, source.offsets.size() - 1); i <= wanted; ++i) {
        std::string_view rest = std::string_view(source.bytes).substr(source.offsets[i]);
        if (!codec::take_bytes(rest, record.key) || !codec::take_bytes(rest, record.value)) throw_damaged_spill_file();
        if (i + 1 == source.offsets.size())
            source.offsets.push_back(static_cast<std::uint32_t>(source.bytes.size() - rest.size()));
    }
    return record;
}

record_pages::cached_page& record_pages::page_of(std::size_t number) {
    for (cached_page& candidate : cache_) {
        if (number >= candidate.first && number < candidate.end) return candidate;
    }
    if (pages_.empty() || number >= pages_.back().end) write_page();
    auto const stored = std::ranges::upper_bound(pages_, number, {}, &page::end);
    cached_page& slot = *std::ranges::min_element(cache_, {}, &cached_page::last_use);
    slot.end = 0;
    stored->extent.read(0, stored->extent.size(), slot.bytes);
    if (codec::crc32c(slot.bytes) != stored->checksum) throw_damaged_spill_file();
    slot.offsets.assign(1, 0);
    slot.first = stored == pages_.begin() ? 0 : std::prev(stored)->end;
    slot.end = stored->end;
    return slot;
}

}  // namespace phantomdb::storage
