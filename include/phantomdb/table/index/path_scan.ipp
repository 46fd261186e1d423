/// @file Defines what table/index/path_scan.hpp declares.
///
/// 1. The bounds become spans of first entries and of further ones (schema/table_layout.hpp). Further spans that are empty are dropped.
/// 2. If one span of first entries is left, as without arrays, it is read like any index.
/// 3. Otherwise rows may come twice and are made distinct. If the plan relies on the index's order they are sorted, too.
#pragma once

#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/index/path_scan.hpp>
#include <phantomdb/table/table_access.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/json.hpp>

#include <algorithm>
#include <map>

#include <boost/unordered/unordered_flat_set.hpp>

namespace phantomdb::exec {

namespace {

std::string with_path_value(std::string key, schema::key_part const& part, document_view value) {
    codec::append_key(key, part.type, value.is_null() ? nullable_datum{} : datum{value.bytes()}, part.order);
    return key;
}

key_span keys_beginning_with(std::string const& prefix) {
    key_span span{prefix, prefix};
    detail::to_prefix_end(span.to);
    return span;
}

/// What the entries begin with that the equalities lead to.
std::vector<std::string> path_prefixes(path_scan const& scan, array_view<nullable_datum> equal) {
    std::vector<std::string> prefixes(1), longer;
    schema::append_id(prefixes[0], scan.index.id);
    for (std::size_t k = 0; k < equal.size(); ++k) {
        schema::key_part const& part = scan.index.parts[k];
        if (equal[k].null || (is_integer(part.type) && detail::outside(part.type, equal[k].value.i) != 0)) return {};
        if (!scan.index.paths[k]) {
            for (std::string& prefix : prefixes) codec::append_key(prefix, part.type, equal[k], part.order);
            continue;
        }
        auto const add = [&](document_view value) {
            for (std::string const& prefix : prefixes) {
                check_cancelled();
                longer.push_back(with_path_value(prefix, part, value));
                // A whole array has no entry, but its elements have.
                if (value.is_array())
                    longer.push_back(with_path_value(prefix, part, value.at(0).value_or(document_view())));
            }
        };
        document_view const operand(equal[k].value.t);
        bool const is_list = scan.access == plan::access::path_list && k + 1 == equal.size();
        if (!is_list) add(operand);
        for (std::size_t i = 0; is_list && operand.is_array() && i < operand.size(); ++i) add(operand.element(i));
        prefixes = std::exchange(longer, {});
    }
    return prefixes;
}

/// The keys of all strings, numbers or booleans: they begin with what the keys of two far-apart ones share.
key_span keys_of_kind(std::string const& prefix, schema::key_part const& part, document_view value) {
    static std::string const pairs = parse_document(R"(["a", "z", -1, 1, false, true])");
    std::size_t const place = value.is_string() ? 0 : value.is_number() ? 2 : 4;
    std::string low = with_path_value(prefix, part, document_view(pairs).element(place));
    std::string const high = with_path_value(prefix, part, document_view(pairs).element(place + 1));
    low.erase(std::ranges::mismatch(low, high).in1, low.end());
    return keys_beginning_with(low);
}

/// The entries behind `prefix` whose next column is within the bounds.
key_span path_range(schema::table_layout::index const& index, std::string const& prefix, scan_bounds const& bounds,
                    bool is_further) {
    key_span span = keys_beginning_with(prefix);
    if (prefix.size() == schema::id_bytes) span.to = schema::as_further_entry(prefix);
    int kind = 0;  // the rank of the first bound; that of null is none
    auto const narrow = [&](std::optional<nullable_datum> const& bound, bool inclusive, bool is_lower) {
        if (!bound) return;
        schema::key_part const& part = index.parts[bounds.equal.size()];
        span.empty |= bound->null;
        if (span.empty || (is_integer(part.type) && detail::outside(part.type, bound->value.i) != 0)) return;
        if (index.paths[bounds.equal.size()]) {
            document_view const value(bound->value.t);
            int const rank = phantomdb::detail::rank_of(value);
            // Two elements may meet one bound each. The greater of them has a further entry.
            if (!value.is_scalar() || value.is_null() || (kind != 0 && (is_further || kind != rank))) return;
            if (std::exchange(kind, rank) == 0) span = keys_of_kind(prefix, part, value);
        }
        std::string key = prefix;
        codec::append_key(key, part.type, *bound, part.order);
        bool const begins = is_lower != part.order.descending;
        if (begins != inclusive) detail::to_prefix_end(key);
        (begins ? span.from : span.to) = std::move(key);
    };
    narrow(bounds.lower, bounds.lower_inclusive, true);
    narrow(bounds.upper, bounds.upper_inclusive, false);
    span.empty |= span.from >= span.to;
    return span;
}

flow_signal read_distinct_rows(path_scan const& scan, std::vector<key_span> const& spans, path_scan::row_sink sink) {
    boost::unordered_flat_set<std::string> seen;
    std::vector<storage::slice> fresh;
    auto const pass = [&](std::span<storage::slice const> rows) {
        check_cancelled();
        fresh.clear();
        for (storage::slice const& row : rows) {
            if (seen.emplace(row.key).second) fresh.push_back(row);
        }
        return fresh.empty() ? flow_signal::more : sink(fresh);
    };
    for (key_span const& span : spans) {
        if (scan.follow_entries(span, pass) == flow_signal::stop) return flow_signal::stop;
    }
    return flow_signal::more;
}

/// In the order of their first entries, by the columns behind the `fixed` ones.
flow_signal read_sorted_rows(path_scan const& scan, std::vector<key_span> const& spans, std::size_t fixed,
                             path_scan::row_sink sink) {
    constexpr std::size_t batch = 128;
    std::vector const parts(scan.index.parts.begin() + static_cast<std::ptrdiff_t>(fixed), scan.index.parts.end());
    arena memory;
    std::map<std::string, storage::slice> by_key;
    index_rows indexed;
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    read_distinct_rows(scan, spans, [&](std::span<storage::slice const> rows) {
        for (storage::slice const& row : rows) {
            scan.layout.decode(row.value, values, nulls);
            schema::row_reference cells{values.data(), nulls.data()};
            if (!indexed.admit(scan.layout, scan.index, cells)) continue;
            std::string key;
            schema::append_columns(key, parts, cells);
            by_key[key.append(row.key)] = {memory.copy(row.key), memory.copy(row.value)};
        }
        return flow_signal::more;
    });
    std::vector<storage::slice> sorted;
    for (auto const& entry : by_key) sorted.push_back(entry.second);
    if (scan.reverse) std::ranges::reverse(sorted);
    for (std::size_t at = 0; at < sorted.size(); at += batch) {
        if (sink({sorted.data() + at, std::min(batch, sorted.size() - at)}) == flow_signal::stop)
            return flow_signal::stop;
    }
    return flow_signal::more;
}

}  // namespace

flow_signal path_scan::read(row_sink sink) const {
    std::vector<key_span> spans;
    bool has_further = false;
    for (std::string const& prefix : path_prefixes(*this, bounds.equal)) {
        check_cancelled();
        if (key_span first = path_range(index, prefix, bounds, false); !first.empty) spans.push_back(std::move(first));
        key_span further = path_range(index, schema::as_further_entry(prefix), bounds, true);
        storage::slice entry;
        if (further.empty || !view.scan(further.from, further.to).next(entry)) continue;
        spans.push_back(std::move(further));
        has_further = true;
    }
    if (spans.size() == 1 && !has_further) return follow_entries(spans[0], sink);
    if (access != plan::access::ordered_path_range) return read_distinct_rows(*this, spans, sink);
    return read_sorted_rows(*this, spans, bounds.equal.size(), sink);
}

}  // namespace phantomdb::exec
