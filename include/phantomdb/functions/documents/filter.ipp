/// @file Defines what functions/documents/filter.hpp declares. Filters are interpreted from their jsonb bytes.
#pragma once

#include <phantomdb/functions/documents/expression.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/type_order.hpp>
#include <phantomdb/functions/regex_cache.hpp>
#include <phantomdb/value/document.hpp>

namespace phantomdb::documents {

namespace {

bool is_connective(std::string_view word) { return word == "$and" || word == "$or" || word == "$nor"; }

template <class Test>
bool any_element_of(document_view value, Test const& test) {
    if (!value.is_array()) return false;
    check_cancelled();
    for (std::size_t i = 0, count = value.size(); i < count; ++i) {
        if (test(value.element(i))) return true;
    }
    return false;
}

/// Returns the name of a type that `$type` gives by name or by MongoDB's number. It is empty unless JSON has that type.
std::string_view requested_type(document_view type) {
    constexpr std::pair<std::string_view, std::int64_t> numbered[] = {
        {"string", 2}, {"object", 3}, {"array", 4}, {"bool", 8}, {"null", 10}};
    if (type.is_string() && type.as_string() == "number") return "number";
    for (auto const& [name, number] : numbered) {
        if (type.is_string() ? type.as_string() == name : whole_number(type) == number) return name;
    }
    return {};
}

bool has_requested_type(document_view value, document_view types) {
    auto const is_its_type = [&](document_view type) { return requested_type(type) == type_alias(value); };
    return types.is_array() ? any_element_of(types, is_its_type) : is_its_type(types);
}

numeric whole_part(document_view number, arena& digits) { return exact::trunc(number.as_numeric(digits), 0, digits); }

/// `$mod` ignores the fractions of all three numbers.
bool has_remainder(document_view value, document_view divisor_and_remainder) {
    if (!value.is_number()) return false;
    arena digits;
    numeric const divisor = whole_part(divisor_and_remainder.element(0), digits);
    numeric const remainder = whole_part(divisor_and_remainder.element(1), digits);
    return exact::modulo(whole_part(value, digits), divisor, digits) == remainder;
}

/// What operators are tried on: the values at a path, or with an empty path one element of an array, taken whole.
class filter_subject {
public:
    filter_subject(document_view document, std::string_view path) : document_(document), path_(path) {}

    bool meets(document_view condition) const {
        if (!has_operators(condition)) return compares("$eq", condition);
        for (std::size_t i = 0; i < condition.size(); ++i) {
            if (!meets(condition.key(i), condition.member(i), condition)) return false;
        }
        return true;
    }

    bool compares(std::string_view word, document_view operand) const {
        if (word == "$in") {
            return any_value([&](document_view value) {
                return any_element_of(operand, [&](document_view one) { return compare(value, one) == 0; });
            });
        }
        bool const takes_less = word[1] == 'l', takes_greater = word[1] == 'g', takes_equal = !word.ends_with('t');
        return any_value([&](document_view value) {
            if (value.bytes() == operand.bytes()) return takes_equal;
            if (detail::rank_of(value) != detail::rank_of(operand)) return false;
            auto const order = compare(value, operand);
            return order < 0 ? takes_less : order > 0 ? takes_greater : takes_equal;
        });
    }

private:
    bool meets(std::string_view word, document_view operand, document_view condition) const {
        if (is_comparison(word)) return compares(word, operand);
        if (word == "$ne") return !compares("$eq", operand);
        if (word == "$nin") return !compares("$in", operand);
        if (word == "$not") return !meets(operand);
        if (word == "$options") return true;
        if (word == "$exists") return any_end([](document_view) { return true; }) == operand.as_boolean();
        if (word == "$all")
            return operand.size() > 0 && !any_element_of(operand, [&](document_view one) { return !meets(one); });
        if (word == "$size") {
            auto const size = static_cast<std::size_t>(*whole_number(operand));
            return any_end([&](document_view end) { return end.is_array() && end.size() == size; });
        }
        if (word == "$elemMatch") {
            return any_end([&](document_view end) {
                return any_element_of(end, [&](document_view element) { return element_meets(element, operand); });
            });
        }
        if (word == "$mod") return any_value([&](document_view value) { return has_remainder(value, operand); });
        if (word == "$type") {
            auto const fits = [&](document_view value) { return has_requested_type(value, operand); };
            return any_end(
                [&](document_view end) { return fits(end) || (!path_.empty() && any_element_of(end, fits)); });
        }
        maybe_value const letters = condition.find("$options");
        return any_value([&](document_view value) {
            return value.is_string() &&
                   has_pattern(value.as_string(), operand.as_string(), letters ? letters->as_string() : "");
        });
    }

