/// @file Implements the foreign keys of `table_writer`.
///
/// A referencing row takes a key-share lock on its target, so that the target stays until the end of the transaction; who
/// removes a target or changes its key takes the strongest lock, and then looks for referencing rows in the newest state.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/schema/catalog_records.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/table/constraints/reference_key.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/modifier.hpp>

namespace phantomdb::exec {

namespace {

/// A writer does not lock the other table of a foreign key, so an index of that table can be dropped or rebuilt
/// meanwhile. Returns the table's newest layout if `index` is gone, and otherwise null. The state that is read must be older.
std::shared_ptr<schema::table_layout const> layout_after_losing(writer_surroundings const& with,
                                                                schema::table_descriptor const& table,
                                                                schema::object_id index) {
    auto const header = with.transaction.latest(schema::record_key(schema::record_kind::header, 0));
    if (!header || codec::unpack<schema::catalog_header>(*header).version == with.catalog.version()) return nullptr;
    std::string const key = schema::record_key(schema::record_kind::table, table.id);
    auto const record = with.transaction.has_written(key) ? std::nullopt : with.transaction.latest(key);
    if (!record) return nullptr;
    auto newest = std::make_shared<schema::table_descriptor const>(codec::unpack<schema::table_descriptor>(*record));
    if (std::ranges::count(newest->indexes, index, &schema::index_descriptor::id) != 0) return nullptr;
    auto const type = &schema::column_descriptor::type;
    if (!std::ranges::equal(table.columns, newest->columns, {}, type, type))
        throw error(errc::serialization_failure, "could not serialize access due to concurrent schema changes");
    return std::make_shared<schema::table_layout const>(std::move(newest));
}

}  // namespace

bool table_writer::has_target(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                              schema::row_reference row, mvcc::lock_wait wait) {
    if (detail::refers_to_nothing(key, row)) return true;
    auto parent = layout_of(key.referenced_table);
    if (parent->table->is_partitioned()) {
        auto const direct = key_to_leaf(layout, key, row);
        return direct && has_target(layout, *direct, row, wait);
    }
    target_key target = key_of_target(*parent, key, layout, row);
    if (!target.possible) return false;
    if (seen_targets_.contains(target.bytes) && !has_nested_statements()) return true;
    if (target.is_row) {
        // With Raft groups, a rehearsal gets the parents together with their locks.
        bool const reads_by_lock = with_.checks.is_rehearsal && with_.transaction.groups() != nullptr;
        if (!reads_by_lock && !is_there(target.bytes)) return false;  // without a lock that keeps others waiting
        if (!with_.transaction.lock(target.bytes, mvcc::lock_mode::key_share, wait)) return false;
        if (!is_there(target.bytes)) return false;
    } else {
        auto const look_up = [&] {
            for (;;) {
                auto entry = with_.transaction.latest(target.bytes);
                auto const newer =
                    entry ? nullptr : layout_after_losing(with_, *parent->table, storage::object_of(target.bytes));
                if (newer == nullptr) return entry;
                auto const* const successor = schema::target_index(*newer->table, key);
                if (successor == nullptr || successor->primary)
                    throw error(errc::serialization_failure,
                                "could not serialize access due to concurrent schema changes");
                parent = newer;
                target = key_of_target(*parent, key, layout, row);
            }
        };
        auto const key_in = [&](std::string_view entry) {
            auto const index =
                std::ranges::find(parent->indexes, storage::object_of(target.bytes), &schema::table_layout::index::id);
            return schema::row_key_in(*index, entry);
        };
        auto const rest = look_up();
        if (!rest) return false;
        std::string row_key;
        schema::append_id(row_key, parent->table->id);
        row_key += key_in(*rest);
        if (!with_.transaction.lock(row_key, mvcc::lock_mode::key_share, wait)) return false;
        auto const again = look_up();
        if (!again) return false;
        if (key_in(*again) != std::string_view(row_key).substr(schema::id_bytes))
            return has_target(layout, key, row, wait);
    }
    constexpr std::size_t most_remembered = 100'000;
    if (seen_targets_.size() < most_remembered) seen_targets_.insert(std::move(target.bytes));
    return true;
}

void table_writer::check_reference(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                                   schema::row_reference row, std::string_view row_key, bool later) {
    if (with_.as_replica || key.disabled_in_child || detail::refers_to_nothing(key, row)) return;
    // What is checked at the commit locks no target before then. Nor does a statement wait for a target before all of its rows
    // are written: one of them may be refused for its own sake.
    bool const deferred = with_.checks.is_deferred(layout.table->id, key);
    if (!deferred && !later && has_target(layout, key, row, mvcc::lock_wait::skip)) return;
    enqueue({pending_check::kind::child_row, layout.table->id, key.name, std::string(row_key)}, deferred);
}

void table_writer::note_parent_change(schema::table_layout const& layout, schema::row_reference before,
                                      schema::row_reference const* after) {
    if (layout.in_partition_tree) note_ancestor_change(layout, before, after);
    for (schema::object_id referring_id : layout.table->referenced_by) {
        auto child = with_.catalog.table(referring_id);
        if (!child) continue;
        for (auto const& key : child->foreign_keys) {
            if (key.referenced_table != layout.table->id || detail::has_null(key.referenced_columns, before)) continue;
            if (after && !differs(layout, key.referenced_columns, before, *after) &&
                !detail::is_respelled(*layout.table, key.referenced_columns, before, *after))
                continue;
            seen_targets_.clear();
            if (with_.as_replica || key.disabled_in_parent || !key.parent_key.empty()) continue;
            pending_check check{pending_check::kind::parent_row, referring_id, key.name, {}, after == nullptr};
            layout.rows.encode(check.bytes, before.values, before.nulls);
            if (after) layout.rows.encode(check.next, after->values, after->nulls);
            auto action = after ? key.on_update : key.on_delete;
            bool defers =
                action == schema::referential_action::no_action && with_.checks.is_deferred(referring_id, key);
            enqueue(std::move(check), defers);
        }
    }
}

bool table_writer::is_deferred(pending_check const& check) const {
    if (auto const* index = index_of(check)) return with_.checks.is_deferred(check.table, *index);
    auto const child = with_.catalog.table(check.table);
    return child && std::ranges::any_of(child->foreign_keys, [&](schema::foreign_key_descriptor const& key) {
               return key.name == check.foreign_key && with_.checks.is_deferred(check.table, key);
           });
}

void table_writer::run(pending_check const& check) {
    check_cancelled();
    auto child = layout_of(check.table);
    if (!child) return;
    if (child->table->is_partitioned()) child = partition_tree::of(with_.catalog, with_.layouts, check.table)->layout();
    if (check.what == pending_check::kind::unique_key) return run_unique(check, *child);
    if (check.what == pending_check::kind::exclusion) return run_exclusion(check, *child);
    for (auto const& key : child->table->foreign_keys) {
        if (key.name != check.foreign_key) continue;
        if (check.what == pending_check::kind::child_row) run_child(check, *child, key);
        else if (with_.triggers) with_.triggers->as_owner(*child->table, [&] { run_parent(check, *child, key); });
        else run_parent(check, *child, key);
    }
}

void table_writer::run_child(pending_check const& check, schema::table_layout const& child,
                             schema::foreign_key_descriptor const& key) {
    auto bytes = with_.transaction.latest(check.bytes);
    if (!bytes) return;
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    child.decode(*bytes, values, nulls);
    schema::row_reference row{values.data(), nulls.data()};
    if (!has_target(child, key, row, mvcc::lock_wait::block)) throw_no_target(child, key, row);
}

std::vector<std::pair<std::string, std::string>> table_writer::referring(schema::table_layout const& child,
                                                                         schema::foreign_key_descriptor const& key,
                                                                         schema::table_layout const& parent,
                                                                         schema::row_reference parent_row,
                                                                         std::size_t most) const {
    if (child.table->is_partitioned()) return referring_in_partitions(child, key, parent, parent_row, most);
    std::vector<std::pair<std::string, std::string>> found;
    std::vector<nullable_datum> wanted(child.rows.size());  // by column of the child
    std::vector<schema::column_descriptor const*> targets(child.rows.size());
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        auto to = static_cast<std::size_t>(key.columns[i]), from = static_cast<std::size_t>(key.referenced_columns[i]);
        type_id parent_type = parent.table->columns[from].type.id, child_type = child.table->columns[to].type.id;
        datum value = parent_row.values[from];
        if (parent_type == type_id::numeric && is_integer(child_type)) {
            // The child's whole number, if the parent's key is one.
            numeric const number = normalized(value.n);
            if (!number.is_short() || number.scale() != 0) return found;
            int128 const whole = number.coefficient();
            if (whole > INT64_MAX || whole < INT64_MIN) return found;
            value = datum{static_cast<std::int64_t>(whole)};
            parent_type = type_id::int8;
        }
        auto there = detail::in_type_of_target(value, parent_type, child_type);
        if (!there) return found;
        wanted[to] = nullable_datum{*there};
        targets[to] = &parent.table->columns[from];
    }
    auto is_key = [&](schema::index_key const& part) {
        auto const* const target = part.column < 0 ? nullptr : targets[static_cast<std::size_t>(part.column)];
        return target && schema::compares_as(part, *target);
    };
    auto described = [&](schema::table_layout::index const& index) -> schema::index_descriptor const& {
        return child.table->indexes[static_cast<std::size_t>(&index - child.indexes.data())];
    };
    // The index with the longest run of leading columns that are the key's; without one every row is looked at. A hash index
    // helps only where all of its columns are the key's.
    schema::table_layout::index const* best = nullptr;
    std::size_t longest = 0;
    for (auto const& index : child.indexes) {
        std::size_t run = 0;
        while (run < index.parts.size() && is_key(described(index).keys[run])) ++run;
        if (index.partial || (index.hashed && run < index.parts.size())) continue;
        if (index.computed && !has_current_keys(described(index))) continue;
        if (run > longest) longest = run, best = &index;
    }
    std::string from;
    bool through_index = best && !best->primary;
    schema::append_id(from, through_index ? best->id : child.table->id);
    for (std::size_t i = 0; best && i < longest; ++i) {
        schema::key_part const& part = best->parts[i];
        auto const at = static_cast<std::size_t>(described(*best).keys[i].column);
        detail::append_as_target(from, *targets[at], part.type, wanted[at], part.order);
    }
    if (best && best->hashed) schema::insert_hash(from, schema::id_bytes);
    auto view = with_.transaction.latest_view();
    if (auto const newer = through_index ? layout_after_losing(with_, *child.table, best->id) : nullptr)
        return referring(*newer, key, parent, parent_row, most);
    auto scan = view.scan(from, codec::prefix_end(from));
    storage::slice entries[64];
    std::string expected, actual;
    while (std::size_t n = scan.next_chunk(entries)) {
        check_cancelled();
        for (std::size_t e = 0; e < n; ++e) {
            std::string row_key(entries[e].key);
            std::string_view bytes = entries[e].value;
            mvcc::found_value row;
            if (through_index) {
                row_key.clear();
                schema::append_id(row_key, child.table->id);
                row_key += schema::row_key_in(*best, entries[e].value);
                row = view.get(row_key);
                if (!row) continue;
                bytes = *row;
            }
            bool same = true;
            for (std::int16_t column : key.columns) {
                auto at = static_cast<std::size_t>(column);
                nullable_datum cell = child.read(bytes, at);
                type_id type = child.table->columns[at].type.id;
                expected.clear();
                actual.clear();
                detail::append_as_target(expected, *targets[at], type, wanted[at]);
                detail::append_as_target(actual, *targets[at], type, cell);
                same = same && expected == actual;
            }
            if (!same) continue;
            found.emplace_back(std::move(row_key), std::string(bytes));
            if (found.size() >= most) return found;
        }
    }
    return found;
}

