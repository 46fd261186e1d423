#include <phantomdb/env/native.hpp>
#include <phantomdb/storage/image_chain.hpp>
#include <phantomdb/storage/memory_store.hpp>

#include "support/catch.hpp"
#include "support/folder.hpp"

using namespace phantomdb;
using namespace phantomdb::storage;

TEST_CASE("an increment names its base by a relative path with '/', and finds it after both have moved") {
    test::temporary_folder const folder;
    env::native environment;
    std::string const full = folder / "before" + "/f\u00fcll";  // not through std::filesystem, which misreads UTF-8
    environment.create_directory(full);
    environment.create_directory(folder / "before/daily");
    memory_store store;
    auto const put = [&](char const* key, lsn_type lsn) {
        write_batch batch;
        batch.put(key, "value");
        store.apply(batch, lsn);
    };
    put("a", 1);
    write_image(environment, full + "/1", store.snapshot());
    put("b", 2);
    write_increment(environment, folder / "before/daily/2", full + "/1", store.snapshot());
    environment.rename(folder / "before", folder / "after");

    std::string keys, bytes(1000, '\0');
    image_chain(environment, folder / "after/daily/2")
        .read_entries([&](std::string_view key, std::string_view) { keys += key; }, {});
    REQUIRE(keys == "ab");
    environment.open(folder / "after/daily/2", env::open_mode::read).read_at(0, bytes);
    REQUIRE(bytes.find("../f\u00fcll/1") != bytes.npos);
}
