/// @file Defines what the binder knows of routines: the variables that a statement may name, and the calls that it makes.
#pragma once

#include <phantomdb/database/result_column.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {
class catalog;
}

namespace phantomdb::sql {

/// A variable, as parameters of the statement.
struct bound_variable {
    struct part {
        std::string name;
        sql_type type;
        std::size_t parameter = 0;  ///< from 0
    };
    std::vector<part> parts;  ///< one, or the fields of a record
    bool is_record = false;
    schema::object_id row_type = 0;  ///< of the record; 0: it is anonymous
    part is_present{};               ///< of a record: a boolean, false where the record itself is NULL
};

/// The variable that holds the rows of a transition table, as an array. No identifier can spell it.
inline std::string transition_variable(std::string_view table) { return std::string(table) + '\0'; }

/// What a name means that both a column and a variable have.
enum class name_conflict : std::uint8_t { refuse, use_variable, use_column };

/// The variables around one statement of a routine.
class variable_names {
public:
    /// `names`: [label.]variable[.field], or "$1". The same name gets the same parameters each time. 42703, 55000.
    virtual std::optional<bound_variable> find(std::span<std::string_view const> names) = 0;
    virtual name_conflict on_conflict() const = 0;
    /// As `bind_context::is_definition`.
    virtual bool is_definition() const { return false; }
    /// The cursor that WHERE CURRENT OF means by a name, which may be that of a variable.
    virtual std::string_view cursor_named(std::string_view written) const { return written; }
    /// The collation of the variable or field that `find` has given a parameter.
    virtual schema::collation_descriptor parameter_collation(schema::catalog const&, std::size_t) const { return {}; }
    /// Returns the domain of the variable or field that `find` has given a parameter, or 0.
    virtual schema::object_id parameter_domain(schema::catalog const&, std::size_t) const { return 0; }
    /// Whether the variable takes its collation from COLLATE or from the routine's arguments, even if that is the default.
    virtual bool overrides_type_collation(std::size_t) const { return false; }

protected:
    ~variable_names() = default;
};

/// A call of a routine of the catalog.
struct bound_call {
    schema::object_id routine = 0;
    std::int64_t location = -1;            ///< of its name; -1 in stored text
    std::string missing_prefix{};          ///< `schema.` where that is not written
    std::vector<result_column> columns{};  ///< that a procedure gives back
    std::vector<int> outputs{};            ///< for each of these, which written argument stands for it; -1: none
    bool returns_row = false;
    schema::object_id row_type = 0;  ///< of that row; 0: it is anonymous
};

/// A use of an operator of the catalog.
struct bound_operator {
    schema::object_id id = 0;
    std::int64_t location = -1;  ///< -1 in stored text
    std::string symbol{};
    std::string missing_prefix{};  ///< `schema.` where that is not written
    bool is_implied = false;       ///< by IN, BETWEEN and their kin in the statement's own text
};

}  // namespace phantomdb::sql
