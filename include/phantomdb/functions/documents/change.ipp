/// @file Defines what functions/documents/change.hpp declares.
#pragma once

#include <phantomdb/functions/documents/change.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <algorithm>

namespace phantomdb::documents {

namespace {

bool is_replacement(document_view change) {
    for (std::size_t i = 0; i < change.size(); ++i) {
        if (change.key(i).starts_with('$')) return false;
    }
    return true;
}

void check_change_operand(std::string_view word, std::string_view path, document_view operand) {
    if (!detail::is_valid_value(operand.bytes(), check_path(path) + 2))
        throw error(errc::statement_too_complex, "document is nested too deeply");
    if (word == "$inc" && !operand.is_number()) refuse("$inc needs a number, not " + excerpt(operand));
    if (word == "$pull") check_element_condition(operand);
    if ((word == "$push" || word == "$addToSet") && has_operators(operand)) {
        maybe_value const each = operand.find("$each");
        if (!each || !each->is_array() || operand.size() > 1)
            refuse(std::string(word) + " needs a value or {\"$each\": [...]}, not " + excerpt(operand));
    }
}

std::string changed_array(std::string_view word, document_view before, document_view operand) {
    std::vector<document_view> elements;
    for (std::size_t i = 0; i < before.size(); ++i) {
        if (word != "$pull" || !element_meets(before.element(i), operand)) elements.push_back(before.element(i));
    }
    auto const add = [&](document_view value) {
        check_cancelled();
        auto const is_same = [&](document_view one) { return compare(one, value) == 0; };
        if (word == "$push" || std::ranges::none_of(elements, is_same)) elements.push_back(value);
    };
    if (maybe_value const each = operand.find("$each")) {
        for (std::size_t i = 0; i < each->size(); ++i) add(each->element(i));
    } else if (word != "$pull") {
        add(operand);
    }
    document_builder builder;
    builder.begin_array();
    for (document_view element : elements) builder.value(element);
    builder.end_array();
    return builder.take();
}

std::string changed_at(document_view document, std::string_view word, std::string_view path, document_view operand) {
    if (word == "$set") return with_value_at(document, path, operand);
    maybe_value const before = value_at(document, path);
    if (!before && (word == "$unset" || word == "$pull")) return std::string(document.bytes());
    if (word == "$unset") return with_value_at(document, path, std::nullopt);
    if (before && !(word == "$inc" ? before->is_number() : before->is_array()))
        refuse("cannot apply " + std::string(word) + " to \"" + std::string(path) + "\", which is " + excerpt(*before));
    if (word != "$inc")
        return with_value_at(document, path,
                             document_view(changed_array(word, before.value_or(document_view()), operand)));
    if (!before) return with_value_at(document, path, operand);
    document_builder sum;
    arena digits;
    sum.number(exact::add(before->as_numeric(digits), operand.as_numeric(digits), digits));
    return with_value_at(document, path, document_view(sum.take()));
}

}  // namespace

void refuse_overlap(std::vector<std::string_view> paths) {
    std::ranges::sort(paths);
    for (auto at = paths.begin(); at != paths.end(); ++at) {
        for (std::size_t end = at->size(); end != at->npos; end = at->rfind('.', end - 1)) {
            if (std::binary_search(paths.begin(), at, at->substr(0, end)))
                refuse("paths \"" + std::string(at->substr(0, end)) + "\" and \"" + std::string(*at) + "\" overlap");
        }
    }
}

void check_change(document_view change) {
    static constexpr std::string_view words[] = {"$set", "$unset", "$inc", "$push", "$addToSet", "$pull"};
    if (!change.is_object()) refuse("a change must be an object, not " + excerpt(change));
    if (is_replacement(change)) return;
    std::vector<std::string_view> paths;
    for (std::size_t i = 0; i < change.size(); ++i) {
        std::string_view const word = change.key(i);
        document_view const operands = change.member(i);
        if (std::ranges::count(words, word) == 0) {
            refuse("unknown operator " + std::string(word),
                   "A change is a whole document, or has only $set, $unset, $inc, $push, $addToSet and $pull.");
        }
        if (!operands.is_object()) refuse(std::string(word) + " needs an object of paths");
        for (std::size_t k = 0; k < operands.size(); ++k) {
            check_change_operand(word, operands.key(k), operands.member(k));
            paths.push_back(operands.key(k));
        }
    }
    refuse_overlap(std::move(paths));
}

std::string changed(document_view document, document_view change) {
    maybe_value const id = document.find("_id");
    std::string result;
    if (is_replacement(change)) {
        result = with_member(change, "_id", change.find("_id") ? change.find("_id") : id);
    } else {
        for (std::size_t i = 0; i < change.size(); ++i) {
            document_view const operands = change.member(i);
            for (std::size_t k = 0; k < operands.size(); ++k) {
                check_cancelled();
                result = changed_at(result.empty() ? document : document_view(result), change.key(i), operands.key(k),
                                    operands.member(k));
            }
        }
        if (result.empty()) result = document.bytes();
    }
    if (id && compare(*id, document_view(result).find("_id").value_or(document_view())) != 0)
        refuse("_id cannot be changed", "Delete the document and insert another one.");
    return result;
}

}  // namespace phantomdb::documents
