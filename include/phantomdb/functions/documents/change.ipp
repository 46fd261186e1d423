/// @file Implements how a change finds the values that it changes, and rebuilds the document around them.
///
/// All paths of a change descend together, so the time does not grow with the product of their number and the document's size.
#pragma once

#include <phantomdb/functions/documents/change_operators.hpp>
#include <phantomdb/functions/documents/positional.hpp>
#include <phantomdb/functions/documents/values.hpp>

#include <algorithm>
#include <map>
#include <span>
#include <tuple>

namespace phantomdb::documents {

namespace {

bool is_replacement(document_view change) {
    for (std::size_t i = 0; i < change.size(); ++i) {
        if (change.key(i).starts_with('$')) return false;
    }
    return true;
}

[[noreturn]] void refuse_overlap_of(std::string_view a, std::string_view b) {
    refuse("paths \"" + std::string(a) + "\" and \"" + std::string(b) + "\" overlap");
}

/// Where one path continues with `$[]` or `$[name]`, no other may continue with a name or an index.
void refuse_mixed_steps(std::span<std::string_view const> paths) {
    std::map<std::string_view, std::string_view>
        selecting;  // It maps the path of an array to a path that selects in it.
    for (std::string_view const path : paths) {
        for (std::size_t dot = path.find(".$["); dot != std::string_view::npos; dot = path.find(".$[", dot + 1))
            selecting.emplace(path.substr(0, dot), path);
    }
    if (selecting.empty()) return;
    for (std::string_view const path : paths) {
        for (std::size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
            auto const other = selecting.find(path.substr(0, dot));
            if (other != selecting.end() && !path.substr(dot).starts_with(".$["))
                refuse_overlap_of(other->second, path);
        }
    }
}

/// An operator on its way to its value.
struct pending_edit {
    change_operator const* action;
    change_target target;
    std::string_view rest;    ///< These steps lead from the current value to the target.
    std::string_view step{};  ///< This step led to the current value.
    std::size_t place = 0;    ///< This is the step as an index, in an array.
};

/// Applies a checked change to a document. It borrows its arguments.
class change_walker {
public:
    change_walker(document_view document, update_context const& context) : document_(document), context_(context) {}

    std::string run(document_view change) {
        std::vector<pending_edit> edits;
        for (std::size_t i = 0; i < change.size(); ++i) {
            change_operator const& action = change_operator_named(change.key(i));
            document_view const operands = change.member(i);
            for (std::size_t k = 0; k < operands.size(); ++k) {
                change_target const target{action.name, operands.key(k), operands.member(k)};
                edits.push_back({&action, target, target.path});
                if (action.name == "$rename") add_renamed_value(edits, target);
            }
        }
        change_result result = edits.empty() ? change_result() : apply(document_, edits);
        return result.what == change_result::action::replace ? std::move(result.bytes) : std::string(document_.bytes());
    }

private:
    using edit_span = std::span<pending_edit>;

    void add_renamed_value(std::vector<pending_edit>& edits, change_target const& rename) const {
        maybe_value const value = value_at(document_, rename.path);
        if (!value) return;
        std::string_view const new_path = rename.operand.as_string();
        for (std::string_view const path : {rename.path, new_path}) {
            for (std::size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
                if (value_at(document_, path.substr(0, dot)).value_or(document_view()).is_array())
                    refuse("cannot apply $rename to \"" + std::string(path) + "\", which is inside an array");
            }
        }
        check_depth(*value, check_path(new_path));
        edits.push_back({&change_operator_named("$set"), {rename.word, new_path, *value}, new_path});
    }

