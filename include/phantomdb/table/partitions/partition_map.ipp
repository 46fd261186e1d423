/// @file Implements `partition_map`.
#pragma once

#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/typed_hash.hpp>
#include <phantomdb/table/partitions/partition_map.hpp>
#include <phantomdb/table/table_access.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::exec {

namespace {

// A value begins with the marker 01, and NULL is 02.
constexpr char minvalue_marker = 0, value_marker = 1, null_marker = 2, maxvalue_marker = 3;

bool fits_key_type(type_id type, datum const& cell) { return !is_integer(type) || detail::outside(type, cell.i) == 0; }

}  // namespace

partition_map::partition_map(schema::catalog const& catalog, schema::table_descriptor const& table)
    : strategy_(table.partitioned_by) {
    for (schema::index_key const& key : table.partition_key.keys) {
        type_id const type = schema::type_of_key(table, key).id;
        schema::collation_descriptor collation = key.collation;
        if (collation.is_default()) collation = catalog.database(catalog.schema(table.schema)->database)->collation;
        bool const is_ordered = is_range() && !key.operator_class.ends_with("_pattern_ops");
        columns_.push_back({type, collation,
                            is_string(type) && type != type_id::citext && !collation.is_bytewise() &&
                                (is_ordered || !collation.deterministic)});
    }
    for (position i = 0; i < table.children.size(); ++i) {
        auto const child = catalog.table(table.children[i]);
        if (!child || !child->bound) continue;  // DDL is adding or removing it.
        schema::partition_bound const& bound = *child->bound;
        if (bound.is_default) default_ = i;
        else if (bound.modulus != 0) by_modulus_[bound.modulus][bound.remainder] = i;
        else std::ranges::move(spans_of(bound, i), std::back_inserter(spans_));
    }
    std::ranges::sort(spans_, {}, &span::from);
}

void partition_map::append(std::string& key, std::size_t column, nullable_datum const& cell) const {
    auto const& [type, collation, has_sort_key] = columns_[column];
    if (cell.null || !has_sort_key) return codec::append_key(key, type, cell);
    std::string_view text = cell.value.t;
    if (type == type_id::bpchar) text = text.substr(0, text.find_last_not_of(' ') + 1);
    arena memory;
    codec::append_key(key, type_id::bytea,
                      datum{collations().sort_key(memory, text, collation.locale, collation.deterministic)});
}

std::string partition_map::encode(schema::range_limit const& limit) const {
    std::string key;
    for (std::size_t i = 0; i < limit.values.size(); ++i) append(key, i, limit.values[i].get());
    if (limit.values.size() < columns_.size()) key += limit.ends_with_maximum ? maxvalue_marker : minvalue_marker;
    return key;
}

std::vector<partition_map::span> partition_map::spans_of(schema::partition_bound const& bound,
                                                         position partition) const {
    if (is_range()) return {{encode(bound.lower), encode(bound.upper), partition}};
    std::vector<span> spans;
    for (value const& listed : bound.listed) {
        std::string key;
        append(key, 0, listed.get());
        spans.push_back({key, codec::prefix_end(key), partition});
    }
    return spans;
}

std::optional<partition_map::position> partition_map::find_by_hash(array_view<nullable_datum> key) const {
    constexpr std::uint64_t seed = 0x7A5B22367996DCFD, salt = 0x49A0F4DD15E5A8E3;  // These are PostgreSQL's.
    std::uint64_t hash = 0;
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (!key[i].null)
            hash ^= postgres_hash_of(columns_[i].type, key[i].value, seed) + salt + (hash << 54) + (hash >> 7);
    }
    for (auto const& [modulus, remainders] : by_modulus_) {
        if (auto const entry = remainders.find(static_cast<std::uint32_t>(hash % modulus)); entry != remainders.end())
            return entry->second;
    }
    return std::nullopt;
}

std::optional<partition_map::position> partition_map::find(array_view<nullable_datum> key) const {
    if (strategy_ == schema::partition_strategy::hash) return find_by_hash(key);
    std::string bytes;
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (key[i].null && is_range()) return default_;
        append(bytes, i, key[i]);
    }
    auto const next = std::ranges::upper_bound(spans_, bytes, {}, &span::to);
    return next != spans_.end() && next->from <= bytes ? next->partition : default_;
}

