/// @file Defines the privilege functions for languages, tablespaces and settings. Private to the library.
///
/// GRANT does not apply to these objects, so each has the privileges that PostgreSQL gives it by default.
#pragma once

#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/instance/system/call.hpp>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>

namespace phantomdb::sql {

class fixed_privileges : system_call {
public:
    explicit fixed_privileges(system_call const& call) : system_call(call) {}

    /// Returns nothing for a function of another family. The arguments are an optional role, the object and a list.
    std::optional<nullable_datum> answer(function_id which) const {
        function_signature const& called = signature_of(which);
        std::string_view const kind = called.name == "has_language_privilege"     ? "language"
                                      : called.name == "has_tablespace_privilege" ? "tablespace"
                                      : called.name == "has_parameter_privilege"  ? "parameter"
                                                                                  : "";
        if (kind.empty()) return std::nullopt;
        std::size_t const object = called.argument_count - 2U;
        bool const has_all = is_superuser(catalog_, object == 0 ? caller_.role() : role_argument(called));
        bool const exists = kind == "parameter" || find_object(kind, object, called.arguments[object] == type_id::text);
        bool const is_public = asks_without_grant_option(kind, text(object + 1)) && kind == "language";
        return exists ? boolean(has_all || is_public) : nullable_datum{};
    }

private:
    schema::object_id role_argument(function_signature const& called) const {
        if (called.arguments[0] == type_id::oid) return oid(0);
        if (text(0) == "public") return 0;
        if (auto const* const role = catalog_.find_role(text(0))) return role->id;
        throw error(errc::undefined_object, "role \"" + std::string(text(0)) + "\" does not exist");
    }

    /// Returns false for an unknown ID, and throws for an unknown name.
    bool find_object(std::string_view kind, std::size_t argument, bool is_name) const {
        struct object {
            std::string_view kind, name;
            schema::object_id id;
        };
        constexpr object objects[] = {{"language", "internal", 12},
                                      {"language", "c", 13},
                                      {"language", "sql", 14},
                                      {"language", "onnx", 9011},
                                      {"language", "trees", 9012},
                                      {"language", "plpgsql", 13563},
                                      {"tablespace", "pg_default", 1663},
                                      {"tablespace", "pg_global", 1664}};
        for (object const& each : objects) {
            if (each.kind == kind && (is_name ? each.name == text(argument) : each.id == oid(argument))) return true;
        }
        if (!is_name) return false;
        throw error(errc::undefined_object,
                    std::string(kind) + " \"" + std::string(text(argument)) + "\" does not exist");
    }

    static bool asks_without_grant_option(std::string_view kind, std::string_view list) {
        constexpr std::string_view option = " with grant option";
        bool found = false;
        for (std::size_t at = 0; at <= list.size();) {
            std::size_t const end = std::min(list.find(',', at), list.size());
            std::string const written = boost::algorithm::trim_copy(std::string(list.substr(at, end - at)));
            at = end + 1;
            std::string word = boost::algorithm::to_lower_copy(written);
            if (word.ends_with(option)) word.resize(word.size() - option.size());
            else found = true;
            bool const is_known = kind == "parameter" ? word == "set" || word == "alter system"
                                                      : word == (kind == "language" ? "usage" : "create");
            if (!is_known)
                throw error(errc::invalid_parameter_value, "unrecognized privilege type: \"" + written + "\"");
        }
        return found;
    }
};

}  // namespace phantomdb::sql
