#include "support/catch.hpp"

#include <phantomdb/database/migration.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/phantomdb.hpp>

#include <map>
#include <string>

namespace pdb = phantomdb;
using namespace pdb::literals;

// The same table as programs of several years have it.

namespace first {
struct item {
    int id;
    std::string name;
};
}  // namespace first
namespace second {
struct item {
    int id;
    std::string name;
    std::optional<int> weight;
    int stock;
};
}  // namespace second
namespace other {
struct item {
    std::int64_t id;
    std::string name;
};
}  // namespace other
namespace widened {
struct item {
    int id;
    std::optional<int> weight;  // a new member before one that was there
    std::string name;
};
}  // namespace widened
namespace relabelled {
struct item {
    int id;
    std::string label;
};
}  // namespace relabelled
struct part {
    int id;
    int item_id;
    int part_id;
    std::string code;
};
BOOST_HANA_ADAPT_STRUCT(widened::item, id, weight, name);
BOOST_HANA_ADAPT_STRUCT(part, id, item_id, part_id, code);
BOOST_HANA_ADAPT_STRUCT(first::item, id, name);
BOOST_HANA_ADAPT_STRUCT(second::item, id, name, weight, stock);
BOOST_HANA_ADAPT_STRUCT(other::item, id, name);

using first_items = pdb::table<"items", first::item, pdb::primary_key<&first::item::id>>;
using second_items =
    pdb::table<"items", second::item, pdb::primary_key<&second::item::id>,
               pdb::default_value<&second::item::stock, "12">, pdb::index<"items_by_name", &second::item::name>>;
using strict_items = pdb::table<"items", second::item, pdb::primary_key<&second::item::id>>;
using unique_items =
    pdb::table<"items", first::item, pdb::primary_key<&first::item::id>, pdb::unique<&first::item::name>>;
using other_items = pdb::table<"items", other::item, pdb::primary_key<&other::item::id>>;
using rekeyed_items = pdb::table<"items", first::item, pdb::primary_key<&first::item::name>>;
using widened_items = pdb::table<"items", widened::item, pdb::primary_key<&widened::item::id>>;
using relabelled_items = pdb::table<"items", relabelled::item, pdb::primary_key<&relabelled::item::id>,
                                    pdb::renamed<&relabelled::item::label, "name">>;
using parts = pdb::table<"parts", part, pdb::primary_key<&part::id>, pdb::unique<&part::code>>;

static constexpr auto by_name = pdb::from<second_items> | pdb::where(pdb::col<&second::item::name> == "name"_arg);
static_assert(pdb::plan_of<by_name>.index == "items_by_name");

namespace {

std::shared_ptr<pdb::data_directory> filled() {
    auto directory = pdb::data_directory::in_memory();
    pdb::database<pdb::schema_of<first_items>> db(directory, {});
    db.insert(first::item{1, "nut"});
    db.insert(first::item{2, "bolt"});
    return directory;
}

/// Everything the store has: rows, entries, the catalog.
std::map<std::string, std::string> content_of(pdb::data_directory& directory) {
    std::map<std::string, std::string> content;
    auto const view = directory.parts().view();
    auto scan = view.scan("", std::string(8, '\xff'));
    pdb::storage::slice entries[64];
    while (std::size_t n = scan.next_chunk(entries)) {
        for (std::size_t i = 0; i < n; ++i) content.emplace(entries[i].key, entries[i].value);
    }
    return content;
}

/// What an opening is refused with, which must leave the store as it was; empty where it is not refused.
template <class... Tables>
pdb::error refusal_of(std::shared_ptr<pdb::data_directory> const& directory, pdb::open_options const& options = {}) {
    auto const before = content_of(*directory);
    REQUIRE(!before.empty());
    std::uint64_t const version = directory->parts().catalog->version();
    try {
        pdb::database<pdb::schema_of<Tables...>> db(directory, options);
    } catch (pdb::error const& refused) {
        CHECK((content_of(*directory) == before));
        CHECK(directory->parts().catalog->version() == version);
        return refused;
    }
    return {pdb::sqlstate{}, ""};
}

template <class... Tables>
std::string message_of_opening(std::shared_ptr<pdb::data_directory> const& directory) {
    return refusal_of<Tables...>(directory).message;
}

/// Changes the stored catalog, as a definition of SQL does.
template <class Change>
void define(pdb::data_directory& directory, Change const& change) {
    auto& parts = directory.parts();
    auto work = parts.begin({});
    auto const before = parts.catalog->current();
    pdb::schema::catalog_edit edit(*before);
    change(edit);
    auto const changes = edit.take_changes();
    auto next = std::move(edit).finish(parts.catalog->new_version());
    parts.catalog->write(work, *before, *next, changes);
    parts.catalog->commit(work, std::move(next), {before, changes});
}

/// A relation called `name` in the schema that programs use.
template <class Descriptor>
Descriptor relation(pdb::data_directory& directory, std::string name) {
    Descriptor made;
    made.id = directory.parts().catalog->new_id();
    made.schema = pdb::find_home(*directory.parts().catalog->current(), {});
    made.schema_name = "public";
    made.name = std::move(name);
    return made;
}

}  // namespace

