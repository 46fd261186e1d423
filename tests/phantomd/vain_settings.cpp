// Settings that do nothing say so, in the log and to who changes them; those that ask for what happens anyway are silent.

#include <fstream>

#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

namespace {

using namespace phantomdb::test;

}  // namespace

TEST_CASE("settings without effect are told of") {
    temporary_folder folder;
    std::filesystem::create_directory(folder / "data");
    std::ofstream(folder / "data/phantomdb.conf")
        << "maintenance_work_mem = 1GB\nautovacuum_naptime = 60\nstatement_timeout = 7s\n";
    phantomd_server const server(folder / "data");
    CHECK_THAT(server.log(), contains("setting without effect\" name=maintenance_work_mem"));
    CHECK_THAT(server.log(), !contains("name=autovacuum_naptime"));
    CHECK_THAT(server.log(), !contains("name=statement_timeout"));

    sql_client client(server.connection());
    std::string notices;
    PQsetNoticeProcessor(
        client.handle(), [](void* all, char const* text) { *static_cast<std::string*>(all) += text; }, &notices);
    for (std::string const silent : {"set jit = off", "set enable_seqscan = on", "set row_security = off",
                                     "set datestyle = 'german'", "set check_function_bodies = false"}) {
        CHECK(client.query(silent).ok());
        CHECK(notices.empty());
    }
    CHECK(client.query("set enable_seqscan = off").ok());
    CHECK_THAT(notices, contains("parameter \"enable_seqscan\" has no effect"));
    notices.clear();
    CHECK(client.query("select set_config('maintenance_work_mem', '1GB', false)").ok());
    CHECK_THAT(notices, contains("parameter \"maintenance_work_mem\" has no effect"));
    notices.clear();
    CHECK(client.query("alter system set geqo = off").ok());
    CHECK_THAT(notices, contains("parameter \"geqo\" has no effect"));
    CHECK(client.query("set phantomdb.on_folower = 'forward'").sqlstate == "42704");
}
