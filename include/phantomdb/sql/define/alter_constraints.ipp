/// @file Defines the parts of ALTER TABLE that add, change and drop constraints.
#pragma once

#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::ddl {

void table_alteration::release_references(schema::table_descriptor const& table, schema::index_descriptor const& index,
                                          std::string const& what, bool cascade) {
    if (!cascade) return require_no_reference(session_, table, index, what);
    auto referring = table.referenced_by;
    for (schema::object_id id : referring) {
        auto child = session_.edit().now().table(id);
        if (!child) continue;
        auto keys = child->foreign_keys;
        for (auto const& key : keys) {
            if (!is_behind(index, table, key)) continue;
            session_.note(severity::notice, sqlstate{"00000"},
                          "drop cascades to constraint " + key.name + " on table " + child->name);
            remove_foreign_key(session_, id, key.name);
        }
    }
}

void table_alteration::switch_foreign_keys(bool disables) {
    auto const table = now();
    if (table->is_partitioned() && !only_) {
        for (schema::object_id const id : table->children)
            table_alteration(session_, text_, id).switch_foreign_keys(disables);
    }
    if (table->foreign_keys.empty() && table->referenced_by.empty()) return;
    if (disables && !session_.is_superuser()) {
        return session_.note(severity::warning, errc::warning,
                             "foreign keys of table \"" + table->name + "\" are still enforced", {},
                             "Only a superuser can disable the triggers of foreign keys.");
    }
    std::set<schema::object_id> owners(table->referenced_by.begin(), table->referenced_by.end());
    owners.insert(id_);
    for (schema::object_id const id : owners) {
        auto const owner = session_.edit().now().table(id);
        if (!owner) continue;
        schema::table_descriptor next = *owner;
        bool is_changed = false;
        for (auto& key : next.foreign_keys) {
            if (id == id_) is_changed |= std::exchange(key.disabled_in_child, disables) != disables;
            if (key.referenced_table == id_) is_changed |= std::exchange(key.disabled_in_parent, disables) != disables;
        }
        if (!is_changed) continue;
        session_.lock_for_definition(id);
        session_.edit().put(std::move(next));
    }
}

void table_alteration::require_index(std::string const& name) {
    auto const table = now();
    auto const is_called = [&](schema::index_descriptor const& index) { return index.name == name; };
    if (std::ranges::any_of(table->indexes, is_called)) return;
    throw error(errc::undefined_object, "index \"" + name + "\" for table \"" + table->name + "\" does not exist");
}

void table_alteration::finish(table_builder& builder, bool validate_now) {
    auto before = session_.catalog().table(id_);
    builder.finish();
    session_.finish_edit();
    auto after = session_.catalog().table(id_);
    bool rekeyed = (before->primary_key() == nullptr) != (after->primary_key() == nullptr);
    if (rekeyed) {
        for (auto const& key : after->primary_key()->keys) {
            verify_not_null(session_, *after, static_cast<std::size_t>(key.column));
        }
        // The rows still lie as `before` says: they are read through it.
        schema::table_descriptor old_keys = *after;
        old_keys.indexes = before->indexes;
        session_.edit().put(old_keys);
        rewrite(session_, *before, *after, reading(*after));
    } else {
        for (auto const& index : builder.new_indexes) {
            for (std::size_t i = 0; i < after->indexes.size(); ++i) {
                if (after->indexes[i].id == index.id) fill_index(session_, *after, i);
            }
        }
    }
    if (!validate_now) return;
    for (auto const& check : builder.new_checks) verify_check(session_, *after, check);
    for (auto const& key : builder.new_foreign_keys) verify_foreign_key(session_, *after, key);
}

schema::object_id table_alteration::copy_index(schema::table_descriptor const& parent, schema::index_descriptor index) {
    session_.finish_edit();
    index.comment.clear();
    index.comment_of_index.clear();
    for (auto const& key : index.keys) {
        if (index.is_primary_constraint()) set_not_null(schema::name_of_key(parent, key), true);
    }
    table_builder builder(session_, text_, *now(), false);
    builder.copy_index(parent, std::move(index));
    finish(builder, false);
    return builder.new_indexes.front().id;
}

void table_alteration::remove_attached_indexes(schema::object_id index) {
    each_attached_index(session_, id_, index, [&](schema::object_id id, schema::index_descriptor const& own) {
        auto const partition = session_.edit().now().table(id);
        require_no_reference(session_, *partition, own, "index " + own.name);
        table_alteration(session_, text_, id).remove_index(static_cast<std::size_t>(&own - partition->indexes.data()));
    });
}

