/// @file Defines `consistency_check`, which compares tables, indexes, references and engine records with each other.
///
/// What the store gives back is taken as it is; whether its files are sound is for `verify` of the store to say. For each table:
/// 1. Rows are read in the order of their keys. Each must be readable, lie under the key that its values make, and have in each
///    index exactly the entry that its values make, leading back to it: so unique keys are unique. What it refers to must exist.
///    Its values must be valid (value/validity.hpp): earlier versions stored whatever a program wrote.
/// 2. Entries are counted. As different rows have different entries, an index with as many entries as rows call for has no other;
///    only where the number is wrong is each entry followed to its row.
/// 3. Where all rows are readable, `consistency_report::rules` looks at what takes SQL to evaluate.
/// 4. Sequences must have a state. One that will give numbers its column has already is worth a remark: users may want it so.
#pragma once

#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/table/constraints/reference_key.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/value/validity.hpp>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Where findings go, and what is told meanwhile.
struct consistency_report {
    /// `object` names a table or index: table "postgres.public.t".
    std::function<void(std::string const& object, std::string const& problem)> on_finding;
    /// Rows or entries of one object; may be empty. What it throws ends the check.
    std::function<void(std::string const& object, std::uint64_t done, std::uint64_t total)> on_progress{};
    std::uint64_t most_per_object = 20;  ///< further ones are only counted
    /// What is no damage, but may surprise; may be empty.
    std::function<void(std::string const& object, std::string const& remark)> on_remark{};
    /// Looks at the rows of a table, all readable, for what takes SQL to evaluate, and calls `found` for each problem; may be empty.
    std::function<void(schema::table_descriptor const& table, std::function<void(std::string problem)> const& found)>
        rules{};
    index_routines* routines = nullptr;
};

/// `View`: a read view of everything (`sql_view`); `catalog`: what it holds as of that view. Both outlive the check. O(rows and
/// entries), each row with a look-up for each index and reference. Uses little memory. One thread.
template <class View>
class consistency_check {
public:
    consistency_check(View const& view, schema::catalog const& catalog, consistency_report report)
        : view_(view), catalog_(catalog), report_(std::move(report)) {}

    /// Everything: keys that belong to nothing, engine records, tables. How many findings there were.
    std::uint64_t run() {
        check_objects();
        check_engine_records();
        for (auto const& [id, table] : catalog_.tables()) {
            if (id >= schema::first_user_id) check_table(*table);
        }
        check_sequences();
        sum_up();
        return findings_;
    }

    /// One table with its indexes and what it refers to. How many findings there are by now.
    std::uint64_t check_table(schema::table_descriptor const& table) {
        auto const of = layout_of(table.id);
        std::string const object = "table " + name_of(table);
        bool readable = false;
        guarded(object, [&] { readable = check_rows(*of); });
        if (readable) guarded(object, [&] { check_chunks(table.id); });
        if (table.feed.keep_seconds != 0) {
            guarded("change feed of " + object, [&] {
                constexpr auto part = mvcc::feed_part::changes;
                auto scan = view_.scan(mvcc::feed_prefix(table.id, part), mvcc::feed_end(table.id, part));
                std::array<storage::slice, batch> changes;
                for (std::uint64_t done = 0; std::size_t const count = scan.next_chunk(changes);) {
                    done += count;
                    if (report_.on_progress) report_.on_progress(object_, done, done);
                }
            });
        }
        if (readable && report_.rules) {
            guarded(object,
                    [&] { report_.rules(table, [&](std::string problem) { found_in(object, std::move(problem)); }); });
        }
        return findings_;
    }

    /// Every sequence must have a state, and should be ahead of the column it numbers.
    void check_sequences() {
        for (auto const& [id, sequence] : catalog_.sequences()) {
            std::string const object = "sequence \"" + sequence->schema_name + "." + sequence->name + "\"";
            guarded(object, [&] {
                std::string key = storage::object_prefix(schema::sequence_states_id);
                schema::append_id(key, id);
                auto const stored = view_.get(key);
                if (!stored) return found("it has no state: numbers would be given again");
                auto const state = codec::unpack<sequence_state>(*stored);
                auto const greatest = greatest_.find(id);
                if (greatest == greatest_.end() || !report_.on_remark || sequence->increment < 0) return;
                std::int64_t const next = state.last_value + (state.is_called ? sequence->increment : 0);
                if (next > greatest->second.value) return;
                report_.on_remark(object, "it goes on with " + std::to_string(next) + ", but " +
                                              greatest->second.column + " has values up to " +
                                              std::to_string(greatest->second.value));
            });
        }
    }

