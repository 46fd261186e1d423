#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/dispatch/coming_lookups.hpp>
#include <phantomdb/sql/dispatch/lent_triggers.hpp>
#include <phantomdb/sql/dispatch/statement_table.hpp>
#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <new>

namespace phantomdb::sql {

struct session::state : session_core {
    using session_core::session_core;
};

namespace {

/// Puts the sink in place for the length of a call, and turns whatever goes wrong into an `error`.
template <class Work>
auto guarded(session_core& session, result_sink* sink, Work work) {
    struct in_place {
        session_core& of;
        result_sink* before;
        ~in_place() { of.sink = before; }
    } const restore{session, session.sink};
    session.sink = sink;
    session.clear_interrupt();  // what was to be cancelled is over
    try {
        cancellable const here(&session.cancelled);
        return work();
    } catch (error& wrong) {
        session.watch.count_error(wrong.code);
        session.fail();
        // What was interrupted only knows that it is to stop; the session knows why.
        if (wrong.code == errc::query_canceled && session.cancel.is_raised()) session.cancel.stop();
        throw;
    } catch (mvcc::statement_restart const&) {
        session.fail();
        session.watch.count_error(errc::serialization_failure);
        throw error(errc::serialization_failure, "could not serialize access due to concurrent update");
    } catch (std::bad_alloc const&) {
        session.fail();
        session.watch.count_error(errc::out_of_memory);
        throw error(errc::out_of_memory, "out of memory");
    } catch (std::exception const& wrong) {
        session.fail();
        session.watch.count_error(errc::internal_error);
        throw error(errc::internal_error, std::string("internal error: ") + wrong.what());
    } catch (...) {  // of a program that was given rows
        session.fail();
        throw;
    }
}

/// However a call ends, the session waits for its client afterwards.
struct idle_afterwards {
    session_core& of;
    ~idle_afterwards() { of.watch.become_idle(); }
};

/// Names between two statements mean what the next statement will see.
void look_at_catalog(session_core& session) {
    if (!session.transaction()) {
        if (session.shared.catalog.version() != session.catalog().version())
            session.adopt(session.shared.catalog.current());
    } else if (session.shared.catalog.settled_version() != session.committed_catalog().version())
        session.start_statement();
}

/// Calls `work`, which binds names; once more on a node of a group that may not have heard yet of what they stand for.
template <class Work>
auto with_newest_catalog(session_core& session, Work const& work) {
    look_at_catalog(session);
    if (!session.shared.replica || session.transaction()) return work();
    try {
        return work();
    } catch (error const&) {
        session.await_group();
        look_at_catalog(session);
        return work();
    }
}

bool ends_transaction(ast node) {
    if (!node.is("TransactionStmt")) return false;
    std::string_view kind = node.text("kind");
    return kind == "TRANS_STMT_COMMIT" || kind == "TRANS_STMT_ROLLBACK" || kind == "TRANS_STMT_ROLLBACK_TO" ||
           kind == "TRANS_STMT_PREPARE";
}

/// Queries, and what begins and ends transactions; the latter by their whole text (two-phase transactions have names).
bool may_be_cached(ast node, literal_scan const& scan) {
    return is_query(node) || (node.is("TransactionStmt") && scan.tokens().empty());
}

/// The statements of a simple query; a single one is kept, or found where it was kept.
std::vector<std::shared_ptr<prepared_statement const>> statements_of(session_core& core, std::string_view script) {
    bool const cached = core.settings.active().caches_statements && script.size() <= statement_cache::longest_text;
    bool const understood = cached && core.running.text.read(script);
    if (cached) {
        if (auto known = core.client.statements.find(core.running.text)) {
            core.client.cache_hits.fetch_add(1, std::memory_order_relaxed);
            return {std::move(known)};
        }
        if (auto const* const known = core.client.statements.find_script(script)) {
            core.client.cache_hits.fetch_add(1, std::memory_order_relaxed);
            return *known;
        }
    }
    core.client.cache_misses.fetch_add(1, std::memory_order_relaxed);
    std::vector<std::shared_ptr<prepared_statement const>> statements;
    auto const alarm = script.size() < long_script_bytes ? std::nullopt : core.limit_time();
    parsed_script parsed = parse(script);
    bool const alone = parsed.statements().size() == 1;
    for (statement const& one : parsed.statements()) {
        auto made = std::make_shared<prepared_statement>();
        made->script = parsed;
        made->parsed = one;
        made->literals_apart = alone && understood && !core.running.text.tokens().empty() && is_query(one.node);
        statements.push_back(std::move(made));
    }
    if (cached && alone && may_be_cached(statements.front()->node(), core.running.text)) {
        core.client.statements.add(core.running.text, statements.front());
    } else if (cached) {
        core.client.statements.offer_script(script, statements);
    }
    return statements;
}

}  // namespace

namespace {
std::string run_alone(session_core& session, prepared_statement const& prepared,
                      std::span<nullable_datum const> parameters, result_sink& sink);
std::string run_in_transaction(session_core& session, prepared_statement const& prepared,
                               std::span<nullable_datum const> parameters, result_sink& sink);
}  // namespace

std::string run_statement(session_core& session, prepared_statement const& prepared,
                          std::span<nullable_datum const> parameters, result_sink& sink) {
    ast node = prepared.node();
    if (node.is("TransactionStmt")) return run_transaction_statement(session, node, prepared.text());
    if (session.is_attached()) return run_alone(session, prepared, parameters, sink);
    return run_in_transaction(session, prepared, parameters, sink);
}

namespace {

/// Publishes the statement's counts, and returns the sequence values that it has left unused on a follower.
void finish_statement(session_core& session) {
    session.merge_usage();
    auto& transaction = session.transaction();
    if (transaction && transaction->is_remote() && transaction->link()->attachment)
        exec::remote_counters::of(*transaction)->give_back_all();
}

/// A statement in a transaction that goes on whatever becomes of the statement.
std::string run_alone(session_core& session, prepared_statement const& prepared,
                      std::span<nullable_datum const> parameters, result_sink& sink) {
    savepoint const before = session.now({});
    try {
        std::string tag = run_in_transaction(session, prepared, parameters, sink);
        session.transaction()->release(before.mark);
        return tag;
    } catch (...) {
        session.rollback_to(before);
        session.transaction()->release(before.mark);
        throw;
    }
}

std::string run_in_transaction(session_core& session, prepared_statement const& prepared,
                               std::span<nullable_datum const> parameters, result_sink& sink) {
    ast const node = prepared.node();
    session.refuse_failed();
    bool const runs_query = is_query(node);
    statement_entry const* const entry = runs_query ? nullptr : &entry_of(node);
    session.start_statement(runs_query || entry->takes_snapshot);
    auto const alarm = session.limit_time();
    struct merging {
        session_core& of;
        ~merging() { finish_statement(of); }
    } const at_the_end{session};
    session.cancel.check();
    if (runs_query) return run_query(session, prepared, parameters, sink);
    std::string tag =
        session.audit.utility(prepared, [&] { return run_entry(*entry, {session, prepared, parameters, &sink}); });
    session.statement_ran |= entry->takes_snapshot;
    session.finish_edit();
    return tag;
}

/// What log_statement takes a statement for.
logged_statements logged_as(session_core const& session, ast node) {
    using enum logged_statements;
    std::string_view const kind = node.kind();
    if (kind == "ExplainStmt" && std::ranges::none_of(node.list("options"), [](ast option) {
            return (option.text("defname") == "analyze" || option.text("defname") == "profile") && option_flag(option);
        })) {
        return all;
    }
    if (kind == "PrepareStmt" || kind == "ExplainStmt") return logged_as(session, node["query"]);
    if (kind == "ExecuteStmt") {
        auto const found = session.client.prepared.find(node.text("name"));
        return found == session.client.prepared.end() ? all : logged_as(session, found->second->node());
    }
    switch (class_of(node)) {
        case command_class::insert:
        case command_class::update:
        case command_class::erase:
        case command_class::copy_from:
        case command_class::truncate: return mod;
        case command_class::ddl:
        case command_class::privileges:
        case command_class::stored_setting: return ddl;
        default: return all;
    }
}

bool is_logged(session_core const& session, prepared_statement const& statement) {
    auto const wanted = session.settings.active().log_statement;
    return wanted != logged_statements::nothing && session.options.on_logged_statement && statement.parsed &&
           logged_as(session, statement.node()) <= wanted;
}

}  // namespace

session::session(instance& where, session_options options)
    : state_(std::make_unique<state>(where.shared(), std::move(options))) {
    state_->temporary.drop_abandoned();
    state_->audit.login();
}
session::~session() = default;

void session::run(std::string_view script, result_sink& sink) {
    session_core& core = *state_;
    idle_afterwards const idle{core};
    guarded(core, &sink, [&] {
        core.watch.begin_message(script);
        std::string escaped;
        if (!core.settings.active().standard_strings) script = escaped = with_escaped_strings(script);
        auto const statements = statements_of(core, script);
        if (std::ranges::any_of(statements, [&](auto const& one) { return is_logged(core, *one); }))
            core.options.on_logged_statement(script);
        if (statements.empty()) sink.complete({});
        core.running.in_script = statements.size() > 1;
        struct leaving {
            session_core& of;
            ~leaving() { of.running.in_script = false; }
        } const at_the_end{core};
        for (std::size_t i = 0; i < statements.size(); ++i) {
            bool last = i + 1 == statements.size();
            if (core.block == block_state::idle) core.begin(block_state::implicit);
            core.forget_timeout();
            std::string tag;
            core.watch.statement(*statements[i], false, [&] {
                tag = run_statement(core, *statements[i], {}, sink);
                return monitor::rows_in_tag(tag);
            });
            if (last && core.block == block_state::implicit) core.commit();
            sink.complete(tag);
        }
        if (core.block == block_state::implicit) core.commit();
    });
}

std::shared_ptr<prepared_statement const> session::prepare(std::string_view sent,
                                                           std::span<sql_type const> parameter_types) {
    session_core& core = *state_;
    core.watch.turn_to(sent);
    // Where backslashes escape quotes, what looks like a comment may be part of a string.
    bool const has_escapes = !core.settings.active().standard_strings && sent.find('\\') != sent.npos;
    std::string_view const bare = has_escapes ? sent : monitor::without_last_comment(sent);
    auto plain = guarded(core, nullptr, [&] {
        auto const alarm = core.limit_time();
        std::string escaped;
        std::string_view text = bare;
        if (has_escapes) text = escaped = with_escaped_strings(text);
        bool const caches = core.settings.active().caches_statements && core.block != block_state::failed &&
                            text.size() <= statement_cache::longest_text;
        auto const cached = [&]() -> auto& {
            std::string key =
                std::to_string(core.catalog().version()) + ' ' + std::to_string(core.settings.binding_version());
            for (sql_type const& type : parameter_types)
                key += ' ' + std::to_string(static_cast<int>(type.id)) + ',' + std::to_string(type.modifier);
            return core.client.statements.parsed(key.append(";").append(text));
        };
        if (caches) {
            look_at_catalog(core);
            if (auto known = cached()) return known;
        }
        auto made = std::make_shared<prepared_statement>();
        made->script = parse(text);
        auto const& statements = made->script.statements();
        if (statements.size() > 1) {
            throw error(errc::syntax_error, "cannot insert multiple commands into a prepared statement");
        }
        if (!statements.empty()) made->parsed = statements.front();
        made->given_types.assign(parameter_types.begin(), parameter_types.end());
        made->infer_parameters = true;
        if (made->parsed && !ends_transaction(made->node())) core.refuse_failed();
        if (made->parsed && is_query(made->node())) {
            made->promise(*with_newest_catalog(core, [&] { return compile(core, *made); }));
            if (caches && made->compiled->bound.cacheable) cached() = made;
        } else if (ast const part = made->parsed ? parametrized_part(made->node()) : ast()) {
            auto inner = std::make_shared<prepared_statement>(*inner_statement(*made, part));
            inner->given_types = made->given_types;
            inner->infer_parameters = true;
            inner->is_cursor = inner->has_row_keys = made->node().is("DeclareCursorStmt");
            auto const query = with_newest_catalog(core, [&] { return compile(core, *inner); });
            inner->given_types = query->bound.parameters;
            inner->infer_parameters = false;
            made->given_types = inner->given_types;
            made->inner = std::move(inner);
            if (caches && query->is_cursor && query->bound.cacheable) cached() = made;
        } else {
            made->given_types.clear();
        }
        return std::shared_ptr<prepared_statement const>(std::move(made));
    });
    if (bare.size() == sent.size()) return plain;
    auto commented = std::make_shared<prepared_statement>(*plain);
    commented->uncommented = std::move(plain);
    commented->commented_text = sent;
    return commented;
}

statement_description session::describe(prepared_statement const& statement) {
    session_core& core = *state_;
    return guarded(core, nullptr, [&] {
        statement_description made;
        if (!statement.parsed) return made;
        auto const alarm = core.limit_time();
        with_newest_catalog(core, [&] {
            if (is_query(statement.node())) {
                auto query = compile(core, statement);
                made.parameters = query->bound.parameters;
                made.columns = query->bound.columns;
                made.returns_rows = query->returns_rows();
            } else {
                if (statement.inner) made.parameters = statement.inner->given_types;
                auto columns = utility_columns(core, statement);
                made.returns_rows = columns.has_value();
                if (columns) made.columns = std::move(*columns);
            }
            return nullptr;
        });
        return made;
    });
}

void session::keep(std::string_view name, std::shared_ptr<prepared_statement const> statement) {
    statement->named_at = state_->clock();
    if (!state_->client.prepared.try_emplace(std::string(name), std::move(statement)).second) {
        throw error(errc::duplicate_prepared_statement,
                    "prepared statement \"" + std::string(name) + "\" already exists");
    }
}

std::shared_ptr<prepared_statement const> const& session::find_kept(std::string_view name) const {
    auto found = state_->client.prepared.find(name);
    if (found != state_->client.prepared.end()) return found->second;
    throw error(errc::invalid_sql_statement_name, "prepared statement \"" + std::string(name) + "\" does not exist");
}

void session::forget(std::string_view name) {
    if (auto found = state_->client.prepared.find(name); found != state_->client.prepared.end())
        state_->client.prepared.erase(found);
}

bool session::lacks_rows() const {
    if (!state_->shared.replica) return false;
    auto const newest = state_->shared.shard->newest();
    cluster::placed_rows const* const holders = cluster::placed_rows_of(newest);
    return holders != nullptr && !holders->has_all_here();
}

void session::read_ahead(function_ref<prepared_statement const*()> next, function_ref<value(std::size_t)> parameter) {
    session_core& core = *state_;
    if (status() == transaction_status::failed) return;
    guarded(core, nullptr, [&] {
        auto const alarm = core.limit_time();
        try {
            coming_lookups lookups;
            while (prepared_statement const* const statement = next()) {
                auto const& last_plan = (statement->uncommented ? *statement->uncommented : *statement).compiled;
                // The time that a lookup takes tells whether its key exists: only for who may know that.
                if (!last_plan || last_plan->allowed_to != core.role ||
                    last_plan->bound.catalog_version != core.shared.catalog.version())
                    break;
                lookups.add(*last_plan, parameter);
            }
            // The cache serves older and newer snapshots, too, unless the row was written in between.
            auto const newest = core.shared.shard->newest();
            if (auto const* const holders = cluster::placed_rows_of(newest)) lookups.fetch(*holders);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled && !core.cancel.is_timeout()) throw;
        } catch (std::bad_alloc const&) {  // each statement alone may need less
        }
    });
}

