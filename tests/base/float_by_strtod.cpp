#include <phantomdb/base/float_by_strtod.hpp>

#include "support/catch.hpp"

#include <cmath>
#include <random>
#include <string>

using namespace phantomdb;

namespace {

template <class Float>
void reads_as_from_chars(std::string const& text) {
    Float expected = 7, value = 7;
    auto const wanted = std::from_chars(text.data(), text.data() + text.size(), expected);
    auto const result = float_by_strtod(text.data(), text.data() + text.size(), value);
    INFO(text);
    REQUIRE(result.ec == wanted.ec);
    REQUIRE(result.ptr - text.data() == wanted.ptr - text.data());
    REQUIRE((std::isnan(expected) ? std::isnan(value) : value == expected));
    if (!std::isnan(expected)) REQUIRE(std::signbit(value) == std::signbit(expected));
}

}  // namespace

TEST_CASE("floats are read as std::from_chars reads them") {
    std::vector<std::string> const pieces{
        "",  "-",  "+",  " ",   ".",    "0",       "1",     "25",  "9007199254740993",
        "e", "E-", "e+", "e38", "e-45", "e308",    "e-324", "0x1", "99999999999999999999",
        ",", "(",  ")",  "inf", "NaN",  "Infinity"};
    std::mt19937 random(1);
    for (int i = 0; i < 20'000; ++i) {
        std::string text;
        for (auto count = random() % 6; count > 0; --count) text += pieces[random() % pieces.size()];
        reads_as_from_chars<double>(text);
        reads_as_from_chars<float>(text);
    }
}
