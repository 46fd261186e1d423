#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>
#include <phantomdb/value/record.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// Keeps the rows of a portal; everything else goes to the client.
struct portal_sink final : result_sink {
    portal& into;
    result_sink& real;
    storage::spill_account* spill;
    portal_sink(portal& kept, result_sink& outer, storage::spill_account* account)
        : into(kept), real(outer), spill(account) {}
    void begin_rows(std::vector<result_column> const& columns) override {
        into.columns = std::make_shared<std::vector<result_column> const>(columns);
        into.rows = std::make_shared<portal_rows>(into.columns, spill);
    }
    bool rows(row_block const& block) override { return into.rows->append(block), true; }
    void on_notice(notice const& said) override { real.on_notice(said); }
    void parameter_changed(std::string_view name, std::string_view now) override { real.parameter_changed(name, now); }
    void begin_copy_out(copy_request const& request) override { real.begin_copy_out(request); }
    void copy_out(std::string_view bytes) override { real.copy_out(bytes); }
    void begin_copy_in(copy_request const& request) override { real.begin_copy_in(request); }
    bool copy_in(std::string& piece) override { return real.copy_in(piece); }
};

bool is_data_exception(error const& wrong) {
    return wrong.code.view().starts_with("22") || wrong.code.view().starts_with("21");
}

/// Has `run` compute all rows of a portal now, up to the first that fails.
void run_portal(name_context& session, portal& into, result_sink& sink,
                std::function<std::string(result_sink&)> const& run) {
    portal_sink keeping(into, sink, session.facts.spill);
    try {
        into.tag = run(keeping);
    } catch (error const& wrong) {
        // Statements that write announce their rows when all went well.
        if (!into.rows || !is_data_exception(wrong)) throw;
        into.rows->end_with(wrong);
        into.tag = "SELECT 0";
    }
    into.has_begun = true;
}

/// Gives a portal rows that are computed as they are fetched. Returns false if `rows` is null.
bool attach_rows(portal& into, std::shared_ptr<portal_rows> rows) {
    if (!rows) return false;
    into.columns = rows->columns();
    into.rows = std::move(rows);
    into.tag = "SELECT 0";
    return into.has_begun = true;
}

/// Opens `query` without computing a row.
std::shared_ptr<portal_rows> open_lazily(session_core& session, prepared_statement const& prepared,
                                         std::shared_ptr<compiled_query const> query,
                                         std::span<nullable_datum const> parameters, portal_rows::way_back way) {
    query = plan_for_portal(session, fit_plan(session, prepared, std::move(query), parameters), parameters);
    return std::make_shared<portal_rows>(portal_rows::column_list(query, &query->bound.columns), session.facts.spill,
                                         std::make_unique<lazy_query>(session, query, parameters), way);
}

/// Starts the statement and opens its query, if that is large or has side effects for each row. Returns null otherwise.
std::shared_ptr<portal_rows> start_lazy_query(session_core& session, prepared_statement const& prepared,
                                              std::span<nullable_datum const> parameters) {
    constexpr auto way = portal_rows::way_back::never;
    if (!is_query(prepared.node())) return nullptr;
    session.refuse_failed();
    auto query = compile(session, prepared);
    bool const has_effects = lazy_query::has_side_effects_by_row(*query);
    if (!has_effects && (!lazy_query::is_possible(*query) || lazy_query::is_small(*query))) return nullptr;
    session.start_statement();
    auto const alarm = session.limit_time();
    if (has_effects) return open_with_side_effects(session, prepared, parameters, way);
    bool const keeps_snapshot = session.modes.level != mvcc::isolation::read_committed;
    if (keeps_snapshot ? !session.current.statement_ran : !query->tables.empty()) see_group_or_replica(session, *query);
    await_locked_tables(session, *query);
    query = compile(session, prepared);  // the snapshot may have brought a newer catalog
    return lazy_query::is_possible(*query) ? open_lazily(session, prepared, query, parameters, way) : nullptr;
}

