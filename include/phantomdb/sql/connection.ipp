#include <phantomdb/database/conflict_after_commit.hpp>
#include <phantomdb/database/remote.hpp>
#include <phantomdb/database/sql_rows_content.hpp>
#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <chrono>
#include <exception>
#include <map>
#include <random>
#include <thread>

namespace phantomdb {

// ---- sessions within typed transactions ----

namespace detail {

/// A session that runs statements in a transaction of the typed API, and ends it with what they need. It belongs to the open directory,
/// and waits there for the next transaction.
class embedded_session final : public transaction_companion {
public:
    embedded_session(sql::instance::shared_state& open, std::string place, std::unique_ptr<sql::session> used)
        : open_(open), place_(std::move(place)), session_(std::move(used)) {}
    ~embedded_session() override {
        constexpr std::size_t most_idle = 64;
        if (is_terminated_) return;
        try {
            if (takes_statements || rules_left_state_) run_command("discard all");
            std::lock_guard const hold(open_.idle_mutex);
            if (open_.idle_sessions.size() < most_idle) open_.idle_sessions.emplace(place_, std::move(session_));
        } catch (std::exception const&) {  // what cannot be reset is not used again
        }
    }

    void attach(transaction_context& context) override { session_->attach(context); }
    void detach() noexcept override { session_->detach(); }
    void commit() override { session_->end_attached(true); }
    void rollback() override { session_->end_attached(false); }
    void run_command(std::string const& text) override {
        struct silent final : sql::result_sink {
            void begin_rows(std::vector<sql::result_column> const&) override {}
            bool rows(sql::row_block const&) override { return true; }
        } sink;
        session_->run(text, sink);
    }
    void terminate() noexcept override {
        is_terminated_ = true;
        session_->terminate();
    }
    value default_of(schema::table_descriptor const& table, std::size_t column) override {
        note_calls(table.columns[column].code);
        return session_->default_of(table, column);
    }
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory) override {
        for (auto const& check : layout.table->checks) note_calls(check.code);
        session_->apply_rules(layout, values, nulls, memory);
    }
    nullable_datum call_for_index(exec::index_call const& call) override {
        rules_left_state_ = true;
        return session_->call_for_index(call);
    }
    std::unique_ptr<exec::program_triggers> triggers(
        schema::object_id table, std::function<void(function_ref<void()>)> while_attached) override {
        rules_left_state_ = true;  // a routine can do anything
        return session_->triggers(table, std::move(while_attached));
    }

    sql::session& session() { return *session_; }
    bool takes_statements = false;  ///< of the program, which may leave settings behind

private:
    /// Settings and advisory locks of rules end with the transaction, as they do in programs without SQL.
    void note_calls(schema::expression_code const& rule) {
        for (auto const& part : rule.parts) {
            std::string_view const name = part.function;
            if (name == "set_config" || name.find("advisory_lock") != name.npos) rules_left_state_ = true;
        }
    }
    sql::instance::shared_state& open_;
    std::string place_;
    std::unique_ptr<sql::session> session_;
    bool is_terminated_ = false;  // ordered by the mutex of `work_stopper`
    bool rules_left_state_ = false;
};

sql::session_options session_options_for(database_place const& place) {
    sql::session_options made;
    made.database = place.database;
    if (place.schema != "public") made.settings.emplace_back("search_path", "\"" + place.schema + "\", public");
    return made;
}

std::shared_ptr<transaction_companion> make_companion(std::shared_ptr<data_directory> const& directory,
                                                      database_place const& place) {
    instance data = instance::join(directory);
    sql::instance::shared_state& open = data.shared();
    std::string const name = place.database + '\0' + place.schema;
    std::unique_ptr<sql::session> session;
    {
        std::lock_guard const hold(open.idle_mutex);
        if (auto const idle = open.idle_sessions.find(name); idle != open.idle_sessions.end()) {
            session = std::move(idle->second);
            open.idle_sessions.erase(idle);
        }
    }
    if (!session) session = std::make_unique<sql::session>(data, session_options_for(place));
    return std::make_shared<embedded_session>(open, name, std::move(session));
}

bool offer_companions() {
    transaction_companion::make = make_companion;
    return true;
}

}  // namespace detail

