// A server as a target, through libpq.

#include "platform.hpp"
#include "queries.hpp"
#include "server_columns.hpp"
#include "target.hpp"
#include "words.hpp"

#include <libpq-fe.h>
#include <unistd.h>

#include <cstdlib>

namespace phantomsql {
namespace {

struct result_release {
    void operator()(PGresult* r) const { PQclear(r); }
};
using result = std::unique_ptr<PGresult, result_release>;

report report_of(PGresult const* from) {
    auto field = [&](int code) {
        char const* text = PQresultErrorField(from, code);
        return std::string(text == nullptr ? "" : text);
    };
    report made;
    made.severity = field(PG_DIAG_SEVERITY);
    made.code = field(PG_DIAG_SQLSTATE);
    made.message = field(PG_DIAG_MESSAGE_PRIMARY);
    made.detail = field(PG_DIAG_MESSAGE_DETAIL);
    made.hint = field(PG_DIAG_MESSAGE_HINT);
    made.context = field(PG_DIAG_CONTEXT);
    made.position = std::atoi(field(PG_DIAG_STATEMENT_POSITION).c_str());
    if (made.message.empty()) made.message = trimmed(PQresultErrorMessage(from));
    if (made.severity.empty()) made.severity = "ERROR";
    return made;
}

/// Returns whether the text is one statement that may return rows of any type.
bool is_one_query(std::string_view text) {
    phantomdb::sql::token_reader reader(text);
    phantomdb::sql::token const first = reader.next();
    bool const is_change = first.is_word("insert") || first.is_word("update") || first.is_word("delete");
    bool has_rows = starts_query(first) || first.is_word("fetch") || first.is_word("execute") || first.is_word("call");
    bool has_ended = false;
    for (auto token = first; !token.text.empty(); token = reader.next()) {
        if (has_ended) return false;
        has_ended = token.is(';');
        has_rows = has_rows || (is_change && token.is_word("returning"));
    }
    return has_rows;
}

class server_target final : public target {
public:
    /// An empty database or password leaves it to the URL. A password that is missing is asked for at a terminal.
    server_target(std::string url, std::string const& database, std::string password)
        : url_(std::move(url)), password_(std::move(password)) {
        PGconn* attempt = log_in(database);
        if (PQstatus(attempt) != CONNECTION_OK && PQconnectionNeedsPassword(attempt) != 0 && platform::is_terminal(0)) {
            password_ = platform::ask_password("Password for user " + std::string(PQuser(attempt)) + ": ");
            PQfinish(attempt);
            attempt = log_in(database);
        }
        adopt(attempt);
    }
    ~server_target() override {
        PQfreeCancel(cancel_);
        PQfinish(connection_);
    }
    server_target(server_target const&) = delete;
    server_target& operator=(server_target const&) = delete;

