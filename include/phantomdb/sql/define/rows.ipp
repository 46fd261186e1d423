#include <phantomdb/exec/vector/spill/row_buffer.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/sql/define/concurrent_build.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/sql/shards/group_places.hpp>
#include <phantomdb/table/constraints/exclusion.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/lock_batches.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

std::string table_begin(schema::object_id table) {
    std::string key;
    schema::append_id(key, table);
    return key;
}

/// Shows all rows of a table as this transaction sees them now, some at a time.
template <class Visit>
void each_stored_batch(session_context& session, schema::object_id table, Visit const& visit) {
    std::string const from = table_begin(table), to = table_begin(table + 1);
    auto view = session.transaction()->view();
    auto scan = view.scan(from, to);
    std::vector<storage::slice> rows(256);
    while (std::size_t n = scan.next_chunk(rows)) {
        session.cancel.check();
        visit(std::span<storage::slice const>(rows).first(n));
    }
}

/// 40001 where the transaction keeps a snapshot from before the newest rows of a table: a definition has to hold for them, too.
void require_newest_rows(session_context& session, schema::object_id table) {
    if (session.modes.level == mvcc::isolation::read_committed) return;
    std::string const from = table_begin(table), to = table_begin(table + 1);
    auto const seen = session.transaction()->view(), newest = session.transaction()->latest_view();
    auto a = seen.scan(from, to), b = newest.scan(from, to);
    storage::slice here, there;
    for (;;) {
        session.cancel.check();
        bool const more = a.next(here);
        if (more == b.next(there) && (!more || (here.key == there.key && here.value == there.value))) {
            if (!more) return;
            continue;
        }
        throw error(errc::serialization_failure, "could not serialize access due to concurrent update")
            .with_detail("Rows of the table were changed after this transaction took its snapshot.")
            .with_hint("Run the transaction again.");
    }
}

/// Decodes only the columns that an index needs. The others keep their values.
void decode_indexed(schema::table_layout const& layout, std::size_t number, std::string_view row,
                    std::vector<datum>& values, std::vector<std::uint8_t>& nulls) {
    schema::table_layout::index const& index = layout.indexes[number];
    if (!index.is_plain() || index.has_method() || index.checked_apart ||
        layout.table->indexes[number].stands_for_primary)
        return layout.decode(row, values, nulls);
    values.resize(layout.rows.size());
    nulls.resize(layout.rows.size(), 1);
    auto const decode = [&](std::size_t column) {
        nullable_datum const cell = layout.read(row, column);
        values[column] = cell.value;
        nulls[column] = cell.null;
    };
    for (schema::key_part const& part : index.parts) decode(static_cast<std::size_t>(part.column));
    for (std::int16_t const column : index.stored_columns) decode(static_cast<std::size_t>(column));
}

std::string written(schema::table_descriptor const& table) {
    return quote_name(table.schema_name) + "." + quote_name(table.name);
}

std::uint64_t estimated_rows(session_context& session, schema::object_id table) {
    return session.transaction()->view().estimate(table_begin(table), table_begin(table + 1));
}

/// Returns whether the index's method has built it, which checks no constraint.
bool write_entries(session_context& session, schema::table_layout const& layout, std::size_t index, index_build& build,
                   work_report& report) {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    std::uint64_t done = 0, total = estimated_rows(session, layout.table->id);
    report.at(0, total);
    auto const& target = layout.indexes[index];
    auto const builder = target.has_method()
                             ? exec::method_of(target).make_builder(
                                   {layout, target, &session.core(), session.transaction()->spill_account()})
                             : nullptr;
    auto const put = [&](std::string_view key, std::string_view bytes) { build.put(key, bytes); };
    each_stored_batch(session, layout.table->id, [&](std::span<storage::slice const> rows) {
        for (storage::slice const& row : rows) {
            if (++done % 1024 == 0) report.at(done, total);
            decode_indexed(layout, index, row.value, values, nulls);
            if (builder) builder->add({row.key, {values.data(), nulls.data()}}, put);
            else build.add(layout, index, row.key, {values.data(), nulls.data()});
        }
    });
    report.at(done, done);
    if (builder) builder->finish(put);
    build.write_sorted(layout, index, [&](std::uint64_t written) { report.at(written, done, true); });
    return builder != nullptr;
}

}  // namespace

