/// @file Checks the numbers in XGBoost's and LightGBM's files that Treelite uses as positions without a check.
#pragma once

#include <phantomdb/models/json_files.hpp>

#include <algorithm>
#include <charconv>
#include <sstream>

namespace phantomdb::models {

class tree_file_check {
public:
    static void of_xgboost(std::string text) {
        // XGBoost writes these for categorical splits, and JSON has no such numbers.
        for (std::string_view const word : {"NaN", "Infinity"}) {
            for (std::size_t at = 0; (at = text.find(word, at)) != std::string::npos;)
                text.replace(at, word.size(), word.size(), '1');
        }
        boost::system::error_code failure;
        boost::json::value const file = boost::json::parse(text, failure);
        if (failure)
            throw error(errc::data_exception, "invalid model: the file is not valid JSON")
                .with_hint("Save an XGBoost model under a name that ends in .json.");
        auto const &sizes = file.at("learner").at("learner_model_param"),
                   &booster = file.at("learner").at("gradient_booster");
        auto const size = [](boost::json::value const& owner, char const* name) {
            return number(member_of(owner, name).is_null() ? "0" : text_of(owner.at(name)));
        };
        auto const list = [](boost::json::value const& owner, char const* name) {
            return member_of(owner, name).is_null() ? numbers() : boost::json::value_to<numbers>(owner.at(name));
        };
        auto const& forest = (member_of(booster, "gbtree").is_null() ? booster : booster.at("gbtree")).at("model");
        if (text_of(booster.at("name")) == "gblinear") throw_unsupported_model("a linear booster");
        std::int64_t const outputs = std::max({size(sizes, "num_class"), size(sizes, "num_target"), std::int64_t{1}});
        require(size(sizes, "num_class") <= 1 || size(sizes, "num_target") <= 1);
        require_within(list(forest, "tree_info"), forest.at("trees").as_array().size(), outputs);
        for (auto const& tree : forest.at("trees").as_array()) {
            if (size(tree.at("tree_param"), "size_leaf_vector") > 1) throw_unsupported_model("vectors in their leaves");
            numbers const left = list(tree, "left_children");
            require_tree(left, list(tree, "right_children"), 0);
            require_within(list(tree, "split_indices"), left.size(), INT64_MAX);
            for (std::size_t i = 0; std::int64_t const feature : list(tree, "split_indices"))
                require(left[i++] < 0 || feature < size(sizes, "num_feature"));
            numbers const categories = list(tree, "categories"), starts = list(tree, "categories_segments"),
                          counts = list(tree, "categories_sizes");
            require_within(starts, list(tree, "categories_nodes").size(), std::ssize(categories) + 1);
            require_within(counts, starts.size(), std::ssize(categories) + 1);
            for (std::size_t i = 0; i < starts.size(); ++i) require(starts[i] + counts[i] <= std::ssize(categories));
        }
    }

    static void of_lightgbm(std::string const& text) {
        std::vector<std::map<std::string, std::string>> sections(1);
        std::istringstream lines(text);
        std::string line;
        while (std::getline(lines, line) && !line.starts_with("end of trees")) {
            if (line.starts_with("Tree=")) sections.emplace_back();
            if (std::size_t const sign = line.find('='); sign != std::string::npos)
                sections.back()[line.substr(0, sign)] = line.substr(sign + 1);
        }
        require(line.starts_with("end of trees") && sections.size() - 1 == split(sections[0]["tree_sizes"]).size());
        std::int64_t const classes = number(sections[0]["num_class"]);
        require(classes > 0 && (std::ssize(sections) - 1) % classes == 0);
        for (auto& tree : std::span(sections).subspan(1)) {
            if (tree["is_linear"].starts_with('1')) throw_unsupported_model("linear trees");
            std::int64_t const leaves = number(tree["num_leaves"]), sets = number(tree["num_cat"]);
            numbers const left = split(tree["left_child"]), kinds = split(tree["decision_type"]),
                          bounds = split(tree["cat_boundaries"]);
            require(leaves == std::ssize(left) + 1 && kinds.size() == left.size());
            if (leaves > 1) require_tree(left, split(tree["right_child"]), leaves);
            require_within(split(tree["split_feature"]), left.size(), number(sections[0]["max_feature_idx"]) + 1);
            require_within(bounds, sets == 0 ? 0 : static_cast<std::size_t>(sets) + 1,
                           std::ssize(split(tree["cat_threshold"])) + 1);
            require(std::ranges::is_sorted(bounds));
            std::istringstream thresholds(tree["threshold"]);
            for (std::string threshold; std::int64_t const kind : kinds) {
                require(static_cast<bool>(thresholds >> threshold));
                if ((kind & 1) != 0) require(number(threshold) < sets);
            }
        }
    }

private:
    using numbers = std::vector<std::int64_t>;

    static void require(bool holds) {
        if (!holds) throw_invalid_model("its trees are damaged or incomplete");
    }
    static numbers split(std::string const& text) {
        std::istringstream words(text);
        words.imbue(std::locale::classic());
        numbers result;
        for (std::int64_t next = 0; words >> next;) result.push_back(next);
        require(words.eof());
        return result;
    }
    static std::int64_t number(std::string const& text) {
        numbers const only = split(text);
        require_within(only, 1, max_features + 1);
        return only[0];
    }
    static void require_within(numbers const& list, std::size_t size, std::int64_t end) {
        require(list.size() == size &&
                std::ranges::all_of(list, [end](std::int64_t item) { return item >= 0 && item < end; }));
    }
    /// No node has two parents, and the root has none, so no path has a cycle. With `leaves`, negative children number the
    /// leaves. Without, a leaf is a node whose children are -1.
    static void require_tree(numbers const& left, numbers const& right, std::int64_t leaves) {
        require(!left.empty() && left.size() == right.size());
        std::vector<char> has_parent(left.size());
        for (std::size_t i = 0; i < left.size(); ++i) {
            if (leaves == 0 && left[i] == -1) continue;
            for (std::int64_t const child : {left[i], right[i]}) {
                require(child >= -leaves && child != 0 && child < std::ssize(left));
                require(child < 0 || std::exchange(has_parent[static_cast<std::size_t>(child)], 1) == 0);
            }
        }
    }
};

}  // namespace phantomdb::models
