/// @file Defines `row_sample`: runs of neighbouring rows, from places that are spread evenly over a table.
///
/// 1. The table is cut into as many equal stretches as runs are wanted, and a rank is drawn in each. Fixed distances would always meet
///    the same values of a column that repeats itself.
/// 2. The range of keys is halved, with the store counting the halves, until the parts that hold such a rank are short.
/// 3. The parts are read in a scattered order: if the rows are so wide that reading stops early, the sample is still spread.
///
/// The same rows give the same sample.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// When a statement with a timeout has to go on with what was sampled so far: a tenth of the timeout from now. A cancelled sample is lost,
/// so without this each retry would fail alike.
class sampling_deadline {
public:
    /// 0: no timeout.
    explicit sampling_deadline(std::int64_t timeout_ms) {
        if (timeout_ms > 0) end_ = std::chrono::steady_clock::now() + std::chrono::microseconds(timeout_ms * 100);
    }
    bool has_passed() const { return end_ && std::chrono::steady_clock::now() > *end_; }

private:
    std::optional<std::chrono::steady_clock::time_point> end_;
};

struct sampled_row {
    std::string bytes;          ///< a stored row (codec/row.hpp)
    std::uint32_t run = 0;      ///< runs are numbered in the order of keys
    std::uint32_t arrival = 0;  ///< orders the rows of a run
};

struct row_sample {
    std::vector<sampled_row> rows;  ///< the rows of a run stand together
    std::uint64_t table_rows = 0;   ///< at least as many as `rows`

    bool is_whole() const { return rows.size() == table_rows; }
};

/// The store's count of a table's rows.
std::uint64_t counted_rows(exec::sql_view const& view, schema::object_id table);

/// About `runs` runs of `run_rows` rows, or all rows if there are no more, in the order of keys. Stops at 64 MiB, and at the deadline. Can be cancelled.
row_sample sample_rows(exec::sql_view const& view, schema::object_id table, std::size_t runs, std::size_t run_rows,
                       sampling_deadline deadline);

/// A part of the sample within both limits. Its runs are scattered, so that its first rows are a fair sample, too.
row_sample thinned(row_sample sample, std::size_t most_rows, std::size_t most_bytes);

}  // namespace phantomdb::sql