void fill_index(session_context& session, schema::table_descriptor const& table, std::size_t index, bool is_new) {
    if (session.catalog().table(table.id)->indexes[index].is_definition_only()) return;
    require_newest_rows(session, table.id);
    auto layout = session.layouts.of(session.catalog().table(table.id));
    work_report report(session, maintenance_work::kind::create_index, table.id, table.indexes[index].id);
    // Entries that are committed ahead would go to the root group. A staged commit takes them to their own groups.
    bool const is_placed = session.transaction()->has_written(cluster::object_rule_key(table.indexes[index].id));
    index_build build(session, table.indexes[index], estimated_rows(session, table.id), is_new && !is_placed);
    bool const is_unchecked = write_entries(session, *layout, index, build, report);
    build.finish();
    if (!is_unchecked || !table.indexes[index].is_exclusion()) return;
    exec::table_writer writer(session.writing());
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    each_stored_batch(session, table.id, [&](std::span<storage::slice const> rows) {
        for (storage::slice const& row : rows) {
            layout->decode(row.value, values, nulls);
            writer.validate_exclusion(*layout, index, {row.key, {values.data(), nulls.data()}});
        }
    });
}

void fill_indexes_concurrently(session_context& session, std::vector<index_position> const& indexes, bool is_reindex) {
    using kind = maintenance_work::kind;
    std::vector<std::shared_ptr<schema::table_layout const>> layouts;
    std::list<index_build> entries;
    std::list<concurrent_build> builds;
    std::optional<work_report> report;
    for (auto const& [table, index] : indexes) {
        schema::table_layout const& layout = *layouts.emplace_back(session.layouts.of(session.catalog().table(table)));
        schema::index_descriptor const& described = layout.table->indexes[index];
        if (described.is_definition_only()) continue;
        report.emplace(session, is_reindex ? kind::reindex_concurrently : kind::create_index_concurrently, table,
                       described.id);
        index_build& build = entries.emplace_back(session, described, estimated_rows(session, table), true);
        builds.emplace_back(session, layout, index, build);
        write_entries(session, layout, index, build, *report);
        build.flush();
    }
    if (!builds.empty()) concurrent_build::finish(builds);
}

void each_stored_row(session_context& session, schema::table_layout const& layout,
                     function_ref<void(schema::row_reference)> visit) {
    require_newest_rows(session, layout.table->id);
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    each_stored_batch(session, layout.table->id, [&](std::span<storage::slice const> rows) {
        for (storage::slice const& row : rows) {
            layout.decode(row.value, values, nulls);
            visit({values.data(), nulls.data()});
        }
    });
}

void verify_check(session_context& session, schema::table_descriptor const& table,
                  schema::check_descriptor const& check) {
    require_newest_rows(session, table.id);
    session.query_all_rows(
        "SELECT 1 FROM ONLY " + written(table) + " WHERE NOT (" + check.expression + ") LIMIT 1",
        [&](std::span<nullable_datum const>) {
            if (auto const& origin = check.origin) throw exec::outside_domain(origin.domain_name, origin.rule);
            throw error(errc::check_violation, "check constraint \"" + check.name + "\" of relation \"" + table.name +
                                                   "\" is violated by some row")
                .on_table(table.schema_name, table.name)
                .on_constraint(check.name);
        },
        {}, true);
}

void verify_foreign_key(session_context& session, schema::table_descriptor const& table,
                        schema::foreign_key_descriptor const& key) {
    require_newest_rows(session, table.id);
    auto layout = session.layouts.of(session.catalog().table(table.id));
    exec::table_writer writer(session.writing());
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    auto const decoded = [&](storage::slice const& row) {
        layout->decode(row.value, values, nulls);
        return schema::row_reference{values.data(), nulls.data()};
    };
    each_stored_batch(session, table.id, [&](std::span<storage::slice const> rows) {
        if (exec::takes_locks_in_batches(*session.transaction())) {
            exec::rehearse_changes(writer, *layout, rows.size(), [&](exec::table_writer& trial, std::size_t i) {
                trial.has_reference(*layout, key, decoded(rows[i]));
            });
        }
        for (storage::slice const& row : rows) writer.require_reference(*layout, key, decoded(row));
    });
}

void verify_keys_over(session_context& session, schema::table_descriptor const& table, std::size_t column) {
    auto const is_among = [&](auto const& columns) {
        return std::ranges::count(columns, static_cast<std::int16_t>(column)) > 0;
    };
    auto const refers_to_it = [&](auto const& key) {
        return key.referenced_table == table.id && is_among(key.referenced_columns);
    };
    for (auto const& key : table.foreign_keys) {
        if (key.validated && (is_among(key.columns) || refers_to_it(key))) verify_foreign_key(session, table, key);
    }
    for (schema::object_id id : table.referenced_by) {
        auto const child = session.catalog().table(id);
        if (!child || id == table.id) continue;
        for (auto const& key : child->foreign_keys) {
            if (key.validated && refers_to_it(key)) verify_foreign_key(session, *child, key);
        }
    }
}

