// Clients that move an amount between two accounts, for benchmarks/cluster/shard_commits.py. Prints the microseconds of each transfer.
//
//     transfers within|between     CLIENTS ROWS URL               in one shard of ROWS accounts, or in two of three
//     transfers in-turn|at-once    CLIENTS ROWS URL URL FOLDER    on two servers, by prepared transactions
//
// It runs until its standard input ends. A request that fails ends it with status 1.
//
// Updates are prepared, and all is pipelined. `in-turn` asks one server after the other and keeps no log, as two-phase commits of drivers
// and ORMs do. `at-once` has both work in each phase, and syncs its decision to a file in FOLDER, as a transaction manager has to.

#include <fcntl.h>
#include <libpq-fe.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <vector>

namespace {

[[noreturn]] void fail(std::string const& why) {
    std::fprintf(stderr, "transfers: %s\n", why.c_str());
    std::_Exit(1);
}

class pipeline {
public:
    explicit pipeline(std::string const& url) : connection_(PQconnectdb(url.c_str()), PQfinish) {
        check(PQstatus(connection_.get()) == CONNECTION_OK && PQenterPipelineMode(connection_.get()) != 0);
        char const* const text = "update accounts set balance = balance + $2 where id = $1";
        check(PQsendPrepare(connection_.get(), "add", text, 0, nullptr) != 0);
        send();
        wait();
    }

    void add(unsigned account, char const* amount) {
        std::string const id = std::to_string(account);
        char const* const values[]{id.c_str(), amount};
        check(PQsendQueryPrepared(connection_.get(), "add", 2, values, nullptr, nullptr, 0) != 0);
    }
    void say(std::string const& text) {
        check(PQsendQueryParams(connection_.get(), text.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 0) != 0);
    }
    /// What was queued is one transaction, unless it says otherwise.
    void send() { check(PQpipelineSync(connection_.get()) != 0); }
    void wait() {
        for (ExecStatusType status = PGRES_COMMAND_OK; status != PGRES_PIPELINE_SYNC;) {
            std::unique_ptr<PGresult, void (*)(PGresult*)> const result(PQgetResult(connection_.get()), PQclear);
            check(PQstatus(connection_.get()) == CONNECTION_OK);
            if (result == nullptr) continue;  // between statements
            status = PQresultStatus(result.get());
            check(status == PGRES_COMMAND_OK || status == PGRES_PIPELINE_SYNC);
            if (PQcmdTuples(result.get()) == std::string("0")) fail("an account is missing");
        }
    }

private:
    void check(bool holds) const {
        if (!holds) fail(PQerrorMessage(connection_.get()));
    }

    std::unique_ptr<PGconn, void (*)(PGconn*)> connection_;
};

/// One record, written in place: the cheapest durable write there is.
class decision_log {
public:
    explicit decision_log(std::string const& path) : file_(::open(path.c_str(), O_WRONLY | O_CREAT | O_DSYNC, 0600)) {
        note(std::string(64, ' '));
    }
    decision_log(decision_log const&) = delete;
    decision_log& operator=(decision_log const&) = delete;
    ~decision_log() { ::close(file_); }

    void note(std::string const& decision) const {
        if (::pwrite(file_, decision.data(), decision.size(), 0) < 0) fail("the decision cannot be written");
    }

private:
    int file_;
};

struct run {
    std::string mode;
    unsigned rows = 0;
    std::vector<std::string> places;
    std::atomic<bool> is_over{false};

    std::vector<long long> timed(std::function<void()> const& transfer) const {
        std::vector<long long> times;
        while (!is_over) {
            auto const begun = std::chrono::steady_clock::now();
            transfer();
            times.push_back((std::chrono::steady_clock::now() - begun) / std::chrono::microseconds(1));
        }
        return times;
    }

    std::vector<long long> on_one_server(std::mt19937_64& random) const {
        pipeline server(places.at(0));
        return timed([&] {
            unsigned const shard = random() % 3, other = mode == "within" ? shard : (shard + 1) % 3;
            unsigned const from = shard * rows + random() % rows, to = other * rows + random() % rows;
            server.add(std::min(from, to), from < to ? "-1" : "1");  // in the order of keys, so without deadlocks
            server.add(std::max(from, to), from < to ? "1" : "-1");
            server.send();
            server.wait();
        });
    }

    std::vector<long long> on_two_servers(std::mt19937_64& random, unsigned client) const {
        pipeline servers[]{pipeline(places.at(0)), pipeline(places.at(1))};
        decision_log const log(places.at(2) + "/decisions" + std::to_string(client));
        bool const at_once = mode == "at-once";
        auto const phase = [&](auto const& queue) {
            for (pipeline& server : servers) {
                queue(server);
                server.send();
                if (!at_once) server.wait();
            }
            if (at_once) servers[0].wait(), servers[1].wait();
        };
        return timed([&] {
            std::string const name = '\'' + std::to_string(random()) + '\'';
            phase([&](pipeline& server) {
                server.say("begin");
                server.add(random() % (3 * rows), &server == servers ? "-1" : "1");
                server.say("prepare transaction " + name);
            });
            if (at_once) log.note(name);
            phase([&](pipeline& server) { server.say("commit prepared " + name); });
        });
    }
};

}  // namespace

int main(int count, char** words) {
    if (count != 5 && count != 7) fail("the head of benchmarks/cluster/transfers.cpp says how to call this");
    run all{words[1], static_cast<unsigned>(std::stoul(words[3])), {words + 4, words + count}};
    std::vector<std::vector<long long>> times(std::stoul(words[2]));
    std::vector<std::thread> clients;
    for (unsigned client = 0; client < times.size(); ++client) {
        clients.emplace_back([&, client] {
            std::mt19937_64 random(std::random_device{}());
            times[client] = count == 5 ? all.on_one_server(random) : all.on_two_servers(random, client);
        });
    }
    while (std::getchar() != EOF) {
    }
    all.is_over = true;
    for (std::thread& client : clients) client.join();
    for (auto const& of_client : times) {
        for (long long const microseconds : of_client) std::printf("%lld\n", microseconds);
    }
}
