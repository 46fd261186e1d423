#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/sql/statistics/column_statistics.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

namespace phantomdb::sql {

namespace {

/// The hash of a value, and the run of its row.
using sighting = std::pair<std::uint64_t, std::uint32_t>;

/// After Haas and Stokes, with runs in place of rows: neighbours are often alike, so a value counts as rare if it is in one run alone.
/// Besides, a table has no more values than places where a row differs from the row before it.
double distinct_of(std::vector<sighting> sightings, row_sample const& sample) {
    if (sightings.empty()) return 0;
    double const scale = static_cast<double>(sample.table_rows) / static_cast<double>(sample.rows.size());
    double neighbours = 1, changes = 1;
    for (std::size_t i = 1; i < sightings.size(); ++i) {
        if (sightings[i].second != sightings[i - 1].second) continue;
        ++neighbours;
        if (sightings[i].first != sightings[i - 1].first) ++changes;
    }
    double const stretches = static_cast<double>(sightings.size()) * scale * changes / neighbours;
    std::ranges::sort(sightings);
    sightings.erase(std::ranges::unique(sightings).begin(), sightings.end());
    double different = 0, rare = 0;
    for (std::size_t i = 0, end = 0; i < sightings.size(); i = end) {
        while (end < sightings.size() && sightings[end].first == sightings[i].first) ++end;
        ++different;
        if (end - i == 1) ++rare;
    }
    auto const all = static_cast<double>(sightings.size());
    return std::max(different, std::min(stretches, all * different / (all - rare + rare / scale)));
}

std::uint64_t hash_of_cell(type_id type, datum const& cell) {
    return is_comparable(type) ? hash_of(type, cell) : hash_of(cell.t);
}

/// As PostgreSQL counts: a text with the bytes that say its length.
std::size_t width_of(type_id type, datum const& cell) {
    if (auto const size = facts(type).size; size > 0) return static_cast<std::size_t>(size);
    return physical_of(type) == physical::text ? cell.t.size() + (cell.t.size() < 127 ? 1 : 4) : sizeof(datum);
}

struct sampled_cell {
    datum content;
    std::uint32_t position = 0, run = 0;
};

/// Equal values among sorted cells.
struct cell_group {
    std::size_t first = 0, count = 0, runs = 0;
    bool is_common = false;
};

std::vector<cell_group> groups_of_cells(type_id type, std::vector<sampled_cell> const& cells) {
    std::vector<cell_group> groups;
    for (std::size_t i = 0; i < cells.size(); ++i) {
        bool const is_new = i == 0 || !equals(type, cells[i - 1].content, cells[i].content);
        if (is_new) groups.push_back({.first = i});
        ++groups.back().count;
        if (is_new || cells[i].run != cells[i - 1].run) ++groups.back().runs;
    }
    return groups;
}

/// Marks up to `target` values whose counts say more than the average does: the counts are exact, large, or too high to be chance.
void mark_common(std::vector<cell_group>& groups, double average, bool is_whole, std::size_t target) {
    constexpr std::size_t few_runs = 4, many_runs = 25;
    bool const takes_repeated = is_whole || groups.size() <= target;
    std::vector<cell_group*> candidates;
    for (cell_group& group : groups) {
        bool const stands_out = static_cast<double>(group.count) > average + 4 * std::sqrt(average) + 2;
        if (group.runs >= (takes_repeated ? 2 : stands_out ? few_runs : many_runs)) candidates.push_back(&group);
    }
    std::ranges::sort(candidates, [](cell_group const* a, cell_group const* b) {
        return a->count != b->count ? a->count > b->count : a->first < b->first;
    });
    candidates.resize(std::min(candidates.size(), target));
    for (cell_group* group : candidates) group->is_common = true;
}

/// Spearman's coefficient, of sorted cells.
std::optional<double> correlation_of(std::vector<sampled_cell> const& cells) {
    if (cells.size() < 2) return std::nullopt;
    double squares = 0, rank = 0;
    for (sampled_cell const& cell : cells) squares += std::pow(rank++ - cell.position, 2);
    return 1 - 6 * squares / (rank * (rank * rank - 1));
}

/// Where a value lies between two bounds, from 0 to 1. The middle, for types without distances.
double place_in_bucket(type_id type, datum const& low, datum const& cell, datum const& high) {
    auto const number = [&](datum const& of) {
        switch (physical_of(type)) {
            case physical::integer: return static_cast<double>(of.i);
            case physical::floating: return of.d;
            case physical::numeric: return to_double(of.n);
            default: return 0.0;
        }
    };
    double const length = number(high) - number(low);
    return std::isfinite(length) && length > 0 ? (number(cell) - number(low)) / length : 0.5;
}

double common_share(column_statistics const& column) {
    return column.common.empty() ? 0 : column.common.back().share_before + column.common.back().share;
}

double uncommon_share(column_statistics const& column) {
    return std::max(0.0, 1 - column.null_share - common_share(column));
}

auto common_from(column_statistics const& column, datum const& bound) {
    return std::ranges::partition_point(column.common, [&](common_value const& entry) {
        return compare(column.type.id, entry.content.raw(), bound) < 0;
    });
}

/// Share of the histogram's values that lie below `bound`.
double histogram_below(column_statistics const& column, datum const& bound) {
    auto const& bounds = column.histogram;
    if (bounds.empty()) return 0.5;
    auto const high = std::ranges::partition_point(
        bounds, [&](value const& entry) { return compare(column.type.id, entry.raw(), bound) < 0; });
    if (high == bounds.begin()) return 0;
    if (high == bounds.end()) return 1;
    double const inside = place_in_bucket(column.type.id, high[-1].raw(), bound, high->raw());
    return (static_cast<double>(high - bounds.begin() - 1) + inside) / static_cast<double>(bounds.size() - 1);
}

}  // namespace

double column_statistics::share_equal(datum const& wanted) const {
    auto const entry = common_from(*this, wanted);
    if (entry != common.end() && equals(type.id, entry->content.raw(), wanted)) return entry->share;
    return uncommon_share(*this) / std::max(1.0, distinct - static_cast<double>(common.size()));
}

double column_statistics::share_below(datum const& bound, bool inclusive) const {
    auto const entry = common_from(*this, bound);
    double const of_common = entry == common.end() ? common_share(*this) : entry->share_before;
    double const of_others = uncommon_share(*this) * histogram_below(*this, bound);
    return std::min(of_common + of_others + (inclusive ? share_equal(bound) : 0), 1 - null_share);
}

column_statistics summarize_column(schema::table_layout const& layout, row_sample const& sample, std::int16_t column,
                                   std::size_t target) {
    constexpr std::size_t widest_listed = 1024;
    column_statistics summary;
    summary.type = layout.table->columns[static_cast<std::size_t>(column)].type;
    if (sample.rows.empty()) return summary;
    type_id const type = summary.type.id;
    std::vector<sighting> sightings;
    std::vector<sampled_cell> cells;
    std::size_t bytes = 0;
    for (sampled_row const& row : sample.rows) {
        check_cancelled();
        nullable_datum const cell = layout.read(row.bytes, static_cast<std::size_t>(column));
        if (cell.null) continue;
        std::size_t const width = width_of(type, cell.value);
        bytes += width;
        sightings.emplace_back(hash_of_cell(type, cell.value), row.run);
        if (is_comparable(type) && width <= widest_listed)
            cells.push_back({cell.value, static_cast<std::uint32_t>(cells.size()), row.run});
    }
    auto const rows = static_cast<double>(sample.rows.size()), values = static_cast<double>(sightings.size());
    summary.null_share = (rows - values) / rows;
    if (sightings.empty()) return summary;
    summary.width = static_cast<double>(bytes) / values;
    summary.distinct = distinct_of(std::move(sightings), sample);

    std::ranges::sort(cells, [&](sampled_cell const& a, sampled_cell const& b) {
        auto const order = compare(type, a.content, b.content);
        return order != 0 ? order < 0 : a.position < b.position;
    });
    summary.correlation = correlation_of(cells);
    std::vector<cell_group> groups = groups_of_cells(type, cells);
    mark_common(groups, values / summary.distinct, sample.is_whole(), target);
    std::vector<datum> others;
    for (cell_group const& group : groups) {
        datum const& content = cells[group.first].content;
        double const share = static_cast<double>(group.count) / rows;
        if (group.is_common) summary.common.push_back({value(summary.type, content), share, common_share(summary)});
        else others.insert(others.end(), group.count, content);
    }
    std::size_t const bounds = std::min(groups.size() - summary.common.size(), target + 1);
    for (std::size_t i = 0; bounds > 1 && i < bounds; ++i)
        summary.histogram.emplace_back(summary.type, others[i * (others.size() - 1) / (bounds - 1)]);
    return summary;
}

double distinct_combinations(schema::table_layout const& layout, row_sample const& sample,
                             array_view<std::int16_t> columns) {
    std::vector<sighting> sightings;
    for (sampled_row const& row : sample.rows) {
        check_cancelled();
        std::uint64_t hash = 0;
        for (std::int16_t column : columns) {
            auto const ordinal = static_cast<std::size_t>(column);
            nullable_datum const cell = layout.read(row.bytes, ordinal);
            hash =
                3 * hash_of(hash) + (cell.null ? 1 : hash_of_cell(layout.table->columns[ordinal].type.id, cell.value));
        }
        sightings.emplace_back(hash, row.run);
    }
    return distinct_of(std::move(sightings), sample);
}

}  // namespace phantomdb::sql
