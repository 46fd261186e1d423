/// @file Defines `query`, by which dumps and exports ask a target for rows.
#pragma once

#include "target.hpp"

#include <phantomdb/catalog/token_reader.hpp>

#include <functional>
#include <string>
#include <vector>

namespace phantomsql {

using row_sink = std::function<void(std::vector<cell> const&)>;
using text_sink = std::function<void(std::string_view)>;

/// Notices are dropped. Throws `report`.
inline void query(target& in, std::string const& text, row_sink const& row, text_sink const& copied = {}) {
    struct visitor final : receiver {
        visitor(row_sink const& rows, text_sink const& bytes) : visit(rows), copied(bytes) {}
        row_sink const& visit;
        text_sink const& copied;
        void begin(std::vector<result_column> const&) override {}
        void row(std::vector<cell> const& cells) override {
            if (visit) visit(cells);
        }
        void complete(std::string_view) override {}
        void notice(report const&) override {}
        void copy_out(std::string_view bytes) override { copied(bytes); }
        bool copy_in(std::string&) override { return false; }
    } to(row, copied);
    in.run(text, to);
}

inline std::vector<std::vector<cell>> fetch(target& from, std::string const& text) {
    std::vector<std::vector<cell>> rows;
    query(from, text, [&](std::vector<cell> const& cells) { rows.push_back(cells); });
    return rows;
}

/// Returns the columns of a query, without running it.
inline std::vector<result_column> columns_of_query(target& in, std::string const& text) {
    struct describer final : receiver {
        std::vector<result_column> columns;
        void begin(std::vector<result_column> const& described) override { columns = described; }
        void row(std::vector<cell> const&) override {}
        void complete(std::string_view) override {}
        void notice(report const&) override {}
        void copy_out(std::string_view) override {}
        bool copy_in(std::string&) override { return false; }
    } to;
    in.run("SELECT * FROM (" + text + "\n) t LIMIT 0", to);
    return to.columns;
}

inline bool starts_query(phantomdb::sql::token first) {
    return first.is('(') || first.is_word("select") || first.is_word("with") || first.is_word("values") ||
           first.is_word("table");
}

/// Runs `work` in a transaction, or under a savepoint of the user's: a failure leaves no trace, and the user's transaction goes on.
inline void all_or_nothing(target& in, std::function<void()> const& work) {
    bool const is_nested = in.transaction_status() != 'I';
    query(in, is_nested ? "SAVEPOINT phantomsql" : "BEGIN", {});
    try {
        work();
    } catch (...) {
        if (in.transaction_status() != 'I')
            query(in, is_nested ? "ROLLBACK TO phantomsql; RELEASE phantomsql" : "ROLLBACK", {});
        throw;
    }
    query(in, is_nested ? "RELEASE phantomsql" : "COMMIT", {});
}

/// The condition that the schema `n` is not the system's.
inline constexpr char const* users_schema =
    " n.nspname NOT LIKE 'pg\\_%' AND n.nspname NOT IN ('information_schema', 'phantom') ";

inline bool is_phantomdb(target& asked) {
    bool found = false;
    query(asked, "SELECT version()", [&](std::vector<cell> const& cells) {
        found = cells[0].value_or("").find("PhantomDB") != std::string::npos;
    });
    return found;
}

}  // namespace phantomsql
