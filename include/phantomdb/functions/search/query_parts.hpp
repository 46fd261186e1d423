/// @file Defines the parts from which operator classes build a `key_query`.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>

namespace phantomdb::search {

/// Returns a flat query for the rows that all parts select. It uses a bounded number of them, and is inexact if it
/// leaves one out.
key_query conjunction(std::vector<key_query> parts);
/// Returns a flat query for the rows that any part selects.
key_query disjunction(std::vector<key_query> parts);

key_query keys_with_prefix(std::string const& prefix);

/// Returns the query for `=`, `<`, `<=`, `>` or `>=`, given that keys sort as their values do.
key_query compared_with_key(std::string_view name, std::string key);

/// The keys in [from, to). An empty `to` is above all keys.
struct key_interval {
    std::string from{}, to{};

    bool contains(std::string_view key) const { return key >= from && (to.empty() || key < to); }
};
using key_test = std::function<bool(std::string_view key)>;

/// Returns disjoint ranges for the keys that lie in any of the intervals and pass the test, if there is one.
key_query keys_within(std::vector<key_interval> intervals, key_test test = {});

inline key_query exact_if(bool is_exact, key_query query) {
    query.is_exact = query.is_exact && is_exact;
    return query;
}

}  // namespace phantomdb::search
