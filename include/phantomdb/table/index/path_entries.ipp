/// @file Defines the entries that a row has in a path index, and how `table_writer` keeps them.
///
/// A value of a unique index may be the first entry of one row and a further entry of another. So writers lock the form that a first
/// entry has, and look for both.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>

namespace phantomdb::exec {

void index_rows::each_entry(schema::table_layout const& layout, schema::table_layout::index const& index,
                            schema::row_reference row, std::string_view row_key, entry_visitor visit) {
    constexpr std::size_t most_combinations = 10'000;
    if (!admit(layout, index, row)) return;
    if (path_values_.size() < index.paths.size()) path_values_.resize(index.paths.size());
    std::size_t count = 1;
    for (std::size_t k = 0; k < index.paths.size(); ++k) {
        if (!index.paths[k]) continue;
        nullable_datum const cell = row.at(static_cast<std::size_t>(index.paths[k].document));
        documents::indexed_values(cell.null ? document_view() : document_view(cell.value.t), index.paths[k].path,
                                  path_values_[k]);
        std::size_t const values = path_values_[k].size();
        if (count > 1 && values > 1 && count * values > most_combinations) {
            throw error(errc::program_limit_exceeded,
                        "the arrays of a document make more than 10000 combinations in one index")
                .with_hint("Give each array an index of its own.");
        }
        count *= values;
    }
    for (std::size_t n = 0; n < count; ++n) {
        check_cancelled();
        for (std::size_t k = 0, rest = n; k < index.paths.size(); ++k) {
            if (!index.paths[k]) continue;
            documents::maybe_value const value = path_values_[k][rest % path_values_[k].size()];
            rest /= path_values_[k].size();
            auto const place = static_cast<std::size_t>(index.parts[k].column);
            nulls_[place] = !value;
            if (value) values_[place] = datum{value->bytes()};
        }
        schema::make_entry_key(key_, index, row, row_key);
        visit(n == 0 ? std::string_view(key_) : std::string_view(schema::as_further_entry(key_)), row);
    }
}

std::optional<std::string> table_writer::holder_of_path_value(std::string_view entry, bool locks) {
    std::string const first = schema::as_first_entry(entry);
    if (locks) with_.transaction.lock(first);
    for (std::string const& key : {first, schema::as_further_entry(first)}) {
        if (auto rest = with_.transaction.latest(key)) return other_key_ = key, rest;
    }
    return std::nullopt;
}

std::optional<table_writer::conflict> table_writer::find_path_conflict(schema::table_layout const& layout,
                                                                       std::size_t i, schema::row_reference row) {
    auto const& index = layout.indexes[i];
    std::string table;
    schema::append_id(table, layout.table->id);
    std::optional<conflict> rival;
    with_.layouts.indexed.each_entry(layout, index, row, table,
                                     [&](std::string_view entry, schema::row_reference keys) {
                                         if (rival || schema::needs_row_key(index, keys)) return;
                                         if (auto const rest = holder_of_path_value(entry, true))
                                             rival = conflict{table + *rest, i};
                                     });
    return rival;
}

std::size_t table_writer::add_path_entries(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                                           bool locks, std::span<std::string const> kept) {
    auto const& index = layout.indexes[i];
    std::size_t bytes = 0;
    with_.layouts.indexed.each_entry(
        layout, index, row, row_key_, [&](std::string_view entry, schema::row_reference keys) {
            if (std::binary_search(kept.begin(), kept.end(), entry)) return;
            if (!schema::needs_row_key(index, keys) && holder_of_path_value(entry, locks))
                refuse_duplicate(layout, i, keys, other_key_);
            with_.transaction.put(entry, std::string_view(row_key_).substr(schema::id_bytes));
            bytes += entry.size() + row_key_.size();
        });
    return bytes;
}

void table_writer::remove_path_entries(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                                       std::string_view row_key, bool locks, std::span<std::string const> kept) {
    auto const& index = layout.indexes[i];
    with_.layouts.indexed.each_entry(layout, index, row, row_key,
                                     [&](std::string_view entry, schema::row_reference keys) {
                                         if (std::binary_search(kept.begin(), kept.end(), entry)) return;
                                         if (locks && !schema::needs_row_key(index, keys))
                                             with_.transaction.lock(schema::as_first_entry(entry));
                                         with_.transaction.erase(entry);
                                     });
}

void table_writer::update_path_entries(schema::table_layout const& layout, std::size_t i, schema::row_reference before,
                                       std::string_view old_key, schema::row_reference after, bool locks) {
    auto const& index = layout.indexes[i];
    bool const stays = old_key == row_key_;
    // Most updates leave alone the member that a path begins with.
    auto const is_untouched = [&](schema::key_path const& key) {
        if (!key || before.nulls[key.document] != 0 || after.nulls[key.document] != 0) return false;
        std::string_view const member = documents::split_path(key.path).first;
        auto const a = document_view(before.values[key.document].t).find(member);
        auto const b = document_view(after.values[key.document].t).find(member);
        return a && b && a->bytes() == b->bytes();
    };
    if (stays && !index.partial && std::ranges::all_of(index.paths, is_untouched)) return;

    auto const entries_of = [&](schema::row_reference row) {
        std::vector<std::string> entries;
        if (!stays) return entries;
        with_.layouts.indexed.each_entry(
            layout, index, row, old_key,
            [&](std::string_view entry, schema::row_reference) { entries.emplace_back(entry); });
        std::ranges::sort(entries);
        return entries;
    };
    auto const old_entries = entries_of(before), new_entries = entries_of(after);
    if (stays && old_entries == new_entries) return;
    remove_path_entries(layout, i, before, old_key, locks, new_entries);
    add_path_entries(layout, i, after, locks, old_entries);
}

}  // namespace phantomdb::exec
