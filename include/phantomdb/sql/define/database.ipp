/// @file Implements CREATE, ALTER and DROP DATABASE.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/define/database.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/large_objects/store.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/sagas/service.hpp>

#include <algorithm>
#include <chrono>
#include <thread>

namespace phantomdb::sql::ddl {

namespace {

void refuse_block(session_context& session, std::string_view what) {
    if (session.current.block != block_state::block) return;
    throw error(errc::active_sql_transaction, std::string(what) + " cannot run inside a transaction block");
}

std::string text_of(ast argument) {
    if (argument.is("TypeName")) return std::string(argument.names("names").back());
    if (argument.is("List")) return std::string(argument.list("items").front().text("sval"));
    return std::string(argument.text("sval"));
}

/// Waits for the sessions of a database to end, but not for ever; `force` ends them. One whose client has just left may still be
/// dropping its temporary tables.
void await_sessions_of(session_context& session, std::string const& database, bool force) {
    constexpr auto pause = std::chrono::milliseconds(5);
    int const most_pauses = force ? 1000 : 200;
    for (int i = 0; i < most_pauses; ++i) {
        {
            std::lock_guard const hold(session.shared.sessions_mutex);
            bool any = false;
            for (auto const& [number, activity] : session.shared.sessions) {
                if (activity.database != database || activity.is_worker) continue;
                any = true;
                if (force && i == 0) activity.core->interrupt(mvcc::interrupt_reason::shutdown);
            }
            if (!any) return;
        }
        check_cancelled();
        std::this_thread::sleep_for(pause);
    }
}

/// The options that CREATE and ALTER DATABASE share; false for any other.
bool set_database_option(schema::database_descriptor& database, ast option, std::string_view text) {
    std::string_view const what = option.text("defname");
    bool const is_default = !option.has("arg");
    if (what == "is_template") {
        database.is_template = !is_default && option_flag(option);
    } else if (what == "allow_connections") {
        database.allows_connections = is_default || option_flag(option);
    } else if (what == "connection_limit") {
        if (!is_default && !option["arg"].is("Integer"))
            throw error(errc::syntax_error, "connection_limit requires an integer value");
        std::int64_t const limit = is_default ? -1 : integer_constant(option, text);
        if (limit < -1)
            throw error(errc::invalid_parameter_value, "invalid connection limit: " + std::to_string(limit));
        database.connection_limit = static_cast<std::int32_t>(limit);
    } else if (what == "tablespace") {
        refuse_tablespace(text_of(option["arg"]));
    } else {
        return false;
    }
    return true;
}

error unknown_database_option(ast option, std::string_view text) {
    return error(errc::syntax_error, "option \"" + std::string(option.text("defname")) + "\" not recognized")
        .at(character_position(text, option.location()));
}

/// Null for template0, which has no record.
std::shared_ptr<schema::database_descriptor const> template_named(session_context& session, std::string const& name) {
    schema::catalog const& now = session.catalog();
    auto const* const model = now.find_database(name);
    if (name == "template0") return nullptr;  // even if a database has taken the name: restores trust it to be empty
    if (!model) throw error(errc::invalid_catalog_name, "template database \"" + name + "\" does not exist");
    if (!model->is_template && !acts_for(now, session.role, guarded_object_of(now, *model).owner))
        throw error(errc::insufficient_privilege, "permission denied to copy database \"" + name + "\"");
    return now.database(model->id);
}

/// Indexes and rules of the template were made with its collation, so only a template without them can take another.
void require_template_collation(schema::catalog const& now, schema::database_descriptor const& model,
                                schema::collation_descriptor const& wanted) {
    auto const& given = model.collation;
    if (given.is_bytewise() && wanted.is_bytewise()) return;
    if (given.of_icu == wanted.of_icu && given.icu_locale() == wanted.icu_locale()) return;
    auto const is_of_model = [&](auto const& entry) { return now.schema(entry.second->schema)->database == model.id; };
    if (std::ranges::none_of(now.tables(), is_of_model) && std::ranges::none_of(now.types(), is_of_model)) return;
    throw error(errc::invalid_parameter_value, "new collation (" + wanted.locale +
                                                   ") is incompatible with the collation of the template database (" +
                                                   (given.locale.empty() ? "C" : given.locale) + ")")
        .with_hint("Use the same collation as in the template database, or use template0 as template.");
}

void add_empty_database(session_context& session, schema::database_descriptor database) {
    schema::schema_descriptor home;
    home.id = session.new_id();
    home.database = database.id;
    home.name = "public";
    home.access = schema::access_of_public_schema();
    home.comment = schema::comment_of_public_schema;
    session.edit().put(std::move(database));
    session.edit().put(std::move(home));
}

}  // namespace

std::string create_database(session_context& session, ast node, std::string_view text) {
    refuse_block(session, "CREATE DATABASE");
    std::string name(node.text("dbname"));
    schema::database_descriptor database;
    database.name = name;
    schema::catalog_edit& edit = session.edit();
    schema::object_id new_owner = session.role;
    std::string template_name = "template1";
    bool says_locale = false;
    for (ast option : node.list("options")) {
        if (set_database_option(database, option, text)) continue;
        std::string_view what = option.text("defname");
        std::string value = text_of(option["arg"]);
        if (what == "encoding") {
            std::string upper = value;
            for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
            constexpr std::int64_t by_default = -1, utf8 = 6;
            std::int64_t const number = value.empty() ? integer_constant(option, text) : utf8;
            if (value.empty()) value = std::to_string(number);
            bool const is_utf8 = upper.empty() || upper == "UTF8" || upper == "UTF-8" || upper == "UNICODE";
            if (!is_utf8 || (number != utf8 && number != by_default)) {
                throw error(errc::feature_not_supported, "encoding \"" + value + "\" is not supported")
                    .with_hint("Use UTF8.");
            }
        } else if (what == "owner") {
            auto const* const owner = edit.now().find_role(value);
            if (!owner) throw error(errc::undefined_object, "role \"" + value + "\" does not exist");
            new_owner = owner->id;
        } else if (what == "template") {
            if (!value.empty()) template_name = value;
        } else if (what == "locale" || what == "lc_collate" || what == "icu_locale") {
            says_locale = true;  // read together, below
        } else if (what == "strategy") {
            if (value != "wal_log" && value != "file_copy") {
                throw error(errc::invalid_parameter_value, "invalid create database strategy \"" + value + "\"")
                    .with_hint("Valid strategies are \"wal_log\", and \"file_copy\".");
            }
        } else if (what == "locale_provider") {
            if (value != "libc" && value != "icu") {
                throw error(errc::invalid_object_definition, "unrecognized locale provider: " + value);
            }
        } else if (what == "lc_ctype") {
            bool const is_special = value.starts_with("tr") || value.starts_with("az") || value.starts_with("lt");
            if (!is_special) continue;
            session.note(severity::warning, errc::warning,
                         "letters change their case as Unicode says, not as locale \"" + value + "\" does");
        } else if (what == "oid") {
            note_no_effect(session, "OID");
        } else if (what != "collation_version") {
            throw unknown_database_option(option, text);
        }
    }
    database.collation = database_collation(session, node.list("options"));
    require_creating_databases(session, "permission denied to create database");
    require_membership(session, new_owner);
    database.owner = edit.now().role(new_owner)->name;
    auto const model = template_named(session, template_name);
    if (model && says_locale) require_template_collation(edit.now(), *model, database.collation);
    if (model && !says_locale) database.collation = model->collation;
    if (name == "template0" || edit.now().find_database(name))
        throw error(errc::duplicate_database, "database \"" + name + "\" already exists");
    database.id = session.new_id();
    if (model) copy_database(session, *model, std::move(database));
    else add_empty_database(session, std::move(database));
    return "CREATE DATABASE";
}

std::string alter_database(session_context& session, ast node, std::string_view text) {
    std::string const name(node.text("dbname"));
    auto const* const found = session.edit().now().find_database(name);
    if (!found) throw error(errc::invalid_catalog_name, "database \"" + name + "\" does not exist");
    schema::database_descriptor next = *found;
    for (ast option : node.list("options")) {
        if (!set_database_option(next, option, text)) throw unknown_database_option(option, text);
    }
    require_database_owner(session, *found);
    if (found->allows_connections && !next.allows_connections && next.id == session.database)
        throw error(errc::invalid_parameter_value, "cannot disallow connections for current database");
    session.edit().put(std::move(next));
    return "ALTER DATABASE";
}

std::string drop_database(session_context& session, ast node) {
    refuse_block(session, "DROP DATABASE");
    std::string name(node.text("dbname"));
    schema::catalog_edit& edit = session.edit();
    auto const* found = edit.now().find_database(name);
    if (!found) {
        if (!node.flag("missing_ok"))
            throw error(errc::invalid_catalog_name, "database \"" + name + "\" does not exist");
        session.note(severity::notice, sqlstate{"00000"}, "database \"" + name + "\" does not exist, skipping");
        return "DROP DATABASE";
    }
    schema::object_id id = found->id;
    require_database_owner(session, *found);
    if (found->is_template) throw error(errc::wrong_object_type, "cannot drop a template database");
    if (id == session.database) throw error(errc::object_in_use, "cannot drop the currently open database");
    require_no_subscriptions(*found);
    auto const held =
        std::ranges::count(mvcc::held_labels(session.shared.shard->view()), id, &mvcc::held_label::database);
    if (held > 0) {
        throw error(errc::object_in_use, "database \"" + name + "\" is being used by prepared transactions")
            .with_detail(held == 1
                             ? "There is 1 prepared transaction using the database."
                             : "There are " + std::to_string(held) + " prepared transactions using the database.");
    }
    auto const is_force = [](ast option) { return option.text("defname") == "force"; };
    bool const force = std::ranges::any_of(node.list("options"), is_force);
    await_sessions_of(session, name, force);
    {
        std::lock_guard hold(session.shared.sessions_mutex);
        std::size_t others = 0;
        for (auto const& [number, activity] : session.shared.sessions)
            others += activity.database == name && !activity.is_worker;
        if (others > 0) {
            throw error(errc::object_in_use, "database \"" + name + "\" is being accessed by other users")
                .with_detail(others == 1
                                 ? "There is 1 other session using the database."
                                 : "There are " + std::to_string(others) + " other sessions using the database.");
        }
    }
    drop_sagas_of_database(session, id, force);
    large_object_store(session, id).erase_all();
    dropping plan(session);
    plan.be_quiet();
    for (auto const& [schema_id, one] : edit.now().schemas()) {
        if (one->database == id) plan.target({object_kind::schema, schema_id, {}});
    }
    plan.execute(true);
    forget_default_privileges(session, id);
    edit.erase(schema::record_kind::database, id);
    return "DROP DATABASE";
}

}  // namespace phantomdb::sql::ddl
