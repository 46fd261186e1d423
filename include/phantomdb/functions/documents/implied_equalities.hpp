/// @file Defines the part of a filter that a GIN index can search for: equalities, combined with AND and OR.
///
/// A document that matches the filter satisfies this part. Everything else counts as true. That includes `null`, which
/// also matches a missing member, and `_id`, which is not stored in the document.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/functions/documents/filter.hpp>

namespace phantomdb::documents {

/// Folds the equalities of a checked filter. `Logic` supplies `always()`, `equality(path, word, operand)` for `$eq` and
/// `$in`, and `all(count, part)` and `any(count, part)`, which call `part` with the positions that they need.
template <class Logic>
class implied_equalities {
public:
    using result = decltype(Logic::always());

    explicit implied_equalities(Logic logic) : logic_(logic) {}

    result of_filter(document_view filter, std::string const& prefix = {}) const {
        check_cancelled();
        return logic_.all(filter.size(), [&](std::size_t i) {
            std::string_view const key = filter.key(i);
            document_view const operand = filter.member(i);
            auto const part = [&](std::size_t k) { return of_filter(operand.element(k), prefix); };
            if (key == "$and") return logic_.all(operand.size(), part);
            if (key == "$or") return logic_.any(operand.size(), part);
            std::string const path = prefix + std::string(key);
            return key.starts_with('$') || !is_indexed(path) ? Logic::always() : of_condition(path, operand, false);
        });
    }

private:
    /// A number in a path may be a name or a position, so each one doubles the keys to search.
    static bool is_indexed(std::string_view path) {
        constexpr std::size_t max_numbers = 4;
        if (split_path(path).first == "_id") return false;
        std::size_t steps = 0, numbers = 0;
        for (; !path.empty(); path = split_path(path).second, ++steps)
            numbers += array_place(split_path(path).first) ? 1 : 0;
        return steps <= most_steps && numbers <= max_numbers;
    }

    result of_condition(std::string const& path, document_view condition, bool is_of_element) const {
        if (!has_operators(condition)) return of_equality(path, "$eq", condition);
        return logic_.all(condition.size(), [&](std::size_t i) {
            std::string_view const word = condition.key(i);
            document_view const operand = condition.member(i);
            if (word == "$eq" || word == "$in") return of_equality(path, word, operand);
            if (is_of_element) return Logic::always();  // A path does not enter arrays in arrays.
            auto const part = [&](std::size_t k) { return of_condition(path, operand.element(k), false); };
            if (word == "$all") return logic_.all(operand.size(), part);
            if (word != "$elemMatch") return Logic::always();
            return has_operators(operand) ? of_condition(path, operand, true) : of_filter(operand, path + ".");
        });
    }

    result of_equality(std::string_view path, std::string_view word, document_view operand) const {
        bool has_null = operand.is_null();
        for (std::size_t i = 0, size = word == "$in" ? operand.size() : 0; i < size && !has_null; ++i)
            has_null = operand.element(i).is_null();
        return has_null ? Logic::always() : logic_.equality(path, word, operand);
    }

    Logic logic_;
};

/// Tests the equalities on a document. Without a document, each of them is false.
struct equality_test {
    maybe_value document;

    static bool always() { return true; }
    bool equality(std::string_view path, std::string_view word, document_view operand) const {
        return document && holds(*document, path, word, operand);
    }
    static bool any(std::size_t count, auto const& part) {
        for (std::size_t i = 0; i < count; ++i) {
            if (part(i)) return true;
        }
        return false;
    }
    static bool all(std::size_t count, auto const& part) {
        return !any(count, [&](std::size_t i) { return !part(i); });
    }
};

/// Implements `phantom.has_values`, the predicate that the GIN classes of `jsonb` serve. The filter must be checked.
inline bool has_values(document_view document, document_view filter) {
    return implied_equalities(equality_test{document}).of_filter(filter);
}

/// Returns whether `has_values` can be false for this filter, so that an index narrows the search.
inline bool requires_values(document_view filter) { return !implied_equalities(equality_test{}).of_filter(filter); }

}  // namespace phantomdb::documents
