#include "compare/workloads/workload.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <stdexcept>
#include <thread>

namespace phantomdb::compare {
namespace {

/// A transaction that fails this often in a row is starved.
constexpr int most_attempts = 2000;
constexpr int transactions_between_audits = 10;

struct transient_failure : std::runtime_error {
    using std::runtime_error::runtime_error;
};

int run_with_retries(workload_session& session, workload_transaction const& transaction) {
    for (int attempt = 1;; ++attempt) {
        try {
            return transaction(session);
        } catch (transient_failure const& failure) {
            session.run("rollback");
            if (attempt == most_attempts)
                throw std::runtime_error(std::string("every retry failed: ") + failure.what());
            // Without a random backoff, two sessions can abort each other again and again.
            std::this_thread::sleep_for(std::chrono::microseconds(session.random.below(200 * std::min(attempt, 100))));
        }
    }
}

/// Throws std::runtime_error with the first row that violates the invariant.
void audit(workload_session& session, workload const& load) {
    run_with_retries(session, [&](workload_session& auditor) {
        test::sql_result const result = auditor.run(load.violations);
        if (result.rows.empty()) return 0;
        std::string message = "the invariant is violated:";
        for (std::size_t i = 0; i < result.columns.size(); ++i)
            message += " " + result.columns[i] + " = " + result.rows[0][i].value_or("null");
        throw std::runtime_error(message);
    });
}

}  // namespace

workload_session::workload_session(std::string const& connection, std::string_view isolation, std::uint64_t seed)
    : random(seed), client_(connection), is_read_committed_(isolation == "read committed") {
    run("set default_transaction_isolation = '" + std::string(isolation) + "'");
    run("set deadlock_timeout = '10ms'");
}

test::sql_result workload_session::run(std::string const& text) {
    auto result = client_.query_within(std::chrono::seconds(60), text);
    if (!result) throw std::runtime_error("no answer within 60 seconds to: " + text);
    if (result->ok()) return std::move(*result);
    std::string const message = result->sqlstate + " " + result->message + ", in: " + text;
    // READ COMMITTED has no serialization failures.
    if (result->sqlstate == "40P01" || (result->sqlstate == "40001" && !is_read_committed_))
        throw transient_failure(message);
    throw std::runtime_error(message);
}

std::string run_workload(workload const& load, std::vector<std::string> const& connections, std::string_view isolation,
                         int transactions) {
    workload_session owner(connections.front(), "read committed", 0);
    for (std::string const& text : load.setup) owner.run(text);

    // All sessions connect before the first one starts, so that even short runs overlap.
    std::vector<workload_session> sessions;
    for (std::size_t i = 0; i < load.sessions.size(); ++i)
        sessions.emplace_back(connections[i % connections.size()], isolation, i + 1);
    std::atomic<long long> acknowledged = 0;
    std::vector<std::future<void>> threads;
    for (std::size_t i = 0; i < sessions.size(); ++i) {
        threads.push_back(std::async(std::launch::async, [&, i] {
            // The connection closes when the thread ends, so a session that fails leaves no locks behind.
            workload_session session = std::move(sessions[i]);
            for (int count = 1; count <= transactions; ++count) {
                acknowledged += run_with_retries(session, load.sessions[i]);
                if (count % transactions_between_audits == 0) audit(session, load);
            }
        }));
    }

    std::string failures;
    auto const record_failure = [&](std::string const& where, auto const& check) {
        try {
            check();
        } catch (std::runtime_error const& failure) {
            failures += where + ": " + failure.what() + "\n";
        }
    };
    for (std::size_t i = 0; i < threads.size(); ++i)
        record_failure("session " + std::to_string(i + 1), [&] { threads[i].get(); });
    for (std::string const& connection : connections) {
        record_failure("after the run", [&] {
            workload_session auditor(connection, "read committed", 0);
            audit(auditor, load);
            std::string const stored = auditor.run(load.tally).value(), expected = std::to_string(acknowledged);
            if (stored != expected) throw std::runtime_error(load.tally + " returns " + stored + ", not " + expected);
            if (auditor.run(load.progress).value() != "t") throw std::runtime_error("no progress: " + load.progress);
        });
    }
    owner.run("drop table " + load.tables);
    return failures;
}

}  // namespace phantomdb::compare
