/// @file What a server that ran out of descriptors does once there are some again.
#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "wire_client.hpp"

#include <memory>
#include <vector>

using namespace phantomdb::test;

TEST_CASE("every address answers again after descriptors ran out") {
#if defined(__SANITIZE_ADDRESS__)
    PHANTOMDB_SKIP("UBSan needs a free descriptor to check a virtual call");
#endif
    if (run_program({"sh", "-c", "command -v prlimit"}).status != 0) PHANTOMDB_SKIP("prlimit is not installed");
    temporary_folder folder;
    int const second = free_port();
    phantomd_server const server(folder / "data", {"--listen", "127.0.0.1:" + std::to_string(second)}, "127.0.0.1:0",
                                 {"prlimit", "--nofile=100"});
    auto const ran_out = [&] { return server.log().find("accept failed") != std::string::npos; };
    {
        std::vector<std::unique_ptr<wire_client>> silent;
        for (int i = 0; i < 400 && !ran_out(); ++i)
            silent.push_back(std::make_unique<wire_client>(i % 2 == 0 ? server.port() : second));
        for (int patience = 0; patience < 500 && !ran_out(); ++patience)
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        REQUIRE(ran_out());
        std::this_thread::sleep_for(std::chrono::milliseconds(300));  // so that both have met it
    }
    for (int const port : {server.port(), second}) {
        INFO(port);
        sql_client client("host=127.0.0.1 user=postgres dbname=postgres connect_timeout=10 port=" +
                          std::to_string(port));
        CHECK(client.query("select 1").value() == "1");
    }
}