struct connection::state {
    std::unique_ptr<remote_session> remote;  ///< If it is set, the other members are unused.
    std::optional<instance> home;
    std::unique_ptr<sql::session> own;
    untyped_work* within = nullptr;  ///< the transaction that it is part of; null: it has its own
    std::shared_ptr<detail::embedded_session> companion{};  ///< runs its statements then
    std::map<std::string, std::shared_ptr<sql::prepared_statement const>, std::less<>> prepared;

    sql::session& client() const { return own ? *own : companion->session(); }

    /// Texts that programs put together themselves never come again.
    static constexpr std::size_t most_prepared = 512;

    /// Has the session work on the program's transaction for the length of a call.
    template <class Work>
    void in_transaction(Work work) {
        if (!within) return work();
        if (within->companion() != companion) {  // The program has assigned another transaction to the variable.
            throw error(errc::no_active_sql_transaction, "the transaction of this connection has ended");
        }
        within->with_companion(work);
    }

    std::shared_ptr<sql::prepared_statement const> prepare(std::string_view text) {
        if (auto const known = prepared.find(text); known != prepared.end()) return known->second;
        auto made = client().prepare(text, {});
        if (prepared.size() >= most_prepared) prepared.clear();
        prepared.emplace(text, made);
        return made;
    }

    void execute(std::string_view text, std::span<sql_argument const> arguments, sql::result_sink& sink) {
        sql::session& session = client();
        auto statement = prepare(text);
        auto const wanted = session.describe(*statement).parameters;
        if (wanted.size() != arguments.size()) {
            throw error(errc::protocol_violation, "the statement has " + std::to_string(wanted.size()) +
                                                      " parameters, and " + std::to_string(arguments.size()) +
                                                      " were given");
        }
        std::vector<value> values;
        for (sql_argument const& one : arguments)
            values.push_back(one.converted(wanted[values.size()], session.formats()));
        auto const portal = session.bind(std::move(statement), std::move(values));
        session.execute(*portal, 0, sink);
        session.sync(sink);
    }

    void ask(std::string_view text, std::span<sql_argument const> arguments, sql::result_sink& sink) {
        in_transaction([&] {
            try {
                execute(text, arguments, sink);
            } catch (error const& wrong) {
                // The columns of a table have changed: the statement is prepared again, if the transaction can still go on.
                bool const is_stale =
                    wrong.code == errc::feature_not_supported && wrong.message == sql::stale_plan_message;
                if (is_stale) prepared.erase(std::string(text));
                if (!wrong.context.empty()) throw;  // The error comes from a routine, which may have committed a part.
                if (!is_stale || (!within && client().status() != sql::transaction_status::idle)) throw;
                execute(text, arguments, sink);
            }
        });
    }
};

connection::connection(instance data, sql::session_options options) : state_(new state) {
    state_->own = std::make_unique<sql::session>(data, std::move(options));
    state_->home = std::move(data);
}
connection::connection(untyped_database const& beside) : state_(new state) {
    if (auto* const server = beside.remote()) state_->remote = server->open_session();
    else *this = connection(instance::join(beside.directory()), detail::session_options_for(beside.place()));
}
connection::connection(untyped_work& within) : state_(new state) {
    if (auto* const server = within.remote()) {
        state_->remote = server->open_session();
        return;
    }
    std::shared_ptr<transaction_companion>& companion = within.companion();
    if (!companion) companion = detail::make_companion(within.directory(), within.place());
    state_->within = &within;
    state_->companion = std::static_pointer_cast<detail::embedded_session>(companion);
    state_->companion->takes_statements = true;
}
connection::connection(connection&&) noexcept = default;
connection& connection::operator=(connection&&) noexcept = default;
connection::~connection() = default;

