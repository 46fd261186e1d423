/// @file Defines the index method of path indexes.
///
/// A value of a unique index may be the first entry of one row and a further entry of another. Writers therefore lock the form
/// that a first entry has, and look for both.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/index/path_scan.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

class path_index_method final : public index_method {
public:
    std::size_t change(index_reference target, index_write const& write, keyed_row const* before,
                       keyed_row const* after) const override {
        std::vector<std::string> old_entries, new_entries;
        if (before != nullptr && after != nullptr && before->key == after->key) {
            if (keeps_members(target.index, before->cells, after->cells)) return 0;
            old_entries = sorted_entries(target, write.rows, *before);
            new_entries = sorted_entries(target, write.rows, *after);
            if (old_entries == new_entries) return 0;
        }
        auto const remove = [&](std::string_view entry, schema::row_reference keys) {
            if (std::binary_search(new_entries.begin(), new_entries.end(), entry)) return;
            if (write.locks && !schema::needs_row_key(target.index, keys))
                write.transaction.lock(schema::as_first_entry(entry));
            write.transaction.erase(entry);
        };
        std::size_t bytes = 0;
        auto const add = [&](std::string_view entry, schema::row_reference keys) {
            if (std::binary_search(old_entries.begin(), old_entries.end(), entry)) return;
            bool const is_unique = !schema::needs_row_key(target.index, keys);
            if (is_unique) {
                if (auto const duplicate = find_duplicate(write, entry)) write.refuse_duplicate(keys, duplicate->first);
            }
            std::string_view const row = after->key.substr(schema::id_bytes);
            if (is_unique && write.transaction.would_reuse(entry)) write.transaction.put_reused(entry, row);
            else write.transaction.put(entry, row);
            bytes += entry.size() + after->key.size();
        };
        if (before != nullptr) each_entry(target, write.rows, *before, remove);
        if (after != nullptr) each_entry(target, write.rows, *after, add);
        return bytes;
    }

    std::optional<std::string> find_conflict(index_reference target, index_write const& write,
                                             schema::row_reference row) const override {
        std::string const table = storage::object_prefix(target.layout.table->id);
        std::optional<std::string> conflict;
        each_entry(target, write.rows, {table, row}, [&](std::string_view entry, schema::row_reference keys) {
            if (conflict || schema::needs_row_key(target.index, keys)) return;
            if (auto const duplicate = find_duplicate(write, entry)) conflict = table + duplicate->second;
        });
        return conflict;
    }

    flow_signal read(index_reference target, index_scan const& scan, stored_row_sink sink) const override {
        return path_scan{target, scan}.read(sink);
    }

    void each_entry(index_reference target, index_rows& rows, keyed_row const& row,
                    index_rows::entry_visitor visit) const override {
        auto const& index = target.index;
        schema::row_reference cells = row.cells;
        if (!rows.admit(target.layout, index, cells)) return;
        auto& [values, key] = rows.state_of<buffers>(target.layout, index.id);
        for (std::size_t n = 0, count = find_values(index, cells, values); n < count; ++n) {
            check_cancelled();
            for (std::size_t k = 0, rest = n; k < index.paths.size(); ++k) {
                if (!index.paths[k]) continue;
                documents::maybe_value const value = values[k][rest % values[k].size()];
                rest /= values[k].size();
                rows.set_computed(static_cast<std::size_t>(index.parts[k].column),
                                  value ? datum{value->bytes()} : nullable_datum{});
            }
            schema::make_entry_key(key, index, cells, row.key);
            if (n > 0) key.insert(schema::id_bytes, 1, schema::further_entry_mark);
            visit(key, cells);
        }
    }

private:
    using path_values = std::vector<std::vector<documents::maybe_value>>;
    struct buffers {
        path_values values;
        std::string key;
    };

    /// Returns the number of their combinations. Throws `program_limit_exceeded`.
    static std::size_t find_values(schema::table_layout::index const& index, schema::row_reference row,
                                   path_values& values) {
        constexpr std::size_t max_combinations = 10'000;
        values.resize(index.paths.size());
        std::size_t count = 1;
        for (std::size_t k = 0; k < index.paths.size(); ++k) {
            if (!index.paths[k]) continue;
            nullable_datum const cell = row.at(static_cast<std::size_t>(index.paths[k].document));
            documents::indexed_values(cell.null ? document_view() : document_view(cell.value.t), index.paths[k].path,
                                      values[k]);
            if (count > 1 && values[k].size() > 1 && count * values[k].size() > max_combinations) {
                throw error(errc::program_limit_exceeded,
                            "the arrays of a document make more than 10000 combinations in one index")
                    .with_hint("Give each array an index of its own.");
            }
            count *= values[k].size();
        }
        return count;
    }

    /// Most updates do not change the member that a path begins with.
    static bool keeps_members(schema::table_layout::index const& index, schema::row_reference before,
                              schema::row_reference after) {
        return !index.partial && std::ranges::all_of(index.paths, [&](schema::key_path const& key) {
            if (!key || before.nulls[key.document] != 0 || after.nulls[key.document] != 0) return false;
            std::string_view const member = documents::split_path(key.path).first;
            auto const a = document_view(before.values[key.document].t).find(member);
            auto const b = document_view(after.values[key.document].t).find(member);
            return a && b && a->bytes() == b->bytes();
        });
    }

    std::vector<std::string> sorted_entries(index_reference target, index_rows& rows, keyed_row const& row) const {
        std::vector<std::string> entries;
        each_entry(target, rows, row,
                   [&](std::string_view entry, schema::row_reference) { entries.emplace_back(entry); });
        std::ranges::sort(entries);
        return entries;
    }

    /// Returns the key and the value of an entry with the same unique value.
    static std::optional<std::pair<std::string, std::string>> find_duplicate(index_write const& write,
                                                                             std::string_view entry) {
        std::string const first = schema::as_first_entry(entry);
        if (write.locks) write.transaction.lock(first);
        for (std::string const& key : {first, schema::as_further_entry(first)}) {
            if (auto row = write.transaction.latest(key)) return std::pair(key, *std::move(row));
        }
        return std::nullopt;
    }
};

}  // namespace

index_method const& path_method() {
    static path_index_method const method;
    return method;
}

}  // namespace phantomdb::exec