    /// Every object that has keys must be known to the catalog.
    void check_objects() {
        std::set<schema::object_id> known{schema::catalog_records_id,    schema::sequence_states_id,
                                          schema::cluster_goals_id,      schema::sagas_id,
                                          schema::engine_records_id,     schema::transaction_outcomes_id,
                                          schema::unfinished_indexes_id, mvcc::held_records_id,
                                          mvcc::feed_records_id,         schema::shard_map_id,
                                          schema::replication_slots_id,  schema::large_objects_id,
                                          mvcc::staged_commits_id};
        known.insert({schema::origins_and_epochs_id, schema::group_records_id});
        for (auto const& [id, table] : catalog_.tables()) {
            known.insert({id, id | codec::chunk_object_bit});
            for (auto const& index : table->indexes) {
                if (!index.primary) known.insert(index.id);
            }
        }
        guarded("database", [&] {
            // A crash may have left some of them: opening the database erases their entries.
            for (schema::object_id const id : unfinished_indexes(view_))
                known.insert({id, id | codec::chunk_object_bit});
            std::string from;
            for (;;) {
                auto scan = view_.scan(from, {});
                storage::slice first;
                bool has_more = false;
                if (!storage::avoids_damage([&] { has_more = scan.next(first); })) {
                    auto const next = known.upper_bound(storage::object_of(from));  // Other steps report the page.
                    if (next == known.end()) break;
                    from = storage::object_prefix(*next);
                    continue;
                }
                if (!has_more) break;
                schema::object_id const id = storage::object_of(first.key);
                if (!known.contains(id))
                    found("keys of object " + std::to_string(id) + " belong to no table and no index");
                from = storage::object_end(id);
                if (from.empty()) break;
            }
        });
    }

    /// Every table and index must be kept by the engine that the catalog asks for.
    void check_engine_records() {
        std::map<schema::object_id, codec::engine> asked;
        std::map<schema::object_id, std::string> shapes;
        for (auto const& [id, table] : catalog_.tables()) {
            if (id >= schema::first_user_id) asked.merge(schema::engines_of(*table));
            shapes.merge(schema::column_shapes_of(table.get()));
        }
        guarded("engine records", [&] {
            auto const unfinished = unfinished_indexes(view_);
            auto scan = view_.scan(storage::object_prefix(schema::engine_records_id),
                                   storage::object_end(schema::engine_records_id));
            storage::slice record;
            while (scan.next(record)) {
                if (record.key == codec::split_rows_key) continue;
                if (auto const table = codec::table_of_shape_record(record.key)) {
                    auto const wanted = shapes.extract(*table);
                    if (!unfinished.contains(*table) && (wanted.empty() || wanted.mapped() != record.value))
                        found("the column shape of object " + std::to_string(*table) + " does not match the catalog");
                    continue;
                }
                auto const object = codec::object_of_engine_record(record.key);
                if (!object) {
                    found("a record has a key that is none: " + hex(record.key));
                    continue;
                }
                std::string const which = "the record of object " + std::to_string(*object);
                auto const wanted = asked.find(*object);
                if (wanted == asked.end()) {
                    if (unfinished.contains(*object)) continue;
                    found(which + " belongs to no table and no index");
                    continue;
                }
                codec::engine const is = storage::decode_route(*object, record.value).asked_for;
                if (is != wanted->second) {
                    found(which + " asks for " + std::string(codec::engine_name(is)) + ", the catalog for " +
                          std::string(codec::engine_name(wanted->second)));
                }
                asked.erase(wanted);
            }
            for (auto const& [id, shape] : shapes)
                found("columnar object " + std::to_string(id) + " has no column shape");
            for (auto const& [id, kept_by] : asked) {
                if (kept_by == codec::engine::btree) continue;
                found("object " + std::to_string(id) + " has no record, the catalog asks for " +
                      std::string(codec::engine_name(kept_by)));
            }
        });
    }

private:
    static constexpr std::size_t batch = 128;
    using layout = schema::table_layout;