std::shared_ptr<portal> session::bind(std::shared_ptr<prepared_statement const> statement,
                                      std::vector<value> parameters) {
    session_core& core = *state_;
    return guarded(core, nullptr, [&] {
        if (statement->parsed && !ends_transaction(statement->node())) core.refuse_failed();
        auto const alarm = core.limit_time();
        auto made = std::make_shared<portal>();
        if (statement->uncommented) {
            made->commented = statement;
            statement = made->commented->uncommented;
        }
        made->statement = std::move(statement);
        made->parameters = std::move(parameters);
        made->scrollable = false;
        made->depth = core.savepoints.size();
        if (!made->statement->parsed) return made;
        if (is_query(made->statement->node())) {
            look_at_catalog(core);
            auto query = compile(core, *made->statement);
            if (query->bound.parameters.size() != made->parameters.size()) {
                throw error(errc::protocol_violation, "bind message supplies " +
                                                          std::to_string(made->parameters.size()) +
                                                          " parameters, but prepared statement requires " +
                                                          std::to_string(query->bound.parameters.size()));
            }
            made->returns_rows = query->returns_rows();
            auto const* const columns = &query->bound.columns;
            made->columns = {std::move(query), columns};
        } else if (auto columns = utility_columns(core, *made->statement)) {
            made->columns = std::make_shared<std::vector<result_column> const>(std::move(*columns));
            made->returns_rows = true;
        }
        return made;
    });
}