    /// It reorders the edits, and takes steps off them.
    change_result apply(maybe_value before, edit_span edits) {
        check_cancelled();
        pending_edit const& first = edits.front();
        bool const has_selector = selects_elements(split_path(first.rest).first);
        for (pending_edit const& other : edits.subspan(1)) {
            if (first.rest.empty() || other.rest.empty() ||
                selects_elements(split_path(other.rest).first) != has_selector)
                refuse_overlap_of(first.target.path, other.target.path);
        }
        if (first.rest.empty()) return first.action->apply(first.target, before, context_);
        for (pending_edit& edit : edits) {
            std::tie(edit.step, edit.rest) = split_path(edit.rest);
            if (edit.step == "$") edit.step = position();
        }
        if (has_selector) return apply_to_selected(before, edits);
        if (!before || before->is_object())
            return apply_to_members(before.value_or(document_view(empty_object)), edits);
        edits = without_dead_ends(*before, edits);
        return edits.empty() ? change_result() : apply_to_places(*before, edits);
    }

    std::string_view position() {
        if (!context_.filter) {
            throw error(errc::feature_not_supported, "the step $ is not supported without a filter")
                .with_hint("Use phantom.update, with a filter that is not volatile.");
        }
        // A new document was not matched by anything.
        document_view const filter = context_.inserts ? document_view(empty_object) : *context_.filter;
        if (position_.empty()) position_ = std::to_string(matched_position(document_, filter));
        return position_;
    }

    /// Returns the edits whose step is an index into `value`, which is not an object. The others must not need their target.
    edit_span without_dead_ends(document_view value, edit_span edits) {
        std::size_t count = 0;
        for (pending_edit& edit : edits) {
            if (std::optional<std::size_t> const place = value.is_array() ? array_place(edit.step) : std::nullopt) {
                edit.place = *place;
                std::swap(edits[count++], edit);
            } else if (!edit.action->ignores_dead_ends && (edit.target.word != "$setOnInsert" || context_.inserts)) {
                refuse("cannot make member \"" + std::string(edit.step) + "\" in " + excerpt(value));
            } else if (edit.rest.find("$[") != std::string_view::npos) {
                apply(std::nullopt, {&edit, 1});  // It fails, because the array is missing.
            }
        }
        return edits.first(count);
    }

    /// Calls `visit` with each run of edits that have the same `key`, in ascending order.
    template <class Key>
    static void each_group(edit_span edits, Key pending_edit::* key, function_ref<void(edit_span)> visit) {
        std::ranges::sort(edits, {}, key);
        while (!edits.empty()) {
            auto const end = std::ranges::upper_bound(edits, edits.front().*key, {}, key);
            auto const count = static_cast<std::size_t>(end - edits.begin());
            visit(edits.first(count));
            edits = edits.subspan(count);
        }
    }

    change_result apply_to_members(document_view object, edit_span edits) {
        std::vector<std::pair<std::string_view, change_result>> results;
        each_group(edits, &pending_edit::step, [&](edit_span group) {
            std::string_view const key = group.front().step;
            change_result result = apply(object.find(key), group);
            if (result.what != change_result::action::keep) results.emplace_back(key, std::move(result));
        });
        if (results.empty()) return {};
        // Copying the object a few times is faster than taking it apart.
        if (constexpr std::size_t max_copies = 8; results.size() <= max_copies) {
            std::string bytes;
            for (auto const& [key, result] : results) {
                maybe_value const value = result.bytes.empty() ? maybe_value() : document_view(result.bytes);
                bytes = with_member(bytes.empty() ? object : document_view(bytes), key, value);
            }
            return change_result::replacement(std::move(bytes));
        }
        document_builder builder;
        builder.begin_object();
        for (std::size_t i = 0; i < object.size(); ++i) {
            if (std::ranges::binary_search(results, object.key(i), {}, [](auto const& entry) { return entry.first; }))
                continue;
            builder.key(object.key(i));
            builder.value(object.member(i));
        }
        for (auto const& [key, result] : results) {
            if (result.what == change_result::action::remove) continue;
            builder.key(key);
            builder.value(document_view(result.bytes));
        }
        builder.end_object();
        return change_result::replacement(builder.take());
    }

    /// An array that is being edited. A removed element becomes null, and so do the gaps before a new one.
    class edited_array {
    public:
        explicit edited_array(document_view array) : elements_(elements_of(array)) {}

