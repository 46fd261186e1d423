/// @file Defines `connection`: SQL strings from C++, over a directory that typed queries and a server may have open, too.
///
///     auto data = pdb::instance::open("store.phantom");
///     pdb::connection sql(data);
///     for (auto row : sql.query("select name from artists where country = $1", "Norway")) …
///     auto gone = sql.query("delete from plays where at < $1", day).changed();
///
/// Within a transaction of the typed API:
///
///     db.transact([](auto& tx) {
///         tx.insert(artist{7, "Lio"});
///         pdb::connection(tx).query("update totals set artists = artists + 1");  // both or neither
///     });
///
/// Errors are `pdb::error`, with PostgreSQL's SQLSTATE and words, and the position in the text.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/sql_rows.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/value/value.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

using sql::instance;

namespace detail {
/// Lets typed writes compute what SQL declared for rows, in every program that includes this.
bool offer_companions();
inline bool const companions_are_offered = offer_companions();
}  // namespace detail

/// One client of a database: its settings, its transaction, its prepared statements. One thread at a time; `cancel` from any.
class connection {
public:
    explicit connection(instance data, sql::session_options options = {});
    /// To the database that the typed one works in.
    template <class Schema>
    explicit connection(database<Schema> const& beside) : connection(beside.untyped()) {}
    explicit connection(untyped_database const& beside);
    /// Within a running transaction, which must outlive it: what both do happens together or not at all. A statement that fails
    /// undoes itself alone. COMMIT and ROLLBACK are the program's (2D000).
    template <class Schema>
    explicit connection(unit_of_work<Schema>& within) : connection(within.untyped()) {}
    explicit connection(untyped_work& within);
    connection(connection&&) noexcept;
    connection& operator=(connection&&) noexcept;
    ~connection();  ///< rolls back a transaction that BEGIN has begun

    /// Runs one statement with its parameters. Statements are kept prepared by their text.
    template <class... Arguments>
    sql_rows query(std::string_view text, Arguments const&... arguments) {
        std::array<sql_argument, sizeof...(Arguments)> const given{sql_argument(arguments)...};
        return query(text, std::span<sql_argument const>(given));
    }
    sql_rows query(std::string_view text, std::span<sql_argument const> arguments);
    /// The same, as objects of a struct: members take the columns of their names. 42703 where one is missing.
    template <class Row, class... Arguments>
    std::vector<Row> query(into_view<Row>, std::string_view text, Arguments const&... arguments) {
        std::vector<Row> made;
        for (sql_row const row : query(text, arguments...)) {
            each_member(made.emplace_back(), [&](auto ordinal, auto& member) {
                using type = std::remove_reference_t<decltype(member)>;
                member = row[record_of<Row>.members[ordinal].name].template as<type>();
            });
        }
        return made;
    }
    /// Calls `use(row)` with each row as it is found, for results that need not fit into memory; a `use` that returns false ends the
    /// statement.
    template <class Use, class... Arguments>
    void each(std::string_view text, Use&& use, Arguments const&... arguments) {
        auto const step = [&](sql_row const& row) {
            if constexpr (std::same_as<decltype(use(row)), bool>) return use(row);
            else return use(row), true;
        };
        std::array<sql_argument, sizeof...(Arguments)> const given{sql_argument(arguments)...};
        visit(text, given, step);
    }

    /// Runs a script, as psql -c does: several statements are one transaction unless they say BEGIN.
    void run(std::string_view script);

    /// Calls `work()` between BEGIN and COMMIT; where another transaction is in the way (40001, 40P01) it is undone and `work` called
    /// again. Whatever `work` throws undoes everything and is passed on; 25P02 where `work` has ignored a failed statement. Within an open
    /// transaction it is a part of that, between savepoints, and is not repeated.
    void transact(function_ref<void()> work);

    /// Asks the running statement to stop (57014). From any thread.
    void cancel();
    /// What is below, for COPY, cursors and notices. Throws `feature_not_supported` if the database was opened by a URL.
    sql::session& session();

private:
    struct state;

    void visit(std::string_view text, std::span<sql_argument const> arguments, function_ref<bool(sql_row const&)> use);

    std::unique_ptr<state> state_;
};

}  // namespace phantomdb
