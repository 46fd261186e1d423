/// @file Defines a round: one seed's tables, rows and statements, as kinds of statements see it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "compare/generation/generator.hpp"
#include "compare/running/twin_databases.hpp"

namespace phantomdb::compare {

/// What became of the statements of one kind.
struct kind_counts {
    std::uint64_t statements = 0;
    std::uint64_t succeeded = 0;     ///< on the reference
    std::uint64_t changes = 0;       ///< insert, update and delete that succeeded
    std::uint64_t changes_many = 0;  ///< of two rows or more

    kind_counts& operator+=(kind_counts const& other);
};

using counts_by_kind = std::map<std::string, kind_counts, std::less<>>;

/// Thrown through a kind once the two databases have gone different ways.
struct servers_differ : std::runtime_error {
    explicit servers_differ(difference found) : std::runtime_error(found.category), what_differs(std::move(found)) {}
    difference what_differs;
};

struct run_options {
    bool ordered = false;
    bool with_parameters = false;
    int session = 0;
    bool only_speed = false;  ///< an index that a database without indexes does not get
};

enum class place;
struct kind;

class round {
public:
    /// Begins by clearing `databases`.
    round(twin_databases& databases, std::uint64_t seed)
        : random(seed), make(random, tables), databases_(databases), waits_for_each_(random.one_in(3)) {
        databases_.clear();
    }

    random_source random;
    schema tables;
    generator make;

    /// Sends `text` to both servers. The reference's answer, valid until the next one. Throws servers_differ.
    test::sql_result const& run(std::string const& text, run_options const& options = {});

    /// As `run`, for whoever needs no answer: it comes later, with those of other statements.
    void say(std::string const& text, run_options const& options = {});

    /// As `say`, but not counted as a statement of a kind.
    void say_aside(std::string const& text);

    /// Sends `text`, which may wait for another session; `answer` compares. The session has nothing else to do in between.
    void send(std::string const& text, int session);
    test::sql_result const& answer(int session);

    /// Compares the rows of all tables, and notes them for the generator.
    void compare_tables();
    /// Has phantomd check what it stores.
    void check();

    /// Runs `statements` statements of kinds by chance. The first difference, if there is one.
    /// If `only` names kinds, the others run just inside them, or where a named one finds no table to work on.
    std::optional<difference> play(int statements, std::vector<std::string> const& only = {});

    /// Runs a kind by chance that may run at `where`.
    void run_another(place where);

    /// Whether the last statement of session 0 left it in a transaction that can only be rolled back.
    bool is_aborted() {
        if (in_transaction_) answer_all();
        return in_transaction_ && !last_.expected.ok();
    }
    /// Said by kinds that begin and end transactions.
    void set_in_transaction(bool is) { in_transaction_ = is; }
    bool in_transaction() const { return in_transaction_; }

    std::vector<statement> const& script() const { return script_; }
    counts_by_kind const& counts() const { return counts_; }

private:
    statement made(std::string const& text, run_options const& options) const;
    answers const& step(statement what);
    void answer_all();
    void count(std::string_view kind, test::sql_result const& result);
    void run_kind(kind const& chosen);
    void keep_sizes();

    twin_databases& databases_;
    bool waits_for_each_;
    std::vector<statement> script_;
    std::vector<std::string_view> said_;  ///< the kinds of the last statements of the script, which have no answer yet
    answers last_;
    counts_by_kind counts_;
    std::string_view kind_;  ///< whose statements run; "" for those that are not counted
    bool in_transaction_ = false;
};

}  // namespace phantomdb::compare
