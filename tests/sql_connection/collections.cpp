#include <phantomdb/sql.hpp>
#include <phantomdb/sql/json_collection.hpp>

#include "support/catch.hpp"
#include "support/paths.hpp"

#include <fstream>
#include <iterator>

namespace collections_test {

namespace pdb = phantomdb;
using namespace pdb::literals;

struct purchase {
    std::string item;
};
struct customer {
    std::string name;
    int age;
    std::vector<purchase> orders;
};
struct head_count {
    int n;
};
using unindexed = pdb::collection<"customers", customer>;
using customers = pdb::collection<"customers", customer, pdb::unique_path_index<&customer::name>,
                                  pdb::path_index<&customer::age>, pdb::path_index<&customer::orders, &purchase::item>>;

constexpr auto buyers =
    pdb::from<customers> |
    pdb::where(pdb::path<&customer::orders, &purchase::item> >= "item"_arg and pdb::path<&customer::name> != "Bo");
constexpr auto young = pdb::from<customers> | pdb::where(36.4 > pdb::path<&customer::age>);
static_assert(pdb::plan_of<buyers>.access == pdb::access::path_range && !pdb::scans<young>);

TEST_CASE("each filter of filters.json finds its documents, with and without indexes") {
    std::ifstream file(phantomdb::test::source_path("tests/documents/filters.json"));
    std::string const json(std::istreambuf_iterator<char>(file), {});
    auto const directory = pdb::instance::in_memory();
    pdb::connection sql(directory);
    sql.run("create table c (_id text primary key, doc jsonb not null)");
    sql.query("select from phantom.insert('c', $1::jsonb -> 'documents')", json);
    auto const cases =
        sql.query("select c -> 'filter', c -> 'ids' from jsonb_array_elements($1::jsonb -> 'cases') c", json);
    REQUIRE(cases.size() >= 200);

    auto const count_index_scans = [&] {
        std::string const ids = "select coalesce(jsonb_agg(_id order by _id), '[]') from ";
        int index_scans = 0;
        for (pdb::sql_row const one : cases) {
            std::string const filter = one[0].text(), call = "phantom.find('c', " + pdb::sql::quote_text(filter) + ")";
            INFO(filter);
            CHECK(sql.query(ids + call)[0][0].text() == one[1].text());
            CHECK(sql.query(ids + "phantom.find('c', $1)", filter)[0][0].text() == one[1].text());
            CHECK(sql.query(ids + "phantom.find('c') where phantom.matches(doc, $1)", filter)[0][0].text() ==
                  one[1].text());
            for (pdb::sql_row const line : sql.query("explain select from " + call))
                index_scans += line[0].text().find("c_path_idx") != std::string::npos;
        }
        return index_scans;
    };
    CHECK(count_index_scans() == 0);
    for (pdb::sql_row const row : sql.query("select jsonb_array_elements_text($1::jsonb -> 'paths')", json))
        sql.run("create index on c (phantom.path(doc, '" + row[0].text() + "'))");
    CHECK(count_index_scans() > 100);
    CHECK(pdb::check(directory).empty());
}

TEST_CASE("typed collections share rows and indexes with SQL") {
    auto before = pdb::in_memory<pdb::schema_of<unindexed>>();
    before.insert(pdb::stored<customer>{"ada", customer{"Ada", 36, {{"pen"}, {"ink"}}}});
    pdb::connection sql(before);
    sql.run("create index on customers (phantom.path(doc, 'age') desc)");
    pdb::database<pdb::schema_of<customers>> db(before);
    CHECK(sql.query("select from pg_indexes where tablename = 'customers'").size() == 4);

    sql.run(
        R"(select from phantom.insert('customers', '{"name": "Bo", "age": 41, "orders": [{"item": "pen"}], "pet": "cat"}'))");
    CHECK(db.run<buyers>("item"_arg = "a").size() == 1);
    CHECK(db.run(buyers, "item"_arg = "pen").size() == 1);
    CHECK(db.run<young>().size() == 1);
    CHECK(db.explain<young>().find("path index of customers (age)") != std::string::npos);
    CHECK_THROWS_AS(db.insert(pdb::with_new_id(customer{"Bo", 1, {}})), pdb::error);

    pdb::json_collection<customers> all(db);
    auto bo = all.find(R"({"orders.item": "pen"})", R"({"sort": {"age": -1}})").at(0);
    bo.doc->orders = {{"tape"}};
    db.update(bo);
    CHECK(all.count(R"({"orders.item": "tape", "pet": "cat"})") == 1);
    CHECK(all.update(R"({"name": "Cy"})", R"({"$inc": {"age": 3}})", R"({"upsert": true})") == 1);
    CHECK(db.run<young>().size() == 2);
    {
        auto undone = db.begin();
        CHECK(pdb::json_collection<customers>(undone).erase("{}") == 3);
    }
    CHECK(all.aggregate<head_count>(R"([{"$count": "n"}])").at(0).n == 3);
    sql.run("create index on customers using gin (to_tsvector('english', doc))");
    CHECK(all.find(R"({"$text": {"$search": "tapes"}})").at(0).doc->name == "Bo");
    CHECK(pdb::check(db).empty());
}

}  // namespace collections_test
