#include <phantomdb/env/find_bytes.hpp>

#include "support/catch.hpp"

#include <random>
#include <string>

using namespace phantomdb;

TEST_CASE("both searches find what string::find finds") {
    std::mt19937 random(1);
    auto const word = [&](std::size_t longest) {
        std::string letters(random() % longest, 'a');
        for (char& letter : letters) letter = random() % 3 == 0 ? '\0' : 'a';
        return letters;
    };
    for (int i = 0; i < 5000; ++i) {
        std::string const text = word(60), part = word(10);
        std::size_t const place = text.find(part);
        void const* const expected = place == text.npos ? nullptr : text.data() + place;
        REQUIRE(static_cast<void const*>(find_bytes(text, part)) == expected);
        REQUIRE(static_cast<void const*>(detail::find_by_borders(text, part)) == expected);
    }
}