std::vector<sql_type> const& session::parameters(prepared_statement const& statement) const {
    return statement.given_types;
}

std::vector<std::uint32_t> session::parameter_oids(prepared_statement const& statement) const {
    std::vector<std::uint32_t> oids;
    for (sql_type const& type : statement.given_types) oids.push_back(oid_of(type));
    for (auto const& [place, domain] : statement.parameter_domains) oids[place] = domain;
    return oids;
}

std::vector<result_column> const& session::columns(portal const& bound) {
    static std::vector<result_column> const no_columns;
    return bound.columns ? *bound.columns : no_columns;
}
std::vector<std::int16_t> const& session::formats_of(portal const& bound) const { return bound.formats; }
void session::set_formats(portal& bound, std::span<std::int16_t const> wanted) {
    bound.formats.assign(wanted.begin(), wanted.end());
}
bool session::returns_rows(portal const& bound) const { return bound.returns_rows; }

void session::keep_portal(std::string_view name, std::shared_ptr<portal> bound) {
    if (!name.empty()) bound->created_at = state_->clock();
    auto const [place, is_new] = state_->client.portals.try_emplace(std::string(name), bound);
    if (is_new) return;
    if (!name.empty()) {
        throw error(errc::duplicate_cursor, "cursor \"" + std::string(name) + "\" already exists");
    }
    place->second = std::move(bound);
}

