// What only the environment of Windows has to deal with. The laws of all systems are in tests/env/native.cpp.

#include <phantomdb/env/paths.hpp>
#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/env/stacked_thread.hpp>
#include <phantomdb/env/windows.hpp>

#include "env/environment_laws.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <fstream>

using namespace phantomdb;
using test::caught;

TEST_CASE("errors of Windows have the SQLSTATEs of POSIX, and say what was tried") {
    test::temporary_folder const folder;
    error const missing = caught([&] { env::windows().open(folder / "nothing", env::open_mode::read); });
    REQUIRE(missing.code == errc::io_error);
    REQUIRE(missing.message.starts_with("could not open file \"" + folder / "nothing" + "\": "));
    REQUIRE(missing.message.ends_with(" (Windows error 2)"));
    for (win32::dword const code : {win32::disk_full, win32::handle_disk_full, win32::quota_exceeded}) {
        error const no_space = env::windows_error("write to file", "f", code);
        REQUIRE(no_space.code == errc::disk_full);
        REQUIRE_FALSE(no_space.hint.empty());
    }
}

TEST_CASE("a path in a local code page is refused, not read as another") {
    error const refusal = caught([] { env::windows().create_directory("b\xe4r"); });
    REQUIRE(refusal.code == errc::io_error);
    REQUIRE_THAT(refusal.message, test::contains("not UTF-8"));
}

TEST_CASE("a file that another program does not share is left as it is, with a hint") {
    test::temporary_folder const folder;
    auto scanner = env::detail::open_handle(env::detail::system_name(folder / "f"), win32::generic_read, 0,
                                            win32::open_always, win32::share_nothing);
    error const refusal = caught([&] { env::windows().open(folder / "f", env::open_mode::write); });
    REQUIRE(refusal.code == errc::io_error);
    REQUIRE_THAT(refusal.hint, test::contains("virus scanners"));
}

TEST_CASE("a call is repeated while its file is in use, and for no other failure") {
    int attempts = 0;
    auto const attempt = [&] { return ++attempts < 4 ? win32::sharing_violation : win32::access_denied; };
    REQUIRE(env::detail::retry_while_in_use(attempt) == win32::access_denied);
    REQUIRE(attempts == 4);
}

TEST_CASE("what a crash left of a removed file is cleared away") {
    test::temporary_folder const folder;
    std::ofstream(folder / ".phantomdb-removed-1") << "left";
    REQUIRE(env::windows().list(folder.path().string()).empty());
    REQUIRE(std::filesystem::is_empty(folder.path()));
}

TEST_CASE("drives and shares are roots") {
    CHECK(env::parent("C:\\data\\db") == "C:\\data");
    CHECK(env::parent("C:/db") == "C:/");
    CHECK(env::parent("C:/") == "C:/");
    CHECK(env::parent("C:db") == "C:");
    CHECK(env::parent("\\db") == "\\");
    CHECK(env::parent("db") == ".");
    CHECK(env::parent("//server/share/db") == "//server/share/");
    CHECK(env::parent("//server/share") == "//server/share");
    CHECK(env::parent(R"(\\?\C:\db)") == R"(\\?\C:\)");
    CHECK(env::parent(R"(\\?\UNC\server\share)") == R"(\\?\UNC\server\share)");
    CHECK(env::is_absolute("C:\\db"));
    CHECK_FALSE(env::is_absolute("C:db"));
    CHECK_FALSE(env::is_absolute("/db"));
    CHECK((env::detail::system_name("C:/a/../b") == LR"(\\?\C:\b)"));
    CHECK((env::detail::system_name("//server/share/a") == LR"(\\?\UNC\server\share\a)"));
    CHECK(env::absolute_path(R"(\\server\share\a)") == "//server/share/a");
    CHECK(env::relative_path("Q:/full", "C:/") == "Q:/full");
}

TEST_CASE("a thread knows how much of its stack is left") {
    std::size_t left = 0;
    env::stacked_thread(std::size_t{32} << 20, [&] { left = stack_left(); }).join();
    REQUIRE(left > std::size_t{31} << 20);
    REQUIRE(left < std::size_t{33} << 20);
}
