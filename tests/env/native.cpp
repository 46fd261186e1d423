// What the environment of every system does alike. tools/platforms runs this file on Windows, too.

#include <phantomdb/env/native.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/sim/environment.hpp>

#include "env/environment_laws.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <atomic>
#include <thread>

using namespace phantomdb;
using test::caught;

namespace {

using names = std::vector<std::string>;

std::string content_of(env::native::file_type const& file) {
    std::string bytes(file.size(), '?');
    bytes.resize(file.read_at(0, bytes));
    return bytes;
}

env::native::file_type file_with(std::string const& path, std::string_view content) {
    auto file = env::native().open(path, env::open_mode::create);
    file.write_at(0, content);
    return file;
}

}  // namespace

TEST_CASE("the machine and the simulated one are both environments") {
    test::temporary_folder const folder;
    test::obeys_the_laws(env::native(), folder.path().string());
    test::obeys_the_laws(sim::environment(), "root");
}

TEST_CASE("paths may be long and in any script") {
    test::temporary_folder const folder;
    std::string const name = "b\u00e4r \u65e5\u672c \U0001F47B";
    std::string deep = folder / "top";
    for (int level = 0; level < 8; ++level) deep = env::join(deep, name + std::string(60, 'x'));
    test::obeys_the_laws(env::native(), deep);
    file_with(env::join(deep, name), "");
    REQUIRE(env::native().list(deep) == names{"a", name});
    env::remove_tree(folder / "top");
    REQUIRE(env::native().list(folder.path().string()).empty());
}

TEST_CASE("a file that is removed while open can still be read, and its name is free at once") {
    test::temporary_folder const folder;
    env::native environment;
    {
        auto const old = file_with(folder / "f", "old");
        environment.remove(folder / "f");
        REQUIRE_FALSE(environment.exists(folder / "f"));
        REQUIRE(environment.list(folder.path().string()).empty());
        REQUIRE(content_of(file_with(folder / "f", "newer")) == "newer");
        REQUIRE(content_of(old) == "old");
    }
    REQUIRE(std::distance(std::filesystem::directory_iterator(folder.path()), {}) == 1);
}

TEST_CASE("a file that is renamed while open is written under its new name") {
    test::temporary_folder const folder;
    env::native environment;
    file_with(folder / "to", "old");
    auto file = file_with(folder / "from", "new");
    environment.rename(folder / "from", folder / "to");
    file.write_at(3, "er");
    REQUIRE(content_of(environment.open(folder / "to", env::open_mode::read)) == "newer");
}

TEST_CASE("a file that is replaced while open can still be read") {
    test::temporary_folder const folder;
    env::native environment;
    auto const old = file_with(folder / "to", "old");
    file_with(folder / "from", "new");
    error const refusal = caught([&] { environment.rename(folder / "from", folder / "to"); });
    REQUIRE(content_of(old) == "old");
#if defined(_WIN32)
    if (refusal.message.ends_with("(Windows error 32)")) {
        REQUIRE(content_of(environment.open(folder / "from", env::open_mode::read)) == "new");
        REQUIRE(content_of(environment.open(folder / "to", env::open_mode::read)) == "old");
        PHANTOMDB_SKIP("this file system cannot (FAT, Wine 8); it was refused, and both files are as they were");
    }
#endif
    REQUIRE(refusal.message == "nothing was thrown");
    REQUIRE(content_of(environment.open(folder / "to", env::open_mode::read)) == "new");
}

TEST_CASE("offsets go beyond 32 bits") {
    test::temporary_folder const folder;
    constexpr std::uint64_t offset = std::uint64_t{1} << 32;
    auto file = file_with(folder / "f", "low");
    file.write_at(offset, "top");
    REQUIRE(file.size() == offset + 3);
    file.truncate(offset + 2);
    std::string bytes = "???";
    REQUIRE(file.read_at(offset, bytes) == 2);
    REQUIRE(bytes == "to?");
    REQUIRE(file.read_at(0, bytes) == 3);
    REQUIRE(bytes == "low");
}

TEST_CASE("threads read one file, each at its own offset, while it is written") {
    test::temporary_folder const folder;
    auto file = file_with(folder / "f", "aaaabbbbccccdddd");
    std::atomic<int> right = 0;
    std::vector<std::thread> readers;
    for (std::size_t part = 0; part < 4; ++part) {
        readers.emplace_back([&, part] {
            std::string bytes = "????";
            for (int i = 0; i < 500; ++i)
                right += file.read_at(4 * part, bytes) == 4 && bytes == std::string(4, "abcd"[part]);
        });
    }
    for (std::uint64_t i = 0; i < 500; ++i) file.write_at(16 + i, "x");
    for (auto& reader : readers) reader.join();
    REQUIRE(right == 2000);
    REQUIRE(content_of(file) == "aaaabbbbccccdddd" + std::string(500, 'x'));
}

TEST_CASE("a file where a directory should be, and the other way round, is an error") {
    test::temporary_folder const folder;
    env::native environment;
    file_with(folder / "f", "");
    environment.create_directory(folder / "d");
    REQUIRE_FALSE(environment.exists(folder / "f/below"));
    REQUIRE(caught([&] { environment.create_directory(folder / "f"); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.list(folder / "f"); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.list(folder / "nothing"); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.sync_directory(folder / "nothing"); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.open(folder / "d", env::open_mode::write); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.remove(folder / "d"); }).code == errc::io_error);
    REQUIRE(caught([&] { environment.rename(folder / "nothing", folder / "f"); }).code == errc::io_error);
}

TEST_CASE("a place has one real path, whether it exists yet or not") {
    test::temporary_folder const folder;
    std::string const before = env::real_path(folder / "a/b");
    env::native().create_directory(folder / "a/b");
    env::native().create_directory(folder / "a/bc");
    REQUIRE(env::is_absolute(before));
    REQUIRE(env::real_path(folder / "a/b") == before);
    REQUIRE(env::real_path(folder / "a/./bc/../b/") == before);
    REQUIRE(env::relative_path(folder / "a/bc/f", folder / "a/b") == "../bc/f");
    REQUIRE(env::relative_path(folder / "a/b/f", folder / "a") == "b/f");
    REQUIRE(env::real_path(env::absolute_path("f")) == env::join(env::real_path("."), "f"));
}

TEST_CASE("random bytes differ, to the end of a long request") {
    std::string a(1000, '\0'), b = a;
    env::native().fill_random(a);
    env::native().fill_random(b);
    REQUIRE(a.substr(0, 32) != b.substr(0, 32));
    REQUIRE(a.substr(968) != b.substr(968));
}