void table_writer::run_parent(pending_check const& check, schema::table_layout const& child,
                              schema::foreign_key_descriptor const& key) {
    using enum schema::referential_action;
    auto parent = layout_of(key.referenced_table);
    if (!parent) return;
    std::vector<datum> old_values, values;
    std::vector<std::uint8_t> old_nulls, nulls;
    parent->decode(check.bytes, old_values, old_nulls);
    schema::row_reference old_row{old_values.data(), old_nulls.data()};
    auto action = check.removed ? key.on_delete : key.on_update;

    auto refuse_references = [&] {
        if (referring(child, key, *parent, old_row, 1).empty()) return;
        if (action != restrict_) {
            // Another row may have taken the key meanwhile.
            schema::foreign_key_descriptor to_itself = key;
            to_itself.columns = key.referenced_columns;
            auto const direct = parent->table->is_partitioned() ? key_to_leaf(*parent, to_itself, old_row) : to_itself;
            if (direct &&
                is_there(key_of_target(*layout_of(direct->referenced_table), *direct, *parent, old_row).bytes))
                return;
        }
        throw_still_referenced(child, key, *parent, old_row);
    };
    if (action == no_action || action == restrict_) return refuse_references();

    if (with_.lock_table)  // else an index or a feed that it gets meanwhile would miss these rows
        with_.lock_table(*with_.catalog.table(child.table->id));
    std::vector<datum> new_values;
    std::vector<std::uint8_t> new_nulls;
    if (!check.removed) parent->decode(check.next, new_values, new_nulls);
    trigger_events* const events = triggers_of(child);
    auto const event =
        action == cascade && check.removed ? schema::trigger_event::erase : schema::trigger_event::update;
    auto const& changed = check.removed && !key.cleared_columns.empty() ? key.cleared_columns : key.columns;
    if (events) events->begin_rows(child, event, changed);
    auto const children = referring(child, key, *parent, old_row, SIZE_MAX);
    if (events) {  // now, because a trigger may move the snapshot that locks are judged by
        for (auto const& entry : children) with_.transaction.lock_row(entry.first, mvcc::lock_mode::no_key_update);
    }
    for (auto const& [row_key, bytes] : children) {
        if (has_nested_statements() && with_.transaction.latest(row_key) != bytes) {
            with_.transaction.lock_row(row_key, mvcc::lock_mode::no_key_update);
            throw changed_by_routine(event == schema::trigger_event::erase ? "deleted" : "updated");
        }
        std::string const converted = child.table->is_partitioned()
                                          ? partition_writer(*this, child.table->id).in_root_format(row_key, bytes)
                                          : "";
        child.decode(converted.empty() ? bytes : converted, values, nulls);
        schema::row_reference before{values.data(), nulls.data()};
        if (action == cascade && check.removed) {
            if (!events || before_row(child, row_key, &before, nullptr)) erase(child, row_key, before);
            continue;
        }
        std::vector<datum> next_values = values;
        std::vector<std::uint8_t> next_nulls = nulls;
        arena memory;
        std::vector<value> defaults;  // keep their text alive
        defaults.reserve(key.columns.size());
        for (std::size_t i = 0; i < key.columns.size(); ++i) {
            auto to = static_cast<std::size_t>(key.columns[i]),
                 from = static_cast<std::size_t>(key.referenced_columns[i]);
            if (std::find(changed.begin(), changed.end(), key.columns[i]) == changed.end()) continue;
            nullable_datum next;
            if (action == cascade) {
                next.null = new_nulls[from] != 0;
                next.value = new_values[from];
                type_id parent_type = parent->table->columns[from].type.id,
                        child_type = child.table->columns[to].type.id;
                if (!next.null && parent_type != child_type &&
                    !detail::in_type_of_target(next.value, parent_type, child_type)) {
                    throw error(errc::numeric_value_out_of_range,
                                std::string(facts(child_type).name) + " out of range");
                }
                if (!next.null) next.value = apply_modifier(next.value, child.table->columns[to].type, memory);
            } else if (action == set_default) {
                if (!with_.default_of) {
                    throw error(errc::feature_not_supported,
                                "SET DEFAULT of \"" + key.name + "\" needs SQL to compute the default");
                }
                defaults.push_back(with_.default_of(*child.table, to));
                next = defaults.back().get();
            }
            next_values[to] = next.value;
            next_nulls[to] = next.null;
        }
        proposed_row const proposed{next_values, next_nulls, memory};
        if (events && !before_row(child, row_key, &before, &proposed)) continue;
        if (with_.apply_rules) with_.apply_rules(child, next_values, next_nulls, memory);
        update(child, row_key, before, {next_values.data(), next_nulls.data()});
    }
    if (events) events->end_rows(child, event, turn());
    // A default may be the very key that is gone: those rows refer to it as before.
    if (action == set_default) refuse_references();
}

