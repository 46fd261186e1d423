// These tests call the reader at run time, which is far cheaper than constant evaluation.
#include "read_back.hpp"
#include "shop.hpp"
#include "support/catch.hpp"
#include "support/postgres.hpp"
#include "texts.hpp"

#include <algorithm>
#include <cstdlib>

namespace {

using namespace checked_shop;
using namespace phantomdb::literals;
using phantomdb::query::checked::reader;
using phantomdb::test::sql_result;

/// Checks that the printed terms of a text give what the text gives, and that the IR has the same columns.
template <class Run>
void check_meaning(std::string const& text, Run const& run, bool may_fail_on_data = false) {
    INFO(text);
    reader const statement(shop::shapes, text);
    pdb::query::lowered_query const lowered = pdb::query::lowering(statement.terms()).run();
    CHECK(std::string(lowered.problem.view()) == "");
    if (!lowered.problem.empty() || !lowered.ir.parameters.empty()) return;
    auto const enum_type = [](pdb::table_shape const& table, std::size_t member) {
        return std::ranges::count(shop::shapes, &table) > 0 ? table.record->members[member].enum_name : "";
    };
    std::string const printed = pdb::query::sql_text(statement.terms(), lowered.ir.view());
    std::string const sent = pdb::query::sql_text(statement.terms(), lowered.ir.view(), {enum_type, ""});
    INFO(printed);
    sql_result expected = run(text);
    if (may_fail_on_data && !expected.ok()) {
        INFO(expected.message);
        // Errors of classes 2x depend on the data. PostgreSQL also has no plan for some valid full joins.
        CHECK((expected.sqlstate[0] == '2' || expected.message.starts_with("FULL JOIN is only supported")));
        return;
    }
    sql_result actual = run(printed);
    CHECK(expected.message + actual.message == "");
    if (!expected.ok() || !actual.ok()) return;
    if (text.find(" order by") == std::string::npos)
        std::sort(expected.rows.begin(), expected.rows.end()), std::sort(actual.rows.begin(), actual.rows.end());
    CHECK(shown(actual.rows) == shown(expected.rows));
    INFO(sent);
    sql_result remote = run(sent);  // This is the text that the client sends.
    if (text.find(" order by") == std::string::npos) std::sort(remote.rows.begin(), remote.rows.end());
    CHECK(remote.message + remote.tag + shown(remote.rows) == expected.tag + shown(expected.rows));
    CHECK(actual.tag == expected.tag);
    CHECK(actual.types == expected.types);
    if (lowered.result == pdb::query::none) return;
    auto const columns = lowered.ir.view().columns_of(lowered.result);
    REQUIRE(columns.size() == expected.types.size());
    for (std::size_t i = 0; i < columns.size(); ++i) {
        bool const is_enum = expected.types[i] >= 16384;
        CHECK(pdb::oid_of(columns[i].type) == (is_enum ? pdb::facts(pdb::type_id::text).oid : expected.types[i]));
        if (!statement.columns().empty())
            CHECK(std::string(lowered.ir.view().name(columns[i].name)) == expected.columns[i]);
        for (auto const& row : expected.rows) CHECK((row[i] || columns[i].nullable));
    }
}

std::string problem_in(std::string const& text, bool is_strict = false) {
    return std::string(reader(shop::shapes, text, is_strict).problem());
}

}  // namespace

TEST_CASE("checked SQL means what the same text means in a connection") {
    auto db = pdb::in_memory<shop>();
    pdb::connection sql(db);
    sql.run(insert_rows);
    auto const run = [&](std::string const& text) {
        sql_result result;
        sql.run("begin");
        pdb::sql_rows const rows = sql.query(text);
        for (auto const& column : rows.columns())
            result.columns.push_back(column.name), result.types.push_back(pdb::oid_of(column.type));
        result.rows = text_of(rows);
        result.tag = rows.tag();
        sql.run("rollback");
        return result;
    };
    for (std::string const& text : statements_in("accepted.txt")) check_meaning(text, run);
}

