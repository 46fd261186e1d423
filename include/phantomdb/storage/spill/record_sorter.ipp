#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/prefetch.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/spill/record_pages.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <numeric>
#include <tuple>

namespace phantomdb::storage {

namespace {

constexpr std::size_t sort_digit_bytes = 7, sort_header_bytes = 8, sort_prefetch_distance = 8;

/// Returns the first seven bytes of `key`, followed by its length up to eight. Equal results mean equal keys unless
/// that length is eight.
std::uint64_t sort_digits(std::string_view key) {
    if (key.size() > sort_digit_bytes)
        return (codec::reverse_bytes(codec::load_fixed<std::uint64_t>(&key.front())) & ~std::uint64_t{255}) | 8;
    std::uint64_t digits = key.size();
    for (std::size_t i = 0; i < key.size(); ++i)
        digits |= std::uint64_t{static_cast<unsigned char>(key[i])} << (56 - 8 * i);
    return digits;
}

bool has_more_digits(std::uint64_t digits) { return (digits & 255) > sort_digit_bytes; }

}  // namespace

/// Merges runs that are not empty. Among equal keys, that of the earlier run comes first.
class run_merger {
public:
    explicit run_merger(std::span<record_pages> runs = {}) : readers_(runs.size()) {
        heap_.reserve(runs.size());
        for (std::size_t i = 0; i < runs.size(); ++i) {
            readers_[i] = {&runs[i], 0, runs[i].at(0)};
            heap_.push_back({sort_digits(readers_[i].record.key), &readers_[i]});
        }
        std::sort(heap_.begin(), heap_.end());
    }

    bool next(slice& record) {
        if (std::exchange(has_started_, true) && !heap_.empty()) advance();
        if (!heap_.empty()) record = heap_.front().source->record;
        return !heap_.empty();
    }

private:
    struct reader {
        record_pages* run = nullptr;
        std::size_t position = 0;
        slice record;
    };
    struct head {
        std::uint64_t digits;
        reader* source;

        bool operator<(head const& other) const {
            if (digits != other.digits) return digits < other.digits;
            int const order = has_more_digits(digits) ? source->record.key.compare(other.source->record.key) : 0;
            return order != 0 ? order < 0 : source < other.source;
        }
    };

    void advance() {
        pace_.step(32);
        head top = heap_.front();
        if (reader& source = *top.source; ++source.position < source.run->size()) {
            source.record = source.run->at(source.position);
            top.digits = sort_digits(source.record.key);
        } else {
            top = heap_.back();
            heap_.pop_back();
            if (heap_.empty()) return;
        }
        std::size_t hole = 0;
        for (std::size_t child = 1; child < heap_.size(); child = 2 * hole + 1) {
            if (child + 1 < heap_.size()) child += heap_[child + 1] < heap_[child] ? 1 : 0;
            if (top < heap_[child]) break;
            heap_[hole] = heap_[child];
            hole = child;
        }
        heap_[hole] = top;
    }

    std::vector<reader> readers_;
    std::vector<head> heap_;
    bool has_started_ = false;
    long_loop pace_;
};

class record_sorter::sorted_runs {
public:
    explicit sorted_runs(spill_account& account) : file_(std::make_shared<spill_file>(account)) {}

    void begin_run() { runs_.emplace_back(file_, 1); }
    void append(slice record) {
        page_bytes_ = std::max(page_bytes_, record.key.size() + record.value.size());
        runs_.back().append(record);
    }
    void end_run() { runs_.back().seal(); }

    void begin_reading(memory_grant& grant) {
        std::size_t fan_in = runs_.size();
        while (fan_in > 8 && !grant.covers(fan_in * (page_bytes_ + page_bytes_ / 2))) fan_in = (fan_in + 1) / 2;
        while (runs_.size() > fan_in) merge_pass(fan_in);
        merger_ = run_merger(runs_);
    }
    bool next(slice& record) { return merger_.next(record); }

private:
    void merge_pass(std::size_t fan_in) {
        std::vector<record_pages> inputs = std::exchange(runs_, {});
        for (std::size_t first = 0; first < inputs.size(); first += fan_in) {
            auto const group = std::span(inputs).subspan(first, std::min(fan_in, inputs.size() - first));
            run_merger merger(group);
            begin_run();
            for (slice record; merger.next(record);) append(record);
            end_run();
            for (record_pages& run : group) run = record_pages(nullptr, 0);
        }
    }

