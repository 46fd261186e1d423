/// @file Tests the first password, the addresses of a connection, errors in TLS files, and RFC 9110 and RFC 9112.
#include <netinet/in.h>
#include <sys/socket.h>

#include <filesystem>
#include <string>
#include <vector>

#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "what_servers_say.hpp"
#include "wire_client.hpp"

using namespace phantomdb::test;

namespace {

struct web_server {
    /// Sends the bytes, and returns all that comes until the server closes the connection.
    std::string exchange(std::string const& bytes) const {
        wire_client client(port);
        client.send(bytes);
        std::string answer;
        while (!client.at_end()) answer += client.next_byte();
        return answer;
    }
    /// Sends a request of HTTP/1.1 that is the last of its connection.
    std::string request(std::string const& action, std::string const& headers = "",
                        std::string const& body = "") const {
        return exchange(action +
                        " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n" +
                        headers + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    }
    std::string login(std::string const& user, std::string const& headers = "") const {
        return request("POST /api/login", headers, R"({"user": ")" + user + "\"}");
    }

    temporary_folder folder;
    int port = free_port();
    phantomd_server server{folder / "data", {"--http", "127.0.0.1:" + std::to_string(port)}};
};

std::string status_of(std::string const& answer) { return answer.substr(9, 3); }

std::string bearer_of(std::string const& login) {
    std::string const name = R"("token":")";
    std::size_t const begin = login.find(name) + name.size();
    return "Authorization: Bearer " + login.substr(begin, login.find('"', begin) - begin) + "\r\n";
}

}  // namespace

TEST_CASE("the password of another role does not lock superusers out") {
    web_server web;
    sql_client root(web.server.connection());
    REQUIRE(root.query("create role joe login; create role ann login; create role unused superuser password 'x'").ok());
    REQUIRE(root.query("alter role unused password null").ok());
    std::string const bearer = bearer_of(web.login("postgres")), query = R"({"sql": "select 1"})";
    {
        sql_client joe(web.server.connection("dbname=postgres user=joe"));
        listener const to(joe);
        CHECK(joe.query("alter role joe password 'pencil'").ok());
        CHECK(to.heard == std::vector<std::string>{"WARNING 01000: no superuser has a password"});
    }
    REQUIRE(root.query("alter role unused password 'x'").ok());  // It cannot log in.
    CHECK(failure_of(web.server.connection()) == "");
    CHECK(status_of(web.login("postgres")) == "200");
    CHECK(status_of(web.request("POST /api/query", bearer, query)) == "200");
    CHECK(status_of(web.login("postgres", "X-Forwarded-For: 192.0.2.1\r\n")) == "401");
    CHECK(failure_of(web.server.connection("dbname=postgres user=joe password=pencil")) == "");
    CHECK_THAT(failure_of(web.server.connection("dbname=postgres user=joe")), contains("no password supplied"));
    CHECK_THAT(failure_of(web.server.connection("dbname=postgres user=ann")), contains("no password supplied"));

    listener const to(root);
    CHECK(root.query("create role chief superuser login password 'pen'").ok());
    CHECK(to.heard.empty());
    CHECK_THAT(failure_of(web.server.connection()), contains("no password supplied"));
    CHECK(status_of(web.request("POST /api/query", bearer, query)) == "401");
}

TEST_CASE("--first-password-file counts until a superuser has a password") {
    temporary_folder folder;
    {
        phantomd_server server(folder / "data");
        REQUIRE(sql_client(server.connection()).query("create role joe login password 'pencil'").ok());
        CHECK(server.stop() == 0);
    }
    write_file(folder / "password", "sesame\n");
    phantomd_server const server(folder / "data", {"--first-password-file", folder / "password"});
    CHECK(failure_of(server.connection("dbname=postgres password=sesame")) == "");
    CHECK_THAT(failure_of(server.connection()), contains("no password supplied"));
}

