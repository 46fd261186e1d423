#pragma once

#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/database.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/extensions.hpp>
#include <phantomdb/sql/define/materialized_view.hpp>
#include <phantomdb/sql/define/policy.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/define/text_search.hpp>
#include <phantomdb/sql/define/vain_statements.hpp>
#include <phantomdb/sql/dispatch/statement_table.hpp>
#include <phantomdb/sql/dispatch/statement_words.hpp>
#include <phantomdb/sql/dispatch/utility.hpp>
#include <phantomdb/sql/routine/invoke.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>

#include <type_traits>

namespace phantomdb::sql {

namespace {

/// Calls a function with those parts of the call that it takes.
template <auto Function>
std::string handle(statement_call const& call) {
    using function = decltype(Function);
    using parameters = std::span<nullable_datum const>;
    auto& [session, prepared, values, sink] = call;
    if constexpr (std::is_invocable_v<function, session_core&, ast>) {
        return Function(session, prepared.node());
    } else if constexpr (std::is_invocable_v<function, session_core&, ast, std::string_view>) {
        return Function(session, prepared.node(), prepared.text());
    } else if constexpr (std::is_invocable_v<function, session_core&, ast, result_sink&>) {
        return Function(session, prepared.node(), *sink);
    } else if constexpr (std::is_invocable_v<function, session_core&, prepared_statement const&>) {
        return Function(session, prepared);
    } else if constexpr (std::is_invocable_v<function, session_core&, prepared_statement const&, result_sink&>) {
        return Function(session, prepared, *sink);
    } else if constexpr (std::is_invocable_v<function, session_core&, prepared_statement const&, parameters>) {
        return Function(session, prepared, values);
    } else {
        return Function(session, prepared, values, *sink);
    }
}

std::string handle_query(statement_call const& call) {
    return run_query(call.session, call.prepared, call.parameters, *call.sink);
}

std::string refuse_statement(statement_call const& call) {
    throw error(errc::feature_not_supported, "this statement is not supported")
        .with_detail("It is " + statement_words(call.prepared.node().kind()) + ".");
}

constexpr bool no_snapshot = false;

/// The first entry that matches applies. Entries without a class are DDL.
constexpr statement_entry statement_table[] = {
    // Queries and transaction control. `run_statement` calls these handlers without a lookup.
    {"SelectStmt", "into", handle<ddl::create_table_as>},
    {"SelectStmt", "", handle_query, command_class::select, data_access::reads},
    {"InsertStmt", "", handle_query, command_class::insert, data_access::writes},
    {"UpdateStmt", "", handle_query, command_class::update, data_access::writes},
    {"MergeStmt", "", handle_query, command_class::update, data_access::writes},
    {"DeleteStmt", "", handle_query, command_class::erase, data_access::writes},
    {"TransactionStmt", "", handle<run_transaction_statement>, command_class::transaction, data_access::local,
     no_snapshot},

    // The session
    {"VariableSetStmt", "", handle<run_set>, command_class::other, data_access::local, no_snapshot},
    {"VariableShowStmt", "", handle<run_show>, command_class::other, data_access::local, no_snapshot},
    {"FetchStmt", "", handle<run_fetch>, command_class::other, data_access::local, no_snapshot},
    {"DeclareCursorStmt", "", handle<run_declare>, command_class::other, data_access::reads},
    {"ClosePortalStmt", "", handle<run_close>, command_class::other, data_access::local},
    {"ExecuteStmt", "", handle<run_execute>, command_class::other, data_access::reads},
    {"PrepareStmt", "", handle<run_prepare>, command_class::other, data_access::reads},
    {"DeallocateStmt", "", handle<run_deallocate>, command_class::other, data_access::local},
    {"ListenStmt", "", handle<run_listen>, command_class::other, data_access::local, no_snapshot},
    {"UnlistenStmt", "", handle<run_unlisten>, command_class::other, data_access::local, no_snapshot},
    {"NotifyStmt", "", handle<run_notify>, command_class::other, data_access::local, no_snapshot},
    {"DiscardStmt", "", handle<run_discard>, command_class::other, data_access::local},
    {"ConstraintsSetStmt", "", handle<run_constraints_set>, command_class::other, data_access::local, no_snapshot},

    // Data and maintenance
    {"CallStmt", "", handle<pl::run_call>, command_class::other, data_access::reads},
    {"DoStmt", "", handle<pl::run_do>, command_class::other, data_access::reads},
    {"ExplainStmt", "", handle<explain_for_values>, command_class::other, data_access::reads},
    {"CopyStmt", "from", handle<run_copy>, command_class::copy_from, data_access::writes},
    {"CopyStmt", "", handle<run_copy>, command_class::other, data_access::reads},
    {"LockStmt", "", handle<run_lock>, command_class::other, data_access::writes, no_snapshot},
    {"VacuumStmt", "", handle<run_vacuum>, command_class::other, data_access::writes},
    {"CheckPointStmt", "", handle<run_checkpoint>, command_class::other, data_access::local, no_snapshot},
    {"TruncateStmt", "", handle<ddl::truncate>, command_class::truncate},
    {"ReindexStmt", "", handle<ddl::reindex>, command_class::other},
    {"ClusterStmt", "", handle<ddl::cluster_table>},

    // Stored settings
    {"AlterSystemStmt", "", handle<run_alter_system>, command_class::stored_setting, data_access::local},
    {"AlterRoleSetStmt", "", handle<run_alter_stored_setting>, command_class::stored_setting, data_access::writes},
    {"AlterDatabaseSetStmt", "", handle<run_alter_stored_setting>, command_class::stored_setting, data_access::writes},

    // Roles and privileges
    {"CreateRoleStmt", "", handle<ddl::create_role>, command_class::privileges},
    {"AlterRoleStmt", "", handle<ddl::alter_role>, command_class::privileges},
    {"RenameStmt", "OBJECT_ROLE", handle<ddl::rename>, command_class::privileges},
    {"DropRoleStmt", "", handle<ddl::drop_role>, command_class::privileges},
    {"GrantRoleStmt", "", handle<ddl::grant_role>, command_class::privileges},
    {"GrantStmt", "", handle<ddl::grant_privileges>, command_class::privileges},
    {"AlterDefaultPrivilegesStmt", "", handle<ddl::alter_default_privileges>, command_class::privileges},
    {"AlterOwnerStmt", "OBJECT_LARGEOBJECT", handle<ddl::alter_large_object>, command_class::privileges},
    {"ReassignOwnedStmt", "", handle<ddl::reassign_owned>, command_class::privileges},
    {"DropOwnedStmt", "", handle<ddl::drop_owned>, command_class::privileges},
    {"CreatePolicyStmt", "", handle<ddl::define_policy>, command_class::privileges},
    {"AlterPolicyStmt", "", handle<ddl::define_policy>, command_class::privileges},
    {"RenameStmt", "OBJECT_POLICY", handle<ddl::define_policy>, command_class::privileges},
    {"DropStmt", "OBJECT_POLICY", handle<ddl::define_policy>, command_class::privileges},
    {"CommentStmt", "OBJECT_POLICY", handle<ddl::define_policy>},

    // Types
    {"CreateEnumStmt", "", handle<ddl::create_enum>},
    {"AlterEnumStmt", "", handle<ddl::alter_enum>},
    {"CreateRangeStmt", "", handle<ddl::create_range>},
    {"CreateDomainStmt", "", handle<ddl::create_domain>},
    {"AlterDomainStmt", "", handle<ddl::alter_domain>},
    {"CompositeTypeStmt", "", handle<ddl::define_composite>},
    {"AlterTableStmt", "OBJECT_TYPE", handle<ddl::define_composite>},
    {"RenameStmt", "OBJECT_ATTRIBUTE", handle<ddl::define_composite>},

    // Relations, schemas and databases
    {"CreateStmt", "", handle<ddl::create_table>},
    {"CreateTableAsStmt", "execute", handle<create_table_as_execute>, command_class::ddl, data_access::writes},
    {"CreateTableAsStmt", "OBJECT_MATVIEW", handle<ddl::create_materialized_view>},
    {"CreateTableAsStmt", "", handle<ddl::create_table_as>},
    {"RefreshMatViewStmt", "", handle<ddl::refresh_materialized_view>},
    {"AlterTableStmt", "", handle<ddl::alter_table>},
    {"IndexStmt", "", handle<ddl::create_index>},
    {"ViewStmt", "", handle<ddl::create_view>},
    {"CreateSeqStmt", "", handle<ddl::create_sequence>},
    {"AlterSeqStmt", "", handle<ddl::alter_sequence>},
    {"CreateSchemaStmt", "", handle<ddl::create_schema>},
    {"CreatedbStmt", "", handle<ddl::create_database>},
    {"AlterDatabaseStmt", "", handle<ddl::alter_database>},
    {"DropdbStmt", "", handle<ddl::drop_database>},

    // Routines, operators and triggers
    {"CreateFunctionStmt", "", handle<ddl::create_routine>},
    {"DefineStmt", "OBJECT_AGGREGATE", handle<ddl::create_aggregate>},
    {"AlterFunctionStmt", "", handle<ddl::define_routine>},
    {"RenameStmt", "routine", handle<ddl::define_routine>},
    {"AlterObjectSchemaStmt", "routine", handle<ddl::define_routine>},
    {"AlterOwnerStmt", "routine", handle<ddl::define_routine>, command_class::privileges},
    {"CommentStmt", "routine", handle<ddl::define_routine>},
    {"DropStmt", "routine", handle<ddl::define_routine>},
    {"DefineStmt", "OBJECT_OPERATOR", handle<ddl::define_operator>},
    {"AlterOperatorStmt", "", handle<ddl::define_operator>},
    {"AlterObjectSchemaStmt", "OBJECT_OPERATOR", handle<ddl::define_operator>},
    {"AlterOwnerStmt", "OBJECT_OPERATOR", handle<ddl::define_operator>, command_class::privileges},
    {"CommentStmt", "OBJECT_OPERATOR", handle<ddl::define_operator>},
    {"DropStmt", "OBJECT_OPERATOR", handle<ddl::define_operator>},
    {"CreateCastStmt", "", handle<ddl::define_cast>},
    {"CommentStmt", "OBJECT_CAST", handle<ddl::define_cast>},
    {"DropStmt", "OBJECT_CAST", handle<ddl::define_cast>},
    {"CreateTrigStmt", "", handle<ddl::define_trigger>},
    {"RenameStmt", "OBJECT_TRIGGER", handle<ddl::define_trigger>},
    {"CommentStmt", "OBJECT_TRIGGER", handle<ddl::define_trigger>},
    {"DropStmt", "OBJECT_TRIGGER", handle<ddl::define_trigger>},
    {"AlterOwnerStmt", "OBJECT_LANGUAGE", handle<ddl::alter_language_owner>, command_class::privileges},

    // Collations, extensions and statistics objects
    {"DefineStmt", "OBJECT_COLLATION", handle<define_collation>},
    {"AlterOwnerStmt", "OBJECT_COLLATION", handle<define_collation>, command_class::privileges},
    {"DropStmt", "OBJECT_COLLATION", handle<define_collation>},
    {"CreateExtensionStmt", "", handle<ddl::define_extension>},
    {"AlterExtensionStmt", "", handle<ddl::define_extension>},
    {"AlterObjectSchemaStmt", "OBJECT_EXTENSION", handle<ddl::define_extension>},
    {"CommentStmt", "OBJECT_EXTENSION", handle<ddl::define_extension>},
    {"DropStmt", "OBJECT_EXTENSION", handle<ddl::define_extension>},
    {"CreateStatsStmt", "", handle<ddl::define_statistics>},
    {"AlterStatsStmt", "", handle<ddl::define_statistics>},
    {"RenameStmt", "OBJECT_STATISTIC_EXT", handle<ddl::define_statistics>},
    {"AlterObjectSchemaStmt", "OBJECT_STATISTIC_EXT", handle<ddl::define_statistics>},
    {"AlterOwnerStmt", "OBJECT_STATISTIC_EXT", handle<ddl::define_statistics>, command_class::privileges},
    {"CommentStmt", "OBJECT_STATISTIC_EXT", handle<ddl::define_statistics>},
    {"DropStmt", "OBJECT_STATISTIC_EXT", handle<ddl::define_statistics>},

    // Text search
    {"DefineStmt", "text search", handle<ddl::define_text_search>},
    {"AlterTSDictionaryStmt", "", handle<ddl::define_text_search>},
    {"AlterTSConfigurationStmt", "", handle<ddl::define_text_search>},
    {"RenameStmt", "text search", handle<ddl::define_text_search>},
    {"AlterObjectSchemaStmt", "text search", handle<ddl::define_text_search>},
    {"AlterOwnerStmt", "text search", handle<ddl::define_text_search>, command_class::privileges},
    {"CommentStmt", "text search", handle<ddl::define_text_search>},
    {"DropStmt", "text search", handle<ddl::define_text_search>},

    // Publications and subscriptions
    {"CreatePublicationStmt", "", handle<ddl::define_replication>},
    {"AlterPublicationStmt", "", handle<ddl::define_replication>},
    {"RenameStmt", "OBJECT_PUBLICATION", handle<ddl::define_replication>},
    {"AlterOwnerStmt", "OBJECT_PUBLICATION", handle<ddl::define_replication>, command_class::privileges},
    {"DropStmt", "OBJECT_PUBLICATION", handle<ddl::define_replication>},
    {"CreateSubscriptionStmt", "", handle<ddl::define_replication>},
    {"AlterSubscriptionStmt", "", handle<ddl::define_replication>},
    {"RenameStmt", "OBJECT_SUBSCRIPTION", handle<ddl::define_replication>},
    {"AlterOwnerStmt", "OBJECT_SUBSCRIPTION", handle<ddl::define_replication>, command_class::privileges},
    {"DropSubscriptionStmt", "", handle<ddl::define_replication>},

    // The generic statements, for all other kinds of object
    {"RenameStmt", "", handle<ddl::rename>},
    {"AlterObjectSchemaStmt", "", handle<ddl::change_schema>},
    {"AlterOwnerStmt", "", handle<ddl::alter_owner>, command_class::privileges},
    {"CommentStmt", "", handle<ddl::comment_on>},
    {"DropStmt", "", handle<ddl::drop>},
};

constexpr statement_entry unsupported_statement{"", "", refuse_statement};

bool has_form(ast statement, std::string_view form) {
    if (form == "into") return statement.has("intoClause");
    if (form == "from") return statement.flag("is_from");
    if (form == "execute") return statement["query"].is("ExecuteStmt");
    if (form == "routine") return ddl::is_routine_type(ddl::object_type_of(statement));
    if (form == "text search") return ddl::is_text_search_type(ddl::object_type_of(statement));
    return ddl::object_type_of(statement) == form;
}

}  // namespace

statement_entry const& entry_of(ast statement) {
    for (statement_entry const& entry : statement_table) {
        if (statement.is(entry.node) && (entry.form.empty() || has_form(statement, entry.form))) return entry;
    }
    return unsupported_statement;
}

command_class class_of(ast statement) { return entry_of(statement).group; }

std::string run_entry(statement_entry const& entry, statement_call const& call) {
    session_core& session = call.session;
    if (entry.access == data_access::reads && allows_stale_groups(session)) see_stale_catalog(session);
    else if (entry.access != data_access::local)
        session.see_group(session.routing().serves && !session.modes.read_only && entry.access != data_access::reads);
    if (entry.access != data_access::ddl) return entry.handler(call);
    return run_schema_change(session, call.prepared.node(), [&] { return entry.handler(call); });
}

std::string run_utility(session_core& session, prepared_statement const& prepared,
                        std::span<nullable_datum const> parameters, result_sink& sink) {
    return run_entry(entry_of(prepared.node()), {session, prepared, parameters, &sink});
}

std::string run_schema_change(session_context& session, ast statement, function_ref<std::string()> change) {
    bool const is_element = session.output.kept_notices != nullptr;  // of CREATE SCHEMA
    auto tag = ddl::until_settled(session, [&] {
        auto const before = session.context().catalog;
        session.current.statement_ran = true;
        ddl::check_materialized_targets(session, statement);
        std::string result = change();
        if (!is_element) ddl::preserve_stored_meanings(session, before, statement);
        return result;
    });
    return std::move(tag).value_or("");
}

void ddl::run_schema_element(session_context& session, prepared_statement const& element) {
    ast const node = element.node();
    run_schema_change(session, node, [&] { return entry_of(node).handler({session.core(), element, {}, nullptr}); });
}

}  // namespace phantomdb::sql
