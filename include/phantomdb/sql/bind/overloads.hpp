/// @file Defines how a call chooses among routines of one name: the steps of query/function_resolution.hpp, with names, defaults and VARIADIC.
#pragma once

#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/sql/bind/call_site.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

struct call_arguments {
    std::vector<sql_type> types;
    std::vector<std::string_view> names;  ///< empty for one that is given by position
    bool is_variadic = false;             ///< VARIADIC stands before the last
};

/// 42601 for names in the wrong order, or twice.
inline std::vector<std::string_view> names_of_arguments(ast call, std::size_t count) {
    std::vector<std::string_view> names;
    for (ast item : call.list("args")) {
        std::string_view const name = item.is("NamedArgExpr") ? item.text("name") : std::string_view();
        if (name.empty() && !names.empty() && !names.back().empty())
            throw error(errc::syntax_error, "positional argument cannot follow named argument");
        if (!name.empty() && std::ranges::count(names, name) > 0)
            throw error(errc::syntax_error, "argument name \"" + std::string(name) + "\" used more than once");
        names.push_back(name);
    }
    names.resize(count);
    return names;
}

struct overload {
    std::shared_ptr<schema::routine_descriptor const> routine;  ///< null: a built-in function
    std::vector<std::size_t> parameters;                        ///< by argument
    std::vector<schema::declared_type> wanted;                  ///< by argument
    bool spreads = false;                                       ///< its variadic parameter takes single elements
    call_site site;
};

/// Gives each argument its parameter; nothing where numbers or names do not fit. Outputs take arguments in a CALL.
inline std::optional<overload> place_arguments(std::shared_ptr<schema::routine_descriptor const> const& entry,
                                               call_arguments const& given, bool with_outputs) {
    overload match;
    match.routine = entry;
    match.site.routine = entry->id;
    auto const& all = entry->parameters;
    std::vector<std::size_t> places;
    for (std::size_t p = 0; p < all.size(); ++p) {
        if (all[p].is_input() || (with_outputs && entry->is_procedure)) places.push_back(p);
    }
    bool const has_tail = !places.empty() && all[places.back()].mode == 'v' && !given.is_variadic;
    for (std::size_t i = 0; i < given.types.size(); ++i) {
        std::size_t at = has_tail ? std::min(i, places.size() - 1) : i;
        if (!given.names[i].empty()) {
            for (at = 0; at < places.size() && all[places[at]].name != given.names[i];) ++at;
            if (has_tail || (at < places.size() && std::ranges::count(match.parameters, places[at]) > 0))
                return std::nullopt;
        }
        if (at >= places.size()) return std::nullopt;
        match.parameters.push_back(places[at]);
        schema::declared_type& wanted = match.wanted.emplace_back(all[places[at]].declared);
        if (!has_tail || at + 1 != places.size()) continue;
        match.spreads = true;
        if (!wanted.is_generic()) wanted.type = element_of(wanted.type);
        else
            wanted.pseudo =
                wanted.is_compatible() ? schema::pseudo_type::anycompatible : schema::pseudo_type::anyelement;
    }
    for (std::size_t const p : places) {
        if (all[p].default_expression.empty() && std::ranges::count(match.parameters, p) == 0) return std::nullopt;
    }
    return match;
}

inline bool is_passed_as(sql_type from, sql_type to) {
    if (from.id == type_id::unknown || oid_of(from) == oid_of(to)) return true;
    if (from.id == to.id && holds_records(to.id)) return from.modifier < 0 || to.modifier < 0;
    return from.id != to.id && query::casts_implicitly(from.id, to.id);
}

/// Whether an argument fits; notes in `site` what it says of polymorphic types.
inline bool fit_argument(sql_type given, schema::declared_type const& wanted, call_site& site) {
    using schema::pseudo_type;
    if (!wanted.is_generic() || given.id == type_id::unknown) return is_passed_as(given, wanted.type);
    if (wanted.is_generic_array() && !is_array(given.id)) return false;
    if (wanted.pseudo == pseudo_type::anyenum && given.id != type_id::enumeration) return false;
    if (is_array(given.id) &&
        (wanted.pseudo == pseudo_type::anynonarray || wanted.pseudo == pseudo_type::anycompatiblenonarray))
        return false;
    if (wanted.is_generic_array()) given = element_of(given);
    if (wanted.is_generic_range()) {
        if (wanted.pseudo == pseudo_type::anyrange ? !is_range(given.id) : !is_multirange(given.id)) return false;
        if (is_user_range(given.id)) return false;  // a call site knows ranges by their subtypes
        given = {subtype_of(given.id)};
    }
    sql_type& known = wanted.is_compatible() ? site.compatible : site.element;
    if (known.id == type_id::unknown) known = given;
    if (!wanted.is_compatible()) return oid_of(known) == oid_of(given);
    if (is_passed_as(given, known)) return true;
    return is_passed_as(std::exchange(known, given), given);
}

/// Narrows overloads that all fit, in the order of the search path. More than one stays where the call is ambiguous.
inline void keep_best_overloads(std::vector<overload>& overloads, std::vector<sql_type> const& given) {
    auto const keep_best = [&](auto const& points) {
        int best = 0;
        for (overload const& match : overloads) best = std::max<int>(best, points(match));
        std::erase_if(overloads, [&](overload const& match) { return static_cast<int>(points(match)) < best; });
    };
    auto const category = [](schema::declared_type const& wanted) {
        return wanted.is_generic() ? 'P' : facts(wanted.type.id).category;
    };
    for (bool const or_preferred : {false, true}) {
        keep_best([&](overload const& match) {
            int points = 0;
            for (std::size_t i = 0; i < given.size(); ++i) {
                schema::declared_type const& wanted = match.wanted[i];
                if (given[i].id == type_id::unknown) continue;
                points +=
                    oid_of(given[i]) == wanted.oid() ||
                    (or_preferred && category(wanted) == facts(given[i].id).category && is_preferred(wanted.type.id));
            }
            return points;
        });
    }
    std::set<type_id> typed;
    for (std::size_t i = 0; i < given.size() && !overloads.empty(); ++i) {
        if (given[i].id != type_id::unknown) {
            typed.insert(given[i].id);
            continue;
        }
        keep_best([&](overload const& match) { return category(match.wanted[i]) == 'S'; });
        auto const is_alike = [&](overload const& match) {
            return category(match.wanted[i]) == category(overloads[0].wanted[i]);
        };
        if (std::ranges::all_of(overloads, is_alike))
            keep_best([&](overload const& match) { return is_preferred(match.wanted[i].type.id); });
    }
    if (typed.size() == 1) {
        auto const takes_it = [&](schema::declared_type const& wanted) {
            return wanted.is_generic() || query::casts_implicitly(*typed.begin(), wanted.type.id);
        };
        keep_best([&](overload const& match) { return std::ranges::all_of(match.wanted, takes_it); });
    }
    // Of those that take the same types the earlier schema wins, then the one without VARIADIC.
    if (overloads.empty() ||
        !std::ranges::all_of(overloads, [&](overload const& match) { return match.wanted == overloads[0].wanted; }))
        return;
    auto const home = [](overload const& match) { return match.routine ? match.routine->schema : 0; };
    keep_best([&, first = home(overloads[0])](overload const& match) { return home(match) == first; });
    keep_best([](overload const& match) { return !match.spreads; });
}

}  // namespace phantomdb::sql::pl
