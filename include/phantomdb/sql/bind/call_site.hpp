/// @file Defines `call_site`: which routine a call means, and with which types. It is the first argument of the call in the IR, as text.
#pragma once

#include <phantomdb/schema/routine_descriptor.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

struct call_site {
    schema::object_id routine = 0;
    sql_type element{}, compatible{};  ///< what anyelement and anycompatible stand for
    std::vector<sql_type> columns{};   ///< that FROM expects, unless output parameters say them
    std::uint32_t collation = 0;       ///< The collation of the arguments; 0 for the default.
    schema::object_id element_domain = 0, compatible_domain = 0;  ///< The domains of `element` and `compatible`, or 0.

    /// `declared` with its polymorphic type resolved; `unknown` where the call does not say.
    schema::declared_type resolved(schema::declared_type const& declared) const {
        if (!declared.is_generic()) return declared;
        sql_type type = declared.is_compatible() ? compatible : element;
        if (declared.is_generic_array() && type.id != type_id::unknown) type.id = array_of(type.id);
        schema::object_id domain = declared.is_compatible() ? compatible_domain : element_domain;
        if (declared.is_generic_array() && domain != 0) ++domain;  // The array of a type has the next id.
        if (!declared.is_generic_range()) return {type, schema::pseudo_type::plain, domain};
        for (type_id range = type_id::int4range; is_range(range);
             range = static_cast<type_id>(static_cast<int>(range) + 1)) {
            if (subtype_of(range) == type.id)
                return {{declared.pseudo == schema::pseudo_type::anyrange ? range : multirange_of(range)}};
        }
        return {};
    }

    /// The id, then number and modifier of each type unless there are none, then `d` and the domains if there are any.
    std::string text() const {
        std::string out = std::to_string(routine);
        if (element == sql_type{} && compatible == sql_type{} && columns.empty()) return out;
        auto const add = [&](sql_type type) {
            out += ' ' + std::to_string(static_cast<int>(type.id)) + ' ' + std::to_string(std::max(type.modifier, -1));
        };
        add(element), add(compatible);
        for (sql_type const type : columns) add(type);
        if (element_domain != 0 || compatible_domain != 0)
            out.append(" d")
                .append(std::to_string(element_domain))
                .append(" ")
                .append(std::to_string(compatible_domain));
        return out;
    }

    /// Follows `text()` in a call whose rows are computed only as they are read: routine/row_by_row.ipp.
    static constexpr std::string_view row_by_row_mark = " r";

    /// Returns the text of a call site with a collation in it. The binder derives collations after it has written that text.
    static std::string with_collation(std::string_view written, std::uint32_t id) {
        std::string out(written.substr(0, std::min(written.find(" c"), written.find('*'))));
        return out.append(" c").append(std::to_string(id)).append(written.ends_with('*') ? "*" : "");
    }

    static call_site read(std::string_view written) {
        std::istringstream in{std::string(written)};
        call_site site;
        in >> site.routine;
        for (int place = 0, id = 0, modifier = 0; in >> id >> modifier; ++place) {
            sql_type& type = place == 0 ? site.element : place == 1 ? site.compatible : site.columns.emplace_back();
            type = {static_cast<type_id>(id), modifier};
        }
        if (std::size_t const mark = written.find(" d"); mark != written.npos)
            std::istringstream(std::string(written.substr(mark + 2))) >> site.element_domain >> site.compatible_domain;
        if (std::size_t const mark = written.find(" c"); mark != written.npos)
            std::from_chars(written.data() + mark + 2, written.data() + written.size(), site.collation);
        return site;
    }
};

}  // namespace phantomdb::sql::pl