    /// Keys to look up together, and what must be found there.
    struct look_ups {
        std::vector<std::string> keys;
        std::vector<std::string> values;  // of index entries
        std::vector<std::size_t> rows;    // of the batch
        void clear() { keys.clear(), values.clear(), rows.clear(); }
        void add(std::string_view key, std::string_view value, std::size_t row) {
            keys.emplace_back(key), values.emplace_back(value), rows.push_back(row);
        }
    };
    struct reference {
        schema::foreign_key_descriptor const* key;
        std::shared_ptr<layout const> parent;
        look_ups targets;
    };
    struct one_index {
        layout::index const* index;
        std::string object;
        look_ups entries;
        std::uint64_t expected = 0;
        bool sound = true;
    };

    /// The greatest value of a column that a sequence numbers.
    struct numbered_column {
        std::string column;
        std::int64_t value = 0;
    };

    /// Whether all rows can be read.
    bool check_rows(layout const& of) {
        schema::table_descriptor const& table = *of.table;
        std::string const object = "table " + name_of(table);
        std::vector<one_index> indexes;
        for (std::size_t i = 0; i < of.indexes.size(); ++i) {
            if (of.indexes[i].primary) continue;
            if (!can_compute(table, table.indexes[i], report_.routines)) {
                if (report_.on_remark)
                    report_.on_remark(object, "index \"" + table.indexes[i].name +
                                                  "\" is checked only by phantomdb_check() in its own database");
                continue;
            }
            if (!has_current_keys(table.indexes[i])) {
                if (linked_collations != nullptr)
                    found("index \"" + table.indexes[i].name + "\" was built with another version of " +
                          (table.indexes[i].stemmer_version.empty() ? "ICU" : "libstemmer"));
                continue;
            }
            indexes.push_back(
                {&of.indexes[i], "index \"" + table.indexes[i].name + "\" of table " + name_of(table), {}, 0, true});
        }
        std::vector<reference> references;
        for (auto const& key : table.foreign_keys) {
            if (!key.validated) continue;
            auto parent = layout_of(key.referenced_table);
            auto const* const target = parent ? schema::target_index(*parent->table, key) : nullptr;
            if (target && !has_current_keys(*target)) continue;  // dealt with at its own table
            if (parent) references.push_back({&key, std::move(parent), {}});
            else found("foreign key \"" + key.name + "\" refers to a table that does not exist");
        }

        std::string const from = storage::object_prefix(table.id), to = storage::object_end(table.id);
        std::uint64_t const total = report_.on_progress ? view_.estimate(from, to) : 0;
        std::uint64_t rows = 0;
        bool readable = true;
        auto scan = view_.scan(from, to);
        std::array<storage::slice, batch> slices;
        while (std::size_t const n = scan.next_chunk(std::span(slices))) {
            for (std::size_t i = 0; i < n; ++i) readable &= check_row(of, slices[i], i, indexes, references);
            std::erase_if(indexes, [&](one_index& index) {
                return !guarded_aside(index.object, [&] { look_at_entries(of, index, slices); });
            });
            std::erase_if(references, [&](reference& one) {
                return !guarded_aside("foreign key \"" + one.key->name + "\" of " + object,
                                      [&] { look_at_targets(of, one, slices); });
            });
            rows += n;
            if (report_.on_progress) report_.on_progress(object, rows, std::max(rows, total));
        }
        for (auto& index : indexes) guarded(index.object, [&] { check_entries(of, index, readable); });
        return readable;
    }