std::shared_ptr<portal> const& session::find_portal(std::string_view name) const {
    auto const found = state_->client.portals.find(name);
    if (found != state_->client.portals.end()) return found->second;
    throw error(errc::invalid_cursor_name, "portal \"" + std::string(name) + "\" does not exist");
}

void session::close_portal(std::string_view name) {
    if (auto const found = state_->client.portals.find(name); found != state_->client.portals.end())
        state_->client.portals.erase(found);
}

namespace {

/// What was bound before a statement that writes, and has not begun, shall not see what that writes.
void begin_other_portals(session_core& core, portal const& running, result_sink& sink) {
    if (core.client.portals.size() < 2) return;
    prepared_statement const& next = *running.statement;
    if (!is_query(next.node()) || compile(core, next)->bound.read_only) return;
    for (auto const& [name, other] : core.client.portals) {
        if (other.get() == &running || other->has_begun || !other->statement->parsed) continue;
        if (!is_query(other->statement->node()) || !compile(core, *other->statement)->bound.read_only) continue;
        begin_portal(core, *other, sink);
    }
}

void start_or_resume(session_core& core, portal& bound, bool has_limit, result_sink& sink) {
    if (bound.has_begun) return core.refuse_failed();
    if (has_limit) return begin_portal(core, bound, sink);
    boost::container::small_vector<nullable_datum, 8> parameters;
    for (value const& one : bound.parameters) parameters.push_back(one.get());
    bound.tag = run_statement(core, *bound.statement, parameters, sink);
    bound.has_begun = true;
}

std::int64_t fetch_from_portal(session_core& core, portal& bound, std::int64_t most, result_sink& sink) {
    if (bound.rows->has_failed()) throw cannot_be_run(core, bound);
    require_enums(core, bound);
    auto const alarm = bound.rows->is_complete() ? std::nullopt : core.limit_time();
    sink.begin_rows(*bound.columns);
    std::int64_t const count = bound.rows->forward(most, &sink);
    finish_statement(core);
    return count;
}

}  // namespace

