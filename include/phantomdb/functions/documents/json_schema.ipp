/// @file Defines how a document is validated by a JSON Schema.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/functions/documents/ecma_pattern.hpp>
#include <phantomdb/functions/documents/json_schema.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::documents {

namespace {

/// Whether a draft has a keyword. In an earlier draft, the keyword is only an annotation.
bool draft_has_keyword(schema_draft draft, std::string_view word) {
    using enum schema_draft;
    static constexpr std::pair<std::string_view, schema_draft> introduced[] = {{"allOf", draft4},
                                                                               {"anyOf", draft4},
                                                                               {"oneOf", draft4},
                                                                               {"not", draft4},
                                                                               {"multipleOf", draft4},
                                                                               {"minProperties", draft4},
                                                                               {"maxProperties", draft4},
                                                                               {"const", draft6},
                                                                               {"contains", draft6},
                                                                               {"propertyNames", draft6},
                                                                               {"if", draft7},
                                                                               {"minContains", draft2019},
                                                                               {"maxContains", draft2019},
                                                                               {"dependentRequired", draft2019},
                                                                               {"dependentSchemas", draft2019},
                                                                               {"unevaluatedItems", draft2019},
                                                                               {"unevaluatedProperties", draft2019},
                                                                               {"prefixItems", draft2020}};
    return draft == draft2020 || std::ranges::none_of(introduced, [&](auto const& keyword) {
               return keyword.second > draft && keyword.first == word;
           });
}

bool has_schema_type(document_view value, document_view type, schema_draft draft) {
    if (type.as_string() != "integer" || !value.is_number()) return type.as_string() == name_of(value.kind());
    std::string digits;
    value.append_number(digits);
    if (draft <= schema_draft::draft4) return digits.find('.') == digits.npos;
    return digits.find_first_not_of(".0", digits.find('.')) == digits.npos;
}

/// The last failure. Its place is put together on the way out, so that valid documents pay nothing for it.
struct schema_failure {
    std::string pointer;
    document_view value;
    std::string complaint;
};

/// One schema, applied to one value.
class schema_validation {
public:
    schema_validation(document_view root, schema_draft draft, document_view schema, document_view value,
                      schema_failure& failure)
        : root_(root), schema_(schema), value_(value), draft_(draft), failure_(failure), evaluated_(value.size()) {}

    bool run() {
        constexpr std::size_t least_stack = 128 << 10;
        if (stack_left() < least_stack) throw error(errc::statement_too_complex, "stack depth limit exceeded");
        check_cancelled();
        if (schema_.is_boolean()) return schema_.as_boolean() || fail("is not allowed");
        // Up to draft 7, a reference replaces the keywords beside it.
        if (maybe_value const reference = draft_ <= schema_draft::draft7 ? schema_.find("$ref") : std::nullopt)
            return combines("$ref", *reference);
        for (std::size_t i = 0; i < schema_.size(); ++i) {
            std::string_view const word = schema_.key(i);
            if (!draft_has_keyword(draft_, word)) continue;
            document_view const operand = schema_.member(i);
            if (!of_any_value(word, operand) || !combines(word, operand)) return false;
            if (value_.is_number() && !of_number(word, operand)) return false;
            if (value_.is_string() && !of_string(word, operand)) return false;
            if (value_.is_array() && !of_array(word, operand)) return false;
            if (value_.is_object() && !of_object(word, operand)) return false;
        }
        for (std::size_t i = 0; i < value_.size(); ++i) {
            if (!(value_.is_object() ? of_member(i) : of_element(i))) return false;
        }
        return true;
    }

private:
    maybe_value operand_of(std::string_view word) const {
        return draft_has_keyword(draft_, word) ? schema_.find(word) : std::nullopt;
    }
    bool fail(std::string complaint) {
        failure_ = {{}, value_, std::move(complaint)};
        return false;
    }
    bool require(bool is_right, char const* complaint, document_view operand) {
        return is_right || fail(complaint + excerpt(operand));
    }
    bool accepts(document_view schema, document_view value) const {
        return schema_validation(root_, draft_, schema, value, failure_).run();
    }
    /// Another schema for the same value. The parts that it has evaluated count for `unevaluated…` if it holds.
    bool in_place(document_view schema) {
        schema_validation other(root_, draft_, schema, value_, failure_);
        if (!other.run()) return false;
        for (std::size_t i = 0; i < evaluated_.size(); ++i) evaluated_[i] = evaluated_[i] || other.evaluated_[i];
        return true;
    }
    bool part(std::size_t i, maybe_value schema) {
        if (!schema) return true;
        if (accepts(*schema, value_.is_object() ? value_.member(i) : value_.element(i))) return evaluated_[i] = true;
        failure_.pointer.insert(0, "/" + (value_.is_object() ? std::string(value_.key(i)) : std::to_string(i)));
        return false;
    }
    template <class Test>
    static std::size_t count_of(document_view array, Test const& test) {
        std::size_t count = 0;
        for (std::size_t i = 0; i < array.size(); ++i) count += test(array.element(i)) ? 1 : 0;
        return count;
    }
    /// For keywords that begin with "min" or "max".
    bool counts(std::string_view word, document_view operand, std::size_t count, char const* things) {
        auto const bound = static_cast<std::size_t>(*whole_number(operand));
        if (word.starts_with("min") ? count >= bound : count <= bound) return true;
        return fail((count < bound ? "has fewer than " : "has more than ") + std::to_string(bound) + " " + things);
    }

