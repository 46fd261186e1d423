/// @file Defines the checks of C++ types, for mistakes that SQL's types do not show.
///
/// Two enumerations or two id types can have one SQL type. Mixing them is a warning, and an error in a strict schema.
#pragma once

#include <phantomdb/query/term.hpp>
#include <phantomdb/schema/sentence.hpp>

#include <string_view>

namespace phantomdb::query {

/// Follows the C++ types of members, literals and arguments through the terms of a query.
class cpp_type_checker {
public:
    constexpr explicit cpp_type_checker(array_view<term> terms) : terms_(terms) {}

    /// Returns the first warning, or nothing. The argument `parameter` is taken to have the C++ type `type`.
    constexpr wording run(std::string_view parameter = {}, std::string_view type = {}) {
        parameter_ = parameter;
        parameter_type_ = type;
        bool has_distinct_type = false;
        for (term const& value : terms_) has_distinct_type = has_distinct_type || !own_type(value).name.empty();
        for (node at = 0; has_distinct_type && warning_.empty() && at < static_cast<node>(terms_.size()); ++at)
            types_.push_back(type_of_term(at));
        return warning_;
    }

private:
    struct cpp_type {
        std::string_view name{};  ///< empty if the type is not checked
        bool is_enum = false;
    };

    constexpr cpp_type own_type(term const& value) const {
        if (value.kind == term_kind::parameter && value.text == parameter_) return {parameter_type_};
        if (value.ordinal < 0) return {};
        switch (value.kind) {
            case term_kind::column:
            case term_kind::assign:
            case term_kind::path:
                return {value.record->members[value.ordinal].cpp_type, value.record->members[value.ordinal].is_enum};
            case term_kind::literal:
            case term_kind::parameter:
            case term_kind::cast: return {value.record->name, value.ordinal == 1};
            default: return {};
        }
    }

    constexpr cpp_type unite(cpp_type a, cpp_type b, std::string_view place) {
        if (!a.name.empty() && !b.name.empty() && a.name != b.name && warning_.empty())
            warning_ = wording("phantomdb: ", place, " mixes the C++ types `", a.name, "` and `", b.name,
                               "`; use cast if that is meant");
        return a.name.empty() ? b : a;
    }
    constexpr cpp_type unite_children(node at, std::string_view place) {
        cpp_type common;
        for (node const child : children_of(terms_, at)) common = unite(common, types_[child], place);
        return common;
    }

    constexpr cpp_type type_of_call(node at) {
        term const& call = terms_[at];
        if (!call.flag)
            return call.text == "lag" || call.text == "lead" || call.text.ends_with("_value") ? first_child(at)
                                                                                              : cpp_type{};
        if (call.text.find_first_not_of("<=>") == std::string_view::npos)
            return unite_children(at, "a comparison"), cpp_type{};
        for (node const child : children_of(terms_, at)) {
            if (!types_[child].is_enum || call.text.find_first_not_of("+-*/%") != std::string_view::npos) continue;
            warning_ = wording("phantomdb: `", call.text, "` computes with the enumeration `", types_[child].name,
                               "`; use cast if that is meant");
        }
        return {};
    }
    constexpr cpp_type first_child(node at) const {
        return terms_[at].arity == 0 ? cpp_type{} : types_[children_of(terms_, at)[0]];
    }

    /// The type of a query is that of the last value that it selects.
    constexpr cpp_type type_of_term(node at) {
        term const& value = terms_[at];
        switch (value.kind) {
            case term_kind::column:
            case term_kind::path:
            case term_kind::literal:
            case term_kind::parameter:
            case term_kind::cast: return own_type(value);
            case term_kind::call: return type_of_call(at);
            case term_kind::aggregate: return value.text == "min" || value.text == "max" ? first_child(at) : cpp_type{};
            case term_kind::is_distinct: return unite_children(at, "a comparison"), cpp_type{};
            case term_kind::in_list:
            case term_kind::in_query: return unite_children(at, "in"), cpp_type{};
            case term_kind::coalesce: return unite_children(at, "coalesce");
            case term_kind::case_when: return unite_children(at, "when");
            case term_kind::nullif:
            case term_kind::greatest:
            case term_kind::least: return unite_children(at, "a comparison");
            case term_kind::assign: return unite(own_type(value), types_[at - 1], "assign"), first_child(at);
            case term_kind::select: return types_[at - 1];
            case term_kind::text_match:
            case term_kind::bm25:
            case term_kind::indexed_distance:
            case term_kind::is_null:
            case term_kind::is_not_null:
            case term_kind::exists:
            case term_kind::logical_and:
            case term_kind::logical_or:
            case term_kind::logical_not: return {};
            default: return first_child(at);
        }
    }

    array_view<term> terms_;
    std::string_view parameter_, parameter_type_;
    growing_array<cpp_type> types_;  ///< by term
    wording warning_;
};

}  // namespace phantomdb::query
