/// @file What the server assumes of its process: the memory that control groups allow, and the keys of threads.
#include <phantomdb/env/machine_memory.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <pthread.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

#include "support/catch.hpp"
#include "support/folder.hpp"

using namespace phantomdb;

namespace {

/// The files of /proc and /sys, in a folder.
struct system_files {
    void write(std::string const& name, std::string const& content) const {
        std::filesystem::path const file = folder / name;
        std::filesystem::create_directories(file.parent_path());
        std::ofstream(file) << content << '\n';
    }
    std::int64_t limit() const { return env::cgroup_memory_limit(folder.path().string()); }

    test::temporary_folder folder;
};

}  // namespace

TEST_CASE("the least limit from the own cgroup upward counts, in version 2") {
    system_files files;
    CHECK(files.limit() == env::no_memory_limit);
    files.write("proc/self/cgroup", "0::/system.slice/db.service");
    files.write("proc/self/mountinfo",
                "22 1 8:1 / / rw - ext4 /dev/sda1 rw\n"
                "35 24 0:30 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate");
    files.write("sys/fs/cgroup/system.slice/db.service/memory.max", "max");
    files.write("sys/fs/cgroup/system.slice/other.service/memory.max", "1000");
    CHECK(files.limit() == env::no_memory_limit);
    files.write("sys/fs/cgroup/system.slice/db.service/memory.max", "5000");
    CHECK(files.limit() == 5000);
    files.write("sys/fs/cgroup/system.slice/memory.max", "4000");
    CHECK(files.limit() == 4000);
    files.write("sys/fs/cgroup/memory.max", "3000");  // Only the top of a container's own namespace has one.
    CHECK(files.limit() == 3000);
}

TEST_CASE("a container that mounts a part of the hierarchy of version 1 finds its own group") {
    system_files files;
    files.write("proc/self/cgroup", "5:cpu,cpuacct:/elsewhere\n4:memory:/docker/abc/db\n0::/");
    files.write("proc/self/mountinfo",
                "40 30 0:35 /docker/abc /sys/fs/cgroup/memory ro master:7 - cgroup cgroup rw,memory");
    files.write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    files.write("sys/fs/cgroup/memory/db/memory.limit_in_bytes", "7000");
    CHECK(files.limit() == 7000);
}

TEST_CASE("threads that parse do not use up the keys of threads") {
    // A new key gets the lowest free number.
    auto const next_key = [] {
        pthread_key_t key{};
        REQUIRE(::pthread_key_create(&key, nullptr) == 0);
        ::pthread_key_delete(key);
        return key;
    };
    auto const parse_on_new_thread = [] {
        std::size_t statements = 0;
        std::thread([&] { statements = sql::parse("select 'é'; select 2").statements().size(); }).join();
        REQUIRE(statements == 2);
    };
    parse_on_new_thread();
    auto const before = next_key();
    for (int i = 0; i < 20; ++i) parse_on_new_thread();
    CHECK(next_key() == before);
}
