/// @file Tests repositories in a program: merged log objects, a second writer, and an embedded restore.
#include <phantomdb/crypto/sources.hpp>
#include <phantomdb/sql/backups/log_objects.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/upkeep.hpp>

#include "support/catch.hpp"
#include "support/folder.hpp"

using namespace phantomdb;

TEST_CASE("merged log objects have the same entries, and the newest ones keep a second writer out") {
    test::temporary_folder const folder;
    std::string const url = "file://" + folder.path().string();
    sql::backups::log_objects log({url});
    CHECK_THROWS_AS(log.claim("1", 1), error);
    log.home().prepare();
    log.claim("1", 1);
    auto const writer = log.append(2, 1, {});
    auto const entry = [](storage::lsn_type lsn) {
        storage::write_batch batch;
        batch.put("key " + std::to_string(lsn), "value");
        return batch.bytes();
    };
    log_archive::archive_position stale;
    for (storage::lsn_type lsn = 1; lsn <= 60; ++lsn) {
        writer->add(entry(lsn));
        if (lsn % 3 == 0) writer->sync();
        if (lsn == 57) stale = writer->position();
    }
    auto const from_start = [](auto const&) { return false; };
    auto const reader = log.read(2, from_start);
    for (storage::lsn_type lsn = 1; lsn <= 60; ++lsn) {
        if (lsn == 10) log.merge(2, 4, [] {});
        REQUIRE(reader->next());
        CHECK(reader->batch() == entry(lsn));
    }
    CHECK(reader->is_at_end());
    CHECK(log.home().store().list("log/2/", "").size() == 5);

    auto const second = log.append(2, 2, stale);
    second->add(entry(1));
    CHECK_THROWS_AS(second->sync(), error);
    log.remove_before(2, [](auto const& at) { return at.lsn <= 47; }, [] {});
    CHECK(log.read(2, from_start)->position().lsn == 0);
    log.remove_before(2, [](auto const& at) { return at.lsn <= 52; }, [] {});
    CHECK(log.read(2, from_start)->position().lsn == 51);
}

TEST_CASE("a program archives an encrypted directory and restores it") {
    test::temporary_folder const folder, bucket;
    std::string const url = "file://" + bucket.path().string();
    sql::instance_options options;
    options.key = key_callback([](auto const&) { return std::string(64, 'c'); });
    archive_log(folder.path() / "data", url, options.key);
    {
        connection session(sql::instance::open(folder.path() / "data", options));
        session.run("select phantom.backup_to_archive()");
        session.run("create role later");
    }
    CHECK_THROWS_AS(recover(url, folder.path() / "again", {}), error);
    recover(url, folder.path() / "again", {.key = options.key});
    CHECK_THROWS_AS(sql::instance::open(folder.path() / "again"), error);
    CHECK(sql::instance::open(folder.path() / "again", options).find_role("later").has_value());
}