    /// Every chunk must belong to a large value of its row. Missing chunks make the row unreadable.
    void check_chunks(schema::object_id table) {
        schema::object_id const object = table | codec::chunk_object_bit;
        auto scan = view_.scan(storage::object_prefix(object), storage::object_end(object));
        for (storage::slice chunk; scan.next(chunk);) {
            std::string const key = codec::row_key_of_chunk(chunk.key);
            auto const stored = view_.get_stored(key);
            auto const has_chunk = [&](codec::large_value const& one) {
                return codec::chunk_key(key, one.column, 0) <= chunk.key &&
                       chunk.key < codec::chunk_key(key, one.column, one.chunks());
            };
            if (!stored || std::ranges::none_of(codec::split_row::parse(*stored).values, has_chunk))
                found("the part of a large value under " + hex(chunk.key) + " belongs to no row");
        }
    }

    /// Notes what has to be looked up for a row; false where it cannot be read.
    bool check_row(layout const& of, storage::slice row, std::size_t at, std::vector<one_index>& indexes,
                   std::vector<reference>& references) {
        if (!of.rows.is_sound(row.value)) {
            found("the row under " + hex(row.key) + " cannot be read");
            return false;
        }
        of.decode(row.value, values_, nulls_);
        schema::row_reference const cells{values_.data(), nulls_.data()};
        if (of.is_numbered()) {
            if (row.key.size() != schema::id_bytes + 8) found("the key " + hex(row.key) + " belongs to no row");
        } else if (schema::has_null(*of.primary(), cells)) {
            found("the row under " + hex(row.key) + " has a null in its primary key");
        } else if (schema::row_key(of, cells) != row.key) {
            found(describe(of, row) + " is stored under the key of another");
        }
        for (std::size_t i = 0; i < of.table->columns.size(); ++i) {
            schema::column_descriptor const& column = of.table->columns[i];
            if (column.dropped) continue;
            if (nulls_[i] != 0) {
                if (column.not_null && !is_in_primary_key(of, i))
                    found(describe(of, row) + " has a null in column \"" + column.name + "\", which is NOT NULL");
                continue;
            }
            if (can_be_invalid(column.type.id)) check_value(of, row, column, values_[i]);
            if (column.sequence == 0 || !is_integer(column.type.id) || !is_unique(*of.table, i)) continue;
            auto [seen, fresh] = greatest_.try_emplace(column.sequence);
            if (fresh) seen->second = {"column \"" + column.name + "\" of table " + name_of(*of.table), values_[i].i};
            seen->second.value = std::max(seen->second.value, values_[i].i);
        }
        for (auto& one : indexes) {
            indexed_.each_entry(of, *one.index, cells, row.key, [&](std::string_view entry, schema::row_reference) {
                if (one.index->stores_columns())
                    one.entries.add(entry, schema::encode_entry_value(*one.index, cells, row.key), at);
                else one.entries.add(entry, row.key.substr(schema::id_bytes), at);
                ++one.expected;
            });
        }
        for (auto& one : references) {
            if (detail::refers_to_nothing(*one.key, cells)) continue;
            target_key const target = key_of_target(*one.parent, *one.key, of, cells);
            if (target.possible) one.targets.add(target.bytes, {}, at);
            else report_reference(of, one, row);
        }
        return true;
    }

    void check_value(layout const& of, storage::slice row, schema::column_descriptor const& column, datum value) {
        try {
            require_valid(column.type.id, value);
        } catch (error const& e) {
            found(describe(of, row) + " has an invalid value in column \"" + column.name + "\": " + e.message);
        }
    }

    static bool is_in_primary_key(layout const& of, std::size_t column) {
        if (of.is_numbered()) return false;
        auto const& parts = of.primary()->parts;
        return std::any_of(parts.begin(), parts.end(),
                           [&](auto const& part) { return static_cast<std::size_t>(part.column) == column; });
    }
    /// Whether a column alone is a unique key, so that a number given twice is an error.
    static bool is_unique(schema::table_descriptor const& table, std::size_t column) {
        return std::any_of(table.indexes.begin(), table.indexes.end(), [&](auto const& index) {
            return index.unique && !index.is_partial() && index.keys.size() == 1 &&
                   static_cast<std::size_t>(index.keys[0].column) == column;
        });
    }

