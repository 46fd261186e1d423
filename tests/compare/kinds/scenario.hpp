/// @file Defines scenarios: statements that are drawn from a grammar and work on tables of their own.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "compare/generation/grammar.hpp"
#include "compare/running/round.hpp"

namespace phantomdb::compare {

/// Expands patterns and runs them in a round, which must outlive it. Every member may throw `servers_differ`.
/// The kind that creates a table drops it again, because the round's other kinds do not know it.
class scenario {
public:
    scenario(round& host, grammar rules) : round_(host), rules_(std::move(rules)) {}

    std::string expand(std::string_view pattern) { return expand_pattern(pattern, rules_, round_.random); }

    /// Expands `pattern` once, and makes every later `@name` stand for that text.
    void bind(std::string const& name, std::string_view pattern) {
        std::string text = expand(pattern);
        rules_[name] = {std::move(text)};
    }

    /// Runs a statement that counts for the current kind.
    void run(std::string_view pattern, int session = 0) { round_.say(expand(pattern), {.session = session}); }

    /// Runs a statement that only sets the scenario up or cleans up after it. Its answers are compared, too.
    void set_up(std::string_view pattern) { round_.say_aside(expand(pattern)); }

    /// Creates the table "name (columns)" in a storage engine that is chosen at random.
    void create_table(std::string const& definition) {
        set_up("create table " + definition + only_phantomd("{|| using lsm| using hybrid}"));
    }

    /// Returns once the statement has ended or waits for a lock. `round::answer` compares its results.
    void send(std::string_view pattern, int session = 0) { round_.send(expand(pattern), session); }

private:
    round& round_;
    grammar rules_;
};

}  // namespace phantomdb::compare
