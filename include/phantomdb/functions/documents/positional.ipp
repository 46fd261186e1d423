/// @file Implements the positional steps in the paths of a change.
#pragma once

#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/positional.hpp>
#include <phantomdb/functions/documents/values.hpp>

#include <set>

namespace phantomdb::documents {

namespace {

std::string_view array_filter_name_in(std::string_view step) { return step.substr(2, step.size() - 3); }

void each_step_of_change(document_view change, function_ref<void(std::string_view)> visit) {
    for (std::size_t i = 0; i < change.size() && change.key(i).starts_with('$'); ++i) {
        document_view const operands = change.member(i);
        for (std::size_t k = 0; k < operands.size(); ++k) {
            for (std::string_view path = operands.key(k); !path.empty(); path = split_path(path).second)
                visit(split_path(path).first);
        }
    }
}

/// Returns the first step that all paths of a checked filter share.
std::string_view name_of_array_filter(document_view filter) {
    std::string_view name;
    auto const add = [&](std::string_view next) {
        if (!name.empty() && name != next) {
            refuse("an array filter cannot test both \"" + std::string(name) + "\" and \"" + std::string(next) + "\"",
                   "Give each name a filter of its own.");
        }
        name = next;
    };
    for (std::size_t i = 0; i < filter.size(); ++i) {
        if (filter.key(i) == "$expr") refuse("$expr is not supported in an array filter");
        if (!filter.key(i).starts_with('$')) add(split_path(filter.key(i)).first);
        else std::ranges::for_each(elements_of(filter.member(i)), add, name_of_array_filter);
    }
    if (name.empty()) refuse("an array filter cannot be empty");
    return name;
}

bool is_array_filter_name(std::string_view name) {
    auto const is_lower = [](char c) { return c >= 'a' && c <= 'z'; };
    auto const is_allowed = [&](char c) { return is_lower(c) || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'); };
    return is_lower(name.front()) && std::ranges::all_of(name, is_allowed);
}

/// Finds the element that each condition of a filter matches first, in the outermost array on its path.
///
/// If conditions match different elements, MongoDB takes the one that its optimizer happens to test last. This class refuses such
/// a filter instead of updating an arbitrary element.
class position_finder {
public:
    explicit position_finder(document_view document) : document_(document) {}

    void add_filter(document_view filter) {
        for (std::size_t i = 0; i < filter.size(); ++i) {
            std::string_view const key = filter.key(i);
            document_view const operand = filter.member(i);
            if (key == "$and" || (key == "$or" && operand.size() == 1)) {
                for (document_view const part : elements_of(operand)) add_filter(part);
            } else if (key == "$or") {
                add_alternatives(operand);
            } else if (!key.starts_with('$')) {
                add_condition(key, operand);
            }
        }
    }

    std::size_t position() const {
        if (is_ambiguous_ || (position_ && !alternatives_.empty() && alternatives_ != std::set{*position_})) {
            refuse("the filter does not determine one array element for $",
                   "Combine the conditions on the array with $elemMatch, or use $[name] with arrayFilters.");
        }
        if (!position_) {
            refuse("the filter did not match an array element for $",
                   "It needs a condition on the elements, outside of $or and negations. $[] updates all elements.");
        }
        return *position_;
    }

private:
    /// `$or` provides no position, unless MongoDB rewrites branches with the same path as `$in`. So those must not disagree.
    void add_alternatives(document_view filters) {
        std::multiset<std::string_view> paths;
        for (document_view const branch : elements_of(filters)) {
            if (branch.size() == 1) paths.insert(branch.key(0));
        }
        for (document_view const branch : elements_of(filters)) {
            if (branch.size() != 1) continue;
            if (std::next(paths.lower_bound(branch.key(0))) == paths.upper_bound(branch.key(0))) continue;
            position_finder inner(document_);
            inner.add_filter(branch);
            if (inner.position_) alternatives_.insert(*inner.position_);
        }
    }

    void add_condition(std::string_view path, document_view condition) {
        if (!has_operators(condition)) return add_test(path, document_view(encode_member("$eq", condition)));
        for (std::size_t i = 0; i < condition.size(); ++i) {
            std::string_view const word = condition.key(i);
            document_view const operand = condition.member(i);
            if (word == "$all") {
                for (document_view const part : elements_of(operand)) add_condition(path, part);
                continue;
            }
            bool const is_negation =
                word == "$ne" || word == "$nin" || word == "$not" || (word == "$exists" && !operand.as_boolean());
            if (is_negation || word == "$options") continue;
            std::string test = encode_member(word, operand);
            if (word == "$regex") test = with_member(document_view(test), "$options", condition.find("$options"));
            add_test(path, document_view(test));
        }
    }

    /// `test` has one operator.
    void add_test(std::string_view path, document_view test) {
        maybe_value array = document_;
        for (; array && array->is_object() && !path.empty(); path = split_path(path).second)
            array = array->find(split_path(path).first);
        if (!array || !array->is_array() || (path.empty() && test.key(0) == "$size")) return;
        if (array_place(split_path(path).first)) {
            // The path names its element. In an array inside that element, MongoDB may find another position.
            maybe_value const end = value_at(*array, path);
            maybe_value const element = value_at(*array, split_path(path).first);
            is_ambiguous_ |= end ? end->is_array() : element && !element->is_scalar();
            return;
        }
        std::string const filter = path.empty() ? std::string() : encode_member(path, test);
        document_view const condition = path.empty() ? test.find("$elemMatch").value_or(test) : document_view(filter);
        for (std::size_t i = 0; i < array->size(); ++i) {
            check_cancelled();
            if (!element_meets(array->element(i), condition)) continue;
            is_ambiguous_ |= position_ && *position_ != i;
            position_ = i;
            return;
        }
    }

    document_view document_;
    std::optional<std::size_t> position_;
    std::set<std::size_t> alternatives_;
    bool is_ambiguous_ = false;
};

}  // namespace

std::size_t check_positional_path(std::string_view path) {
    if (path.find('$') == std::string_view::npos) return check_path(path);
    std::size_t steps = 0, positions = 0;
    for (std::string_view rest = path; !rest.empty(); rest = split_path(rest).second, ++steps) {
        std::string_view const step = split_path(rest).first;
        if (step == "$") ++positions;
        bool const is_name = !step.empty() && !step.starts_with('$');
        bool const is_positional = steps > 0 && (step == "$" || selects_elements(step));
        if ((is_name || is_positional) && positions <= 1 && steps < most_steps && !path.ends_with('.')) continue;
        refuse("invalid path \"" + std::string(path) + "\"",
               "A path has up to 100 names between dots. After the first, a name may be $[], $[name] or, once, $.");
    }
    return steps;
}

bool has_matched_position(document_view change) {
    bool found = false;
    each_step_of_change(change, [&](std::string_view step) { found |= step == "$"; });
    return found;
}

std::size_t matched_position(document_view document, document_view filter) {
    position_finder finder(document);
    finder.add_filter(filter);
    return finder.position();
}

void check_array_filters(document_view filters) {
    if (filters.is_null()) return;
    if (!filters.is_array() || filters.size() > most_steps) refuse("arrayFilters needs an array of up to 100 filters");
    std::set<std::string_view> names;
    for (document_view const filter : elements_of(filters)) {
        check_filter(filter);
        std::string_view const name = name_of_array_filter(filter);
        if (!is_array_filter_name(name)) {
            refuse("invalid name \"" + std::string(name) + "\" in an array filter",
                   "A name has only letters and digits, and begins with a letter in lower case.");
        }
        if (!names.insert(name).second) refuse("two array filters test \"" + std::string(name) + "\"");
    }
}

void check_array_filter_names(document_view filters, document_view change) {
    std::set<std::string_view> used;
    each_step_of_change(change, [&](std::string_view step) {
        if (!selects_elements(step) || !used.insert(array_filter_name_in(step)).second) return;
        [[maybe_unused]] element_selector const defined(step, filters);
    });
    for (document_view const filter : elements_of(filters)) {
        if (std::string_view const name = name_of_array_filter(filter); !used.contains(name))
            refuse("the change does not use the array filter for \"" + std::string(name) + "\"");
    }
}

element_selector::element_selector(std::string_view step, document_view filters) : name_(array_filter_name_in(step)) {
    if (name_.empty()) return;
    for (std::size_t i = 0; i < filters.size() && !filter_; ++i) {
        if (name_of_array_filter(filters.element(i)) == name_) filter_ = filters.element(i);
    }
    if (!filter_) {
        refuse("there is no array filter for \"" + std::string(name_) + "\"",
               "Pass one in the option arrayFilters of phantom.update.");
    }
}

bool element_selector::selects(document_view element) const {
    return !filter_ || matches(document_view(encode_member(name_, element)), *filter_);
}

}  // namespace phantomdb::documents
