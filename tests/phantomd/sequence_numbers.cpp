// A number of a sequence is told to nobody before the disk knows that it is gone: after a loss of power it does not come again.

#include <chrono>
#include <fstream>

#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

using namespace phantomdb::test;
using namespace std::chrono_literals;

TEST_CASE("nextval answers once its number is on disk") {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    PHANTOMDB_SKIP("sanitizers don't let anything be loaded before them");
#endif
    temporary_folder folder;
    std::string const stall = folder / "stall";
    std::string const preload = "LD_PRELOAD=" + build_path("tests/libstalling_disk.so");
    phantomd_server const server(folder / "data", {}, "127.0.0.1:0", {"env", preload, "PHANTOMDB_STALL=" + stall});
    sql_client client(server.connection()), other(server.connection());
    REQUIRE(client.query("create sequence s").ok());
    REQUIRE(client.query("select nextval('s')").value() == "1");

    std::ofstream(stall).close();  // from here on the disk does not answer
    CHECK(other.query("select 1").ok());
    std::string last = "1";
    // Some numbers are reserved already; the first that is not has to wait.
    client.send("select nextval('s')");
    auto answer = client.receive(300ms);
    for (int i = 0; answer && i < 100; ++i) {
        last = answer->value();
        client.send("select nextval('s')");
        answer = client.receive(300ms);
    }
    CHECK_FALSE(answer);
    std::filesystem::remove(stall);
    answer = client.receive(30s);
    REQUIRE(answer);
    CHECK(answer->value() == std::to_string(std::stoi(last) + 1));
}