session::outcome session::execute(portal& bound, std::size_t max_rows, result_sink& sink) {
    session_core& core = *state_;
    return guarded(core, &sink, [&] {
        prepared_statement const& prepared = *bound.statement;
        if (!prepared.parsed) {
            sink.complete({});
            return outcome::empty;
        }
        auto const is_select = [&] { return bound.tag.starts_with("SELECT "); };
        if (bound.has_begun && !bound.rows) {
            if (!is_select()) throw cannot_be_run(core, bound);
            sink.complete("SELECT 0");  // the client has them all
            return outcome::complete;
        }
        core.watch.begin_message(text_of(bound));
        if (!bound.has_begun && is_logged(core, prepared)) core.options.on_logged_statement(text_of(bound));
        if (core.block == block_state::idle) core.begin(block_state::implicit);
        if (!bound.has_begun) begin_other_portals(core, bound, sink);
        auto const most = max_rows == 0 ? INT64_MAX : static_cast<std::int64_t>(max_rows);
        std::int64_t count = 0;
        core.watch.statement(prepared, bound.has_begun, [&] {
            start_or_resume(core, bound, max_rows != 0, sink);
            if (!bound.rows) return monitor::rows_in_tag(bound.tag);
            count = fetch_from_portal(core, bound, most, sink);
            return static_cast<std::uint64_t>(count);
        });
        if (!bound.rows) {
            sink.complete(bound.tag);
            return outcome::complete;
        }
        // As PostgreSQL: a portal that gave exactly as many rows as were asked for is suspended, not complete.
        if (count == most) return outcome::suspended;
        sink.complete(is_select() ? "SELECT " + std::to_string(count) : bound.tag);
        return outcome::complete;
    });
}