std::shared_ptr<prepared_statement const> query_of_cursor(prepared_statement const& declare) {
    if (declare.inner) return declare.inner;
    if (declare.cursor_query) return declare.cursor_query;
    auto inner = std::make_shared<prepared_statement>(*inner_statement(declare, declare.node()["query"]));
    inner->is_cursor = inner->has_row_keys = true;
    return declare.cursor_query = std::move(inner);
}

void hide_row_keys(portal& cursor) {
    cursor.row_keys = cursor.statement->compiled->bound.row_keys;
    if (cursor.row_keys.empty()) return;
    std::vector<result_column> shown = *cursor.columns;
    shown.resize(cursor.row_keys.front().first_column);
    cursor.rows->show_columns(shown.size());
    cursor.columns = std::make_shared<std::vector<result_column> const>(std::move(shown));
}

/// Returns the primary key that the row has now which a cursor has read with `key`. The result is empty if the row is gone.
std::vector<value> present_key(session_context& session, cursor_origin& origin, schema::table_layout const& layout,
                               std::vector<value> key) {
    std::vector<datum> values(layout.table->columns.size());
    std::vector<std::uint8_t> const nulls(values.size());
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (key[i].type().id != layout.row_key[i].type) return key;  // ALTER TABLE has rewritten the keys.
        values[static_cast<std::size_t>(layout.row_key[i].column)] = key[i].get().value;
    }
    std::string const read = schema::row_key(layout, {values.data(), nulls.data()});
    auto const present = origin.locate(*session.transaction(), read);
    if (present == read) return key;
    auto const row = present ? session.transaction()->get(*present) : mvcc::found_value();
    if (!row) return {};
    for (std::size_t i = 0; i < key.size(); ++i)
        key[i] = value(key[i].type(), layout.read(*row, static_cast<std::size_t>(layout.row_key[i].column)).value);
    return key;
}

bool holds_dropped_enum(session_core& session, sql_type type) {
    if (!is_catalog_type(type.id) || type.modifier < 0) return false;
    if (is_array(type.id)) type = element_of(type);
    if (type.id == type_id::enumeration) return session.objects.find_enum(oid_of(type)) == nullptr;
    auto const shape = type.id == type_id::record ? session.objects.find_record(oid_of(type)) : nullptr;
    return shape && std::ranges::any_of(shape->fields,
                                        [&](auto const& field) { return holds_dropped_enum(session, field.type); });
}

constexpr sqlstate invalid_cursor_definition{"42P11"};

std::shared_ptr<portal> cursor_named(session_core& session, std::string_view name) {
    auto const found = session.client.portals.find(name);
    if (found != session.client.portals.end()) return found->second;
    throw error(errc::invalid_cursor_name, "cursor \"" + std::string(name) + "\" does not exist");
}

std::string lock_words(ast query) {
    std::string_view const strength =
        query.list("lockingClause").empty() ? std::string_view{} : query.list("lockingClause").front().text("strength");
    return strength == "LCS_FORKEYSHARE"      ? "FOR KEY SHARE"
           : strength == "LCS_FORSHARE"       ? "FOR SHARE"
           : strength == "LCS_FORNOKEYUPDATE" ? "FOR NO KEY UPDATE"
                                              : "FOR UPDATE";
}

}  // namespace

std::shared_ptr<portal_rows> open_with_side_effects(session_core& session, prepared_statement const& prepared,
                                                    std::span<nullable_datum const> parameters,
                                                    portal_rows::way_back way) {
    // A schema change that calls a routine keeps its snapshot, and no cursor of that routine outlives it.
    if (session.output.kept_notices != nullptr) return nullptr;
    bool const takes_snapshot =
        session.routines.fixed_view == nullptr &&
        (session.modes.level == mvcc::isolation::read_committed || !session.current.statement_ran);
    if (takes_snapshot)
        session.see_group(session.routing().serves && !session.modes.read_only &&
                          compile(session, prepared)->locks_rows());
    for (;;) {
        auto query = compile(session, prepared);
        if (!lazy_query::has_side_effects(*query)) return nullptr;
        if (await_locked_tables(session, *query)) continue;
        if (query->locks_rows()) {
            if (session.modes.read_only)
                return nullptr;  // running it reports the error, unless its tables are temporary
            require_rights(session, *query);
            for (schema::object_id const table : query->locked_tables) session.lock_for_writing(table);
            if (session.catch_up_with_definitions(query->bound.tables)) continue;
            if (takes_snapshot) session.start_statement();  // the locks may have been waited for
            if (session.catalog().version() != query->bound.catalog_version) continue;
        }
        return open_lazily(session, prepared, std::move(query), parameters, way);
    }
}

