// Typed reads and writes of values that are stored apart from their rows.
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include "database/order_system.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

namespace order_system {
namespace {

struct article {
    int id;
    int views;
    std::string body;
    std::string title;
};
using articles = pdb::table<"articles", article, pdb::primary_key<&article::id>>;
constexpr auto views = pdb::col<&article::views>;
constexpr auto whole_articles = pdb::from<articles>;
constexpr auto titles = pdb::from<articles> | pdb::select(views, pdb::col<&article::title>);

struct archive {
    archive() { db.insert(article{1, 0, body, title}); }

    std::string const body = std::string(90'000, 'b'), title = std::string(3000, 't');
    pdb::test::temporary_folder folder;
    pdb::database<pdb::schema_of<articles>> db = pdb::open<pdb::schema_of<articles>>(folder / "data");
};

}  // namespace

TEST_CASE_METHOD(archive, "typed changes keep large values", "[embedded]") {
    static constexpr auto count_view = pdb::from<articles> | pdb::assign<&article::views>(views + 1);
    db.run<count_view>();
    article found = db.find<articles>(1).value_or(article());
    CHECK((found.views == 1 && found.body == body && found.title == title));
    found.body += "more";
    db.update(found);
    auto const rows = db.run<whole_articles>();
    REQUIRE(rows.size() == 1);
    CHECK((rows.front().body == body + "more" && rows.front().title == title));
}

TEST_CASE("a change of the engine leaves no chunks behind", "[embedded]") {
    using moved = pdb::table<"articles", article, pdb::primary_key<&article::id>, pdb::engine::lsm>;
    pdb::test::temporary_folder const folder;
    pdb::open<pdb::schema_of<articles>>(folder / "data").insert(article{1, 0, std::string(5000, 'b'), ""});
    pdb::open_options options;
    options.change_engines = true;
    auto db = pdb::open<pdb::schema_of<moved>>(folder / "data", options);
    auto const chunks = [&] {
        return db.untyped().directory()->parts().shard->view().estimate(pdb::storage::object_prefix(0x80000000),
                                                                        pdb::storage::object_prefix(0x90000000));
    };
    CHECK(chunks() == 1);
    CHECK(db.erase<moved>(1));
    CHECK(chunks() == 0);
}

TEST_CASE_METHOD(archive, "a damaged large value fails only the queries that read it", "[embedded]") {
    auto transaction = db.untyped().directory()->parts().shard->begin();
    {
        auto scan = transaction.view().scan("\x80", {});
        pdb::storage::slice chunk;
        REQUIRE(scan.next(chunk));
        std::string bytes(chunk.value);
        bytes.back() ^= 1;
        if (GENERATE(false, true)) transaction.erase(chunk.key);
        else transaction.put(chunk.key, bytes);
    }
    transaction.commit();
    CHECK(state_of([&] { db.run<whole_articles>(); }) == "XX001");
    CHECK(state_of([&] { static_cast<void>(db.find<articles>(1)); }) == "XX001");
    auto const rows = db.run<titles>();
    CHECK(text_of(rows.front()).ends_with(title));
}

}  // namespace order_system
