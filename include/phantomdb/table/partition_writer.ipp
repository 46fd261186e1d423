/// @file Implements `partition_writer`.
#pragma once

#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

[[noreturn]] void throw_outside_partition(schema::table_descriptor const& table, schema::row_reference row,
                                          format_settings const& settings) {
    throw error(errc::check_violation, "new row for relation \"" + table.name + "\" violates partition constraint")
        .with_detail(failing_row_detail(table, row, settings))
        .on_table(table.schema_name, table.name);
}

/// Returns the ordinal of the index that is attached to one of the root, directly or through other partitions.
std::size_t attached_index(partition_node const& member, std::size_t of_root) {
    if (member.parent == nullptr) return of_root;
    schema::index_descriptor const& above = member.parent->table().indexes[attached_index(*member.parent, of_root)];
    auto const& indexes = member.table().indexes;
    auto const own = std::ranges::find(indexes, above.id, &schema::index_descriptor::parent_index);
    if (own == indexes.end())
        throw error(errc::object_not_in_prerequisite_state, "index \"" + above.name + "\" is not valid");
    return static_cast<std::size_t>(own - indexes.begin());
}

}  // namespace

std::string_view table_writer::insert_in_tree(schema::table_layout const& layout, schema::row_reference row) {
    if (layout.table->is_partitioned()) return partition_writer(*this, layout.table->id).insert(row);
    refuse_nulls(layout, row);
    partition_writer::require_within_bounds(*this, *layout.table, row);
    return insert_stored(layout, row);
}

std::string_view table_writer::update_in_tree(schema::table_layout const& layout, std::string_view key,
                                              schema::row_reference before, schema::row_reference after,
                                              bool* is_outdated) {
    if (layout.table->is_partitioned())
        return partition_writer(*this, layout.table->id).update(key, before, after, is_outdated);
    partition_writer::require_within_bounds(*this, *layout.table, after);
    return update_stored(layout, key, before, after, is_outdated);
}

std::optional<table_writer::conflict> table_writer::conflict_in_partitions(schema::table_layout const& layout,
                                                                           schema::row_reference row,
                                                                           std::optional<std::size_t> index) {
    auto key = partition_writer(*this, layout.table->id).find_conflict(row, index);
    return key ? std::optional(conflict{*std::move(key), index.value_or(0)}) : std::nullopt;
}

partition_writer::partition_writer(table_writer& writer, schema::object_id partitioned_table)
    : writer_(writer), tree_(partition_tree::of(writer.with_.catalog, writer.with_.layouts, partitioned_table)) {}
partition_writer::~partition_writer() = default;

void partition_writer::require_within_bounds(table_writer& writer, schema::table_descriptor const& table,
                                             schema::row_reference row) {
    if (!table.is_partition()) return;
    writer_surroundings const& with = writer.with_;
    auto const tree =
        partition_tree::of(with.catalog, with.layouts, schema::partition_ancestors(with.catalog, table).back()->id);
    partition_node const& member = *tree->find(table.id);
    if (!member.contains(with.layouts.indexed, member.to_root(row).reference()))
        throw_outside_partition(table, row, with.settings);
}

partition_node const& partition_writer::locked(partition_node const& leaf) const {
    for (partition_node const* member = &leaf; member->parent != nullptr && writer_.with_.lock_table;
         member = member->parent)
        writer_.with_.lock_table(member->table());
    return leaf;  // NOLINT(bugprone-return-const-ref-from-parameter): The tree owns every node.
}

partition_node const& partition_writer::leaf_of(std::string_view key) const {
    return locked(*tree_->find(storage::object_of(key)));
}