TEST_CASE("checked SQL and its mutations mean what they mean in PostgreSQL") {
    auto* const server = pdb::test::private_postgres::shared();
    if (server == nullptr) PHANTOMDB_SKIP("PostgreSQL is not installed");
    pdb::test::sql_client client(server->connection());
    REQUIRE(client.query(std::string(create_tables) + insert_rows + "set jit = off").message == "");
    client.query("begin; savepoint filled");  // In one transaction, the current time stays the same.
    auto const run = [&](std::string const& text) {
        sql_result result = client.query(text);
        client.query("rollback to filled");
        return result;
    };
    std::vector<std::string> const texts = statements_in("accepted.txt");
    for (std::string const& text : texts) check_meaning(text, run);

    char const* const setting = std::getenv("PHANTOMDB_MUTATIONS");
    int const count = setting == nullptr ? 10'000 : std::stoi(setting);
    std::mt19937 random(1);
    int accepted = 0;
    for (int i = 0; i < count; ++i) {
        std::string const text = mutated(texts, random);
        // A mutated recursion need not end.
        if (!problem_in(text).empty() || text.find("recursive") != std::string::npos) continue;
        ++accepted;
        check_meaning(text, run, true);
    }
    CHECK(accepted >= count / 20);
}

TEST_CASE("a diagnostic of checked SQL names its position") {
    for (std::string const& line : statements_in("refused.txt")) {
        INFO(line);
        std::size_t const mark = line.find("@@"), arrow = line.find(" ==> ");
        std::string const before = line.substr(0, mark), problem = problem_in(line.substr(0, arrow).erase(mark, 2));
        std::string const position = "line " + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) +
                                     ", column " + std::to_string(mark - before.rfind('\n')) + ",";
        CHECK_THAT(problem, pdb::test::contains(position) && pdb::test::contains(line.substr(arrow + 5)));
    }
    CHECK(problem_in("select 'äö', x") == "line 1, column 14, at `x`: column `x` does not exist; no FROM applies here");
    CHECK(problem_in("select '\xff'") == "line 1, column 8, at `'`: the string is not valid UTF-8");
    CHECK(problem_in(std::string("select 1\0+1", 11)) == "line 1, column 9: the text contains a zero byte");
    CHECK_THAT(problem_in("select " + std::string(99, '(') + "1" + std::string(99, ')')),
               pdb::test::contains("too deeply"));
}

TEST_CASE("in a strict schema, a warning about checked SQL is an error with a position") {
    CHECK(problem_in("select id, level + 1 from people") == "");
    CHECK_THAT(problem_in("select id, level + 1 from people", true),
               pdb::test::contains("column 18, at `+`: `+` computes with the enumeration"));
    CHECK_THAT(problem_in("update counters set n = extra", true),
               pdb::test::contains("column 21, at `n`: `n` is not optional"));
}

TEST_CASE("a truncated text is refused with a position, or lowers") {
    for (std::string const& text : statements_in("accepted.txt")) {
        for (std::size_t size = 0; size < text.size(); ++size) {
            reader const statement(shop::shapes, std::string_view(text).substr(0, size));
            pdb::wording const problem = pdb::query::lowering(statement.terms()).run().problem;
            if (statement.failed() ? !problem.view().starts_with("phantomdb: line ") : !problem.empty())
                FAIL(text.substr(0, size));
        }
    }
}

TEST_CASE("checked SQL reads the SQL of verbs back to their IR") {
    using namespace phantomdb;
    auto const check = [](auto const& verbs) { CHECK(test::read_back(verbs.terms) == ""); };
    constexpr auto id = col<&sale::id>;
    constexpr auto n = col<&counter::n>;
    check(from<sales> | where(in(id, "ids"_arg), not_in(id, "others"_arg)) | take("n"_arg) | for_share(nowait));
    check(from<people> | where(col<&person::about> / &profile::city == "city"_arg) | erase());
    check(from<sales> | select(over(filter(sum(id), id > 1), partition_by(col<&sale::day>),
                                    order_by(nulls_last(desc(id))), rows_between(preceding("n"_arg), current_row))));
    check(except(from<sales> | select(id) | distinct(), from<people> | select(col<&person::id>)) |
          order_by(desc<"id">));
    check(from<sales> | order_by(col<&sale::day>) | take(2) | for_update(skip_locked) | assign<&sale::price>(0) |
          select(id));
    check(from<old_counters> | insert_into<counters> | on_conflict<&counter::word>() |
          assign<&counter::n>(n + incoming<&counter::n>) | where(n < "most"_arg));
}
