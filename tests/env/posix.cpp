#include <phantomdb/env/posix.hpp>

#include "env/environment_laws.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <sys/resource.h>

#include <csignal>

using namespace phantomdb;
using test::caught;

TEST_CASE("errors of the machine say what was tried and why it failed") {
    test::temporary_folder const folder;
    env::posix environment;
    error const missing = caught([&] { environment.open(folder / "nothing", env::open_mode::read); });
    REQUIRE(missing.code == errc::io_error);
    REQUIRE(missing.message == "could not open file \"" + folder / "nothing" + "\": No such file or directory");
    error const no_space = caught([&] { env::throw_system_error("write to file", "f", ENOSPC); });
    REQUIRE(no_space.code == errc::disk_full);
    REQUIRE_FALSE(no_space.hint.empty());
}

TEST_CASE("a write that the system cuts short is an error, not a shorter file") {
    test::temporary_folder const folder;
    env::posix environment;
    rlimit before{};
    ::getrlimit(RLIMIT_FSIZE, &before);
    auto const handler = std::signal(SIGXFSZ, SIG_IGN);
    rlimit const small{10'000, before.rlim_max};
    ::setrlimit(RLIMIT_FSIZE, &small);
    error const cut =
        caught([&] { environment.open(folder / "f", env::open_mode::create).write_at(0, std::string(20'000, 'x')); });
    ::setrlimit(RLIMIT_FSIZE, &before);
    std::signal(SIGXFSZ, handler);
    REQUIRE(cut.code == errc::io_error);
}