void close_cursor(session_core& session, std::string_view name) {
    auto const cursor = cursor_named(session, name);
    if (cursor->rows && cursor->rows->is_running())
        throw error(errc::invalid_cursor_state, "cannot drop active portal \"" + std::string(name) + "\"");
    session.client.portals.erase(session.client.portals.find(name));
}

void begin_portal(session_core& session, portal& bound, result_sink& sink) {
    std::vector<nullable_datum> parameters;
    for (value const& one : bound.parameters) parameters.push_back(one.get());
    if (attach_rows(bound, start_lazy_query(session, *bound.statement, parameters))) return;
    run_portal(session, bound, sink,
               [&](result_sink& into) { return run_statement(session, *bound.statement, parameters, into); });
}

error cannot_be_run(session_core const& session, portal const& bound) {
    auto const named =
        std::ranges::find_if(session.client.portals, [&](auto const& one) { return one.second.get() == &bound; });
    return error(errc::object_not_in_prerequisite_state,
                 "portal \"" + (named == session.client.portals.end() ? "" : named->first) + "\" cannot be run");
}

std::string run_declare(session_core& session, prepared_statement const& outer,
                        std::span<nullable_datum const> parameters, result_sink& sink) {
    constexpr std::int64_t binary = 1, scroll = 2, no_scroll = 4, insensitive = 8, asensitive = 16, hold = 32;
    ast const node = outer.node();
    std::string const name(node.text("portalname"));
    std::int64_t const options = node.number("options");
    auto const both = [&](std::int64_t one, std::int64_t other) { return (options & one) && (options & other); };
    if (both(scroll, no_scroll)) {
        throw error(invalid_cursor_definition, "cannot specify both SCROLL and NO SCROLL");
    }
    if (both(insensitive, asensitive)) {
        throw error(invalid_cursor_definition, "cannot specify both INSENSITIVE and ASENSITIVE");
    }
    if (!session.in_block() && !(options & hold)) {
        throw error(errc::no_active_sql_transaction, "DECLARE CURSOR can only be used in transaction blocks");
    }
    auto made = std::make_shared<portal>();
    made->statement = query_of_cursor(outer);
    auto query = compile(session, *made->statement);
    if (allows_stale_groups(session) && session.routines.fixed_view == nullptr) {
        query->bound.read_only ? see_group_or_replica(session, *query) : session.see_group(true);
        query = compile(session, *made->statement);
    }
    while (await_locked_tables(session, *query)) query = compile(session, *made->statement);
    if (!query->changed_tables.empty()) {
        throw error(errc::feature_not_supported, "DECLARE CURSOR must not contain data-modifying statements in WITH");
    }
    if (query->locks_rows()) {
        std::string const locks = " ... " + lock_words(node["query"]) + " is not ";
        if (options & hold) {
            throw error(errc::feature_not_supported, "DECLARE CURSOR WITH HOLD" + locks + "supported")
                .with_detail("Holdable cursors must be READ ONLY.");
        }
        if (options & scroll) {
            throw error(errc::feature_not_supported, "DECLARE SCROLL CURSOR" + locks + "supported")
                .with_detail("Scrollable cursors must be READ ONLY.");
        }
        if (options & insensitive) {
            throw error(invalid_cursor_definition, "DECLARE INSENSITIVE CURSOR" + locks + "valid")
                .with_detail("Insensitive cursors must be READ ONLY.");
        }
    }
    if (session.client.portals.contains(name))
        throw error(errc::duplicate_cursor, "cursor \"" + name + "\" already exists");
    made->columns = {query, &query->bound.columns};
    made->returns_rows = true;
    made->scrollable = (options & scroll) || (!(options & no_scroll) && !query->locks_rows() && query->runs_backwards);
    made->hold = options & hold;
    made->binary = options & binary;
    made->depth = session.current.savepoints.size();
    using way_back = portal_rows::way_back;
    way_back const way = !made->scrollable             ? way_back::never
                         : (options & (scroll | hold)) ? way_back::kept
                                                       : way_back::recomputed;
    std::shared_ptr<portal_rows> rows;
    if (lazy_query::is_possible(*query)) rows = open_lazily(session, *made->statement, query, parameters, way);
    else if (lazy_query::has_side_effects(*query))
        rows = open_with_side_effects(session, *made->statement, parameters, way);
    if (!attach_rows(*made, std::move(rows))) {
        run_portal(session, *made, sink,
                   [&](result_sink& into) { return run_query(session, *made->statement, parameters, into); });
    }
    hide_row_keys(*made);
    note_origin(session, *made, *query);
    if (made->rows) made->rows->watch_formats(session, *query);
    made->created_at = session.running.time;
    session.client.portals.emplace(name, std::move(made));
    return "DECLARE CURSOR";
}

