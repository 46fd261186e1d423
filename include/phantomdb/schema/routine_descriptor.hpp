/// @file Defines `routine_descriptor`: a function or procedure written in SQL or PL/pgSQL.
#pragma once

#include <phantomdb/schema/object_access.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

inline constexpr object_id pg_proc_id = 1255;

/// Types that only routines declare, by PostgreSQL's object ids. A refcursor is held as text.
enum class pseudo_type : std::uint32_t {
    plain = 0,
    refcursor = 1790,
    record = 2249,
    anyarray = 2277,
    trigger = 2279,
    anyelement = 2283,
    anynonarray = 2776,
    anyenum = 3500,
    anyrange = 3831,
    anymultirange = 4537,
    anycompatible = 5077,
    anycompatiblearray = 5078,
    anycompatiblenonarray = 5079,
};

/// The type of a parameter, a result or a variable.
struct declared_type {
    sql_type type{};  ///< `unknown` for `record`, `trigger` and polymorphic types
    pseudo_type pseudo = pseudo_type::plain;
    object_id domain = 0;

    /// Its composite type or row type; 0: none.
    object_id row_type() const { return type.id == type_id::record && type.modifier >= 0 ? oid_of(type) : 0; }
    sql_type value_type() const { return is_row() ? sql_type{type_id::record, type.modifier} : type; }
    bool is_generic_range() const { return pseudo == pseudo_type::anyrange || pseudo == pseudo_type::anymultirange; }
    bool is_row() const {
        return type.id == type_id::record || pseudo == pseudo_type::record || pseudo == pseudo_type::trigger;
    }
    bool is_generic() const { return pseudo >= pseudo_type::anyarray && pseudo != pseudo_type::trigger; }
    bool is_compatible() const { return pseudo >= pseudo_type::anycompatible; }
    bool is_generic_array() const {
        return pseudo == pseudo_type::anyarray || pseudo == pseudo_type::anycompatiblearray;
    }
    object_id oid() const {
        if (pseudo != pseudo_type::plain) return static_cast<object_id>(pseudo);
        return domain != 0 ? domain : oid_of(type);
    }
    /// The type of the catalog that it needs; 0: none.
    object_id used_type() const {
        if (domain != 0) return oid();
        return oid_of(type) >= first_user_id ? static_cast<object_id>(type.modifier) : 0;
    }
    friend bool operator==(declared_type const&, declared_type const&) = default;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & type & pseudo & domain;
    }
};

struct routine_parameter {
    std::string name;
    char mode = 'i';  ///< as pg_proc.proargmodes: i in, o out, b both, v variadic, t a column of RETURNS TABLE
    declared_type declared;
    std::string default_expression;  ///< SQL text

    bool is_input() const { return mode != 'o' && mode != 't'; }
    bool is_output() const { return mode != 'i' && mode != 'v'; }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & name & mode & declared & default_expression;
    }
};

/// What CREATE AGGREGATE says.
struct aggregate_definition {
    struct function {
        object_id routine = 0;
        std::string built_in;  ///< its name, where `routine` is 0
        bool strict = false;   ///< of a built-in one

        explicit operator bool() const { return routine != 0 || !built_in.empty(); }
        template <class Archive>
        void serialize(Archive& a, unsigned) {
            a & routine & built_in & strict;
        }
    };
    function transition, finish;
    declared_type state;
    bool has_initial = false, finish_takes_nulls = false;  ///< INITCOND, FINALFUNC_EXTRA
    std::string initial;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & transition & finish & state & has_initial & finish_takes_nulls & initial;
    }
};

struct routine_descriptor {
    static constexpr record_kind kind = record_kind::routine;
    static constexpr kind_terms terms{"function", 'f', pg_proc_id};

    object_id id = 0;
    object_id schema = 0;
    std::string name;
    std::vector<routine_parameter> parameters;
    declared_type result;
    bool is_procedure = false, returns_set = false;
    std::string language;  ///< "sql" or "plpgsql"; empty for an aggregate
    std::string body;
    /// Where `body` is RETURN … or BEGIN ATOMIC …: the search path of its creation, by which its names are found. Else empty.
    std::string body_path;
    char changes = 'v', parallel = 'u';  ///< as provolatile and proparallel
    bool strict = false, security_definer = false, leakproof = false;
    std::string cost = "100", rows = "1000";  ///< shown; the planner does not ask
    std::vector<std::string> settings;        ///< name=value
    std::string comment;
    object_access access;
    aggregate_definition aggregate;

    bool is_aggregate() const { return bool(aggregate.transition); }

    std::string word() const { return is_procedure ? "procedure" : "function"; }

    /// Name and input types: no two routines of a schema have the same.
    std::string identity() const {
        std::string text = name + '\0';
        for (routine_parameter const& parameter : parameters) {
            if (parameter.is_input()) text += std::to_string(parameter.declared.oid()) + ' ';
        }
        return text;
    }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & schema & name & parameters & result & is_procedure & returns_set & language & body & body_path &
            changes & parallel & strict & security_definer & leakproof & cost & rows & settings & comment & access &
            aggregate;
    }
};

}  // namespace phantomdb::schema
