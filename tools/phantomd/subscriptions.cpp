#include "subscriptions.hpp"

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/env/sockets.hpp>
#include <phantomdb/net/tls_policy.hpp>
#include <phantomdb/sql/replication/subscriber.hpp>

#include <libpq-fe.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <list>
#include <mutex>
#include <optional>
#include <string>

namespace {

using namespace phantomdb;
using namespace std::chrono_literals;
using server::log_level;

class publisher_connection {
public:
    /// Throws 08001.
    publisher_connection(sql::subscription const& wanted, bool requires_post_quantum) {
        std::string const application = "subscription " + wanted.definition.name;
        // What stands before dbname, the user's string can replace.
        char const* const keywords[] = {"connect_timeout", "application_name", "dbname", "client_encoding", nullptr};
        char const* const values[] = {"5", application.c_str(), wanted.definition.connection.c_str(), "UTF8", nullptr};
        connection_.reset((requires_post_quantum ? PQconnectStartParams : PQconnectdbParams)(keywords, values, 1));
        if (requires_post_quantum) connect_post_quantum();
        if (PQstatus(connection_.get()) != CONNECTION_OK) fail("08001", "could not connect to the publisher");
        PQsetNoticeProcessor(connection_.get(), [](void*, char const*) {}, nullptr);
        PQsetnonblocking(connection_.get(), 1);
    }

    /// The result of phantom.send_changes. Throws the publisher's error, or 08006.
    std::string ask(std::string const& request, std::atomic<bool> const& is_stopping) {
        char const* const value = request.data();
        int const length = static_cast<int>(request.size()), binary = 1;
        if (PQsendQueryParams(connection_.get(), "select phantom.send_changes($1::bytea)", 1, nullptr, &value, &length,
                              &binary, binary) == 0)
            fail("08006", "lost the connection to the publisher");
        result_pointer const result = next_result(is_stopping);
        if (PQresultStatus(result.get()) != PGRES_TUPLES_OK || PQntuples(result.get()) != 1)
            throw refusal(result.get());
        while (next_result(is_stopping)) {
        }
        return {PQgetvalue(result.get(), 0, 0), static_cast<std::size_t>(PQgetlength(result.get(), 0, 0))};
    }

private:
    using result_pointer = std::unique_ptr<PGresult, decltype(&PQclear)>;
    static constexpr std::chrono::seconds silence_limit{30};

    result_pointer next_result(std::atomic<bool> const& is_stopping) {
        PGconn* const connection = connection_.get();
        for (auto last_sign = std::chrono::steady_clock::now();;) {
            int const unsent = PQflush(connection);
            if (unsent < 0) fail("08006", "lost the connection to the publisher");
            if (unsent == 0 && PQisBusy(connection) == 0) return {PQgetResult(connection), &PQclear};
            if (phantomdb::env::wait_for_sockets(std::chrono::milliseconds(100),
                                                 {PQsocket(connection), true, unsent != 0}))
                last_sign = std::chrono::steady_clock::now();
            if (PQconsumeInput(connection) == 0) fail("08006", "lost the connection to the publisher");
            if (is_stopping || std::chrono::steady_clock::now() - last_sign > silence_limit)
                throw error(sqlstate{"08006"}, "the publisher does not answer");
        }
    }

    static error refusal(PGresult const* result) {
        auto const field = [&](int which) {
            char const* const text = PQresultErrorField(result, which);
            return std::string(text != nullptr ? text : "");
        };
        std::string const code = field(PG_DIAG_SQLSTATE);
        bool const lacks_function = code == "42883" || code == "3F000";
        return error(sqlstate{"08004"}, "the publisher says: " + field(PG_DIAG_MESSAGE_PRIMARY))
            .with_hint(lacks_function ? "The publisher must run this version of PhantomDB or a later one."
                                      : field(PG_DIAG_MESSAGE_HINT));
    }

    /// libpq cannot be told which key exchanges to offer, so this checks the connection before a password is sent.
    void connect_post_quantum() {
        PGconn* const link = connection_.get();
        for (auto state = PGRES_POLLING_WRITING; state != PGRES_POLLING_OK && PQstatus(link) != CONNECTION_BAD;
             state = PQconnectPoll(link)) {
            if (PQstatus(link) == CONNECTION_AWAITING_RESPONSE && *PQhost(link) != '/' &&
                !net::is_post_quantum(net::negotiated_group(static_cast<ssl_st*>(PQsslStruct(link, "OpenSSL")))))
                throw error(sqlstate{"08001"}, "the connection to the publisher has no post-quantum key exchange");
            if (!env::wait_for_sockets(
                    5s, {PQsocket(link), state == PGRES_POLLING_READING, state != PGRES_POLLING_READING}))
                throw error(sqlstate{"08001"}, "could not connect to the publisher in time");
        }
    }

