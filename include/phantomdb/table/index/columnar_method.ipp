/// @file Maintains columnar indexes.
///
///     entry   id of the index · rest of the row key   →   the indexed columns, as a row (codec/row.hpp)
///
/// The entries are thus the rows of a narrower table, and have a shape record as those of a columnar table do.
#pragma once

#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/table_access.hpp>

#include <string>
#include <vector>

namespace phantomdb::exec {

namespace {

class columnar_index_method final : public index_method {
public:
    std::size_t change(index_reference target, index_write const& write, keyed_row const* before,
                       keyed_row const* after) const override {
        bool const keeps_key = before != nullptr && after != nullptr && before->key == after->key;
        if (before != nullptr && !keeps_key) write.transaction.erase(entry_key(target, before->key));
        if (after == nullptr) return 0;
        std::string const bytes = copied_row(target, after->cells);
        if (keeps_key && bytes == copied_row(target, before->cells)) return 0;
        write.transaction.put(entry_key(target, after->key), bytes);
        return after->key.size() + bytes.size();
    }

    /// Scans read `columnar_copy` as a table. A plan that asks for whole rows gets those of the table.
    flow_signal read(index_reference target, index_scan const& scan, stored_row_sink sink) const override {
        return table_reader(target.layout, plan::access::full, -1, scan.reverse).read(scan.view, {}, sink);
    }

    bool verify(index_reference target, index_check const& check) const override {
        key_span const table = whole_table(target.layout), copy = whole_table(*target.index.columnar_copy);
        auto rows = check.view.scan(table.from, table.to);
        auto entries = check.view.scan(copy.from, copy.to, codec::wanted_values::raw());
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        storage::slice row, entry;
        bool has_row = rows.next(row), has_entry = entries.next(entry);
        while (has_row || has_entry) {
            check.step();
            int const order = !has_entry ? -1 : !has_row ? 1 : entry_key(target, row.key).compare(entry.key);
            if (order < 0) check.report(check.describe(row) + " has no entry");
            if (order > 0) check.report("an entry belongs to a row that does not exist");
            // The check of the table reports a damaged row.
            if (order == 0 && target.layout.rows.is_sound(row.value)) {
                target.layout.decode(row.value, values, nulls);
                if (copied_row(target, {values.data(), nulls.data()}) != entry.value)
                    check.report("the entry of " + check.describe(row) + " has other values than the row");
            }
            if (order <= 0) has_row = rows.next(row);
            if (order >= 0) has_entry = entries.next(entry);
        }
        return true;
    }

private:
    static std::string entry_key(index_reference target, std::string_view row_key) {
        std::string key;
        schema::append_id(key, target.index.id);
        key.append(row_key.substr(schema::id_bytes));
        return key;
    }

    static std::string copied_row(index_reference target, schema::row_reference row) {
        std::vector<datum> values(target.index.parts.size());
        std::vector<std::uint8_t> nulls(values.size());
        for (std::size_t i = 0; i < values.size(); ++i) {
            values[i] = row.values[target.index.parts[i].column];
            nulls[i] = row.nulls[target.index.parts[i].column];
        }
        std::string bytes;
        target.index.columnar_copy->rows.encode(bytes, values.data(), nulls.data());
        return bytes;
    }
};

}  // namespace

index_method const& columnar_method() {
    static columnar_index_method const method;
    return method;
}

}  // namespace phantomdb::exec
