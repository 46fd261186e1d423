/// @file Defines ALTER TABLE: the order of its subcommands, and its forms for views, sequences and indexes.
#include <phantomdb/sql/define/alter_passes.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/policy.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::ddl {

void table_alteration::run(ast_list commands) {
    auto passes = commands_by_pass(commands);
    std::vector<ast> const& type_changes = passes[alter_pass::change_type];
    std::vector<ast> postponed_drops;
    for (ast command : passes[alter_pass::drop]) {
        if (!is_drop_of_using_input(command, type_changes)) {
            run_command(command);
            continue;
        }
        refuse_breaking_inheritance(session_, id_, command, only_);
        drop_dependents_of_column(std::string(command.text("name")), command.text("behavior") == "DROP_CASCADE");
        session_.finish_edit();
        postponed_drops.push_back(command);
    }
    run_type_changes(type_changes);
    for (ast command : postponed_drops) run_command(command);
    for (auto pass = passes.upper_bound(alter_pass::change_type); pass != passes.end(); ++pass) {
        for (ast command : pass->second) {
            if (pass_of(command) == alter_pass::change_type) run_type_changes({command});
            else run_command(command);
        }
        fill_new_columns();
    }
}

void table_alteration::run_command(ast command) {
    refuse_breaking_inheritance(session_, id_, command, only_);
    std::vector<schema::object_id> const descendants = only_ || !is_repeated_for_descendants(*now(), command)
                                                           ? std::vector<schema::object_id>()
                                                           : lock_descendants(session_, id_);
    apply(command);
    for (schema::object_id const id : descendants) table_alteration(session_, text_, id).apply(command);
}

void table_alteration::run_type_changes(std::vector<ast> const& commands) {
    if (commands.empty()) return;
    for (ast command : commands) refuse_breaking_inheritance(session_, id_, command, only_);
    auto const descendants = only_ ? std::vector<schema::object_id>() : lock_descendants(session_, id_);
    change_types(commands);
    for (schema::object_id const id : descendants) table_alteration(session_, text_, id).change_types(commands);
    if (!now()->is_partitioned()) return;
    // A foreign key may read any partition, so all must have been rewritten.
    auto tables = schema::partitions_of(session_.catalog(), *now());
    tables.push_back(now());
    for (auto const& table : tables) {
        for (ast command : commands)
            verify_keys_over(session_, *table, static_cast<std::size_t>(table->find_column(command.text("name"))));
    }
}

bool table_alteration::is_drop_of_using_input(ast command, std::vector<ast> const& type_changes) {
    std::string_view const name = command.text("name");
    if (command.text("subtype") != "AT_DropColumn" || now()->find_column(name) < 0) return false;
    bool is_read = false;
    for (ast change : type_changes) {
        if (change.text("name") == name) return false;
        auto const inputs = referenced_columns(change["def"]["raw_default"]);
        is_read |= std::ranges::count(inputs, name) > 0 || std::ranges::count(inputs, now()->name) > 0;
    }
    return is_read;
}

void table_alteration::apply(ast command) {
    std::string_view what = command.text("subtype");
    std::string name(command.text("name"));
    bool cascade = command.text("behavior") == "DROP_CASCADE", missing_ok = command.flag("missing_ok");
    if (what == "AT_AddColumn") add_column(command["def"], missing_ok);
    else if (what == "AT_AddInherit") attach_to_parent(session_, id_, command["def"]);
    else if (what == "AT_DropInherit") detach_from_parent(session_, id_, command["def"]);
    else if (what == "AT_AttachPartition") attach_partition(session_, id_, command["def"], text_);
    else if (what == "AT_DetachPartition") detach_partition(session_, id_, command["def"]);
    else if (what == "AT_DropColumn") drop_column(name, cascade, missing_ok);
    else if (what == "AT_ColumnDefault") set_default(name, command["def"]);
    else if (what == "AT_SetNotNull") set_not_null(name, true);
    else if (what == "AT_DropNotNull") set_not_null(name, false);
    else if (what == "AT_AddConstraint") add_constraint(command["def"]);
    else if (what == "AT_DropConstraint") drop_constraint(name, cascade, missing_ok);
    else if (what == "AT_ValidateConstraint") validate(name);
    else if (what == "AT_AlterConstraint") set_deferral(std::string(command["def"].text("conname")), command["def"]);
    else if (what == "AT_AddIdentity") add_identity(name, command["def"]);
    else if (what == "AT_SetIdentity") set_identity(name, command["def"].list("items"));
    else if (what == "AT_DropIdentity") drop_identity(name, missing_ok);
    else if (what == "AT_DropExpression") drop_expression(name, missing_ok);
    else if (what.ends_with("RowSecurity")) switch_row_security(session_, id_, command);
    else if (what == "AT_SetAccessMethod") set_access_method(name);
    else if (what == "AT_SetCompression")
        check_compression(session_, command["def"].text("sval"), column(name).type.id);
    else if (what == "AT_SetRelOptions" || what == "AT_ResetRelOptions")
        set_options(command["def"].list("items"), what == "AT_ResetRelOptions");
    else if (what == "AT_SetStatistics" || what == "AT_SetStorage") {
        if (!name.empty()) column(name);
        note_no_effect(session_, what == "AT_SetStatistics" ? "SET STATISTICS" : "SET STORAGE");
    } else if (what == "AT_SetOptions") {
        if (!set_reservable(session_, id_, name, command["def"].list("items"), false))
            note_no_effect(session_, "SET (…) of a column");
    } else if (what == "AT_ResetOptions") set_reservable(session_, id_, name, command["def"].list("items"), true);
    else if (what == "AT_ClusterOn") {
        require_index(name);
        note_no_effect(session_, "CLUSTER ON");
    } else if (what == "AT_ReplicaIdentity") {
        if (std::string const index(command["def"].text("name")); !index.empty()) require_index(index);
        note_no_effect(session_, "REPLICA IDENTITY");
    } else if (what == "AT_SetUnLogged") note_logged(session_, "table", now()->name);
    else if (switch_triggers(session_, id_, command, only_)) {
        if (what == "AT_DisableTrigAll" || what == "AT_EnableTrigAll") switch_foreign_keys(what == "AT_DisableTrigAll");
    } else if (what == "AT_ChangeOwner") change_owner(session_, id_, command["newowner"]);
    else if (what == "AT_DropCluster" || what == "AT_SetLogged") {
        return;  // settings of what PhantomDB does not have
    } else {
        throw error(errc::feature_not_supported, "this form of ALTER TABLE is not supported")
            .with_detail(std::string(what));
    }
    session_.finish_edit();
}