    [[noreturn]] void fail(char const (&code)[6], std::string const& what) const {
        std::string const reason = PQerrorMessage(connection_.get());
        throw error(sqlstate{code}, what + ": " + reason.substr(0, reason.find('\n')));
    }

    std::unique_ptr<PGconn, decltype(&PQfinish)> connection_{nullptr, &PQfinish};
};

/// The thread of one subscription.
class subscription_worker {
public:
    subscription_worker(sql::instance data, sql::subscription wanted, server::event_log& log)
        : data_(std::move(data)), wanted_(std::move(wanted)), log_(log) {
        task_.start_with_last_round(0ms, [this](bool is_last) {
            has_ended_ = is_last;
            return is_last ? 0ms : attempt();
        });
    }
    ~subscription_worker() {
        stop();
        task_.stop();
    }
    subscription_worker(subscription_worker const&) = delete;
    subscription_worker& operator=(subscription_worker const&) = delete;

    sql::subscription const& wanted() const { return wanted_; }
    bool is_stopping() const { return task_.is_stopping(); }
    bool has_ended() const { return has_ended_; }
    void stop() {
        task_.request_stop();
        std::lock_guard const hold(mutex_);
        if (subscriber_) subscriber_->stop();
    }

private:
    /// Returns the pause before the next attempt.
    std::chrono::milliseconds attempt() {
        try {
            follow();
        } catch (error const& failure) {
            note(failure.message + (failure.hint.empty() ? "" : ". " + failure.hint));
        } catch (std::exception const& failure) {
            note(failure.what());
        }
        std::lock_guard const hold(mutex_);
        subscriber_.reset();
        return std::exchange(pause_, std::min<std::chrono::milliseconds>(2 * pause_, 5s));
    }

    void follow() {
        {
            std::lock_guard const hold(mutex_);
            subscriber_.emplace(data_, wanted_);
        }
        publisher_connection publisher(wanted_, data_.setting("phantomdb.require_post_quantum") == "on");
        while (!task_.is_stopping()) {
            subscriber_->apply(publisher.ask(subscriber_->request(), task_.is_stopping()));
            pause_ = first_pause;
            if (std::exchange(problem_, "") != "")
                log_.write(log_level::info, "subscription resumed",
                           {{"database", wanted_.database}, {"name", wanted_.definition.name}});
        }
    }

    void note(std::string const& problem) noexcept {
        if (task_.is_stopping()) return;
        try {
            if (std::exchange(problem_, problem) != problem) {
                log_.write(log_level::warning, "subscription is failing",
                           {{"database", wanted_.database}, {"name", wanted_.definition.name}, {"message", problem}});
            }
            if (subscriber_) subscriber_->report(problem);
        } catch (std::exception const&) {  // without memory: the next attempt says it
        }
    }

    static constexpr std::chrono::milliseconds first_pause{100};

    sql::instance data_;
    sql::subscription const wanted_;
    server::event_log& log_;
    std::mutex mutex_;  // for making and ending `subscriber_`
    std::optional<sql::subscriber> subscriber_;
    std::string problem_;
    std::chrono::milliseconds pause_ = first_pause;
    std::atomic<bool> has_ended_{false};
    env::repeating_task task_;
};

}  // namespace

struct subscription_runner::state {
    sql::instance data;
    server::event_log& log;
    env::repeating_task task{};

    std::chrono::milliseconds round(std::list<subscription_worker>& workers, bool is_last) {
        if (is_last) {
            for (auto& worker : workers) worker.stop();
            return 0ms;
        }
        try {
            adjust(workers);
        } catch (std::exception const& failure) {
            log.write(log_level::warning, "subscriptions are not started", {{"message", failure.what()}});
        }
        return 250ms;
    }

    void adjust(std::list<subscription_worker>& workers) {
        std::vector<sql::subscription> wanted = sql::enabled_subscriptions(data);
        workers.remove_if([](auto const& worker) { return worker.has_ended(); });
        for (auto& worker : workers) {
            if (!worker.is_stopping() && std::erase(wanted, worker.wanted()) == 0) worker.stop();
        }
        for (auto& one : wanted) workers.emplace_back(data, std::move(one), log);
    }
};

subscription_runner::subscription_runner(sql::instance data, server::event_log& log)
    : state_(new state{std::move(data), log}) {
    auto round = [&self = *state_, workers = std::list<subscription_worker>()](bool is_last) mutable {
        return self.round(workers, is_last);
    };
    state_->task.start_with_last_round(0ms, std::move(round));
}

subscription_runner::~subscription_runner() = default;
