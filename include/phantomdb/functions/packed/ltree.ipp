/// @file Defines the functions and operators of ltree.
#pragma once

#include <phantomdb/functions/packed/ltree_match.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/ltree.hpp>

#include <algorithm>
#include <span>
#include <vector>

namespace phantomdb::packed {

namespace {

std::string join_labels(std::span<std::string_view const> labels) {
    std::string path;
    for (std::string_view label : labels) (path += path.empty() ? "" : ".") += label;
    return path;
}

bool path_fits_lquery(call, std::string_view path, std::string_view pattern) {
    return path_fits(path, label_reader(type_id::lquery, pattern).read_levels());
}
bool path_fits_search(call, std::string_view path, std::string_view search) {
    return path_fits(path, label_reader(type_id::ltxtquery, search).read_search());
}

bool is_ancestor_path(call, std::string_view upper, std::string_view lower) { return is_ancestor(upper, lower); }
bool is_descendant_path(call in, std::string_view lower, std::string_view upper) {
    return is_ancestor_path(in, upper, lower);
}

std::vector<std::string_view> listed_paths(std::string_view bytes) {
    array_value const array(bytes);
    if (array.dimensions() > 1) throw error(errc::array_subscript_error, "array must be one-dimensional");
    std::vector<std::string_view> paths;
    for (std::size_t i = 0; i < array.size(); ++i) {
        if (array[i].null) throw error(errc::null_value_not_allowed, "array must not contain nulls");
        paths.push_back(array[i].value.t);
    }
    return paths;
}

bool path_fits_any_lquery(call in, std::string_view path, std::string_view patterns) {
    return std::ranges::any_of(listed_paths(patterns),
                               [&](std::string_view pattern) { return path_fits_lquery(in, path, pattern); });
}

using path_test = bool (*)(call, std::string_view path, std::string_view other);

nullable_datum first_fitting_path(call in, path_test test) {
    for (std::string_view path : listed_paths(in.bytes(0))) {
        if (test(in, path, in.bytes(1))) return datum{path};
    }
    return {};
}

/// The operator for a path and for an array of paths, both ways round, and `first`, which gives the array's first path that passes.
template <path_test Test>
void add_path_test(registry& all, std::string_view name, std::string_view mirrored, std::string_view first,
                   type_id other) {
    constexpr type_id ltree = type_id::ltree, boolean = type_id::boolean;
    auto const of_one = [](call in) { return Test(in, in.bytes(0), in.bytes(1)); };
    if (other == ltree) all.add(name, {ltree, ltree}, boolean, of_one);
    else all.add_pair(name, mirrored, ltree, other, boolean, of_one);
    all.add_pair(name, mirrored, array_of(ltree), other, boolean,
                 [](call in) { return !first_fitting_path(in, Test).null; });
    if (!first.empty())
        all.add(first, {array_of(ltree), other}, ltree, [](call in) { return first_fitting_path(in, Test); });
}

std::string labels_between(label_list const& labels, std::int64_t begin, std::int64_t end) {
    if (begin < 0 || begin >= std::ssize(labels) || begin > end)
        throw error(errc::invalid_parameter_value, "invalid positions");
    return join_labels({labels.begin() + begin, labels.begin() + std::min<std::int64_t>(end, std::ssize(labels))});
}

/// Negative offsets and lengths count from the end.
std::string ltree_subpath(call in) {
    label_list const labels = split_labels(in.bytes(0));
    std::int64_t const size = std::ssize(labels), length = in.size() > 2 ? in.integer(2) : size;
    std::int64_t begin = in.integer(1);
    if (begin < 0) begin += begin < -size ? 2 * size : size;  // PostgreSQL 15 wraps around twice
    return labels_between(labels, begin, length < 0 ? size + length : begin + length);
}

std::int64_t ltree_index(call in) {
    label_list const labels = split_labels(in.bytes(0)), wanted = split_labels(in.bytes(1));
    std::int64_t at = in.size() > 2 ? in.integer(2) : 0;
    if (at < 0) at = std::max<std::int64_t>(0, std::ssize(labels) + at);
    for (; !wanted.empty() && at + std::ssize(wanted) <= std::ssize(labels); ++at) {
        in.context.check_cancelled();
        if (std::equal(wanted.begin(), wanted.end(), labels.begin() + at)) return at;
    }
    return -1;
}

/// The longest path that is a proper ancestor of all.
nullable_datum common_ancestor_path(call in, std::vector<std::string_view> const& paths) {
    if (paths.empty()) return {};
    label_list common = split_labels(paths.front());
    for (std::string_view path : paths) {
        label_list const labels = split_labels(path);
        if (labels.empty()) return {};
        common.erase(std::mismatch(common.begin(), common.end(), labels.begin(), labels.end() - 1).first, common.end());
    }
    return datum{in.context.memory.copy(join_labels(common))};
}

}  // namespace

void add_ltree(registry& all) {
    constexpr type_id ltree = type_id::ltree, text = type_id::text, int4 = type_id::int4;
    all.add_comparisons<ltree>(ltree);
    add_path_test<is_ancestor_path>(all, "@>", "<@", "?@>", ltree);
    add_path_test<is_descendant_path>(all, "<@", "@>", "?<@", ltree);
    add_path_test<path_fits_lquery>(all, "~", "~", "?~", type_id::lquery);
    add_path_test<path_fits_search>(all, "@", "@", "?@", type_id::ltxtquery);
    add_path_test<path_fits_any_lquery>(all, "?", "?", "", array_of(type_id::lquery));

    for (auto const& [left, right] : {std::pair{ltree, ltree}, std::pair{ltree, text}, std::pair{text, ltree}}) {
        all.add("||", {left, right}, ltree, [](call in) {
            std::string path = canonical_labels(type_id::ltree, in.bytes(0));
            if (!path.empty() && !in.bytes(1).empty()) path += '.';
            path += canonical_labels(type_id::ltree, in.bytes(1));
            check_path_levels(split_labels(path).size());
            return path;
        });
    }
    all.add("text2ltree", {text}, ltree, [](call in) { return canonical_labels(type_id::ltree, in.bytes(0)); });
    all.add("ltree2text", {ltree}, text, [](call in) { return in[0]; });
    all.add("nlevel", {ltree}, int4, [](call in) { return std::int64_t{std::ssize(split_labels(in.bytes(0)))}; });
    all.add("subltree", {ltree, int4, int4}, ltree,
            [](call in) { return labels_between(split_labels(in.bytes(0)), in.integer(1), in.integer(2)); });
    all.add("subpath", {ltree, int4}, ltree, [](call in) { return ltree_subpath(in); });
    all.add("subpath", {ltree, int4, int4}, ltree, [](call in) { return ltree_subpath(in); });
    all.add("index", {ltree, ltree}, int4, [](call in) { return ltree_index(in); });
    all.add("index", {ltree, ltree, int4}, int4, [](call in) { return ltree_index(in); });

    all.add("lca", {array_of(ltree)}, ltree,
            [](call in) { return common_ancestor_path(in, listed_paths(in.bytes(0))); });
    auto const of_arguments = [](call in) {
        std::vector<std::string_view> paths;
        for (std::size_t i = 0; i < in.size(); ++i) paths.push_back(in.bytes(i));
        return common_ancestor_path(in, paths);
    };
    all.add("lca", {ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree, ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree, ltree, ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree, ltree, ltree, ltree, ltree}, ltree, of_arguments);
    all.add("lca", {ltree, ltree, ltree, ltree, ltree, ltree, ltree, ltree}, ltree, of_arguments);
}

}  // namespace phantomdb::packed
