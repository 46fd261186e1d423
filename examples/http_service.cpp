/// An HTTP service with one I/O thread, which never waits for the database.
///
///     http_service                    demonstrates the service over loopback
///     http_service LOCATION [PORT]    serves on 127.0.0.1, by default on port 8080, until it is interrupted
///
///     GET /stock/NAME     returns the quantity in stock
///     POST /stock/NAME    adds one to the stock
///     POST /orders/NAME   takes one from the stock, and records an order
///
/// LOCATION is a directory or, if the program is linked with phantomdb::client, a postgresql:// URL.
/// The header Timeout-Ms shortens the time that a request may spend in the database.
#include <phantomdb/asio.hpp>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <future>
#include <iostream>

namespace asio = boost::asio;
namespace http = boost::beast::http;
namespace pdb = phantomdb;
using namespace pdb::literals;
using asio::ip::tcp;
using pdb::col;

struct item {
    std::string name;
    int quantity;
};
struct order {
    std::int64_t id;
    std::string item_name;
};
using stock = pdb::table<"stock", item, pdb::primary_key<&item::name>>;
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::generated<&order::id>>;
using shop = pdb::schema_of<stock, orders>;
using database = pdb::database<shop>;

constexpr auto restock = pdb::insert_into<stock> | pdb::on_conflict<&item::name>() |
                         pdb::assign<&item::quantity>(col<&item::quantity> + 1) | pdb::select(col<&item::quantity>);
constexpr auto take_one = pdb::from<stock> | pdb::where(col<&item::name> == "name"_arg and col<&item::quantity> > 0) |
                          pdb::assign<&item::quantity>(col<&item::quantity> - 1);

using request = http::request<http::string_body>;
using response = http::response<http::string_body>;

constexpr unsigned longest_timeout_ms = 60'000;

// ---- the service ----

