/// @file Defines `document_request`: a call of `phantom.find` or its kin, and the SQL that stands for it.
///
/// The SQL depends on the **shape** of the JSON arguments: paths, operators and options. It reads their values from the arguments
/// when it runs (`given.filter -> 'age'`). So a plan serves all arguments that give the same text.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <array>
#include <memory>
#include <span>
#include <string>

namespace phantomdb::sql {

struct document_request {
    enum class verb : std::uint8_t { find, aggregate, insert, update, erase };
    /// Places in `arguments`. Steps and new documents stand in the place of the filter.
    enum place : std::uint8_t { filter, change, options };

    struct argument {
        enum class source : std::uint8_t { absent, null, constant, parameter, computed };
        source from = source::absent;
        query::node expression = query::none;  ///< below its casts, in the statement as it was bound
        bool is_text = false;                  ///< the constant or parameter has yet to be parsed
        std::string constant;
        std::size_t parameter = 0;
    };

    verb what = verb::find;
    std::shared_ptr<schema::table_descriptor const> table;
    std::string table_name;           ///< as SQL writes it
    type_id id_type = type_id::text;  ///< text, int8 or uuid
    std::array<argument, 3> arguments;
    bool inlines_constants = false;  ///< their values go into the text, where EXPLAIN shows them
    std::string text;                ///< what was bound

    /// Takes what the arguments are from their expressions; again after literals have become parameters.
    void read_arguments(query::query_view const& q);
    bool depends_on_parameters() const;

    /// One statement; or two, of which the first has only a WITH clause for the second. Throws 22023, 22004 and 42P10 for wrong arguments.
    /// While the parameters are not known, a statement with the right columns that finds no rows.
    std::string translate(std::span<nullable_datum const> parameters) const;
};

}  // namespace phantomdb::sql