partition_node const& partition_writer::route(schema::row_reference row) const {
    require_within_bounds(writer_, tree_->root().table(), row);
    index_rows& computed = writer_.with_.layouts.indexed;
    partition_node const& member = tree_->descend(computed, row);
    if (!member.map) return locked(member);
    error failure(errc::check_violation, "no partition of relation \"" + member.table().name + "\" found for row");
    if (may_show_key(member.table(), member.table().partition_key, writer_.settings())) {
        schema::table_descriptor const& keyed = *member.key_layout->table;
        computed.admit(*member.key_layout, member.key_layout->indexes[0], row);
        std::string text = index_key_text(keyed, keyed.indexes[0], row, writer_.settings());
        text.replace(text.find(")=("), 3, ") = (");
        failure.detail = "Partition key of the failing row contains " + text.substr(text.find('(')) + ".";
    }
    throw std::move(failure).on_table(member.table().schema_name, member.table().name);
}

converted_row partition_writer::checked_row(partition_node const& leaf, schema::row_reference row,
                                            arena& memory) const {
    converted_row own = leaf.from_root(row);
    if (leaf.table().checks.size() > tree_->root().table().checks.size() && writer_.with_.apply_rules)
        writer_.with_.apply_rules(*leaf.layout, own.values, own.nulls, memory);
    return own;
}

void partition_writer::throw_check_violation(std::size_t check, schema::row_reference row) const {
    partition_node const& leaf = route(row);
    schema::check_descriptor const& broken = tree_->root().table().checks[check];
    if (broken.origin) throw outside_domain(broken.origin.domain_name, broken.origin.rule);
    auto const ordinal =
        static_cast<std::size_t>(schema::find_check(leaf.table(), broken.name) - leaf.table().checks.data());
    exec::throw_check_violation(leaf.table(), ordinal, leaf.from_root(row).reference(), writer_.settings());
}

void partition_writer::add_to_transition_tables(schema::row_reference const* before,
                                                schema::row_reference const* after) const {
    schema::table_layout const& root = *tree_->root().layout;
    if (auto* const events = writer_.triggers_of(root)) events->after_row(root, before, after, writer_.turn());
}

std::string_view partition_writer::insert(schema::row_reference row) {
    partition_node const& leaf = route(row);
    arena memory;
    writer_.insert_stored(*leaf.layout, checked_row(leaf, row, memory).reference());
    add_to_transition_tables(nullptr, &row);
    return writer_.row_key_;
}

std::optional<std::string> partition_writer::find_conflict(schema::row_reference row,
                                                           std::optional<std::size_t> index) {
    partition_node const& leaf = route(row);
    if (index) index = attached_index(leaf, *index);
    arena memory;
    auto rival = writer_.find_conflict(*leaf.layout, checked_row(leaf, row, memory).reference(), index);
    return rival ? std::optional(std::move(rival->row_key)) : std::nullopt;
}

std::string partition_writer::in_root_format(std::string_view key, std::string_view stored) const {
    return leaf_of(key).stored_as(*tree_->layout(), stored);
}

void partition_writer::refuse_move(std::string_view key, schema::row_reference after) const {
    if (leaf_of(key).contains(writer_.with_.layouts.indexed, after)) return;
    throw error(errc::feature_not_supported, "invalid ON UPDATE specification")
        .with_detail("The result tuple would appear in a different partition than the original tuple.");
}

std::string_view partition_writer::update(std::string_view key, schema::row_reference before,
                                          schema::row_reference after, bool* is_outdated) {
    partition_node const &source = leaf_of(key), &target = route(after);
    if (&source == &target) {
        arena memory;
        writer_.update_stored(*source.layout, key, source.from_root(before).reference(),
                              checked_row(source, after, memory).reference(), is_outdated);
    } else if (!move(std::string(key), target, before, after)) {
        if (is_outdated == nullptr) throw mvcc::statement_restart();
        *is_outdated = true;
    }
    if (is_outdated != nullptr && *is_outdated) return {};
    add_to_transition_tables(&before, &after);
    return writer_.row_key_;
}

