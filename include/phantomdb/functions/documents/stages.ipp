/// @file Implements what `$unwind` and `$lookup` compute of one document.
#pragma once

#include <phantomdb/functions/documents/stages.hpp>
#include <phantomdb/functions/documents/type_order.hpp>
#include <phantomdb/functions/documents/values.hpp>

#include <algorithm>

namespace phantomdb::documents {

namespace {

std::vector<document_view> distinct_join_keys(std::vector<document_view> keys) {
    std::ranges::sort(keys, precedes_in_type_order);
    auto const are_equal = [](document_view a, document_view b) { return compare(a, b) == 0; };
    keys.erase(std::unique(keys.begin(), keys.end(), are_equal), keys.end());
    return keys;
}

void add_local_join_keys(document_view value, std::string_view path, std::vector<document_view>& keys) {
    auto const [step, rest] = split_path(path);
    if (value.is_array() && !array_place(step)) {
        check_cancelled();
        for (document_view const element : elements_of(value)) {
            if (path.empty()) keys.push_back(element);
            else if (element.is_object()) add_local_join_keys(element, path, keys);
        }
    } else if (path.empty()) {
        keys.push_back(value);
    } else if (maybe_value const part = value_at(value, step)) {
        add_local_join_keys(*part, rest, keys);
    }
}

}  // namespace

std::string with_nested_field(document_view document, std::string_view path, document_view value) {
    auto const [step, rest] = split_path(path);
    if (!document.is_object()) document = document_view(empty_object);
    if (rest.empty()) return with_member(document, step, value);
    std::string const inner = with_nested_field(document.find(step).value_or(document_view()), rest, value);
    return with_member(document, step, document_view(inner));
}

void unwind(document_view document, unwind_options const& options, function_ref<bool(std::string_view)> on_document) {
    auto const emit_with_index = [&](document_view result, document_view index) {
        if (options.index_path.empty()) return on_document(result.bytes());
        return on_document(with_nested_field(result, options.index_path, index));
    };
    maybe_value const list = value_at(document, options.path);
    if (!list || !list->is_array()) {
        if (options.keeps_empty || (list && !list->is_null())) emit_with_index(document, document_view());
        return;
    }
    if (list->size() == 0 && options.keeps_empty)
        emit_with_index(document_view(with_value_at(document, options.path, std::nullopt)), document_view());
    for (std::size_t i = 0; i < list->size(); ++i) {
        std::string const result = with_value_at(document, options.path, list->element(i));
        bool const wants_more = options.index_path.empty()
                                    ? on_document(result)
                                    : emit_with_index(document_view(result), document_view(encode_number(i)));
        if (!wants_more) return;
    }
}

std::vector<document_view> local_join_keys(document_view document, std::string_view path) {
    std::vector<document_view> keys;
    add_local_join_keys(document, path, keys);
    if (keys.empty()) keys.emplace_back();
    return distinct_join_keys(std::move(keys));
}

std::vector<document_view> foreign_join_keys(document_view document, std::string_view path) {
    std::vector<document_view> keys;
    any_at(document, path, [&](maybe_value end) {
        keys.push_back(end.value_or(document_view()));
        for (std::size_t i = 0; end && end->is_array() && i < end->size(); ++i) keys.push_back(end->element(i));
        return false;
    });
    return distinct_join_keys(std::move(keys));
}

}  // namespace phantomdb::documents