TEST_CASE("columns and indexes are added, rows that are there get defaults") {
    auto directory = filled();
    pdb::database<pdb::schema_of<second_items>> db(directory, {});
    auto nut = db.find<second_items>(1);
    REQUIRE(nut);
    CHECK(nut->name == "nut");
    CHECK(!nut->weight);
    CHECK(nut->stock == 12);
    auto bolts = db.run<by_name>("name"_arg = "bolt");  // through the new index
    REQUIRE(bolts.size() == 1);
    CHECK(bolts.begin()->id == 2);
    db.insert(second::item{3, "washer", 4, 5});
    CHECK(db.find<second_items>(3)->weight == 4);

    // The program of the first year still works, and leaves what it doesn't know alone.
    pdb::database<pdb::schema_of<first_items>> old(directory, {});
    CHECK(old.update(first::item{3, "ring"}));
    CHECK(db.find<second_items>(3)->weight == 4);
    CHECK(db.find<second_items>(3)->name == "ring");
}

TEST_CASE("differences that would cost data are errors that say what to do") {
    auto directory = filled();
    CHECK(message_of_opening<other_items>(directory) ==
          "stored table \"items\" differs from the program: column \"id\" is stored as integer, the member is bigint");
    CHECK(message_of_opening<strict_items>(directory) ==
          "stored table \"items\" differs from the program: column \"stock\" is missing, and rows that exist have no "
          "value for it");
    CHECK(message_of_opening<rekeyed_items>(directory) ==
          "stored table \"items\" differs from the program: its primary key is another one");
    CHECK(message_of_opening<first_items>(directory).empty());
}

TEST_CASE("columns are found by name, wherever the struct has its members") {
    static constexpr auto heavy = pdb::from<widened_items> | pdb::where(pdb::col<&widened::item::weight> > 1) |
                                  pdb::select(pdb::col<&widened::item::name>, pdb::col<&widened::item::weight>);
    static constexpr auto lighter = pdb::from<widened_items> | pdb::where(pdb::col<&widened::item::weight> > 1) |
                                    pdb::assign<&widened::item::weight>(pdb::col<&widened::item::weight> - 1) |
                                    pdb::select(pdb::col<&widened::item::name>, pdb::col<&widened::item::weight>);
    static constexpr auto gone = pdb::from<widened_items> | pdb::erase() | pdb::select(pdb::col<&widened::item::name>);
    auto directory = filled();
    pdb::database<pdb::schema_of<widened_items>> db(directory, {});
    pdb::database<pdb::schema_of<first_items>> old(directory, {});
    db.insert(widened::item{3, 7, "anvil"});
    old.insert(first::item{4, "feather"});
    CHECK(db.find<widened_items>(3)->weight == 7);
    CHECK(db.find<widened_items>(3)->name == "anvil");
    CHECK_FALSE(db.find<widened_items>(4)->weight);
    CHECK(db.update(widened::item{4, 2, "feather"}));
    CHECK(old.find<first_items>(4)->name == "feather");
    using row = std::tuple<std::string, std::optional<int>>;
    CHECK(db.run<heavy>().to_vector() == std::vector<row>{{"anvil", 7}, {"feather", 2}});
    CHECK(db.run<lighter>().to_vector() == std::vector<row>{{"anvil", 6}, {"feather", 1}});
    CHECK(db.run<heavy>().size() == 1);
    CHECK(std::get<0>(db.run<gone>().back()) == "feather");
    CHECK_FALSE(old.find<first_items>(1));
}

TEST_CASE("a member may have another name than its column") {
    auto directory = filled();
    pdb::database<pdb::schema_of<relabelled_items>> db(directory, {});
    CHECK_FALSE(db.find<relabelled_items>(1)->label.empty());
    db.insert(relabelled::item{5, "pulley"});
    pdb::database<pdb::schema_of<first_items>> old(directory, {});
    CHECK(old.find<first_items>(5)->name == "pulley");
    static constexpr auto named = pdb::from<relabelled_items> |
                                  pdb::where(pdb::col<&relabelled::item::label> == "name"_arg) |
                                  pdb::assign<&relabelled::item::label>("wheel");
    CHECK(pdb::to_sql<named>() == "update items set name = 'wheel' where name = $1");
    CHECK(db.run<named>("name"_arg = "pulley") == 1);
    CHECK(old.find<first_items>(5)->name == "wheel");
}

