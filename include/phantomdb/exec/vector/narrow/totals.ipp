#pragma once

#include <phantomdb/exec/vector/narrow/totals.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>
#include <phantomdb/functions/numeric_aggregates.hpp>

#include <algorithm>
#include <array>

namespace phantomdb::exec {

namespace {

constexpr std::size_t most_total_groups = 256;

/// Adds `word_at(row)` to the total of each row's group. Neighboring rows use different partial totals, because an
/// addition would otherwise wait for the previous one to the same group.
template <class WordAt>
void total_by_group(aggregate_rows const& work, std::size_t groups, WordAt word_at, std::int64_t* totals) {
    constexpr std::size_t ways = 4;
    std::array<std::int64_t, ways * most_total_groups> parts;  // Only the used ones are cleared.
    std::fill_n(parts.begin(), ways * groups, 0);
    auto const add_rows = [&, numbers = work.groups, count = work.count](auto const row_at) {
        std::size_t i = 0;
        for (; i + ways <= count; i += ways) {
#pragma GCC unroll 4
            for (std::size_t way = 0; way < ways; ++way) {
                std::size_t const row = row_at(i + way);
                parts[ways * numbers[row] + way] += word_at(row);
            }
        }
        for (; i < count; ++i) parts[ways * numbers[row_at(i)]] += word_at(row_at(i));
    };
    if (work.selection == nullptr) add_rows([](std::size_t i) { return i; });
    else add_rows([selection = work.selection](std::size_t i) { return selection[i]; });
    for (std::size_t group = 0; group < groups; ++group) {
        std::int64_t const* const own = &parts[ways * group];
        totals[group] = own[0] + own[1] + own[2] + own[3];
    }
}

void add_total(total_kind kind, std::byte* place, std::int64_t sum, std::int64_t count, int scale) {
    if (kind == total_kind::count) {
        reinterpret_cast<detail::counting::state*>(place)->count += count;
    } else if (kind == total_kind::small_integer) {
        detail::small_integer_sum::merge(*reinterpret_cast<detail::small_integer_sum::state*>(place), {sum, count, 0});
    } else if (kind == total_kind::integer) {
        uint128 const shifted = static_cast<uint128>(int128{sum}) + (static_cast<uint128>(count) << 63);
        detail::integer_total::merge(*reinterpret_cast<detail::integer_total::state*>(place), {shifted, count});
    } else {
        auto& state = *reinterpret_cast<detail::numeric_total::state*>(place);
        state.sum.add(numeric::from(sum, scale));
        state.count += count;
    }
}

}  // namespace

total_kind total_kind_of(aggregate_id function) {
    using enum aggregate_id;
    switch (function) {
        case count_all:
        case count_any: return total_kind::count;
        case sum_int2:
        case sum_int4: return total_kind::small_integer;
        case sum_int8:
        case avg_int2:
        case avg_int4:
        case avg_int8: return total_kind::integer;
        case sum_numeric:
        case avg_numeric: return total_kind::numeric;
        default: return total_kind::other;
    }
}

std::int64_t const* narrow_totals::counts_of(aggregate_rows const& work, std::size_t groups) {
    if (std::exchange(has_counts_, true)) return counts_.data();
    counts_.assign(groups, static_cast<std::int64_t>(work.count));
    if (groups > 1) total_by_group(work, groups, [](std::size_t) { return 1; }, counts_.data());
    return counts_.data();
}

std::int64_t const* narrow_totals::sums_of(std::int64_t const* words, aggregate_rows const& work, std::size_t groups) {
    auto const place = static_cast<std::size_t>(std::ranges::find(summed_, words) - summed_.begin());
    if (place < summed_.size()) return &sums_[place * groups];
    summed_.push_back(words);
    sums_.resize(summed_.size() * groups);
    std::int64_t* const sums = &sums_[place * groups];
    if (groups > 1) {
        total_by_group(work, groups, [words](std::size_t row) { return words[row]; }, sums);
    } else if (work.selection == nullptr) {
        *sums = simd::kernels().sum(words, work.count);
    } else {
        std::int64_t total = 0;
        for (std::uint16_t const row : std::span(work.selection, work.count)) total += words[row];
        *sums = total;
    }
    return sums;
}

bool narrow_totals::add(total_kind kind, std::span<column_vector const> arguments, aggregate_rows const& work,
                        std::size_t groups) {
    if (groups > most_total_groups || 4 * groups > work.count) return false;
    column_vector const argument = arguments.empty() ? column_vector() : arguments.front();
    if (argument.nulls != nullptr) return false;
    bool const is_count = kind == total_kind::count;
    if (!is_count && (!argument.is_narrow() || argument.bound > INT64_MAX / chunk_capacity)) return false;

    std::int64_t const* const counts = counts_of(work, groups);
    std::int64_t const* const sums = is_count ? counts : sums_of(argument.words, work, groups);
    for (std::size_t group = 0; group < groups; ++group) {
        if (counts[group] != 0)
            add_total(kind, work.states + group * work.stride, sums[group], counts[group], argument.scale);
    }
    return true;
}

}  // namespace phantomdb::exec
