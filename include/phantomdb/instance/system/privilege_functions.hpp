/// @file Defines `privilege_functions`: has_table_privilege, pg_has_role and their kin. Private to the library.
#pragma once

#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/instance/system/call.hpp>

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <memory>
#include <vector>

namespace phantomdb::sql {

class privilege_functions : system_call {
public:
    explicit privilege_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        if (signature_of(which).name.starts_with("has_")) return has_privilege(signature_of(which));
        switch (which) {
            case function_id::pg_has_role: return has_role(caller_.role(), role_named(text(0)), text(1));
            case function_id::pg_has_role_oid: return has_role(caller_.role(), oid(0), text(1));
            case function_id::pg_has_role_user: return has_role(role_named(text(0)), role_named(text(1)), text(2));
            case function_id::pg_has_role_user_oid: return has_role(role_named(text(0)), oid(1), text(2));
            case function_id::pg_has_role_id: return has_role(oid(0), role_named(text(1)), text(2));
            case function_id::pg_has_role_id_oid: return has_role(oid(0), oid(1), text(2));
            case function_id::row_security_active: return is_restricted(oid(0));
            case function_id::row_security_active_name: return is_restricted(relation_called(text(0)));
            default: return std::nullopt;
        }
    }

private:
    // ---- privileges ----

    nullable_datum is_restricted(schema::object_id id) const {
        auto const table = catalog_.table(id);
        return boolean(table && obeys_policies(catalog_, caller_.role(), *table));
    }

    /// has_table_privilege and its kin: [role,] object, [column,] rights. Each but the rights comes by name or by id. Null where there is
    /// no object of an id; names that mean nothing are errors.
    nullable_datum has_privilege(function_signature const& called) const {
        std::string_view const name = called.name;
        bool const of_column = name == "has_column_privilege", of_any_column = name == "has_any_column_privilege";
        std::size_t const last = called.argument_count - 1u, objects = of_column ? 2 : 1;
        std::size_t const at = last - objects;  // 1 where a role is named
        auto const is_name = [&](std::size_t i) { return called.arguments[i] == type_id::text; };
        schema::object_id who = caller_.role();
        if (at == 1) who = !is_name(0) ? oid(0) : text(0) == "public" ? 0 : role_named(text(0));
        auto const id_as = [&](type_id kind) { return is_name(at) ? caller_.objects().find(kind, text(at)) : oid(at); };
        if (name == "has_function_privilege") return may_call(who, id_as(type_id::regprocedure), text(last));
        if (name == "has_type_privilege") return may_use_type(who, id_as(type_id::regtype), text(last));

        std::optional<guarded_object> object;
        if (name == "has_schema_privilege") {
            auto const found = is_name(at) ? schema_called(text(at)) : catalog_.schema(oid(at));
            if (found) object = guarded_object_of(catalog_, *found);
        } else if (name == "has_database_privilege") {
            auto const found = is_name(at) ? database_called(text(at)) : catalog_.database(oid(at));
            if (found) object = guarded_object_of(catalog_, *found);
        } else {
            object = guarded_relation(catalog_, is_name(at) ? relation_called(text(at)) : oid(at));
            if (object && name == "has_sequence_privilege" && object->kind != guarded_kind::sequence)
                throw error(errc::wrong_object_type, "\"" + object->name + "\" is not a sequence");
        }
        if (!object) return {};
        auto const wanted = rights_named(text(last), of_column || of_any_column      ? 'c'
                                                     : name == "has_table_privilege" ? 'r'
                                                                                     : object->letter());
        auto const held = [&](privilege_list const& list, bool grantable) {
            return rights_in(catalog_, who, list, object->database_owner, grantable);
        };
        schema::right_set plain = rights_on(catalog_, who, *object), grantable = grantable_on(catalog_, who, *object);
        if (of_column || of_any_column) {
            std::vector<schema::column_descriptor> const* columns = nullptr;
            auto const table = catalog_.table(object->id);
            auto const view = catalog_.view(object->id);
            if (table) columns = &table->columns;
            if (view) columns = &view->columns;
            std::size_t const only = of_column && columns ? column_at(*columns, at + 1, is_name(at + 1), *object) : 0;
            if (of_column && (!columns || only >= columns->size())) return {};
            for (std::size_t i = 0; columns && i < columns->size(); ++i) {
                if (of_column && i != only) continue;
                plain |= held((*columns)[i].grants, false);
                grantable |= held((*columns)[i].grants, true);
            }
        }
        return boolean((plain & wanted.plain) != 0 || (grantable & wanted.grantable) != 0);
    }

    /// `SELECT, UPDATE WITH GRANT OPTION`: any of them will do.
    struct asked_rights {
        schema::right_set plain = 0, grantable = 0;
    };
    static asked_rights rights_named(std::string_view list, char kind) {
        asked_rights made;
        for (std::size_t at = 0; at <= list.size();) {
            std::size_t const end = std::min(list.find(',', at), list.size());
            std::string const one = boost::algorithm::trim_copy(std::string(list.substr(at, end - at)));
            at = end + 1;
            std::string word = boost::algorithm::to_upper_copy(one);
            constexpr std::string_view option = " WITH GRANT OPTION";
            bool const with_option = word.ends_with(option);
            if (with_option) word.resize(word.size() - option.size());
            if (word == "TEMP") word = "TEMPORARY";
            if (word == "RULE" && kind == 'r') continue;  // nobody has this former privilege, but JDBC asks for it
            auto const known = std::ranges::find(schema::right_table, word, &schema::right_facts::word);
            if (known == std::end(schema::right_table) || (known->right & all_rights_of(kind)) == 0)
                throw error(errc::invalid_parameter_value, "unrecognized privilege type: \"" + one + "\"");
            (with_option ? made.grantable : made.plain) |= known->right;
        }
        return made;
    }

