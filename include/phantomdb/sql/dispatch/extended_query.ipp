/// @file Defines the calls of `session` for PostgreSQL's extended query protocol: Parse, Bind, Execute and Sync.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/dispatch/client_call.hpp>
#include <phantomdb/sql/dispatch/coming_lookups.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>

#include <boost/container/small_vector.hpp>

#include <new>

namespace phantomdb::sql {

namespace {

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

}  // namespace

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
        bool const caches = core.settings.active().caches_statements && core.current.block != block_state::failed &&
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
    auto const [entry, is_new] = state_->client.prepared.try_emplace(std::string(name));
    if (!is_new) {
        throw error(errc::duplicate_prepared_statement,
                    "prepared statement \"" + std::string(name) + "\" already exists");
    }
    entry->second = std::move(statement);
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

namespace {

/// Returns the snapshot whose cache the next statements will use, if that is known. The cache of one log serves older
/// and newer snapshots too, but with several Raft groups it lasts for one snapshot.
std::optional<storage::database_snapshot> snapshot_for_read_ahead(session_context const& session) {
    if (session.shared.shard->router() == nullptr) return session.shared.shard->newest();
    if (!session.transaction() || session.modes.level == mvcc::isolation::read_committed ||
        !session.current.statement_ran)
        return std::nullopt;
    return session.transaction()->snapshot();
}

}  // namespace

bool session::lacks_rows() const {
    if (!state_->shared.replica || status() == transaction_status::failed) return false;
    auto const snapshot = snapshot_for_read_ahead(*state_);
    cluster::placed_rows const* const holders = snapshot ? cluster::placed_rows_of(*snapshot) : nullptr;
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
            auto const snapshot = snapshot_for_read_ahead(core);
            if (auto const* const holders = snapshot ? cluster::placed_rows_of(*snapshot) : nullptr)
                lookups.fetch(*holders, *snapshot->routed());
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled && !core.cancel.is_timeout()) throw;
        } catch (std::bad_alloc const&) {
            return;  // Reading ahead is optional, and each statement alone may need less memory.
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
        made->depth = core.current.savepoints.size();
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
    oids.reserve(statement.given_types.size());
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

void session::expect_sync() noexcept { state_->running.is_before_commit = true; }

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
        if (core.current.block == block_state::idle) core.begin(block_state::implicit);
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
    core.running.is_before_commit = false;  // An empty statement has left it set.
    if (core.current.block == block_state::implicit) {
        guarded(core, &sink, [&] { return core.commit(); });
    }
}

}  // namespace phantomdb::sql