void table_alteration::pass_constraints_down(table_builder const& builder) {
    for (auto const& index : builder.new_indexes) pass_index_down(session_, id_, index.id, only_);
    for (auto const& key : builder.new_foreign_keys) pass_foreign_key_down(session_, id_, key.name);
    if (only_ || builder.table.children.empty()) return;
    for (auto const& check : builder.new_checks) {
        if (schema::is_inheritable(check)) pass_check_down(session_, id_, check.name);
    }
}

void table_alteration::add_constraint(ast constraint) {
    table_builder builder(session_, text_, *now(), false);
    builder.add_constraint(constraint);
    finish(builder, !constraint.flag("skip_validation"));
    pass_constraints_down(builder);
    if (only_ || constraint.text("contype") != "CONSTR_PRIMARY") return;
    auto const table = now();
    for (schema::object_id const id : lock_descendants(session_, id_)) {
        for (auto const& key : table->primary_constraint()->keys) {
            table_alteration(session_, text_, id)
                .set_not_null(table->columns[static_cast<std::size_t>(key.column)].name, true);
            session_.finish_edit();
        }
    }
}

void table_alteration::validate(std::string const& name) {
    schema::table_descriptor table = *now();
    auto const validate_named = [&](auto& constraints, auto const& verify) {
        for (auto& constraint : constraints) {
            if (constraint.name != name) continue;
            verify(session_, table, constraint);  // older versions called all of them valid
            return constraint.validated = true;
        }
        return false;
    };
    if (!validate_named(table.checks, verify_check) && !validate_named(table.foreign_keys, verify_foreign_key))
        throw_no_constraint(table, name);
    session_.edit().put(std::move(table));
}

void table_alteration::set_deferral(std::string const& name, ast constraint) {
    schema::table_descriptor table = *now();
    auto const is_named = [&](auto const& one) { return one.name == name; };
    auto const key = std::ranges::find_if(table.foreign_keys, is_named);
    if (key == table.foreign_keys.end()) {
        if (std::ranges::none_of(table.checks, is_named) && std::ranges::none_of(table.indexes, is_named))
            throw_no_constraint(table, name);
        throw error(errc::wrong_object_type,
                    "constraint \"" + name + "\" of relation \"" + table.name + "\" is not a foreign key constraint");
    }
    run_pending_checks(session_, table);
    key->deferrable = constraint.flag("deferrable");
    key->initially_deferred = constraint.flag("initdeferred");
    session_.edit().put(std::move(table));
    each_attached_key(session_, id_, name, [&](schema::object_id id, schema::foreign_key_descriptor const& own) {
        table_alteration(session_, text_, id).set_deferral(own.name, constraint);
    });
}

void table_alteration::remove_index(std::size_t at) {
    remove_attached_indexes(now()->indexes[at].id);
    schema::table_descriptor before = *now(), after = before;
    after.indexes.erase(after.indexes.begin() + static_cast<std::ptrdiff_t>(at));
    if (before.indexes[at].primary) {
        rewrite(session_, before, after, reading(before));
    } else {
        erase_all(session_, before.indexes[at].id);
        session_.edit().put(std::move(after));
    }
}

void table_alteration::drop_constraint(std::string const& name, bool cascade, bool missing_ok) {
    schema::table_descriptor table = *now();
    auto named = [&](auto const& one) { return one.name == name; };
    if (auto check = std::find_if(table.checks.begin(), table.checks.end(), named); check != table.checks.end()) {
        bool const is_inherited = schema::is_inheritable(*check);
        table.checks.erase(check);
        session_.edit().put(std::move(table));
        if (is_inherited) drop_inherited_checks(name);
        return;
    }
    if (std::any_of(table.foreign_keys.begin(), table.foreign_keys.end(), named)) {
        return remove_foreign_key(session_, id_, name);
    }
    for (std::size_t i = 0; i < table.indexes.size(); ++i) {
        if (!table.indexes[i].constraint || table.indexes[i].name != name) continue;
        release_references(table, table.indexes[i], "constraint " + name + " on table " + table.name, cascade);
        return remove_index(i);
    }
    if (!missing_ok) throw_no_constraint(table, name);
    session_.note(severity::notice, sqlstate{"00000"},
                  "constraint \"" + name + "\" of relation \"" + table.name + "\" does not exist, skipping");
}

void table_alteration::drop_inherited_checks(std::string const& name) {
    for (schema::object_id const id : lock_children(session_, id_)) {
        schema::table_descriptor child = *session_.edit().now().table(id);
        auto const check = std::ranges::find(child.checks, name, &schema::check_descriptor::name);
        if (check == child.checks.end()) continue;  // went with that of another parent
        if (only_) {
            check->is_local = true;
            session_.edit().put(std::move(child));
        } else if (!check->is_local && schema::parents_with_check(session_.edit().now(), child, name) == 0) {
            table_alteration(session_, text_, id).drop_constraint(name, false, false);
        }
    }
}

}  // namespace phantomdb::sql::ddl
