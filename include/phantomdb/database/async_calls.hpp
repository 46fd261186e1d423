/// @file Defines `async_run`, `async_find` and `async_transact` of `database`, in terms of the synchronous calls.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/database/async_operation.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/owned_arguments.hpp>

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::detail {

template <class T>
inline constexpr bool is_run_argument = is_argument<T>;
template <class View>
inline constexpr bool is_run_argument<into_view<View>> = true;

/// Whether a last argument is meant as a completion token. A value that lacks its name is not.
template <class T>
inline constexpr bool may_be_token = !is_run_argument<T> && !std::is_arithmetic_v<T> && !std::is_enum_v<T> &&
                                     !std::is_convertible_v<T, std::string_view>;

template <class T>
inline constexpr bool is_awaitable = false;
template <class T, class Executor>
inline constexpr bool is_awaitable<boost::asio::awaitable<T, Executor>> = true;

/// g++ 12 copies the members of a closure or an aggregate bytewise, and destroys them twice, if that object is created
/// within a `co_await` expression. A closure with captures is recognized by its lack of assignment.
template <class Work>
inline constexpr bool is_miscompiled_in_await =
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
    !std::is_trivially_destructible_v<Work> && (std::is_aggregate_v<Work> || !std::is_move_assignable_v<Work>);
#else
    false;
#endif

template <class Schema>
struct async_calls<Schema, true> {
    template <auto const& Query, class... Arguments>
    static auto run(database<Schema> const& db, Arguments&&... arguments) {
        constexpr std::size_t total = sizeof...(Arguments);
        constexpr std::size_t count = (std::size_t{is_run_argument<std::decay_t<Arguments>>} + ... + 0);
        using last = std::tuple_element_t<total, std::tuple<into_view<void>, std::decay_t<Arguments>...>>;
        if constexpr (count + may_be_token<last> != total) {
            [[maybe_unused]] constexpr bool are_named = require_arguments<Arguments...>();  // It prints the diagnostic.
        } else {
            auto const bind = [&](auto&&... given) {
                return bind_query<Query>(db, detail::owned_argument(std::forward<decltype(given)>(given))...);
            };
            return start(db, bind, std::make_index_sequence<count>{}, std::forward<Arguments>(arguments)...);
        }
    }

    template <class Table, class... Arguments>
    static auto find(database<Schema> const& db, Arguments&&... arguments) {
        // With a wrong table or a wrong number of arguments, all count as the key, and `find` reports the mistake.
        constexpr std::size_t count = sizeof...(Arguments) - has_token<Table, std::decay_t<Arguments>...>();
        auto const bind = [&](auto&&... key) {
            return bind_key<Table>(db, detail::owned_value(std::forward<decltype(key)>(key))...);
        };
        return start(db, bind, std::make_index_sequence<count>{}, std::forward<Arguments>(arguments)...);
    }

    template <class Work, class... Token>
    static auto transact(database<Schema> const& db, Work&& work, mvcc::isolation level, Token&&... token) {
        static_assert(!is_awaitable<std::invoke_result_t<std::decay_t<Work>&, transaction&>>,
                      "phantomdb: the function of async_transact cannot be a coroutine; it uses the synchronous calls");
        auto function = [copy = db, body = std::forward<Work>(work), level](async_task const& task) mutable {
            return run_transaction(copy, task, body, level);
        };
        auto const initiate = [&] {
            return detail::start_async(db.untyped(), std::move(function), std::forward<Token>(token)...);
        };
        static_assert(!is_miscompiled_in_await<Work> || !is_awaitable<decltype(initiate())>,
                      "phantomdb: g++ 12 destroys the captures of a lambda twice within co_await; capture by "
                      "reference, or store the lambda in a variable and pass that variable");
        return initiate();
    }
    template <class Work, class... Token>
        requires(... && !std::is_same_v<std::decay_t<Token>, mvcc::isolation>)
    static auto transact(database<Schema> const& db, Work&& work, Token&&... token) {
        return transact(db, std::forward<Work>(work), mvcc::isolation::serializable, std::forward<Token>(token)...);
    }

private:
    using transaction = unit_of_work<Schema>;

    template <class Table, class... Arguments>
    static constexpr bool has_token() {
        if constexpr (is_table<Table>) {
            return Table::shape.has_primary_key() &&
                   Table::shape.keys.front().columns.size() + 1 == sizeof...(Arguments) &&
                   may_be_token<std::tuple_element_t<sizeof...(Arguments), std::tuple<int, Arguments...>>>;
        } else {
            return false;
        }
    }

    /// Starts the function that `bind` returns for the arguments `I`. A further argument is the token.
    template <class Bind, std::size_t... I, class... Arguments>
    static auto start(database<Schema> const& db, Bind const& bind, std::index_sequence<I...>,
                      Arguments&&... arguments) {
        [[maybe_unused]] auto const all = [&] { return std::forward_as_tuple(std::forward<Arguments>(arguments)...); };
        if constexpr (sizeof...(I) == sizeof...(Arguments))
            return detail::start_async(db.untyped(), bind(std::get<I>(all())...));
        else return detail::start_async(db.untyped(), bind(std::get<I>(all())...), std::get<sizeof...(I)>(all()));
    }

    template <auto const& Query, class... Owned>
    static auto bind_query(database<Schema> const& db, Owned... owned) {
        return [copy = db, ... arguments = std::move(owned)]([[maybe_unused]] async_task const& task) {
            if constexpr (query::compiled<Query>::changes) {
                auto const work = [&](transaction& tx) { return tx.template run<Query>(arguments...); };
                return run_transaction(copy, task, work, mvcc::isolation::read_committed);
            } else {
                return copy.template run<Query>(arguments...);
            }
        };
    }

    template <class Table, class... Owned>
    static auto bind_key(database<Schema> const& db, Owned... owned) {
        return [copy = db, ... key = std::move(owned)](async_task const&) { return copy.template find<Table>(key...); };
    }

    /// A cancelled call does not commit, even if `work` has caught the error or has run no further statement.
    template <class Work>
    static auto run_transaction(database<Schema> const& db, async_task const& task, Work& work, mvcc::isolation level) {
        auto const attempt = [&](transaction& tx) {
            task.attach(tx.untyped());
            if constexpr (std::is_void_v<decltype(work(tx))>) {
                work(tx);
                if (tx.is_active()) check_cancelled();
            } else {
                auto value = work(tx);
                if (tx.is_active()) check_cancelled();
                return value;
            }
        };
        return db.transact(attempt, level);
    }
};

}  // namespace phantomdb::detail
