// Typed writes fire the triggers, and run the index functions, that SQL has declared.

#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/sql.hpp>

#include "support/catch.hpp"

namespace pdb = phantomdb;

struct guest {
    int id;
    std::string name;
};
using guests = pdb::table<"guests", guest, pdb::primary_key<&guest::id>>;
constexpr auto rename_all = pdb::from<guests> | pdb::assign<&guest::name>("all");

TEST_CASE("typed writes fire triggers, which change rows, leave them out and refuse them") {
    auto const data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<guests>> db(data);
    pdb::connection sql(data);
    for (char const* const definition :
         {"create table log (n serial, what text)",
          "create table stays (guest int references guests on delete cascade)",
          R"(create function shout() returns trigger language plpgsql as $$ begin
            if new.name = 'skip' then return null; end if;
            insert into log (what) values (new.name);
            if new.name = 'bad' then raise 'no'; end if;
            new.name := upper(new.name); return new; end $$)",
          R"(create function note() returns trigger language plpgsql as $$ begin
            insert into log (what) values (tg_name); return null; end $$)",
          "create trigger loud before insert or update on guests for each row execute function shout()",
          "create trigger once after update on guests execute function note()",
          "create constraint trigger late after insert on guests initially deferred for each row execute function "
          "note()",
          "create trigger gone after delete on stays for each row execute function note()"}) {
        sql.query(definition);
    }
    auto const told = [&] {
        std::string all;
        for (auto row : sql.query("with d as (delete from log returning *) select what from d order by n"))
            all += row[0].as<std::string>() + " ";
        return all;
    };

    db.transact([](auto& tx) {
        tx.insert(guest{1, "ada"});
        CHECK_THROWS_AS(tx.insert(guest{2, "bad"}), pdb::error);
        tx.insert(guest{3, "skip"});
        tx.insert(guest{4, "bo"});
    });
    CHECK(told() == "ada bo late late ");
    CHECK(db.find<guests>(1)->name == "ADA");
    CHECK_FALSE(db.find<guests>(3));

    CHECK_FALSE(db.update(guest{1, "skip"}));
    CHECK(db.run<rename_all>() == 2);
    CHECK(told() == "once all all once ");
    CHECK(db.find<guests>(4)->name == "ALL");

    sql.query("insert into stays values (4)");
    CHECK(db.erase<guests>(4));
    CHECK(told() == "gone ");
}

TEST_CASE("typed writes obey exclusion constraints, and call the functions of indexes") {
    auto const data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<guests>> db(data);
    pdb::connection sql(data);
    auto const insert = [&](guest const& row, bool has_sql) {
        auto const factory = pdb::transaction_companion::make;
        if (!has_sql) pdb::transaction_companion::make = nullptr;
        std::string state = "done";
        try {
            db.transact([&](auto& tx) { tx.insert(row); });
        } catch (pdb::error const& failure) {
            state = failure.code.view();
        }
        pdb::transaction_companion::make = factory;
        return state;
    };
    sql.query("create function seats(id int) returns int4range immutable return int4range(id, id + 2)");
    sql.query("alter table guests add exclude using gist (seats(id) with &&)");
    CHECK(insert({1, "ann"}, false) == "done");
    CHECK(insert({2, "bob"}, false) == "23P01");
    sql.query(
        "create function initial(s text) returns text language plpgsql immutable as "
        "'begin return (select left(s, 1)); end'");
    sql.query("create unique index on guests (initial(name))");
    CHECK(insert({3, "bob"}, false) == "0A000");
    CHECK(insert({3, "bob"}, true) == "done");
    CHECK(insert({5, "amy"}, true) == "23505");
    CHECK(sql.query("select * from phantomdb_check()").empty());
}
