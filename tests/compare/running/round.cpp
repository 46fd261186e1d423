#include "compare/running/round.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "compare/kinds/kinds.hpp"

namespace phantomdb::compare {
namespace {

constexpr int statements_between_comparisons = 25;
constexpr std::size_t most_said = 25;

/// "UPDATE 3" → 3.
int rows_changed(std::string const& tag) {
    if (!tag.starts_with("INSERT") && !tag.starts_with("UPDATE") && !tag.starts_with("DELETE")) return -1;
    return std::atoi(tag.c_str() + tag.rfind(' ') + 1);
}

/// Whether a limit explains it.
bool is_known(difference const& found) {
    if (found.actual.sqlstate == "54000") return true;  // limits::long_keys
    std::string const& text = found.of.text;            // limits::removed_targets
    return found.expected.sqlstate == "23503" && found.actual.ok() && text.starts_with("with ") &&
           text.find("delete from") != std::string::npos;
}

}  // namespace

kind_counts& kind_counts::operator+=(kind_counts const& other) {
    statements += other.statements;
    succeeded += other.succeeded;
    changes += other.changes;
    changes_many += other.changes_many;
    return *this;
}

statement round::made(std::string const& text, run_options const& options) const {
    statement what;
    what.text = text;
    what.session = options.session;
    what.ordered = options.ordered;
    what.with_parameters = options.with_parameters;
    what.only_speed = options.only_speed;
    return what;
}

void round::answer_all() {
    if (said_.empty()) return;
    std::size_t const first = script_.size() - said_.size();
    auto const kinds_said = std::exchange(said_, {});
    std::vector<answers> got = databases_.run_all({script_.data() + first, kinds_said.size()});
    for (std::size_t i = 0; i < got.size(); ++i) {
        if (got[i].difference) {
            throw servers_differ({*got[i].difference, script_[first + i], first + i, std::move(got[i].expected),
                                  std::move(got[i].actual)});
        }
        count(kinds_said[i], got[i].expected);
    }
    last_ = std::move(got.back());
}

answers const& round::step(statement what) {
    answer_all();
    script_.push_back(what);
    last_ = databases_.run(what);
    if (last_.difference) {
        throw servers_differ({*last_.difference, std::move(what), script_.size() - 1, last_.expected, last_.actual});
    }
    return last_;
}

void round::count(std::string_view kind, test::sql_result const& result) {
    if (kind.empty()) return;
    kind_counts& of = counts_[std::string(kind)];
    ++of.statements;
    if (!result.ok()) return;
    ++of.succeeded;
    int const changed = rows_changed(result.tag);
    if (changed >= 0) ++of.changes;
    if (changed >= 2) ++of.changes_many;
}

test::sql_result const& round::run(std::string const& text, run_options const& options) {
    test::sql_result const& result = step(made(text, options)).expected;
    count(kind_, result);
    return result;
}

void round::say(std::string const& text, run_options const& options) {
    // A part of the rounds uses the simple protocol, in which each statement waits for its answer.
    if (waits_for_each_ || options.session != 0) {
        run(text, options);
        return;
    }
    script_.push_back(made(text, options));
    said_.push_back(kind_);
    if (said_.size() >= most_said) answer_all();
}

void round::say_aside(std::string const& text) {
    auto const counted = std::exchange(kind_, "");
    say(text);
    kind_ = counted;
}

void round::send(std::string const& text, int session) {
    statement what;
    what.text = text;
    what.session = session;
    what.part = statement::step::sent;
    step(std::move(what));
}

test::sql_result const& round::answer(int session) {
    statement what;
    what.session = session;
    what.part = statement::step::answered;
    test::sql_result const& result = step(std::move(what)).expected;
    count(kind_, result);
    return result;
}

void round::compare_tables() {
    answer_all();
    std::size_t const first = script_.size();
    for (table const& one : tables.tables) script_.push_back(made("select * from " + one.name, {}));
    std::vector<answers> got = databases_.run_all({script_.data() + first, tables.tables.size()});
    for (std::size_t i = 0; i < got.size(); ++i) {
        if (got[i].difference) {
            throw servers_differ({*got[i].difference, script_[first + i], first + i, std::move(got[i].expected),
                                  std::move(got[i].actual)});
        }
        tables.tables[i].rows = std::make_shared<table_rows>(std::move(got[i].expected.rows));
    }
}

void round::check() {
    statement what;
    what.text = only_phantomd("select * from phantomdb_check()");
    what.findings = true;
    step(std::move(what));
}

void round::run_another(place where) {
    auto const statements_of = [&](kind const& one) {
        auto const found = counts_.find(one.name);
        return found == counts_.end() ? 0 : found->second.statements;
    };
    for (;;) {
        // Of a few the one with the fewest statements, so that all kinds come to about as many.
        std::array<kind const*, 4> few;
        for (kind const*& one : few) one = &random.pick(kinds());
        kind const& chosen = **std::ranges::min_element(few, {}, [&](kind const* one) { return statements_of(*one); });
        if (chosen.runs < where) continue;
        return run_kind(chosen);
    }
}

void round::run_kind(kind const& chosen) {
    auto const before = std::exchange(kind_, chosen.name);
    make.begin_statement();
    // PostgreSQL defines nothing of a table that has rows yet to be checked.
    if (in_transaction_ && chosen.runs == place::in_transaction) say("set constraints all immediate");
    // After a failure nothing more succeeds, which phantomd alone would be blamed for where it alone is asked.
    if (!is_aborted()) chosen.run(*this);
    kind_ = before;
}

void round::keep_sizes() {
    auto const counted = std::exchange(kind_, "");
    for (std::size_t i = 0; i < tables.tables.size(); ++i) {
        table const one = tables.tables[i];
        if (one.rows->size() < 12) insert_rows(*this, one.name, 16);
        else if (one.rows->size() > 60) run("truncate " + one.name + " cascade");
    }
    kind_ = counted;
}

std::optional<difference> round::play(int statements, std::vector<std::string> const& only) {
    try {
        choose_rewrites(*this);
        create_tables(*this);
        compare_tables();
        std::size_t compared_at = script_.size();
        std::size_t const end = script_.size() + static_cast<std::size_t>(statements);
        while (script_.size() < end) {
            std::size_t const size_before = script_.size();
            if (!only.empty()) run_kind(kind_named(random.pick(only)));
            if (script_.size() == size_before) run_another(place::alone);
            if (script_.size() - compared_at < statements_between_comparisons) continue;
            compare_tables();
            keep_sizes();
            compare_tables();
            compared_at = script_.size();
        }
        compare_tables();
        check();
        return std::nullopt;
    } catch (servers_differ const& found) {
        if (is_known(found.what_differs)) return std::nullopt;
        return found.what_differs;
    }
}

}  // namespace phantomdb::compare