bool partition_writer::move(std::string const& key, partition_node const& target, schema::row_reference before,
                            schema::row_reference after) {
    partition_node const& source = leaf_of(key);
    for (partition_node const* above = source.parent; above->parent != nullptr; above = above->parent) {
        if (above->table().referenced_by.empty()) continue;
        throw error(errc::feature_not_supported,
                    "cannot move tuple across partitions when a non-root ancestor of the source partition is directly "
                    "referenced in a foreign key")
            .with_hint("Consider defining the foreign key on table \"" + tree_->root().table().name + "\".");
    }
    // Foreign keys to the partitioned table see an update, so that ON DELETE does not act.
    writer_.is_moving_row_ = true;
    bool const is_erased = writer_.try_erase(*source.layout, key, source.from_root(before).reference());
    writer_.is_moving_row_ = false;
    if (!is_erased) return false;
    writer_.note_parent_change(*tree_->root().layout, before, &after);
    arena memory;
    writer_.transaction().note_row_move(
        key, writer_.insert_stored(*target.layout, checked_row(target, after, memory).reference()));
    return true;
}

bool partition_writer::try_erase(std::string_view key, schema::row_reference before) {
    partition_node const& leaf = leaf_of(key);
    if (!writer_.try_erase(*leaf.layout, key, leaf.from_root(before).reference())) return false;
    add_to_transition_tables(&before, nullptr);
    return true;
}

bool partition_writer::fire_before(partition_node const& leaf, std::string_view key,
                                   schema::row_reference const* before, proposed_row const* after) const {
    trigger_events* const events = writer_.triggers_of(*leaf.layout);
    if (events == nullptr) return true;
    converted_row const old_cells = before != nullptr ? leaf.from_root(*before) : converted_row(0);
    schema::row_reference const old_row = old_cells.reference();
    if (after == nullptr) return events->before_row(*leaf.layout, key, &old_row, nullptr);
    converted_row cells = leaf.from_root({after->values.data(), after->nulls.data()});
    proposed_row const proposed{cells.values, cells.nulls, after->memory};
    if (!events->before_row(*leaf.layout, key, before != nullptr ? &old_row : nullptr, &proposed)) return false;
    cells = leaf.to_root(cells.reference());
    std::ranges::copy(cells.values, after->values.begin());
    std::ranges::copy(cells.nulls, after->nulls.begin());
    return true;
}

bool partition_writer::before_insert(proposed_row const& row) const {
    schema::row_reference const cells{row.values.data(), row.nulls.data()};
    partition_node const& leaf = route(cells);
    if (!fire_before(leaf, {}, nullptr, &row)) return false;
    if (leaf.contains(writer_.with_.layouts.indexed, cells)) return true;
    auto const is_of_parent = [](schema::trigger_descriptor const& trigger) {
        return trigger.before && trigger.parent_trigger != 0 && trigger.is_for(schema::trigger_event::insert);
    };
    if (std::ranges::any_of(leaf.table().triggers, is_of_parent))
        throw error(errc::feature_not_supported,
                    "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported");
    throw_outside_partition(leaf.table(), leaf.from_root(cells).reference(), writer_.settings());
}

bool partition_writer::before_row(std::string_view key, schema::row_reference const* before,
                                  proposed_row const* after) {
    if (before == nullptr) return before_insert(*after);
    partition_node const& source = leaf_of(key);
    if (!fire_before(source, key, before, after)) return false;
    if (after == nullptr || source.contains(writer_.with_.layouts.indexed, {after->values.data(), after->nulls.data()}))
        return true;
    if (!fire_before(source, key, before, nullptr)) return false;
    auto const stored = writer_.transaction().latest(key);
    bool const is_inserted = before_insert(*after);
    if (writer_.transaction().latest(key) != stored) throw changed_by_routine("updated");
    // As in PostgreSQL, the row leaves its partition even if a trigger keeps it out of the other.
    if (!is_inserted) writer_.erase(*source.layout, key, source.from_root(*before).reference());
    return is_inserted;
}

}  // namespace phantomdb::exec