    template <class Test>
    bool any_end(Test const& test) const {
        return any_at(document_, path_, [&](maybe_value end) { return end && test(*end); });
    }
    /// A dead end counts as null.
    template <class Test>
    bool any_value(Test const& test) const {
        return any_at(document_, path_, [&](maybe_value end) {
            return test(end.value_or(document_view())) || (end && !path_.empty() && any_element_of(*end, test));
        });
    }

    document_view document_;
    std::string_view path_;
};

class filter_checker {
public:
    explicit filter_checker(std::size_t depth = 0, bool is_of_element = false)
        : depth_(depth), is_of_element_(is_of_element) {
        if (depth > most_steps) throw error(errc::statement_too_complex, "filter is nested too deeply");
    }

    void filter(document_view given) const {
        if (!collection_filter(given)) return;
        throw error(errc::feature_not_supported, "$text is not supported in this filter")
            .with_hint(
                "Pass it to phantom.find or a related function in a constant or a parameter, and not below a path.");
    }

    /// Returns whether the filter has `$text`.
    bool collection_filter(document_view given) const {
        bool has_text = false;
        if (!given.is_object()) refuse("a filter must be an object, not " + excerpt(given));
        for (std::size_t i = 0; i < given.size(); ++i) {
            std::string_view const key = given.key(i);
            document_view const operand = given.member(i);
            if (is_connective(key)) {
                require(operand.is_array() && operand.size() > 0, key, "an array of one or more filters");
                for (std::size_t k = 0; k < operand.size(); ++k)
                    has_text |= deeper().collection_filter(operand.element(k));
            } else if (key == "$text") {
                text(operand);
                has_text = true;
            } else if (key == "$expr") {
                if (is_of_element_) refuse_nested_expr();
                check_expression(operand);
            } else if (key.starts_with('$')) {
                refuse("unknown operator " + std::string(key),
                       "The members of a filter are paths, $and, $or, $nor, $expr and $text.");
            } else {
                check_path(key);
                condition(operand);
            }
        }
        return has_text;
    }

    void element_condition(document_view given) const {
        if (given.is_object()) has_operators(given) ? condition(given) : filter_checker(depth_, true).filter(given);
    }

private:
    filter_checker deeper() const { return filter_checker(depth_ + 1, is_of_element_); }

    [[noreturn]] static void refuse_nested_expr() {
        refuse("$expr cannot be applied to a path or an array element", "Make it a member of the filter.");
    }

    static void type(document_view given) {
        if (!requested_type(given).empty()) return;
        refuse("$type cannot test for " + excerpt(given),
               "The types of JSON are \"number\", \"string\", \"bool\", \"object\", \"array\" and \"null\". An instant "
               "is a string.");
    }

    static void require(bool is_right, std::string_view word, char const* what) {
        if (!is_right) refuse(std::string(word) + " needs " + what);
    }

    static void text(document_view operand) {
        require(operand.is_object() && operand.find("$search"), "$text", "an object with $search");
        for (std::size_t i = 0; i < operand.size(); ++i) {
            std::string_view const word = operand.key(i);
            if (word != "$search" && word != "$language")
                refuse("unknown option " + std::string(word) + " of $text", "The options are $search and $language.");
            require(operand.member(i).is_string(), word, "a string");
        }
    }

    void condition(document_view given) const {
        if (!has_operators(given) && !given.find("$and") && !given.find("$or") && !given.find("$nor")) return;
        for (std::size_t i = 0; i < given.size(); ++i) operation(given.key(i), given.member(i), given);
    }

    void operation(std::string_view word, document_view operand, document_view whole) const {
        if (word == "$in" || word == "$nin") {
            require(operand.is_array() && !any_element_of(operand, has_operators), word, "an array of values");
        } else if (word == "$all") {
            require(operand.is_array(), word, "an array");
            for (std::size_t i = 0; i < operand.size(); ++i) deeper().condition(operand.element(i));
        } else if (word == "$exists") {
            require(operand.is_boolean(), word, "true or false");
        } else if (word == "$size") {
            require(whole_number(operand).value_or(-1) >= 0, word, "a whole number that is not negative");
        } else if (word == "$not") {
            require(has_operators(operand), word, "an object of operators");
            deeper().condition(operand);
        } else if (word == "$elemMatch") {
            require(operand.is_object(), word, "an object");
            deeper().element_condition(operand);
        } else if (word == "$options") {
            require(whole.find("$regex").has_value(), word, "a $regex beside it");
        } else if (word == "$regex") {
            maybe_value const letters = whole.find("$options");
            require(operand.is_string(), word, "a string");
            require(!letters || (letters->is_string() && letters->as_string().find_first_not_of("imsx") == word.npos),
                    "$options", "a string of the letters i, m, s and x");
            has_pattern("", operand.as_string(), letters ? letters->as_string() : "");
        } else if (word == "$type") {
            require(!operand.is_array() || operand.size() > 0, word, "a type");
            if (!operand.is_array()) return type(operand);
            for (std::size_t i = 0; i < operand.size(); ++i) type(operand.element(i));
        } else if (word == "$mod") {
            require(operand.is_array() && operand.size() == 2 && operand.element(0).is_number() &&
                        operand.element(1).is_number(),
                    word, "an array of a divisor and a remainder");
            arena digits;
            require(whole_part(operand.element(0), digits) != numeric(), word, "a divisor whose whole part is not 0");
        } else if (word == "$expr") {
            refuse_nested_expr();
        } else if (word == "$text") {
            refuse("$text cannot be applied to a path",
                   "Make it a member of the filter. The text index decides which paths are searched.");
        } else if (word != "$ne" && !is_comparison(word)) {
            refuse("unknown operator " + std::string(word),
                   "A path takes $eq, $ne, $gt, $gte, $lt, $lte, $in, $nin, $exists, $type, $mod, $regex, $size, $all, "
                   "$elemMatch and $not.");
        }
    }

