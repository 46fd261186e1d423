/// @file Adds `async_run`, `async_find` and `async_transact` to `database`. They take completion tokens of Boost.Asio.
///
///     auto rows = co_await db.async_run<invoices>("cursor"_arg = cursor);
///     auto id = co_await db.async_transact([&](auto& tx) { return tx.insert(order); });
///     db.async_find<users>(7, [](std::exception_ptr failure, std::optional<user> row) { … });
///
/// docs/guides/async.md describes threads, lifetimes and cancellation.
#pragma once

#include <phantomdb/database/async_calls.hpp>
#include <phantomdb/phantomdb.hpp>
