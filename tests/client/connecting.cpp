#include <phantomdb/client/login.hpp>
#include <phantomdb/client/text_statement.hpp>

#include "client/servers.hpp"
#include "cluster/certificates.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <filesystem>
#include <random>
#include <thread>

using namespace client_tests;
using namespace std::string_literals;

namespace {

std::string opening(std::string const& url) {
    return failure_of([&] { pdb::open<pdb::schema_of<>>(url); });
}

/// Sends fixed bytes to each client, and then ends its output.
class canned_server {
public:
    explicit canned_server(std::string reply) : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        sockaddr_in place{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
        socklen_t size = sizeof place;
        auto* const generic = reinterpret_cast<sockaddr*>(&place);
        REQUIRE((::bind(listener_, generic, size) | ::listen(listener_, 8) |
                 ::getsockname(listener_, generic, &size)) == 0);
        port = ntohs(place.sin_port);
        thread_ = std::thread([this, reply = std::move(reply)] {
            for (int peer = 0; (peer = ::accept(listener_, nullptr, nullptr)) >= 0; ::close(peer)) {
                ::send(peer, reply.data(), reply.size(), MSG_NOSIGNAL);
                ::shutdown(peer, SHUT_WR);
                for (char input[256]; ::read(peer, input, sizeof input) > 0;) {
                }
            }
        });
    }
    ~canned_server() {
        ::shutdown(listener_, SHUT_RDWR);
        thread_.join();
        ::close(listener_);
    }

    int port = 0;

private:
    int listener_;
    std::thread thread_;
};

std::string framed(char type, std::string const& body) {
    std::string bytes(1, type);
    pdb::client::append_sized(bytes, 4, [&] { bytes += body; });
    return bytes;
}

}  // namespace

TEST_CASE("a URL has libpq's parts") {
    auto const parsed =
        pdb::client::parse_address("postgres://a%20b:p@ss:%2F?@[::1]:7,two:8,%2Frun:9/my%3Fdb?sslmode=require");
    REQUIRE(parsed.hosts.size() == 3);
    CHECK(parsed.hosts[0].text() + " " + parsed.hosts[1].text() + " " + parsed.hosts[2].text() ==
          "[::1]:7 two:8 /run:9");
    CHECK(parsed.startup.at("user") + "|" + parsed.password + "|" + parsed.startup.at("database") ==
          "a b|p@ss:/?|my?db");
    CHECK(parsed.tls == pdb::client::protection::require);
    CHECK(pdb::client::parse_address("postgresql:///db?host=a,b&port=6").hosts.at(1).text() == "b:6");
}

TEST_CASE("a wrong URL names its cause, and not its password") {
    for (auto const& [url, cause] : std::vector<std::pair<std::string, std::string>>{
             {"postgresql://u:secret@h:70000/db", "a port is not a number from 1 to 65535"},
             {"postgresql://u:sec/ret@h/db", "an @ follows the first /"},
             {"postgresql://u:secret%@h/db", "a % is not followed by two hexadecimal digits"},
             {"postgresql://u%00@h/db", "it contains a zero byte"},
             {"postgresql://[::1/db", "an IPv6 address does not end with ]"},
             {"postgresql://a,,b/db", "a host in the list is empty"},
             {"postgresql://h/db?sslmod=require", "parameter \"sslmod\" is not supported"},
             {"postgresql://h/db?sslmode=verify-ca", "sslmode=verify-ca needs sslrootcert"},
             {"postgresql://h/db?channel_binding=on", "channel_binding must be one of: disable prefer require"}})
        CHECK(failure_of([&text = url] { pdb::client::parse_address(text); }) == "22023 invalid URL: " + cause);
    CHECK(opening("postgresql:/db") == "22023 invalid URL: it does not begin with postgresql://");
    CHECK_FALSE(std::filesystem::exists("postgresql:"));
}

TEST_CASE("a server that cannot be used is named with the cause") {
    auto const prefix = [](int port) { return "08001 could not connect to 127.0.0.1:" + std::to_string(port) + ": "; };
    int const unused = pdb::test::free_port(), plain = empty_server::phantomd_port();
    CHECK(opening(url_at(unused)) == prefix(unused) + "Connection refused");
    CHECK(opening(url_at(plain) + "?sslmode=require") ==
          prefix(plain) + "the server does not support TLS, which sslmode requires");
    CHECK(opening(url_at(plain) + "?channel_binding=require").starts_with("28000 channel binding is required"));
    CHECK(opening(url_at(plain, "postgres", "other")) == "3D000 database \"other\" does not exist");
    canned_server const web("HTTP/1.1 400 Bad Request\r\n\r\n");
    for (char const* mode : {"?sslmode=prefer", "?sslmode=disable"})
        CHECK(opening(url_at(web.port) + mode) == prefix(web.port) + "the server's reply is not PostgreSQL's protocol");
}