namespace {

void set_view_options(session_context& session, schema::object_id id, ast_list options, bool sets) {
    schema::view_descriptor view = *session.edit().now().view(id);
    apply_view_options(view, options, sets);
    put_view(session, view);
}

std::string_view plural_of(schema::relation_type type) {
    switch (type) {
        case schema::relation_type::table: return "tables";
        case schema::relation_type::view: return "views";
        case schema::relation_type::sequence: return "sequences";
        case schema::relation_type::index: return "indexes";
    }
    return {};
}

}  // namespace

void remove_column(session_context& session, schema::object_id table, std::string const& name) {
    auto const before = session.edit().now().table(table);
    if (!before || before->find_column(name) < 0) return;  // went with something else
    session.lock_for_definition(table);
    table_alteration(session, {}, table).remove(name);
}

std::string alter_table(session_context& session, ast node, std::string_view text) {
    std::string tag = "ALTER " + std::string(object_word(node.text("objtype")));
    auto name = name_of(node["relation"]);
    auto found = find(session, name);
    if (!found && node.flag("missing_ok")) {
        session.note(severity::notice, sqlstate{"00000"}, "relation \"" + name.text() + "\" does not exist, skipping");
        return tag;
    }
    if (found) require_relation_owner(session, *found);
    if (found && found->type != schema::relation_type::table) {
        bool const is_index = found->type == schema::relation_type::index && node.text("objtype") == "OBJECT_INDEX";
        bool is_done = true;
        for (ast command : node.list("cmds")) {
            std::string_view what = command.text("subtype");
            if (what == "AT_AttachPartition" && is_index) {
                attach_index(session, *found, command["def"]["name"]);
                continue;
            }
            if (what == "AT_SetAccessMethod" && is_index) {
                set_index_access_method(session, *found, std::string(command.text("name")));
                continue;
            }
            if (what == "AT_SetAccessMethod") {
                throw error(errc::wrong_object_type,
                            "ALTER action SET ACCESS METHOD cannot be performed on relation \"" + name.name + "\"")
                    .with_detail("This operation is not supported for " + std::string(plural_of(found->type)) + ".");
            }
            if (what == "AT_ChangeOwner" && found->type != schema::relation_type::index) {
                change_owner(session, found->id, command["newowner"]);
                continue;
            }
            if (what == "AT_ChangeOwner") {
                role_of(session, command["newowner"]);
                session.note(severity::warning, errc::wrong_object_type,
                             "cannot change owner of index \"" + name.name + "\"", {},
                             "Change the ownership of the index's table, instead.");
            }
            if (is_index && (what == "AT_SetRelOptions" || what == "AT_ResetRelOptions"))
                alter_index_options(session, found->table, found->id, command["def"].list("items"), text,
                                    what == "AT_SetRelOptions");
            if (found->type == schema::relation_type::view && what != "AT_ChangeOwner")
                set_view_options(session, found->id, command["def"].list("items"), what == "AT_SetRelOptions");
            if (what == "AT_ChangeOwner" || what == "AT_SetRelOptions" || what == "AT_ResetRelOptions") continue;
            if (node.text("objtype") == "OBJECT_TABLE") {
                is_done = false;
                break;
            }
            throw error(errc::feature_not_supported, "this form of " + tag + " is not supported");
        }
        if (is_done) return tag;
    }
    auto const moved = table_named(session, name, text)->id;
    move_before_locking(session, node, *session.catalog().table(moved));
    session.edit();
    if (!session.catalog().table(moved)) forget_engine(session, moved);
    auto table = table_named(session, name, text);  // others may have dropped it meanwhile, and made another
    session.lock_for_definition(table->id);
    table_alteration(session, text, table->id, !node["relation"].flag("inh")).run(node.list("cmds"));
    return tag;
}

}  // namespace phantomdb::sql::ddl
