/// @file Implements the exclusion constraints of `table_writer`. exclusion.hpp describes the protocol.
#pragma once

#include <phantomdb/table/constraints/exclusion.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/compare.hpp>

namespace phantomdb::exec {

namespace {

constexpr std::string_view hidden_exclusion_detail = "Key conflicts with existing key.",
                           existing_key_words = " conflicts with existing key ";

/// Checks keys against one constraint. It borrows its arguments.
class exclusion_check {
public:
    exclusion_check(writer_surroundings const& with, schema::table_layout const& layout, std::size_t i, bool locks)
        : target{layout, layout.indexes[i], with.layouts.indexed.routines}, with_(with), locks_(locks) {}

    std::optional<exclusion_key> key_of(keyed_row const& row) const {
        return row.key.empty() ? std::nullopt : exclusion_key::of(target, with_.layouts.indexed, row.cells);
    }

    bool lock(exclusion_key const& key, mvcc::lock_wait wait) const {
        return !locks_ || std::ranges::all_of(exclusion_locks(target, key), [&](std::string const& name) {
            return with_.transaction.lock(name, mvcc::lock_mode::update, wait);
        });
    }

    /// Returns whether the key is locked and free of conflicts. Otherwise it keeps no lock, and sets `rival` unless a
    /// lock was skipped.
    bool claim(exclusion_key const& key, std::string_view own_row, mvcc::lock_wait wait = mvcc::lock_wait::block) {
        auto const is_free = [&] {
            rival = find_excluding_row(target, with_.transaction.latest_view(), with_.settings, key, own_row);
            return !rival;
        };
        // A lock that a rehearsal has asked for cannot be released again.
        if (with_.checks.is_rehearsal) return is_free() && lock(key, wait);
        std::size_t const mark = with_.transaction.locks();
        if (lock(key, wait) && is_free()) return true;
        with_.transaction.release_locks_since(mark);
        return false;
    }

    void require(exclusion_key const& key, std::string_view own_row) {
        if (with_.checks.is_rehearsal ? lock(key, mvcc::lock_wait::block) : claim(key, own_row)) return;
        with_.transaction.refuse_taken_since_read(rival->row_key);
        throw violation(key, rival->key);
    }

    error violation(exclusion_key const& key, exclusion_key const& existing) const {
        schema::table_descriptor const& table = *target.layout.table;
        schema::index_descriptor const& index = target.descriptor();
        return error(errc::exclusion_violation,
                     "conflicting key value violates exclusion constraint \"" + index.name + "\"")
            .with_detail(may_show_key(table, index, with_.settings)
                             ? "Key " + text_of(key).append(existing_key_words) + text_of(existing) + "."
                             : std::string(hidden_exclusion_detail))
            .on_table(table.schema_name, table.name)
            .on_constraint(index.name);
    }

    index_reference const target;
    std::optional<excluding_row> rival;

private:
    std::string text_of(exclusion_key const& key) const {
        std::string names, values;
        for (std::size_t k = 0; k < key.values.size(); ++k) {
            names.append(k > 0 ? ", " : "").append(shown_key_name(*target.layout.table, target.descriptor().keys[k]));
            values.append(k > 0 ? ", " : "")
                .append(shown_value(key.values[k].type(), key.values[k].get(), with_.settings, false));
        }
        return "(" + names + ")=(" + values + ")";
    }

    writer_surroundings const& with_;
    bool locks_;
};

bool is_same_exclusion_key(exclusion_key const& a, exclusion_key const& b) {
    return std::ranges::equal(a.values, b.values, [](value const& left, value const& right) {
        datum const x = left.get().value, y = right.get().value;
        if (physical_of(left.type().id) == physical::text) return std::string_view(x.t) == std::string_view(y.t);
        return compare(left.type().id, x, y) == 0;
    });
}

}  // namespace

void reword_for_new_constraint(error& violation) {
    violation.message = "could not create exclusion constraint \"" + violation.constraint_name + "\"";
    std::string& detail = violation.detail;
    std::size_t const middle = detail.find(existing_key_words);
    if (middle == std::string::npos) {
        detail = "Key conflicts exist.";
        return;
    }
    // PostgreSQL names the earlier row first.
    detail.pop_back();
    detail = "Key " + detail.substr(middle + existing_key_words.size()) + " conflicts with k" +
             detail.substr(1, middle - 1) + ".";
}

void table_writer::check_exclusion(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                                   std::string_view old_key) {
    exclusion_check check(with_, layout, i, !is_exclusive(layout));
    auto const key = exclusion_key::of_admitted(check.target, row);
    if (!key) return;
    schema::index_descriptor const& index = layout.table->indexes[i];
    if (!index.deferrable) return check.require(*key, old_key);
    if (check.claim(*key, old_key, mvcc::lock_wait::skip)) return;
    enqueue({pending_check::kind::exclusion, layout.table->id, {}, storage::object_prefix(index.id) + row_key_},
            with_.checks.is_deferred(layout.table->id, index));
}

void table_writer::check_exclusion_change(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                          keyed_row const& after) {
    exclusion_check const check(with_, layout, i, !is_exclusive(layout));
    auto const old_key = check.key_of(before);
    schema::row_reference row = after.cells;
    bool const is_admitted = !after.key.empty() && admit(layout, i, row);
    // A row that moves is checked again, because a pending check knows it by its old row key.
    if (old_key && is_admitted && before.key == after.key) {
        auto const new_key = exclusion_key::of_admitted(check.target, row);
        if (new_key && is_same_exclusion_key(*old_key, *new_key)) return;
    }
    if (old_key) check.lock(*old_key, mvcc::lock_wait::block);
    if (is_admitted) check_exclusion(layout, i, row, before.key);
}

std::optional<std::string> table_writer::conflict_by_exclusion(schema::table_layout const& layout, std::size_t i,
                                                               schema::row_reference row) {
    if (layout.table->indexes[i].deferrable) {
        throw error(errc::object_not_in_prerequisite_state,
                    "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters");
    }
    exclusion_check check(with_, layout, i, !is_exclusive(layout));
    auto const key = exclusion_key::of(check.target, with_.layouts.indexed, row);
    if (!key || check.claim(*key, {})) return std::nullopt;
    return std::move(check.rival->row_key);
}

void table_writer::run_exclusion(pending_check const& check, schema::table_layout const& layout) {
    auto const* const index = index_of(check);
    std::string const row_key = check.bytes.substr(schema::id_bytes);
    auto const row = with_.transaction.latest(row_key);
    if (index == nullptr || !row) return;
    exclusion_check constraint(with_, layout, static_cast<std::size_t>(index - layout.table->indexes.data()), true);
    if (auto const key = exclusion_key::of_stored(constraint.target, with_.layouts.indexed, *row))
        constraint.require(*key, row_key);
}

void table_writer::validate_exclusion(schema::table_layout const& layout, std::size_t i, keyed_row const& row) {
    if (!layout.table->indexes[i].is_exclusion()) return;
    exclusion_check check(with_, layout, i, false);
    auto const key = check.key_of(row);
    if (!key || check.claim(*key, row.key)) return;
    excluding_row const& rival = *check.rival;
    error violation = rival.row_key < row.key ? check.violation(*key, rival.key) : check.violation(rival.key, *key);
    reword_for_new_constraint(violation);
    throw error(std::move(violation));
}

}  // namespace phantomdb::exec