TEST_CASE("inet_client_addr and related functions return the ends of the connection") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--socket-dir", folder.path().string()});
    std::string const ends =
        "select concat_ws(' ', inet_client_addr(), inet_client_port(), inet_server_addr(), inet_server_port())";
    sql_client client(server.connection());
    sockaddr_in own{};
    socklen_t size = sizeof own;
    REQUIRE(::getsockname(PQsocket(client.handle()), reinterpret_cast<sockaddr*>(&own), &size) == 0);
    CHECK(client.query(ends).value() ==
          "127.0.0.1 " + std::to_string(ntohs(own.sin_port)) + " 127.0.0.1 " + std::to_string(server.port()));
    CHECK(client.query("create table t (a inet default inet_client_addr()); insert into t default values returning a")
              .value() == "127.0.0.1");
    CHECK(sql_client(server.connection("dbname=postgres host=" + folder.path().string())).query(ends).value() == "");

    web_server const web;
    CHECK_THAT(web.request("POST /api/query", bearer_of(web.login("postgres")),
                           R"json({"sql": "select inet_server_port()"})json"),
               contains("[[\"" + std::to_string(web.port) + "\"]]"));
}

TEST_CASE("a TLS file that cannot be opened is reported with the reason of the system") {
    temporary_folder folder;
    auto const refused =
        run_program({tool("phantomd"), "--data", folder / "data", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0",
                     "--tls-cert", folder / "missing.pem", "--tls-key", folder / "missing.key"});
    CHECK(refused.status == 1);
    CHECK_THAT(refused.errors, contains("No such file or directory"));
}

TEST_CASE("a request whose body has no certain end gets one answer, and its connection is closed") {
    web_server const web;
    std::string const next = "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    auto const statuses = [&](std::string const& version, std::string const& headers, std::string const& body = "") {
        std::string const answer = web.exchange("POST /api/login HTTP/" + version +
                                                "\r\nHost: localhost\r\nContent-Type: application/json\r\n" + headers +
                                                "\r\n\r\n" + body + next);
        std::string all;
        for (auto at = answer.find("HTTP/1.1 "); at != answer.npos; at = answer.find("HTTP/1.1 ", at + 1))
            all += answer.substr(at + 8, 4);
        return all;
    };
    std::string const chunks = "13\r\n{\"user\":\"postgres\"}\r\n0\r\n\r\n";
    CHECK(statuses("1.1", "Transfer-Encoding: Chunked", chunks) == " 200 200");
    CHECK(statuses("1.1", "Transfer-Encoding: gzip") == " 400");
    CHECK(statuses("1.1", "Transfer-Encoding: chunked, gzip") == " 400");
    CHECK(statuses("1.1", "Transfer-Encoding: identity\r\nContent-Length: 0") == " 400");
    CHECK(statuses("1.1", "Transfer-Encoding: gzip, chunked", chunks) == " 501");
    CHECK(statuses("1.0", "Transfer-Encoding: chunked", chunks) == " 400");
    CHECK(statuses("1.1", "Expect: 100-continue\r\nTransfer-Encoding: chunked", chunks) == " 100 200 200");
    CHECK(statuses("1.0", "Expect: 100-continue\r\nContent-Length: 19", "{\"user\":\"postgres\"}") == " 200");
}

TEST_CASE("HTTP takes absolute targets, needs Host, sends Date and heeds Accept-Encoding") {
    web_server const web;
    CHECK(status_of(web.request("GET http://localhost/health")) == "200");
    CHECK(status_of(web.request("GET HTTP://localhost?a=b")) == "200");
    CHECK(status_of(web.request("GET http://unknown.example/health")) == "421");
    CHECK(status_of(web.request("GET http://joe@localhost/health")) == "400");
    CHECK(status_of(web.exchange("GET /health HTTP/1.1\r\n\r\n")) == "400");
    CHECK_THAT(web.request("GET /health"), contains("\r\nDate: ") && contains(" GMT\r\n"));

    for (auto const& asset : std::filesystem::directory_iterator(source_path("console/dist/assets"))) {
        if (asset.file_size() > 20'000) continue;
        std::string const get = "GET /assets/" + asset.path().filename().string();
        for (std::string const codings : {"identity", "gzip;q=0.0, *"}) {
            std::string const answer = web.request(get, "Accept-Encoding: " + codings + "\r\n");
            CHECK(answer.substr(answer.find("\r\n\r\n") + 4) == read_file(asset.path().string()));
        }
        CHECK_THAT(web.request(get, "Accept-Encoding: br, gzip;q=0.5\r\n"),
                   contains("Content-Encoding: gzip") && contains("Vary: Accept-Encoding"));
    }
}