TEST_CASE("TLS verifies the server, and SCRAM the password") {
    pdb::test::authority ours, other;
    ours.sign("server", "server", "localhost");
    pdb::test::temporary_folder const folder;
    pdb::test::phantomd_server const server(
        folder / "data", {"--tls-cert", ours.certificate("server"), "--tls-key", ours.key("server"), "--http", ""});
    REQUIRE(pdb::test::sql_client(server.connection()).query("alter role postgres password 'grün/1'").ok());
    std::string const url = url_at(server.port(), "postgres:grün%2F1"), trust = "&sslrootcert=" + ours.path();
    for (std::string const& good : {"?sslmode=disable"s, "?channel_binding=require"s, "?channel_binding=disable"s,
                                    "?sslmode=verify-ca" + trust, "?sslmode=verify-full&host=localhost" + trust})
        CHECK(opening(url + good) == "no error");
    CHECK(opening(url + "?sslmode=verify-full" + trust).ends_with("not accepted: IP address mismatch"));
    CHECK(opening(url + "?sslmode=require&sslrootcert=" + other.path()).find("certificate is not accepted") !=
          std::string::npos);
    CHECK(opening(url + "?sslmode=verify-full&host=localhost").find("certificate is not accepted") !=
          std::string::npos);
    CHECK(opening(url + "?sslrootcert=" + (folder / "none")).starts_with("F0000 could not load the sslrootcert file"));
    CHECK(opening(url_at(server.port(), "postgres:wrong")).starts_with("28P01 password authentication failed"));
    CHECK(opening(url_at(server.port())) == "28P01 the server requires a password");

    std::string const large(8'000'000, 'x');  // It exceeds the sockets' buffers.
    for (char const* mode : {"?sslmode=require", "?sslmode=disable"})
        CHECK(pdb::client::pool(url + mode).transact([&](auto& tx) {
            return tx.query("select $1::text", large)[0][0].text() == large;
        }));
}

TEST_CASE("a server must prove that it knows the password") {
    pdb::client::address settings;
    settings.password = "secret";
    pdb::client::login login(settings, "");
    std::string const first = login.answer("\0\0\0\12SCRAM-SHA-256\0\0"s).value();
    CHECK(code_of([&] { login.answer("\0\0\0\13r=other,s=c2FsdA==,i=1"s); }) == "28000");
    login.answer("\0\0\0\13"s + first.substr(first.find(",r=") + 1) + "x,s=c2FsdA==,i=1");
    CHECK(code_of([&] { login.answer("\0\0\0\0"s); }) == "28000");
    CHECK(code_of([&] { login.answer("\0\0\0\14v=AAAA"s); }) == "28000");
    CHECK_FALSE(login.is_accepted());
}

TEST_CASE("damaged replies give a value or an error") {
    std::string const ready = framed('Z', "I");
    std::string const reply = framed('R', "\0\0\0\0"s) + framed('S', "a\0b\0"s) + framed('K', "12345678") + ready +
                              framed('1', "") + framed('t', "\0\0"s) +
                              framed('T', "\0\1n\0\0\0\0\0\0\0\0\0\0\27\0\4\0\0\0\0\0\0"s) + ready + framed('2', "") +
                              framed('D', "\0\1\0\0\0\4\0\0\0\7"s) + framed('C', "SELECT 1\0"s) + ready;
    auto const outcome = [](std::string const& bytes) {
        canned_server const server(bytes);
        auto const settings = pdb::client::parse_address(url_at(server.port) + "?sslmode=disable");
        std::string value;
        std::string const code = code_of([&] {
            pdb::client::server_connection connection(settings, settings.hosts[0], pdb::client::never);
            value = pdb::client::query_rows(connection, "select 7")[0][0].text();
        });
        return value.empty() ? code : value;
    };
    CHECK(outcome(reply) == "7");
    std::minstd_rand random(1);
    for (std::size_t at = 0; at < reply.size(); ++at) {
        CHECK(outcome(reply.substr(0, at)) == "08006");
        for (char const byte : {'\0', '\xff', "CDETZnst"[random() % 8], static_cast<char>(random())})
            CHECK_NOTHROW(outcome(std::string(reply).replace(at, 1, 1, byte)));
    }
}

TEST_CASE("transaction control is recognized outside of quotes and comments") {
    using enum pdb::client::transaction_control;
    using pdb::client::control_of;
    for (char const* text :
         {"COMMIT", "select $1; /* /* */ */ end", "-- x\nrollback and chain", "select '\\'; abort",
          "prepare transaction 'a'", "create function f() returns int begin atomic select 1; end; commit",
          "select a$b$;;commit"})
        CHECK(control_of(text) == ends);
    for (char const* text :
         {"", "select '; commit', \";end\"", "select e'''\\'; commit'", "do $a$ begin null; end $a$", "/*", "select '",
          "e'\\", "$", "create function f() returns int begin atomic select 1; end"})
        CHECK(control_of(text) == none);
    CHECK(control_of("rollback work to a; select 1") == savepoints);
}
