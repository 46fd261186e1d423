// Sessions, scripts and prepared statements.

#include "database.hpp"
#include "parameters.hpp"
#include "result.hpp"

#include <phantomdb/sql/session.hpp>
#include <phantomdb/value/utf8.hpp>

#include <span>
#include <unordered_set>

struct phantomdb_session {
    phantomdb_session(phantomdb::sql::instance opened, phantomdb::sql::session_options options)
        : data(std::move(opened)), engine(data, std::move(options)) {}
    ~phantomdb_session();

    /// Returns a number that grows when the schema that this session sees may have changed.
    std::uint64_t schema_version() const { return phantomdb::c_api::catalog_version(data) + own_schema_changes; }

    phantomdb::c_api::engine_user user;
    phantomdb::sql::instance data;
    phantomdb::sql::session engine;
    std::unordered_set<phantomdb_statement*> statements;
    /// The engine forgets a cancel request between the steps of a call, and this flag does not.
    std::atomic<bool> is_cancelled{false};
    std::uint64_t settings_version = 0;
    std::uint64_t own_schema_changes = 0;  ///< The catalog's version does not show these before they are committed.
    std::string last_setting;
    phantomdb_notice_receiver notice_receiver = nullptr;
    void* notice_context = nullptr;
};

struct phantomdb_statement {
    phantomdb_session* session = nullptr;  ///< It is null once the session has ended.
    std::string text;
    std::vector<std::uint32_t> type_oids;
    std::shared_ptr<phantomdb::sql::prepared_statement const> prepared{};
    std::uint64_t schema_version = 0;  ///< when `prepared` was made
    std::size_t parameter_count = 0;
};

phantomdb_session::~phantomdb_session() {
    for (phantomdb_statement* const statement : statements) {
        statement->session = nullptr;
        statement->prepared.reset();
    }
}

namespace phantomdb::c_api {
namespace {

/// Collects the result of the last statement of one call.
class collecting_sink final : public sql::result_sink {
public:
    /// Rows are dropped if `output` is null.
    collecting_sink(phantomdb_session& session, phantomdb_result** output)
        : session_(session), output_(output), result_(output != nullptr ? allocate_result() : nullptr) {
        session.is_cancelled.store(false, std::memory_order_relaxed);
    }

    void begin_rows(std::vector<sql::result_column> const& columns) override {
        if (!result_) return;
        has_rows_ = true;
        result_->rows = 0;
        result_->formats = session_.engine.formats();
        result_->formats.names = nullptr;
        result_->columns.resize(columns.size());
        for (std::size_t i = 0; i < columns.size(); ++i) {
            stored_column& column = result_->columns[i];
            if (column.name != columns[i].name) column.name = columns[i].name;
            column.reset(columns[i].type);
        }
    }

    bool rows(sql::row_block const& block) override {
        check_cancelled();
        if (!result_) return true;
        format_settings const& formats = session_.engine.formats();
        for (std::size_t i = 0; i < result_->columns.size(); ++i)
            result_->columns[i].append(block.columns[i], block.nulls[i], block.rows, formats);
        result_->rows += block.rows;
        return true;
    }

    void complete(std::string_view tag) override {
        if (tag.starts_with("ALTER") || tag.starts_with("CREATE") || tag.starts_with("DROP") || tag == "ROLLBACK")
            ++session_.own_schema_changes;
        if (!result_) return;
        result_->tag = tag;
        result_->returns_rows = std::exchange(has_rows_, false);
        if (result_->returns_rows) return;
        result_->rows = 0;
        result_->columns.clear();
    }

    void on_notice(sql::notice const& notice) override {
        if (session_.notice_receiver == nullptr) return;
        constexpr char const* severities[] = {"DEBUG", "LOG", "INFO", "NOTICE", "WARNING"};
        phantomdb_error const report{error(notice.code, notice.message)
                                         .with_detail(notice.detail)
                                         .with_hint(notice.hint)
                                         .with_context(notice.context),
                                     severities[static_cast<int>(notice.level)]};
        session_.notice_receiver(session_.notice_context, &report);
    }

