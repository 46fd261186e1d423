#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/middle_key.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/value/hash.hpp>

#include <algorithm>
#include <span>
#include <utility>

namespace phantomdb::sql {

namespace {

/// Stands in for a random number.
std::uint64_t scattered(std::uint64_t number) { return hash_of(hash_of(number + 1)); }

/// Keys [from, to) of a table, and the runs that begin among them.
struct table_part {
    std::string from, to;
    std::uint64_t first_rank = 0, rows = 0;
    std::span<std::uint64_t const> ranks;
};

table_part all_keys_of(exec::sql_view const& view, schema::object_id table) {
    table_part part;
    schema::append_id(part.from, table);
    schema::append_id(part.to, table + 1);
    part.rows = view.estimate(part.from, part.to);
    return part;
}

/// The sample leaves out damaged pages, because the query may not need them.
class row_sampler {
public:
    row_sampler(exec::sql_view const& view, std::size_t run_rows, sampling_deadline deadline)
        : view_(view), deadline_(deadline), run_rows_(run_rows) {}

    row_sample read_all(table_part const& table, std::size_t most_rows) {
        bool is_complete = false;
        storage::avoids_damage([&] {
            auto scan = view_.scan(table.from, table.to);
            for (storage::slice row; scan.next(row);) {
                if (is_full() || rows_.size() == most_rows) return;
                keep(row, rows_.size());
            }
            is_complete = true;
        });
        return result(is_complete ? 0 : table.rows);
    }

    row_sample read_runs(table_part table, std::size_t runs) {
        for (std::uint64_t run = 0; run < runs; ++run) {
            std::uint64_t const begin = table.rows * run / runs, end = table.rows * (run + 1) / runs;
            ranks_.push_back(begin + scattered(run) % (end - begin));
        }
        table.ranks = ranks_;
        part_rows_ = std::max<std::uint64_t>(longest_walk, table.rows / runs / 4);
        divide(table, 0);
        std::ranges::sort(parts_, {}, [](table_part const& part) { return scattered(part.first_rank); });
        for (table_part const& part : parts_) {
            if (!is_full()) storage::avoids_damage([&] { read(part); });
        }
        std::ranges::sort(rows_, {}, [](sampled_row const& row) { return std::pair(row.run, row.arrival); });
        return result(table.rows);
    }

private:
    static constexpr int most_halvings = 200;
    static constexpr std::uint64_t longest_walk = 256;  // rows, from the start of a part to a run
    static constexpr std::size_t walk_bytes = 256 << 10, sample_bytes = 64 << 20, least_rows = 32;

    bool is_full() const { return bytes_ >= sample_bytes || (rows_.size() >= least_rows && deadline_.has_passed()); }

    void keep(storage::slice const& row, std::size_t run) {
        check_cancelled();
        rows_.push_back(
            {std::string(row.value), static_cast<std::uint32_t>(run), static_cast<std::uint32_t>(rows_.size())});
        bytes_ += sizeof(sampled_row) + row.value.size();
    }

    row_sample result(std::uint64_t counted) {
        std::uint64_t const table_rows = std::max<std::uint64_t>(counted, rows_.size());
        return {std::move(rows_), table_rows};
    }

    /// Moves the ends of a part to its first and last key, which saves halving the empty space around them.
    void tighten(table_part& part) const {
        storage::slice first, last;
        auto forward = view_.scan(part.from, part.to);
        auto backward = view_.scan_backward(part.from, part.to);
        if (!forward.next(first) || !backward.next(last)) return;
        part.from = first.key;
        part.to = std::string(last.key) + '\0';
    }

    void divide(table_part part, int depth) {
        if (part.ranks.empty()) return;
        check_cancelled();
        bool const is_long = part.rows > part_rows_ && depth < most_halvings && !deadline_.has_passed();
        std::string const half = is_long ? codec::middle_key(part.from, part.to) : std::string();
        if (half <= part.from || half >= part.to) return parts_.push_back(std::move(part));
        std::uint64_t const below = std::min(view_.estimate(part.from, half), part.rows);
        auto const split = std::ranges::lower_bound(part.ranks, part.first_rank + below);
        table_part lower{part.from, half, part.first_rank, below, {part.ranks.begin(), split}};
        table_part upper{half, part.to, part.first_rank + below, part.rows - below, {split, part.ranks.end()}};
        if (lower.rows == 0) storage::avoids_damage([&] { tighten(upper); });
        if (upper.rows == 0) storage::avoids_damage([&] { tighten(lower); });
        divide(std::move(lower), depth + 1);
        divide(std::move(upper), depth + 1);
    }

    void read(table_part const& part) {
        auto scan = view_.scan(part.from, part.to);
        storage::slice row;
        std::uint64_t position = 0;
        for (std::uint64_t const& rank : part.ranks) {
            std::uint64_t const begin = (rank - part.first_rank) % longest_walk;
            for (std::size_t walked = 0; position < begin && walked < walk_bytes; ++position) {
                if (!scan.next(row)) return;
                walked += row.value.size();
            }
            for (std::size_t i = 0; i < run_rows_; ++i, ++position) {
                if (is_full() || !scan.next(row)) return;
                keep(row, static_cast<std::size_t>(&rank - ranks_.data()));
            }
        }
    }

    exec::sql_view const& view_;
    sampling_deadline deadline_;
    std::size_t run_rows_, bytes_ = 0;
    std::uint64_t part_rows_ = 0;
    std::vector<std::uint64_t> ranks_;
    std::vector<table_part> parts_;
    std::vector<sampled_row> rows_;
};

}  // namespace

std::uint64_t counted_rows(exec::sql_view const& view, schema::object_id table) {
    return all_keys_of(view, table).rows;
}

row_sample sample_rows(exec::sql_view const& view, schema::object_id table, std::size_t runs, std::size_t run_rows,
                       sampling_deadline deadline) {
    table_part const all = all_keys_of(view, table);
    row_sampler sampler(view, run_rows, deadline);
    if (all.rows > runs * run_rows) return sampler.read_runs(all, runs);
    return sampler.read_all(all, 2 * runs * run_rows);  // the count may be too low
}

row_sample thinned(row_sample sample, std::size_t most_rows, std::size_t most_bytes) {
    std::ranges::sort(sample.rows, {},
                      [](sampled_row const& row) { return std::pair(scattered(~row.run), row.arrival); });
    row_sample part{{}, sample.table_rows};
    for (sampled_row& row : sample.rows) {
        if (part.rows.size() == most_rows) break;
        if (row.bytes.size() > most_bytes) continue;
        most_bytes -= row.bytes.size();
        part.rows.push_back(std::move(row));
    }
    return part;
}

}  // namespace phantomdb::sql