    /// What is built in belongs to the superusers, and nobody changes its privileges.
    nullable_datum has_built_in(schema::object_id who, asked_rights wanted, bool is_public) const {
        return boolean(is_superuser(catalog_, who) || (is_public && wanted.plain != 0));
    }
    nullable_datum may_call(schema::object_id who, schema::object_id id, std::string_view asked) const {
        auto const wanted = rights_named(asked, 'f');
        if (auto const entry = catalog_.get<schema::routine_descriptor>(id)) {
            guarded_object const object = guarded_object_of(catalog_, *entry);
            return boolean((rights_on(catalog_, who, object) & wanted.plain) != 0 ||
                           grantable_on(catalog_, who, object) != 0);
        }
        function_signature const* const found = signature_with_id(id);
        if (!found && std::ranges::count(value_functions, id, &value_function::id) == 0) return {};
        auto const is_it = [&](function_id one) { return found && signature_of(one).name == found->name; };
        bool const is_about_origins = found && found->name.find("_replication_origin_") != std::string_view::npos;
        return has_built_in(who, wanted, !is_about_origins && std::ranges::none_of(superuser_functions, is_it));
    }
    nullable_datum may_use_type(schema::object_id who, schema::object_id id, std::string_view asked) const {
        auto const wanted = rights_named(asked, 'T');
        if (!type_with_oid(catalog_, id)) return {};
        if (id < schema::first_user_id) return has_built_in(who, wanted, true);
        if (id >= schema::first_row_type_id) {  // everybody may use the type of a relation's rows
            auto const relation = guarded_relation(catalog_, schema::object_of_type(id - id % 2));
            return boolean(wanted.plain != 0 || (relation && owns(catalog_, who, *relation)));
        }
        auto const type =
            catalog_.type(catalog_.type(id) ? id : id - 1);  // an array has the privileges of its elements
        if (!type) return {};
        guarded_object const object = guarded_object_of(catalog_, *type);
        return boolean((rights_on(catalog_, who, object) & wanted.plain) != 0 ||
                       (grantable_on(catalog_, who, object) & wanted.grantable) != 0);
    }

    schema::object_id relation_called(std::string_view name) const {
        auto const found = find(name);
        if (!found) throw error(errc::undefined_table, "relation \"" + std::string(name) + "\" does not exist");
        return found->type == schema::relation_type::index ? found->table : found->id;
    }
    std::shared_ptr<schema::schema_descriptor const> schema_called(std::string_view name) const {
        auto const* const found = catalog_.find_schema(names().database, name);
        if (!found) throw error(errc::invalid_schema_name, "schema \"" + std::string(name) + "\" does not exist");
        return catalog_.schema(found->id);
    }
    std::shared_ptr<schema::database_descriptor const> database_called(std::string_view name) const {
        auto const* const found = catalog_.find_database(name);
        if (!found) throw error(errc::invalid_catalog_name, "database \"" + std::string(name) + "\" does not exist");
        return catalog_.database(found->id);
    }
    /// The place of the column that an argument names or numbers; behind the last one where no column has the number.
    std::size_t column_at(std::vector<schema::column_descriptor> const& columns, std::size_t argument, bool by_name,
                          guarded_object const& of) const {
        if (!by_name) {
            auto const at = static_cast<std::size_t>(integer(argument) - 1);
            return at < columns.size() && !columns[at].dropped ? at : columns.size();
        }
        auto const found = std::ranges::find(columns, text(argument), &schema::column_descriptor::name);
        if (found != columns.end()) return static_cast<std::size_t>(found - columns.begin());
        throw error(errc::undefined_column,
                    "column \"" + std::string(text(argument)) + "\" of relation \"" + of.name + "\" does not exist");
    }

    // ---- roles ----

    schema::object_id role_named(std::string_view name) const {
        if (auto const* const found = catalog_.find_role(name)) return found->id;
        throw error(errc::undefined_object, "role \"" + std::string(name) + "\" does not exist");
    }

    /// `privileges` is a list of MEMBER and USAGE, each perhaps WITH ADMIN OPTION: whether any of them is there.
    nullable_datum has_role(schema::object_id who, schema::object_id role, std::string_view privileges) const {
        if (role == schema::database_owner_role) role = owner_of_database(catalog_, names().database);
        bool found = false;
        for (std::size_t at = 0; at <= privileges.size();) {
            std::size_t const end = std::min(privileges.find(',', at), privileges.size());
            std::string const one = boost::algorithm::trim_copy(std::string(privileges.substr(at, end - at)));
            at = end + 1;
            std::size_t const with = one.find(' ');
            std::string const word = boost::algorithm::to_upper_copy(one.substr(0, with));
            std::string const option = with == one.npos ? "" : boost::algorithm::to_upper_copy(one.substr(with + 1));
            bool const is_known = (word == "MEMBER" || word == "USAGE") &&
                                  (option.empty() || option == "WITH ADMIN OPTION" || option == "WITH GRANT OPTION");
            if (!is_known) throw error(errc::invalid_parameter_value, "unrecognized privilege type: \"" + one + "\"");
            found = found || (!option.empty()   ? administers(catalog_, who, role)
                              : word == "USAGE" ? acts_for(catalog_, who, role)
                                                : is_superuser(catalog_, who) || belongs_to(catalog_, who, role));
        }
        return boolean(found);
    }
};

}  // namespace phantomdb::sql
