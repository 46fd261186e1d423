/// @file Chinook, the music store, in phantomd and in PostgreSQL 15 beside it, and the files of statements that both are asked.
#pragma once

#include "support/catch.hpp"
#include "support/corpus.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "support/process.hpp"

#include <chrono>
#include <fstream>
#include <string>
#include <vector>

namespace phantomdb::test {

struct named_statement {
    std::string name, text;
};

/// Reads a file of statements, each under a line "-- name" after an empty line.
inline std::vector<named_statement> statements_of(std::string const& file) {
    std::ifstream in(phantomdb::test::source_path("tests/chinook/") + file);
    REQUIRE(in);
    std::vector<named_statement> found;
    std::string line, previous;
    while (std::getline(in, line)) {
        if (line.rfind("-- ", 0) == 0) {
            if (previous.empty() && !found.empty() && found.back().text.empty()) found.pop_back();
            if (previous.empty()) found.push_back({line.substr(3), {}});
        } else if (!found.empty() && !line.empty()) {
            found.back().text += line + "\n";
        }
        previous = line;
    }
    return found;
}

inline std::string shown(sql_result const& r) {
    std::string text;
    for (std::size_t i = 0; i < r.columns.size(); ++i) {
        text += (i == 0 ? "" : " | ") + r.columns[i] + ":" + std::to_string(r.types[i]);
    }
    text += "\n";
    for (auto const& row : r.rows) {
        for (std::size_t i = 0; i < row.size(); ++i) text += (i == 0 ? "" : " | ") + row[i].value_or("NULL");
        text += "\n";
    }
    return text + r.tag +
           (r.ok() ? "" : "error " + r.sqlstate + ": " + r.message + " at " + std::to_string(r.position));
}

/// Both servers with Chinook in them, loaded once for all tests of this program.
struct two_stores {
    temporary_folder folder;
    phantomd_server phantom{folder / "data"};
    private_postgres& oracle = *private_postgres::shared();

    two_stores() {
        for (std::string const& connection : {phantom.connection(), oracle.connection()}) {
            run({"psql", "--no-psqlrc", "-q", "-v", "ON_ERROR_STOP=1", "-d", connection, "-f",
                 corpus_file("chinook/chinook.sql")});
        }
    }
    static void run(std::vector<std::string> command) {
        temporary_folder files;
        process_options options;
        options.output = files / "out";
        options.errors = files / "err";
        process p(command, options);
        int status = p.wait_for(std::chrono::seconds(120));
        INFO(read_file(files / "err"));
        REQUIRE(status == 0);
    }
    sql_client ask_phantom() { return sql_client(phantom.connection("dbname=chinook")); }
    sql_client ask_oracle() { return sql_client(oracle.connection("chinook")); }
};

/// Whether the machine has what these tests need. If not, the running test case counts as skipped.
inline bool can_run() {
    if (corpus_file("chinook/chinook.sql").empty()) {
        note_skip("no corpus");
        return false;
    }
    if (private_postgres::shared() == nullptr) {
        note_skip("PostgreSQL 15 is not installed");
        return false;
    }
    return true;
}

}  // namespace phantomdb::test
