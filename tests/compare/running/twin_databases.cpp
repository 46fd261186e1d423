#include "compare/running/twin_databases.hpp"

#include <algorithm>
#include <atomic>
#include <set>
#include <stdexcept>

#include "compare/generation/marked_text.hpp"
#include "compare/running/comparison.hpp"

namespace phantomdb::compare {
namespace {

using namespace std::chrono_literals;

constexpr auto patience = twin_databases::default_patience;
/// This session runs no part of a script. It asks the servers which sessions wait for locks.
constexpr int observer_session = -1;

test::sql_result no_answer() {
    test::sql_result made;
    made.sqlstate = "hangs";
    made.message = "no answer in time";
    return made;
}

/// What only phantomd knows has to succeed, or to find nothing.
answers judged(statement const& what, test::sql_result actual) {
    answers made;
    made.actual = std::move(actual);
    if (!made.actual.ok()) made.difference = made.actual.sqlstate + " instead of success";
    else if (what.findings && !made.actual.rows.empty()) made.difference = "findings";
    return made;
}

void send(test::sql_client& client, statement const& what, bool to_phantomd) {
    plain_statement const text = plain(what.text, to_phantomd, what.with_parameters);
    client.send(text.text, text.parameters);
}

/// Returns a function that tells whether the statement that `client` sends next waits for a lock.
std::function<bool()> wait_detector(test::sql_client& client, test::sql_client& observer, server const& at) {
    if (at.count_waiters) {
        return [&at, least = at.count_waiters()]() mutable {
            std::size_t const now = at.count_waiters();
            least = std::min(least, now);
            return now > least;
        };
    }
    std::string const is_blocked =
        "select 1 where cardinality(pg_blocking_pids(" + std::to_string(PQbackendPID(client.handle())) + ")) > 0";
    return [&observer, is_blocked] { return !observer.query(is_blocked).rows.empty(); };
}

/// Returns the answer to the statement that `client` has sent, or nothing once its server reports a wait for a lock.
std::optional<test::sql_result> answer_unless_blocked(test::sql_client& client, std::function<bool()> const& is_blocked,
                                                      std::chrono::milliseconds limit) {
    auto const deadline = std::chrono::steady_clock::now() + limit;
    while (std::chrono::steady_clock::now() < deadline) {
        if (auto answer = client.receive(1ms)) return answer;
        if (is_blocked()) return std::nullopt;
    }
    return no_answer();
}

/// Returns whether each session's statements are answered in turn. Dropping steps from a script can break that.
bool answers_in_turn(std::vector<statement> const& script) {
    std::set<int> unanswered;
    for (statement const& step : script) {
        if ((unanswered.erase(step.session) == 1) != (step.part == statement::step::answered)) return false;
        if (step.part == statement::step::sent) unanswered.insert(step.session);
    }
    return true;
}

/// Throws std::runtime_error.
void run_on(server const& at, std::string const& database, std::string const& text) {
    test::sql_result const result = test::sql_client(at.connection(database)).query(text);
    if (!result.ok()) throw std::runtime_error(text + ": " + result.message);
}

}  // namespace

twin_databases::twin_databases(server_pair const& servers) : servers_(servers) {
    static std::atomic<int> count = 0;
    name_ = "twin" + std::to_string(++count);
    run_on(servers.reference, "postgres", "create database " + name_ + "_r");
    run_on(servers.subject, "postgres", "create database " + name_ + "_s");
    // PostgreSQL 15 can memoize a lateral subquery by its join key alone, although its select list reads an outer
    // column too. It then returns the values of another outer row.
    if (!servers.reference.is_phantomd)
        run_on(servers.reference, "postgres", "alter database " + name_ + "_r set enable_memoize = off");
}

twin_databases::~twin_databases() {
    sessions_.clear();
    try {
        run_on(servers_.reference, "postgres", "drop database " + name_ + "_r with (force)");
        run_on(servers_.subject, "postgres", "drop database " + name_ + "_s with (force)");
    } catch (std::exception const&) {
        // A server that is gone has been noticed by whoever used the databases.
    }
}

void twin_databases::clear() {
    bool const has_died = std::ranges::any_of(
        sessions_, [](auto const& one) { return PQstatus(one.second.subject->handle()) != CONNECTION_OK; });
    if (has_died) {
        sessions_.clear();
        servers_.restart_subject();
        run_on(servers_.subject, "postgres", "create database " + name_ + "_s");
    }
    // What another session has begun and not ended must not keep its tables.
    for (auto one = sessions_.begin(); one != sessions_.end();) {
        bool idle = true;
        for (auto* client : {one->second.reference.get(), one->second.subject.get()}) {
            PGTransactionStatusType const status = PQtransactionStatus(client->handle());
            if (status == PQTRANS_INTRANS || status == PQTRANS_INERROR) client->query("rollback");
            idle = idle && PQtransactionStatus(client->handle()) == PQTRANS_IDLE &&
                   PQpipelineStatus(client->handle()) == PQ_PIPELINE_OFF;
        }
        one->second.expected.reset();
        one->second.actual.reset();
        one = idle ? std::next(one) : sessions_.erase(one);
    }
    session& in = session_numbered(0);
    std::vector<std::string> const texts{"reset all", "deallocate all", "drop schema public cascade",
                                         "create schema public"};
    for (auto* client : {in.reference.get(), in.subject.get()}) {
        for (std::string const& text : texts) client->send_next(text);
    }
    for (auto* client : {in.reference.get(), in.subject.get()}) {
        for (std::string const& text : texts) {
            test::sql_result const result = client->receive_next(patience).value_or(no_answer());
            if (!result.ok()) throw std::runtime_error(text + ": " + result.message);
        }
    }
}

twin_databases::session& twin_databases::session_numbered(int number) {
    session& made = sessions_[number];
    if (!made.reference) {
        made.reference = std::make_unique<test::sql_client>(servers_.reference.connection(name_ + "_r"));
        made.subject = std::make_unique<test::sql_client>(servers_.subject.connection(name_ + "_s"));
    }
    return made;
}

answers twin_databases::compared(statement const& what, session& in) {
    auto expected = in.expected ? std::exchange(in.expected, std::nullopt) : in.reference->receive(patience_);
    if (!expected) return {no_answer(), {}, "the reference hangs"};
    auto actual = in.actual ? std::exchange(in.actual, std::nullopt) : in.subject->receive(patience_);
    answers made{std::move(*expected), actual.value_or(no_answer()), {}};
    made.difference = differ(what, made.expected, made.actual);
    return made;
}

answers twin_databases::sent(statement const& what, session& in) {
    session& observer = session_numbered(observer_session);
    auto const reference_waits = wait_detector(*in.reference, *observer.reference, servers_.reference);
    auto const subject_waits = wait_detector(*in.subject, *observer.subject, servers_.subject);
    send(*in.reference, what, false);
    send(*in.subject, what, true);
    in.expected = answer_unless_blocked(*in.reference, reference_waits, patience_);
    in.actual = answer_unless_blocked(*in.subject, subject_waits, patience_);
    // A lock that only background work holds is released soon.
    if (in.expected && !in.actual) in.actual = in.subject->receive(patience_ / 3);
    answers made;
    if (!in.expected && in.actual) {
        made.difference = "no wait";
        made.expected.message = "waits for the other session";
        made.actual = *in.actual;
    } else if (in.expected && !in.actual) {
        made.difference = "waits";
        made.expected = *in.expected;
        made.actual = no_answer();
    }
    return made;
}

bool twin_databases::reference_skips(statement const& what) const {
    return (what.only_speed && !servers_.reference.has_indexes) || plain(what.text, false).text.empty();
}

std::vector<answers> twin_databases::run_all(std::span<statement const> what) {
    std::vector<answers> made;
    if (what.empty()) return made;
    session& in = session_numbered(what.front().session);
    std::vector<char> skipped;
    for (statement const& one : what) {
        skipped.push_back(reference_skips(one));
        if (!skipped.back()) {
            plain_statement const text = plain(one.text, false, one.with_parameters);
            in.reference->send_next(text.text, text.parameters);
        }
        plain_statement const text = plain(one.text, true, one.with_parameters);
        in.subject->send_next(text.text, text.parameters);
    }
    for (std::size_t i = 0; i < what.size(); ++i) {
        if (skipped[i]) {
            made.push_back(judged(what[i], in.subject->receive_next(patience).value_or(no_answer())));
            continue;
        }
        answers& one = made.emplace_back();
        one.expected = in.reference->receive_next(patience).value_or(no_answer());
        one.actual = in.subject->receive_next(patience).value_or(no_answer());
        one.difference = differ(what[i], one.expected, one.actual);
        if (one.actual.sqlstate == no_answer().sqlstate) break;
    }
    return made;
}

answers twin_databases::run(statement const& what) {
    session& in = session_numbered(what.session);
    if (what.part == statement::step::answered) return compared(what, in);
    if (what.part == statement::step::sent) return sent(what, in);

    if (reference_skips(what)) {
        send(*in.subject, what, true);
        return judged(what, in.subject->receive(patience_).value_or(no_answer()));
    }
    send(*in.reference, what, false);
    send(*in.subject, what, true);
    return compared(what, in);
}

std::optional<difference> replay(twin_databases& databases, std::vector<statement> const& script, bool waits_for_each) {
    if (!answers_in_turn(script)) return std::nullopt;
    databases.clear();
    constexpr std::size_t most = 50;
    for (std::size_t i = 0; i < script.size();) {
        // As many as one session runs on end.
        std::size_t end = i;
        while (!waits_for_each && end < script.size() && end - i < most && script[end].session == script[i].session &&
               script[end].part == statement::step::whole)
            ++end;
        std::vector<answers> got;
        if (end > i + 1) got = databases.run_all({script.data() + i, end - i});
        else got.push_back(databases.run(script[i]));
        for (answers& one : got) {
            if (one.difference) {
                return difference{*one.difference, script[i], i, std::move(one.expected), std::move(one.actual)};
            }
            ++i;
        }
    }
    return std::nullopt;
}

}  // namespace phantomdb::compare
