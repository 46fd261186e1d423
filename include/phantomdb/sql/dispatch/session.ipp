#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/dispatch/client_call.hpp>
#include <phantomdb/sql/dispatch/lent_triggers.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/replication/commands.hpp>
#include <phantomdb/sql/replication/wal_sender.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/sql/session/session_audit.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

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

session::session(instance& where, session_options options)
    : state_(std::make_unique<state>(where.shared(), std::move(options))) {
    state_->temporary.drop_abandoned();
    state_->audit->login();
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
            ~leaving() { of.running.in_script = of.running.is_before_commit = false; }
        } const at_the_end{core};
        for (std::size_t i = 0; i < statements.size(); ++i) {
            bool last = i + 1 == statements.size();
            if (core.current.block == block_state::idle) core.begin(block_state::implicit);
            core.forget_timeout();
            core.running.is_before_commit = last;
            std::string tag;
            core.watch.statement(*statements[i], false, [&] {
                tag = run_statement(core, *statements[i], {}, sink);
                return monitor::rows_in_tag(tag);
            });
            if (last && core.current.block == block_state::implicit) core.commit();
            sink.complete(tag);
        }
        if (core.current.block == block_state::implicit) core.commit();
    });
}

void session::run_replication(std::string_view text, result_sink& sink, replication_link& link) {
    if (!replication::is_replication_command(text)) return run(text, sink);
    session_core& core = *state_;
    idle_afterwards const idle{core};
    guarded(core, &sink, [&] {
        core.watch.begin_message(text);
        replication::run_replication_command(core, text, sink, link);
    });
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
    core.settings.active().formats.now = core.current.start_time;
    return guarded(core, nullptr, work);
}

}  // namespace

nullable_datum session::call_for_index(exec::index_call const& call) {
    return compute_attached(*state_, [&] { return state_->call_for_index(call); });
}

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

bool session::is_listening() const { return !state_->notifications->channels().empty(); }

notification_list session::take_notifications() {
    return state_->current.block == block_state::idle ? state_->notifications->take() : notification_list();
}

void session::on_notification(std::function<void()> wake) { state_->notifications->on_arrival(std::move(wake)); }

bool session::writes_anywhere() const { return state_->routing().outlives_leadership; }

std::uint64_t session::committed_writes() const { return state_->current.committed_writes; }

transaction_status session::status() const {
    switch (state_->current.block) {
        case block_state::block: return transaction_status::active;
        case block_state::failed: return transaction_status::failed;
        default: return transaction_status::idle;
    }
}

void session::set_server_address(std::string address) { state_->set_server_address(std::move(address)); }

void session::cancel() { state_->interrupt(mvcc::interrupt_reason::user_request); }
void session::terminate() { state_->interrupt(mvcc::interrupt_reason::shutdown); }

std::string session::setting(std::string_view name) const { return state_->settings.show(name); }

service_settings session::service() const {
    auto const& now = state_->settings.active();
    std::int64_t const idle =
        state_->current.block == block_state::idle ? now.idle_session_timeout_ms : now.idle_in_transaction_timeout_ms;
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
    return {core.number(),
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
std::int32_t session::id() const { return state_->number(); }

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
