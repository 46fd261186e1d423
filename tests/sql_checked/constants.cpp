// These tests compile and run constant queries. Each costs about a second, so each covers several rules.
#include "shop.hpp"
#include "support/catch.hpp"

#include <tuple>
#include <type_traits>

namespace {

using namespace checked_shop;
using namespace phantomdb::literals;
using phantomdb::checked_sql, phantomdb::col;

template <class Value>
std::optional<std::string> cell_text(Value const& value) {
    pdb::nullable_datum const cell = pdb::to_nullable(value, nullptr);
    if (cell.null) return std::nullopt;
    return pdb::detail::column_text({pdb::sql_type_of<Value>.id, -1}, cell.value);
}

struct filled_shop {
    pdb::database<shop> db = pdb::in_memory<shop>();
    pdb::connection sql{db};

    filled_shop() { sql.run(insert_rows); }

    /// Compares the rows of a constant query with those of its text in a connection.
    template <pdb::fixed_string Text>
    void compare() {
        text_rows const expected = rows_of_text(Text.view());
        text_rows actual;
        for (auto const& row : db.run<checked_sql<shop, Text>>())
            std::apply([&](auto const&... values) { actual.push_back({cell_text(values)...}); }, row);
        INFO(Text.view());
        CHECK(shown(actual) == shown(expected));
    }

    text_rows rows_of_text(std::string_view text) {
        sql.run("begin");
        text_rows rows = text_of(sql.query(text));
        sql.run("rollback");
        REQUIRE(!rows.empty());
        return rows;
    }
};

constexpr auto recent = checked_sql<shop, "select id, price from sales where day = '2024-02-01' order by price desc">;
constexpr auto recent_verbs = pdb::from<sales> | pdb::where(col<&sale::day> == pdb::date(8797)) |
                              pdb::select(col<&sale::id>, col<&sale::price>) |
                              pdb::order_by(pdb::desc(col<&sale::price>));
static_assert(recent.terms == recent_verbs.terms);
static_assert(std::is_same_v<pdb::row_of<recent>, pdb::row_of<recent_verbs>>);
static_assert(pdb::must_use_index<recent, "by_day">);

constexpr auto with_comma =
    checked_sql<shop, "select name from sales s, people p where p.id = person_id and s.id = :id">;
static_assert(!pdb::scans<with_comma>);

constexpr auto levels =
    checked_sql<shop, "select l, max(l), count(*) from (select level as l from people) t group by 1">;
static_assert(std::is_same_v<pdb::row_of<levels>, std::tuple<tier, int, std::int64_t>>);
static_assert(std::is_same_v<pdb::row_of<levels, pdb::strict_schema_of<people>>, std::tuple<tier, tier, std::int64_t>>);

// The first draft has no room for so many columns.
constexpr auto wide = checked_sql<shop, "select *, *, *, *, * from sales">;
static_assert(std::tuple_size_v<pdb::row_of<wide>> == 30);

constexpr auto misspelled = checked_sql<shop, "select * from peple"> | pdb::take(1);
static_assert(pdb::problem_of_query<misspelled> ==
              "phantomdb: line 1, column 15, at `peple`: table `peple` does not exist");

}  // namespace

TEST_CASE_METHOD(filled_shop, "checked SQL returns the rows of its text") {
    compare<
        R"(select -2 ^ 2, 7 / 2, 7. / 2, 5::numeric(8, 2), (-1)::text, 'abc'::varchar(2), ratio = 0.1, ratio = '0.1',
                      amount = 0.1, "isValid" is not true, at + '1 month', current_date > at,
                      extract(day from 'infinity'::text::date), -id as id
               from readings order by readings.id)">();
    compare<"select id, null, '2024-01-01' from people union select price, id, day from sales order by 1, 2">();
    compare<
        R"(with recursive up (id, steps) as (select 7, 0 union all select boss, steps + 1 from up join people using (id))
               select *, sum(steps) over (order by steps rows 1 preceding) from up order by steps)">();
    compare<"select name, (select p.name from people p where p.id = people.boss) from people order by 1">();
    compare<"select * from counters full join old_counters using (word) order by word">();
}

TEST_CASE_METHOD(filled_shop, "checked SQL changes rows as its text does") {
    compare<R"(insert into counters values ('a', 2.5, null), ('z', '4', 1)
               on conflict (word) do update set n = counters.n + excluded.n returning *)">();
    compare<
        "update sales s set note = name, state = 'open' from people p where p.id = person_id and s.id = 1 returning "
        "note, state::text, boss">();
}

TEST_CASE_METHOD(filled_shop, "a value that would be lost is refused") {
    static constexpr auto add = checked_sql<shop, "insert into counters (word, n) values ('q', 1)">;
    static constexpr auto reset = checked_sql<shop, "update counters set n = 0">;
    pdb::connection other(db);
    other.run("alter table counters alter n add generated always as identity");
    CHECK_THROWS_WITH(db.run<add>(), "column \"n\" is GENERATED ALWAYS, and cannot be given a value");
    CHECK_THROWS_WITH(db.run<reset>(), "column \"n\" is GENERATED ALWAYS, and cannot be given a value");
    CHECK_THROWS_WITH(other.query("select array[[1], [2]]")[0][0].as<std::vector<int>>(),
                      "a std::vector cannot hold an array with several dimensions");
}

TEST_CASE_METHOD(filled_shop, "checked SQL takes arguments and further verbs") {
    static constexpr auto add = checked_sql<shop, "insert into counters (n, word) values (:Count, :word)">;
    CHECK(db.run<add>("word"_arg = "new", "Count"_arg = 9) == 1);

    static constexpr auto some = checked_sql<shop, "select * from counters where word = any(:words)"> |
                                 pdb::where_given(col<&counter::n> > "least"_arg);
    std::vector<counter> const rows =
        db.run<some>("words"_arg = std::vector<std::string>{"a", "new"}, "least"_arg = 1).to_vector();
    REQUIRE(rows.size() == 1);
    CHECK(rows[0].n == 9);
}