    bool of_any_value(std::string_view word, document_view operand) {
        auto const is_equal = [&](document_view one) { return compare(value_, one) == 0; };
        auto const is_type = [&](document_view one) { return has_schema_type(value_, one, draft_); };
        if (word == "const") return require(is_equal(operand), "is not ", operand);
        if (word == "enum") return require(count_of(operand, is_equal) > 0, "is none of ", operand);
        if (word != "type") return true;
        if (operand.is_array()) return require(count_of(operand, is_type) > 0, "has none of the types ", operand);
        return is_type(operand) || fail("is no " + std::string(operand.as_string()));
    }

    bool combines(std::string_view word, document_view operand) {
        auto const applies = [&](document_view one) { return in_place(one); };
        if (word == "$ref") return in_place(referenced_schema(root_, operand.as_string()));
        if (word == "not") return require(!accepts(operand, value_), "must not match ", operand);
        if (word == "anyOf") return require(count_of(operand, applies) > 0, "matches none of ", operand);
        if (word == "oneOf") return require(count_of(operand, applies) == 1, "does not match exactly one of ", operand);
        for (std::size_t i = 0; word == "allOf" && i < operand.size(); ++i) {
            if (!in_place(operand.element(i))) return false;
        }
        if (word != "if") return true;
        maybe_value const branch = schema_.find(in_place(operand) ? "then" : "else");
        return !branch || in_place(*branch);
    }

    bool of_number(std::string_view word, document_view operand) {
        if (word == "minimum") return require(compare(value_, operand) >= 0, "is less than ", operand);
        if (word == "maximum") return require(compare(value_, operand) <= 0, "is greater than ", operand);
        if (word == "exclusiveMinimum") return require(compare(value_, operand) > 0, "is not greater than ", operand);
        if (word == "exclusiveMaximum") return require(compare(value_, operand) < 0, "is not less than ", operand);
        if (word != "multipleOf") return true;
        arena digits;
        return require(compare(exact::modulo(value_.as_numeric(digits), operand.as_numeric(digits), digits),
                               numeric::from(0)) == 0,
                       "is not a multiple of ", operand);
    }

    bool of_string(std::string_view word, document_view operand) {
        std::string_view const text = value_.as_string();
        if (word == "minLength" || word == "maxLength")
            return counts(word, operand, character_count(text), "characters");
        return word != "pattern" ||
               require(matches_ecma_pattern(text, operand.as_string()), "does not match ", operand);
    }

