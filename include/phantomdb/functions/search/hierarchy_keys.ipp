/// @file Defines the operator classes of networks and of `ltree`. Their values sort directly before their descendants,
/// so one key range holds the descendants of a value, and each ancestor takes a lookup.
///
/// A key is the stored value. That of a network omits the host's address if it equals the network's.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/packed/ltree_match.hpp>
#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/packed/network.hpp>

namespace phantomdb::search {

namespace {

/// Returns the address size, the network's address and the mask length.
std::string_view network_part(std::string_view stored) { return stored.substr(0, stored.size() / 2 + 1); }

std::string_view network_key(std::string_view stored) {
    std::string_view const network = network_part(stored), host = stored.substr(network.size());
    return network.substr(1).starts_with(host) ? network : stored;
}

key_interval hosts_of_network(packed::ip_address const& address) {
    std::string const prefix(network_part(address.bytes()));
    return {prefix, codec::prefix_end(prefix)};
}

/// The slash follows the dot, and precedes all characters of labels.
key_interval ltree_descendants(std::string const& path) { return {path, path.empty() ? "" : path + '/'}; }

/// Returns whether the intervals are exact. Long ancestors share one, so that the total size is linear in the path.
bool add_ltree_ancestors(std::string_view path, std::vector<key_interval>& intervals) {
    constexpr std::size_t max_lookup_bytes = 400;
    for (std::size_t end = 0;; end = std::min(path.find('.', end + 1), path.size())) {
        std::string const ancestor(path.substr(0, end));
        if (end > max_lookup_bytes) {
            intervals.push_back(ltree_descendants(ancestor));
            return false;
        }
        intervals.push_back({ancestor, ancestor + '\0'});
        if (end == path.size()) return true;
    }
}

/// The leading levels with one plain label form a prefix. The choices of the next level extend it.
void add_lquery_intervals(std::vector<packed::level_pattern> const& levels, std::vector<key_interval>& intervals) {
    constexpr std::size_t max_choices = 64;
    auto const is_loose = [](packed::label_pattern const& label) { return label.by_words || label.ignores_case; };
    std::string path;
    for (auto const& level : levels) {
        auto const& choices = level.choices;
        if (level.is_negated || level.least == 0 || choices.empty() || choices.size() > max_choices ||
            std::ranges::any_of(choices, is_loose))
            break;
        if (!path.empty()) path += '.';
        if (choices.size() == 1 && !choices[0].is_prefix && level.most == 1) {
            path += choices[0].name;
            continue;
        }
        for (auto const& choice : choices) {
            std::string const prefix = path + std::string(choice.name);
            intervals.push_back(choice.is_prefix ? key_interval{prefix, codec::prefix_end(prefix)}
                                                 : ltree_descendants(prefix));
        }
        return;
    }
    intervals.push_back(ltree_descendants(path));
}

key_query paths_matching_any(std::vector<std::string_view> const& texts) {
    std::vector<std::vector<packed::level_pattern>> patterns;
    std::vector<key_interval> intervals;
    for (std::string_view const text : texts) {
        check_cancelled();
        add_lquery_intervals(patterns.emplace_back(packed::label_reader(type_id::lquery, text).read_levels()),
                             intervals);
    }
    return keys_within(std::move(intervals), [all = std::move(patterns)](std::string_view path) {
        return std::ranges::any_of(all, [&](auto const& levels) { return packed::path_fits(path, levels); });
    });
}

}  // namespace

void network_keys(type_id, datum value, key_sink sink) { sink(network_key(value.t), 0); }

key_query network_query(key_predicate const& predicate) {
    std::string_view const name = predicate.name;
    bool const includes_subnets = name.starts_with("<<") || name == "&&",
               includes_supernets = name.starts_with(">>") || name == "&&";
    if (!includes_subnets && !includes_supernets)
        return compared_with_key(name, std::string(network_key(predicate.operand.t)));
    auto const address = packed::ip_address::of(predicate.operand.t);
    std::vector<key_interval> intervals;
    for (int length = 0; includes_supernets && length < address.mask_length; ++length)
        intervals.push_back(hosts_of_network(address.with_mask(length)));
    if (name != "<<" && name != ">>") intervals.push_back(hosts_of_network(address));
    if (includes_subnets) {
        auto const broadcast = address.with_number(address.number | address.host_mask()).with_mask(address.width);
        intervals.push_back({hosts_of_network(address).to, hosts_of_network(broadcast).to});
    }
    return keys_within(std::move(intervals));
}

void ltree_array_keys(type_id, datum value, key_sink sink) {
    array_value const paths(value.t);
    for (std::size_t i = 0; i < paths.size(); ++i) {
        if (!paths[i].null) sink(paths[i].value.t, 0);
    }
}

key_query ltree_query(key_predicate const& predicate) {
    std::string_view const name = predicate.name;
    if (name == "@") {
        return keys_within({key_interval{}},
                           [steps = packed::label_reader(type_id::ltxtquery, predicate.operand.t).read_search()](
                               std::string_view path) { return packed::path_fits(path, steps); });
    }
    std::vector<std::string_view> operands;
    if (is_array(predicate.operand_type)) {
        array_value const array(predicate.operand.t);
        // Between two arrays of paths, `@>` and `<@` are the operators of arrays. Invalid arrays are left to the operator.
        if (predicate.operand_type == predicate.column_type || array.has_nulls() || array.dimensions() > 1)
            return key_query::everything();
        for (std::size_t i = 0; i < array.size(); ++i) operands.push_back(array[i].value.t);
    } else {
        operands.push_back(predicate.operand.t);
    }
    if (name == "~" || name == "?") return paths_matching_any(operands);
    if (name != "@>" && name != "<@") return compared_with_key(name, std::string(predicate.operand.t));
    std::vector<key_interval> intervals;
    bool is_exact = true;
    for (std::string_view const path : operands) {
        check_cancelled();
        if (name == "<@") intervals.push_back(ltree_descendants(std::string(path)));
        else if (!add_ltree_ancestors(path, intervals)) is_exact = false;
    }
    return exact_if(is_exact, keys_within(std::move(intervals)));
}

}  // namespace phantomdb::search
