/// @file Indexes over jsonb whose keys are the documents' own bytes: older_documents.image has some, as release 03d838e wrote them.
///
///     create table by_document (j jsonb primary key, n int);
///     create table parts (id int primary key, kind int, j jsonb, d jsonb unique);
///     create index parts_kind on parts (kind, j);
///     create index parts_j on parts (j desc);
///     create index parts_hash on parts using hash (j);
///     create table refers (id int primary key, j jsonb references by_document on update cascade);

#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

using namespace phantomdb::test;

namespace {

/// A column of answers, joined by blanks.
std::string list(sql_client& client, std::string const& query) {
    std::string all;
    sql_result const answer = client.query(query);
    INFO(query << ": " << answer.message);
    REQUIRE(answer.ok());
    for (auto const& row : answer.rows) all += (all.empty() ? "" : " ") + row[0].value_or("~");
    return all;
}

std::string state(sql_client& client, std::string const& statement) { return client.query(statement).sqlstate; }

}  // namespace

TEST_CASE("indexes that order documents by their bytes answer right, are kept up, and change with REINDEX") {
    temporary_folder const files;
    std::string const folder = files / "data", image = source_path("tests/phantomd/older_documents.image");
    auto const run = [](std::vector<std::string> arguments) {
        arguments.insert(arguments.begin(), tool("phantomd"));
        return run_program(std::move(arguments));
    };
    REQUIRE(run({"--restore", image, "--data", folder}).status == 0);
    {
        phantomd_server server(folder);
        sql_client client(server.connection());
        auto const ask = [&] {
            CHECK(list(client, "select j from parts order by j desc nulls last, id") ==
                  "7 6 5 4 4.0 3 2 1 0 -1 -2 -3 -4 ~");
            CHECK(list(client, "select j from parts where kind = 1 order by j, id") == "-4 -1 2 4.0 5 ~");
            CHECK(list(client, "select id from parts where j = '4.00' order by id") == "9 13");
            CHECK(list(client, "select id from parts where kind = 1 and j = '4' order by id") == "13");
            CHECK(list(client, "select j from parts where j > '-2' and j < '3' order by j") == "-1 0 1 2");
            CHECK(list(client, "select n from by_document order by j") == "6 5 1 2 10 7 8");
            CHECK(list(client, "select n from by_document where j = '10.0'") == "10");
            CHECK(list(client, "select n from by_document where j >= '2' order by j") == "2 10 7 8");
            CHECK(list(client, "select p.n from refers r join by_document p on p.j = r.j order by 1") == "8 10");
        };
        ask();
        CHECK(state(client, "insert into by_document values ('2', 0)") == "23505");
        CHECK(state(client, "delete from by_document where j = '10'") == "23503");
        CHECK(state(client, "insert into refers values (3, '11')") == "23503");
        CHECK(state(client, "insert into by_document values ('2.0', 0)") == "23505");
        CHECK(state(client, "update by_document set j = '10.0' where j = '2'") == "23505");
        CHECK(state(client, "insert into parts values (20, 1, null, '{\"n\": 12.000}')") == "23505");
        CHECK(state(client, "update by_document set j = '2.0' where j = '2'").empty());
        CHECK(state(client, "update by_document set j = '2' where j = '2'").empty());
        // A value that stays equal has other bytes, and so another key.
        CHECK(state(client, "update parts set j = '7.0', d = '{\"n\": 12.0}' where id = 12").empty());
        CHECK(state(client, "update parts set j = '7', d = '{\"n\": 12}' where id = 12").empty());
        ask();
        CHECK(list(client, "select problem from phantomdb_check()").empty());

        // Two documents that are equal now could stand beside each other before.
        CHECK(state(client, "reindex table parts") == "23505");
        CHECK(state(client, "delete from parts where id = 13").empty());
        CHECK(state(client, "insert into parts values (13, 1, '4.0', null)").empty());
        CHECK(state(client, "reindex table parts").empty());
        CHECK(state(client, "reindex table by_document").empty());
        ask();
        CHECK(state(client, "insert into parts values (20, 1, null, '{\"n\": 12.000}')") == "23505");
        CHECK(state(client, "insert into by_document values ('2.0', 0)") == "23505");
        CHECK(state(client, "delete from by_document where j = '10'") == "23503");
        CHECK(list(client, "select problem from phantomdb_check()").empty());
        CHECK(server.stop() == 0);
    }
    CHECK(run({"--check", folder}).status == 0);
}
