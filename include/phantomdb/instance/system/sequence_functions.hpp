/// @file Defines `sequence_functions`: nextval, currval, setval and lastval. Private to the library.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <algorithm>
#include <memory>

namespace phantomdb::sql {

class sequence_functions : system_call {
public:
    explicit sequence_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        switch (which) {
            case function_id::nextval: return number(next(sequence_named(text(0))));
            case function_id::nextval_oid: return number(next(sequence_of(oid(0))));
            case function_id::currval: return number(current(sequence_named(text(0))));
            case function_id::currval_oid: return number(current(sequence_of(oid(0))));
            case function_id::setval: return number(set(sequence_named(text(0)), integer(1), true));
            case function_id::setval_called: return number(set(sequence_named(text(0)), integer(1), integer(2) != 0));
            case function_id::setval_oid: return number(set(sequence_of(oid(0)), integer(1), true));
            case function_id::setval_oid_called: return number(set(sequence_of(oid(0)), integer(1), integer(2) != 0));
            case function_id::lastval: return number(last());
            case function_id::sequence_value:
            case function_id::sequence_last_value: {
                auto const sequence = sequence_of(oid(0));
                require_any_right(catalog_, caller_.role(), guarded_object_of(catalog_, *sequence),
                                  schema::rights::usage | schema::rights::select);
                auto const state = counters().now(*sequence);
                return state.is_called || which == function_id::sequence_value ? number(state.last_value)
                                                                               : nullable_datum{};
            }
            default: return std::nullopt;
        }
    }

private:
    exec::sequence_access counters() const { return {*caller_.directory().sequences, caller_.transaction()}; }

    std::shared_ptr<schema::sequence_descriptor const> sequence_named(std::string_view written) const {
        if (!written.empty() &&
            std::all_of(written.begin(), written.end(), [](char c) { return c >= '0' && c <= '9'; })) {
            if (written.size() > 10 || std::stoull(std::string(written)) > UINT32_MAX) {
                throw error(errc::numeric_value_out_of_range,
                            "value \"" + std::string(written) + "\" is out of range for type oid");
            }
            return sequence_of(static_cast<schema::object_id>(std::stoul(std::string(written))));
        }
        auto found = find(written);
        if (!found) throw error(errc::undefined_table, "relation \"" + std::string(written) + "\" does not exist");
        if (found->type != schema::relation_type::sequence) {
            throw error(errc::wrong_object_type, "\"" + schema::split_name(written).back() + "\" is not a sequence");
        }
        return catalog_.sequence(found->id);
    }
    std::shared_ptr<schema::sequence_descriptor const> sequence_of(schema::object_id id) const {
        auto found = catalog_.sequence(id);
        if (!found) throw error(errc::undefined_table, "could not open relation with OID " + std::to_string(id));
        return found;
    }

    bool is_temporary(schema::sequence_descriptor const& sequence) const {
        return schema::is_temporary(sequence) && sequence.schema == names().temporary;
    }

    std::int64_t next(std::shared_ptr<schema::sequence_descriptor const> const& sequence) {
        require_right(*sequence, schema::rights::usage | schema::rights::update);
        if (!is_temporary(*sequence)) caller_.require_writing("cannot execute nextval() in a read-only transaction");
        std::int64_t value = counters().next(*sequence);
        caller_.numbers().note(sequence->id, value);
        return value;
    }
    std::int64_t current(std::shared_ptr<schema::sequence_descriptor const> const& sequence) const {
        require_right(*sequence, schema::rights::usage | schema::rights::select);
        return caller_.numbers().of(*sequence);
    }
    std::int64_t set(std::shared_ptr<schema::sequence_descriptor const> const& sequence, std::int64_t value,
                     bool called) {
        require_right(*sequence, schema::rights::update);
        if (!is_temporary(*sequence)) caller_.require_writing("cannot execute setval() in a read-only transaction");
        counters().set(*sequence, value, called);
        if (called) caller_.numbers().by_sequence[sequence->id] = value;
        return value;
    }
    std::int64_t last() const { return caller_.numbers().newest(); }

    /// 42501 unless the session's role has one of the rights on a sequence. Who may insert rows may take the numbers of their identity
    /// column.
    void require_right(schema::sequence_descriptor const& sequence, schema::right_set wanted) const {
        if (caller_.is_superuser()) return;
        guarded_object const object = guarded_object_of(catalog_, sequence);
        auto const table = catalog_.table(sequence.owner_table);
        bool const numbers_rows = table && table->columns[static_cast<std::size_t>(sequence.owner_column)].generated !=
                                               schema::generation::none;
        if (numbers_rows && (wanted & schema::rights::usage) != 0) {
            auto const insert = schema::rights::insert;
            if ((rights_on(catalog_, caller_.role(), guarded_object_of(catalog_, *table)) & insert) != 0) return;
            for (schema::column_descriptor const& column : table->columns) {
                if ((rights_in(catalog_, caller_.role(), column.grants, object.database_owner) & insert) != 0) return;
            }
        }
        require_any_right(catalog_, caller_.role(), object, wanted);
    }
};

}  // namespace phantomdb::sql