    std::shared_ptr<spill_file> file_;
    std::vector<record_pages> runs_;
    std::size_t page_bytes_ = record_pages::page_bytes;
    run_merger merger_;
};

record_sorter::record_sorter(spill_account* account, std::int64_t wanted, env::worker_quota workers)
    : account_(account), workers_(workers), grant_(account), wanted_(static_cast<std::uint64_t>(wanted)) {}

record_sorter::~record_sorter() = default;

slice record_sorter::record_at(char const* place) {
    std::size_t const key_bytes = codec::load_fixed<std::uint32_t>(place);
    char const* const key = place + sort_header_bytes;
    return {{key, key_bytes}, {key + key_bytes, codec::load_fixed<std::uint32_t>(place + 4)}};
}

void record_sorter::add(std::string_view key, std::string_view value) {
    if (key.size() + value.size() > INT32_MAX) raise(errc::program_limit_exceeded, "row is too big to be sorted");
    store({key, value});
    if (entries_.size() / 2 > wanted_ && entries_.size() > 1024) drop_unwanted();
    if (!grant_.covers(resident_bytes_) && resident_bytes_ >= least_run_bytes(spilled_bytes_)) write_run();
}

void record_sorter::store(slice record) {
    std::size_t const bytes = sort_header_bytes + record.key.size() + record.value.size();
    if (block_used_ + bytes > block_bytes_) {
        resident_bytes_ += block_bytes_ - block_used_;
        block_bytes_ = std::max(bytes, std::clamp<std::size_t>(4 * block_bytes_, 1000, std::size_t{256} << 10));
        blocks_.push_back(std::make_unique_for_overwrite<char[]>(block_bytes_));
        block_used_ = 0;
    }
    char* const place = blocks_.back().get() + block_used_;
    codec::store_fixed(place, static_cast<std::uint32_t>(record.key.size()));
    codec::store_fixed(place + 4, static_cast<std::uint32_t>(record.value.size()));
    std::copy(record.value.begin(), record.value.end(),
              std::copy(record.key.begin(), record.key.end(), place + sort_header_bytes));
    entries_.push_back({sort_digits(record.key), static_cast<std::uint32_t>(blocks_.size() - 1),
                        static_cast<std::uint32_t>(block_used_)});
    block_used_ += bytes;
    resident_bytes_ += bytes + 3 * sizeof(entry);  // The list has spare capacity, and the radix sort needs a copy.
}

void record_sorter::sort_by_digits(std::span<entry> entries, std::vector<entry>& scratch) {
    auto const precedes = [](entry const& a, entry const& b) {
        if (a.digits != b.digits) return a.digits < b.digits;
        return a.block != b.block ? a.block < b.block : a.offset < b.offset;
    };
    if (std::is_sorted(entries.begin(), entries.end(), precedes)) return;
    if (entries.size() < 128) return std::sort(entries.begin(), entries.end(), precedes);
    std::uint64_t varying = 0;
    for (entry const& item : entries) varying |= item.digits ^ entries.front().digits;
    if (scratch.size() < entries.size()) scratch.resize(entries.size());
    std::span<entry> from = entries, to = std::span(scratch).first(entries.size());
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((varying >> shift & 255) == 0) continue;
        check_cancelled();
        std::array<std::size_t, 256> places{};
        for (entry const& item : from) ++places[item.digits >> shift & 255];
        for (std::size_t sum = 0; std::size_t& place : places) sum += std::exchange(place, sum);
        for (entry const& item : from) to[places[item.digits >> shift & 255]++] = item;
        std::swap(from, to);
    }
    if (from.data() != entries.data()) std::copy(from.begin(), from.end(), entries.begin());
}

