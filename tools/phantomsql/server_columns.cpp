#include "server_columns.hpp"

#include "queries.hpp"
#include "report_text.hpp"
#include "result_values.hpp"
#include "words.hpp"

#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <cstdint>
#include <set>
#include <string>

namespace phantomsql {
namespace {

using phantomdb::type_id;

type_id without_array(type_id type) { return phantomdb::is_array(type) ? phantomdb::element_of(type) : type; }

/// The text of the other built-in types depends on the server's catalog or locale.
bool is_decodable(type_id type) {
    type_id const element = without_array(type);
    return !phantomdb::is_object_reference(element) && !phantomdb::is_catalog_type(element) &&
           element != type_id::money;
}

/// Reverses `wire_modifier` for the one type whose modifier matters to a file.
phantomdb::sql_type type_from_wire(type_id type, int modifier) {
    if (without_array(type) != type_id::numeric || modifier < 4) return {type};
    int const precision = (modifier - 4) >> 16, scale = (((modifier - 4) & 0x7ff) ^ 0x400) - 0x400;
    return {type, phantomdb::numeric_type(precision, scale).modifier};
}

/// Returns the setting that can make the text of this type inexact or ambiguous, or null.
char const* setting_of_text(type_id type) {
    switch (without_array(type)) {
        case type_id::date:
        case type_id::timestamp:
        case type_id::timestamptz: return "DateStyle";
        case type_id::interval: return "IntervalStyle";
        case type_id::float4:
        case type_id::float8: return "extra_float_digits";
        default: return nullptr;
    }
}

bool has_exact_text(target& server, std::string const& setting) {
    std::string const value = fetch(server, "SHOW " + setting).at(0).at(0).value_or("");
    if (setting == "extra_float_digits") return value != "0" && !value.starts_with('-');
    return setting == "DateStyle" ? value.starts_with("ISO") : value == "postgres";
}

}  // namespace

server_columns::server_type server_columns::type_of(PGresult const* rows, int column) const {
    Oid const oid = PQftype(rows, column);
    if (auto const built_in = phantomdb::type_by_oid(oid); built_in.found)
        return {type_from_wire(built_in.id, PQfmod(rows, column)), is_decodable(built_in.id)};
    auto const entry = user_types_.find(oid);
    return entry == user_types_.end() ? server_type{} : entry->second;
}

void server_columns::look_up(target& server, Oid type) {
    server_type& entry = user_types_[type];
    // The server reports a domain as its base type, but not an array of a domain.
    for (auto const& row : fetch(server,
                                 "SELECT t.typtype, t.typcategory = 'A' AND e.typdelim = ',', e.typtype, e.typbasetype "
                                 "FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_type e ON e.oid = t.typelem "
                                 "WHERE t.oid = " +
                                     std::to_string(type))) {
        // The binary form of an enumeration is its label.
        if (row[1] != "t") {
            entry = {{type_id::text}, row[0] == "e"};
            continue;
        }
        auto const base = phantomdb::type_by_oid(static_cast<std::uint32_t>(count_of(row[3].value_or("0"))));
        if (base.found && !phantomdb::is_array(base.id))
            entry = {{phantomdb::array_of(base.id)}, is_decodable(base.id)};
        else entry = {{phantomdb::array_of(type_id::text)}, row[2] == "e"};
    }
}

void server_columns::prepare(target& server, PGresult const* description, row_form form) {
    is_prepared_ = true;
    int text_column = -1;
    for (int c = 0; c < PQnfields(description); ++c) {
        Oid const oid = PQftype(description, c);
        if (!phantomdb::type_by_oid(oid).found && !user_types_.contains(oid)) look_up(server, oid);
        if (text_column < 0 && !type_of(description, c).has_binary_form) text_column = c;
    }
    if (form != row_form::values) return;
    if (auto const* const zone = phantomdb::find_named_time_zone(server.time_zone())) settings_.zone = zone;
    is_binary_ = text_column < 0;
    std::set<std::string> checked;
    for (int c = 0; c < PQnfields(description) && !is_binary_; ++c) {
        char const* const setting = setting_of_text(type_of(description, c).type.id);
        if (setting == nullptr || !checked.emplace(setting).second || has_exact_text(server, setting)) continue;
        std::string const name = PQfname(description, text_column);
        throw report{"ERROR",
                     "0A000",
                     "cannot export column \"" + name + "\" together with column \"" + PQfname(description, c) +
                         "\" under the current " + setting,
                     {},
                     "Cast \"" + name + "\" to text, or RESET " + setting + ".",
                     {}};
    }
}

std::vector<result_column> server_columns::begin(PGresult const* rows, row_form form) {
    std::vector<result_column> columns;
    types_.clear();
    for (int c = 0; c < PQnfields(rows); ++c) {
        server_type const column = type_of(rows, c);
        types_.push_back(column.type);
        columns.push_back(describe_column(PQfname(rows, c), column.type));
        columns.back().type_oid = PQftype(rows, c);
        columns.back().type_modifier = PQfmod(rows, c);
        bool const is_exact = PQfformat(rows, c) == 1 ? column.has_binary_form
                                                      : is_prepared_ || setting_of_text(column.type.id) == nullptr;
        if (form == row_form::values && !is_exact) {
            throw report{"ERROR",
                         "0A000",
                         "cannot export column \"" + columns.back().name + "\" from this statement",
                         {},
                         "Send the query as a statement of its own.",
                         {}};
        }
    }
    return columns;
}

phantomdb::datum server_columns::decode(phantomdb::sql_type type, std::string_view bytes, bool is_binary) {
    type.modifier = -1;  // The server has applied it.
    bool const is_array = phantomdb::is_array(type.id);
    if (is_binary) {
        // An array names the type of its elements, which for enumerations and domains is not the one used here.
        if (constexpr std::size_t type_offset = 8; is_array && bytes.size() >= type_offset + 4) {
            std::string renamed(bytes.substr(0, type_offset));
            phantomdb::detail::append_big_endian(renamed, phantomdb::oid_of(phantomdb::element_of(type)));
            bytes = memory_.copy(renamed.append(bytes.substr(type_offset + 4)));
        }
        return exported_value(type, phantomdb::parse_binary(type, bytes, memory_, settings_), memory_, settings_);
    }
    if (without_array(exported_type(type).id) != type_id::text)
        return exported_value(type, phantomdb::parse_text(type, bytes, memory_, settings_), memory_, settings_);
    return phantomdb::is_array(exported_type(type).id) ? array_of_texts(type.id, bytes, memory_) : bytes;
}

std::span<phantomdb::nullable_datum const> server_columns::values(PGresult const* rows, int row) {
    memory_.reset();
    values_.assign(types_.size(), {});
    try {
        for (int c = 0; c < PQnfields(rows); ++c) {
            if (PQgetisnull(rows, row, c) != 0) continue;
            auto const place = static_cast<std::size_t>(c);
            std::string_view const bytes(PQgetvalue(rows, row, c), static_cast<std::size_t>(PQgetlength(rows, row, c)));
            values_[place] = decode(types_[place], bytes, PQfformat(rows, c) == 1);
        }
    } catch (phantomdb::error const& failure) {
        throw report_of(failure);
    }
    return values_;
}

}  // namespace phantomsql
