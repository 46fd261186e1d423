/// @file Defines `program`: the body of a routine as a tree of steps, for one session, role, call site and version of the catalog.
///
/// SQL in it is parsed at once, and bound when it first runs. A body in SQL is a list of such steps, too.
#pragma once

#include <phantomdb/sql/bind/call_site.hpp>
#include <phantomdb/sql/bind/variables.hpp>
#include <phantomdb/sql/bind/whole_record.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/routine/conditions.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

class bound_text;

/// A name of a variable. The list behind it has all names that were declared before and are still in scope.
struct visible_name {
    std::string name, label;  ///< `label`: of its block or routine
    std::size_t variable = 0;
    visible_name const* previous = nullptr;
};

/// A variable, or one field of a record.
struct destination {
    std::size_t variable = 0;
    std::string field{};
};

/// A statement or, as a SELECT, an expression.
struct sql_text {
    parsed_script script;
    statement parsed;
    std::string context;  ///< its line in the CONTEXT of an error
    visible_name const* names = nullptr;
    bool is_expression = false;
    bool is_cursor = false;            ///< its rows get their keys as further columns, for WHERE CURRENT OF
    std::vector<std::size_t> records;  ///< where it is a record variable, or COALESCE of some
    std::shared_ptr<bound_text> bound;
};

struct variable {
    std::string name;
    schema::declared_type declared;
    row_shape shape;                               ///< of a record whose fields are fixed
    std::vector<schema::object_id> field_domains;  ///< by field of `shape`; empty where none has one
    bool is_constant = false, not_null = false;
    int line = 0;
    sql_text* initial = nullptr;
    sql_text* cursor_query = nullptr;
    std::vector<std::size_t> cursor_parameters;
    bool no_scroll = false;
    std::uint32_t column_collation = 0;    ///< The collation of the column that %TYPE names, or 0.
    std::uint32_t declared_collation = 0;  ///< The collation that COLLATE names, or 0.
};

struct step {
    enum class kind : std::uint8_t {
        block,   ///< `variables` are declared; `branches` are the handlers, `into` their SQLSTATE and SQLERRM
        assign,  ///< `into` := `subject`
        choose,  ///< IF and CASE: `branches`; a CASE may have `into` := `subject`; `flag`: one branch has to be taken
        loop,    ///< WHILE `subject`, if there is one
        for_range,  ///< `arguments`: from, to, perhaps step; `flag`: REVERSE
        for_query,
        for_cursor,
        for_array,  ///< `number`: SLICE
        leave,      ///< EXIT, or with `flag` CONTINUE; `number`: the `depth` of its loop or block; WHEN `subject`
        return_value,
        return_next,
        return_query,
        return_rows,  ///< the last statement of a body in SQL
        raise,  ///< `number`: a `severity`, -1 for an error; `words`: condition, format (if `flag`), then a name for each option
        reraise,
        assertion,
        execute,  ///< `flag`: INTO STRICT
        perform,
        diagnostics,  ///< `words`: an item for each of `into`; `flag`: STACKED
        open,         ///< `variables[0]` is the cursor, as for the next two; `flag`: NO SCROLL
        fetch,        ///< MOVE without `into`; `words[0]`: the direction, `subject`: its count
        close,
        end_transaction,  ///< `flag`: COMMIT; `number`: AND CHAIN
    };
    struct branch {
        sql_text* condition = nullptr;  ///< null: ELSE
        std::vector<sqlstate> states;   ///< of a handler; 00000 is OTHERS
        std::vector<step> body;
    };

    kind what = kind::block;
    std::string_view title;  ///< as CONTEXT names it
    int line = 0, depth = 0, number = 0;
    bool flag = false;
    bool is_dynamic = false;  ///< `subject` gives the text of a statement, `arguments` its parameters
    sql_text* subject = nullptr;
    std::vector<sql_text*> arguments;
    std::vector<destination> into;
    std::vector<std::size_t> variables;
    std::vector<std::string> words;
    std::vector<step> body;
    std::vector<branch> branches;
};

/// Stays where it was made: its parts point to each other.
struct program {
    /// Variables that all programs have, and those of triggers.
    static constexpr std::size_t result = 0, found = 1, new_row = 2, old_row = 3;

    std::shared_ptr<schema::routine_descriptor const> routine;
    std::string title;  ///< as CONTEXT names it; empty: it does not
    bool is_sql = false;
    bool is_model = false;       ///< The routine has no steps, and its body names a model.
    bool is_definition = false;  ///< the stored WHEN of a trigger
    name_conflict on_conflict = name_conflict::refuse;
    std::deque<variable> variables;
    std::vector<std::size_t> inputs, outputs;
    std::vector<std::size_t> trigger_facts;    ///< those of TG_OP and its kin that the body mentions
    std::size_t old_table = 0, new_table = 0;  ///< the variables of transition tables; 0: none
    std::deque<visible_name> names;
    visible_name const* scope = nullptr;  ///< while it is compiled
    std::deque<sql_text> texts;
    std::vector<step> body;
    std::vector<std::shared_ptr<frame>> idle_frames;  ///< kept for their memory
    std::uint32_t input_collation = 0;  ///< The collation that the call gives to all text variables, or 0.

    /// Adds a variable, and its name to `scope`.
    std::size_t declare(schema::catalog const& catalog, std::string const& name, std::string const& label,
                        schema::declared_type const& declared);
    void add_name(std::string const& name, std::string const& label, std::size_t number) {
        scope = &names.emplace_back(visible_name{name, label, number, scope});
    }
    /// What [label.]variable[.field] means.
    std::optional<destination> find(visible_name const* from, std::span<std::string_view const> parts) const;
    /// One statement, which sees `scope`. 42601.
    sql_text* add_text(std::string const& text, std::string context);
    sql_text* add_expression(std::string const& text);

    bool is_trigger() const { return routine->result.pseudo == schema::pseudo_type::trigger; }
    bool returns_void() const { return routine->result.type.id == type_id::void_; }
};

inline std::string in_capitals(std::string word) {
    for (char& c : word) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    return word;
}

/// The type that a `TypeName` node declares, %TYPE of a column included. 42704.
schema::declared_type declared_type_of(ast type_name, std::string_view text, name_space const& names);

/// `table`: of a trigger, else 0. Throws what is wrong with the syntax and the declarations.
std::shared_ptr<program> compile_routine(session_context& session,
                                         std::shared_ptr<schema::routine_descriptor const> entry, call_site const& site,
                                         schema::object_id table, schema::trigger_descriptor const* trigger = nullptr);
/// A program that folds an array with one element for each row of a group.
std::shared_ptr<program> compile_aggregate(session_context& session, schema::routine_descriptor const& entry,
                                           call_site const& site);
/// A program that returns the WHEN condition of a trigger.
std::shared_ptr<program> compile_condition(name_context& session, std::string const& condition,
                                           schema::object_id table);
/// Adds the body to a program that has its parameters.
void parse_plpgsql(program& into, name_space const& names);

}  // namespace phantomdb::sql::pl
