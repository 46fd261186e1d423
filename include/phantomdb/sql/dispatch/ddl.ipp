#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/database.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/extensions.hpp>
#include <phantomdb/sql/define/materialized_view.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/define/vain_statements.hpp>

namespace phantomdb::sql::ddl {

namespace {

std::optional<std::string> define(session_core& session, prepared_statement const& prepared,
                                  std::span<nullable_datum const> parameters) {
    ast node = prepared.node();
    std::string_view text = prepared.text(), kind = node.kind();
    session.statement_ran = true;
    if (auto tag = define_replication(session, node, text)) return tag;
    check_materialized_targets(session, node);
    if (kind == "RefreshMatViewStmt") return refresh_materialized_view(session, node, text);
    if (kind == "CreateTableAsStmt" && node.text("objtype") == "OBJECT_MATVIEW")
        return create_materialized_view(session, prepared);
    if (auto tag = define_statistics(session, node, text)) return tag;
    if (auto tag = define_collation(session, node, text)) return tag;
    if (auto tag = define_composite(session, node, text)) return tag;
    if (auto tag = run_vain_statement(session, node, text)) return tag;
    if (auto tag = define_extension(session, node)) return tag;
    if (auto tag = define_routine(session, prepared)) return tag;
    if (auto tag = define_operator(session, node, text)) return tag;
    if (auto tag = define_trigger(session, node, text)) return tag;
    if (kind == "CreateStmt") return create_table(session, node, text);
    if (kind == "CreateTableAsStmt" || kind == "SelectStmt") return create_table_as(session, prepared, parameters);
    if (kind == "IndexStmt") return create_index(session, node, text);
    if (kind == "ReindexStmt") return reindex(session, node, text);
    if (kind == "AlterTableStmt") return alter_table(session, node, text);
    if (kind == "RenameStmt") return rename(session, node, text);
    if (kind == "AlterObjectSchemaStmt") return change_schema(session, node, text);
    if (kind == "DropStmt") return drop(session, node, text);
    if (kind == "TruncateStmt") return truncate(session, node, text);
    if (kind == "ViewStmt") return create_view(session, prepared);
    if (kind == "CreateSchemaStmt") return create_schema(session, prepared);
    if (kind == "CreateSeqStmt") return create_sequence(session, node, text);
    if (kind == "AlterSeqStmt") return alter_sequence(session, node, text);
    if (kind == "CreateEnumStmt") return create_enum(session, node, text);
    if (kind == "CreateRangeStmt") return create_range(session, node, text);
    if (kind == "AlterEnumStmt") return alter_enum(session, node);
    if (kind == "CreateDomainStmt") return create_domain(session, node, text);
    if (kind == "AlterDomainStmt") return alter_domain(session, node, text);
    if (kind == "CreatedbStmt") return create_database(session, node, text);
    if (kind == "AlterDatabaseStmt") return alter_database(session, node, text);
    if (kind == "DropdbStmt") return drop_database(session, node);
    if (kind == "CommentStmt") return comment_on(session, node, text);
    if (kind == "CreateRoleStmt") return create_role(session, node, text);
    if (kind == "AlterRoleStmt") return alter_role(session, node, text);
    if (kind == "DropRoleStmt") return drop_role(session, node);
    if (kind == "GrantRoleStmt") return grant_role(session, node);
    if (kind == "GrantStmt") return grant_privileges(session, node, text);
    if (kind == "AlterDefaultPrivilegesStmt") return alter_default_privileges(session, node);
    if (kind == "AlterOwnerStmt") return alter_owner(session, node);
    if (kind == "ReassignOwnedStmt") return reassign_owned(session, node);
    if (kind == "DropOwnedStmt") return drop_owned(session, node);
    return std::nullopt;
}

}  // namespace

std::optional<std::string> run(session_core& session, prepared_statement const& prepared,
                               std::span<nullable_datum const> parameters) {
    bool const is_element = session.kept_notices != nullptr;  // of CREATE SCHEMA
    return until_settled(session, [&] {
        shared_catalog const before = session.context().catalog;
        auto tag = define(session, prepared, parameters);
        if (tag && !is_element) preserve_stored_meanings(session, before, prepared.node());
        return tag;
    });
}

std::string_view object_word(std::string_view type) {
    if (type == "OBJECT_TABLE") return "TABLE";
    if (type == "OBJECT_INDEX") return "INDEX";
    if (type == "OBJECT_VIEW") return "VIEW";
    if (type == "OBJECT_MATVIEW") return "MATERIALIZED VIEW";
    if (type == "OBJECT_SEQUENCE") return "SEQUENCE";
    if (type == "OBJECT_SCHEMA") return "SCHEMA";
    if (type == "OBJECT_DATABASE") return "DATABASE";
    if (type == "OBJECT_COLUMN") return "COLUMN";
    if (type == "OBJECT_TYPE") return "TYPE";
    if (type == "OBJECT_DOMAIN") return "DOMAIN";
    if (type == "OBJECT_STATISTIC_EXT") return "STATISTICS";
    return "OBJECT";
}

}  // namespace phantomdb::sql::ddl
