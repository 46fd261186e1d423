/// @file Defines `database`, the embedding API: open a directory, work on typed rows. Start reading here.
///
///     auto db = phantomdb::open<shop>("shop.phantom");
///     db.insert(user{1, "Ada", 36});
///     for (auto const& [name, spent] : db.run<big_spenders>("min_age"_arg = 18)) …
///     db.transact([&](auto& tx) { auto ada = *tx.find(users(), 1); ++ada.age; tx.update(ada); });
///
/// The directory is the one that phantomd and phantomsql open: tables are in the database "postgres", schema "public",
/// unless the options say otherwise.
#pragma once

#include <phantomdb/database/explain.hpp>
#include <phantomdb/database/unit_of_work.hpp>
#include <phantomdb/database/untyped_database.hpp>
#include <phantomdb/instance/data_directory.hpp>

#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace phantomdb {

namespace detail {

/// Runs a query under observation. <phantomdb/debugger.hpp> specialises it, so that other programs compile none of that.
template <class Schema, bool IsIncluded = true>
struct query_inspection {
    static_assert(std::is_void_v<Schema>, "phantomdb: analyze and step need #include <phantomdb/debugger.hpp>");
};

/// <phantomdb/ranges.hpp> specialises it.
template <class Schema, bool IsIncluded = true>
struct query_streams {
    static_assert(std::is_void_v<Schema>, "phantomdb: stream needs #include <phantomdb/ranges.hpp>");
};

/// <phantomdb/asio.hpp> specialises it.
template <class Schema, bool IsIncluded = true>
struct async_calls {
    static_assert(std::is_void_v<Schema>, "phantomdb: asynchronous calls need #include <phantomdb/asio.hpp>");
};

}  // namespace detail

/// An open database with the tables of `Schema`. Thread-safe; copies share what is open, and the last one closes it.
template <class Schema>
class database {
public:
    using schema_type = Schema;
    using transaction = unit_of_work<Schema>;

    database(std::shared_ptr<data_directory> directory, open_options const& options)
        : open_(std::move(directory), options, Schema::shapes) {
        static_assert(must_be_sound<Schema>::done);
    }

    /// See `open`.
    database(std::string const& location, open_options const& options)
        : open_(untyped_database::open(location, options, Schema::shapes)) {
        static_assert(must_be_sound<Schema>::done);
    }

    /// Over what is open already: `database<store> db(data)`, with an instance (sql.hpp) or another typed database.
    template <class Open>
        requires requires(Open const& data) { data.shared_directory(); }
    explicit database(Open const& data, open_options const& options = detail::default_open_options())
        : database(data.shared_directory(), options) {}

    // ---- one call, one transaction ----

    template <class... Explicit, class Object>
        requires(!detail::single_pass_range<Object>)
    auto insert(Object const& object) {
        return alone([&](transaction& tx) { return tx.template insert<Explicit...>(object); });
    }
    template <class... Explicit, detail::single_pass_range Range>
    auto insert(Range&& range) {
        return insert<Explicit...>(detail::to_vector(range));
    }
    template <class... Explicit, class Object>
    bool update(Object const& object) {
        return alone([&](transaction& tx) { return tx.template update<Explicit...>(object); });
    }
    template <class Object>
        requires(!detail::single_pass_range<Object>)
    auto save(Object const& object) {
        return alone([&](transaction& tx) { return tx.save(object); });
    }
    template <auto Member, auto... Others, class Object>
        requires(!detail::single_pass_range<Object>)
    auto save(Object const& object) {
        return alone([&](transaction& tx) { return tx.template save<Member, Others...>(object); });
    }
    template <auto... Members, detail::single_pass_range Range>
    auto save(Range&& range) {
        if constexpr (sizeof...(Members) == 0) return save(detail::to_vector(range));
        else return save<Members...>(detail::to_vector(range));
    }
    template <class Table, class... Key>
        requires is_table<Table>
    std::optional<typename Table::record> find(Table, Key const&... key) const {
        return find<Table>(key...);
    }
    template <class Table, class... Key>
    bool erase(Key const&... key) {
        return alone([&](transaction& tx) { return tx.template erase<Table>(key...); });
    }
    template <class Table, class... Key>
        requires is_table<Table>
    std::optional<typename Table::record> find(Key const&... key) const {
        return detail::find_object<Schema, Table>(open_, key...);
    }
    template <class Struct, class... Key>
        requires(!is_table<Struct>)
    std::optional<Struct> find(Key const&...) const {
        static_assert(say<detail::problem_of_name<Struct>>::done);
        return std::nullopt;
    }
    template <auto const& Query, class... Arguments>
    auto run(Arguments const&... arguments) const {
        if constexpr (query::compiled<Query>::changes) {
            return alone([&](transaction& tx) { return tx.template run<Query>(arguments...); });
        } else {
            return detail::run<Schema, Query>(open_, arguments...);
        }
    }
    template <query::dsl_query Query, class... Arguments>
    auto run(Query const& query, Arguments const&... arguments) const {
        return alone([&](transaction& tx) { return tx.run(query, arguments...); });
    }
    template <auto const& Query, class... ArgumentsAndFunction>
    void for_each(ArgumentsAndFunction&&... arguments) const {
        detail::hand_on<Schema, Query>(open_, arguments...);
    }
    /// Returns the rows of a query as a lazy view, which holds one snapshot. Needs <phantomdb/ranges.hpp>.
    template <auto const& Query, class... Arguments>
    auto stream(Arguments const&... arguments) const {
        return detail::query_streams<Schema>::template open<Query>(open_, arguments...);
    }
    /// Say what a query lacks that is not `static`.
    template <detail::local_query, class... Arguments>
    auto run(Arguments const&...) const volatile {
        return detail::refuse_local_query<Schema>();
    }
    template <detail::local_query, class... ArgumentsAndFunction>
    auto for_each(ArgumentsAndFunction&&...) const volatile {
        return detail::refuse_local_query<Schema>();
    }