    std::size_t depth_;
    bool is_of_element_;  ///< The filter tests an array element, not a whole document.
};

/// MongoDB also copies the single value of a `$in`, `$all` or `$or`. A `$push` to that path would then fail.
void add_filter_equalities(std::string& document, document_view filter) {
    for (std::size_t i = 0; i < filter.size(); ++i) {
        std::string_view const key = filter.key(i);
        document_view const operand = filter.member(i);
        check_cancelled();
        if (key == "$and") {
            for (std::size_t k = 0; k < operand.size(); ++k) add_filter_equalities(document, operand.element(k));
        } else if (!key.starts_with('$')) {
            if (maybe_value const value = has_operators(operand) ? operand.find("$eq") : operand)
                document = with_value_at(document_view(document), key, value);
        }
    }
}

}  // namespace

void check_filter(document_view filter) { filter_checker().filter(filter); }
bool check_collection_filter(document_view filter) { return filter_checker().collection_filter(filter); }
void check_element_condition(document_view condition) { filter_checker().element_condition(condition); }

bool has_operators(document_view condition) {
    for (std::size_t i = 0; condition.is_object() && i < condition.size(); ++i) {
        if (condition.key(i).starts_with('$') && !is_connective(condition.key(i))) return true;
    }
    return false;
}

bool is_comparison(std::string_view word) {
    return word == "$eq" || word == "$in" || word == "$gt" || word == "$gte" || word == "$lt" || word == "$lte";
}

bool matches(document_view document, document_view filter) {
    auto const has_one = [&](document_view filters, bool answer) {
        return any_element_of(filters, [&](document_view one) { return matches(document, one) == answer; });
    };
    maybe_value expression;
    for (std::size_t i = 0; i < filter.size(); ++i) {
        std::string_view const key = filter.key(i);
        document_view const operand = filter.member(i);
        if (key == "$expr") {
            expression = operand;
            continue;
        }
        bool const is_met = key == "$and"   ? !has_one(operand, false)
                            : key == "$or"  ? has_one(operand, true)
                            : key == "$nor" ? !has_one(operand, true)
                                            : filter_subject(document, key).meets(operand);
        if (!is_met) return false;
    }
    // It comes last, so that the other conditions can exclude the documents for which it would fail.
    return !expression || is_truthy(evaluator(document).evaluate(*expression));
}

bool holds(document_view document, std::string_view path, std::string_view word, document_view operand) {
    check_path(path);
    if (!is_comparison(word))
        refuse("unknown comparison " + std::string(word), "Use $eq, $in, $gt, $gte, $lt or $lte.");
    return filter_subject(document, path).compares(word, operand);
}

bool element_meets(document_view element, document_view condition) {
    if (condition.is_object() && !has_operators(condition)) return element.is_object() && matches(element, condition);
    return filter_subject(element, {}).meets(condition);
}

std::string equalities_of(document_view filter) {
    std::string document(empty_object);
    add_filter_equalities(document, filter);
    if (!is_valid_document(document)) throw error(errc::statement_too_complex, "document is nested too deeply");
    return document;
}

bool has_pattern(std::string_view text, std::string_view pattern, std::string_view letters) {
    auto const has = [&](char letter) { return letters.find(letter) != letters.npos; };
    exec::regex::options options;
    options.ignore_case = has('i');
    options.newline_bounds_line = has('m');
    options.newline_stops_dot = !has('s');
    options.expanded = has('x');
    auto const compiled = exec::compile_regex(pattern, options);
    auto const look = [] { check_cancelled(); };
    exec::regex::meter steps(look);
    return exec::regex::search(*compiled, text, steps).matches();
}

}  // namespace phantomdb::documents
