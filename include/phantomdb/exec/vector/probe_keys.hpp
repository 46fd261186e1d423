/// @file Defines `probe_keys`: the left keys of a hash join, which drop rows without a partner before these are hashed or decoded.
#pragma once

#include <phantomdb/exec/row_chains.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// The integers of one column of kept keys, as a bitmap. Where they lie close together it has a bit for each number between the least
/// and the greatest, and is exact. Otherwise it has 16 to 32 bits a key, chosen by a hash, and lets up to one stranger in 16 pass.
class key_filter {
public:
    /// `keys` has at least one row, and no nulls.
    key_filter(tuple_store const& keys, std::size_t column) : column_(column) {
        constexpr std::uint64_t dense_bits_per_key = 64, hashed_bits_per_key = 16, small_bits = 1 << 18;
        std::int64_t least = std::numeric_limits<std::int64_t>::max(), most = std::numeric_limits<std::int64_t>::min();
        for (std::size_t k = 0; k < keys.size(); ++k) {
            std::int64_t const value = keys.at(k, column).value.i;
            least = std::min(least, value);
            most = std::max(most, value);
        }
        auto const origin = static_cast<std::uint64_t>(least);
        std::uint64_t const range = static_cast<std::uint64_t>(most) - origin;
        if (range < std::max<std::uint64_t>(small_bits, keys.size() * dense_bits_per_key)) {
            place_ = {origin, 1, 0, range + 1};
        } else {
            std::uint64_t const bits = std::bit_ceil(keys.size() * hashed_bits_per_key);
            place_ = {0, 0x9e3779b97f4a7c15u, 64 - std::countr_zero(bits), bits};
        }
        words_.resize(place_.outside / 64 + 1);
        for (std::size_t k = 0; k < keys.size(); ++k) {
            std::uint64_t const bit = place_(keys.at(k, column).value.i);
            words_[bit / 64] |= std::uint64_t{1} << bit % 64;
        }
    }

    /// False once it has kept more than seven in eight of many rows.
    bool pays() const { return seen_ < 16 * chunk_capacity || kept_ < seen_ - seen_ / 8; }

    /// Leaves the rows whose key may be among the kept ones, and perhaps some with a null. `selection` may be the unit's own.
    void narrow(std::span<kernel_input const> keys, chunk& unit, std::uint16_t* selection) {
        detail::column_reader const key(keys[column_]);
        std::size_t kept = 0;
        detail::each_row(unit.selection, unit.count, [&, place = place_, words = words_.data()](std::size_t row) {
            std::uint64_t const bit = place(key.is_null(row) ? 0 : key.get<std::int64_t>(row));
            selection[kept] = static_cast<std::uint16_t>(row);
            kept += words[bit / 64] >> bit % 64 & 1;
        });
        seen_ += unit.count;
        kept_ += kept;
        if (kept != unit.count) unit.selection = selection;
        unit.count = kept;
    }

private:
    struct bit_place {
        std::uint64_t origin, factor;
        int shift;
        std::uint64_t outside;  ///< the last bit, which is never set

        std::uint64_t operator()(std::int64_t value) const {
            return std::min((static_cast<std::uint64_t>(value) - origin) * factor >> shift, outside);
        }
    };

    std::size_t column_;
    bit_place place_{};
    std::vector<std::uint64_t> words_;
    std::uint64_t seen_ = 0, kept_ = 0;
};

/// A `key_reader` whose `prepare` also narrows the unit. Keys are computed for all of its rows, so the same rows fail as without filters.
class probe_keys : public chunk_flow::key_reader {
public:
    /// `read`: the positions of the columns that the keys are computed from.
    probe_keys(chunk_flow::key_reader keys, late_columns columns, std::vector<std::size_t> read)
        : key_reader(std::move(keys)), columns_(columns), read_(std::move(read)) {}

    /// Begins a run against `table`. `may_drop`: nothing comes of a left row without a partner.
    void aim_at(group_table<datum_keys> const& table, bool may_drop) {
        unfiltered_ = may_drop && table.size() != 0 ? &table.policy().kept() : nullptr;
        filters_.clear();
        rows_ = 0;
    }

    void prepare(dynamic_context& context, chunk& unit) {
        columns_.decode(unit, read_);
        expressions_.prepare(context, unit);
        rows_ += unit.count;
        // Filters cost two passes over the kept keys, which a short run would not earn back.
        if (unfiltered_ != nullptr && rows_ > rows_before_filters + unfiltered_->size() / 4) make_filters();
        for (key_filter& filter : filters_) {
            if (filter.pays()) filter.narrow(expressions_.inputs(), unit, selection_.data());
        }
        columns_.finish(unit);
        hash_keys(expressions_.inputs(), types_, unit, hashes_);
    }

    /// Prepares the keys for a right side that has spilled, and leaves the rows whose hash `may_match`.
    template <class MayMatch>
    void prepare_filtered(dynamic_context& context, chunk& unit, MayMatch const& may_match) {
        columns_.decode(unit, read_);
        key_reader::prepare(context, unit);
        selection_.resize(chunk_capacity);
        std::size_t count = 0;
        detail::each_row(unit.selection, unit.count, [&](std::size_t row) {
            selection_[count] = static_cast<std::uint16_t>(row);
            count += may_match(hashes_[row]);
        });
        unit.selection = selection_.data();
        unit.count = count;
        columns_.finish(unit);
    }

    /// After `prefetch`: has the processor fetch the first partner that each row will most likely have.
    void prefetch_partners(group_table<datum_keys> const& table, chunk const& unit, row_chains const& chains,
                           chunk_flow::row_store const& rows) const {
        if (table.size() < cached_keys) return;
        auto const each_group = [&](auto const& visit) {
            detail::each_row(unit.selection, unit.count, [&](std::size_t row) {
                if (std::uint32_t const group = table.likely_group(hashes_[row]); group != table.none) visit(group);
            });
        };
        each_group([&](std::uint32_t group) { chains.prefetch_first(group); });
        each_group([&](std::uint32_t group) {
            chains.prefetch_next(chains.first(group));
            rows.tuples().prefetch(chains.first(group));
        });
    }

private:
    static constexpr std::uint64_t rows_before_filters = 1000;

    void make_filters() {
        tuple_store const& keys = *std::exchange(unfiltered_, nullptr);
        selection_.resize(chunk_capacity);
        for (std::size_t k = 0; k < types_.size(); ++k) {
            if (physical_of(types_[k].id) == physical::integer && physical_of(keys.types()[k].id) == physical::integer)
                filters_.emplace_back(keys, k);
        }
    }

    late_columns columns_;
    std::vector<std::size_t> read_;
    tuple_store const* unfiltered_ = nullptr;  ///< the kept keys, until filters are made of them
    std::vector<key_filter> filters_;
    std::vector<std::uint16_t> selection_;
    std::uint64_t rows_ = 0;
};

}  // namespace phantomdb::exec