    // ---- several calls, one transaction ----

    /// Calls `work(tx)` and commits; gives what `work` returns. Where another transaction is in the way (40001, 40P01)
    /// everything is undone and `work` is called again, after a pause that grows: it must not change anything else.
    /// Any other exception undoes everything and is passed on.
    template <class Work>
    auto transact(Work&& work, mvcc::isolation level = mvcc::isolation::serializable) const {
        using made = std::decay_t<decltype(work(std::declval<transaction&>()))>;
        if constexpr (std::is_void_v<made>) {
            open_.transact(level, [&](untyped_work&& begun) {
                transaction tx(std::move(begun));
                tx.untyped().run_and_commit([&] { work(tx); });
            });
        } else {
            std::optional<made> result;
            open_.transact(level, [&](untyped_work&& begun) {
                transaction tx(std::move(begun));
                tx.untyped().run_and_commit([&] { result.emplace(work(tx)); });
            });
            return *std::move(result);
        }
    }

    /// A transaction to commit oneself.
    transaction begin(mvcc::isolation level = mvcc::isolation::read_committed) const {
        return transaction(open_.begin(level));
    }

    // ---- asynchronous calls, which need <phantomdb/asio.hpp> ----

    /// Calls `run` on a thread of the database, with copies of the arguments. The last argument may be a completion
    /// token of Boost.Asio; without one, the result can be awaited. Cancellation fails the call with `query_canceled`.
    template <auto const& Query, class... ArgumentsAndToken>
    auto async_run(ArgumentsAndToken&&... arguments) const {
        return detail::async_calls<Schema>::template run<Query>(*this, std::forward<ArgumentsAndToken>(arguments)...);
    }
    template <detail::local_query, class... ArgumentsAndToken>
    auto async_run(ArgumentsAndToken&&...) const volatile {
        return detail::refuse_local_query<Schema>();
    }
    /// Calls `find` in the same way.
    template <class Table, class... KeyAndToken>
    auto async_find(KeyAndToken&&... arguments) const {
        return detail::async_calls<Schema>::template find<Table>(*this, std::forward<KeyAndToken>(arguments)...);
    }
    /// Calls `transact` in the same way, so all of `work` runs on that thread. The level and the token are optional.
    template <class Work, class... LevelAndToken>
    auto async_transact(Work&& work, LevelAndToken&&... arguments) const {
        return detail::async_calls<Schema>::transact(*this, std::forward<Work>(work),
                                                     std::forward<LevelAndToken>(arguments)...);
    }

    // ---- looking at queries ----

    /// The plan the compiler chose for a query, and the SQL the query means.
    template <auto const& Query>
    std::string explain() const {
        return phantomdb::explain<Query>();
    }
    template <auto const& Query>
    std::string to_sql() const {
        return phantomdb::to_sql<Query>();
    }

    /// Runs a query, rolls back, and returns a `query_profile`: rows and time of each operator. Needs <phantomdb/debugger.hpp>.
    template <auto const& Query, class... Arguments>
    auto analyze(Arguments const&... arguments) const {
        return detail::query_inspection<Schema>::template run<Query>(*this, nullptr, arguments...);
    }
    /// The same, and calls `on_row` with an `operator_row` whenever an operator passes a row on. It may return false to stop.
    template <auto const& Query, class OnRow, class... Arguments>
    auto step(OnRow&& on_row, Arguments const&... arguments) const {
        return detail::query_inspection<Schema>::template run<Query>(*this, on_row, arguments...);
    }

    /// Writes a checkpoint, so that the next opening reads less of the log.
    void checkpoint() { open_.checkpoint(); }

    data_directory& directory() const { return *open_.directory(); }
    /// What is open, to share it: with another schema, or with SQL (sql.hpp).
    std::shared_ptr<data_directory> const& shared_directory() const { return open_.directory(); }
    database_place const& place() const { return open_.place(); }
    untyped_database const& untyped() const { return open_; }

private:
    template <class Work>
    auto alone(Work&& work) const {
        return transact(std::forward<Work>(work), mvcc::isolation::read_committed);
    }

    untyped_database open_;
};

/// Opens the database in a directory, creating what is missing (see database/migration.hpp).
/// Throws F0001 while another process has it open, 42804 where it differs from the schema, XX001 where files are damaged,
/// and 0A000 for the address of a server. With <phantomdb/client.hpp>, the location may be a `postgresql://` URL.
template <class Schema>
database<Schema> open(std::string const& location, open_options const& options = detail::default_open_options()) {
    return database<Schema>(location, options);
}

/// A database that ends with the process.
template <class Schema>
database<Schema> in_memory(open_options const& options = detail::default_open_options()) {
    return database<Schema>(data_directory::in_memory(), options);
}

}  // namespace phantomdb