    void run(std::string_view script, receiver& to) override {
        server_columns columns;
        send(std::string(script), to.form(), columns);
        receiver_ = &to;
        bool begun = false;
        std::optional<report> failed;
        // After a failure of the receiver, the rest of the answer is read and dropped.
        auto const deliver = [&](auto const& work) {
            try {
                if (!failed) work();
            } catch (report const& thrown) {
                failed = thrown;
                cancel();
            }
        };
        while (result r{PQgetResult(connection_)}) {
            switch (PQresultStatus(r.get())) {
                case PGRES_SINGLE_TUPLE:
                case PGRES_TUPLES_OK:
                    deliver([&] {
                        if (!begun) to.begin(columns.begin(r.get(), to.form()));
                        pass_rows(r.get(), columns, to);
                        begun = PQresultStatus(r.get()) == PGRES_SINGLE_TUPLE;
                        if (!begun) to.complete(PQcmdStatus(r.get()));
                    });
                    break;
                case PGRES_COMMAND_OK: deliver([&] { to.complete(PQcmdStatus(r.get())); }); break;
                case PGRES_EMPTY_QUERY: to.complete(""); break;
                case PGRES_COPY_OUT:
                    copy_out([&](std::string_view bytes) { deliver([&] { to.copy_out(bytes); }); });
                    break;
                case PGRES_COPY_IN: copy_in(to); break;
                default:
                    if (PQstatus(connection_) == CONNECTION_BAD) throw failed.value_or(report_of(r.get()));
                    if (!failed) failed = report_of(r.get());
            }
        }
        if (failed) throw *failed;
    }
    std::string time_zone() const override {
        char const* const setting = PQparameterStatus(connection_, "TimeZone");
        return setting == nullptr ? "UTC" : setting;
    }
    void cancel() override {
        char words[256];
        PQcancel(cancel_, words, sizeof words);
    }
    bool has_standard_strings() const override {
        char const* const setting = PQparameterStatus(connection_, "standard_conforming_strings");
        return setting == nullptr || std::string_view(setting) == "on";
    }
    char transaction_status() const override {
        switch (PQtransactionStatus(connection_)) {
            case PQTRANS_INTRANS:
            case PQTRANS_ACTIVE: return 'T';
            case PQTRANS_INERROR: return 'E';
            default: return 'I';
        }
    }
    std::string database() const override { return PQdb(connection_); }
    std::string description() const override {
        char const* host = PQhost(connection_);
        return "You are connected to database \"" + database() + "\" as user \"" + PQuser(connection_) +
               "\" on host \"" + (host == nullptr ? "" : host) + "\" at port \"" + PQport(connection_) + "\".";
    }
    std::unique_ptr<target> reconnect(std::string const& database) const override {
        return std::make_unique<server_target>(url_, database, password_);
    }
    std::vector<notification> take_notifications() override {
        receiver_ = nullptr;
        PQconsumeInput(connection_);
        std::vector<notification> list;
        while (PGnotify* const one = PQnotifies(connection_)) {
            list.push_back({one->be_pid, one->relname, one->extra});
            PQfreemem(one);
        }
        return list;
    }

private:
    PGconn* log_in(std::string const& database) const {
        char const* keys[] = {"dbname", "dbname", "password", "fallback_application_name", "client_encoding", nullptr};
        char const* values[] = {url_.c_str(), database.c_str(), password_.c_str(), "phantomsql", "UTF8", nullptr};
        return PQconnectdbParams(keys, values, 1);
    }
    void adopt(PGconn* made) {
        connection_ = made;
        if (PQstatus(connection_) != CONNECTION_OK) {
            report refused;
            refused.severity = "FATAL";
            refused.code = "08001";
            refused.message = trimmed(PQerrorMessage(connection_));
            PQfinish(connection_);
            throw refused;
        }
        cancel_ = PQgetCancel(connection_);
        PQsetNoticeReceiver(
            connection_,
            [](void* self, PGresult const* said) {
                auto* me = static_cast<server_target*>(self);
                if (me->receiver_ != nullptr) me->receiver_->notice(report_of(said));
                else me->last_words_ = report_of(said).message;
            },
            this);
    }
    [[noreturn]] void fail_connection() {
        report lost;
        lost.severity = "FATAL";
        lost.code = "08006";
        lost.message = trimmed(PQerrorMessage(connection_));
        lost.detail = last_words_;
        throw lost;
    }
    /// A receiver that needs types has the statement described first, because no query can run while rows arrive.
    void send(std::string const& script, row_form form, server_columns& columns) {
        if (form != row_form::text && transaction_status() != 'E' && is_one_query(script))
            columns.prepare(*this, describe(script).get(), form);
        int const is_sent = columns.needs_binary_transfer() ? PQsendQueryParams(connection_, script.c_str(), 0, nullptr,
                                                                                nullptr, nullptr, nullptr, 1)
                                                            : PQsendQuery(connection_, script.c_str());
        if (is_sent == 0) fail_connection();
        PQsetSingleRowMode(connection_);
    }
    result describe(std::string const& statement) {
        receiver_ = nullptr;  // Running the statement repeats its notices.
        result answer{PQprepare(connection_, "", statement.c_str(), 0, nullptr)};
        if (PQresultStatus(answer.get()) == PGRES_COMMAND_OK) answer.reset(PQdescribePrepared(connection_, ""));
        if (PQstatus(connection_) == CONNECTION_BAD) fail_connection();
        if (PQresultStatus(answer.get()) != PGRES_COMMAND_OK) throw report_of(answer.get());
        last_words_.clear();
        return answer;
    }
    static void pass_rows(PGresult const* r, server_columns& columns, receiver& to) {
        if (to.form() == row_form::values) {
            for (int row = 0; row < PQntuples(r); ++row) to.values(columns.values(r, row));
            return;
        }
        std::vector<cell> cells(static_cast<std::size_t>(PQnfields(r)));
        for (int row = 0; row < PQntuples(r); ++row) {
            for (int c = 0; c < PQnfields(r); ++c) {
                auto& into = cells[static_cast<std::size_t>(c)];
                if (PQgetisnull(r, row, c) != 0) into.reset();
                else into.emplace(PQgetvalue(r, row, c), static_cast<std::size_t>(PQgetlength(r, row, c)));
            }
            to.row(cells);
        }
    }
    void copy_out(text_sink const& write) {
        char* bytes = nullptr;
        int size = 0;
        while ((size = PQgetCopyData(connection_, &bytes, 0)) > 0) {
            write({bytes, static_cast<std::size_t>(size)});
            PQfreemem(bytes);
        }
    }
    void copy_in(receiver& to) {
        std::string piece;
        try {
            while (to.copy_in(piece)) {
                if (PQputCopyData(connection_, piece.data(), static_cast<int>(piece.size())) != 1) break;
            }
            PQputCopyEnd(connection_, nullptr);
        } catch (report const& failed) {
            PQputCopyEnd(connection_, failed.message.c_str());
        }
    }

    std::string url_, password_;
    std::string last_words_;  ///< what the server said between statements, as when it ended the session
    PGconn* connection_ = nullptr;
    PGcancel* cancel_ = nullptr;
    receiver* receiver_ = nullptr;
};

}  // namespace

std::unique_ptr<target> connect_to_server(std::string const& url) {
    return std::make_unique<server_target>(url, "", "");
}

}  // namespace phantomsql