void session::sync(result_sink& sink) {
    session_core& core = *state_;
    idle_afterwards const idle{core};
    if (core.block == block_state::implicit) {
        guarded(core, &sink, [&] { return core.commit(); });
    }
}

void session::adopt_older_tables() {
    session_core& core = *state_;
    guarded(core, nullptr, [&] {
        core.begin(block_state::implicit);
        core.start_statement();
        auto const before = core.context().catalog;
        for (auto const& [id, table] : before->tables()) {
            auto const home = id >= schema::first_user_id ? before->schema(table->schema) : nullptr;
            if (home && home->database == core.database && lacks_codes(*table)) core.edit().put(*table);
        }
        core.finish_edit();
        core.commit();
    });
}

void session::attach(transaction_context& context) { state_->attach(context); }
void session::detach() noexcept { state_->detach(); }

void session::end_attached(bool commits) {
    session_core& core = *state_;
    if (!commits) return core.rollback();
    guarded(core, nullptr, [&] { return core.commit(); });
}

namespace {

/// Runs a rule or a trigger for a typed write, as a statement of the attached transaction.
template <class Work>
auto compute_attached(session_core& core, Work work) {
    core.running.time = core.clock();
    core.settings.active().formats.now = core.transaction_time;
    return guarded(core, nullptr, work);
}

}  // namespace

value session::default_of(schema::table_descriptor const& table, std::size_t column) {
    return compute_attached(*state_, [&] { return state_->default_of(table, column); });
}

void session::apply_rules(schema::table_layout const& layout, std::vector<datum>& values,
                          std::vector<std::uint8_t>& nulls, arena& memory) {
    compute_attached(*state_, [&] { state_->apply_rules(layout, values, nulls, memory); });
}

std::unique_ptr<exec::program_triggers> session::triggers(std::uint32_t table,
                                                          std::function<void(function_ref<void()>)> while_attached) {
    return std::make_unique<pl::lent_triggers>(*state_, table,
                                               [this, within = std::move(while_attached)](function_ref<void()> work) {
                                                   within([&] { compute_attached(*state_, work); });
                                               });
}

void session::fail() { state_->fail(); }

bool session::is_listening() const { return !state_->notifications.channels().empty(); }

notification_list session::take_notifications() {
    return state_->block == block_state::idle ? state_->notifications.take() : notification_list();
}

void session::on_notification(std::function<void()> wake) { state_->notifications.on_arrival(std::move(wake)); }

bool session::writes_anywhere() const { return state_->outlives_leadership; }

transaction_status session::status() const {
    switch (state_->block) {
        case block_state::block: return transaction_status::active;
        case block_state::failed: return transaction_status::failed;
        default: return transaction_status::idle;
    }
}

void session::set_server_address(std::string address) { state_->server_address = std::move(address); }

void session::cancel() { state_->interrupt(mvcc::interrupt_reason::user_request); }
void session::terminate() { state_->interrupt(mvcc::interrupt_reason::shutdown); }

std::string session::setting(std::string_view name) const { return state_->settings.show(name); }