TEST_CASE("a refused opening leaves everything as it was") {
    auto directory = filled();
    // A table that could be made is not, when a later one is refused.
    CHECK(refusal_of<parts, strict_items>(directory).code == pdb::errc::datatype_mismatch);
    pdb::open_options as_it_is;
    as_it_is.migrate = false;
    CHECK(refusal_of<parts>(directory, as_it_is).code == pdb::errc::undefined_table);

    pdb::database<pdb::schema_of<first_items>> old(directory, {});
    old.insert(first::item{3, "washer"});
    CHECK(old.find<first_items>(3)->name == "washer");
}

TEST_CASE("a table is not made beside a view, a sequence or an index of its name") {
    auto directory = filled();
    SECTION("view") {
        auto view = relation<pdb::schema::view_descriptor>(*directory, "parts");
        view.query = "select 1 as one";
        define(*directory, [&](auto& edit) { edit.put(view); });
        auto const refused = refusal_of<parts>(directory);
        CHECK(refused.code == pdb::errc::duplicate_table);
        CHECK(refused.message == "relation \"parts\" already exists");
        CHECK(refused.hint == "It is a view. Give the table another name.");
        pdb::open_options as_it_is;
        as_it_is.migrate = false;
        CHECK(refusal_of<parts>(directory, as_it_is).code == pdb::errc::wrong_object_type);

        define(*directory, [&](auto& edit) { edit.erase(pdb::schema::record_kind::view, view.id); });
        pdb::database<pdb::schema_of<parts>> db(directory, {});
        db.insert(part{1, 1, 1, "a"});
        CHECK(db.find<parts>(1));
    }
    SECTION("sequence") {
        auto const sequence = relation<pdb::schema::sequence_descriptor>(*directory, "parts");
        define(*directory, [&](auto& edit) { edit.put(sequence); });
        CHECK(refusal_of<parts>(directory).code == pdb::errc::duplicate_table);
    }
    SECTION("index, of a table of the same program") {
        using indexed = pdb::table<"items", first::item, pdb::primary_key<&first::item::id>,
                                   pdb::index<"parts", &first::item::name>>;
        CHECK(refusal_of<indexed, parts>(directory).code == pdb::errc::duplicate_table);
        using own_name = pdb::table<"parts", part, pdb::primary_key<&part::id>, pdb::index<"parts", &part::code>>;
        CHECK(refusal_of<own_name>(directory).code == pdb::errc::duplicate_table);
    }
}

TEST_CASE("keys that nobody names get names that are free") {
    auto directory = filled();
    auto const sequence = relation<pdb::schema::sequence_descriptor>(*directory, "parts_code_key");
    define(*directory, [&](auto& edit) { edit.put(sequence); });
    using linked =
        pdb::table<"parts", part, pdb::primary_key<&part::id>, pdb::unique<&part::code>,
                   pdb::foreign_key<&part::item_id, &first::item::id>, pdb::foreign_key<&part::item_id, &part::id>>;
    pdb::database<pdb::schema_of<first_items, linked>> db(directory, {});
    auto const catalog = directory->parts().catalog->current();
    auto const made = catalog->find_table(pdb::find_home(*catalog, {}), "parts");
    REQUIRE(made);
    REQUIRE(made->indexes.size() == 2);
    CHECK(made->indexes[0].name == "parts_pkey");
    CHECK(made->indexes[1].name == "parts_code_key1");
    REQUIRE(made->foreign_keys.size() == 2);
    CHECK(made->foreign_keys[0].name == "parts_item_id_fkey");
    CHECK(made->foreign_keys[1].name == "parts_item_id_fkey1");
}

TEST_CASE("a new unique key is checked against the rows that are there") {
    auto directory = filled();
    {
        pdb::database<pdb::schema_of<first_items>> db(directory, {});
        db.insert(first::item{3, "nut"});
    }
    CHECK(message_of_opening<unique_items>(directory) == "could not create unique index \"items_name_key\"");
    {
        pdb::database<pdb::schema_of<first_items>> db(directory, {});
        CHECK(db.erase<first_items>(3));
    }
    CHECK(message_of_opening<unique_items>(directory).empty());
}

TEST_CASE("without leave to migrate, what is missing is an error") {
    auto directory = pdb::data_directory::in_memory();
    pdb::open_options options;
    options.migrate = false;
    CHECK_THROWS_AS(pdb::database<pdb::schema_of<first_items>>(directory, options), pdb::error);
    options.migrate = true;
    options.database = "nowhere";
    CHECK_THROWS_AS(pdb::database<pdb::schema_of<first_items>>(directory, options), pdb::error);
}
