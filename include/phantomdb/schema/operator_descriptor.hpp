/// @file Defines `operator_descriptor`: what CREATE OPERATOR says, a symbol for a function of one or two arguments.
#pragma once

#include <phantomdb/schema/routine_descriptor.hpp>

#include <string>
#include <vector>

namespace phantomdb::schema {

inline constexpr object_id pg_operator_id = 2617;

/// A function or operator: of the catalog by its id, or built in by its name, as the ids of those change between versions.
struct callable_reference {
    object_id id = 0;
    std::string built_in{};

    explicit operator bool() const { return id != 0 || !built_in.empty(); }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & built_in;
    }
};

struct operator_descriptor {
    static constexpr record_kind kind = record_kind::operator_;
    static constexpr kind_terms terms{"operator", 0, pg_operator_id};

    object_id id = 0;
    object_id schema = 0;
    std::string name;
    std::vector<declared_type> operands;  ///< left and right; one for a prefix operator
    declared_type result;
    callable_reference function;
    // The rest of the definition is shown and dumped; the planner does not ask.
    callable_reference commutator, negator;                   ///< an id may be that of an operator that was dropped
    object_id restriction_estimator = 0, join_estimator = 0;  ///< PostgreSQL's ids of `eqsel` and its kin
    bool hashes = false, merges = false;
    std::string comment;
    object_access access;

    bool is_prefix() const { return operands.size() == 1; }
    /// Another operator has named it as its commutator or negator, and nobody has defined it yet.
    bool is_shell() const { return !function; }

    std::vector<object_id> operand_ids() const {
        std::vector<object_id> ids;
        for (declared_type const& operand : operands) ids.push_back(operand.oid());
        return ids;
    }
    /// Symbol and operand types: no two operators of a schema have the same.
    std::string identity() const {
        std::string text = name + '\0';
        for (declared_type const& operand : operands) text += std::to_string(operand.oid()) + ' ';
        return text;
    }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & schema & name & operands & result & function & commutator & negator & restriction_estimator &
            join_estimator & hashes & merges & comment & access;
    }
};

}  // namespace phantomdb::schema