void table_writer::throw_no_target(schema::table_layout const& child, schema::foreign_key_descriptor const& key,
                                   schema::row_reference row) const {
    auto parent = with_.catalog.table(key.referenced_table);
    throw error(errc::foreign_key_violation, "insert or update on table \"" + child.table->name +
                                                 "\" violates foreign key constraint \"" + key.name + "\"")
        .with_detail(detail::has_null(key.columns, row)
                         ? "MATCH FULL does not allow mixing of null and nonnull key values."
                         : key_text(*child.table, key.columns, row, with_.settings) + " is not present in table \"" +
                               parent->name + "\".")
        .on_table(child.table->schema_name, child.table->name)
        .on_constraint(key.name);
}

void table_writer::throw_still_referenced(schema::table_layout const& child, schema::foreign_key_descriptor const& key,
                                          schema::table_layout const& parent, schema::row_reference parent_row) const {
    throw error(errc::foreign_key_violation, "update or delete on table \"" + parent.table->name +
                                                 "\" violates foreign key constraint \"" + key.name + "\" on table \"" +
                                                 child.table->name + "\"")
        .with_detail(key_text(*parent.table, key.referenced_columns, parent_row, with_.settings) +
                     " is still referenced from table \"" + child.table->name + "\".")
        .on_table(child.table->schema_name, child.table->name)
        .on_constraint(key.name);
}

}  // namespace phantomdb::exec