std::string run_fetch(session_core& session, ast node, result_sink& sink) {
    auto const from = cursor_named(session, node.text("portalname"));
    // Bound by the extended protocol. Queries only: the portal's statement could be this very FETCH.
    if (!from->has_begun && from->returns_rows && is_query(from->statement->node())) begin_portal(session, *from, sink);
    if (!from->has_begun || !from->returns_rows) throw cannot_be_run(session, *from);
    if (!from->rows) {  // the client has them all
        from->rows = std::make_shared<portal_rows>(from->columns, session.facts.spill);
        from->rows->forward(1, nullptr);
    }
    portal_rows& rows = *from->rows;
    if (rows.has_failed() || rows.is_running()) throw cannot_be_run(session, *from);
    constexpr std::int64_t all = INT64_MAX;
    bool const moves = node.flag("ismove");
    std::string_view const direction = node.text("direction");
    std::int64_t wanted = node.number("howMany");
    auto const pass = [&](bool forward, std::int64_t most, result_sink* to) {
        if (!forward && !from->scrollable) {
            throw error(errc::object_not_in_prerequisite_state, "cursor can only scan forward")
                .with_hint("Declare it with SCROLL option to enable backward scan.");
        }
        if (to != nullptr) require_enums(session, *from);
        if (to != nullptr && from->binary) to->begin_binary_rows(*from->columns);
        else if (to != nullptr) to->begin_rows(*from->columns);
        return forward ? rows.forward(most, to) : rows.backward(most, to);
    };
    auto const skip = [&](bool forward, std::int64_t most) {
        if (most > 0) pass(forward, most, nullptr);
    };
    std::int64_t count = 0;
    auto const take = [&](bool forward, std::int64_t most) { count = pass(forward, most, moves ? nullptr : &sink); };
    auto const rewind = [&] { skip(false, rows.position()); };
    // The ways of PostgreSQL's executor, so that a cursor that can not go back is refused in the same places.
    if (direction == "FETCH_ABSOLUTE" && wanted > 0) {
        std::int64_t const passed = rows.position() - (rows.is_after_last() ? 1 : 0);  // rows the cursor has given
        if (wanted - 1 <= passed / 2) {
            rewind();
            skip(true, wanted - 1);
        } else if (wanted <= rows.position()) {
            skip(false, rows.position() - wanted + 1);
        } else {
            skip(true, wanted - rows.position() - 1);
        }
        take(true, 1);
    } else if (direction == "FETCH_ABSOLUTE" && wanted < 0) {
        skip(true, all);
        skip(false, -wanted - 1);
        take(false, 1);
    } else if (direction == "FETCH_ABSOLUTE") {
        rewind();
        take(true, 0);
    } else if (direction == "FETCH_RELATIVE" && wanted != 0) {
        std::int64_t const distance = wanted < 0 ? -wanted : wanted;
        skip(wanted > 0, distance - 1);
        take(wanted > 0, 1);
    } else {
        bool forward = direction != "FETCH_BACKWARD";
        if (wanted < 0) forward = !forward, wanted = -wanted;
        bool const on_row = rows.position() > 0 && !rows.is_after_last();
        if (wanted == 0 && moves) return on_row ? "MOVE 1" : "MOVE 0";
        if (wanted == 0 && on_row) {
            skip(false, 1);
            take(true, 1);
        } else {
            take(forward, wanted);
        }
    }
    return (moves ? "MOVE " : "FETCH ") + std::to_string(count);
}

