/// @file The schema and the helpers of the tests of asynchronous calls.
#pragma once

#include <phantomdb/asio.hpp>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace async_scenarios {

namespace asio = boost::asio;
namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::col, pdb::from, pdb::select, pdb::where;

struct account {
    int id;
    std::string owner;
    int balance;
};
struct label {
    std::string name;
    int number;
};
using accounts = pdb::table<"async_accounts", account, pdb::primary_key<&account::id>>;
using labels = pdb::table<"async_labels", label, pdb::primary_key<&label::name, &label::number>>;
using schema = pdb::schema_of<accounts, labels>;
using database = pdb::database<schema>;
using transaction = database::transaction;

/// Functions of one type share their instantiations, which keeps the compile time of the tests low.
using procedure = std::function<void(transaction&)>;

inline constexpr auto erase_accounts = from<accounts> | pdb::erase();
inline constexpr auto deposit =
    from<accounts> | where(col<&account::id> == "id"_arg) | pdb::assign<&account::balance>(col<&account::balance> + 1);

/// The name is too long for the small string optimization.
inline std::string owner_of(int id) { return "the owner of the account number " + std::to_string(id); }

/// Leaves the accounts 1 to `count`, each with a balance of 100.
inline void fill(database& db, int count = 3) {
    db.run<erase_accounts>();
    std::vector<account> rows;
    for (int id = 1; id <= count; ++id) rows.push_back({id, owner_of(id), 100});
    db.insert(rows);
}

inline int balance_of(database const& db, int id) { return db.find<accounts>(id).value().balance; }

/// Returns the SQLSTATE, or "ok" for null.
inline std::string state_of(std::exception_ptr const& failure) {
    try {
        if (failure) std::rethrow_exception(failure);
    } catch (pdb::error const& cause) {
        return std::string(cause.code.view());
    }
    return "ok";
}

inline void run_coroutine(std::function<asio::awaitable<void>()> const& body) {
    asio::io_context io;
    bool has_ended = false;
    asio::co_spawn(io, body(), [&](std::exception_ptr const& failure) {
        if (failure) std::rethrow_exception(failure);
        has_ended = true;
    });
    io.run();
    CHECK(has_ended);
}

/// Observes one call. Any one thread may cancel it, including the one that runs it.
class observed_call {
public:
    auto token() {
        auto const record = [this](std::exception_ptr const& failure, auto const&...) { state_ = state_of(failure); };
        return asio::bind_cancellation_slot(signal_.slot(), asio::bind_executor(io_, record));
    }
    void cancel(asio::cancellation_type type = asio::cancellation_type::terminal) { signal_.emit(type); }
    /// Returns the SQLSTATE of the call.
    std::string wait() {
        io_.run();
        return state_;
    }
    /// Gives a call that cannot end by itself a chance to start, and cancels it. The result does not depend on timing.
    std::string interrupt() {
        io_.run_for(std::chrono::milliseconds(100));
        CHECK(state_ == "pending");
        cancel();
        return wait();
    }

private:
    asio::cancellation_signal signal_;
    std::string state_ = "pending";
    asio::io_context io_;
};

}  // namespace async_scenarios
