/// @file Implements the update operators.
#pragma once

#include <phantomdb/functions/documents/change_operators.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/type_order.hpp>
#include <phantomdb/functions/documents/values.hpp>
#include <phantomdb/value/calendar.hpp>

#include <algorithm>
#include <cstdio>
#include <set>

namespace phantomdb::documents {

namespace {

void require_operand(bool is_right, change_target const& target, char const* wanted) {
    if (!is_right) refuse(std::string(target.word) + " needs " + wanted + ", not " + excerpt(target.operand));
}

void require_applicable(bool fits, change_target const& target, document_view value) {
    if (fits) return;
    refuse("cannot apply " + std::string(target.word) + " to \"" + std::string(target.path) + "\", which is " +
           excerpt(value));
}

// Fields

void check_any_operand(change_target const&) {}

void check_number_operand(change_target const& target) {
    require_operand(target.operand.is_number(), target, "a number");
}

void check_rename_operand(change_target const& target) {
    require_operand(target.operand.is_string(), target, "the new path as a string");
    check_path(target.path);
    check_path(target.operand.as_string());
}

void check_date_operand(change_target const& target) {
    maybe_value const type = target.operand.size() == 1 ? target.operand.find("$type") : std::nullopt;
    bool const is_date = type && type->is_string() && type->as_string() == "date";
    require_operand(target.operand.is_boolean() || is_date, target, R"(true or {"$type": "date"})");
}

change_result apply_set(change_target const& target, maybe_value, update_context const&) {
    return change_result::replacement(target.operand);
}

change_result apply_set_on_insert(change_target const& target, maybe_value, update_context const& context) {
    return context.inserts ? change_result::replacement(target.operand) : change_result();
}

change_result apply_unset(change_target const&, maybe_value before, update_context const&) {
    return before ? change_result::removal() : change_result();
}

change_result apply_arithmetic(change_target const& target, maybe_value before, update_context const&) {
    bool const adds = target.word == "$inc";
    if (!before)
        return adds ? change_result::replacement(target.operand) : change_result::replacement(encode_number(0));
    require_applicable(before->is_number(), target, *before);
    arena digits;
    numeric const a = before->as_numeric(digits), b = target.operand.as_numeric(digits);
    return change_result::replacement(encode_number(adds ? exact::add(a, b, digits) : exact::multiply(a, b, digits)));
}

change_result apply_extreme(change_target const& target, maybe_value before, update_context const&) {
    std::strong_ordering const order = compare_in_type_order(target.operand, before);
    bool const replaces = !before || (target.word == "$min" ? order < 0 : order > 0);
    return replaces ? change_result::replacement(target.operand) : change_result();
}

/// Writes the time as JavaScript's `Date.toISOString` does, so that instants sort as strings.
change_result apply_current_date(change_target const&, maybe_value, update_context const& context) {
    if (!context.now) {
        throw error(errc::feature_not_supported, "$currentDate is not supported in phantom.changed")
            .with_hint("That function is immutable. Use phantom.update, or $set the time.");
    }
    civil_time const time = civil_from_microseconds(*context.now);
    char text[96];
    std::snprintf(text, sizeof text, "%04d-%02d-%02dT%02d:%02d:%02d.%03dZ", static_cast<int>(time.date.year),
                  time.date.month, time.date.day, time.hour, time.minute, time.second, time.microsecond / 1000);
    return change_result::replacement(encode_string(text));
}

// Arrays

using value_set = std::set<document_view, decltype(&precedes_in_type_order)>;

std::vector<document_view> elements_to_change(change_target const& target, maybe_value before) {
    if (!before) return {};
    require_applicable(before->is_array(), target, *before);
    return elements_of(*before);
}

std::vector<document_view> elements_to_add(document_view operand) {
    maybe_value const each = operand.find("$each");
    return each ? elements_of(*each) : std::vector{operand};
}

bool is_sort_direction(document_view value) { return whole_number(value) == 1 || whole_number(value) == -1; }

/// Returns the objects of `{"a": 1}` or `[{"a": 1}, {"b": -1}]`.
std::vector<document_view> push_sort_keys(document_view sort) {
    return sort.is_array() ? elements_of(sort) : std::vector{sort};
}

void check_push_sort(document_view sort) {
    if (is_sort_direction(sort)) return;
    std::vector<document_view> const keys = push_sort_keys(sort);
    auto const is_key = [](document_view key) {
        return key.is_object() && key.size() == 1 && is_sort_direction(key.member(0));
    };
    if (keys.empty() || keys.size() > most_steps || !std::ranges::all_of(keys, is_key)) {
        refuse("cannot sort by " + excerpt(sort),
               R"(Use 1 or -1, or give each path an object of its own: [{"age": -1}, {"name": 1}].)");
    }
    for (document_view const key : keys) check_path(key.key(0));
}

void check_add_operand(change_target const& target) {
    if (!has_operators(target.operand)) return;
    maybe_value const each = target.operand.find("$each");
    bool const has_modifiers = target.operand.size() > 1;
    require_operand(each && each->is_array() && (!has_modifiers || target.word == "$push"), target,
                    R"(a value or {"$each": [...]})");
    for (std::size_t i = 0; i < target.operand.size(); ++i) {
        change_target const modifier{target.operand.key(i), target.path, target.operand.member(i)};
        if (modifier.word == "$sort") {
            check_push_sort(modifier.operand);
        } else if (modifier.word == "$slice" || modifier.word == "$position") {
            require_operand(whole_number(modifier.operand).has_value(), modifier, "a whole number");
        } else if (modifier.word != "$each") {
            refuse("unknown modifier " + std::string(modifier.word) + " of $push",
                   "The modifiers are $each, $position, $sort and $slice.");
        }
    }
}

void check_pop_operand(change_target const& target) {
    require_operand(is_sort_direction(target.operand), target, "1 or -1");
}

void check_pull_operand(change_target const& target) { check_element_condition(target.operand); }

void check_array_operand(change_target const& target) {
    require_operand(target.operand.is_array(), target, "an array");
}

/// Sorts by one key, and keeps the order of ties. An empty path stands for the whole element.
void sort_elements_by(std::vector<document_view>& elements, std::string_view path, document_view direction) {
    struct entry {
        document_view key, element;
        std::size_t place;
    };
    std::vector<entry> entries;
    entries.reserve(elements.size());
    for (document_view const element : elements) {
        maybe_value const key = path.empty() ? element : element.is_object() ? value_at(element, path) : maybe_value();
        entries.push_back({key.value_or(document_view()), element, entries.size()});
    }
    bool const descends = whole_number(direction) == -1;
    std::ranges::sort(entries, [&](entry const& a, entry const& b) {
        check_cancelled();
        std::strong_ordering const order = compare_in_type_order(a.key, b.key);
        return order == 0 ? a.place < b.place : (order < 0) != descends;
    });
    std::ranges::transform(entries, elements.begin(), &entry::element);
}

change_result apply_push(change_target const& target, maybe_value before, update_context const&) {
    std::vector<document_view> elements = elements_to_change(target, before);
    std::vector<document_view> const added = elements_to_add(target.operand);
    maybe_value const position = target.operand.find("$position");
    std::size_t const place = position ? clamped_place(*whole_number(*position), elements.size()) : elements.size();
    elements.insert(elements.begin() + static_cast<std::ptrdiff_t>(place), added.begin(), added.end());
    if (maybe_value const sort = target.operand.find("$sort"); sort && sort->is_number()) {
        sort_elements_by(elements, {}, *sort);
    } else if (sort) {
        std::vector<document_view> const keys = push_sort_keys(*sort);
        for (auto key = keys.rbegin(); key != keys.rend(); ++key)
            sort_elements_by(elements, key->key(0), key->member(0));
    }
    maybe_value const slice = target.operand.find("$slice");
    if (!slice) return change_result::replacement(encode_array(elements));
    return change_result::replacement(encode_array(slice_of(elements, *whole_number(*slice))));
}

change_result apply_add_to_set(change_target const& target, maybe_value before, update_context const&) {
    std::vector<document_view> elements = elements_to_change(target, before);
    std::vector<document_view> const added = elements_to_add(target.operand);
    value_set absent(added.begin(), added.end(), precedes_in_type_order);
    for (document_view const element : elements) absent.erase(element);
    for (document_view const value : added) {
        if (absent.erase(value) > 0) elements.push_back(value);
    }
    return change_result::replacement(encode_array(elements));
}

change_result apply_pop(change_target const& target, maybe_value before, update_context const&) {
    std::vector<document_view> elements = elements_to_change(target, before);
    if (elements.empty()) return {};
    elements.erase(whole_number(target.operand) == 1 ? elements.end() - 1 : elements.begin());
    return change_result::replacement(encode_array(elements));
}

change_result without_elements(change_target const& target, maybe_value before,
                               function_ref<bool(document_view)> is_removed) {
    std::vector<document_view> elements = elements_to_change(target, before);
    if (std::erase_if(elements, is_removed) == 0) return {};
    return change_result::replacement(encode_array(elements));
}

change_result apply_pull(change_target const& target, maybe_value before, update_context const&) {
    return without_elements(target, before, [&](document_view element) {
        check_cancelled();
        if (!element.is_array() || !has_operators(target.operand)) return element_meets(element, target.operand);
        // Unlike in $elemMatch, operators also test the elements of an element.
        return matches(document_view(encode_member("e", element)), document_view(encode_member("e", target.operand)));
    });
}

change_result apply_pull_all(change_target const& target, maybe_value before, update_context const&) {
    std::vector<document_view> const listed = elements_of(target.operand);
    value_set const removed(listed.begin(), listed.end(), precedes_in_type_order);
    return without_elements(target, before, [&](document_view element) { return removed.contains(element); });
}

constexpr change_operator change_operators[] = {
    {"$set", check_any_operand, apply_set},
    {"$setOnInsert", check_any_operand, apply_set_on_insert},
    {"$unset", check_any_operand, apply_unset, true},
    {"$inc", check_number_operand, apply_arithmetic},
    {"$mul", check_number_operand, apply_arithmetic},
    {"$min", check_any_operand, apply_extreme},
    {"$max", check_any_operand, apply_extreme},
    {"$currentDate", check_date_operand, apply_current_date},
    {"$rename", check_rename_operand, apply_unset},  // change.ipp adds the $set of the new path.
    {"$push", check_add_operand, apply_push},
    {"$addToSet", check_add_operand, apply_add_to_set},
    {"$pop", check_pop_operand, apply_pop},
    {"$pull", check_pull_operand, apply_pull, true},
    {"$pullAll", check_array_operand, apply_pull_all},
};

}  // namespace

change_operator const& change_operator_named(std::string_view name) {
    auto const* const found = std::ranges::find(change_operators, name, &change_operator::name);
    if (found != std::end(change_operators)) return *found;
    std::string names;
    for (change_operator const& known : change_operators)
        names.append(names.empty() ? "" : &known + 1 == found ? " and " : ", ").append(known.name);
    refuse("unknown operator " + std::string(name), "A change is a whole document, or has only " + names + ".");
}

}  // namespace phantomdb::documents