bool partition_map::add_overlapping(std::string const& from, std::string const& to, std::vector<position>& into) const {
    if (from >= to) return true;
    std::string_view covered = from;
    for (auto next = std::ranges::upper_bound(spans_, from, {}, &span::to); next != spans_.end() && next->from < to;
         ++next) {
        into.push_back(next->partition);
        if (next->from <= covered) covered = next->to;
    }
    return covered >= to;
}

void partition_map::select_after(std::vector<nullable_datum>& prefix, array_view<key_restriction> columns,
                                 std::vector<position>& into) const {
    std::size_t const place = prefix.size();
    if (place == columns_.size()) {
        if (auto const partition = find(prefix)) into.push_back(*partition);
        return;
    }
    key_restriction const& next = columns[place];
    if (next.values) {
        for (nullable_datum const& cell : *next.values) {
            if (!cell.null && !fits_key_type(columns_[place].type, cell.value)) continue;
            prefix.push_back(cell);
            select_after(prefix, columns, into);
            prefix.pop_back();
        }
        return;
    }
    std::string start;
    for (std::size_t i = 0; i < place; ++i) append(start, i, prefix[i]);
    auto const limit = [&](std::optional<datum> const& cell, bool is_past, char open_end) {
        // A comparison that reaches this point orders by bytes, which says nothing about a collation's order.
        if (!cell || columns_[place].has_sort_key || !fits_key_type(columns_[place].type, *cell))
            return start + open_end;
        std::string key = start;
        append(key, place, *cell);
        return is_past ? codec::prefix_end(key) : key;
    };
    bool const is_covered = add_overlapping(limit(next.lower, !next.lower_inclusive, value_marker),
                                            limit(next.upper, next.upper_inclusive, null_marker), into);
    bool const allows_nulls = place + 1 < columns_.size() || (!next.lower && !next.upper) ||
                              std::ranges::any_of(prefix, &nullable_datum::null);
    if (default_ && (!is_covered || allows_nulls)) into.push_back(*default_);
}

std::optional<std::vector<partition_map::position>> partition_map::select(array_view<key_restriction> columns) const {
    constexpr double most_combinations = 10'000;
    if (!columns[0].values && !columns[0].lower && !columns[0].upper) return std::nullopt;
    double combinations = 1, longest = 0;
    for (key_restriction const& column : columns) {
        if (!column.values && strategy_ == schema::partition_strategy::hash) return std::nullopt;
        if (!column.values) break;
        if (column.values->empty()) return std::vector<position>();
        combinations *= static_cast<double>(column.values->size());
        longest = std::max(longest, static_cast<double>(column.values->size()));
    }
    if (combinations > std::max(most_combinations, longest)) return std::nullopt;
    std::vector<nullable_datum> prefix;
    std::vector<position> selected;
    select_after(prefix, columns, selected);
    return selected;
}

std::vector<partition_map::position> partition_map::in_order() const {
    std::vector<position> ordered;
    std::set<position> seen;
    for (span const& next : spans_) {
        if (seen.insert(next.partition).second) ordered.push_back(next.partition);
    }
    for (auto const& group : by_modulus_) {
        for (auto const& entry : group.second) ordered.push_back(entry.second);
    }
    if (default_) ordered.push_back(*default_);
    return ordered;
}

std::optional<partition_map::position> partition_map::overlap(schema::partition_bound const& bound) const {
    std::vector<position> rivals;
    for (span const& wanted : spans_of(bound, 0)) add_overlapping(wanted.from, wanted.to, rivals);
    for (auto const& [modulus, remainders] : by_modulus_) {
        std::uint32_t const common = std::min(modulus, bound.modulus);
        for (auto const& [remainder, partition] : remainders) {
            if (remainder % common == bound.remainder % common) return partition;
        }
    }
    return rivals.empty() ? std::nullopt : std::optional(rivals.front());
}

}  // namespace phantomdb::exec
