#include <phantomdb/env/per_thread.hpp>

#include "support/catch.hpp"

#include <string>
#include <thread>
#include <vector>

using namespace phantomdb;

namespace {

std::vector<std::string> last_words;

struct witness {
    std::string word;
    ~witness() {
        // If this object's memory was freed too early, one of these takes it and overwrites it.
        std::vector<std::string> others;
        for (std::size_t size = 16; size < 200; ++size) others.emplace_back(size, 'x');
        last_words.push_back(word);
    }
};

}  // namespace

TEST_CASE("each thread has an object of its own, which is whole when it is destroyed") {
    std::vector<std::string> expected;
    for (int i = 0; i < 50; ++i) {
        expected.push_back(std::to_string(i));
        std::thread([&] { per_thread<witness>().word += expected.back(); }).join();
    }
    REQUIRE(last_words == expected);
}

TEST_CASE("names tell objects of one type apart") {
    per_thread<std::string, struct first>() = "one";
    REQUIRE(per_thread<std::string, struct second>().empty());
    REQUIRE(per_thread<std::string, struct first>() == "one");
}

TEST_CASE("the destructor of a thread's object still sees that thread's plain variables") {
    static thread_local int plain = 0;
    static int seen = 0;
    struct reader {
        ~reader() { seen = plain; }
    };
    std::thread([] {
        plain = 7;
        per_thread<reader>();
    }).join();
    REQUIRE(seen == 7);
}
