/// @file Defines `key_text`, which writes an expression of a query as the key of an index. Private to the library.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/schema/expression_code.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>

namespace phantomdb::sql::monitor {

/// It knows the functions that are usual in the keys of search indexes. None of them takes a secret or calls a routine.
/// The caller bounds the size of the code, and checks that the text binds to it again. The object borrows its arguments.
class key_text {
public:
    key_text(name_space const& names, schema::table_descriptor const& table, schema::expression_code const& code)
        : names_(names), table_(table), code_(code) {}

    /// Returns an empty string if the expression has other parts, or no column.
    std::string write() const {
        if (!std::ranges::all_of(code_.parts, is_known) ||
            std::ranges::count(code_.parts, step::column, &part::what) == 0)
            return {};
        return text_of(code_.parts.back());
    }

private:
    using part = schema::expression_code::part;
    using step = schema::expression_code::step;

    static std::string_view function_of(part const& call) {
        std::string_view const name = call.function;
        return name.substr(name.starts_with(text_search::portable_prefix) ? text_search::portable_prefix.size() : 0);
    }

    static bool is_known(part const& node) {
        constexpr std::string_view functions[] = {" ||",
                                                  " ->",
                                                  " ->>",
                                                  " #>",
                                                  " #>>",
                                                  "to_tsvector",
                                                  "json_to_tsvector",
                                                  "jsonb_to_tsvector",
                                                  "setweight",
                                                  "lower",
                                                  "upper",
                                                  "string_to_array",
                                                  "point",
                                                  "int4range",
                                                  "int8range",
                                                  "numrange",
                                                  "daterange",
                                                  "tsrange",
                                                  "tstzrange",
                                                  "phantom.values_at"};
        if (node.what == step::column) return true;
        if (is_catalog_type(node.type.id)) return false;
        if (node.what == step::call) return std::ranges::count(functions, function_of(node)) > 0;
        return node.what == step::literal || node.what == step::cast || node.what == step::coalesce;
    }

    std::string text_of(part const& node) const {
        if (node.what == step::column) return quote_name(table_.columns[static_cast<std::size_t>(node.number)].name);
        if (node.what == step::literal) return literal_text(node);
        part const& first = code_.parts[node.operands[0]];
        if (node.what == step::cast) return text_of(first) + "::" + format_type(names_, node.type);
        if (node.function.starts_with(' '))
            return "(" + text_of(first) + node.function + " " + text_of(code_.parts[node.operands.back()]) + ")";
        std::string text = std::string(node.what == step::coalesce ? "coalesce" : function_of(node)) + "(";
        text += function_of(node) == node.function ? text_of(first) : user_configuration(first);
        for (std::size_t i = 1; i < node.operands.size(); ++i)
            text.append(", ").append(text_of(code_.parts[node.operands[i]]));
        return text + ")";
    }

    std::string literal_text(part const& literal) const {
        if (!literal.constant) return "NULL::" + format_type(names_, literal.type);
        datum const constant = literal.constant->get().value;
        if (literal.type.id == type_id::regconfig) return configuration(static_cast<schema::object_id>(constant.i));
        return quote_text(to_text(literal.type, constant)) +
               (literal.type.id == type_id::text ? "" : "::" + format_type(names_, literal.type));
    }

    std::string configuration(schema::object_id id) const {
        return quote_text(text_search_name(names_, type_id::regconfig, id));
    }

    /// The binder has replaced the name of a user's configuration by its definition.
    std::string user_configuration(part const& definition) const {
        for (auto const& [id, candidate] : names_.catalog->all<schema::ts_configuration_descriptor>()) {
            if (definition.constant && names_.catalog->schema(candidate->schema)->database == names_.database &&
                text_search::portable_form(names_.catalog, id) == std::string_view(definition.constant->get().value.t))
                return configuration(id);
        }
        return "NULL";
    }

    name_space const& names_;
    schema::table_descriptor const& table_;
    schema::expression_code const& code_;
};

}  // namespace phantomdb::sql::monitor