    void parameter_changed(std::string_view, std::string_view) override { ++session_.settings_version; }

    void check_cancelled() const {
        if (session_.is_cancelled.load(std::memory_order_relaxed))
            raise(errc::query_canceled, "canceling statement due to user request");
    }

    /// Hands the result to the caller.
    void finish() {
        if (output_ != nullptr) *output_ = result_.release();
    }

private:
    phantomdb_session& session_;
    phantomdb_result** output_;
    owned_result result_;
    bool has_rows_ = false;
};

/// Runs a step of a session. Any error fails the open transaction, as it does on a server.
template <class Work>
void in_session(phantomdb_session& session, Work const& work) {
    engine_user::refuse_forked();
    with_stack([&] {
        try {
            work();
        } catch (...) {
            session.engine.fail();
            throw;
        }
    });
}

void prepare_statement(phantomdb_statement& statement) {
    sql::session& engine = statement.session->engine;
    check_utf8(statement.text);
    std::vector<sql_type> types;
    types.reserve(statement.type_oids.size());
    for (std::uint32_t const oid : statement.type_oids) types.push_back(parameter_type(oid, engine.formats()));
    std::uint64_t const version = statement.session->schema_version();
    statement.prepared = engine.prepare(statement.text, types);
    statement.schema_version = version;
    statement.parameter_count = engine.parameters(*statement.prepared).size();
}

void execute_once(phantomdb_statement& statement, std::span<phantomdb_parameter const> parameters,
                  collecting_sink& sink) {
    sql::session& engine = statement.session->engine;
    // After a schema change, the statement may have other columns, and its parameters other types.
    if (!statement.prepared || statement.schema_version != statement.session->schema_version())
        prepare_statement(statement);
    std::vector<sql_type> const& types = engine.parameters(*statement.prepared);
    if (types.size() != parameters.size()) {
        throw error(errc::protocol_violation, "the statement has " + std::to_string(types.size()) +
                                                  " parameters, but " + std::to_string(parameters.size()) +
                                                  " were passed");
    }
    std::vector<value> values;
    values.reserve(types.size());
    for (std::size_t i = 0; i < types.size(); ++i)
        values.push_back(parameter_value(parameters[i], i, types[i], engine.formats()));
    auto const portal = engine.bind(statement.prepared, std::move(values));
    sink.check_cancelled();
    engine.execute(*portal, 0, sink);
}

void execute_statement(phantomdb_statement& statement, std::span<phantomdb_parameter const> parameters,
                       collecting_sink& sink) {
    for (bool is_first_attempt = true;; is_first_attempt = false) {
        try {
            return execute_once(statement, parameters, sink);
        } catch (error const& failure) {
            // The schema has changed just now, or a routine has changed it within the open transaction.
            // The columns also depend on search_path and on the files that are read, which have no version.
            if (failure.message != sql::stale_plan_message || failure.code != errc::feature_not_supported) throw;
            if (!failure.context.empty()) throw;  // It comes from within a routine, which may have committed.
            bool const is_outdated =
                is_first_attempt || statement.schema_version != statement.session->schema_version();
            statement.prepared.reset();
            if (!is_outdated || statement.session->engine.status() != sql::transaction_status::idle) throw;
        }
    }
}

}  // namespace
}  // namespace phantomdb::c_api

using namespace phantomdb::c_api;

namespace {

std::uint64_t commit_count(phantomdb_session const* session) {
    return session != nullptr ? session->engine.committed_writes() : 0;
}

}  // namespace

phantomdb_error* phantomdb_connect(phantomdb_database* database, char const* name, char const* role,
                                   phantomdb_session** session) {
    return catching([&] {
        required(session, "session") = nullptr;
        engine_user::refuse_forked();
        phantomdb::sql::session_options options;
        if (name != nullptr) options.database = name;
        if (role != nullptr) options.user = role;
        with_stack([&] { *session = new phantomdb_session(required(database, "database").data, options); });
    });
}