void verify_not_null(session_context& session, schema::table_descriptor const& table, std::size_t column) {
    require_newest_rows(session, table.id);
    session.query_all_rows("SELECT 1 FROM ONLY " + written(table) + " WHERE num_nulls(" +
                               quote_name(table.columns[column].name) + ") = 1 LIMIT 1",
                           [&](std::span<nullable_datum const>) {
                               throw error(errc::not_null_violation, "column \"" + table.columns[column].name +
                                                                         "\" of relation \"" + table.name +
                                                                         "\" contains null values")
                                   .on_table(table.schema_name, table.name)
                                   .on_column(table.columns[column].name);
                           });
}

void erase_all(session_context& session, schema::object_id id) {
    session.transaction()->erase_span(table_begin(id), table_begin(id + 1));
    note_rewrite(session.shared, *session.transaction(), id);
    if (session.transaction()->latest(codec::split_rows_key))
        session.transaction()->erase_span(codec::chunk_prefix(table_begin(id)),
                                          codec::chunk_prefix(table_begin(id + 1)));
    if (session.catalog().table(id))
        session.transaction()->erase(mvcc::row_history::truncation_notice(table_begin(id)));
}

void run_pending_checks(session_context& session, schema::table_descriptor const& table) {
    pl::refuse_table_in_use(session, "ALTER TABLE", [&](schema::object_id id) { return id == table.id; });
    auto const holds_row_of_table = [&](exec::pending_check const& check) {
        if (check.what != exec::pending_check::kind::parent_row) return check.table == table.id;
        auto const child = session.catalog().table(check.table);
        return child && std::ranges::any_of(child->foreign_keys, [&](schema::foreign_key_descriptor const& key) {
                   return key.name == check.foreign_key && key.referenced_table == table.id;
               });
    };
    try {
        exec::table_writer(session.writing()).run_early(holds_row_of_table);
    } catch (error const& violation) {
        if (violation.code != errc::foreign_key_violation && violation.code != errc::unique_violation &&
            violation.code != errc::exclusion_violation)
            throw;
        throw error(errc::object_in_use,
                    "cannot ALTER TABLE \"" + table.name + "\" because it has pending trigger events")
            .with_hint("Satisfy the deferred constraint \"" + violation.constraint_name + "\" first.");
    }
}

void write_again(session_context& session, schema::object_id id, mvcc::move_progress const& progress) {
    require_newest_rows(session, id);
    std::string const from = table_begin(id), to = table_begin(id + 1);
    // The newest rows, whatever the snapshot: what is not written again is gone.
    auto view = session.transaction()->latest_view();
    std::uint64_t const total = view.estimate(from, to);
    std::uint64_t done = 0;
    auto scan = view.scan(from, to, codec::wanted_values::raw());
    std::vector<storage::slice> entries(256);
    while (std::size_t n = scan.next_chunk(entries)) {
        session.cancel.check();
        for (std::size_t i = 0; i < n; ++i) session.transaction()->put(entries[i].key, entries[i].value);
        progress(done += n, std::max(done, total));
    }
}

bool is_moved_online(session_context& session, schema::object_id table, schema::object_id object) {
    if (!mvcc::moves_online(*session.shared.shard)) return false;
    // To who keeps a snapshot, rows that others have moved would look changed.
    if (session.modes.level != mvcc::isolation::read_committed) return false;
    auto const committed = session.shared.catalog.current()->table(table);
    return committed && schema::engines_of(*committed).contains(object);
}

void ask_for_engine(session_context& session, schema::object_id object, schema::engine wanted) {
    session.finish_edit();  // whose record would say that the object has been written anew
    session.transaction()->put(codec::engine_record_key(object), codec::engine_wish_value(wanted));
}

void forget_engine(session_context& session, schema::object_id object) {
    auto transaction = session.begin_apart();
    transaction.erase(codec::engine_record_key(object));
    transaction.commit();
}