    bool of_array(std::string_view word, document_view operand) {
        if (word == "minItems" || word == "maxItems") return counts(word, operand, value_.size(), "elements");
        if (word == "uniqueItems" && operand.as_boolean()) {
            std::vector<document_view> elements;
            for (std::size_t i = 0; i < value_.size(); ++i) elements.push_back(value_.element(i));
            std::sort(elements.begin(), elements.end(),
                      [](document_view a, document_view b) { return compare(a, b) < 0; });
            auto const is_equal = [](document_view a, document_view b) { return compare(a, b) == 0; };
            auto const twin = std::adjacent_find(elements.begin(), elements.end(), is_equal);
            return twin == elements.end() || fail("has " + excerpt(*twin) + " twice");
        }
        if (word != "contains") return true;
        std::size_t count = 0;
        for (std::size_t i = 0; i < value_.size(); ++i) {
            // Only in 2020-12 does a match count as evaluated.
            count +=
                (draft_ == schema_draft::draft2020 ? part(i, operand) : accepts(operand, value_.element(i))) ? 1 : 0;
        }
        maybe_value const least = operand_of("minContains"), most = operand_of("maxContains");
        if (most && !counts("max", *most, count, "matching elements")) return false;
        return least ? counts("min", *least, count, "matching elements")
                     : require(count > 0, "has no element that matches ", operand);
    }

    bool of_object(std::string_view word, document_view operand) {
        if (word == "minProperties" || word == "maxProperties") return counts(word, operand, value_.size(), "members");
        if (word == "required") return has_members(operand);
        for (std::size_t i = 0; word == "propertyNames" && i < value_.size(); ++i) {
            document_builder name;
            name.string(value_.key(i));
            if (!accepts(operand, document_view(name.take())))
                return fail("has a member whose name " + failure_.complaint);
        }
        for (std::size_t i = 0; (word == "dependentRequired" || word == "dependentSchemas") && i < operand.size();
             ++i) {
            document_view const demand = operand.member(i);
            if (value_.find(operand.key(i)) && !(demand.is_array() ? has_members(demand) : in_place(demand)))
                return false;
        }
        return true;
    }

    bool has_members(document_view names) {
        for (std::size_t i = 0; i < names.size(); ++i) {
            if (!value_.find(names.element(i).as_string())) return fail("lacks " + excerpt(names.element(i)));
        }
        return true;
    }

    bool of_element(std::size_t i) {
        maybe_value const prefix = operand_of("prefixItems");
        if (!part(i, prefix && i < prefix->size() ? prefix->element(i) : schema_.find("items"))) return false;
        return evaluated_[i] || part(i, operand_of("unevaluatedItems"));
    }

    bool of_member(std::size_t i) {
        maybe_value const own = schema_.find("properties").value_or(document_view()).find(value_.key(i));
        document_view const patterns = schema_.find("patternProperties").value_or(document_view());
        bool is_additional = !own;
        for (std::size_t k = 0; k < patterns.size(); ++k) {
            if (!matches_ecma_pattern(value_.key(i), patterns.key(k))) continue;
            if (!part(i, patterns.member(k))) return false;
            is_additional = false;
        }
        if (!part(i, is_additional ? schema_.find("additionalProperties") : own)) return false;
        return evaluated_[i] || part(i, operand_of("unevaluatedProperties"));
    }

    document_view root_, schema_, value_;
    schema_draft draft_;
    schema_failure& failure_;
    std::vector<bool> evaluated_;  ///< by member or element
};

}  // namespace

std::string violation(document_view schema, document_view document) {
    schema_failure failure;
    if (schema_validation(schema, draft_of(schema), schema, document, failure).run()) return {};
    return failure.pointer + (failure.pointer.empty() ? "" : ": ") + excerpt(failure.value) + " " + failure.complaint;
}

}  // namespace phantomdb::documents