std::vector<value> key_under_cursor(session_core& session, std::string_view name,
                                    schema::table_descriptor const& table) {
    auto const cursor = cursor_named(session, name);
    auto const refusal = [&](std::string const& why) {
        return error(errc::invalid_cursor_state, "cursor \"" + std::string(name) + "\" " + why);
    };
    if (cursor->committed) throw refusal("is held from a previous transaction");
    if (table.is_partitioned())
        throw error(errc::feature_not_supported, "WHERE CURRENT OF is not supported on a partitioned table");
    auto const* const primary = table.primary_key();
    if (primary == nullptr)
        throw error(errc::feature_not_supported, "WHERE CURRENT OF is not supported for a table without a primary key");
    auto const is_meant = [&](row_key const& key) {
        return key.table->id == table.id && std::ranges::equal(key.table->primary_key()->keys, primary->keys, {},
                                                               &schema::index_key::column, &schema::index_key::column);
    };
    auto const matches = std::ranges::count_if(cursor->row_keys, is_meant);
    if (matches == 0) throw refusal("is not a simply updatable scan of table \"" + table.name + "\"");
    if (matches > 1) throw refusal("has multiple FOR UPDATE/SHARE references to table \"" + table.name + "\"");
    portal_rows& rows = *cursor->rows;
    if (rows.has_failed() || rows.position() == 0 || rows.is_after_last()) throw refusal("is not positioned on a row");
    auto key = rows.current(std::ranges::find_if(cursor->row_keys, is_meant)->first_column, primary->keys.size());
    if (!rows.origin() || key.front().is_null()) return key;
    return present_key(session, *rows.origin(), *session.layouts.of(session.catalog().table(table.id)), std::move(key));
}

void note_origin(session_context& session, portal& cursor, compiled_query const& query) {
    if (cursor.row_keys.empty() || !cursor.rows) return;
    exec::sql_view const* const fixed = session.routines.fixed_view;
    auto const is_locked = [&](row_key const& key) {
        return std::ranges::count(query.locked_tables, key.table->id) != 0;
    };
    cursor.rows->origin().emplace(fixed ? *fixed : session.transaction()->view(),
                                  std::ranges::any_of(cursor.row_keys, is_locked));
}

bool has_missed_cursor_row(session_core& session, prepared_statement const& prepared, bool has_changed_rows) {
    ast const statement = prepared.node();
    if (!statement.has("whereClause") || !statement["whereClause"].is("CurrentOfExpr")) return false;
    std::string_view const name = statement["whereClause"].text("cursor_name");
    auto const cursor = session.client.portals.find(prepared.variables ? prepared.variables->cursor_named(name) : name);
    if (cursor == session.client.portals.end() || !cursor->second->rows) return false;
    auto const& origin = cursor->second->rows->origin();
    return origin && origin->is_outdated(*session.transaction(), has_changed_rows);
}

void require_enums(session_core& session, portal const& cursor) {
    auto const is_dropped = [&](auto const& typed) { return holds_dropped_enum(session, typed.type); };
    for (result_column const& column : *cursor.columns) {
        // The type of an anonymous record does not name its fields, so any type of the query could be among them.
        auto const& query = cursor.statement->compiled;
        bool const is_anonymous = holds_records(column.type.id) && column.type.modifier < 0 && query;
        if (is_anonymous ? std::ranges::none_of(query->bound.query.expressions, is_dropped) : !is_dropped(column))
            continue;
        throw error(errc::feature_not_supported,
                    "the enum type in column \"" + column.name + "\" was dropped after the cursor was opened");
    }
}

std::string run_close(session_core& session, ast node) {
    std::string_view const name = node.text("portalname");
    if (name.empty()) {
        std::erase_if(session.client.portals,
                      [](auto const& named) { return !named.second->rows || !named.second->rows->is_running(); });
        return "CLOSE CURSOR ALL";
    }
    close_cursor(session, name);
    return "CLOSE CURSOR";
}

}  // namespace phantomdb::sql
