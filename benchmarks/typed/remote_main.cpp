/// @file Compares a remote `find` with a prepared statement through libpq, on one server.
///
///     typed_remote URL ROUNDS
#include <phantomdb/client.hpp>

#include "timing.hpp"

#include <arpa/inet.h>
#include <libpq-fe.h>

#include <chrono>
#include <cstdio>
#include <cstring>
#include <memory>
#include <stdexcept>

namespace {

namespace pdb = phantomdb;

struct user {
    int id;
    std::string name;
    int age;
};
using users = pdb::table<"users", user, pdb::primary_key<&user::id>>;
constexpr int row_count = 100'000, calls_in_a_turn = 500, turns_in_a_round = 40;

/// It sends and receives binary values, which is libpq's fastest way.
user find_with_libpq(PGconn* connection, int id) {
    std::uint32_t const key = htonl(static_cast<std::uint32_t>(id));
    char const* const value = reinterpret_cast<char const*>(&key);
    int const size = sizeof key, binary = 1;
    std::unique_ptr<PGresult, void (*)(PGresult*)> const result(
        PQexecPrepared(connection, "find", 1, &value, &size, &binary, binary), PQclear);
    if (PQntuples(result.get()) != 1) throw std::runtime_error(PQerrorMessage(connection));
    auto const number = [&](int column) {
        std::uint32_t bytes = 0;
        std::memcpy(&bytes, PQgetvalue(result.get(), 0, column), sizeof bytes);
        return static_cast<int>(ntohl(bytes));
    };
    return {number(0), PQgetvalue(result.get(), 0, 1), number(2)};
}

double call_time_us(pdb::function_ref<user(int)> find) {
    auto const start = std::chrono::steady_clock::now();
    for (int call = 0; call < calls_in_a_turn; ++call) {
        int const id = call * 7919 % row_count;
        if (find(id).age != id % 90) throw std::runtime_error("a row is wrong");
    }
    return std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - start).count() /
           calls_in_a_turn;
}

}  // namespace

int main(int count, char** arguments) try {
    if (count != 3) throw std::runtime_error("usage: typed_remote URL ROUNDS");
    auto db = pdb::open<pdb::schema_of<users>>(arguments[1], {.migrate = true});
    std::vector<user> rows(row_count);
    for (int id = 0; id < row_count; ++id) rows[id] = {id, "user " + std::to_string(id), id % 90};
    db.insert(rows);
    std::unique_ptr<PGconn, void (*)(PGconn*)> const connection(PQconnectdb(arguments[1]), PQfinish);
    PQclear(PQprepare(connection.get(), "find", "select id, name, age from users where id = $1", 0, nullptr));

    std::vector<double> ours, theirs, ratios;
    for (int turns = turns_in_a_round * std::stoi(arguments[2]); turns > 0; --turns) {
        ours.push_back(call_time_us([&](int id) { return db.find<users>(id).value(); }));
        theirs.push_back(call_time_us([&](int id) { return find_with_libpq(connection.get(), id); }));
        ratios.push_back(ours.back() / theirs.back());
    }
    std::printf("remote find: %.1f us, libpq: %.1f us, ratio %.2f\n", bench::median(ours), bench::median(theirs),
                bench::median(ratios));
} catch (std::exception const& failure) {
    std::fprintf(stderr, "%s\n", failure.what());
    return 1;
}