std::vector<std::size_t> record_sorter::partition(std::size_t threads) {
    constexpr std::size_t samples_per_range = 64, entries_per_task = 1U << 14;
    std::size_t const ranges = std::min<std::size_t>(4 * threads, 128), count = entries_.size();
    std::vector<std::string_view> samples, splitters;
    for (std::size_t i = 0, wanted = ranges * samples_per_range; i < wanted; ++i)
        samples.push_back(record_of(entries_[count * i / wanted]).key);
    std::ranges::sort(samples);
    for (std::size_t i = 1; i < ranges; ++i) splitters.push_back(samples[i * samples_per_range]);

    std::vector<std::uint8_t> range_of(count);
    env::for_each_in_parallel(workers_, (count + entries_per_task - 1) / entries_per_task, [&](std::size_t task) {
        check_cancelled();
        for (std::size_t i = task * entries_per_task; i < std::min(count, (task + 1) * entries_per_task); ++i) {
            auto const above = std::ranges::upper_bound(splitters, record_of(entries_[i]).key);
            range_of[i] = static_cast<std::uint8_t>(above - splitters.begin());
        }
    });
    std::vector<std::size_t> starts(ranges + 1);
    for (std::uint8_t const range : range_of) ++starts[range + std::size_t{1}];
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    std::vector<std::size_t> places = starts;
    std::vector<entry> grouped(count);
    for (std::size_t i = 0; i < count; ++i) grouped[places[range_of[i]]++] = entries_[i];
    entries_ = std::move(grouped);
    return starts;
}

void record_sorter::sort() {
    constexpr std::size_t least_parallel_entries = 1U << 15;
    if (workers_.pool == nullptr || entries_.size() < least_parallel_entries) return sort(entries_);
    std::vector<std::size_t> const starts = partition(1 + std::min(workers_.per_team, workers_.in_all));
    env::for_each_in_parallel(workers_, starts.size() - 1, [&](std::size_t range) {
        sort(std::span(entries_).subspan(starts[range], starts[range + 1] - starts[range]));
    });
}

void record_sorter::sort(std::span<entry> entries) const {
    /// These entries are sorted by the digits at `depth`, and their ties are still to be resolved.
    struct range {
        std::size_t first, end, depth;
    };
    std::vector<entry> scratch;
    std::vector<range> postponed;
    long_loop pace;
    sort_by_digits(entries, scratch);
    for (range rest{0, entries.size(), 0}; rest.first < rest.end || !postponed.empty();) {
        if (rest.first == rest.end) {
            rest = postponed.back();
            postponed.pop_back();
        }
        std::size_t const first = rest.first;
        std::uint64_t const digits = entries[first].digits;
        while (rest.first < rest.end && entries[rest.first].digits == digits) ++rest.first;
        if (rest.first - first == 1 || !has_more_digits(digits)) continue;
        if (rest.first < rest.end) postponed.push_back(rest);
        rest = {first, rest.first, rest.depth + sort_digit_bytes};
        auto const ties = entries.subspan(rest.first, rest.end - rest.first);
        for (entry& item : ties) item.digits = sort_digits(record_of(item).key.substr(rest.depth));
        sort_by_digits(ties, scratch);
        pace.step(16 * ties.size());
    }
}

void record_sorter::clear() {
    blocks_.clear();
    entries_.clear();
    block_bytes_ = block_used_ = resident_bytes_ = 0;
}

void record_sorter::drop_unwanted() {
    sort();
    cutoff_ = record_of(entries_[wanted_]).key;
    auto const blocks = std::exchange(blocks_, {});
    auto const entries = std::exchange(entries_, {});
    clear();
    for (entry const& item : std::span(entries).first(wanted_))
        store(record_at(blocks[item.block].get() + item.offset));
}

void record_sorter::write_run() {
    sort();
    if (runs_ == nullptr) runs_ = std::make_unique<sorted_runs>(*account_);
    runs_->begin_run();
    long_loop pace;
    for (std::size_t i = 0; i < entries_.size(); ++i, pace.step(32)) {
        entry const& ahead = entries_[std::min(i + sort_prefetch_distance, entries_.size() - 1)];
        prefetch_line(blocks_[ahead.block].get() + ahead.offset);
        runs_->append(record_of(entries_[i]));
    }
    runs_->end_run();
    spilled_bytes_ += resident_bytes_;
    clear();
}

bool record_sorter::next(slice& record) {
    if (!std::exchange(is_reading_, true)) {
        if (runs_ == nullptr) {
            sort();
        } else {
            if (!entries_.empty()) write_run();
            entries_.shrink_to_fit();
            grant_.release();
            runs_->begin_reading(grant_);
        }
    }
    if (position_ >= wanted_ || (runs_ == nullptr && position_ == entries_.size())) return false;
    std::size_t const current = position_++;
    if (runs_ != nullptr) return runs_->next(record);
    entry const& ahead = entries_[std::min(current + sort_prefetch_distance, entries_.size() - 1)];
    prefetch_line(blocks_[ahead.block].get() + ahead.offset);
    record = record_of(entries_[current]);
    return true;
}

}  // namespace phantomdb::storage