void each_row_of(session_context& session, prepared_statement const& source, std::span<nullable_datum const> parameters,
                 std::function<void(schema::row_reference)> const& visit) {
    struct visiting_sink final : result_sink {
        std::function<void(schema::row_reference)> const& show;
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        explicit visiting_sink(std::function<void(schema::row_reference)> const& how) : show(how) {}
        void begin_rows(std::vector<result_column> const& columns) override {
            values.resize(columns.size());
            nulls.resize(columns.size());
        }
        bool rows(row_block const& block) override {
            for (std::size_t i = 0; i < block.rows; ++i) {
                for (std::size_t c = 0; c < values.size(); ++c) {
                    values[c] = block.columns[c][i];
                    nulls[c] = block.nulls[c][i];
                }
                show({values.data(), nulls.data()});
            }
            return true;
        }
    } sink(visit);
    run_query(session.core(), source, parameters, sink);
}

void rewrite(session_context& session, schema::table_descriptor const& before, schema::table_descriptor const& after,
             std::string const& query, value_change const& change, bool is_definition) {
    require_newest_rows(session, before.id);
    run_pending_checks(session, before);
    work_report report(session, maintenance_work::kind::rewrite, before.id);
    // The new rows are made first: writing them while reading would mix the two.
    exec::row_buffer rows(
        [&] {
            std::vector<sql_type> types;
            for (auto const& column : after.columns) types.push_back(column.type);
            return types;
        }(),
        session.facts.spill);
    std::vector<std::size_t> living;
    for (std::size_t i = 0; i < after.columns.size(); ++i) {
        if (!after.columns[i].dropped) living.push_back(i);
    }
    std::vector<sql_type> types;
    for (std::size_t i : living) types.push_back(after.columns[i].type);
    std::vector<nullable_datum> cells(after.columns.size());
    arena memory;
    session.query_all_rows(
        query,
        [&](std::span<nullable_datum const> row) {
            for (std::size_t i = 0; i < living.size(); ++i)
                cells[living[i]] = change ? change(after.columns[living[i]].type, row[i], memory) : row[i];
            rows.push(cells);
            memory.reset();
        },
        std::move(types), is_definition);
    erase_all(session, before.id);
    for (auto const& index : before.indexes) {
        if (!index.primary) erase_all(session, index.id);
    }
    schema::table_descriptor renewed = after;
    for (auto& index : renewed.indexes) index.documents_by_bytes = false;
    session.edit().put(std::move(renewed));
    bind_indexes(session, after.id);
    session.finish_edit();
    renew_group_rules(session.shared, *session.transaction(), session.catalog(), *session.catalog().table(after.id));
    std::vector<datum> values(after.columns.size());
    std::vector<std::uint8_t> nulls(after.columns.size());
    refill(session, after.id, [&](row_consumer insert) {
        for (std::size_t r = 0; r < rows.size(); ++r) {
            if (r % 256 == 0) report.at(r, rows.size());
            exec::row_decoder(rows.at(r)).read(values, nulls);
            insert({values.data(), nulls.data()});
        }
    });
}

void refill(session_context& session, schema::object_id table, function_ref<void(row_consumer)> source) {
    // Whether values still have what they refer to is looked at by who has changed them: old rows may break what is NOT VALID.
    auto described = std::make_shared<schema::table_descriptor>(*session.catalog().table(table));
    described->foreign_keys.clear();
    described->triggers.clear();
    for (auto& index : described->indexes) index.deferrable &= !index.is_exclusion();
    exec::restart_feed(*session.transaction(), *described);  // its rows have the old layout
    described->feed = {};
    auto const layout = std::make_shared<schema::table_layout const>(std::move(described));
    exec::writer_surroundings around = session.writing();
    around.usage = nullptr;  // no rows of the user's
    exec::table_writer writer(std::move(around));
    source([&](schema::row_reference row) {
        try {
            writer.insert_stored(*layout, row);
        } catch (error& wrong) {
            if (wrong.code == errc::exclusion_violation) exec::reword_for_new_constraint(wrong);
            if (wrong.code != errc::unique_violation) throw;
            wrong.message = "could not create unique index \"" + wrong.constraint_name + "\"";
            if (auto at = wrong.detail.find(" already exists."); at != std::string::npos) {
                wrong.detail.replace(at, std::string::npos, " is duplicated.");
            }
            if (wrong.detail.empty()) wrong.detail = exec::hidden_duplicates;
            throw;
        }
    });
    writer.finish();
}

void rewrite(session_context& session, schema::table_descriptor const& table, value_change const& change) {
    std::string columns;
    for (auto const& column : table.columns) {
        if (!column.dropped) columns += (columns.empty() ? "" : ", ") + quote_name(column.name);
    }
    rewrite(session, table, table, "SELECT " + columns + " FROM ONLY " + written(table), change);
}

}  // namespace phantomdb::sql::ddl