service_settings session::service() const {
    auto const& now = state_->settings.active();
    std::int64_t const idle =
        state_->block == block_state::idle ? now.idle_session_timeout_ms : now.idle_in_transaction_timeout_ms;
    return {std::chrono::milliseconds(idle), std::chrono::milliseconds(now.log_min_duration_ms)};
}

std::chrono::milliseconds session::statement_limit() const {
    return std::chrono::milliseconds(state_->settings.active().statement_timeout_ms);
}

std::string_view session::text_of(portal const& bound) const {
    return bound.commented ? bound.commented->commented_text : bound.statement->text();
}

monitor::log_subject session::log_subject() const {
    session_core const& core = *state_;
    return {core.number,
            core.options.user,
            core.options.database,
            core.settings.raw("application_name"),
            core.watch.statement_id(),
            core.watch.trace_id(),
            core.watch.rows()};
}

std::vector<std::pair<std::string, std::string>> session::reported_settings() const {
    std::vector<std::pair<std::string, std::string>> made;
    for (auto const& definition : setting_definitions()) {
        if (definition.reported) made.emplace_back(definition.name, state_->settings.show(definition.name));
    }
    return made;
}

format_settings const& session::formats() const { return state_->settings.active().formats; }
text_encoding const* session::client_encoding() const { return state_->settings.active().client_encoding.conversion; }
std::int32_t session::id() const { return state_->number; }

std::vector<std::string> session::complete(std::string_view text) {
    static constexpr std::string_view keywords[] = {
        "ALTER",    "ANALYZE", "AND",     "AS",         "ASC",       "BEGIN",    "BETWEEN",  "BY",        "CASE",
        "CAST",     "COLUMN",  "COMMIT",  "COPY",       "CREATE",    "DATABASE", "DEFAULT",  "DELETE",    "DESC",
        "DISTINCT", "DROP",    "ELSE",    "END",        "EXISTS",    "EXPLAIN",  "FALSE",    "FROM",      "FULL",
        "GROUP",    "HAVING",  "IN",      "INDEX",      "INNER",     "INSERT",   "INTO",     "IS",        "JOIN",
        "KEY",      "LEFT",    "LIKE",    "LIMIT",      "NOT",       "NULL",     "OFFSET",   "ON",        "OR",
        "ORDER",    "OUTER",   "PRIMARY", "REFERENCES", "RETURNING", "RIGHT",    "ROLLBACK", "SAVEPOINT", "SCHEMA",
        "SELECT",   "SET",     "SHOW",    "TABLE",      "THEN",      "TRUE",     "TRUNCATE", "UNION",     "UNIQUE",
        "UPDATE",   "USING",   "VALUES",  "VIEW",       "WHEN",      "WHERE",    "WITH"};
    std::size_t begin = text.find_last_of(" \t\n(,.;=<>+-*/") + 1;
    std::string_view typed = text.substr(begin);
    bool qualified = begin > 0 && text[begin - 1] == '.';
    std::string lower(typed), upper(typed);
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    std::vector<std::string> words;
    auto add = [&](std::string const& word) {
        if (word.starts_with(lower)) words.push_back(word);
    };
    if (!qualified && !typed.empty()) {
        bool shouts = typed == upper;
        for (std::string_view word : keywords) {
            if (!word.starts_with(upper)) continue;
            std::string made(word);
            if (!shouts)
                for (char& c : made) c = static_cast<char>(c + 32);
            words.push_back(std::move(made));
        }
    }
    session_core& core = *state_;
    auto catalog = core.transaction() ? core.context().catalog : core.shared.catalog.current();
    name_space names = core.names();
    auto visible = [&](schema::object_id id) {
        return id >= schema::first_user_id ||
               std::find(names.search_path.begin(), names.search_path.end(), id) != names.search_path.end();
    };
    for (auto const& [id, table] : catalog->tables()) {
        auto home = catalog->schema(table->schema);
        if (!home || home->database != core.database || !visible(table->schema)) continue;
        add(table->name);
        for (auto const& column : table->columns) {
            if (!column.dropped) add(column.name);
        }
    }
    for (auto const& [id, view] : catalog->views()) {
        auto home = catalog->schema(view->schema);
        if (home && home->database == core.database && visible(view->schema)) add(view->name);
    }
    std::sort(words.begin(), words.end());
    words.erase(std::unique(words.begin(), words.end()), words.end());
    return words;
}

}  // namespace phantomdb::sql
