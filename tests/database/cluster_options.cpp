/// @file Tests `open_options::cluster` in a program without the SQL library.
#include <phantomdb/base/error.hpp>
#include <phantomdb/database/untyped_database.hpp>

#include <filesystem>
#include <string>

#include "support/catch.hpp"
#include "support/folder.hpp"

namespace pdb = phantomdb;

namespace {

pdb::error error_of(pdb::function_ref<void()> work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return failure;
    }
    return {pdb::errc::warning, "nothing was thrown"};
}

}  // namespace

TEST_CASE("cluster options need the SQL library, and create nothing without it") {
    pdb::test::temporary_folder const folder;
    auto const failure = error_of([&] { pdb::untyped_database::open(folder / "node", {.cluster = {.node = 1}}, {}); });
    CHECK(failure.code == pdb::errc::feature_not_supported);
    CHECK(failure.hint == "Include <phantomdb/sql.hpp> and link phantomdb::sql.");
    CHECK_FALSE(std::filesystem::exists(folder / "node"));
}

TEST_CASE("cluster options are not ignored for a database in memory") {
    auto const failure = error_of(
        [] { pdb::untyped_database const db(pdb::data_directory::in_memory(), {.cluster = {.node = 1}}, {}); });
    CHECK(failure.code == pdb::errc::invalid_parameter_value);
}
