/// @file What every model of `environment` is held to.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>

#include "support/catch.hpp"

#include <string>
#include <vector>

namespace phantomdb::test {

template <class F>
error caught(F&& f) {
    try {
        f();
    } catch (error const& e) {
        return e;
    }
    return error(sqlstate{}, "nothing was thrown");
}

/// What every environment does with files in `root`.
template <env::environment Environment>
void obeys_the_laws(Environment environment, std::string const& root) {
    std::string const folder = env::join(root, "a/b");
    environment.create_directory(folder);
    environment.create_directory(folder);
    REQUIRE(environment.list(folder).empty());
    std::string const path = env::join(folder, "file");
    REQUIRE_FALSE(environment.exists(path));
    REQUIRE(caught([&] { environment.open(path, env::open_mode::read); }).code == errc::io_error);
    {
        auto file = environment.open(path, env::open_mode::write);
        file.write_at(0, "hello");
        file.write_at(8, "there");
        file.sync();
        REQUIRE(file.size() == 13);
        std::string bytes(20, '?');
        REQUIRE(file.read_at(3, bytes) == 10);
        REQUIRE(bytes.substr(0, 10) == std::string("lo\0\0\0there", 10));
        REQUIRE(file.read_at(13, bytes) == 0);
        file.truncate(5);
        REQUIRE(file.size() == 5);
    }
    REQUIRE(environment.open(path, env::open_mode::write).size() == 5);
    environment.open(env::join(folder, "another"), env::open_mode::create);
    REQUIRE(environment.list(folder) == std::vector<std::string>{"another", "file"});
    environment.rename(path, env::join(folder, "another"));
    environment.sync_directory(folder);
    REQUIRE(environment.list(folder) == std::vector<std::string>{"another"});
    REQUIRE(environment.open(env::join(folder, "another"), env::open_mode::read).size() == 5);
    REQUIRE(environment.open(env::join(folder, "another"), env::open_mode::create).size() == 0);
    environment.remove(env::join(folder, "another"));
    environment.remove(env::join(folder, "another"));
    REQUIRE(environment.list(folder).empty());
    {
        auto const held = environment.lock(env::join(folder, "lock"));
        REQUIRE(caught([&] { environment.lock(env::join(folder, "lock")); }).code == errc::lock_file_exists);
    }
    auto const again = environment.lock(env::join(folder, "lock"));
}

}  // namespace phantomdb::test
