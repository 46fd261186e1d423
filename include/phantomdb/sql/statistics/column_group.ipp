#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/sql/statistics/column_group.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <numeric>

namespace phantomdb::sql {

column_group::column_group(schema::table_layout const& layout, row_sample const& sample,
                           std::vector<std::int16_t> columns)
    : layout_(layout), sample_(sample), columns_(std::move(columns)) {
    places rows(sample.rows.size());
    std::iota(rows.begin(), rows.end(), std::size_t{0});
    for (std::size_t place = 0; place < columns_.size(); ++place) {
        check_cancelled();
        type_id const type = layout.table->columns[static_cast<std::size_t>(columns_[place])].type.id;
        auto const is_lower = [&](std::size_t left, std::size_t right) {
            nullable_datum const a = cell(left, place), b = cell(right, place);
            return !a.null && (b.null || compare(type, a.value, b.value) < 0);
        };
        std::ranges::sort(rows, is_lower);
        places& ranks = ranks_.emplace_back(rows.size());
        for (std::size_t i = 1; i < rows.size(); ++i)
            ranks[rows[i]] = is_lower(rows[i - 1], rows[i]) ? i : ranks[rows[i - 1]];
    }
}

nullable_datum column_group::cell(std::size_t row, std::size_t place) const {
    return layout_.read(sample_.rows[row].bytes, static_cast<std::size_t>(columns_[place]));
}

std::vector<column_group::places> column_group::subsets(std::size_t size) const {
    if (size == 0) return std::vector<places>(1);
    std::vector<places> all;
    for (places const& shorter : subsets(size - 1)) {
        for (std::size_t next = shorter.empty() ? 0 : shorter.back() + 1; next < columns_.size(); ++next)
            all.emplace_back(shorter).push_back(next);
    }
    return all;
}

std::vector<column_group::places> column_group::equal_rows(places const& subset) const {
    check_cancelled();
    std::map<places, places> by_values;
    places values(subset.size());
    for (std::size_t row = 0; row < sample_.rows.size(); ++row) {
        for (std::size_t i = 0; i < subset.size(); ++i) values[i] = ranks_[subset[i]][row];
        by_values[values].push_back(row);
    }
    std::vector<places> groups;
    for (auto& [key, rows] : by_values) groups.push_back(std::move(rows));
    return groups;
}

std::string column_group::numbers_of(places const& subset) const {
    std::string text;
    for (std::size_t place : subset) text.append(text.empty() ? "" : ", ").append(std::to_string(columns_[place] + 1));
    return text;
}

std::string column_group::distinct_counts() const {
    std::string text;
    for (std::size_t size = 2; size <= columns_.size(); ++size) {
        for (places const& subset : subsets(size)) {
            std::vector<std::int16_t> ordinals;
            for (std::size_t place : subset) ordinals.push_back(columns_[place]);
            text += text.empty() ? "{\"" : ", \"";
            text += numbers_of(subset) +
                    "\": " + std::to_string(std::llround(distinct_combinations(layout_, sample_, ordinals)));
        }
    }
    return text + "}";
}

std::string column_group::dependencies() const {
    std::string text;
    for (std::size_t size = 1; size < columns_.size(); ++size) {
        for (places const& subset : subsets(size)) {
            std::vector<places> const groups = equal_rows(subset);
            for (std::size_t other = 0; other < columns_.size(); ++other) {
                if (std::ranges::count(subset, other) > 0) continue;
                std::size_t determined = 0;
                for (places const& rows : groups) {
                    auto const agrees = [&](std::size_t row) {
                        return ranks_[other][row] == ranks_[other][rows.front()];
                    };
                    if (std::ranges::all_of(rows, agrees)) determined += rows.size();
                }
                if (determined == 0) continue;
                double const degree = static_cast<double>(determined) / static_cast<double>(sample_.rows.size());
                text += text.empty() ? "{\"" : ", \"";
                text += numbers_of(subset) + " => " + numbers_of({other}) + "\": ";
                char digits[16];
                text.append(digits,
                            std::to_chars(digits, digits + sizeof digits, degree, std::chars_format::fixed, 6).ptr);
            }
        }
    }
    return text.empty() ? text : text + "}";
}

std::vector<common_combination> column_group::common_combinations(std::size_t most) const {
    std::size_t const least_rows = sample_.is_whole() ? 1 : 25;  // fewer may be chance
    auto const all = static_cast<double>(sample_.rows.size());
    std::vector<places> groups = equal_rows(subsets(columns_.size()).front());
    std::ranges::sort(groups, std::greater{}, [](places const& rows) { return std::pair(rows.size(), rows.front()); });
    std::vector<common_combination> list;
    for (places const& rows : groups) {
        if (list.size() == most || rows.size() < least_rows) break;
        check_cancelled();
        common_combination& entry = list.emplace_back();
        entry.share = static_cast<double>(rows.size()) / all;
        for (std::size_t place = 0; place < columns_.size(); ++place) {
            entry.cells.push_back(cell(rows.front(), place));
            entry.independent_share *=
                static_cast<double>(std::ranges::count(ranks_[place], ranks_[place][rows.front()])) / all;
        }
    }
    return list;
}

}  // namespace phantomdb::sql