void phantomdb_disconnect(phantomdb_session* session) {
    if (!engine_user::is_forked()) destroy(session);
}

phantomdb_error* phantomdb_run(phantomdb_session* session, char const* script, phantomdb_result** result) {
    if (result != nullptr) *result = nullptr;
    std::uint64_t const commits = commit_count(session);
    try {
        std::string_view const text = &required(script, "script");
        collecting_sink sink(required(session, "session"), result);
        in_session(*session, [&] {
            phantomdb::check_utf8(text);
            session->engine.run(text, sink);
        });
        sink.finish();
        return nullptr;
    } catch (...) {
        return current_error(true, commit_count(session) != commits);
    }
}

void phantomdb_cancel(phantomdb_session* session) {
    if (session == nullptr || engine_user::is_forked()) return;
    session->is_cancelled = true;
    phantomdb_error_free(catching([&] { session->engine.cancel(); }));
}

char phantomdb_transaction_status(phantomdb_session const* session) {
    return session != nullptr ? static_cast<char>(session->engine.status()) : '\0';
}

char const* phantomdb_setting(phantomdb_session* session, char const* name) {
    try {
        engine_user::refuse_forked();
        session->last_setting = required(session, "session").engine.setting(&required(name, "name"));
        return session->last_setting.c_str();
    } catch (...) {
        return nullptr;
    }
}

std::uint64_t phantomdb_settings_version(phantomdb_session const* session) {
    return session != nullptr ? session->settings_version : 0;
}

void phantomdb_on_notice(phantomdb_session* session, phantomdb_notice_receiver receiver, void* context) {
    if (session == nullptr) return;
    session->notice_receiver = receiver;
    session->notice_context = context;
}

phantomdb_error* phantomdb_prepare(phantomdb_session* session, char const* text, std::uint32_t const* types,
                                   std::size_t type_count, phantomdb_statement** statement) {
    return catching([&] {
        required(statement, "statement") = nullptr;
        if (type_count != 0) required(types, "types");
        auto handle = std::make_unique<phantomdb_statement>(
            phantomdb_statement{&required(session, "session"), &required(text, "text"), {types, types + type_count}});
        in_session(*session, [&] { prepare_statement(*handle); });
        session->statements.insert(handle.get());
        *statement = handle.release();
    });
}

std::size_t phantomdb_parameter_count(phantomdb_statement const* statement) {
    return statement != nullptr ? statement->parameter_count : 0;
}

phantomdb_error* phantomdb_execute(phantomdb_statement* statement, phantomdb_parameter const* parameters,
                                   std::size_t count, phantomdb_result** result) {
    if (result != nullptr) *result = nullptr;
    phantomdb_session* const session = statement != nullptr ? statement->session : nullptr;
    std::uint64_t const commits = commit_count(session);
    bool may_commit = false;
    try {
        required(statement, "statement");
        if (session == nullptr) throw phantomdb::error("08003", "the statement's session has ended");
        if (count != 0) required(parameters, "parameters");
        collecting_sink sink(*session, result);
        in_session(*session, [&] {
            auto const is_in_block = [&] {
                return session->engine.status() != phantomdb::sql::transaction_status::idle;
            };
            bool const was_in_block = is_in_block();
            try {
                execute_statement(*statement, {parameters, count}, sink);
            } catch (...) {
                may_commit = was_in_block && !is_in_block();  // The statement was COMMIT.
                session->engine.fail();
                session->engine.sync(sink);
                throw;
            }
            may_commit = true;
            session->engine.sync(sink);
        });
        sink.finish();
        return nullptr;
    } catch (...) {
        return current_error(may_commit, commit_count(session) != commits);
    }
}

void phantomdb_statement_free(phantomdb_statement* statement) {
    if (statement == nullptr || engine_user::is_forked()) return;
    if (statement->session != nullptr) statement->session->statements.erase(statement);
    destroy(statement);
}