    template <class Slices>
    void look_at_entries(layout const& of, one_index& one, Slices const& rows) {
        look_up(one.entries, [&](std::size_t i, std::optional<storage::stored_value> const& there) {
            if (there && there->value == one.entries.values[i]) return;
            one.sound = false;
            storage::slice const row = rows[one.entries.rows[i]];
            bool const is_further =
                !one.index->paths.empty() && one.entries.keys[i][schema::id_bytes] == schema::further_entry_mark;
            std::string const key = is_further ? "an element of an array" : columns_text(of, *one.index, row);
            std::string problem = describe(of, row) + " has no entry for " + key;
            if (there) {
                bool const is_own =
                    one.index->stores_columns() && there->value.starts_with(row.key.substr(schema::id_bytes));
                problem = "the entry for " + key + " of " + describe(of, row) +
                          (is_own ? " stores values that the row does not have" : " points to another row");
            }
            found_in(one.object, std::move(problem));
        });
        one.entries.clear();
    }

    template <class Slices>
    void look_at_targets(layout const& of, reference& one, Slices const& rows) {
        look_up(one.targets, [&](std::size_t i, std::optional<storage::stored_value> const& there) {
            if (!there) report_reference(of, one, rows[one.targets.rows[i]]);
        });
        one.targets.clear();
    }

    void report_reference(layout const& of, reference const& one, storage::slice row) {
        found(describe(of, row) + " refers by foreign key \"" + one.key->name + "\" to a row of table " +
              name_of(*one.parent->table) + " that does not exist");
    }

    bool verify_by_method(layout const& of, one_index const& one) {
        auto const describe_row = [&](storage::slice row) { return describe(of, row); };
        auto const report = [&](std::string problem) { found(std::move(problem)); };
        std::uint64_t steps = 0;
        auto const step = [&] {
            if (++steps % batch == 0 && report_.on_progress) report_.on_progress(one.object, steps, steps);
        };
        return method_of(*one.index).verify({of, *one.index, report_.routines}, {view_, describe_row, report, step});
    }

    /// Entries are as many as rows call for, or each is followed.
    void check_entries(layout const& of, one_index const& one, bool rows_readable) {
        if (one.index->has_method() && verify_by_method(of, one)) return;
        std::string const from = storage::object_prefix(one.index->id), to = storage::object_end(one.index->id);
        std::array<storage::slice, batch> slices;
        std::uint64_t entries = 0;
        {
            auto scan = view_.scan(from, to);
            while (std::size_t const n = scan.next_chunk(std::span(slices))) {
                entries += n;
                if (report_.on_progress) report_.on_progress(one.object, entries, std::max(entries, one.expected));
            }
        }
        if (one.sound && rows_readable && entries == one.expected) return;
        auto scan = view_.scan(from, to);
        look_ups targets;
        while (std::size_t const n = scan.next_chunk(std::span(slices))) {
            targets.clear();
            for (std::size_t i = 0; i < n; ++i)
                targets.add(
                    storage::object_prefix(of.table->id) + std::string(schema::row_key_in(*one.index, slices[i].value)),
                    {}, i);
            look_up(targets, [&](std::size_t i, std::optional<storage::stored_value> const& there) {
                if (!there) {
                    found("the entry " + hex(slices[i].key) + " points to a row that does not exist");
                    return;
                }
                if (!of.rows.is_sound(there->value)) return;  // told with the table
                of.decode(there->value, values_, nulls_);
                bool fits = false;
                indexed_.each_entry(
                    of, *one.index, {values_.data(), nulls_.data()}, targets.keys[i],
                    [&](std::string_view entry, schema::row_reference) { fits |= entry == slices[i].key; });
                if (!fits) {
                    found("the entry " + hex(slices[i].key) + " is not that of " +
                          describe(of, {targets.keys[i], there->value}) + ", to which it points");
                }
            });
        }
    }

    template <class Use>
    void look_up(look_ups const& wanted, Use&& use) {
        std::array<std::string_view, batch> keys;
        for (std::size_t first = 0; first < wanted.keys.size(); first += batch) {
            std::array<std::optional<storage::stored_value>, batch> there;
            std::size_t const n = std::min(batch, wanted.keys.size() - first);
            for (std::size_t i = 0; i < n; ++i) keys[i] = wanted.keys[first + i];
            view_.get_many(std::span(keys).first(n), std::span(there).first(n));
            for (std::size_t i = 0; i < n; ++i) use(first + i, there[i]);
        }
    }