template <class Number>
std::optional<Number> parse_number(std::string_view text) {
    Number number = 0;
    auto const [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    return failure == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

response reply(http::status status, std::string const& text) { return {status, 11, text + "\n"}; }

asio::awaitable<response> route(database const& db, request const& incoming, asio::cancellation_slot timeout) {
    auto const token = asio::bind_cancellation_slot(timeout, asio::use_awaitable);
    std::string const path(incoming.target());
    std::string const folder = path.substr(0, path.rfind('/') + 1), name = path.substr(folder.size());

    if (folder == "/stock/" && incoming.method() == http::verb::get) {
        auto const row = co_await db.async_find<stock>(name, token);
        if (row) co_return reply(http::status::ok, std::to_string(row->quantity) + " in stock");
    } else if (folder == "/stock/" && incoming.method() == http::verb::post) {
        item const delivery{name, 1};
        auto const rows = co_await db.async_run<restock>(pdb::objects(delivery), token);
        co_return reply(http::status::ok, std::to_string(std::get<0>(rows.front())) + " in stock");
    } else if (folder == "/orders/" && incoming.method() == http::verb::post) {
        auto const place_order = [&](database::transaction& tx) -> std::optional<std::int64_t> {
            std::size_t const changed_rows = tx.run<take_one>("name"_arg = name);
            if (changed_rows == 0) return std::nullopt;
            return tx.insert(order{0, name});
        };
        auto const id = co_await db.async_transact(place_order, token);
        if (!id) co_return reply(http::status::conflict, "sold out");
        co_return reply(http::status::created, "order " + std::to_string(*id));
    }
    co_return reply(http::status::not_found, "not found");
}

/// The timer only requests cancellation. The result of the call decides the response, so 504 means that nothing changed.
asio::awaitable<response> respond(database const& db, request const& incoming) {
    unsigned const timeout_ms = parse_number<unsigned>(incoming["Timeout-Ms"]).value_or(longest_timeout_ms);
    auto const timeout = std::make_shared<asio::cancellation_signal>();
    asio::steady_timer timer(co_await asio::this_coro::executor);
    timer.expires_after(std::chrono::milliseconds(std::min(timeout_ms, longest_timeout_ms)));
    timer.async_wait([timeout](boost::system::error_code aborted) {
        if (!aborted) timeout->emit(asio::cancellation_type::terminal);
    });
    try {
        co_return co_await route(db, incoming, timeout->slot());
    } catch (pdb::error const& failure) {
        bool const is_timeout = failure.code == pdb::errc::query_canceled;
        co_return reply(is_timeout ? http::status::gateway_timeout : http::status::internal_server_error,
                        failure.message);
    }
}

/// Ends with an exception when the client disconnects.
asio::awaitable<void> serve_client(database const& db, tcp::socket socket) {
    boost::beast::flat_buffer buffer;
    for (bool is_open = true; is_open;) {
        request incoming;
        co_await http::async_read(socket, buffer, incoming, asio::use_awaitable);
        response outgoing = co_await respond(db, incoming);
        is_open = incoming.keep_alive();
        outgoing.keep_alive(is_open);
        outgoing.prepare_payload();
        co_await http::async_write(socket, outgoing, asio::use_awaitable);
    }
}

asio::awaitable<void> accept_clients(database const& db, tcp::acceptor& acceptor) {
    for (;;) {
        auto [failure, socket] = co_await acceptor.async_accept(asio::as_tuple(asio::use_awaitable));
        if (failure) {  // The process may be out of file descriptors.
            asio::steady_timer pause(acceptor.get_executor(), std::chrono::milliseconds(100));
            co_await pause.async_wait(asio::use_awaitable);
        } else {
            asio::co_spawn(acceptor.get_executor(), serve_client(db, std::move(socket)), asio::detached);
        }
    }
}

// ---- the demonstration, which is a blocking client on a thread of its own ----

/// Sends one request on a new connection.
class client_request {
public:
    client_request(tcp::endpoint const& server, std::string line, std::string const& headers = "")
        : line_(std::move(line)) {
        socket_.connect(server);
        asio::write(socket_, asio::buffer(line_ + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n"));
    }
    bool is_answered() const { return socket_.available() != 0; }
    void print_response() {
        boost::beast::flat_buffer buffer;
        response answer;
        http::read(socket_, buffer, answer);
        std::cout << line_ << " -> " << answer.result_int() << ' ' << answer.body();
    }

private:
    std::string line_;
    asio::io_context io_;
    tcp::socket socket_{io_};
};

void demonstrate(database const& db, tcp::endpoint const& server) {
    client_request(server, "POST /stock/tea").print_response();
    client_request(server, "POST /stock/tea").print_response();

    std::cout << "A transaction locks the row, so an order has to wait. Other requests are answered.\n";
    auto blocker = db.begin();
    blocker.run<take_one>("name"_arg = "tea");
    client_request waiting(server, "POST /orders/tea");
    client_request(server, "GET /stock/tea").print_response();

    std::cout << "A second order has a timeout of 100 ms.\n";
    client_request(server, "POST /orders/tea", "Timeout-Ms: 100\r\n").print_response();

    std::cout << "The first order " << (waiting.is_answered() ? "was answered" : "still waits")
              << ". The transaction rolls back.\n";
    blocker.rollback();
    waiting.print_response();
    client_request(server, "GET /stock/tea").print_response();
}

int main(int count, char** arguments) try {
    bool const is_demonstration = count == 1;
    auto const port = parse_number<std::uint16_t>(is_demonstration ? "0" : count == 2 ? "8080" : arguments[2]);
    if (!port || count > 3) throw std::invalid_argument("usage: http_service [LOCATION [PORT]]");
    auto const db = is_demonstration ? pdb::in_memory<shop>() : pdb::open<shop>(arguments[1], {.migrate = true});

    asio::io_context io;  // Its destructor cancels the calls that are still running.
    tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), *port});
    tcp::endpoint const address = acceptor.local_endpoint();
    asio::co_spawn(io, accept_clients(db, acceptor), asio::detached);

    if (is_demonstration) {
        std::packaged_task<void()> demonstration([&] { demonstrate(db, address); });
        auto outcome = demonstration.get_future();
        auto const client = std::async(std::launch::async, [&] {
            demonstration();
            io.stop();
        });
        io.run();
        client.wait();
        outcome.get();
    } else {
        asio::signal_set signals(io, SIGINT, SIGTERM);
        signals.async_wait([&](boost::system::error_code, int) { io.stop(); });
        std::cout << "listening on http://" << address << '\n' << std::flush;
        io.run();
    }
} catch (std::exception const& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
