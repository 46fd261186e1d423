/// @file Implements the DDL that text search configurations and dictionaries have in common.
///
/// Stored expressions contain the definitions of the configurations that they use. ALTER therefore binds them again, and
/// rebuilds their indexes.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/functions/text_search/snowball.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/index_configurations.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/index_functions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/text_search.hpp>

namespace phantomdb::sql::ddl {

namespace {

/// Updates the stored code of a database after the change of a configuration or dictionary.
class text_search_refresh {
public:
    /// The session's catalog has the change, and `before` does not.
    text_search_refresh(session_context& session, schema::catalog const& before) : session_(session), before_(before) {
        auto const compare_forms = [&](auto const& objects) {
            for (auto const& entry : objects) {
                std::string form = text_search::portable_form(&before, entry.first);
                if (form == text_search::portable_form(&session.catalog(), entry.first)) continue;
                outdated_.insert(std::move(form));
                names_.insert(entry.second->name);
            }
        };
        compare_forms(before.all<schema::ts_configuration_descriptor>());
        compare_forms(before.all<schema::ts_dictionary_descriptor>());
    }

    void run() {
        auto const is_here = [&](auto const& object) {
            return before_.schema(object->schema)->database == session_.database;
        };
        for (auto const& [id, type] : before_.types()) {
            if (is_here(type) && type->domain && has_outdated(type->domain->checks)) refresh_domain(*type);
        }
        for (auto const& [id, table] : before_.tables()) {
            if (is_here(table)) refresh_table(*table);
        }
    }

private:
    /// Another object may have the same definition, so such code is not always outdated.
    bool may_be_outdated(schema::expression_code const& code) const {
        return std::ranges::any_of(text_search::configurations_in(code),
                                   [&](auto const& form) { return outdated_.contains(form); });
    }
    bool may_be_outdated(schema::table_descriptor const& table, schema::index_descriptor const& index) const {
        return std::ranges::any_of(configurations_of(index),
                                   [&](auto const& form) { return outdated_.contains(form); }) ||
               (index.needs_session() && index_functions_mention(before_, session_.database, table, index, names_));
    }
    template <class Parts>
    bool has_outdated(Parts const& parts) const {
        return std::ranges::any_of(parts, [&](auto const& part) { return may_be_outdated(part.code); });
    }

    void refresh_domain(schema::type_descriptor type) {
        for (auto& check : type.domain->checks)
            check.code = code_over_value(session_, check.expression, type.domain->value.type);
        session_.edit().put(std::move(type));
        session_.finish_edit();
    }

    void refresh_table(schema::table_descriptor const& table) {
        std::vector<std::size_t> indexes;
        for (std::size_t i = 0; i < table.indexes.size(); ++i) {
            if (may_be_outdated(table, table.indexes[i])) indexes.push_back(i);
        }
        if (indexes.empty() && !has_outdated(table.columns) && !has_outdated(table.checks)) return;
        session_.edit();
        session_.lock_for_definition(table.id);
        session_.edit().put(
            *session_.edit().now().table(table.id));  // Finishing the edit writes the code of its rules.
        for (std::size_t const i : indexes) bind_indexes(session_, table.id, table.indexes[i].id);
        session_.finish_edit();
        auto const current = session_.catalog().table(table.id);
        for (std::size_t const i : indexes) {
            erase_all(session_, current->indexes[i].id);
            fill_index(session_, *current, i, false);
        }
    }

    session_context& session_;
    schema::catalog const& before_;
    std::set<std::string> outdated_, names_;  ///< The earlier portable forms of the changed objects, and their names.
};

/// Runs one statement about a configuration or a dictionary.
template <class Descriptor>
class text_search_statement {
public:
    text_search_statement(session_context& session, ast node) : session_(session), node_(node) {}

    std::string run() {
        std::string const kind = is_configuration ? " TEXT SEARCH CONFIGURATION" : " TEXT SEARCH DICTIONARY";
        session_.edit();
        if (node_.is("DefineStmt")) {
            create();
            return "CREATE" + kind;
        }
        if (node_.is("DropStmt")) {
            remove();
            return "DROP" + kind;
        }
        if (node_.has("object")) alter_head();
        else alter_definition();
        return node_.is("CommentStmt") ? "COMMENT" : "ALTER" + kind;
    }

private:
    static constexpr bool is_configuration = std::is_same_v<Descriptor, schema::ts_configuration_descriptor>;