    // ---- words ----

    std::string name_of(schema::table_descriptor const& table) const {
        std::string name = "\"";
        auto const home = catalog_.schema(table.schema);
        auto const database = home ? catalog_.database(home->database) : nullptr;
        if (database) name += database->name + ".";
        return name + table.schema_name + "." + table.name + "\"";
    }

    /// "row (id)=(5)"
    std::string describe(layout const& of, storage::slice row) {
        if (of.is_numbered()) {
            std::uint64_t number = 0;
            for (char const byte : row.key.substr(schema::id_bytes))
                number = number << 8 | static_cast<unsigned char>(byte);
            return "row number " + std::to_string(number);
        }
        return "row " + columns_text(of, *of.primary(), row);
    }
    std::string columns_text(layout const& of, layout::index const& index, storage::slice row) {
        of.decode(row.value, shown_values_, shown_nulls_);
        schema::row_reference cells{shown_values_.data(), shown_nulls_.data()};
        indexed_.admit(of, index, cells);
        auto const ordinal = static_cast<std::size_t>(&index - of.indexes.data());
        constexpr std::string_view word = "Key ";
        return index_key_text(*of.table, of.table->indexes[ordinal], cells, settings_).substr(word.size());
    }

    static std::string hex(std::string_view bytes) {
        constexpr std::size_t most = 64;
        std::string text = "\\x";
        for (char const byte : bytes.substr(0, most)) {
            text += "0123456789abcdef"[static_cast<unsigned char>(byte) >> 4];
            text += "0123456789abcdef"[static_cast<unsigned char>(byte) & 15];
        }
        return bytes.size() > most ? text + "..." : text;
    }

    // ---- findings ----

    /// Runs a part of the check; damage that keeps it from being done is a finding.
    template <class F>
    void guarded(std::string object, F&& part) {
        object_ = std::move(object);
        try {
            part();
        } catch (error const& e) {
            if (e.code != errc::data_corrupted && e.code != errc::index_corrupted && e.code != errc::internal_error)
                throw;
            found(e.message);
        }
    }
    /// Blames `object` instead of the current one if `part` meets a damaged page, and then returns false.
    template <class F>
    bool guarded_aside(std::string const& object, F&& part) {
        try {
            part();
            return true;
        } catch (error const& e) {
            if (e.code != errc::data_corrupted) throw;
            found_in(object, e.message);
            return false;
        }
    }
    void found(std::string problem) { found_in(object_, std::move(problem)); }
    void found_in(std::string const& object, std::string problem) {
        ++findings_;
        if (++told_[object] <= report_.most_per_object && report_.on_finding)
            report_.on_finding(object, with_invalid_bytes_escaped(problem));
    }
    /// Says how many findings were only counted.
    void sum_up() {
        for (auto& [object, times] : told_) {
            if (times > report_.most_per_object && report_.on_finding)
                report_.on_finding(object, "and " + std::to_string(times - report_.most_per_object) + " more");
        }
        told_.clear();
    }

    std::shared_ptr<layout const> layout_of(schema::object_id id) {
        auto& known = layouts_[id];
        if (!known) {
            if (auto table = catalog_.table(id)) known = std::make_shared<layout const>(table);
        }
        return known;
    }

    View const& view_;
    schema::catalog const& catalog_;
    consistency_report report_;
    format_settings settings_;
    std::map<schema::object_id, std::shared_ptr<layout const>> layouts_;
    std::string object_;
    std::map<std::string, std::uint64_t> told_;
    std::map<schema::object_id, numbered_column> greatest_;  // by sequence
    std::uint64_t findings_ = 0;
    std::vector<datum> values_, shown_values_;
    std::vector<std::uint8_t> nulls_, shown_nulls_;
    index_rows indexed_{report_.routines};
};

}  // namespace phantomdb::exec
