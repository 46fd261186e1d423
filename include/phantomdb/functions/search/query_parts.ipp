/// @file Defines how the parts of a `key_query` are combined and simplified.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/search/query_parts.hpp>

#include <algorithm>
#include <memory>
#include <unordered_set>

namespace phantomdb::search {

namespace {

/// Merges the parts that are of the same kind as the whole, and removes repeated keys.
key_query flat_combination(key_query::kind combination, std::vector<key_query> parts, std::size_t max_parts) {
    key_query whole{.what = combination};
    std::unordered_set<std::string> keys;
    auto const add = [&](key_query& part) {
        check_cancelled();
        whole.is_exact = whole.is_exact && part.is_exact;
        if (part.what == key_query::kind::everything) return;
        if (part.what == key_query::kind::key && part.payload_mask == 0 && !keys.insert(part.from).second) return;
        if (whole.children.size() < max_parts) whole.children.push_back(std::move(part));
        else whole.is_exact = false;
    };
    for (key_query& part : parts) {
        whole.is_exact = whole.is_exact && part.is_exact;
        if (part.what == combination) std::ranges::for_each(part.children, add);
        else add(part);
    }
    if (whole.children.size() == 1) return exact_if(whole.is_exact, std::move(whole.children.front()));
    return whole;
}

}  // namespace

key_query conjunction(std::vector<key_query> parts) {
    if (parts.size() == 1) return std::move(parts.front());
    constexpr std::size_t max_parts = 64;  // Further parts cost more seeks than they save rechecks.
    key_query whole = flat_combination(key_query::kind::all_of, std::move(parts), max_parts);
    if (whole.what == key_query::kind::all_of && whole.children.empty()) return key_query::everything();
    return whole;
}

key_query disjunction(std::vector<key_query> parts) {
    if (parts.size() == 1) return std::move(parts.front());
    if (std::ranges::count(parts, key_query::kind::everything, &key_query::what) != 0) return key_query::everything();
    return flat_combination(key_query::kind::any_of, std::move(parts), SIZE_MAX);
}

key_query keys_with_prefix(std::string const& prefix) { return key_query::range(prefix, codec::prefix_end(prefix)); }

key_query compared_with_key(std::string_view name, std::string key) {
    if (name == "=") return key_query::key(std::move(key));
    if (name == "<=" || name == ">") key += '\0';
    if (name == ">" || name == ">=") return key_query::range(std::move(key), {});
    if (name != "<" && name != "<=") return key_query::everything();
    return key.empty() ? key_query::nothing() : key_query::range({}, std::move(key));
}

key_query keys_within(std::vector<key_interval> intervals, key_test test) {
    if (!std::ranges::is_sorted(intervals, {}, &key_interval::from))
        std::ranges::sort(intervals, {}, &key_interval::from);
    std::vector<key_query> ranges;
    ranges.reserve(intervals.size());
    for (auto& [from, to] : intervals) {
        if (!to.empty() && to <= from) continue;
        if (!ranges.empty() && ranges.back().to.empty()) break;
        if (ranges.empty() || ranges.back().to < from)
            ranges.push_back(key_query::range(std::move(from), std::move(to)));
        else if (to.empty() || ranges.back().to < to) ranges.back().to = std::move(to);
    }
    if (test) {
        auto const shared = std::make_shared<key_test const>(std::move(test));
        for (key_query& range : ranges) range.accepts = [shared](std::string_view key) { return (*shared)(key); };
    }
    return key_query::of(key_query::kind::any_of, std::move(ranges));
}

}  // namespace phantomdb::search