    schema::catalog const& now() const { return session_.edit().now(); }
    static std::string word() { return std::string(Descriptor::terms.word); }
    bool is_name_taken(Descriptor const& entry) const {
        return schema::holder_of(now(), *schema::names_of(entry).begin()) != 0;
    }

    void place(Descriptor& entry, written_name const& name) const {
        auto const& home = schema_for(session_, name, {});
        refuse_system_objects(home.id, home.name);
        entry.schema = home.id;
        entry.name = name.name;
    }

    Descriptor owned(ast_list parts) const {
        written_name const name = name_of(parts);
        auto const id = text_search_object(
            session_.names(), is_configuration ? type_id::regconfig : type_id::regdictionary, name.schema, name.name);
        auto const entry = now().template get<Descriptor>(id);
        if (!entry) {
            throw error(errc::feature_not_supported, "built-in " + word() + " \"" + name.name + "\" cannot be changed")
                .with_hint("Create a " + word() + " of your own, and change that.");
        }
        if (!node_.is("DropStmt") ||
            !owns(now(), session_.role, guarded_object_of(now(), *now().schema(entry->schema))))
            require_owner(now(), session_.role, guarded_object_of(now(), *entry));
        return *entry;
    }

    void create() {
        Descriptor entry;
        place(entry, name_of(node_.list("defnames")));
        apply_text_search_clauses(session_, entry, node_);
        // These statements have no IF NOT EXISTS, so migrations catch the code that PostgreSQL's catalog index raises.
        if (is_name_taken(entry))
            throw error(errc::unique_violation, word() + " \"" + entry.name + "\" already exists");
        entry.id = session_.new_id();
        entry.access.owner = session_.role;
        session_.edit().put(std::move(entry));
    }

    void remove() {
        dropping plan(session_);
        for (ast const object : node_.list("objects")) {
            try {
                plan.target(whole_object(Descriptor::kind, owned(object.list("items")).id));
            } catch (error const& failure) {
                bool const is_missing =
                    failure.code == errc::undefined_object || failure.code == errc::invalid_schema_name;
                if (!is_missing || !node_.flag("missing_ok")) throw;
                session_.note(severity::notice, {}, failure.message + ", skipping");
            }
        }
        plan.execute(node_.text("behavior") == "DROP_CASCADE");
    }

    void alter_head() {
        Descriptor entry = owned(node_["object"].list("items"));
        if (node_.is("AlterOwnerStmt"))
            return give_if_allowed(session_, guarded_object_of(now(), entry), role_of(session_, node_["newowner"])->id);
        if (node_.is("CommentStmt")) {
            entry.comment = node_.text("comment");
            return session_.edit().put(std::move(entry));
        }
        written_name name{now().schema(entry.schema)->name, entry.name, -1, {}};
        if (node_.is("RenameStmt")) name.name = node_.text("newname");
        else if (name.schema != node_.text("newschema")) name.schema = node_.text("newschema");
        else return;
        place(entry, name);
        if (is_name_taken(entry))
            throw error(errc::duplicate_object,
                        word() + " \"" + name.name + "\" already exists in schema \"" + name.schema + "\"");
        session_.edit().put(std::move(entry));
    }

    void alter_definition() {
        auto const before = session_.context().catalog;
        Descriptor entry = owned(node_.list(is_configuration ? "cfgname" : "dictname"));
        apply_text_search_clauses(session_, entry, node_);
        session_.edit().put(std::move(entry));
        session_.finish_edit();
        text_search_refresh(session_, *before).run();
    }

    session_context& session_;
    ast node_;
};

}  // namespace

std::string define_text_search(session_context& session, ast node) {
    if (node.is("AlterTSConfigurationStmt") || object_type_of(node) == "OBJECT_TSCONFIGURATION")
        return text_search_statement<schema::ts_configuration_descriptor>(session, node).run();
    return text_search_statement<schema::ts_dictionary_descriptor>(session, node).run();
}

std::string qualified_configuration(session_context& session, std::string_view written) {
    object_names const& objects = *session.settings.active().formats.names;
    try {
        schema::catalog const& catalog = *objects.find_catalog();
        auto const entry = text_search::configuration_with_id(
            &catalog, text_search_object(session.names_in(catalog), type_id::regconfig, written));
        return quote_name(catalog.schema(entry->schema)->name) + "." + quote_name(entry->name);
    } catch (error const& failure) {
        if (failure.code != errc::undefined_object && failure.code != errc::invalid_schema_name) throw;
        throw error(errc::invalid_parameter_value,
                    "invalid value for parameter \"default_text_search_config\": \"" + std::string(written) + "\"");
    }
}

}  // namespace phantomdb::sql::ddl