        void set(std::size_t place, change_result const& result) {
            constexpr std::size_t max_padding = 100'000;
            if (result.what == change_result::action::keep) return;
            if (place > elements_.size() + max_padding)
                refuse("place " + std::to_string(place) + " is too far behind the array's end");
            if (place >= elements_.size()) elements_.resize(place + 1);
            elements_[place] = result.bytes.empty() ? document_view() : document_view(memory_.copy(result.bytes));
            is_changed_ = true;
        }

        change_result result() const {
            return is_changed_ ? change_result::replacement(encode_array(elements_)) : change_result();
        }

    private:
        std::vector<document_view> elements_;
        arena memory_;
        bool is_changed_ = false;
    };

    change_result apply_to_places(document_view array, edit_span edits) {
        edited_array edited(array);
        each_group(edits, &pending_edit::place, [&](edit_span group) {
            std::size_t const place = group.front().place;
            edited.set(place, apply(place < array.size() ? array.element(place) : maybe_value(), group));
        });
        return edited.result();
    }

    change_result apply_to_selected(maybe_value array, edit_span edits) {
        if (!array || !array->is_array()) {
            refuse(std::string(edits.front().step) + " in \"" + std::string(edits.front().target.path) +
                   "\" needs an array, not " + (array ? excerpt(*array) : "a missing value"));
        }
        std::vector<element_selector> selectors;
        for (pending_edit const& edit : edits) selectors.emplace_back(edit.step, context_.array_filters);
        edited_array edited(*array);
        std::vector<pending_edit> selected;
        for (std::size_t place = 0; place < array->size(); ++place) {
            check_cancelled();
            selected.clear();
            for (std::size_t i = 0; i < edits.size(); ++i) {
                if (selectors[i].selects(array->element(place))) selected.push_back(edits[i]);
            }
            if (!selected.empty()) edited.set(place, apply(array->element(place), selected));
        }
        return edited.result();
    }

    document_view document_;
    update_context const& context_;
    std::string position_;  ///< This is the index for `$`, once it is known.
};

}  // namespace

void refuse_overlap(std::vector<std::string_view> paths) {
    std::ranges::sort(paths);
    for (auto at = paths.begin(); at != paths.end(); ++at) {
        for (std::size_t end = at->size(); end != at->npos; end = at->rfind('.', end - 1)) {
            if (std::binary_search(paths.begin(), at, at->substr(0, end))) refuse_overlap_of(at->substr(0, end), *at);
        }
    }
}

void check_change(document_view change) {
    if (!change.is_object()) refuse("a change must be an object, not " + excerpt(change));
    if (is_replacement(change)) return;
    std::vector<std::string_view> paths;
    for (std::size_t i = 0; i < change.size(); ++i) {
        change_operator const& action = change_operator_named(change.key(i));
        document_view const operands = change.member(i);
        if (!operands.is_object()) refuse(std::string(action.name) + " needs an object of paths");
        for (std::size_t k = 0; k < operands.size(); ++k) {
            change_target const target{action.name, operands.key(k), operands.member(k)};
            check_depth(target.operand, check_positional_path(target.path) + 2);
            action.check(target);
            paths.push_back(target.path);
            if (action.name == "$rename") paths.push_back(target.operand.as_string());
        }
    }
    refuse_mixed_steps(paths);
    refuse_overlap(std::move(paths));
}

std::string updated(document_view document, document_view change, update_context const& context) {
    maybe_value const id = document.find("_id");
    std::string result = is_replacement(change)
                             ? with_member(change, "_id", change.find("_id") ? change.find("_id") : id)
                             : change_walker(document, context).run(change);
    if (id && compare(*id, document_view(result).find("_id").value_or(document_view())) != 0)
        refuse("_id cannot be changed", "Delete the document and insert another one.");
    return result;
}

std::string changed(document_view document, document_view change) { return updated(document, change, {}); }

}  // namespace phantomdb::documents