sql_rows connection::query(std::string_view text, std::span<sql_argument const> arguments) {
    if (state_->remote) return state_->remote->query(text, arguments);
    struct keeping final : sql::result_sink {
        std::shared_ptr<sql_rows::content> kept = std::make_shared<sql_rows::content>();
        sql::session* session = nullptr;
        void begin_rows(std::vector<sql::result_column> const& columns) override { kept->begin(columns); }
        bool rows(sql::row_block const& block) override {
            for (std::size_t c = 0; c < kept->columns.size(); ++c) {
                for (std::size_t r = 0; r < block.rows; ++r)
                    kept->append(c, block.nulls[c][r] != 0 ? nullable_datum{} : nullable_datum{block.columns[c][r]},
                                 session->formats());
            }
            kept->rows += block.rows;
            return true;
        }
        void complete(std::string_view tag) override { kept->tag = tag; }
    } sink;
    sink.session = &state_->client();
    state_->ask(text, arguments, sink);
    sink.kept->finish(state_->client().formats());
    return sql_rows(std::move(sink.kept));
}

void connection::visit(std::string_view text, std::span<sql_argument const> arguments,
                       function_ref<bool(sql_row const&)> use) {
    if (state_->remote) return state_->remote->each(text, arguments, use);
    struct passing final : sql::result_sink {
        function_ref<bool(sql_row const&)> use;
        detail::row_columns view;
        explicit passing(function_ref<bool(sql_row const&)> given) : use(given) {}
        void begin_rows(std::vector<sql::result_column> const& columns) override { view.columns = &columns; }
        std::exception_ptr thrown;  ///< by the program's function
        bool rows(sql::row_block const& block) override {
            view.values = block.columns;
            view.nulls = block.nulls;
            try {
                for (std::size_t row = 0; row < block.rows; ++row) {
                    if (!use(sql_row(view, row))) return false;
                }
            } catch (...) {
                thrown = std::current_exception();
                throw;
            }
            return true;
        }
    } sink(use);
    sink.view.formats = &state_->client().formats();
    try {
        state_->ask(text, arguments, sink);
    } catch (...) {
        if (sink.thrown) std::rethrow_exception(sink.thrown);  // as it was, not as the session reports it
        throw;
    }
}

void connection::run(std::string_view script) {
    if (state_->remote) return state_->remote->run(script);
    struct silent final : sql::result_sink {
        void begin_rows(std::vector<sql::result_column> const&) override {}
        bool rows(sql::row_block const&) override { return true; }
    } sink;
    state_->in_transaction([&] { state_->client().run(script, sink); });
}

void connection::transact(function_ref<void()> work) {
    if (state_->remote) return state_->remote->transact(work);
    sql::session& session = state_->client();
    auto const is_open = [&] { return session.status() != sql::transaction_status::idle; };
    if (state_->within || is_open()) {  // part of that transaction, but undone by itself
        run("savepoint phantomdb_transact");
        try {
            work();
        } catch (...) {
            run("rollback to phantomdb_transact; release phantomdb_transact");
            throw;
        }
        return run("release phantomdb_transact");
    }
    constexpr int most_retries = 100;
    for (int retries = 0;; ++retries) {
        std::uint64_t const commits = session.committed_writes();
        try {
            run("begin");
            work();
            if (session.status() == sql::transaction_status::failed) {
                throw error(errc::in_failed_sql_transaction,
                            "the transaction cannot commit, as a statement in it has failed")
                    .with_hint(
                        "Let the error of the statement pass, or put the statement between SAVEPOINT and ROLLBACK TO.");
            }
            run("commit");
            return;
        } catch (error const& wrong) {
            if (is_open()) run("rollback");
            bool const again = wrong.code == errc::serialization_failure || wrong.code == errc::deadlock_detected ||
                               wrong.message == sql::stale_plan_message;
            if (again && session.committed_writes() != commits) throw detail::conflict_after_commit(wrong);
            if (!again || retries == most_retries) throw;
        } catch (...) {
            if (is_open()) run("rollback");
            throw;
        }
        // A little longer each time, and not equally long for everybody.
        thread_local std::minstd_rand random(std::random_device{}());
        int const longest = 50 << std::min(retries, 10);
        std::this_thread::sleep_for(std::chrono::microseconds(std::uniform_int_distribution<int>(0, longest)(random)));
    }
}

void connection::cancel() {
    if (state_->remote) state_->remote->cancel();
    else state_->client().cancel();
}
sql::session& connection::session() {
    if (state_->remote) detail::refuse_on_server();
    return state_->client();
}

}  // namespace phantomdb
