// The examples of docs/guides/async.md, in the order of the page.
#include <phantomdb/asio.hpp>

#include <boost/asio.hpp>

#include <iostream>

namespace asio = boost::asio;
namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::col;

struct account {
    int id;
    int balance;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>>;
using bank = pdb::schema_of<accounts>;

constexpr auto deposit = pdb::from<accounts> | pdb::where(col<&account::id> == "id"_arg) |
                         pdb::assign<&account::balance>(col<&account::balance> + "amount"_arg);

inline asio::awaitable<void> open_account(pdb::database<bank> db, int id) {
    co_await db.async_transact([&](auto& tx) { tx.insert(account{id, 0}); });
    co_await db.async_run<deposit>("id"_arg = id, "amount"_arg = 50);
    auto row = co_await db.async_find<accounts>(id);
    std::cout << row->balance << '\n';
}

inline asio::awaitable<void> deposit_in_time(pdb::database<bank> db) {
    auto timeout = std::make_shared<asio::cancellation_signal>();
    asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::milliseconds(50));
    timer.async_wait([timeout](auto aborted) {
        if (!aborted) timeout->emit(asio::cancellation_type::terminal);
    });
    try {
        co_await db.async_run<deposit>("id"_arg = 1, "amount"_arg = 5,
                                       asio::bind_cancellation_slot(timeout->slot(), asio::use_awaitable));
    } catch (pdb::error const& failure) {
        std::cout << failure.code.view() << '\n';
    }
}

int main() {
    auto db = pdb::open<bank>("store.phantom");
    asio::io_context io;
    asio::co_spawn(io, open_account(db, 1), asio::detached);
    io.run();

    auto blocker = db.begin();
    blocker.run<deposit>("id"_arg = 1, "amount"_arg = 1);
    asio::co_spawn(io, deposit_in_time(db), asio::detached);
    io.restart();
    io.run();
}
