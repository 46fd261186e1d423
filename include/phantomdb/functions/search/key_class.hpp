/// @file Defines `key_class`, the operator class of a GIN or GiST column.
///
/// A class maps a value to keys, and a predicate to a query over those keys. It knows nothing of tables or storage.
/// Keys are stored, so the keys of a value must never change, and must not depend on settings.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::search {

/// Selects rows by their keys. It selects every row that satisfies its predicate, and no other if it is exact.
/// The index rechecks the predicate unless all nodes of the tree are exact.
struct key_query {
    enum class kind : std::uint8_t {
        everything,  ///< The index cannot narrow the search. Such a node is never exact.
        key,         ///< The row has the key `from`.
        range,       ///< The row has a key in [from, to). An empty `to` is above all keys.
        all_of,      ///< It needs at least one child.
        any_of,      ///< Without children it selects nothing.
        at_least,    ///< At least `count` children select the row. `count` is positive.
        except,      ///< The first child selects the row. The second does not, or is inexact and therefore ignored.
    };

    kind what = kind::everything;
    bool is_exact = true;
    std::string from{}, to{};
    std::uint64_t payload_mask = 0;  ///< Unless it is 0, only keys whose payload has one of these bits count.
    std::size_t count = 0;
    /// An optional further test of the keys in a range. It owns its data.
    std::function<bool(std::string_view key)> accepts{};
    std::vector<key_query> children{};

    static key_query everything() { return {.is_exact = false}; }
    static key_query nothing() { return {.what = kind::any_of}; }
    static key_query key(std::string bytes) { return {.what = kind::key, .from = std::move(bytes)}; }
    static key_query range(std::string first, std::string end) {
        return {.what = kind::range, .from = std::move(first), .to = std::move(end)};
    }
    static key_query of(kind combination, std::vector<key_query> parts) {
        return {.what = combination, .children = std::move(parts)};
    }
    key_query inexact() && {
        is_exact = false;
        return std::move(*this);
    }
};

/// `column name operand`. The planner has commuted the operator if the column stood on its right.
struct key_predicate {
    std::string_view name;
    type_id column_type;
    type_id operand_type;
    datum operand;  ///< It is never NULL, and lives as long as the query.
    exec::call_context& context;
};

/// Takes keys of any length, in any order. The payloads of equal keys are combined with OR.
using key_sink = function_ref<void(std::string_view key, std::uint64_t payload)>;

enum class key_storage : std::uint8_t {
    postings,  ///< Many rows share a key, so row keys are compressed in blocks.
    entries,   ///< Keys are mostly distinct. They have no payload, and each gets an entry of its own.
    scalar,    ///< A value has one key. It is a prefix of the other columns' entries if there are any.
};

/// Classes are constants, and their functions are thread-safe. No function sees a NULL value.
struct key_class {
    std::string_view method;  ///< `gin`, `gist`, `spgist`, `hnsw` or `ivfflat`
    std::string_view name;
    std::string_view extension;  ///< It is empty for the classes that PostgreSQL has built in.
    bool is_default;
    key_storage storage;
    std::string_view operators;  ///< The names of the operators that it serves, separated by spaces.
    bool (*accepts)(type_id);
    void (*keys_of)(type_id, datum value, key_sink);
    /// Returns `everything` for an operand that it cannot use. For a distance operator of a class with postings, it returns
    /// `any_of` n keys, such that a row with m of them is at least 1 - m / n away.
    key_query (*query_of)(key_predicate const&);
    /// For a distance operator of a class with entries: returns a lower bound for the values with keys in [first, last].
    double (*least_distance)(key_predicate const&, std::string_view first, std::string_view last) = nullptr;
};

std::span<key_class const> key_classes();

/// Returns the class of this name that accepts the type, or the default class for an empty name. Returns null if there is none.
key_class const* find_key_class(std::string_view method, std::string_view name, type_id type);

}  // namespace phantomdb::search
